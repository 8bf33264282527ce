// The fault matrix: its stored results, the details of a cell, and checking cells again.
import assert from 'node:assert/strict';
import { PHONE } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, endsAs, stage } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const TABLE = '#/table/2pc-commit';

const cells = (page, name) => page.getByRole('region', { name: 'Cells' }).getByRole('button', { name });
const cell = (page, name) => cells(page, new RegExp(`: ${name};`));
const details = (page) => page.getByRole('region', { name: 'Selected cell' });
const hasFocus = (element) =>
  eventually(async () => assert.ok(await element.evaluate((it) => it === document.activeElement)));

suite('the fault matrix', (test) => {
  test('the fault matrix opens with precomputed results, and lists the main protocols first', async ({
    page,
    open,
  }) => {
    await open(TABLE);
    await page.getByText(/^These results were computed in advance by the same checker/).waitFor();
    const variants = await page.getByRole('rowheader').locator('code').allTextContents();
    assert.deepEqual(variants.slice(0, 5), [
      '2pc',
      '3pc',
      'paxos-commit-replicated',
      'saga-orchestrated',
      'saga-choreographed',
    ]);
    assert.equal(await cells(page, /; computed in advance/).count(), 7 * variants.length);
    assert.equal(await cells(page, /differs from the published|inconclusive/).count(), 0);
  });

  test(
    'a selected cell shows the bounds of its check, or opens its counterexample in Play',
    async ({ page, open }) => {
      await open(TABLE);
      await cell(page, '2pc under omission').click();
      await details(page)
        .getByText(/Safety is proved for 3 participants.*Blocking is checked for 2 participants/)
        .waitFor();
      assert.equal(await button(page, 'Open in Play').count(), 0);
      await cell(page, '2pc under crash-stop').click();
      await button(page, 'Open in Play').click();
      await stage(page).waitFor();
      await page.keyboard.press('End');
      await endsAs(page, 'Blocked');
    },
    { reducedMotion: 'reduce' },
  );

  test(
    'a cell that was checked with exceptional bounds has an asterisk, and a phone shows the cell with its explanation',
    async ({ page, open }) => {
      await open(TABLE);
      const marked = cell(page, 'paxos-commit under crash-stop');
      assert.match(await marked.textContent(), /\*$/);
      assert.doesNotMatch(await cell(page, '2pc under crash-stop').textContent(), /\*/);
      await marked.tap();
      await details(page)
        .getByText(/Exception: Blocking is checked with one crash/)
        .waitFor();
      await settled(page);
      const isOnTop = (it) => {
        const { x, y, width, height } = it.getBoundingClientRect();
        return it.contains(document.elementFromPoint(x + width / 2, y + height / 2));
      };
      assert.ok(await marked.evaluate(isOnTop), 'the cell is visible');
      assert.ok(await button(page, 'Check this cell').evaluate(isOnTop), 'its details are visible');
    },
    PHONE,
  );

  test('a cell is checked again by keyboard, and its result survives a reload', async ({ page, open }) => {
    await open(TABLE);
    const chosen = cell(page, '2pc-pa under no fault');
    await chosen.press('Enter');
    await hasFocus(details(page));
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await details(page)
      .getByText(/^Checked in this tab/)
      .waitFor();
    await hasFocus(button(page, 'Check this cell'));
    await page.keyboard.press('Escape');
    await details(page).waitFor({ state: 'detached' });
    await hasFocus(chosen);
    await page.reload();
    await cells(page, 'safe, non-blocking: 2pc-pa under no fault; checked in this tab').waitFor();
    await page
      .getByText(/^1 of \d+ cells checked in this tab/)
      .first()
      .waitFor();
  });

  test('"Check all" in the fault matrix can be stopped and continued', async ({ page, open }) => {
    await open(TABLE);
    await button(page, 'Check all').click();
    await cells(page, 'safe, blocking: 2pc under crash-stop; checked in this tab').waitFor();
    await button(page, 'Stop').click();
    await button(page, 'Check the rest').waitFor();
    assert.equal(await cells(page, /^checking/).count(), 0);
    const checked = cells(page, /; checked in this tab/);
    const before = await checked.count();
    await button(page, 'Check the rest').click();
    await eventually(async () => assert.ok((await checked.count()) > before));
  });
});
