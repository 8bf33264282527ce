// Several runs on one page: how smoothly they play beside each other, and how many a second are counted.
import { compareWith, openRun, play, simulateMany } from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';
import { framesShown, recordFrames, workShown } from './frames.mjs';
import { commit } from './runs.mjs';

const VIEWPORT = { width: 1440, height: 900 };
const RECORDED_MS = 5_000;
const PARTICIPANTS = 5;
const OTHERS = ['3pc', 'paxos-commit', '2pc-pa'];
/** One of the numbers that the page offers. */
const BATCH = 10_000;

/** Frames and main-thread work while two and four runs play beside each other. */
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
}

/** The rate that the page itself tells. */
export async function* measureBatch(browser, url) {
  const page = await browser.newPage({ viewport: VIEWPORT });
  page.setDefaultTimeout(PATIENCE_MS);
  const measured = await simulateMany(page, url, BATCH);
  await page.close();
  yield { what: 'many runs, counted by the workers of the page', measured };
}
