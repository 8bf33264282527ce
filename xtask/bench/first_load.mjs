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
const FAULT_GOAL_S = 7.5;
/** What a line carries, how long an answer takes to begin, and until when what is wanted, in seconds. */
const LINES = [
  { kilobits: 1_600, latency: 150, seen: 1.0, usable: 2.8 },
  { kilobits: 400, latency: 400, seen: 2.0, usable: 7.5 },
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
  yield* measureFirstFault(launch, url);
}

/** Measures the time until the home page has its crash map, if that is opened at once, on the faster line. */
export async function* measureFirstMap(launch, url) {
  const [line] = LINES;
  const times = [];
  for (let round = 0; round < ROUNDS; round += 1) times.push((await load(launch, url, line, 'map')).mapped);
  yield timed(`${line.kilobits / 1_000} Mbit/s, ${line.latency} ms, processor slowed ${SLOWER} times: the crash map`, times, MAP_GOAL_S);
}

/** Measures the time until Checkout has crashed, if its power button is pressed as soon as the run plays. */
async function* measureFirstFault(launch, url) {
  const [line] = LINES;
  const times = [];
  for (let round = 0; round < ROUNDS; round += 1) times.push((await load(launch, url, line, 'fault')).crashed);
  yield timed(`${line.kilobits / 1_000} Mbit/s, ${line.latency} ms, processor slowed ${SLOWER} times: the first fault`, times, FAULT_GOAL_S);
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
  return { what, goal: `${goal.toFixed(1)} s`, measured: `${measured.toFixed(2)} s`, ok: measured <= goal };
};
