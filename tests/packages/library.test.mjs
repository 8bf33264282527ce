// Compiles the examples and the program of docs/rust.md in a project outside the checkout.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT, WITH_GIT, gitUrl, run, scratch } from './harness.mjs';

const MANUAL = readFileSync(join(ROOT, 'docs/rust.md'), 'utf8');
const SOURCE = 'path = "../coordinator/core"';

/** Returns the manual's first block in a language. */
function block(language) {
  return MANUAL.split(`\`\`\`${language}\n`)[1].split('```')[0];
}

/** Type-checks a project that takes `coordinator-core` from `source`. Throws if it does not compile. */
function compile(source) {
  assert.ok(block('toml').includes(SOURCE));
  const folder = scratch();
  const header = '[package]\nname = "user"\nversion = "0.1.0"\nedition = "2024"\n\n';
  writeFileSync(join(folder, 'Cargo.toml'), header + block('toml').replace(SOURCE, source));
  mkdirSync(join(folder, 'src'));
  writeFileSync(join(folder, 'src/main.rs'), block('rust'));
  cpSync(join(ROOT, 'core/examples'), join(folder, 'examples'), { recursive: true });

  run(folder, 'cargo', 'check', '--bins', '--examples');
}

test('the documented programs compile with a path to the source', () => {
  compile(`path = ${JSON.stringify(join(ROOT, 'core'))}`);
});

test('the documented programs compile with a Git URL', WITH_GIT, () => {
  compile(`git = ${JSON.stringify(gitUrl('library.git'))}`);
});
