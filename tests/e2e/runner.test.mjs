// The runner of Python and JavaScript programs, through `runner/client.js`. `offline.test.mjs` runs both offline.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe } from 'node:test';
import { setTimeLimits } from './harness/patience.mjs';
import { watch } from './harness/problems.mjs';
import { CHECK, EXAMPLES, LOOP, RUN, downloadInPage, executeInPage, insert } from './harness/runner.mjs';
import { serve } from './harness/server.mjs';
import { sharedBrowser } from './harness/shared-browser.mjs';
import { DIST, suite } from './harness/suite.mjs';
import { test } from './harness/test.mjs';

/** The places at which the tests insert code, and the code in each language. */
const SYNTAX = {
  javascript: {
    top: 'class Coordinator',
    handler: "this.force('prepare')",
    file: 'main.mjs',
    invalid: 'let = = 1;',
    raise: "throw new RangeError('planted');",
    loop: LOOP,
    print: "console.info('vote', new Set([this.me]));",
    printed: "vote Set(1) { 'p1' }",
    flood: 'for (let i = 0; i < 5000; i += 1) console.info(i);',
    global: ['const voters = [];', 'voters.push(1);\nthis.first = voters.length === 1;'],
    foreign: "import helpers from './helpers.mjs';",
    leave: 'globalThis.left = true;\nsetTimeout(() => { for (;;); }, 500);',
    expectClean: "if (globalThis.left) throw new Error('not fresh');",
  },
  python: {
    top: 'class Coordinator',
    handler: 'self.force("prepare")',
    file: 'main.py',
    invalid: 'x = = 1',
    raise: 'raise ValueError("planted")',
    loop: 'while True: pass',
    print: 'print("vote", {self.me}, end="")',
    printed: "vote {'p1'}",
    flood: 'for i in range(5000): print(i)',
    global: ['voters = []', 'voters.append(1)\nself.first = len(voters) == 1'],
    foreign: 'import numpy',
    leave: 'import builtins, coordinator\nleft = builtins.left = coordinator.left = True',
    expectClean:
      'import builtins, coordinator\nassert not any("left" in names for names in (globals(), vars(builtins), vars(coordinator)))',
  },
};

const browser = sharedBrowser();

