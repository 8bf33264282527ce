// How long the reader of a task waits for the checker: every claim of every task, asked in its page.
import { basename } from 'node:path';
import { openClaims, taskLessons, timeProof } from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';

const GOAL_MS = 2_000;

export async function* measureProofs(browser, url) {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(PATIENCE_MS);
  const times = [];
  for (const lesson of await taskLessons(page, url)) {
    for (const id of await openClaims(page, lesson)) {
      const { ms } = await timeProof(page, id);
      times.push(ms);
      yield { what: `${basename(lesson, '.html')}#${id}`, measured: seconds(ms) };
    }
  }
  await page.close();

  const slowest = Math.max(...times);
  yield { what: `the slowest of ${times.length} proofs`, goal: `under ${seconds(GOAL_MS)}`, measured: seconds(slowest), ok: slowest < GOAL_MS };
}

const seconds = (ms) => `${(ms / 1_000).toFixed(2)} s`;
