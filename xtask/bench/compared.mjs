// Several runs on one page: how smoothly they play beside each other, how soon they show a fault, and how many a second are counted.
import { compareWith, openRun, play, sharedFaultTimer, simulateMany } from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';
import { framesShown, recordFrames, workShown } from './frames.mjs';
import { median } from './parts.mjs';
import { commit } from './runs.mjs';

const VIEWPORT = { width: 1440, height: 900 };
const RECORDED_MS = 5_000;
const PARTICIPANTS = 5;
const OTHERS = ['3pc', 'paxos-commit', '2pc-pa'];
const FAULTS = 5;
const FAULT_GOAL_MS = 100;
/** One of the numbers that the page offers. */
const BATCH = 10_000;

/** Frames and main-thread work while two and four runs play beside each other, and the time to show a fault. */
export async function* measureCompared(browser, url) {
  for (const panes of [2, 4]) {
    const page = await browser.newPage({ viewport: VIEWPORT });
    await openRun(page, url, commit(PARTICIPANTS));
    await compareWith(page, url, OTHERS.slice(0, panes - 1));
    await play(page);
    const playing = await recordFrames(page, () => page.waitForTimeout(RECORDED_MS));
    await page.close();
    const name = `${panes} runs of ${PARTICIPANTS} participants play beside each other`;
    yield {
      what: `${name}, p50 / p95 / p99 / max`,
      goal: 'no frame over 20 ms',
      measured: framesShown(playing),
      ok: playing.over20 === 0,
    };
    yield { what: `${name}: main thread`, measured: workShown(playing) };
  }
  yield await measureSharedFault(browser, url);
}

/**
 * Measures the time from the choice of a crash to the frame in which all four panes show it.
 * @param {import('playwright-core').Browser} browser
 * @param {string} url
 */
async function measureSharedFault(browser, url) {
  const page = await browser.newPage({ viewport: VIEWPORT });
  await openRun(page, url, commit(PARTICIPANTS));
  await compareWith(page, url, OTHERS);
  const crash = await sharedFaultTimer(page);
  const times = [];
  for (let round = 0; round < FAULTS; round += 1) times.push(await crash());
  await page.close();

  return {
    what: `a fault shows in four panes of ${PARTICIPANTS} participants`,
    goal: `under ${FAULT_GOAL_MS} ms`,
    measured: `${median(times).toFixed(0)} ms (${times.map((time) => time.toFixed(0)).join(' ')})`,
    ok: median(times) < FAULT_GOAL_MS,
  };
}

/** The rate that the page itself tells. */
export async function* measureBatch(browser, url) {
  const page = await browser.newPage({ viewport: VIEWPORT });
  page.setDefaultTimeout(PATIENCE_MS);
  const measured = await simulateMany(page, url, BATCH);
  await page.close();
  yield { what: 'many runs, counted by the workers of the page', measured };
}
