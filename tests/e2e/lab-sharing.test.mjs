// A link from the Lab carries the text and the check that are on screen, and so does a reload.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { searchInLab } from './harness/check.mjs';
import { setSource } from './harness/editor.mjs';
import { sharedLink } from './harness/header.mjs';
import { button } from './harness/play.mjs';
import { STILL, check, run, share, showsSource } from './harness/programs.mjs';
import { EXAMPLES } from './harness/runner.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

/** @param {string} path */
const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

const JAVASCRIPT = 'lab.html#/program/javascript';
const PASS = /^No property can be violated/;
/** In each, the coordinator forgets its decision in a crash, so a search without faults passes. */
const FORGETFUL = [
  {
    name: 'a Lab protocol',
    address: 'lab.html#/lab/own',
    text: read('lab/templates/2pc.lab').replace('force commit', 'append commit'),
  },
  {
    name: 'a JavaScript program',
    address: JAVASCRIPT,
    text: EXAMPLES.javascript.replace("this.force('commit')", "this.append('commit')"),
  },
];

/** @param {Page} page */
const verdict = (page) => check(page).locator('.verdict .answer strong').innerText();

/**
 * Starts the single search without touching its form, which must be open, and returns the verdict.
 * @param {Page} page
 */
async function searchAsSetUp(page) {
  await button(page, 'Search with these faults').click();
  const words = await verdict(page);
  assert.equal(await page.locator('#participants').inputValue(), '2');
  return words;
}

suite('sharing from the Lab', (test) => {
  for (const { name, address, text } of FORGETFUL) {
    test(
      `${name} gives the sender’s verdict to another profile, and after a reload`,
      async ({ page, open, browserContext }) => {
        await open(address);
        await setSource(page, text);
        await button(page, 'Remove a participant').click();
        await searchInLab(page);
        assert.match(await verdict(page), PASS);
        await searchInLab(page, { Crashes: '1', Recoveries: '1' });
        await button(check(page).locator('.verdict'), 'Show this run').waitFor();
        const expected = await verdict(page);
        assert.doesNotMatch(expected, PASS);
        const link = await sharedLink(page, /It contains the (program’s )?source/);

        const reader = await (await browserContext()).newPage();
        await reader.goto(link);
        await button(reader, 'Edit a copy').click();
        await showsSource(reader, text);
        assert.equal(await searchAsSetUp(reader), expected);

        for (const reloaded of [page, reader]) {
          await reloaded.reload();
          await showsSource(reloaded, text);
          assert.equal(await searchAsSetUp(reloaded), expected);
        }
      },
      STILL,
    );
  }

  test(
    'after a fix, the link has the fixed program, which runs only after "Edit a copy"',
    async ({ page, open, browserContext }) => {
      await open(JAVASCRIPT);
      await setSource(page, FORGETFUL[1].text);
      await button(page, 'Remove a participant').click();
      await run(page);
      await setSource(page, EXAMPLES.javascript);
      await searchInLab(page, { Crashes: '1', Recoveries: '1' });
      const expected = await verdict(page);
      assert.match(expected, PASS);
      const link = await share(page);

      const reader = await (await browserContext()).newPage();
      /** @type {string[]} */
      const requests = [];
      reader.on('request', (request) => requests.push(request.url()));
      await reader.goto(link);
      await reader.getByText(/^This program comes from a link/).waitFor();
      await showsSource(reader, EXAMPLES.javascript);
      assert.ok(!requests.some((url) => url.includes('runner')));
      await button(reader, 'Edit a copy').click();
      assert.equal(await searchAsSetUp(reader), expected);
    },
    STILL,
  );

  test(
    'a changed design gives the sender’s verdict to another profile, even if it has an error',
    async ({ page, open, browserContext }) => {
      const larger = read('design/patterns/outbox-dual-write.design').replace('"B"}', '"B", "C"}');
      await open('lab.html#/design/outbox');
      for (const [text, words] of [
        [larger, 'Broken: Every order ships'],
        [`${larger}oops`, 'has an error'],
      ]) {
        await setSource(page, text);
        await page.locator('.design-verdict', { hasText: words }).waitFor({ state: 'attached' });
        const reader = await (await browserContext()).newPage();
        await reader.goto(await sharedLink(page, /contains the source/));
        await showsSource(reader, text);
        await reader.locator('.design-verdict', { hasText: words }).waitFor({ state: 'attached' });
      }
    },
    STILL,
  );
});
