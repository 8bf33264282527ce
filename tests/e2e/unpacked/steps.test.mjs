// Repeats the browser steps of `cargo xtask test` as a user might run them: without Git, with a space in every folder,
// and with a Chrome that only `CHROME` names. The step `unpacked` runs this file, and compiles nothing for it.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { scratchFolder } from '../harness/scratch.mjs';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const { XTASK, BUILT, TOOL_CACHE, DRIVEN_CHROME } = process.env;
/** Everything that the step `preview` has Cargo compile. */
const COMPILED = [
  'bindgen/xtask-bindgen',
  'quick/coordinator-site',
  ...['app', 'worker', 'embed', 'runner'].map((name) => `wasm32-unknown-unknown/preview/${name}.wasm`),
];

function link(original, path) {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(original, path);
}

function writeScript(path, body) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `#!/bin/sh\n${body}\n`, { mode: 0o755 });
}

/** Copies the working tree as an archive would have it, and links to the installed npm packages. */
function copySources(checkout) {
  const isOutput = (name) => name === 'dist' || name === 'target' || existsSync(join(ROOT, name, 'CACHEDIR.TAG'));
  // Other steps may be building these, and a file that disappears would stop the copy.
  const skipped = ['node_modules', 'dist.draft', 'pkg', 'pkg.draft'];
  const filter = (path) => !skipped.includes(basename(path));
  for (const name of readdirSync(ROOT).filter((name) => name !== '.git' && !isOutput(name))) {
    cpSync(join(ROOT, name), join(checkout, name), { recursive: true, verbatimSymlinks: true, filter });
  }

  for (const folder of ['web/editor', 'web/runner', 'tests/e2e']) {
    link(join(ROOT, folder, 'node_modules'), join(checkout, folder, 'node_modules'));
  }
}

describe(
  'on a computer with spaces in its paths',
  { skip: process.platform === 'win32' && 'the stand-ins are shell scripts' },
  () => {
    let home;

    before(() => {
      home = mkdtempSync(join(scratchFolder(), 'Jane Doe '));
      link(dirname(TOOL_CACHE), join(home, 'cache'));
    });
    after(() => rmSync(home, { recursive: true }));

    function assertPasses(step, variables) {
      // With `NODE_TEST_CONTEXT`, the tests of the step would report in a binary format.
      const env = { ...process.env, NODE_TEST_CONTEXT: undefined, XDG_CACHE_HOME: join(home, 'cache'), ...variables };
      const { status, stdout, stderr } = spawnSync(XTASK, ['step', step], {
        env,
        encoding: 'utf8',
        maxBuffer: Infinity,
      });
      assert.equal(status, 0, `the step ${step} failed:\n${stdout}${stderr}`);
    }

    test('the site builds from a source archive without Git, and passes the tests of journeys.test.mjs', () => {
      const checkout = join(home, 'my sources');
      const target = join(checkout, 'target');
      copySources(checkout);

      // Cargo would compile everything again in another folder, so a stand-in leaves the existing output in place.
      for (const file of COMPILED) link(join(BUILT, file), join(target, file));
      writeScript(join(home, 'bin/cargo'), 'exit 0');

      const PATH = join(home, 'bin') + delimiter + process.env.PATH;
      const variables = { PATH, CARGO_MANIFEST_DIR: join(checkout, 'xtask'), CARGO_TARGET_DIR: target };
      assertPasses('preview', variables);
      assertPasses('journeys', variables);
    });

    test(
      'the component tests pass in the browser that CHROME names',
      { skip: !DRIVEN_CHROME && 'they run in Firefox' },
      () => {
        const CHROME = join(home, 'my browser', basename(DRIVEN_CHROME));
        writeScript(CHROME, ': > "$0.started"\nexec "$DRIVEN_CHROME" "$@"');

        assertPasses('browser', { CHROME });
        assert.ok(existsSync(`${CHROME}.started`), 'the driver started another browser');
      },
    );

    test('if Chrome cannot use its sandbox, the error names CHROME_NO_SANDBOX, which lets Chrome start', () => {
      const CHROME = join(home, 'without sandbox');
      writeScript(
        CHROME,
        'case "$*" in *--no-sandbox*) echo Started >&2;; *) echo "No usable sandbox!" >&2;; esac; exit 1',
      );

      // Root never gets the sandbox.
      const harness = JSON.stringify(new URL('../harness/browser.mjs', import.meta.url));
      const script = `process.getuid = () => 1000; await (await import(${harness})).launch();`;
      const errorWith = (CHROME_NO_SANDBOX) => {
        const env = { ...process.env, CHROME, CHROME_NO_SANDBOX };
        return spawnSync(process.execPath, ['--input-type=module', '--eval', script], { env, encoding: 'utf8' }).stderr;
      };

      assert.match(errorWith(''), /Error: .* set CHROME_NO_SANDBOX=1/);
      assert.match(errorWith('1'), /\[err\] Started/);
    });
  },
);
