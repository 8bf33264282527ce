// How long Play's tab "Is it safe?" takes to answer for the default run of each family, once the worker has loaded.
import { safetyTimer } from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';

const GOAL_MS = 3_000;
const FAMILIES = ['2PC', '3PC', 'Paxos Commit', 'Saga', 'Isolation'];

/** @param {number} ms */
const seconds = (ms) => `${(ms / 1_000).toFixed(2)} s`;

/**
 * @param {import('playwright-core').Browser} browser
 * @param {string} url
 * @returns {AsyncIterable<import('./parts.mjs').Row>}
 */
export async function* measureSafety(browser, url) {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(PATIENCE_MS);
  const time = await safetyTimer(page, url);

  for (const family of FAMILIES) {
    const { first, final } = await time(family);
    yield {
      what: `${family}, first answer`,
      goal: `at most ${seconds(GOAL_MS)}`,
      measured: seconds(first),
      ok: first <= GOAL_MS,
    };
    yield { what: `${family}, both final answers`, measured: seconds(final) };
  }
  await page.close();
}
