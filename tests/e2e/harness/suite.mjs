// One browser a process; one server, and so one origin, a test.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe } from 'node:test';
import { fileURLToPath } from 'node:url';
import { watch } from './problems.mjs';
import { serve } from './server.mjs';
import { sharedBrowser } from './shared-browser.mjs';
import { borrowContext } from './warm-context.mjs';
import { test as nodeTest } from './test.mjs';

export const DIST = process.env.SITE ?? fileURLToPath(new URL('../../../dist', import.meta.url));
/** The page as it ships; another suite may serve another folder. */
const PAGE = { folder: DIST, needs: 'index.html', step: 'page' };
const BASE = '/some/sub/folder/';

/**
 * Declares tests: `define(test)` calls `test(name, run, contextOptions)`. What is served is `folder`, which
 * is built once the file `needs` lies in it, by the step `step` of `cargo xtask test`.
 */
export function suite(name, define, { folder, needs, step } = PAGE) {
  const browser = sharedBrowser();
  describe(name, () => {
    before(() => assert.ok(existsSync(join(folder, needs)), `${needs} is not built: cargo xtask test ${step}`));
    define((title, run, options) => nodeTest(title, async (t) => {
      const paths = new Set();
      const server = await serveAtNewOrigin(folder, (path) => paths.add(path));
      t.after(() => server.close());
      await runOne({ folder, server, paths, browser, run, options });
    }));
  });
}

const usedUrls = new Set();

/** The system may hand out a port again, and a warm context would then still have the storage of its origin. */
async function serveAtNewOrigin(folder, onRequest) {
  for (;;) {
    const server = await serve(folder, BASE, { onRequest });
    const isNew = !usedUrls.has(server.url);
    usedUrls.add(server.url);
    if (isNew) return server;
    await server.close();
  }
}

/** As in a browser that has no service workers: offline use has a suite of its own. */
const keepNothing = (context) => context.addInitScript(() => delete Navigator.prototype.serviceWorker);

async function runOne({ folder, server, paths, browser, run, options }) {
  const newContext = async (all) => {
    const created = await browser.newContext(all);
    await keepNothing(created);
    return created;
  };
  const { context, release } = await borrowContext(newContext, { folder, base: BASE }, options);
  const problems = [watch(context, new URL(server.url).origin)];
  const others = [];
  const expected = [];
  let hasPassed = false;
  try {
    const page = await context.newPage();
    /** Opens the page at a fragment and waits until it has drawn itself. */
    const open = async (fragment = '') => {
      await page.goto(server.url + fragment);
      await page.locator('h1:not(.loading h1, .first-visit h1):visible').first().waitFor();
      // A page of Learn has its heading, and forms that take an answer, before the application has loaded.
      if (options?.javaScriptEnabled !== false) await page.locator('html:is([data-mounts=learn], [data-mounts=tour]):not([data-live])').waitFor({ state: 'detached' });
    };
    const expectProblem = (pattern) => expected.push(pattern);
    /** Another visitor: a context of its own, as closely watched. */
    const browserContext = async (more = {}) => {
      const other = await newContext({ ...options, ...more });
      others.push(other);
      problems.push(watch(other, new URL(server.url).origin));
      return other;
    };
    await run({ page, context, open, browserContext, expectProblem, url: server.url });
    const missing = expected.filter((pattern) => !problems.flat().some((problem) => pattern.test(problem)));
    assert.deepEqual(missing, [], 'problems that the test expected did not occur');
    hasPassed = true;
  } finally {
    for (const other of others) await other.close();
    await release(hasPassed, [...paths]);
  }
  const surprises = problems.flat().filter((problem) => !expected.some((pattern) => pattern.test(problem)));
  assert.deepEqual(surprises, [], 'the page had problems');
}
