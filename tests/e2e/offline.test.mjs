// The real site without a network. `hosting.test.mjs` covers updates and other hosts on a mock site.
import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assertAccessible } from './harness/axe.mjs';
import { startSearch } from './harness/check.mjs';
import { downloadAs, openCheck } from './harness/header.mjs';
import { live } from './harness/learn.mjs';
import { PATIENCE_MS } from './harness/patience.mjs';
import { process } from './harness/play.mjs';
import { EXAMPLES, RUN, downloadInPage, executeInPage } from './harness/runner.mjs';
import { DEFECTS, verdict } from './harness/saga.mjs';
import { serve } from './harness/server.mjs';
import { sharedBrowser } from './harness/shared-browser.mjs';
import { DIST } from './harness/suite.mjs';
import { test } from './harness/test.mjs';

const BASE = '/some/sub/folder/';
const browser = sharedBrowser();

test('the site is downloaded on request, has the stated size, and then works offline', async (t) => {
  const requests = [];
  const server = await serve(DIST, BASE, { cleanUrls: true, onRequest: (path) => requests.push(path) });
  t.after(() => server.close());
  const context = await browser.newContext();
  t.after(() => context.close());
  const page = await context.newPage();
  await page.goto(server.url);
  const offer = page.locator('.site-footer').getByRole('button', { name: /^Make available offline/ });
  await page.getByRole('button', { name: 'Menu', exact: true }).click();
  await offer.waitFor();
  await assertAccessible(page);
  await page.keyboard.press('Escape');
  // Another screen has another footer, and Python has a cache of its own.
  await openCheck(page);
  await page.getByText('Advanced', { exact: true }).waitFor();
  await page.evaluate(downloadInPage);
  const stated = Number(/\((\d+) MB\)/.exec(await offer.textContent())[1]) * 1e6;
  assert.equal(await page.evaluate(() => navigator.serviceWorker.getRegistration()), undefined);

  requests.length = 0;
  await offer.click();
  await page.getByText('Ready to work offline.').waitFor({ timeout: 3 * PATIENCE_MS });
  assert.deepEqual(requests.filter((path) => /\/pyodide-|\.tar\.gz$/.test(path)), []);
  // Each page is requested under its file name, and then again after the redirect.
  const files = [...new Set(requests)].map((path) => statSync(join(DIST, path.replace(BASE, '')), { throwIfNoEntry: false }));
  const bytes = files.filter((file) => file?.isFile()).reduce((sum, { size }) => sum + size, 0);
  assert.ok(stated - 1e6 < bytes && bytes <= stated, `${bytes} bytes were downloaded, and ${stated} stated`);
  await server.close();

  await page.goto(server.url);
  await process(page, 'C').waitFor();
  await page.goto(`${server.url}#/play/2pc-commit`);
  await page.getByRole('button', { name: 'Crash map', exact: true }).waitFor();
  assert.equal(JSON.parse((await downloadAs(page, 'JSON file of the run')).text).coordinator, 1);
  await page.goto(`${server.url}#/check/2pc-coordinator-crash`);
  await startSearch(page);
  await page.getByRole('region', { name: 'Result' }).getByText(/states/).first().waitFor();
  await page.goto(`${server.url}lab.html#/saga/parallel`);
  await verdict(page, DEFECTS);
  await page.goto(`${server.url}learn/tasks/two-phase-commit`);
  await live(page);
  for (const path of ['learn/fast-track/saga.html', 'learn/30-minutes/lost-event']) {
    await page.goto(server.url + path);
    await page.getByRole('navigation', { name: 'Your path' }).waitFor();
  }
  for (const path of ['lab.html#/lab/', 'compare#/compare/2pc-commit,3pc', 'embed.html#/embed/2pc-abort']) {
    await page.goto(server.url + path);
    await page.getByRole('button', { name: /^Process C, / }).first().waitFor();
  }
  for (const path of ['lab.html#/lab/', 'lab.html#/program/python']) {
    await page.goto('about:blank');
    await page.goto(server.url + path);
    await page.locator('.editor .is-keyword').first().waitFor();
  }
  await page.goto(`${server.url}lab.html`);
  for (const [language, source] of Object.entries(EXAMPLES)) {
    const { error } = await page.evaluate(executeInPage, { language, source, request: RUN });
    assert.equal(error, undefined);
  }
});

// A manifest's `id` is resolved against the origin, so any value would make all copies one app.
test('each copy on a host is its own app, whichever link it is installed from', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'coordinator-'));
  t.after(() => rm(folder, { recursive: true }));
  const server = await serve(folder, '/');
  t.after(() => server.close());
  const context = await browser.newContext({ javaScriptEnabled: false });
  t.after(() => context.close());
  const page = await context.newPage();
  const devtools = await context.newCDPSession(page);

  for (const path of ['', 'a/', 'b/', 'a/preview/']) {
    for (const file of ['index.html', 'manifest.webmanifest']) await cp(join(DIST, file), join(folder, path, file));
    const root = server.url + path;
    await page.goto(`${root}index.html?from=mail#/play/2pc-abort`);

    const { id, startUrl, scope } = (await devtools.send('Page.getAppManifest')).manifest;
    assert.deepEqual({ id, startUrl, scope }, { id: root, startUrl: root, scope: root });
  }
});
