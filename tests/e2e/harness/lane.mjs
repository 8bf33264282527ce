// Runs one process of tests, and ends it if it stalls. Some calls of Playwright have no time limit, so a browser that
// stops answering would otherwise hold up the whole run for ever.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

/** @typedef {{ silenceMs: number, print: (line: string) => void }} Watch */

/** A line of either reporter that tells of a failed test. */
const FAILURE = /^\s*(✖|not ok) /;

/**
 * Runs Node.js with `words`, and returns whether it passed. A process that prints nothing for `silenceMs` is ended.
 * It runs once more, unless a test had already failed: a stall that the product causes happens again.
 * @param {string[]} words
 * @param {Watch} watch
 */
export async function runLane(words, watch) {
  const first = await attempt(words, watch);
  if (!first.hasStalled || first.hasFailure) return first.hasPassed;

  watch.print('Running the stalled lane once more.');
  return (await attempt(words, watch)).hasPassed;
}

/**
 * @param {string[]} words
 * @param {Watch} watch
 */
async function attempt(words, { silenceMs, print }) {
  const child = spawn(process.execPath, words, { stdio: ['ignore', 'pipe', 'inherit'] });
  let lastLine = 'its start';
  let hasFailure = false;
  let hasStalled = false;

  // The browser ends too, because its pipe to this process closes.
  const timer = setTimeout(() => {
    hasStalled = true;
    print(`A lane printed nothing for ${silenceMs / 1000} s, and was ended after: ${lastLine}`);
    child.kill('SIGKILL');
    child.stdout.destroy();
  }, silenceMs);

  createInterface({ input: child.stdout }).on('line', (line) => {
    timer.refresh();
    lastLine = line.trim() || lastLine;
    hasFailure ||= FAILURE.test(line);
    print(line);
  });

  const [status] = await once(child, 'close');
  clearTimeout(timer);
  return { hasPassed: status === 0, hasStalled, hasFailure };
}
