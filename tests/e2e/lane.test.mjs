// Tests `harness/lane.mjs`, which supervises a lane: one process that runs several test files.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe } from 'node:test';
import { runLane } from './harness/lane.mjs';
import { PATIENCE_MS } from './harness/patience.mjs';
import { test } from './harness/test.mjs';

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
  test('a lane passes or fails according to the exit status of its test process', async () => {
    assert.deepEqual(await run('', PATIENCE_MS), { hasPassed: true, starts: 1 });
    assert.deepEqual(await run('process.exitCode = 1', PATIENCE_MS), { hasPassed: false, starts: 1 });
  });

  test('a lane whose test process stalls fails, and is not restarted', async (t) => {
    assert.deepEqual(await runStalling(t, 'stall()'), { hasPassed: false, starts: 1 });
  });

  test('a test that hangs fails with a timeout that names the test', () => {
    const script = `import { test } from '${new URL('harness/test.mjs', import.meta.url)}';
      test('endless', (t) => new Promise(() => {
        const timer = setInterval(() => {}, 1000);
        t.signal.onabort = () => clearInterval(timer);
      }));`;
    const words = ['--test-reporter=tap', '--input-type=module', '-e', script];
    const { status, stdout } = spawnSync(process.execPath, words, { env: { PATIENCE: '0.001' }, encoding: 'utf8' });

    assert.equal(status, 1);
    assert.match(stdout, /not ok 1 - endless.*timed out/s);
  });
});
