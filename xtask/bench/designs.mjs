// The time from an edit of each design pattern to its verdict, including the pause for which the editor waits after a key.
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { designTimer } from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';
import { median } from './parts.mjs';

const PATTERNS = new URL('../../design/patterns', import.meta.url);
const VIEWPORT = { width: 1280, height: 800 };
const ROUNDS = 5;
const GOAL_MS = 500;

/**
 * @param {import('playwright-core').Browser} browser
 * @param {string} url
 */
export async function* measureDesigns(browser, url) {
  for (const id of readdirSync(PATTERNS).map((file) => basename(file, '.design'))) {
    const page = await browser.newPage({ viewport: VIEWPORT, serviceWorkers: 'block' });
    page.setDefaultTimeout(PATIENCE_MS);
    const edit = await designTimer(page, url, id);

    const times = [];
    for (let round = 0; round < ROUNDS; round += 1) times.push((await edit()).ms);
    await page.close();

    const ms = median(times);
    yield { what: `${id}, from an edit to its verdict`, goal: `under ${GOAL_MS} ms`, measured: `${ms.toFixed(0)} ms`, ok: ms < GOAL_MS };
  }
}
