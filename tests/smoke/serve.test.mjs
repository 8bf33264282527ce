// Smoke test of `cargo xtask serve`. It compiles the site again, so it is not part of `cargo xtask test`.
// Set SERVED to the URL of a running server to test only its pages.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { launch } from '../e2e/harness/browser.mjs';
import { startSearch } from '../e2e/harness/check.mjs';
import { PATIENCE_MS } from '../e2e/harness/patience.mjs';
import { button, endsAs } from '../e2e/harness/play.mjs';
import { watch } from '../e2e/harness/problems.mjs';

const { SERVED } = process.env;
const sees = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();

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
  let site = { url: SERVED };
  let browser;
  /** A page that was opened before the build finished. */
  let early;
  let earlyStatus;
  before(async () => {
    browser = await launch();
    if (SERVED) return;
    // Without its stamp, Learn is written again, so the Lab has to wait even if everything is compiled.
    rmSync(new URL('../../target/preview-parts/learn.stamp', import.meta.url), { force: true });
    server = startServer();
    const [, url] = await server.printed(/Coordinator is at (\S+) /);
    early = await browser.newPage();
    earlyStatus = (await early.goto(new URL('lab.html#/saga/parallel', url).href)).status();
    site = { url, output: (await server.printed(/Everything is ready/)).input };
  });
  after(async () => {
    server?.stop();
    await browser?.close();
  });

  const visit = (name, path, check) => test(name, async () => {
    const context = await browser.newContext();
    context.setDefaultTimeout(PATIENCE_MS);
    const problems = watch(context, new URL(site.url).origin);
    try {
      const page = await context.newPage();
      await page.goto(new URL(path, site.url).href);
      await check(page);
    } finally {
      await context.close();
    }
    assert.deepEqual(problems, []);
  });

  // The hyphen excludes crate names in Cargo's progress lines, such as proc-macro-warning.
  test('prints no warning', { skip: Boolean(SERVED) }, () => assert.doesNotMatch(site.output, /(?<!-)warning/i));
  test('prints no progress bar of Cargo', { skip: Boolean(SERVED) }, () => assert.doesNotMatch(site.output, /\] +\d+\/\d+|\d crates/));
  test('a page that was opened during the build loads by itself', { skip: Boolean(SERVED) }, () => {
    assert.equal(earlyStatus, 503);
    early.setDefaultTimeout(PATIENCE_MS);
    return sees(early, 'This saga can end half done');
  });
  visit('Play shows a run', '#/play/2pc-coordinator-crash', async (page) => {
    await sees(page, 'The coordinator crashes before it decides');
    await page.keyboard.press('End');
    await endsAs(page, 'Blocked');
  });
  visit('Check finds a counterexample', '#/check/2pc-commit', async (page) => {
    await startSearch(page);
    await sees(page, 'A process can be blocked.');
  });
  visit('Compare shows outcomes', 'compare.html', (page) => sees(page, 'Blocks at 24 of 39 moments'));
  visit('the Lab checks a program', 'lab.html#/lab/', async (page) => {
    await button(page, 'Check').click();
    await sees(page, 'No property can be violated');
  });
  visit('a saga is checked', 'lab.html#/saga/parallel', (page) => sees(page, 'This saga can end half done'));
  visit('a Learn task is interactive', 'learn/tasks/three-phase-commit.html', (page) =>
    page.locator('[data-block][data-live]').first().waitFor());
  visit('the manual offers the sources', 'learn/manual/install.html', async (page) => {
    const download = page.waitForEvent('download');
    await page.getByRole('link', { name: 'coordinator-source.tar.gz' }).click();
    assert.equal(await (await download).failure(), null);
  });
  visit('an embedded run opens', 'embed.html#/embed/2pc-commit', (page) =>
    page.getByLabel('Position in the run').waitFor());
});
