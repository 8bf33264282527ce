// Installs the CLI by running the recipes of docs/install.md and xtask/README.md.
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { PACKAGES, ROOT, VERSION, WITH_GIT, gitUrl, run, scratch } from './harness.mjs';

// Both installations are unoptimised and share their compiled dependencies.
process.env.CARGO_PROFILE_RELEASE_OPT_LEVEL = '0';
process.env.CARGO_PROFILE_RELEASE_LTO = 'off';

/** Returns the one shell block of `page` that contains `words`. */
function recipe(page, words) {
  const manual = readFileSync(join(ROOT, page), 'utf8');
  const blocks = [...manual.matchAll(/^```sh\n(.*?)^```$/gms)]
    .map(([, block]) => block)
    .filter((block) => block.includes(words));
  assert.equal(blocks.length, 1, `${page} must have exactly one sh block that contains "${words}"`);
  return blocks[0];
}

function installAndUse(folder, script) {
  const home = scratch();
  process.env.CARGO_INSTALL_ROOT = home;
  run(folder, 'sh', '-ec', script);

  const coordinator = (line) => run(home, join(home, 'bin/coordinator'), ...line.split(' '));
  assert.equal(coordinator('--version').trim(), `coordinator ${VERSION}`);
  assert.deepEqual(JSON.parse(coordinator('run 2pc-coordinator-crash --json')).blocked, ['p1', 'p2', 'p3']);
  assert.match(coordinator('completions bash'), /--base-url/);

  coordinator('lab new 2pc --output mine.lab');
  assert.equal(JSON.parse(coordinator('lab check mine.lab --participants 2 --json')).result, 'none');
  assert.match(coordinator('export mine.lab --format tla'), /MODULE/);

  const [template] = coordinator('saga new').split(' ');
  coordinator(`saga new ${template} --output mine.yaml`);
  assert.equal(JSON.parse(coordinator('saga run mine.yaml --json')).ending, 'succeeded');

  coordinator('design new outbox --output mine.design');
  assert.equal(JSON.parse(coordinator('design check mine.design --json')).result, 'holds');
}

test('the CLI installs from the crates', () => {
  const folder = scratch();
  const crates = readdirSync(PACKAGES).filter((name) => name.endsWith('.crate'));
  for (const crate of crates) {
    cpSync(join(PACKAGES, crate), join(folder, crate));
    for (const licence of ['LICENSE-APACHE', 'LICENSE-MIT']) {
      const text = run(folder, 'tar', '-xzOf', crate, `${basename(crate, '.crate')}/${licence}`);
      assert.equal(
        text,
        readFileSync(join(ROOT, licence), 'utf8'),
        `${licence} of ${crate}: is Git's core.symlinks off?`,
      );
    }
  }

  installAndUse(folder, recipe('xtask/README.md', '*.crate'));
});

test('the CLI installs from a Git URL', WITH_GIT, () => {
  process.env.REPOSITORY = gitUrl('coordinator.git');
  installAndUse(scratch(), recipe('xtask/README.md', '--git URL').replace('URL', '"$REPOSITORY"'));
});

// The installation from Git compiles the same files, so this test stops before compiling.
test('the archive on the site has every file of its commit, and its recipe finds the CLI', WITH_GIT, () => {
  const folder = scratch();
  const archive = 'coordinator-source.tar.gz';
  cpSync(join(ROOT, 'dist', archive), join(folder, archive));

  const resolveOnly = 'cargo() { shift; command cargo tree --depth 0 "$1" --manifest-path "$3/Cargo.toml"; }';
  const script = recipe('docs/install.md', `tar -xzf ${archive}`);
  assert.match(script, /^cargo install --locked --path \S+$/m);
  assert.ok(run(folder, 'sh', '-ec', `${resolveOnly}\n${script}`).startsWith(`coordinator v${VERSION} `));

  const commit = run(folder, 'sh', '-c', `gzip -dc ${archive} | git get-tar-commit-id`).trim();
  const files = run(ROOT, 'git', 'ls-tree', '-rz', '--name-only', commit).split('\0');
  assert.deepEqual(
    files.filter((file) => !existsSync(join(folder, 'coordinator', file))),
    [],
  );
});
