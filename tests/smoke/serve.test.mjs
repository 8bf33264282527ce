// Smoke test of `cargo xtask serve`. It compiles the site again, so it is not part of `cargo xtask test`.
// `tests/e2e/journeys.test.mjs` covers the pages themselves.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { sharedBrowser } from '../e2e/harness/shared-browser.mjs';

const browser = sharedBrowser();

/** Starts the server on a free port. `printed` resolves to the first match of a pattern in its output. */
function startServer() {
  const child = spawn('cargo', ['xtask', 'serve', '--port', '0'], { cwd: new URL('../..', import.meta.url) });
  const streams = [child.stdout, child.stderr];
  let output = '';
  for (const stream of streams) stream.on('data', (text) => (output += text));
  const printed = (pattern) => new Promise((resolve, reject) => {
    const look = () => {
      const match = pattern.exec(output);
      if (match) resolve(match);
      else if (output.includes('Fix the error')) reject(new Error(`the build failed:\n${output}`));
    };
    look();
    for (const stream of streams) stream.on('data', look);
    child.on('error', reject);
    child.on('close', (status) => reject(new Error(`cargo xtask serve exited with status ${status}:\n${output}`)));
  });
  return { printed, stop: () => child.kill() };
}

describe('cargo xtask serve', () => {
  let server;
  let site;
  /** A page that was opened before the build finished. */
  let early;
  let earlyStatus;
  before(async () => {
    // Without its stamp, Learn is written again, so the Lab has to wait even if everything is compiled.
    rmSync(new URL('../../target/preview-parts/learn.stamp', import.meta.url), { force: true });
    server = startServer();
    const [, url] = await server.printed(/Coordinator is at (\S+) /);
    early = await (await browser.newContext()).newPage();
    earlyStatus = (await early.goto(new URL('lab.html#/saga/parallel', url).href)).status();
    site = { url, output: (await server.printed(/Everything is ready/)).input };
  });
  after(() => server?.stop());

  // The hyphen excludes crate names in Cargo's progress lines, such as proc-macro-warning.
  test('prints no warning', () => assert.doesNotMatch(site.output, /(?<!-)warning/i));
  test('prints no progress bar of Cargo', () => assert.doesNotMatch(site.output, /\] +\d+\/\d+|\d crates/));

  test('a page that was opened during the build loads by itself', async () => {
    assert.equal(earlyStatus, 503);
    await early.getByRole('heading', { level: 1, name: 'This saga can end half done' }).waitFor();
  });

  test('serves a file of every part of the build', async () => {
    const pages = ['', 'compare.html', 'lab.html', 'embed.html', 'learn/tasks/three-phase-commit.html', 'learn/manual/install.html'];
    for (const path of [...pages, 'worker_bg.wasm', 'embed_bg.wasm', 'runner/client.js', 'coordinator-source.tar.gz']) {
      const response = await fetch(new URL(path, site.url));
      assert.equal(response.status, 200, path);
      assert.ok((await response.arrayBuffer()).byteLength > 0, path);
    }
  });
});
