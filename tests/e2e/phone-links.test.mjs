// A shared link explains its run on a phone, without a tap or a scroll.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { assertAccessible } from './harness/axe.mjs';
import { FONTS, LANDSCAPE, PHONE, SMALL_PHONE, cardFlaws, clipped, outOfView, useFont } from './harness/layout.mjs';
import { LIBRARY_RUNS } from './harness/library.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, link, outcome } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** One run of each family. */
const SHARED = [
  '2pc-coordinator-crash@50',
  '3pc-split-brain@62',
  'paxos-commit-replicated-leader-crash@86',
  'm18-unknown-not-undone@27',
  'kv-lost-update@45',
];
const IN_LANDSCAPE = ['.stage-slot', '.conclusion-outcome', '.play-button'];
const IN_PORTRAIT = [...IN_LANDSCAPE, '.conclusion-reasons li'];
const RUNS_PER_TEST = 15;

const README = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
const COMPARISON = /`http:[^`]*?(#\/compare\/[^`]+)`/.exec(README)[1];

/** Describes each part that is out of view on one of the devices, in either font. */
async function hiddenParts(page, devices, parts) {
  const found = [];
  for (const { viewport } of devices) {
    await page.setViewportSize(viewport);
    for (const font of FONTS) {
      await useFont(page, font);
      await settled(page);
      const hidden = await page.evaluate(outOfView, parts);
      found.push(...hidden.map((part) => `${part} in ${font} at ${viewport.width}×${viewport.height}`));
    }
  }
  return found;
}

suite('a shared run on a phone', (test) => {
  for (const run of SHARED) {
    test(
      `${run} shows its picture, outcome, first cause and Play button without scrolling on a phone`,
      async ({ page, open }) => {
        await open(`#/play/${run}`);
        await outcome(page).waitFor();
        assert.deepEqual(await hiddenParts(page, [PHONE, SMALL_PHONE], IN_PORTRAIT), []);
        assert.deepEqual(await clipped(page.locator('.stage-slot, .stage-frame')), []);
        assert.deepEqual(await cardFlaws(page), []);
        await assertAccessible(page);
      },
      PHONE,
    );

    test(
      `${run} has its picture to the left of its outcome in landscape`,
      async ({ page, open }) => {
        await open(`#/play/${run}`);
        await outcome(page).waitFor();
        assert.deepEqual(await hiddenParts(page, [LANDSCAPE], IN_LANDSCAPE), []);
        assert.deepEqual(await clipped(page.locator('.stage-slot, .stage-frame')), []);
        assert.deepEqual(await cardFlaws(page), []);

        const picture = await page.locator('.stage-slot').boundingBox();
        assert.ok(picture.x + picture.width <= (await outcome(page).boundingBox()).x);
        await assertAccessible(page);
      },
      LANDSCAPE,
    );
  }

  // Several tests, so that the sweep prints its progress.
  for (let first = 0; first < LIBRARY_RUNS.length; first += RUNS_PER_TEST) {
    const runs = LIBRARY_RUNS.slice(first, first + RUNS_PER_TEST);
    test(
      `the Play button is in view on a phone at the end of each library run, in the batch that starts with ${runs[0]}`,
      async ({ page, open }) => {
        for (const id of runs) {
          await open(`#/play/${id}@4294967295`);
          await outcome(page).waitFor();
          assert.deepEqual(await hiddenParts(page, [PHONE, SMALL_PHONE], ['.play-button']), [], id);
        }
      },
      PHONE,
    );
  }
});

suite('a shared comparison on a phone', (test) => {
  const position = (page) => page.getByRole('slider', { name: 'Position in all runs' });

  test(
    'the comparison that the README links to opens at its end, with the outcomes and the whole picture in view',
    async ({ page, open }) => {
      await open(COMPARISON);
      await position(page).waitFor();
      assert.equal(await position(page).inputValue(), await position(page).getAttribute('max'));

      const parts = ['.front', '.in-front .conclusion summary', '.in-front .stage-slot', '.play-button'];
      for (const tab of await page.locator('.front > button').all()) {
        await tab.tap();
        assert.deepEqual(await hiddenParts(page, [PHONE, SMALL_PHONE], parts), [], await tab.innerText());
      }
      await assertAccessible(page);
    },
    PHONE,
  );

  test(
    'a comparison keeps its picture and outcomes in view in landscape, also on a large phone',
    async ({ page, open }) => {
      await open(COMPARISON);
      const large = { ...LANDSCAPE, viewport: { width: 863, height: 360 } };
      assert.deepEqual(
        await hiddenParts(page, [LANDSCAPE, large], ['.front', '.in-front .stage-slot', '.play-button']),
        [],
      );
    },
    LANDSCAPE,
  );

  test(
    'a comparison link without a step opens at the start, and its main controls can be tapped on a phone',
    async ({ page, open }) => {
      await open(COMPARISON.replace(/\?.*/, ''));
      assert.equal(await position(page).inputValue(), '0');

      await page.getByTitle('Move by single steps').tap();
      await button(page, 'Next step').tap();
      await eventually(async () => assert.equal(await position(page).inputValue(), '1'));
      for (const name of [
        'Break it',
        'Examples',
        'Add a protocol',
        'Remove 2PC',
        'All measures',
        'Many runs',
        'View',
      ]) {
        await button(page, name).first().tap({ trial: true });
      }

      await button(page, 'Menu').tap();
      await link(page, 'Search').tap({ trial: true });
      await button(page, 'Present').tap({ trial: true });
      await button(page, 'Theme: system').tap();
      await button(page, 'Theme: light').waitFor();
      await assertAccessible(page);
      await button(page, 'Help').tap();
      await page.getByRole('dialog', { name: 'How to use Coordinator' }).waitFor();
    },
    PHONE,
  );
});
