// The protocol's name, the chips and a saga's keys are not clipped, in a narrow or a wide font.
import assert from 'node:assert/strict';
import { FONTS, PHONE, clipped, useFont } from './harness/layout.mjs';
import { lastStep, slider } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const LONG_VARIANTS = {
  'paxos-commit-replicated-happy': 'Faster Paxos Commit',
  'saga-completed': 'Choreographed, parallel compensation',
};
const CHIPS = '.fault-chips, .fault-chips li, .fault-chips li > :first-child, .shared-faults';
const NAME = '.protocol-button, .protocol-button > span, .protocol-button small, .fault-buttons > [popovertarget]';

/**
 * Checks that the elements hold all of their text, in each font and at each width of the window.
 * @param {Page} page
 * @param {string} selector
 * @param {number[]} widths
 */
async function assertWhole(page, selector, widths = [390, 360], { viewport } = PHONE) {
  await page.locator(selector).first().waitFor();
  for (const width of widths) {
    await page.setViewportSize({ ...viewport, width });
    for (const font of FONTS) {
      await useFont(page, font);
      const cut = await clipped(page.locator(selector));
      assert.deepEqual(cut, [], `${page.url()} in ${font} at ${width} cuts ${cut}`);
    }
  }
}

suite('long labels', (test) => {
  for (const [run, variant] of Object.entries(LONG_VARIANTS)) {
    test(
      `the variant name ${variant} is not clipped on a phone`,
      async ({ page, open }) => {
        await open(`#/play/${run}`);
        await page.locator('.protocol-button').click();
        await page.locator('#variant').selectOption({ label: variant });
        await page.locator('.protocol-button').getByText(variant).waitFor();
        await assertWhole(page, NAME);
      },
      PHONE,
    );
  }

  for (const run of ['paxos-commit-partition', 'm4-aborts-alone']) {
    test(
      `the fault chips of ${run} are not clipped on a phone`,
      async ({ page, open }) => {
        await open(`#/play/${run}`);
        await page.locator('.fault-chips li').nth(1).waitFor();
        await assertWhole(page, `${NAME}, ${CHIPS}`);
      },
      PHONE,
    );
  }

  test('four fault chips are not clipped beside the diagram', async ({ page, open }) => {
    await open('#/play/14N9lygcKABMBAQABAAoAFAECAAEAEAUDAAEABwINAQEDWUVTABAFAwABAAQAAQNZRVMACxcNBQ7unoTeBw');
    await page.locator('.has-diagram .fault-chips li').nth(3).waitFor();
    await assertWhole(page, CHIPS, [1280], { viewport: { width: 1280, height: 800 } });
  });

  test('the fault chips of a comparison are not clipped', async ({ page, open }) => {
    await open('compare.html#/compare/m4-aborts-alone,2pc');
    await page.locator('.fault-chips li').nth(1).waitFor();
    await assertWhole(page, CHIPS, [1280, 390, 360]);
  });

  test(
    'the idempotency keys of a saga are not clipped on a phone',
    async ({ page, open }) => {
      await open('#/play/m14-refunded-twice');
      await slider(page).fill(String(await lastStep(page)));
      await page.getByText('none for Release').waitFor();
      await assertWhole(page, '.saga-service .saga-chip', [390, 360], PHONE);
    },
    PHONE,
  );
});
