// Compare's table of isolation levels by anomalies, and the verdicts of a level that allows some.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { eventually } from './harness/patience.mjs';
import { button, link } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const STILL = { reducedMotion: 'reduce' };

const heading = (page, name) => page.getByRole('heading', { name });

/** Waits for the table, given as one word per level: `x` where an anomaly occurs, and `.` where it is prevented. */
async function assertTable(page, expected) {
  const cells = page.getByRole('table').getByRole('button');
  await cells.first().waitFor();
  await page.waitForFunction(() => !document.querySelector('table').textContent.includes('Checking'));
  await eventually(async () => {
    const signs = (await cells.allTextContents()).map((words) => ({ Occurs: 'x', Prevented: '.' })[words] ?? '?');
    assert.equal(signs.join(''), expected.replaceAll(' ', ''));
  });
}

suite('isolation levels and their anomalies', (test) => {
  test(
    'the table of isolation levels is computed for one shard and for two, and a cell opens its run',
    async ({ page, open }) => {
      await open('compare.html#/compare');
      await link(page, 'Isolation').click();
      await assertTable(page, 'xxxx .xxx ...x ...x ....');
      await assertAccessible(page);
      await button(page, 'Snapshot per shard, read skew: Prevented').click();
      await link(page, 'Watch it being prevented').waitFor();
      await button(page, '2 shards').click();
      await assertTable(page, 'xxxx .xxx ..xx ...x ....');
      await link(page, 'Watch it happen').click();
      await page.waitForURL(/#\/play\/kv-read-skew-across-shards/);
      await page.goBack();
      await heading(page, 'Is read skew prevented at the level “snapshot per shard”? No.').waitFor();
    },
    STILL,
  );

  test(
    'Check names the anomalies that read committed allows, and offers searches for a lost update and for write skew',
    async ({ page, open }) => {
      await open('#/check/kv-lost-update');
      await page.getByRole('button', { name: /^Is it safe\?/ }).click();
      await heading(page, 'No. This store can go wrong even without a fault.').waitFor();
      const allowed = page.getByRole('group', { name: 'Allowed anomalies' });
      await allowed.getByText(/but allows lost updates, read skew and write skew\.$/).waitFor();
      await button(page, 'Search for a lost update').click();
      await heading(page, 'A lost update (LOST-UPDATE) can occur without faults.').waitFor();
      await button(page, 'Search for write skew').click();
      await heading(page, /^Write skew \(WRITE-SKEW\) cannot occur without faults/).waitFor();
    },
    STILL,
  );
});
