// The time that each cell of Compare's table of isolation levels takes in the tab.

const GOAL_MS = 2_000;
/** The cells of one table. */
const CELLS = 20;

/** Records how long each cell is marked as busy, which includes starting its worker. Runs in the page. */
function recordCells() {
  const begun = new Map();
  globalThis.cellTimes = [];
  new MutationObserver((changes) => {
    for (const { target } of changes) {
      if (target.getAttribute('aria-busy') === 'true') begun.set(target, performance.now());
      else if (begun.has(target)) {
        const name = target.querySelector('button').getAttribute('aria-label');
        globalThis.cellTimes.push({ name, ms: performance.now() - begun.get(target) });
      }
    }
  }).observe(document, { subtree: true, attributeFilter: ['aria-busy'] });
}

/** Measures the slowest cell and the whole table, for one shard and for two. */
export async function measureIsolation(browser, url) {
  const rows = [];
  for (const shards of [1, 2]) {
    const page = await browser.newPage();
    await page.addInitScript(recordCells);
    await page.goto(`${url}compare.html#/compare?table=isolation&shards=${shards}`);
    await page.waitForFunction((count) => globalThis.cellTimes.length === count, CELLS, { timeout: 120_000 });
    const [times, total] = await page.evaluate(() => [globalThis.cellTimes, performance.now()]);
    await page.close();
    const [slowest] = times.toSorted((one, other) => other.ms - one.ms);
    rows.push({
      what: `the slowest cell of the isolation table, ${shards === 1 ? 'one shard' : 'two shards'}`,
      goal: `≤ ${GOAL_MS} ms`,
      measured: `${Math.round(slowest.ms)} ms (${slowest.name}); page and table ${Math.round(total)} ms`,
      ok: slowest.ms <= GOAL_MS && times.every(({ name }) => !name.endsWith('Not decided')),
    });
  }
  return rows;
}
