// The page in the browser: how soon it shows a run, how smoothly it plays one, how it scrubs a long one.
import {
  faultTimer, hasEnded, openRun, play, systemTimers, timeCrashMaps, timeLoad, timelineDragger, timeTwins,
} from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';
import { framesShown, recordFrames, workShown } from './frames.mjs';
import { median } from './parts.mjs';
import { BLOCKED, commit, FAMILIES, LONG } from './runs.mjs';

const VIEWPORT = { width: 1280, height: 800 };
const PAINTS = 5;
const PAINT_GOAL_MS = 300;
const RECORDED_MS = 5_000;
const SCRUB_GOAL_MS = 50;
const CRASH_MAP_GOAL_MS = 100;
const CHANGE_GOAL_MS = 100;
const CHANGES = 5;
const TWINS_GOAL_MS = 200;
const PAIRS = 5;
const FAULT_GOAL_MS = 100;
const FAULTS = 7;
const LONG_RUN = 10_000;
const DRAG_STEPS = 150;
const CRASH_MAPS = 7;
/** Participants, and the most that the main thread may be busy, in per cent. */
const PLAYED = [[5, 12], [8, undefined], [32, 40], [64, undefined]];

/** Navigation to the first process on screen, in a fresh profile each time. */
export async function* measurePaint(launch, url, controlUrl) {
  const times = { page: [], control: [] };
  for (let round = 0; round < PAINTS; round += 1) {
    times.control.push((await load(launch, controlUrl, 'control')).seen);
    times.page.push((await load(launch, url, 'play')).seen);
  }
  const [page, control] = [median(times.page), median(times.control)];
  const all = times.page.map((time) => time.toFixed(0)).join(' ');
  yield {
    what: 'navigation to first painted run',
    goal: `under ${PAINT_GOAL_MS} ms`,
    measured: `${page.toFixed(0)} ms (${all}); control ${control.toFixed(0)} ms`,
    ok: page < PAINT_GOAL_MS,
  };
}

/** Navigation to a task, until its first block takes answers and until its last one does, in a fresh profile each time. */
export async function* measureTask(launch, url) {
  const loads = [];
  for (let round = 0; round < PAINTS; round += 1) loads.push(await load(launch, url, 'task'));
  for (const which of ['first', 'last']) {
    const times = loads.map((moments) => moments[which]);
    yield {
      what: `navigation to a task whose ${which} block is live`,
      goal: `under ${PAINT_GOAL_MS} ms`,
      measured: `${median(times).toFixed(0)} ms (${times.map((time) => time.toFixed(0)).join(' ')})`,
      ok: median(times) < PAINT_GOAL_MS,
    };
  }
}

async function load(launch, url, name) {
  const browser = await launch();
  try {
    return await timeLoad(await browser.newPage({ viewport: VIEWPORT }), url, name);
  } finally {
    await browser.close();
  }
}

/** Frames and main-thread work while runs play, beside those of a page on which one circle moves. */
export async function* measurePlaying(browser, url, controlUrl) {
  const control = await browser.newPage({ viewport: VIEWPORT });
  await timeLoad(control, controlUrl, 'control');
  const still = await recordFrames(control, () => control.waitForTimeout(RECORDED_MS));
  await control.close();
  yield { what: 'control: one circle moves, p50 / p95 / p99 / max', measured: framesShown(still) };
  yield { what: 'control: main thread', measured: workShown(still) };
  for (const [participants, most] of PLAYED) {
    const page = await browser.newPage({ viewport: VIEWPORT });
    await openRun(page, url, commit(participants));
    await play(page);
    const playing = await recordFrames(page, () => page.waitForTimeout(RECORDED_MS));
    const goesOn = !(await hasEnded(page));
    await page.close();
    const name = `${participants} participants play${goesOn ? '' : ' (the run ended early)'}`;
    yield {
      what: `${name}, p50 / p95 / p99 / max`,
      goal: 'no frame over 20 ms',
      measured: framesShown(playing),
      ok: playing.over20 === 0,
    };
    yield {
      what: `${name}: main thread`,
      measured: `${workShown(playing)}; ${(playing.task / still.task).toFixed(1)} times the control`,
      ...(most && { goal: `under ${most} %`, ok: playing.task < most }),
    };
  }
}

/**
 * Measures the time from choosing a process to its crash map, with three participants.
 * @param {import('playwright-core').Browser} browser
 * @param {string} url
 */
