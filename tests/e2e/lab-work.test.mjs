// Saved solutions, stage guidance, exports and pasted links in the Lab.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { assertAccessible } from './harness/axe.mjs';
import { stopClock } from './harness/clock.mjs';
import { editor, paste, setSource, source } from './harness/editor.mjs';
import { downloadAs } from './harness/header.mjs';
import { eventually } from './harness/patience.mjs';
import { button, link } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const STILL = { reducedMotion: 'reduce' };
const STAGES = ['collect-votes', 'survive-a-participant'];
const THREE_PHASE = new URL('../../lab/templates/3pc.lab', import.meta.url);
const hasSource = (page, pattern) => eventually(async () => assert.match(await source(page), pattern));

async function openStage(page, open, number) {
  await open(`lab.html#/stage/${STAGES[number - 1]}`);
  await page.getByRole('heading', { name: new RegExp(`^Task ${number}`) }).waitFor();
}

suite('work in the Lab', (test) => {
  test(
    'a Lab stage restores its solution after the user continues, opens a template or copies a shared program',
    async ({ page, open }) => {
      const answer = await readFile(new URL('../../learn/course/stages/votes-counted.lab', import.meta.url), 'utf8');
      for (const number of [1, 2]) {
        await openStage(page, open, number);
        await setSource(page, `${answer}// solution ${number}`);
      }
      await page.goto('about:blank');
      await openStage(page, open, 1);
      await hasSource(page, /solution 1$/);
      await button(page, 'Check').click();
      await page.getByRole('button', { name: /^Continue with this code/ }).click();
      await hasSource(page, /solution 2$/);
      const versions = await page.evaluate(() => JSON.parse(localStorage.getItem('coordinator-history-lab') ?? '[]'));
      assert.deepEqual(
        versions.filter(({ text }) => /solution \d/.test(text)).map(({ passes }) => passes),
        [['coordinator-lab-solution-collect-votes']],
      );

      await button(page, 'Files').click();
      await button(page, 'Three-phase commit').click();
      await hasSource(page, /"Three-phase commit"/);
      await openStage(page, open, 2);
      await open('lab.html#/lab/3pc');
      await button(page, 'Edit a copy').click();
      await openStage(page, open, 2);
      await hasSource(page, /solution 2$/);
    },
    STILL,
  );

  test(
    'choosing a template in a Lab stage backs up the user’s own program',
    async ({ page, open }) => {
      await open('lab.html#/lab/');
      await setSource(page, 'my work');
      await openStage(page, open, 1);
      await button(page, 'Files').click();
      await button(page, 'Three-phase commit').click();
      await eventually(async () => assert.equal(await source(page), await readFile(THREE_PHASE, 'utf8')));
      assert.match(await page.evaluate(() => localStorage.getItem('coordinator-history-lab')), /"my work"/);
    },
    STILL,
  );

  test(
    'a source and a stage saved by an earlier release are migrated to the solution of that stage',
    async ({ page, open }) => {
      await page.addInitScript(() => {
        if (localStorage.length === 0)
          Object.assign(localStorage, { 'coordinator-lab': 'old work', 'coordinator-lab-stage': 'collect-votes' });
      });
      await openStage(page, open, 2);
      await openStage(page, open, 1);
      await hasSource(page, /^old work$/);
    },
    STILL,
  );

  test(
    'a program saved by an earlier release is not overwritten if full storage prevents its migration',
    async ({ page, open }) => {
      await page.addInitScript(() => {
        localStorage.setItem('coordinator-lab', 'my work');
        Storage.prototype.setItem = function (key, value) {
          if (key.endsWith('program')) throw new DOMException('full', 'QuotaExceededError');
          this[key] = value;
        };
      });
      await openStage(page, open, 1);
      await editor(page).press('x');
      assert.equal(await page.evaluate(() => localStorage.getItem('coordinator-lab')), 'my work');
      await page.getByText(/^Autosave failed/).waitFor();

      await setSource(page, 'unsaved');
      await open('lab.html#/saga');
      await page.getByRole('heading', { name: 'Can your saga end half done?' }).waitFor();
      await open('lab.html#/lab/');
      await hasSource(page, /^unsaved$/);
    },
    STILL,
  );

  test(
    'a Lab stage opens at the line to edit, and hides warnings that belong to later stages',
    async ({ page, open }) => {
      await openStage(page, open, 1);
      await eventually(async () => {
        const line = await page.locator('.editor .to-edit').boundingBox();
        const box = await page.locator('.editor').boundingBox();
        assert.ok(line.y > box.y && line.y + line.height < box.y + box.height && box.height >= 20 * line.height);
      });
      const aboutLogging = page.getByRole('button', { name: /^Warning.*force/ });
      assert.equal(await aboutLogging.count(), 0);
      await openStage(page, open, 2);
      await aboutLogging.first().waitFor();
    },
    { ...STILL, viewport: { width: 1280, height: 720 } },
  );

  test(
    'downloads and the link to Play use the program in the editor',
    async ({ page, open }) => {
      await stopClock(page.context());
      await open('lab.html#/lab/3pc');
      await button(page, 'Play').waitFor();
      for (const [format, content] of [
        ['Mermaid sequence diagram', /PRE-?COMMIT/],
        ['PNG image', /^.PNG/],
      ]) {
        assert.match((await downloadAs(page, format)).bytes.toString('latin1'), content);
      }
      await link(page, 'Play').click();
      await assertAccessible(page);
      await button(page, 'Play my program').click();
      await button(page, 'Pause').waitFor();
    },
    STILL,
  );

  test(
    'a Lab link opens when pasted into Compare, its address bar or the editor',
    async ({ page, open, url }) => {
      await open('compare.html');
      await paste(page.getByRole('main'), `${url}lab.html#/lab/3pc`);
      await hasSource(page, /"Three-phase commit"/);
      await page.goto(`${url}compare.html#/lab/2pc`, { waitUntil: 'commit' });
      await button(page, 'Edit a copy').click();
      await setSource(page, 'my work');
      await paste(editor(page), `${url}lab.html#/lab/3pc`);
      await button(page, 'Back to my program').click();
      await hasSource(page, /^my work$/);
    },
    STILL,
  );
});
