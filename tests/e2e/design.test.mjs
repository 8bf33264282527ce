// Service designs in the Lab, in Play and in embeds.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { assertAccessibleInBothThemes as assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { markedLines, setSource, source } from './harness/editor.mjs';
import { DEVICES, cardFlaws, clipped } from './harness/layout.mjs';
import { eventually } from './harness/patience.mjs';
import { playToEnd, showPanel } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const [BUG, FIX] = ['outbox-dual-write', 'outbox'].map((id) =>
  readFileSync(new URL(`../../design/patterns/${id}.design`, import.meta.url), 'utf8'),
);
const STILL = { ...DEVICES.desktop, reducedMotion: 'reduce' };

/** @type {(page: Page, text: string) => Promise<void>} */
const says = (page, text) => page.locator('.design-verdict', { hasText: text }).waitFor({ state: 'attached' });
/** @type {(page: Page, name: string | RegExp) => Promise<void>} */
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

/** @param {Page} page */
async function share(page) {
  await press(page, 'Share');
  const link = await page.getByRole('textbox', { name: 'Link' }).inputValue();
  await page.keyboard.press('Escape');
  return link;
}

suite('a design', (test) => {
  test(
    'a design is checked again after each edit of its source, and a change to its run does not alter the verdict',
    async ({ page, open }) => {
      await open('lab.html');
      await page.getByRole('link', { name: 'Write a design' }).click();
      await page.locator('.design-unsent', { hasText: 'never sent' }).waitFor();
      assert.deepEqual(await markedLines(page, 'banner'), [9]);
      assert.deepEqual(await cardFlaws(page), []);
      await assertAccessible(page);
      for (const key of ['End', 'Enter']) await page.getByRole('slider', { name: 'Crash map' }).press(key);
      await page.getByText('A changed run').waitFor();
      await says(page, 'Broken: Every order ships');

      await setSource(page, FIX.replace('to Shipping', 'to Shiping'));
      await says(page, 'has an error');
      assert.equal(await page.locator('.design-rules, .cm-line.banner').count(), 0);
      await press(page, 'Use Shipping');
      await says(page, 'Holds: Every order ships');
      await page.locator('.node').first().press('Enter');
      await page.getByRole('menuitem', { name: 'Crash here' }).press('Enter');
      await page.locator('main').press('End');
      await page.locator('.node', { hasText: 'Restarted' }).waitFor();
      await setSource(page, FIX.replace('on PLACED', 'on LOST { shipped = {} }\n  on PLACED'));
      await says(page, 'Undecided: Every order ships');
      await setSource(page, FIX.replace('outbox -= id', 'let least = min({1} - {1})'));
      await says(page, 'Line 13');
    },
    STILL,
  );

  test(
    'a saved design keeps its storage format, is not overwritten by patterns or links, and can be saved as a file',
    async ({ page, context, open, url }) => {
      const mine = `${FIX}// Mine\n`;
      await open('lab.html#/design/outbox-dual-write');
      await says(page, 'Broken: Every order ships');
      const link = await share(page);
      await page.evaluate(
        (text) =>
          Object.assign(localStorage, {
            'coordinator-design': text,
            'coordinator-design-versions': '[{"text":"design 1 \\"Older\\"","at":1700000000000}]',
            'coordinator-design-pattern-inbox': 'design 1 "My inbox"',
          }),
        mine,
      );
      await setSource(page, FIX);
      await says(page, 'Holds: Every order ships');
      await open('lab.html#/design/inbox');
      await page.getByRole('heading', { name: 'My inbox' }).waitFor();
      const other = await context.newPage();
      await other.goto(`${url}lab.html#/design`);
      await page.goto(link);
      await page.getByText('The run that breaks the rule').waitFor();
      assert.equal(await source(other), mine);
      await press(page, 'Edit a copy');
      await says(other, 'Broken: Every order ships');
      await press(page, 'Files');
      await page.getByRole('button', { name: 'Older, 1 line' }).waitFor();
      await press(page, /^Transactional outbox/);
      await press(page, 'Files');
      const [file] = await Promise.all([page.waitForEvent('download'), press(page, /^Save as a file/)]);
      assert.deepEqual(
        [file.suggestedFilename(), readFileSync(await file.path(), 'utf8')],
        ['transactional-outbox.design', mine],
      );
      const buffer = Buffer.from(`\ufeff${BUG.replaceAll('\n', '\r\n')}`);
      await page.getByLabel('Open a file').setInputFiles({ name: 'a.design', mimeType: 'text/plain', buffer });
      await page.getByText('The run that breaks the rule').waitFor();
    },
    DEVICES.desktop,
  );

  test(
    'the counterexample of a design plays automatically',
    async ({ page, open }) => {
      await open('lab.html#/design/outbox-dual-write');
      // The check starts on a timer without a delay.
      await eventually(async () => {
        await page.clock.runFor(1);
        assert.equal(await page.getByRole('button', { name: 'Pause' }).count(), 1);
      });

      await playToEnd(page);
      await page.locator('.design-unsent', { hasText: 'never sent' }).waitFor();
    },
    MOTION,
  );

  test(
    'the Lab, Play, embeds and presentations describe the run of a design without protocol terms, and show markup in its names as plain text',
    async ({ page, open }) => {
      const markup = '<img src=x onerror=alert(1)>';
      await open('lab.html#/design');
      await setSource(
        page,
        BUG.replace(/"(An order was placed but never shipped|place|A|Every order ships)"/g, `"${markup}"`),
      );
      await says(page, `Broken: ${markup}`);
      const code = (await share(page)).split('#/lab/')[1];
      const assertOwnWords = async () => {
        assert.equal(await page.locator('img').count(), 0);
        assert.doesNotMatch(
          await page.locator('main').ariaSnapshot(),
          /\b(saga|participants?|votes?|customer|decision|cost|involved|schedule)\b/i,
        );
      };
      for (const route of ['lab.html#/lab/', 'embed.html#/embed/', '#/present/', '#/play/']) {
        await open(route + code);
        await page.locator('.design-value.is-wrong', { hasText: markup }).waitFor();
        await assertOwnWords();
      }
      for (const name of ['Events', 'Setup', 'Processes', 'Verdict']) {
        await showPanel(page, name);
        await assertOwnWords();
      }
      await page.getByRole('tabpanel').getByRole('link', { name: 'Edit in the Lab' }).click();
      await says(page, `Broken: ${markup}`);
    },
    STILL,
  );

  test(
    'Compare rejects a design, and shows the CLI command for it formatted as code',
    async ({ page, open }) => {
      await open('lab.html#/design/outbox-dual-write');
      await says(page, 'Broken: Every order ships');
      await open(`compare.html#/compare/${(await share(page)).split('#/lab/')[1]}`);
      await page.getByRole('alert').locator('code', { hasText: 'coordinator design check' }).waitFor();
    },
    STILL,
  );

  test(
    'the editor marks a crash that the user added above the first line that the crash prevents',
    async ({ page, open }) => {
      await open('lab.html#/design');
      await setSource(page, BUG.replace('saved placed', 'assume no crashes\n  saved placed'));
      await says(page, 'Both rules hold');
      for (const key of ['Home', 'Shift+ArrowRight', 'Shift+ArrowRight']) await page.locator('main').press(key);
      await page.locator('.node').first().click();
      await page.getByRole('menuitem', { name: 'Crash here' }).click();
      await page.locator('main').press('End');
      await page.locator('.cm-line:is(.banner, .crashed)').waitFor();
      assert.deepEqual(await markedLines(page, 'banner'), [10]);
    },
    STILL,
  );

  test(
    'the Share dialog does not offer the previous run after an edit makes the design invalid',
    async ({ page, open }) => {
      await open('lab.html#/design/outbox');
      await says(page, 'Both rules hold');
      await setSource(page, `${BUG}oops`);
      await press(page, 'Share');
      assert.doesNotMatch(await page.getByRole('dialog').innerText(), /JSON/);
      assert.equal(await page.getByTitle('Open this run in Play').count(), 0);
    },
    STILL,
  );

  test(
    'a design that is too large to back up is not replaced by a file or a pattern',
    async ({ page, open }) => {
      const large = FIX + '// Mine\n'.repeat(9000);
      /** @type {(text: string, notice: RegExp) => Promise<void>} */
      const refuses = async (text, notice) => {
        await page
          .getByLabel('Open a file')
          .setInputFiles({ name: 'a.design', mimeType: 'text/plain', buffer: Buffer.from(text) });
        assert.match(await page.locator('.lab-notice').innerText(), notice);
        await press(page, 'Close');
      };
      await open('lab.html#/design');
      await setSource(page, FIX);
      await refuses(large, /not opened/);
      await setSource(page, large);
      await refuses(BUG, /not replaced/);
      await open('lab.html#/design/inbox');
      await page.getByRole('link', { name: 'See the bug' }).waitFor();
      await press(page, 'Files');
      await press(page, /^Copy to my design/);
      await page.getByText('not replaced').waitFor();
      await page.goBack();
      await says(page, 'has an error');
      assert.equal(await source(page), large);
    },
    STILL,
  );

  test(
    'Help explains the picture of a design without the terms of commit protocols',
    async ({ page, open }) => {
      await open('lab.html#/design');
      for (const next of ['Play', 'Edit in the Lab']) {
        await page.locator('.design-value').first().waitFor();
        assert.doesNotMatch(
          await page.locator('dialog.help', { hasText: 'Reading the picture' }).textContent(),
          / commit|in doubt|log write/,
        );
        await page.getByRole('link', { name: next, exact: true }).click();
      }
    },
    STILL,
  );

  test(
    'the editor scrolls to the line that causes a violation only if that line is out of view',
    async ({ page, open }) => {
      await open('lab.html#/design/outbox-dual-write');
      await page.getByRole('slider', { name: 'Crash map' }).waitFor();
      assert.equal(await page.locator('.cm-scroller').evaluate((it) => it.scrollTop), 0);
      await page.locator('main').press('Shift+ArrowLeft');
      await page.locator('.cm-scroller').evaluate((it) => it.scrollTo(0, 1000));
      await page.locator('main').press('End');
      await page.waitForFunction(() => document.querySelector('.cm-scroller').scrollTop < 50);
    },
    { ...STILL, viewport: { width: 1280, height: 660 } },
  );

  test(
    'on a phone, a design shows its verdict with the run, and links to the next bug after a pass',
    async ({ page, open }) => {
      await open('lab.html#/design/idempotency-key-not-passed-on');
      await says(page, 'Broken');
      assert.deepEqual(await clipped(page.locator('.design-head .text-bar h2')), []);
      await setSource(page, FIX);
      await press(page, /^Both rules hold/);
      await page.getByRole('link', { name: 'Next bug' }).tap();
      await says(page, 'Broken');
    },
    { ...STILL, ...DEVICES.phone },
  );
});
