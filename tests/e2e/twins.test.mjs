// Twins, the indistinguishable runs behind "Why can't they just decide?", and the layout of a long conclusion.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { SIZES } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, endsAs, fragment, outcome, process, stage } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const WHY = "Why can't they just decide?";

const isShaded = (element) =>
  getComputedStyle(element, '::after').backgroundImage.includes('repeating') &&
  getComputedStyle(element, '::after').content !== 'none';
const shaded = (page) => Promise.all(['C', 'p1'].map((name) => process(page, name).evaluate(isShaded)));
const databases = (page) => Promise.all(['p1', 'p2', 'p3'].map((name) => process(page, name).textContent()));

suite('twins', (test) => {
  for (const size of ['laptop', 'phone']) {
    test(
      `twin runs differ only in the processes that the databases cannot observe, and link back to the run, on a ${size}`,
      async ({ page, open }) => {
        await open('#/play/2pc-coordinator-crash@999');
        await endsAs(page, 'Blocked');
        await settled(page);
        const before = await databases(page);

        await button(page, WHY).press('Enter');
        await stage(page).getByText('the order is already aborted').waitFor();
        await eventually(async () => assert.deepEqual(await shaded(page), [true, false]));
        assert.deepEqual(await databases(page), before);
        await stage(page)
          .getByRole('button', { name: 'Message YES from Inventory to Checkout, lost: dropped' })
          .waitFor();
        await assertAccessible(page);

        await page.keyboard.press('Tab');
        await page.keyboard.press('Enter');
        await stage(page).getByText('the order is already committed').waitFor();
        assert.deepEqual(await databases(page), before);

        await button(page, 'Back to your run').click();
        await endsAs(page, 'Blocked');
        await eventually(async () => assert.match(await fragment(page), /2pc-coordinator-crash/));
        assert.deepEqual(await shaded(page), [false, false]);
      },
      SIZES[size],
    );
  }

  test('a twin run survives a reload, and the browser’s Back and Forward buttons move between the twins and the run', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-coordinator-crash@999');
    await button(page, WHY).click();
    await page.getByText('Abort anyway?').click();
    await eventually(async () => assert.match(await fragment(page), /2pc-coordinator-crash.*\?twin=2$/));

    await page.reload();
    await process(page, 'C').getByText('Decided to commit').waitFor();
    await page.goBack();
    await process(page, 'C').getByText('Decided to abort').waitFor();
    await page.goBack();
    await endsAs(page, 'Blocked');

    await page.goForward();
    await button(page, 'Back to your run').click();
    await endsAs(page, 'Blocked');
    await eventually(async () => assert.doesNotMatch(await fragment(page), /twin/));
  });

  test('a link to a twin of a run that has no twins shows the run itself', async ({ page, open }) => {
    await open('#/play/2pc-commit@999?twin=1');
    await endsAs(page, 'Committed');
    await eventually(async () => assert.doesNotMatch(await fragment(page), /twin/));
  });

  test('"Did it happen?" shows twin runs with and without the effect of a saga call, and an edit leaves the twin view', async ({
    page,
    open,
  }) => {
    await open('#/play/saga-unknown-outcome@999');
    await button(page, 'Did it happen?').click();
    await stage(page).getByText('in this one Charge has not taken effect').waitFor();
    await page.getByText('Assume that it failed?').click();
    await stage(page).getByText('in your run Charge has taken effect').waitFor();

    await button(stage(page), 'Crash Checkout').click();
    await button(page, 'Back to your run').waitFor({ state: 'detached' });
  });
});

suite('the longest cause of the library', (test) => {
  test(
    'the conclusion with the longest cause in the library keeps its outcome and main button in view',
    async ({ page, open }) => {
      await open('#/play/m10-ignores-mbal@999');
      await endsAs(page, 'Went wrong');
      await settled(page);

      const isUncovered = (element) => {
        const { left, top, width, bottom } = element.getBoundingClientRect();
        return [top + 2, bottom - 2].every((y) => element.contains(document.elementFromPoint(left + width / 2, y)));
      };
      for (const part of ['.conclusion-outcome', '.primary'])
        assert.ok(await outcome(page).locator(part).evaluate(isUncovered), part);
    },
    SIZES.laptop,
  );
});