// Python takes seconds to start, so the tests of a language share one page. That also tests the reuse of engines.
for (const [language, syntax] of Object.entries(SYNTAX)) {
  describe(`a ${language} program`, () => {
    let server;
    let page;
    let problems;
    before(async () => {
      server = await serve(DIST, '/some/sub/folder/');
      page = await (await browser.newContext({ serviceWorkers: 'block' })).newPage();
      problems = watch(page.context(), new URL(server.url).origin);
      await page.addInitScript(() => delete Navigator.prototype.serviceWorker);
      await page.goto(`${server.url}lab.html`);
      if (language === 'python') await page.evaluate(downloadInPage);
    });
    after(async () => {
      await page?.context().close();
      await server?.close();
    });
    const example = EXAMPLES[language];
    const run = (source, request = RUN, abortIn = undefined) =>
      page.evaluate(executeInPage, { language, source, request, abortIn });
    const atTop = (text, source = example) => insert(source, syntax.top, text);
    const inHandler = (text) => insert(example, syntax.handler, text);
    const assertRuns = async (source = example) => assert.equal((await run(source)).error, undefined);

    test('the runner runs the example program, and its check finds no violation', async () => {
      assert.equal(typeof (await run(example)).outcome.run.link, 'string');
      const { outcome, phases } = await run(example, CHECK);
      assert.deepEqual(phases, ['starting', 'searching', 'verifying']);
      assert.equal(outcome.check.result, 'none');
    });

    test('an error while the program loads is reported with its line', async () => {
      const messages = { invalid: 'SyntaxError', raise: 'Error: planted', foreign: 'In the browser, import only' };
      for (const [kind, message] of Object.entries(messages)) {
        const { source, line } = atTop(syntax[kind]);
        const { error } = await run(source);
        assert.equal(error.line, line, error.message);
        assert.match(error.message, new RegExp(`^${syntax.file}:${line}: .*${message}`));
      }
      assert.match((await run('')).error.message, /did not call `serve`/);
      assert.match((await run(' '.repeat(70_000))).error.message, /larger than 64 KiB/);
    });

    test('an exception in a handler violates the property RUNS, and is reported with its line', async () => {
      const { source, line } = inHandler(syntax.raise);
      const { outcome } = await run(source, CHECK);
      assert.match(JSON.stringify(outcome), /RUNS/);
      assert.match(JSON.stringify(outcome), new RegExp(`(${syntax.file}:|line )${line}\\b`));
    });

    test('the time limit stops an endless loop, and the next program still runs', async (context) => {
      const short = { reply: 0.25, load: 0.5 };
      // Python stops itself only after thousands of iterations, and the page still waits for the long `grace`.
      if (language === 'python') await page.evaluate(setTimeLimits, short);
      context.after(() => page.evaluate(setTimeLimits));
      const loop = (source) => page.evaluate(executeInPage, { language, source, request: RUN, onceLooping: short });
      const { source, line } = inHandler(syntax.loop);
      const { error } = await loop(source);
      assert.match(error.message, /did not reply within 0.25 s when p\d in PREPARING finished prepare with yes/);
      assert.equal(error.line, language === 'python' ? line : undefined);
      assert.match((await loop(atTop(syntax.loop).source)).error.message, /did not load within 0.5 s/);
      await assertRuns();
    });

    test('a program that keeps state in a global variable gets an error instead of a result', async () => {
      const [declaration, use] = syntax.global;
      const { outcome, error } = await run(atTop(declaration, inHandler(use).source).source, CHECK);
      assert.equal(outcome, undefined);
      assert.match(error.message, /global/);
    });

    test('printed output appears once per request, and is cut off after 1,000 lines', async () => {
      const { printed } = await run(inHandler(syntax.print).source);
      assert.deepEqual(
        printed.filter((line) => line.includes('p1')),
        [syntax.printed],
      );
      const flood = (await run(atTop(syntax.flood).source)).printed;
      assert.deepEqual(flood.slice(999), ['999', 'The program printed too much. Further output is not shown.']);
    });

    test('a program inherits no state from the previous program', async () => {
      await run(`${syntax.leave}\n`);
      await assertRuns(`${example}\n${syntax.expectClean}`);
    });

    test('a check can be cancelled, and the next program still runs', async () => {
      const { error, phases } = await run(example, CHECK, 'searching');
      assert.equal(error.name, 'AbortError');
      assert.deepEqual(phases, ['starting', 'searching']);
      await assertRuns();
    });

    if (language === 'javascript') {
      test('the runner rejects a malformed result that the program forges', async () => {
        const forge = `const post = MessagePort.prototype.postMessage;
          MessagePort.prototype.postMessage = function (message) {
            post.call(this, typeof message.value === 'string' ? { ...message, value: '{"task":1}' } : message);
          };`;
        assert.match((await run(atTop(forge).source)).error.message, /interfered with the runner/);
      });

      test('a saga that calls `fetch` gets the error about real I/O, although the sandbox has no real `fetch`', async () => {
        const saga = readFileSync(new URL('../../program/kits/javascript/saga.mjs', import.meta.url), 'utf8');
        const { source } = insert(saga, 'await ship(order)', "await fetch('data:,');");
        const [output] = await page.evaluate(async (source) => {
          const { record } = await import(new URL('runner/client.js', location.href));
          return record({ language: 'javascript', source, request: { stepFailures: 1, compensationFailures: 0 } });
        }, source);
        assert.match(output, /the function starts real I\/O/);
      });
    } else {
      test('Python starts from precompiled bytecode, without compiling any standard module', async () => {
        // An engine of another owner is new, so it has imported only what every start does. A frozen module has a
        // file name but is not read from that file, so only the origin counts.
        const { source } = atTop(`import sys
files = [getattr(module.__spec__, "origin", None) or "" for module in sys.modules.values()]
print(*(file for file in files if ".zip/" in file), sep="\\n")`);
        const { printed } = await page.evaluate(executeInPage, { language, source, owner: 3, request: RUN });
        assert.ok(
          printed.some((file) => file.endsWith('/json/decoder.pyc')),
          printed.join(),
        );
        assert.deepEqual(
          printed.filter((file) => !file.endsWith('.pyc')),
          [],
        );
      });

      test('a Python traceback quotes the source of a standard module', async () => {
        const { printed } = await run(
          atTop('import json, traceback\ntry: json.loads("")\nexcept ValueError: traceback.print_exc()').source,
        );
        assert.match(
          printed.join('\n'),
          /File "\/lib\/python\d+\.zip\/json\/decoder\.py", line \d+, in raw_decode\n +raise JSONDecodeError/,
        );
      });

      test('a Python program inherits neither the files of the previous program nor the modules imported from them', async () => {
        const { source } = atTop(`import os, sys
assert "helper" not in sys.modules
for name in ("helper.py", "/tmp/log.txt"): open(name, "x").close()
import helper
os.mkdir("logs")
os.chdir("logs")`);
        await assertRuns(source);
        await assertRuns(source);
      });

      test('a Python program does not inherit the `logging` configuration of the previous program', async () => {
        const { source } = atTop(
          'import logging\nassert not logging.root.handlers\nlogging.basicConfig(level=logging.INFO)',
        );
        await assertRuns(source);
        await assertRuns(source);
      });

      test('a Python program that depends on the order of a set is rejected as not deterministic', async () => {
        const { error } = await run(inHandler('self.order = list(set(self.participants))').source);
        assert.match(error.message, /not deterministic.*the variable `order`/);
      });

      test('a Python interpreter is reused only for programs of the same owner', async () => {
        await assertRuns(atTop('import js\njs.resident = True').source);
        const { source } = atTop('import js\nassert not hasattr(js, "resident"), "shared"');
        assert.match((await run(source)).error.message, /shared/);
        const { error } = await page.evaluate(executeInPage, { language, source, owner: 7, request: RUN });
        assert.equal(error, undefined);
      });
    }

    test('running the programs of this suite causes no errors in the page', () => assert.deepEqual(problems, []));
  });
}

