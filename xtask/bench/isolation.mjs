// The time that each cell of Compare's table of isolation levels takes in the tab.
import { timeIsolationTable } from '../../tests/e2e/harness/measure.mjs';

const GOAL_MS = 2_000;

/** Measures the slowest cell and the whole table, for one shard and for two. */
export async function* measureIsolation(browser, url) {
  for (const shards of [1, 2]) {
    const page = await browser.newPage();
    const { cells, total } = await timeIsolationTable(page, url, shards);
    await page.close();
    const [slowest] = cells.toSorted((one, other) => other.ms - one.ms);
    yield {
      what: `the slowest cell of the isolation table, ${shards === 1 ? 'one shard' : 'two shards'}`,
      goal: `≤ ${GOAL_MS} ms`,
      measured: `${Math.round(slowest.ms)} ms (${slowest.text}); page and table ${Math.round(total)} ms`,
      ok: slowest.ms <= GOAL_MS && cells.every(({ text }) => !text.endsWith('Not decided')),
    };
  }
}
