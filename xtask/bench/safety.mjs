// How long Play's tab "Is it safe?" takes to answer for the default run of each family, once the page has loaded.
import { safetyTimer } from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';

const GOAL_MS = 300;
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
    const { final } = await time(family);
    yield {
      what: `${family}, both final answers`,
      goal: `at most ${seconds(GOAL_MS)}`,
      measured: seconds(final),
      ok: final <= GOAL_MS,
    };
  }
  await page.close();
}
