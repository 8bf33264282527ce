// The notes on the timing that a verdict depends on, on Check and in the Lab.
// `cli/tests/terminal/timing.rs` covers which searches get a note.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { searchInLab, startSearch } from './harness/check.mjs';
import { setSource, source } from './harness/editor.mjs';
import { button, endsAs, lastStep, seek, stage } from './harness/play.mjs';
import { STILL, check, showsSource } from './harness/programs.mjs';
import { EXAMPLES } from './harness/runner.mjs';
import { suite } from './harness/suite.mjs';

const EARLY = /This result assumes that no timer fires early/;

const note = (page, text) => page.getByRole('note').filter({ hasText: text });
const play = (page) => page.getByRole('link', { name: 'Play the run with an early timeout' });

/** Replaces a text in the Lab's editor, checks the result without faults, and plays the run of the note. */
async function playsTheNote(page, before, after) {
  const text = await source(page);
  assert.ok(text.includes(before), before);
  await setSource(page, text.replace(before, after));
  await searchInLab(page);
  await check(page)
    .getByText(/^No property can be violated/)
    .waitFor();
  await note(page, EARLY).waitFor();
  await play(page).click();
  await stage(page).getByText(/abort/i).first().waitFor();
}

suite('notes on timing', (test) => {
  test(
    'a pass on Check links to a run that fails with an early timeout, and a repeated URL setting gets a warning',
    async ({ page, open }) => {
      await open('#/check/3pc-commit?crashes=2&crashes=0&goal=safety');
      await page
        .getByText(/sets “crashes” twice/)
        .first()
        .waitFor();
      await startSearch(page);
      await page.getByRole('heading', { name: /^No safety property can be violated/ }).waitFor();
      await note(page, EARLY).waitFor();
      await assertAccessible(page);
      await play(page).click();
      await seek(page, await lastStep(page));
      await endsAs(page, 'Went wrong');
    },
    STILL,
  );

  test(
    'a protocol in the Lab language that fails with an early timeout gets a timing note',
    async ({ page, open }) => {
      await open('lab.html#/lab/2pc');
      await button(page, 'Edit a copy').click();
      await playsTheNote(page, 'in READY { inquire() }', 'in READY { abort() }');
    },
    STILL,
  );

  test(
    'a JavaScript program that fails with an early timeout gets a timing note',
    async ({ page, open }) => {
      await open('lab.html#/program/javascript');
      await showsSource(page, EXAMPLES.javascript);
      await playsTheNote(page, 'this.inquire(again)', 'this.abort()');
    },
    STILL,
  );
});
