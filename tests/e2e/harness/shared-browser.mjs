// The browser that all tests of a process share.
import { after } from 'node:test';
import { launch } from './browser.mjs';
import { controlledContext } from './clock.mjs';
import { PATIENCE_MS, SLOWDOWN } from './patience.mjs';
import { closeIdleContexts } from './warm-context.mjs';

/** @typedef {import('playwright-core').BrowserContext} BrowserContext */

/** @type {Promise<import('playwright-core').Browser> | undefined} */
let launched;
let isDeclared = false;

/**
 * Returns the source of a test's browser contexts. Call it at the top level of a file: the browser starts with the
 * first context, and is closed after the last test of the process.
 */
export function sharedBrowser() {
  if (!isDeclared) after(close);
  isDeclared = true;
  return { newContext };
}

async function close() {
  await closeIdleContexts();
  await (await launched)?.close();
}

/** @param {import('playwright-core').BrowserContextOptions} [options] */
async function newContext(options) {
  // A crash of the browser must not fail all the tests that follow.
  if (launched && !(await launched).isConnected()) launched = undefined;
  // The pages of a warm context must share its renderer.
  const browser = await (launched ??= launch({ args: ['--process-per-site'] }));

  const context = await controlledContext((all) => browser.newContext(all), options);
  context.setDefaultTimeout(PATIENCE_MS);
  if (SLOWDOWN > 1) slowDown(context);
  return context;
}

/**
 * Slows the main thread of each page that the test opens. Chromium cannot slow a worker.
 * @param {BrowserContext} context
 */
function slowDown(context) {
  const newPage = context.newPage.bind(context);
  context.newPage = async ({ isIdle = false } = {}) => {
    const page = await newPage();
    // A slowed page occupies a core even while it does nothing.
    if (isIdle) return page;

    const devtools = await context.newCDPSession(page);
    await devtools.send('Emulation.setCPUThrottlingRate', { rate: SLOWDOWN });
    return page;
  };
}
