// The program runner in Firefox and WebKit, which differ from Chromium in their isolation and their stack traces.
import assert from 'node:assert/strict';
import { after, before, describe } from 'node:test';
import { BOUNDS, SAGA, UNTRIED } from '../../sagas/saga_code/counters/constructs.mjs';
import { assertIsolated, assertNeedsPolicy, assertPolicyHolds } from '../harness/isolation.mjs';
import { eventually } from '../harness/patience.mjs';
import { EXAMPLES, LOOP, RUN, executeInPage, insert } from '../harness/runner.mjs';
import { sidesInPage } from '../harness/saga.mjs';
import { serve } from '../harness/server.mjs';
import { DIST } from '../harness/suite.mjs';
import { ENGINES, stop } from './drivers.mjs';
import { test } from '../harness/test.mjs';

/** What a driver reports after its browser has crashed, which WebKitGTK sometimes does on a busy machine. */
const CRASHED = /invalid session id/;

/** Awaits a function in the page. The drivers themselves return only synchronous results. */
async function evaluate(visit, work, argument) {
  const call = `(async () => (${work})(${JSON.stringify(argument) ?? ''}))()`;
  await visit.run(`() => {
    window.settled = null;
    ${call}.then((value) => ({ value }), (error) => ({ error: String(error) })).then((result) => (window.settled = JSON.stringify(result)));
    return null;
  }`);
  const settled = await eventually(
    async () => (await visit.run(() => window.settled)) ?? assert.fail('the call has not returned'),
  );
  const { value, error } = JSON.parse(settled);
  if (error) throw new Error(error);
  return value;
}

for (const { name, start, isOldest } of ENGINES) {
  describe(`programs in ${name}`, () => {
    let visit;
    let missing;
    before(async () => {
      visit = await start().catch((error) => void (missing = `${name} does not start here: ${error.message}`));
    });
    after(stop);
    const browser = { open: (url) => visit.open(url), evaluate: (...call) => evaluate(visit, ...call) };
    const check = (title, body) =>
      test(title, async (context) => {
        if (missing && process.env.REQUIRE_ENGINES) assert.fail(missing);
        if (missing) return context.skip(missing);
        await body(context).catch(async (error) => {
          if (!CRASHED.test(error.message)) throw error;
          await stop();
          visit = await start();
          await body(context);
        });
      });

    // Python uses the same worker, and takes up to a minute to start in these engines on a busy machine.
    for (const language of process.env.WITH_PYTHON ? ['javascript', 'python'] : ['javascript']) {
      check(`a ${language} program reaches neither the server nor the site’s storage`, (context) =>
        assertIsolated(context, language, browser),
      );
    }

    // In Firefox 128, only the allow-list of globals stops these.
    const gaps = isOldest ? ['eventSource', 'font'] : [];
    // WebKit requests no font from this worker even without the policy.
    const inert = name === 'WebKit' ? ['font'] : [];
    check('the content security policy blocks requests from the browser’s own network APIs', (context) =>
      assertPolicyHolds(context, browser, { gaps, inert }),
    );
    check('a worker without the content security policy refuses to start', (context) =>
      assertNeedsPolicy(context, browser),
    );

    check('errors name their line, and an endless loop is stopped', async (context) => {
      const server = await serve(DIST, '/');
      context.after(() => server.close());
      await browser.open(`${server.url}lab.html`);
      const run = (source, request = RUN) =>
        browser.evaluate(executeInPage, { language: 'javascript', source, request, onceLooping: { reply: 0.25 } });
      const inHandler = (text) => insert(EXAMPLES.javascript, "this.force('prepare')", text);
      for (const { source, line } of [inHandler('let = = 1;'), insert(EXAMPLES.javascript, 'serve([', 'null.field;')]) {
        assert.equal((await run(source)).error.line, line);
      }
      assert.match(
        (await run(inHandler(LOOP).source)).error.message,
        /within 0.25 s when p\d in PREPARING finished prepare with yes/,
      );
      const { source, line } = inHandler('null.field;');
      const { outcome } = await run(source, { check: { participants: 2, query: 'crashes=0&goal=violated' } });
      assert.match(JSON.stringify(outcome), new RegExp(`(main\\.mjs:|line )${line}\\b`));
    });

    check('a saga has the same untried sides as under Node.js', async (context) => {
      const server = await serve(DIST, '/');
      context.after(() => server.close());
      await browser.open(`${server.url}lab.html`);
      assert.deepEqual(await browser.evaluate(sidesInPage, { source: SAGA, request: BOUNDS }), UNTRIED);
    });
  });
}
