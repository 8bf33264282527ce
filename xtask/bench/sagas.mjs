// The time from opening a saga file to its verdict, and the memory that the check takes.
import { sagaFileTimer } from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';
import { median } from './parts.mjs';
import { peakMegabytes } from './programs.mjs';

const VIEWPORT = { width: 1280, height: 800 };
const ROUNDS = 3;
const CASES = [
  { what: '10 steps, three of them in parallel', steps: 10, parallel: [4, 5, 6], milliseconds: 1_000 },
  { what: '100 sequential steps', steps: 100, parallel: [], milliseconds: 10_000, megabytes: 512 },
];

export async function* measureSagas(launch, url) {
  for (const saga of CASES) {
    // A new browser, so that the peak memory belongs to one case.
    const browser = await launch();
    try {
      yield* measureSaga(browser, url, saga);
    } finally {
      await browser.close();
    }
  }
}

async function* measureSaga(browser, url, saga) {
  const page = await browser.newPage({ viewport: VIEWPORT, serviceWorkers: 'block' });
  page.setDefaultTimeout(PATIENCE_MS);
  const open = await sagaFileTimer(page, url);
  const times = [];
  for (let round = 1; round <= ROUNDS; round += 1) {
    const name = `Round ${round}`;
    times.push((await open(name, source(name, saga))).ms);
  }
  const row = (what, measured, goal, unit) => ({
    what: `a saga of ${saga.what}: ${what}`,
    goal: `under ${goal} ${unit}`,
    measured: `${measured.toFixed(0)} ${unit}`,
    ok: measured < goal,
  });
  yield row('from the file to the verdict', median(times), saga.milliseconds, 'ms');
  if (saga.megabytes && process.platform === 'linux') {
    yield row('the peak memory of the tab', await peakMegabytes(browser), saga.megabytes, 'MB');
  }
}

/** Returns a correct saga in which every step has a compensation. The steps in `parallel` are numbered from 1. */
export function source(name, { steps, parallel }) {
  const lines = ['version: 1', `name: ${name}`, 'defaults: { timeout: 30s, retries: 2 }', 'steps:'];
  for (let step = 1; step <= steps; step += 1) {
    lines.push(`  Step${step}:`, `    service: Service${step % 10}`, `    compensation: Undo${step}`);
    if (parallel.includes(step)) lines.push(`    after: [Step${parallel[0] - 1}]`);
  }
  return `${lines.join('\n')}\n`;
}
