// Installs the CLI in the ways that docs/install.md describes.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT, VERSION, run, scratch, unpack } from './harness.mjs';

const LIBRARIES = ['checker', 'core', 'design', 'lab', 'program', 'saga', 'workflow'].map((name) => `coordinator-${name}`);

// Both installations are unoptimised and share their compiled dependencies.
process.env.CARGO_PROFILE_RELEASE_OPT_LEVEL = '0';
process.env.CARGO_TARGET_DIR ??= join(ROOT, 'target/package-tests');

function installAndUse(folder, ...source) {
  const home = scratch();
  run(folder, 'cargo', 'install', '--locked', '--root', home, ...source);
  const coordinator = (line) => run(home, join(home, 'bin/coordinator'), ...line.split(' '));
  assert.equal(coordinator('--version').trim(), `coordinator ${VERSION}`);
  assert.deepEqual(JSON.parse(coordinator('run 2pc-coordinator-crash --json')).blocked, ['p1', 'p2', 'p3']);
  coordinator('lab new 2pc --output mine.lab');
  assert.equal(JSON.parse(coordinator('lab check mine.lab --participants 2 --json')).result, 'none');
  assert.match(coordinator('export mine.lab --format tla'), /MODULE/);
  const [template] = coordinator('saga new').split(' ');
  coordinator(`saga new ${template} --output mine.yaml`);
  assert.equal(JSON.parse(coordinator('saga run mine.yaml --json')).ending, 'succeeded');
  assert.match(coordinator('completions bash'), /--base-url/);
}

test('the CLI installs from the crates', () => {
  const folder = scratch();
  for (const name of ['coordinator', ...LIBRARIES]) {
    unpack(`${name}-${VERSION}.crate`, folder);
    for (const licence of ['LICENSE-APACHE', 'LICENSE-MIT']) {
      const text = readFileSync(join(folder, `${name}-${VERSION}`, licence), 'utf8');
      assert.equal(text, readFileSync(join(ROOT, licence), 'utf8'), `${licence} of ${name}: is Git's core.symlinks off?`);
    }
  }
  const patches = LIBRARIES.flatMap((name) => ['--config', `patch.crates-io.${name}.path='${name}-${VERSION}'`]);
  installAndUse(folder, '--path', `coordinator-${VERSION}`, ...patches);
});

test('the CLI installs from the archive on the site', { skip: !existsSync(join(ROOT, '.git')) && 'not a Git checkout' }, () => {
  const folder = scratch();
  unpack(join(ROOT, 'dist/coordinator-source.tar.gz'), folder);
  installAndUse(join(folder, 'coordinator'), '--path', 'cli');
});
