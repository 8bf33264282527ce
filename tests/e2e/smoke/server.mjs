// Starts a development server, and follows its output.
import { spawn } from 'node:child_process';

export const ROOT = new URL('../../..', import.meta.url);

/**
 * Starts a program in the checkout. `printed` resolves to the first match of a pattern in its output, and `closed` resolves
 * once the program and the processes that share its output have ended.
 * @param {string} program
 * @param {string[]} words
 */
export function startServer(program, words) {
  const child = spawn(program, words, { cwd: ROOT });
  const streams = [child.stdout, child.stderr];
  const closed = new Promise((resolve) => child.on('close', resolve));
  let output = '';
  for (const stream of streams) stream.on('data', (text) => (output += text));

  /** @type {(pattern: RegExp) => Promise<RegExpExecArray>} */
  const printed = (pattern) =>
    new Promise((resolve, reject) => {
      const look = () => {
        const match = pattern.exec(output);
        if (match) resolve(match);
        else if (/^error: /m.test(output)) reject(new Error(`the build failed:\n${output}`));
      };
      look();
      for (const stream of streams) stream.on('data', look);
      child.on('error', reject);
      child.on('close', (status) => reject(new Error(`${program} exited with status ${status}:\n${output}`)));
    });
  return { printed, closed, stop: () => child.kill() };
}
