// Smoke tests of Trunk, which must be on the PATH. They compile the site again, so they are not part of the gate.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync, rmSync } from 'node:fs';
import { test } from 'node:test';
import { endsAs } from '../harness/play.mjs';
import { sharedBrowser } from '../harness/shared-browser.mjs';
import { ROOT, startServer } from './server.mjs';

const browser = sharedBrowser();

test('trunk serve starts a site that shows a run', async (t) => {
  const server = startServer('trunk', ['serve', '--port', '18371']);
  t.after(server.stop);
  // A hook outlives Trunk, and would write into the folder of the next test.
  t.after(() => server.closed);
  await server.printed(/server listening at/);

  const page = await (await browser.newContext()).newPage();
  await page.goto('http://127.0.0.1:18371/#/play/2pc-coordinator-crash@999');
  await endsAs(page, 'Blocked');
});

test('trunk build --release writes the release site, and nothing else', () => {
  rmSync(new URL('dist', ROOT), { recursive: true, force: true });
  execFileSync('trunk', ['build', '--release'], { cwd: ROOT, stdio: 'pipe', maxBuffer: Infinity });

  const filesOf = (folder) => readdirSync(new URL(folder, ROOT), { recursive: true }).sort();
  const published = filesOf('target/trunk').filter((file) => file !== '.trunk-lock');
  assert.deepEqual(published, filesOf('dist'));

  const page = readFileSync(new URL('target/trunk/index.html', ROOT), 'utf8');
  assert.match(page, /content-security-policy/);
  assert.match(page, /assets-[0-9a-f]+\/start\.js/);
});
