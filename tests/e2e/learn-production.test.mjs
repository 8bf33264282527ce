// The lesson "Where this runs in production", and the planted bugs that it opens in the Lab.
// `tests/protocols/conformance/production.rs` searches for each bug.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { searchInLab } from './harness/check.mjs';
import { setSource, source } from './harness/editor.mjs';
import { button } from './harness/play.mjs';
import { STILL, check } from './harness/programs.mjs';
import { suite } from './harness/suite.mjs';

const PAGE = 'learn/reference/production.html';

suite('the lesson on production systems', (test) => {
  test(
    'the lesson on production systems compares the message delays of three protocols',
    async ({ page, url }) => {
      await page.goto(`${url}${PAGE}`);
      const delays = (name) => page.getByRole('row', { name }).getByRole('link').allTextContents();
      assert.deepEqual(await delays(/until Checkout knows the outcome/), ['2', '4', '2']);
      assert.deepEqual(await delays(/until every lock is released/), ['3', '5', '4']);
      await assertAccessible(page);
    },
    STILL,
  );

  test(
    'the checker finds the bug that is planted in Percolator, and the run reports a timer that an edit removes',
    async ({ page, url }) => {
      await page.goto(`${url}${PAGE}`);
      await page.getByRole('link', { name: 'Percolator, with a bug' }).click();
      await button(page, 'Edit a copy').click();
      await button(check(page), 'Check').click();
      await check(page)
        .getByText(/^A property can be violated/)
        .waitFor();
      await searchInLab(page, { 'Lost messages': '1' });
      await check(page)
        .getByText(/^This was a single search/)
        .waitFor();
      await check(page)
        .getByText(/^A property can be violated/)
        .waitFor();
      await check(page)
        .getByText(/^Inventory decided commit in step \d+, but Inventory decided abort/)
        .waitFor();
      await page
        .getByText(/^Inventory received CHECK-STATUS from \w+ in state IDLE, aborted/)
        .first()
        .waitFor();
      await page
        .getByText(/^Inventory received PREWRITE from Checkout in state IDLE/)
        .first()
        .waitFor();

      const lines = (await source(page)).split('\n');
      await setSource(page, lines.filter((line) => !line.includes('cleanup')).join('\n'));
      await page
        .getByText(/Inventory times out waiting for cleanup \(the program no longer has that timer\)/)
        .waitFor();
    },
    STILL,
  );
});