export async function* measureCrashMap(browser, url) {
  const page = await browser.newPage({ viewport: VIEWPORT });
  const times = await timeCrashMaps(page, url, CRASH_MAPS);
  await page.close();
  yield {
    what: 'a crash map of three participants',
    goal: `under ${CRASH_MAP_GOAL_MS} ms`,
    measured: `${median(times).toFixed(0)} ms (${times.map((time) => time.toFixed(0)).join(' ')})`,
    ok: median(times) < CRASH_MAP_GOAL_MS,
  };
}

/**
 * Measures the time from the end of a blocked run to its conclusion with a pair of twins.
 * @param {import('playwright-core').Browser} browser
 * @param {string} url
 */
export async function* measureTwins(browser, url) {
  for (const [name, run] of Object.entries(BLOCKED)) {
    const times = [];
    for (let round = 0; round < PAIRS; round += 1) {
      const page = await browser.newPage({ viewport: VIEWPORT });
      await openRun(page, url, run);
      times.push(await timeTwins(page));
      await page.close();
    }

    yield {
      what: `a pair of twins for five participants in ${name}`,
      goal: `under ${TWINS_GOAL_MS} ms`,
      measured: `${median(times).toFixed(0)} ms (${times.map((time) => time.toFixed(0)).join(' ')})`,
      ok: median(times) < TWINS_GOAL_MS,
    };
  }
}

/**
 * Measures the time from a click that changes the protocol or N to the first frame with the new run.
 * @param {import('playwright-core').Browser} browser
 * @param {string} url
 */
export async function* measureChanges(browser, url) {
  const page = await browser.newPage({ viewport: VIEWPORT });
  const { protocol, add, remove } = await systemTimers(page, url);
  const changes = { protocol: [], N: [] };
  for (let round = 0; round < CHANGES; round += 1) {
    changes.protocol.push(await protocol('3PC'), await protocol('2PC'));
    changes.N.push(await add(), await remove());
  }
  await page.close();

  for (const [name, times] of Object.entries(changes)) {
    yield {
      what: `a change of ${name}`,
      goal: `under ${CHANGE_GOAL_MS} ms`,
      measured: `${median(times).toFixed(0)} ms (${times.map((time) => time.toFixed(0)).join(' ')})`,
      ok: median(times) < CHANGE_GOAL_MS,
    };
  }
}

/**
 * Measures the time from a press on a power button to the first frame with the crash, in each family.
 * @param {import('playwright-core').Browser} browser
 * @param {string} url
 */
export async function* measureFault(browser, url) {
  for (const [name, scenario] of Object.entries(FAMILIES)) {
    const page = await browser.newPage({ viewport: VIEWPORT });
    await openRun(page, url, scenario);
    const crash = await faultTimer(page);
    const times = [];
    for (let round = 0; round < FAULTS; round += 1) times.push(await crash());
    await page.close();

    yield {
      what: `a crash in ${name} with ${scenario.participants} participants`,
      goal: `under ${FAULT_GOAL_MS} ms`,
      measured: `${median(times).toFixed(0)} ms (${times.map((time) => time.toFixed(0)).join(' ')})`,
      ok: median(times) < FAULT_GOAL_MS,
    };
  }
}

/** The pointer is dragged along the beats of a long run, to its end and back. */
export async function* measureScrubbing(browser, url) {
  const page = await browser.newPage({ viewport: VIEWPORT });
  page.setDefaultTimeout(PATIENCE_MS);
  const start = Date.now();
  const steps = await openRun(page, url, LONG);
  const opened = Date.now() - start;
  const drag = await timelineDragger(page);
  const shares = Array.from({ length: 2 * DRAG_STEPS + 1 }, (_, step) => 1 - Math.abs(1 - step / DRAG_STEPS));
  const scrubbed = await recordFrames(page, () => drag(shares));
  await page.close();
  const name = `${steps.toLocaleString('en')} events, dragged from end to end and back`;
  yield* [
    { what: `${name}: opened`, measured: `${opened} ms` },
    {
      what: `${name}, p50 / p95 / p99 / max`,
      goal: `no frame over ${SCRUB_GOAL_MS} ms, ${LONG_RUN.toLocaleString('en')} events`,
      measured: framesShown(scrubbed),
      ok: scrubbed.longest <= SCRUB_GOAL_MS && steps >= LONG_RUN,
    },
    { what: `${name}: main thread`, measured: workShown(scrubbed) },
  ];
}
