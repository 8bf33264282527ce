// The isolation of programs in Chromium. `engines/runner.test.mjs` covers Firefox and WebKit.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { launch } from './harness/browser.mjs';
import { assertIsolated } from './harness/isolation.mjs';
import { EXAMPLES, RUN, executeInPage } from './harness/runner.mjs';
import { serve } from './harness/server.mjs';
import { DIST } from './harness/suite.mjs';

describe('the isolation of programs', () => {
  let browser;
  before(async () => (browser = await launch()));
  after(() => browser?.close());

  async function newPage(context) {
    const page = await browser.newPage({ serviceWorkers: 'block' });
    context.after(() => page.close());
    return page;
  }

  for (const language of ['javascript', 'python']) {
    test(`a ${language} program reaches neither the server nor the site’s storage`, async (context) => {
      const page = await newPage(context);
      await assertIsolated(context, language, { open: (url) => page.goto(url), evaluate: (...call) => page.evaluate(...call) });
    });
  }

  /** Runs a program that prints when it loads, on a host that changes the frame's response. */
  async function runWithFrame(context, change) {
    const server = await serve(DIST, '/');
    context.after(() => server.close());
    const page = await newPage(context);
    await page.route('**/runner.html', async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, ...change(await response.text()) });
    });
    await page.goto(`${server.url}lab.html`);
    const source = `console.info('loaded');\n${EXAMPLES.javascript}`;
    return page.evaluate(executeInPage, { language: 'javascript', source, request: RUN });
  }

  test('no code runs if the worker lacks the frame’s policy', async (context) => {
    const { error, printed } = await runWithFrame(context, (html) => ({ body: html.replace('content-security-policy', 'removed') }));
    assert.match(error.message, /^This browser cannot isolate a program/);
    assert.deepEqual(printed, []);
  });

  test('a host that forbids the frame is reported', async (context) => {
    const { error } = await runWithFrame(context, () => ({ headers: { 'content-type': 'text/html', 'x-frame-options': 'deny' } }));
    assert.match(error.message, /allow that page in a frame/);
  });
});
