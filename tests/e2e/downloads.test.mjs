// What a visit downloads, and when. The server counts the requests, so those of workers are included.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from 'node:test';
import { FIRST_SEARCH_GZIP, IDLE_VISIT_GZIP, downloaded, shown } from '../../xtask/bench/bytes.mjs';
import { assertAccessible } from './harness/axe.mjs';
import { startSearch } from './harness/check.mjs';
import { MOTION } from './harness/clock.mjs';
import { downloadAs, openShare } from './harness/header.mjs';
import { visitIdly } from './harness/measure.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, endsAs, outcome, playToEnd, said, tab } from './harness/play.mjs';
import { watch } from './harness/problems.mjs';
import { file } from './harness/programs.mjs';
import { DEFECTS, PASSED, pick, template, verdict } from './harness/saga.mjs';
import { serve } from './harness/server.mjs';
import { sharedBrowser } from './harness/shared-browser.mjs';
import { DIST } from './harness/suite.mjs';
import { test } from './harness/test.mjs';

/** @typedef {import('playwright-core').Page} Page */

const BASE = '/coordinator/';
const IS_RELEASE = existsSync(join(DIST, 'offline.json'));
const JSON_FILE = 'JSON file of the run';
const browser = sharedBrowser();

const isModule = (/** @type {string} */ path) => path.endsWith('worker_bg.wasm');
const isOfWorker = (/** @type {string} */ path) => path.includes('worker');
const progress = (/** @type {Page} */ page) => page.getByRole('progressbar', { name: /^Downloading the tools/ });

/**
 * Opens a page on a host that allows no caching. `paths` collects its requests.
 * @param {import('node:test').TestContext} t
 * @param {Parameters<typeof serve>[2]} [host]
 * @param {import('playwright-core').BrowserContextOptions} [options]
 */
async function visit(t, host, options) {
  /** @type {string[]} */
  const paths = [];
  const server = await serve(DIST, BASE, { ...host, onRequest: (path) => paths.push(path) });
  const context = await browser.newContext(options);
  t.after(async () => {
    await context.close();
    await server.close();
  });

  const problems = watch(context, new URL(server.url).origin);
  return { page: await context.newPage(), url: server.url, paths, problems };
}

/** Returns the option that stops the worker's module halfway, and the function that sends the rest. */
function heldModule() {
  let release;
  const released = new Promise((resolve) => {
    release = resolve;
  });
  return { release, onHalfSent: (/** @type {string} */ path) => isModule(path) && released };
}

/**
 * Checks the gzipped size of some downloads. Call it last, because a skipped test reports no failure.
 * @param {import('node:test').TestContext} t
 * @param {number} budget
 * @param {string[]} paths
 */
function assertWithin(t, budget, paths) {
  if (!IS_RELEASE) return t.skip('only the release site has a byte budget: run `cargo xtask test e2e-gate`');

  const bytes = downloaded(DIST, BASE, paths);
  assert.ok(bytes < budget, `${shown(bytes)} bytes exceed ${shown(budget)}: ${paths.join(' ')}`);
}

describe('a visit', () => {
  test('a visit to the home page stays within its download budget, and crashing Checkout loads no worker', async (t) => {
    const { page, url, paths, problems } = await visit(t, {}, MOTION);
    await visitIdly(page, url, () => playToEnd(page));
    await settled(page);
    const idlePaths = [...paths];

    await button(page, 'Now crash Checkout').click();
    await button(page, 'Pause').waitFor();
    await playToEnd(page);
    await endsAs(page, 'Blocked');
    await settled(page);
    assert.deepEqual(paths.filter(isOfWorker), []);
    assert.deepEqual(problems, []);
    assertWithin(t, IDLE_VISIT_GZIP, idlePaths);
  });

  test('finding the safeguard of a small run loads no worker', async (t) => {
    const { page, url, paths } = await visit(t);
    await page.goto(`${url}#/play/saga-events-outbox@999`);
    await button(outcome(page), 'What if there were no outbox?').waitFor();
    assert.deepEqual(paths.filter(isOfWorker), []);
  });
});

