// Runs test files in a few processes, each with one browser. `node --test` alone starts both for every file.
//
// Usage: node run.mjs [OPTION=VALUE...] [FILE...]
// The options go to Node.js. Without files, all of this folder run. `LANES` is the number of processes.
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { runLane } from './harness/lane.mjs';
import { scratchFolder } from './harness/scratch.mjs';
import { TEST_LIMIT_MS } from './harness/test.mjs';

const HERE = fileURLToPath(new URL('.', import.meta.url));
/** Three lanes keep two cores busy, because tests often wait for the browser. */
const LANES = Number(process.env.LANES || 3);
/** Longer than the limit of a test, whose failure names it. */
const SILENCE_MS = TEST_LIMIT_MS + 60_000;

/**
 * Deals the files into lanes of similar length, judged by their size.
 * @param {string[]} files
 */
function deal(files) {
  const lanes = Array.from({ length: Math.min(LANES, files.length) }, () => ({ size: 0, files: [] }));
  const sized = files.map((file) => ({ file, size: statSync(file).size }));

  for (const { file, size } of sized.sort((one, other) => other.size - one.size)) {
    const shortest = lanes.reduce((one, other) => (other.size < one.size ? other : one));
    shortest.files.push(file);
    shortest.size += size;
  }
  return lanes.map((lane) => lane.files);
}

if (!Number.isInteger(LANES) || LANES < 1)
  throw new Error(`LANES must be a whole number of at least 1, not ${process.env.LANES}`);
const options = process.argv.slice(2).filter((word) => word.startsWith('--'));
const named = process.argv.slice(2).filter((word) => !word.startsWith('--'));
const all = readdirSync(HERE)
  .filter((name) => name.endsWith('.test.mjs'))
  .map((name) => join(HERE, name));
const dealt = deal(named.length > 0 ? named : all);

const folder = mkdtempSync(join(scratchFolder(), 'lanes-'));
const lanes = dealt.map((files, index) => {
  const lane = join(folder, `lane-${index + 1}.mjs`);
  writeFileSync(lane, files.map((file) => `import ${JSON.stringify(pathToFileURL(file))};\n`).join(''));
  return lane;
});

// Without the first option, a server that a failed test has left open would keep its lane alive.
const watch = { silenceMs: SILENCE_MS, print: (line) => process.stdout.write(`${line}\n`) };
const results = await Promise.all(lanes.map((lane) => runLane(['--test-force-exit', ...options, lane], watch)));

rmSync(folder, { recursive: true });
process.exitCode = results.every(Boolean) ? 0 : 1;
