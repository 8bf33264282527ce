// A changed protocol rule outside the Rules tab: its chip, the buttons that lead to its menu, and keyboard access.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { SIZES } from './harness/layout.mjs';
import { eventually } from './harness/patience.mjs';
import { button, cardsShow, faultChips, ruleChips, step } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */
/** @typedef {import('playwright-core').Locator} Locator */

const menu = (/** @type {Page} */ page) => page.locator('.rule :popover-open');
const hasFocus = (/** @type {Locator} */ part) => part.and(part.page().locator(':focus')).waitFor();

/**
 * Waits until the middle of each edge of an element is on screen, and not covered.
 * @param {Locator} part
 */
function isInView(part) {
  const isUncovered = (/** @type {Element} */ element) => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    const [x, y] = [(left + right) / 2, (top + bottom) / 2];
    const points = [
      [x, top + 2],
      [x, bottom - 2],
      [left + 2, y],
      [right - 2, y],
    ];
    return points.every((point) => element.contains(document.elementFromPoint(point[0], point[1])));
  };
  return eventually(async () => assert.ok(await part.evaluate(isUncovered), `${part} is hidden`));
}

suite('a changed rule', (test) => {
  for (const [name, size] of Object.entries({ laptop: SIZES.laptop, phone: SIZES.phone })) {
    test(
      `a blocked run offers to change the waiting rule, and the chip of the changed rule removes the change, on a ${name}`,
      async ({ page, open }) => {
        await open('#/play/2pc-coordinator-crash@50');
        await button(page, 'Change the waiting rule').click();
        assert.doesNotMatch(await menu(page).innerText(), /mistake/i);
        await menu(page)
          .getByRole('button', { name: /^Abort alone/ })
          .click();

        await isInView(
          page.locator(name === 'phone' ? '.notice' : '.rule-report').getByText('Your run blocked. Now it aborts.'),
        );
        await cardsShow(page, 'Aborted');
        for (const part of [ruleChips(page), faultChips(page), page.locator('.stage-slot')]) await isInView(part);
        await assertAccessible(page);

        await button(page, 'Mistake: Abort alone').click();
        const opener = page.locator('.rule.is-mistake .rule-button');
        await hasFocus(opener);
        await isInView(opener);
        await opener.click();
        assert.equal(await menu(page).getByText('Mistake', { exact: true }).count(), 1);
        await page.keyboard.press('Escape');

        await button(page, 'Remove “Mistake: Abort alone”').click();
        await page.waitForURL(/2pc-coordinator-crash/);
        assert.equal(await ruleChips(page).count(), 0);
      },
      size,
    );
  }

  test(
    'the chip of a changed rule is on the first screen of a shared link on a phone',
    async ({ page, open }) => {
      await open('#/play/14fRQfQUCBQQKAgABBAALHQ0KDoWv4_IJ');
      await isInView(ruleChips(page).filter({ hasText: 'Mistake: Abort alone' }));
    },
    SIZES.phone,
  );

  test('a changed rule has a removable chip in a comparison', async ({ page, open }) => {
    await open('#/play/m4-aborts-alone/10');
    await page.getByRole('link', { name: 'Side by side' }).click();
    await page.getByRole('button', { name: /^Remove “Mistake in run \d: Abort alone”/ }).click();
    await ruleChips(page).waitFor({ state: 'detached' });
  });

  test('a READ vote in a link is shown as a removable chip', async ({ page, open }) => {
    await open('#/play/1T_DATgQDAgILIQ0KDqPvxL0D');
    await faultChips(page).waitFor();
    assert.equal(await page.locator('.fault-hint').isVisible(), false);
    await button(page, 'Remove “Shipping votes READ”').click();
    await page.locator('.fault-hint').waitFor();
  });

  test('a rule can be changed with the skip link and the arrow keys', async ({ page, open }) => {
    await open('#/play/2pc-commit@4/10');
    const openers = page.locator('.rule-button');
    await openers.first().waitFor();
    await button(page, 'Skip to the rules').press('Enter');
    await hasFocus(openers.first());

    await button(page, '3 more: Prepared').press('Enter');
    await page.locator('.rule', { hasText: 'The decision is overdue' }).locator('.rule-button').focus();
    const moves = /** @type {const} */ ([
      ['ArrowDown', 0],
      ['ArrowDown', 1],
      ['Home', 0],
      ['ArrowUp', -1],
    ]);
    for (const [key, place] of moves) {
      await page.keyboard.press(key);
      await hasFocus(menu(page).getByRole('button').nth(place));
    }
    assert.equal(await step(page), 4);

    await page.keyboard.press('Enter');
    await ruleChips(page).waitFor();
    await hasFocus(page.locator('.rule.is-mistake .rule-button'));
  });
});
