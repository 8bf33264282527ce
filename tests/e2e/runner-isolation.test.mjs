// The isolation of programs in Chromium. `engines/runner.test.mjs` covers Firefox and WebKit.
import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { assertIsolated, assertPolicyHolds, withoutPolicy } from './harness/isolation.mjs';
import { EXAMPLES, RUN, executeInPage } from './harness/runner.mjs';
import { serve } from './harness/server.mjs';
import { sharedBrowser } from './harness/shared-browser.mjs';
import { DIST } from './harness/suite.mjs';
import { test } from './harness/test.mjs';

const browser = sharedBrowser();

const driver = (page) => ({ open: (url) => page.goto(url), evaluate: (...call) => page.evaluate(...call) });

/** Code that makes a worker's browser look unfit for the start-up check. */
const DEFECTS = {
  'fetch is missing': 'delete WorkerGlobalScope.prototype.fetch',
  'fetch fails for another reason': 'self.fetch = () => Promise.reject(new RangeError())',
  'IndexedDB is missing': 'delete WorkerGlobalScope.prototype.indexedDB',
  'IndexedDB is readable': 'IDBFactory.prototype.databases = async () => []',
  'the caches fail for another reason':
    "Object.defineProperty(self, 'caches', { get() { throw new RangeError(); }, configurable: true })",
  'the site’s caches are visible':
    "Object.defineProperty(self, 'caches', { value: { keys: async () => ['site'] }, configurable: true })",
};

describe('the isolation of programs', () => {
  async function newPage(context) {
    const visitor = await browser.newContext({ serviceWorkers: 'block' });
    context.after(() => visitor.close());
    return visitor.newPage();
  }

  for (const language of ['javascript', 'python']) {
    test(`a ${language} program reaches neither the server nor the site’s storage`, async (context) => {
      await assertIsolated(context, language, driver(await newPage(context)));
    });
  }

  test('the content security policy blocks requests from the browser’s own network APIs', async (context) => {
    await assertPolicyHolds(context, driver(await newPage(context)));
  });

  /** Runs a program that starts with `code`, on a host that changes the response for one of the runner's files. */
  async function runWithChanged(context, file, change, code = "console.info('loaded');") {
    const server = await serve(DIST, '/');
    context.after(() => server.close());
    const page = await newPage(context);
    await page.route(`**/runner/${file}`, async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, ...change(await response.text()) });
    });
    // The runner does not need the application, which takes longer to load.
    await page.route('**/lab.html', (route) => route.fulfill({ contentType: 'text/html', body: '' }));
    await page.goto(`${server.url}lab.html`);
    const source = `${code}\n${EXAMPLES.javascript}`;
    return page.evaluate(executeInPage, { language: 'javascript', source, request: RUN });
  }

  const runWithFrame = (context, change) => runWithChanged(context, 'runner.html', change);
  /** Runs `setup` in the worker before the runner's own code, to imitate another browser. */
  const runAfter = (context, setup, code) =>
    runWithChanged(context, 'sandbox.js', (script) => ({ body: `${setup};\n${script}` }), code);

  test('a program gets only the globals on the allow-list', async (context) => {
    const holders = '[self, WorkerGlobalScope.prototype, EventTarget.prototype, WorkerNavigator.prototype]';
    const setup = `for (const it of ${holders}) Object.assign(it, { novelCall() {}, novelStore: {} })`;
    const code = `
      for (const it of ${holders}) {
        try { it.novelCall(); } catch (error) { console.info(error.message, 'novelStore' in it); }
      }
      console.info(await fetch('data:,').catch(String));
      console.info(typeof indexedDB, typeof fonts, typeof navigator.userAgent);
      console.info(await new Response(new Blob([structuredClone(btoa('a'))]).stream()).text());`;
    const { error, printed } = await runAfter(context, setup, code);
    assert.equal(error, undefined);
    assert.deepEqual(printed, [
      ...Array(4).fill('novelCall is not available in the sandbox false'),
      'TypeError: fetch is not available in the sandbox',
      'undefined undefined string',
      'YQ==',
    ]);
  });

  test('a program keeps every harmless global that it also has in Node.js', async (context) => {
    const withheld = ['BroadcastChannel', 'EventSource', 'WebSocket', 'Worker', 'fetch'];
    const names = Object.getOwnPropertyNames(globalThis).filter((name) => !withheld.includes(name));
    const setup = `Object.before = ${JSON.stringify(names)}.map((name) => [name, self[name]])`;
    const code = `
      const changed = Object.before.filter(([name, value]) => !Object.is(self[name], value));
      console.info(JSON.stringify(changed.map(([name]) => name)));`;
    const { error, printed } = await runAfter(context, setup, code);
    assert.equal(error, undefined);
    assert.deepEqual(printed, ['[]']);
  });

  test('a program still runs in a browser where reading `indexedDB` throws', async (context) => {
    const setup =
      "Object.defineProperty(self, 'indexedDB', { get() { throw new DOMException('', 'SecurityError'); }, configurable: true })";
    assert.deepEqual((await runAfter(context, setup)).printed, ['loaded']);
  });

  test('the sandbox runs no code if it cannot remove a global that is not on the allow-list', async (context) => {
    const { error, printed } = await runAfter(context, "Object.defineProperty(self, 'novelStore', { value: {} })");
    assert.match(error.message, /novelStore cannot be removed/);
    assert.deepEqual(printed, []);
  });

  for (const [defect, setup] of Object.entries(DEFECTS)) {
    test(`no code runs if ${defect}`, async (context) => {
      const { error, printed } = await runAfter(context, setup);
      assert.match(error.message, /^This browser cannot isolate a program/);
      assert.deepEqual(printed, []);
    });
  }

  test('the sandbox runs no code if its worker lacks the content security policy of the frame', async (context) => {
    const { error, printed } = await runWithFrame(context, (html) => ({ body: withoutPolicy(html) }));
    assert.match(error.message, /^This browser cannot isolate a program/);
    assert.deepEqual(printed, []);
  });

  test('the runner reports an error if the host forbids its page in a frame', async (context) => {
    const { error } = await runWithFrame(context, () => ({
      headers: { 'content-type': 'text/html', 'x-frame-options': 'deny' },
    }));
    assert.match(error.message, /allow that page in a frame/);
  });
});
