// Times each design pattern in the built site, from an edit to its verdict: `node xtask/bench/designs.mjs [SITE]`.
// The time includes the pause for which the editor waits after a key.
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { launch } from '../../tests/e2e/harness/browser.mjs';
import { caretAfter } from '../../tests/e2e/harness/editor.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';
import { serve } from '../../tests/e2e/harness/server.mjs';

const VIEWPORT = { width: 1280, height: 800 };
const ROUNDS = 5;
const GOAL_MS = 500;
const SETTLED = '.design-verdict:is(.is-commit, .is-violation)';

const here = (/** @type {string} */ path) => fileURLToPath(new URL(path, import.meta.url));

/**
 * Types a character, and returns the milliseconds until the first frame with the new verdict.
 * @param {import('playwright-core').Page} page
 */
async function edit(page) {
  const timer = await page.evaluateHandle((settled) => {
    const timer = { milliseconds: 0 };
    const frame = () => new Promise(requestAnimationFrame);
    document.addEventListener('keydown', async ({ timeStamp }) => {
      while (document.querySelector(settled)) await frame();
      while (!document.querySelector(settled)) await frame();
      timer.milliseconds = performance.now() - timeStamp;
    }, { once: true, capture: true });
    return timer;
  }, SETTLED);
  await page.keyboard.press('x');
  return (await page.waitForFunction(({ milliseconds }) => milliseconds, timer)).jsonValue();
}

const server = await serve(process.argv[2] ?? here('../../dist'), '/coordinator/');
const browser = await launch();
try {
  process.stdout.write(`from an edit to its verdict in the tab, median of ${ROUNDS} (target: ${GOAL_MS} ms)\n`);
  for (const id of readdirSync(here('../../design/patterns')).map((file) => basename(file, '.design'))) {
    const page = await browser.newPage({ viewport: VIEWPORT, serviceWorkers: 'block' });
    page.setDefaultTimeout(PATIENCE_MS);
    await page.goto(`${server.url}lab.html#/design/${id}`);
    await page.locator(SETTLED).waitFor();
    await caretAfter(page, 'design 1 "');
    const times = [];
    for (let round = 0; round < ROUNDS; round += 1) times.push(await edit(page));
    const median = times.sort((one, other) => one - other)[Math.floor(ROUNDS / 2)];
    process.stdout.write(`${id.padEnd(34)}${median.toFixed(0).padStart(6)} ms  ${median < GOAL_MS ? 'ok' : 'MISSED'}\n`);
    await page.close();
  }
} finally {
  await browser.close();
  await server.close();
}
