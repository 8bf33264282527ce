// What a page holds after it has played for long.
import { hasEnded, openRun, playFast } from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';
import { heldBytes } from './frames.mjs';
import { LONG } from './runs.mjs';

const VIEWPORT = { width: 1280, height: 800 };
/** At sixteen times the speed: as many steps as in ten minutes at the usual one. */
const PLAYED_MS = 40_000;
const GROWTH_GOAL = 1.05;

export async function* measureMemory(browser, url) {
  const page = await browser.newPage({ viewport: VIEWPORT });
  page.setDefaultTimeout(PATIENCE_MS);
  await openRun(page, url, LONG);
  await playFast(page);
  await page.waitForTimeout(PLAYED_MS / 8);
  const before = await heldBytes(page);
  await page.waitForTimeout(PLAYED_MS);
  const after = await heldBytes(page);
  const goesOn = !(await hasEnded(page));
  await page.close();
  yield {
    what: `memory after ten minutes of play${goesOn ? '' : ' (the run ended early)'}`,
    goal: 'flat',
    measured: `${megabytes(before)} MB, then ${megabytes(after)} MB`,
    ok: after < before * GROWTH_GOAL,
  };
}

const megabytes = (bytes) => (bytes / 1e6).toFixed(1);
