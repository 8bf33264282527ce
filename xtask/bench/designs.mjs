// The time from an edit of each design pattern to its verdicts, including the pause for which the editor waits after a key.
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { designTimer } from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';
import { median } from './parts.mjs';

const PATTERNS = new URL('../../design/patterns', import.meta.url);
const VIEWPORT = { width: 1280, height: 800 };
const ROUNDS = 5;
const VERDICTS = {
  written: { name: 'its verdict as written', goalMs: 500 },
  final: { name: 'its final verdict', goalMs: 2_000 },
};

/**
 * @param {import('playwright-core').Browser} browser
 * @param {string} url
 */
export async function* measureDesigns(browser, url) {
  const files = readdirSync(PATTERNS).filter((file) => file.endsWith('.design'));
  for (const id of files.map((file) => basename(file, '.design'))) {
    const page = await browser.newPage({ viewport: VIEWPORT, serviceWorkers: 'block' });
    page.setDefaultTimeout(PATIENCE_MS);
    const edit = await designTimer(page, url, id);

    const times = { written: [], final: [] };
    for (let round = 0; round < ROUNDS; round += 1) {
      for (const verdict of ['written', 'final']) times[verdict].push((await edit(verdict)).ms);
    }
    await page.close();

    for (const [verdict, { name, goalMs }] of Object.entries(VERDICTS)) {
      const ms = median(times[verdict]);
      yield {
        what: `${id}, from an edit to ${name}`,
        goal: `under ${goalMs} ms`,
        measured: `${ms.toFixed(0)} ms`,
        ok: ms < goalMs,
      };
    }
  }
}