describe('the worker', () => {
  test('the first search stays within its download budget, and loads only the search worker', async (t) => {
    const { page, url, paths, problems } = await visit(t);
    await page.goto(`${url}#/play/2pc-commit`);
    await tab(page, 'Is it safe?').click();
    await Promise.all([page.waitForEvent('worker'), button(page, 'Search again').first().click()]);
    await page.locator('.safety-question.is-final').nth(1).waitFor();

    assert.deepEqual(
      paths.filter((path) => /(file|saga)_worker/.test(path)),
      [],
    );
    assert.deepEqual(problems, []);
    assertWithin(t, FIRST_SEARCH_GZIP, paths.filter(isOfWorker));
  });

  test('Check my saga loads only the saga worker, and does not download it again after an export loads the file worker', async (t) => {
    const { page, url, paths, problems } = await visit(t);
    await page.goto(`${url}lab.html#/saga/parallel`);
    await verdict(page, DEFECTS);
    await settled(page);
    assert.ok(!paths.includes(`${BASE}worker_loader.js`), 'the search worker was started');

    await downloadAs(page, JSON_FILE);
    await pick(page, file('order.saga.yaml', template('order.saga.yaml')));
    await verdict(page, PASSED);

    assert.deepEqual(problems, []);
    if (!IS_RELEASE) return t.skip('the quick build has one module for all workers');
    assert.deepEqual(paths.filter(isModule), [`${BASE}saga_worker_bg.wasm`, `${BASE}file_worker_bg.wasm`]);
  });

  test('the worker download shows its progress on a host that uses gzip, and no module is downloaded twice', async (t) => {
    const { release, onHalfSent } = heldModule();
    const { page, url, paths, problems } = await visit(t, { gzip: true, onHalfSent });
    await page.goto(`${url}#/check/2pc-coordinator-crash`);
    await startSearch(page);

    await eventually(async () => {
      const percent = Number(await progress(page).getAttribute('value'));
      assert.ok(percent > 10 && percent < 90, `half of the file is not ${percent}%`);
    });
    await assertAccessible(page);
    release();
    await progress(page).waitFor({ state: 'detached' });
    await page
      .getByRole('region', { name: 'Result' })
      .getByText(/states/)
      .first()
      .waitFor();

    // Exports have another worker, which has a module of its own only in the release build.
    await page.evaluate(() => {
      location.hash = '#/play/2pc-commit';
    });
    await button(page, 'Crash map').waitFor();
    await downloadAs(page, JSON_FILE);
    assert.ok(paths.filter((path) => path.endsWith('worker_loader.js')).length > 1);
    assert.equal(paths.filter(isModule).length, IS_RELEASE ? 2 : 1);
    assert.deepEqual(problems, []);
  });

  test('an export shows the progress of the worker download, reports a broken download, and succeeds on a retry', async (t) => {
    const { release, onHalfSent: hold } = heldModule();
    let isBroken = true;
    const onHalfSent = async (path, response) => {
      if ((await hold(path)) !== false && isBroken) response.destroy();
    };
    const { page, url } = await visit(t, { onHalfSent });
    await page.goto(`${url}#/play/2pc-commit`);
    await button(page, 'Crash map').waitFor();

    const dialog = await openShare(page);
    await button(dialog, JSON_FILE).click();
    await progress(page).waitFor();
    release();
    await eventually(async () => assert.match(await said(page), /could not start the background worker/));
    assert.equal(await progress(page).count(), 0);

    isBroken = false;
    assert.equal(JSON.parse((await downloadAs(page, JSON_FILE)).text).coordinator, 1);
  });

  test('a reload after a deployment does not start the cached worker of the earlier build', async (t) => {
    // Intercepting a request would turn the browser's cache off, so the page's build is changed in place.
    const { page, url, paths } = await visit(t, { maxAge: 600 });
    for (const build of ['first', 'second']) {
      await (build === 'first' ? page.goto(`${url}#/play/2pc-commit`) : page.reload());
      await button(page, 'Crash map').waitFor();
      await page.locator('meta[name=coordinator-build]').evaluate((tag, it) => tag.setAttribute('content', it), build);
      paths.length = 0;
      await downloadAs(page, JSON_FILE);
      assert.ok(paths.includes(`${BASE}file_worker_loader.js`), build);
    }
  });

  test('the worker starts even if the host serves its WebAssembly module with the wrong media type', async (t) => {
    const { page, url, problems } = await visit(t);
    await page.route('**/*worker_bg.wasm*', async (route) =>
      route.fulfill({ response: await route.fetch(), contentType: 'text/plain' }),
    );
    await page.goto(`${url}#/play/2pc-commit`);
    await button(page, 'Crash map').waitFor();
    assert.equal(JSON.parse((await downloadAs(page, JSON_FILE)).text).coordinator, 1);
    assert.deepEqual(problems, []);
  });
});
