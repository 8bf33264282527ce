// Smoke test of `cargo xtask serve`. It compiles the site again, so it is not part of the gate.
// `tests/e2e/journeys.test.mjs` covers the pages themselves.
import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { startSearch } from '../harness/check.mjs';
import { endsAs } from '../harness/play.mjs';
import { sharedBrowser } from '../harness/shared-browser.mjs';
import { ROOT, startServer } from './server.mjs';

const browser = sharedBrowser();

describe('cargo xtask serve', () => {
  let server;
  let site;
  /** A page that was opened before the build finished. */
  let early;
  let earlyStatus;
  /** A page that was opened as soon as Play was ready. */
  let play;
  before(async () => {
    // Without its stamp, Learn is written again, so the Lab has to wait even if everything is compiled.
    rmSync(new URL('../../../target/preview-parts/learn.stamp', import.meta.url), { force: true });
    server = startServer('cargo', ['xtask', 'serve', '--port', '0']);
    const [, url] = await server.printed(/Coordinator is at (\S+) /);
    early = await (await browser.newContext()).newPage();
    earlyStatus = (await early.goto(new URL('lab.html#/saga/parallel', url).href)).status();

    await server.printed(/Play is ready/);
    play = await (await browser.newContext()).newPage();
    await play.goto(new URL('#/play/2pc-coordinator-crash@999', url).href);
    await endsAs(play, 'Blocked');
    await play.evaluate(() => (globalThis.isFirstLoad = true));

    site = { url, output: (await server.printed(/Everything is ready/)).input };
  });
  after(() => server?.stop());

  // The hyphen excludes crate names in Cargo's progress lines, such as proc-macro-warning.
  test('the development server prints no warning', () => assert.doesNotMatch(site.output, /(?<!-)warning/i));
  test('the development server does not print the progress bar of Cargo', () =>
    assert.doesNotMatch(site.output, /\] +\d+\/\d+|\d crates/));

  test('a page that was opened during the build loads automatically when the build finishes', async () => {
    assert.equal(earlyStatus, 503);
    await early.getByRole('heading', { level: 1, name: 'This saga can end half done' }).waitFor();
  });

  test('Play is not reloaded when the build finishes, and then searches with the optimised worker', async () => {
    await endsAs(play, 'Blocked');

    const worker = play
      .context()
      .waitForEvent('request', (request) => request.url().includes('/optimised_worker_bg.wasm?'));
    await play.evaluate(() => (location.hash = '#/check/2pc-commit'));
    await startSearch(play);
    await play.getByRole('heading', { name: 'A process can be blocked.' }).waitFor();
    await worker;
    assert.ok(await play.evaluate(() => globalThis.isFirstLoad), 'the page was reloaded');
  });

  test('the development server serves the pages, the course, the manual, the WebAssembly modules and the runner', async () => {
    const pages = [
      '',
      'compare.html',
      'lab.html',
      'embed.html',
      'learn/tasks/three-phase-commit.html',
      'learn/manual/install.html',
    ];
    const archive = existsSync(new URL('.git', ROOT)) ? ['coordinator-source.tar.gz'] : [];
    for (const path of [...pages, 'worker_bg.wasm', 'embed_bg.wasm', 'runner/client.js', ...archive]) {
      const response = await fetch(new URL(path, site.url));
      assert.equal(response.status, 200, path);
      assert.ok((await response.arrayBuffer()).byteLength > 0, path);
    }
  });
});