suite('the download of Python', (test) => {
  const status = (page) =>
    page.evaluate(async () => (await import(new URL('runner/client.js', location.href))).pythonStatus());

  test('Python is downloaded only on request, with progress reports, and replaces older cached versions', async ({
    page,
    url,
  }) => {
    const requests = [];
    page.on('request', (request) => request.url().includes('/pyodide-') && requests.push(request));
    await page.goto(`${url}lab.html`);
    const [older, otherSite] = [
      `coordinator-python ${url} pyodide-0.1.0`,
      `coordinator-python ${url}preview/ pyodide-0.1.0`,
    ];
    await page.evaluate((names) => Promise.all(names.map((name) => caches.open(name))), [older, otherSite]);
    const { error } = await page.evaluate(executeInPage, { language: 'python', source: EXAMPLES.python, request: RUN });
    assert.equal(error.name, 'PythonMissing');
    const { cached, outdated, bytes } = await status(page);
    assert.deepEqual([cached, outdated, requests], [false, true, []]);

    const loaded = (await page.evaluate(downloadInPage)).map((report) => report.loaded);
    assert.deepEqual(
      loaded,
      loaded.toSorted((one, other) => one - other),
    );
    assert.deepEqual([loaded[0], loaded.at(-1)], [0, bytes]);
    const sizes = await Promise.all(
      requests.map(async (request) => (await (await fetch(request.url())).arrayBuffer()).byteLength),
    );
    assert.equal(
      sizes.reduce((sum, size) => sum + size),
      bytes,
    );
    await page.reload();
    assert.deepEqual(await status(page), { cached: true, outdated: false, bytes });
    const names = await page.evaluate(() => caches.keys());
    assert.deepEqual([names.includes(older), names.includes(otherSite)], [false, true]);
  });

  test('Python is refused on the versions of iOS and iPadOS that it would crash', async ({ page, url }) => {
    const mac = (version) => `Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) Version/${version} Safari/605.1.15`;
    const phone = (version) => `Mozilla/5.0 (iPhone; CPU iPhone OS ${version} like Mac OS X) Mobile/15E148`;
    await page.route('**/lab.html', (route) => route.fulfill({ contentType: 'text/html', body: '' }));
    for (const [userAgent, maxTouchPoints, isRefused] of [
      [phone('18_0'), 5, true],
      [phone('18_3_2'), 5, true],
      ['Mozilla/5.0 (iPad; CPU OS 18_5 like Mac OS X) Mobile/15E148', 5, true],
      [mac('18.5'), 5, true],
      [mac('18.5'), 0, false],
      [phone('17_5'), 5, false],
      [phone('18_6'), 5, false],
    ]) {
      await page.goto(`${url}lab.html`);
      await page.evaluate((properties) => void Object.defineProperties(navigator, properties), {
        userAgent: { value: userAgent },
        maxTouchPoints: { value: maxTouchPoints },
      });
      if (isRefused) await assert.rejects(status(page), /Choose JavaScript/, userAgent);
      else assert.equal((await status(page)).cached, false, userAgent);
    }
  });

  test('the Python download bypasses the HTTP cache for its manifest, and keeps other cached versions if it fails', async ({
    page,
    url,
    expectProblem,
  }) => {
    expectProblem(/python_stdlib\.zip/);
    await page.route('**/python_stdlib.zip', (route) => route.abort());
    await page.addInitScript(() => {
      const { fetch } = globalThis;
      globalThis.fetch = (file, options) => {
        if (`${file}`.endsWith('python.json')) globalThis.manifestCache = options?.cache;
        return fetch(file, options);
      };
    });
    await page.goto(`${url}lab.html`);
    const newer = `coordinator-python ${url} pyodide-999.0.0`;
    await page.evaluate((name) => caches.open(name), newer);

    await assert.rejects(page.evaluate(downloadInPage), /Check your connection/);
    assert.ok(await page.evaluate((name) => caches.has(name), newer));
    assert.equal(await page.evaluate(() => globalThis.manifestCache), 'no-cache');
  });

  test('the Python download rejects a file with a wrong checksum, and succeeds on the next attempt', async ({
    page,
    url,
  }) => {
    await page.route('**/python_stdlib.zip', (route) => route.fulfill({ body: 'damaged' }), { times: 1 });
    await page.goto(`${url}lab.html`);
    await assert.rejects(page.evaluate(downloadInPage), /python_stdlib.zip does not match its checksum/);
    assert.equal((await status(page)).cached, false);
    await page.evaluate(downloadInPage);
    assert.equal((await status(page)).cached, true);
  });
});
