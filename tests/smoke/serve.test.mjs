// Smoke test of `cargo xtask serve`. It compiles the site again, so it is not part of `cargo xtask test`.
// Set SERVED to the URL of a running server to test only its pages.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { after, before, describe, test } from 'node:test';
import { launch } from '../e2e/harness/browser.mjs';
import { startSearch } from '../e2e/harness/check.mjs';
import { PATIENCE_MS } from '../e2e/harness/patience.mjs';
import { button, endsAs } from '../e2e/harness/play.mjs';
import { watch } from '../e2e/harness/problems.mjs';

const { SERVED } = process.env;
const sees = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();

/** Starts the server on a free port. `ready` resolves to its URL and its output up to that point. */
function startServer() {
  const child = spawn('cargo', ['xtask', 'serve', '--port', '0'], { cwd: new URL('../..', import.meta.url) });
  const ready = new Promise((resolve, reject) => {
    let output = '';
    const collect = (text) => {
      output += text;
      const url = /Coordinator is at (\S+) /.exec(output)?.[1];
      if (url) resolve({ url, output });
    };
    child.stdout.on('data', collect);
    child.stderr.on('data', collect);
    child.on('error', reject);
    child.on('close', (status) => reject(new Error(`cargo xtask serve exited with status ${status}:\n${output}`)));
  });
  return { ready, stop: () => child.kill() };
}

describe('cargo xtask serve', () => {
  let server;
  let site = { url: SERVED };
  let browser;
  before(async () => {
    browser = await launch();
    if (SERVED) return;
    server = startServer();
    site = await server.ready;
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
  visit('an embedded run opens', 'embed.html#/embed/2pc-commit', (page) =>
    page.getByLabel('Position in the run').waitFor());
});
