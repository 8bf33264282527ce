// The supervision of a process of tests.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { runLane } from './harness/lane.mjs';
import { PATIENCE_MS } from './harness/patience.mjs';
import { scratchFolder } from './harness/scratch.mjs';

/** The start of every script. `stall` keeps the process alive. */
const START = `const say = (line) => fs.writeSync(1, line + '\\n');
  const stall = () => { say('stalling'); setInterval(() => {}, 1000); };
  say('started');`;

/** Runs a script as a lane. Returns whether it passed, and how often it was started. */
async function run(script, silenceMs) {
  const lines = [];
  const hasPassed = await runLane(['-e', START + script], { silenceMs, print: (line) => lines.push(line) });
  return { hasPassed, starts: lines.filter((line) => line === 'started').length };
}

/** Lets the silence pass as soon as a script prints `stalling`, so that no test depends on the speed of the machine. */
async function runStalling(t, script) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  let starts = 0;
  const print = (line) => {
    if (line === 'started') starts += 1;
    if (line === 'stalling') setImmediate(() => t.mock.timers.tick(1000));
  };
  const hasPassed = await runLane(['-e', START + script], { silenceMs: 1000, print });
  return { hasPassed, starts };
}

describe('a lane', () => {
  test('passes or fails as its process does', async () => {
    assert.deepEqual(await run('', PATIENCE_MS), { hasPassed: true, starts: 1 });
    assert.deepEqual(await run('process.exitCode = 1', PATIENCE_MS), { hasPassed: false, starts: 1 });
  });

  test('runs once more after a stall', async (t) => {
    const folder = mkdtempSync(join(scratchFolder(), 'lane-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const mark = JSON.stringify(join(folder, 'mark'));

    const script = `if (!fs.existsSync(${mark})) { fs.writeFileSync(${mark}, ''); stall(); }`;
    assert.deepEqual(await runStalling(t, script), { hasPassed: true, starts: 2 });
  });

  test('fails if it stalls again', async (t) => {
    assert.deepEqual(await runStalling(t, 'stall()'), { hasPassed: false, starts: 2 });
  });

  test('does not run again after a failed test', async (t) => {
    assert.deepEqual(await runStalling(t, `say('  ✖ a test'); stall()`), { hasPassed: false, starts: 1 });
  });
});
