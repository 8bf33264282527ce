// The first load on a slow line: when a run is seen, when it plays, and when a fault works. A phone's window, a processor slowed
// down, and a host that sends what it sends gzipped.
import { DEVICES } from '../../tests/e2e/harness/layout.mjs';
import { timeLoad } from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';
import { median } from './parts.mjs';

const PHONE = { ...DEVICES.phone, deviceScaleFactor: 2 };
const SLOWER = 4;
const ROUNDS = 3;
const MAP_GOAL_S = 10;
/** What a line carries, how long an answer takes to begin, and until when what is wanted, in seconds. */
const LINES = [
  { kilobits: 1_600, latency: 150, seen: 1.0, usable: 2.8 },
  { kilobits: 400, latency: 400, seen: 2.0, usable: 7.5 },
];
const BROADBAND = { kilobits: 10_000, latency: 150 };
/** The first presses of a visit, with their goals in seconds at 1.6 and 10 Mbit/s. */
const PRESSES = [
  { name: 'fault', moment: 'crashed', what: 'the first fault', goals: [7.5] },
  { name: 'safety', moment: 'answered', what: 'the first answer of "Is it safe?"', goals: [10] },
];

export async function* measureFirstLoad(launch, url) {
  for (const line of LINES) {
    const loads = [];
    for (let round = 0; round < ROUNDS; round += 1) loads.push(await load(launch, url, line, 'play'));
    const what = `first load, ${line.kilobits / 1_000} Mbit/s, ${line.latency} ms, processor slowed ${SLOWER} times`;
    yield timed(`${what}: a run is seen`, loads.map(({ seen }) => seen), line.seen);
    yield timed(`${what}: it plays`, loads.map(({ usable }) => usable), line.usable);
    const shifted = Math.max(...loads.map(({ shift }) => shift));
    yield { what: `${what}: layout shift`, goal: 'none', measured: shifted.toFixed(3), ok: shifted === 0 };
  }
  yield* measureFirstPresses(launch, url);
}

/** Measures the time until the home page has its crash map, if that is opened at once, on the faster line. */
export async function* measureFirstMap(launch, url) {
  const [line] = LINES;
  const times = [];
  for (let round = 0; round < ROUNDS; round += 1) times.push((await load(launch, url, line, 'map')).mapped);
  yield timed(`${line.kilobits / 1_000} Mbit/s, ${line.latency} ms, processor slowed ${SLOWER} times: the crash map`, times, MAP_GOAL_S);
}

/**
 * Measures the time from navigation to the result of a control that is pressed as soon as it appears.
 * @param {() => Promise<import('playwright-core').Browser>} launch
 * @param {string} url
 * @returns {AsyncIterable<import('./parts.mjs').Row>}
 */
async function* measureFirstPresses(launch, url) {
  for (const { name, moment, what, goals } of PRESSES) {
    for (const [index, line] of [LINES[0], BROADBAND].entries()) {
      const times = [];
      for (let round = 0; round < ROUNDS; round += 1) times.push((await load(launch, url, line, name))[moment]);
      yield timed(`${line.kilobits / 1_000} Mbit/s, ${line.latency} ms, processor slowed ${SLOWER} times: ${what}`, times, goals[index]);
    }
  }
}

async function load(launch, url, { kilobits, latency }, name) {
  const browser = await launch();
  try {
    const context = await browser.newContext(PHONE);
    const page = await context.newPage();
    page.setDefaultTimeout(PATIENCE_MS);
    const debug = await context.newCDPSession(page);
    const bytes = (kilobits * 1_000) / 8;
    await debug.send('Network.enable');
    await debug.send('Network.emulateNetworkConditions', {
      offline: false, latency, downloadThroughput: bytes, uploadThroughput: bytes,
    });
    await debug.send('Emulation.setCPUThrottlingRate', { rate: SLOWER });
    return await timeLoad(page, url, name);
  } finally {
    await browser.close();
  }
}

const timed = (what, times, goal) => {
  const measured = median(times) / 1_000;
  if (goal === undefined) return { what, measured: `${measured.toFixed(2)} s` };
  return { what, goal: `${goal.toFixed(1)} s`, measured: `${measured.toFixed(2)} s`, ok: measured <= goal };
};
