// The editor for a store's script.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { eventually } from './harness/patience.mjs';
import { addressAfter, fragment, problem, showPanel } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const SCRIPT = 'seats = 3\nT1: r(seats for update) w(seats = seats - 1)\nT2: r(seats)\norder: T2 T1';

suite('the script editor', (test) => {
  test('an invalid script stays in the field, and a valid one is kept in the link', async ({ page, open }) => {
    await open('#/play/kv-lost-update@0');
    await showPanel(page, 'Setup');
    const field = page.locator('#script');
    assert.match(await field.inputValue(), /^balance = \$100\nT1: /);

    const wrong = SCRIPT.replace('seats - 1', 'seat - 1');
    await field.fill(wrong);
    await field.blur();
    await problem(page).getByText('T1, operation 2: the transaction has not read').waitFor();
    assert.equal(await field.inputValue(), wrong);
    await page.getByText('Values, locking reads and order').click();
    await assertAccessible(page);

    const before = await fragment(page);
    await field.fill(SCRIPT.toUpperCase().replaceAll('\n', '; '));
    await field.blur();
    await addressAfter(page, before);
    await page.reload();
    await showPanel(page, 'Setup');
    await eventually(async () => assert.equal(await field.inputValue(), SCRIPT));
  });
});
