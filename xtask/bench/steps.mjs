// Simulated steps and counted runs a second, from the lines that the test `speed` prints, natively and in the browser:
// `node xtask/bench/steps.mjs FILE`.
import { readFileSync } from 'node:fs';
import { line } from './parts.mjs';

const LINE = /(steps|runs) a second, (native|wasm): (.+?) \(\d+ steps\): (\d+)/g;
const GOAL_NATIVE = 1_000_000;

function measuredSteps(output) {
  const rates = new Map();
  for (const [, unit, platform, workload, rate] of output.matchAll(LINE)) {
    const what = `${unit} a second: ${workload}`;
    rates.set(what, { ...rates.get(what), [platform]: Number(rate) });
  }
  return [...rates].map(([what, { native, wasm }]) => ({
    what,
    ...(what.startsWith('steps') && native && { goal: `${shown(GOAL_NATIVE)} native`, ok: native >= GOAL_NATIVE }),
    measured: [
      native && `${shown(native)} native`,
      wasm && `${shown(wasm)} wasm`,
      native && wasm && `${(native / wasm).toFixed(2)} times`,
    ].filter(Boolean).join(', '),
  }));
}

const shown = (count) => count.toLocaleString('en');

for (const row of measuredSteps(readFileSync(process.argv[2], 'utf8'))) process.stdout.write(`${line(row)}\n`);
