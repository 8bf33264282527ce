// The real site without a network. `hosting.test.mjs` covers updates and other hosts on a mock site.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { launch } from './harness/browser.mjs';
import { startSearch } from './harness/check.mjs';
import { live } from './harness/learn.mjs';
import { PATIENCE_MS } from './harness/patience.mjs';
import { process } from './harness/play.mjs';
import { EXAMPLES, RUN, downloadInPage, executeInPage } from './harness/runner.mjs';
import { serve } from './harness/server.mjs';
import { DIST } from './harness/suite.mjs';

test('every page works offline after one visit to a host that redirects', async (t) => {
  const requests = [];
  const server = await serve(DIST, '/some/sub/folder/', { cleanUrls: true, onRequest: (path) => requests.push(path) });
  t.after(() => server.close());
  const browser = await launch();
  t.after(() => browser.close());
  const page = await browser.newPage({ reducedMotion: 'reduce' });
  page.setDefaultTimeout(PATIENCE_MS);
  await page.goto(server.url);
  await page.getByText('Ready to work offline.').waitFor({ timeout: 3 * PATIENCE_MS });
  assert.deepEqual(requests.filter((path) => path.includes('/pyodide-')), [], 'Python is downloaded only on request');
  await page.evaluate(downloadInPage);
  await server.close();

  await page.reload();
  await process(page, 'C').waitFor();
  await page.goto(`${server.url}#/check/2pc-coordinator-crash`);
  await startSearch(page);
  await page.getByRole('region', { name: 'Result' }).getByText(/states/).first().waitFor();
  await page.goto(`${server.url}learn/tasks/two-phase-commit`);
  await live(page);
  for (const path of ['lab.html#/lab/', 'compare#/compare/2pc-commit,3pc', 'embed.html#/embed/2pc-abort']) {
    await page.goto(server.url + path);
    await page.getByRole('button', { name: /^Process C, / }).first().waitFor();
  }
  await page.goto(`${server.url}lab.html`);
  for (const [language, source] of Object.entries(EXAMPLES)) {
    const { error } = await page.evaluate(executeInPage, { language, source, request: RUN });
    assert.equal(error, undefined);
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
