// Installs the npm tarball into a copy of client/, and uses it from Node, TypeScript and Vite.
import assert from 'node:assert/strict';
import { cpSync, existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { launch } from '../e2e/harness/browser.mjs';
import { serve } from '../e2e/harness/server.mjs';
import { PACKAGES, ROOT, VERSION, run, scratch } from './harness.mjs';

const client = scratch();
cpSync(join(ROOT, 'tests/packages/client'), client, { recursive: true });
cpSync(join(PACKAGES, `coordinator-${VERSION}.tgz`), join(client, 'coordinator.tgz'));
run(client, 'npm', 'install', '--ignore-scripts', '--no-audit', '--no-fund', './coordinator.tgz');
const vite = await import(pathToFileURL(createRequire(join(client, 'package.json')).resolve('vite')));
const config = { root: client, base: './', logLevel: 'warn' };

const node = (script) => run(client, process.execPath, '--input-type=module', '--eval', script);

async function assertRunsAt(t, url) {
  const browser = await launch();
  t.after(() => browser.close());
  const page = await browser.newPage();
  await page.goto(url);
  assert.equal(await page.locator('output:not(:empty)').textContent(), 'p1,p2,p3 AC1');
}

test('the tarball has its README and licences', () => {
  for (const file of ['README.md', 'pkg/LICENSE-APACHE', 'pkg/LICENSE-MIT']) {
    assert.ok(existsSync(join(client, 'node_modules/coordinator', file)), file);
  }
});

test('Node loads one instance with a plain import and init()', () => {
  const output = node(`
    import init, { check, simulate } from 'coordinator';
    const [first, second] = await Promise.all([init(), init()]);
    const { property } = check('2pc-unilateral', { participants: 2, crashes: 1 });
    process.stdout.write([first === second, simulate('2pc-coordinator-crash').blocked, property].join(' '));`);
  assert.equal(output, 'true p1,p2,p3 AC1');
});

test('names and option values may be in any case, and a file may start with a byte order mark', () => {
  const output = node(`
    import init, { check, simulate } from 'coordinator';
    await init();
    const { result } = check('2PC', { participants: 1, votes: 'ALL', timing: 'Async', grain: 'STEP', goal: 'Abort' });
    const { decisions } = simulate('\\ufeff{"coordinator": 1, "protocol": "2pc"}', { votes: ['Yes', 'NO'] });
    process.stdout.write(result + ' ' + decisions.C);`);
  assert.equal(output, 'found abort');
});

for (const entry of ['coordinator', 'coordinator/pkg/coordinator.js']) {
  test(`${entry} accepts the WebAssembly as bytes`, () => {
    for (const start of ['await init({ module_or_path: bytes })', 'initSync({ module: bytes })']) {
      const output = node(`
        import { readFileSync } from 'node:fs';
        import init, { initSync, simulate } from '${entry}';
        const bytes = readFileSync(new URL(import.meta.resolve('coordinator/pkg/coordinator_bg.wasm')));
        ${start};
        process.stdout.write(simulate('2pc').decisions.C);`);
      assert.equal(output, 'commit');
    }
  });
}

for (const module of ['nodenext', 'preserve']) {
  test(`the types pass a strict check with --module ${module}`, () => {
    run(client, 'npm', 'run', 'check', '--', '--module', module);
  });
}

test('a Vite build runs in the browser', async (t) => {
  await vite.build(config);
  const server = await serve(join(client, 'dist'), '/app/');
  t.after(() => server.close());
  await assertRunsAt(t, server.url);
});

test("Vite's development server runs it too", async (t) => {
  const server = await vite.createServer({ ...config, server: { host: '127.0.0.1', port: 0 } });
  t.after(() => server.close());
  await server.listen();
  await assertRunsAt(t, server.resolvedUrls.local[0]);
});
