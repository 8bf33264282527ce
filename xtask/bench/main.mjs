// Measures the built page: `node xtask/bench/main.mjs [file with the output of the test 'speed']`.
// Figures hold for one machine and one moment; carry over the ratios to the control page.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { launch } from '../../tests/e2e/harness/browser.mjs';
import { serve } from '../../tests/e2e/harness/server.mjs';
import { measureBytes } from './bytes.mjs';
import { measureBatch, measureCompared } from './compared.mjs';
import { measureFirstLoad } from './first_load.mjs';
import { measureIsolation } from './isolation.mjs';
import { measureLab } from './lab.mjs';
import { measureMemory } from './memory.mjs';
import { measureCrashMap, measurePaint, measurePlaying, measureScrubbing, measureTask } from './page.mjs';
import { measurePrograms } from './programs.mjs';
import { measureProofs } from './proofs.mjs';
import { measureSagas } from './sagas.mjs';
import { measuredSteps } from './steps.mjs';

const here = (path) => fileURLToPath(new URL(path, import.meta.url));
const dist = here('../../dist');
const rows = [];
const speed = process.argv[2];
if (speed) rows.push(...measuredSteps(readFileSync(speed, 'utf8')));
rows.push(...measureBytes(dist));

const server = await serve(dist, '/coordinator/');
const control = await serve(here('.'), '/bench/');
const controlUrl = `${control.url}control.html`;
try {
  rows.push(...(await measurePaint(launch, server.url, controlUrl)));
  const gzipped = await serve(dist, '/coordinator/', { gzip: true });
  rows.push(...(await measureFirstLoad(launch, gzipped.url)));
  await gzipped.close();
  rows.push(...(await measureTask(launch, server.url)));
  rows.push(...(await measurePrograms(launch, server.url)));
  rows.push(...(await measureSagas(launch, server.url)));
  const browser = await launch();
  try {
    rows.push(...(await measurePlaying(browser, server.url, controlUrl)));
    rows.push(...(await measureCompared(browser, server.url)));
    rows.push(...(await measureCrashMap(browser, server.url)));
    rows.push(...(await measureScrubbing(browser, server.url)));
    rows.push(...(await measureMemory(browser, server.url)));
    rows.push(...(await measureBatch(browser, server.url)));
    rows.push(...(await measureProofs(browser, server.url)));
    rows.push(...(await measureIsolation(browser, server.url)));
    rows.push(...(await measureLab(browser, server.url)));
  } finally {
    await browser.close();
  }
} finally {
  await server.close();
  await control.close();
}
print(rows);

function print(all) {
  const width = (key) => Math.max(key.length, ...all.map((row) => (row[key] ?? '').length));
  const widths = { what: width('what'), goal: width('goal'), measured: width('measured') };
  const line = ({ what, goal = '', measured, ok }) => {
    const verdict = ok === undefined ? '' : ok ? 'ok' : 'MISSED';
    return `${what.padEnd(widths.what)}  ${goal.padEnd(widths.goal)}  ${measured.padEnd(widths.measured)}  ${verdict}`.trimEnd();
  };
  const head = line({ what: 'what', goal: 'goal', measured: 'measured' });
  const missed = all.filter((row) => row.ok === false).length;
  process.stdout.write(`\n${[head, ...all.map(line)].join('\n')}\n\n`);
  process.stdout.write(missed === 0 ? 'every goal is met\n' : `${missed} goals are missed\n`);
}
