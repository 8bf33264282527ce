// Helpers for using the packages outside the checkout. `cargo xtask package` runs these tests.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
export const PACKAGES = process.env.PACKAGES ?? join(ROOT, 'target/packages');
/** Every package must have this version. */
export const VERSION = JSON.parse(readFileSync(join(ROOT, 'js/package.json'), 'utf8')).version;
/** The options of a test that needs the repository's history. */
export const WITH_GIT = { skip: !existsSync(join(ROOT, '.git')) && 'not a Git checkout' };

process.env.CARGO_TARGET_DIR ??= join(ROOT, 'target/package-tests');

/** Returns the URL of a new clone of the checkout. Cargo keeps a copy for each URL, so `name` must not change between runs. */
export function gitUrl(name) {
  const clone = resolve(process.env.CARGO_TARGET_DIR, name);
  rmSync(clone, { recursive: true, force: true });
  run(ROOT, 'git', 'clone', '--bare', '.', clone);
  return pathToFileURL(clone).href;
}

/** Returns an empty temporary folder that is removed when the process exits. */
export function scratch() {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'coordinator-package-')));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Runs a program and returns its output. Throws if it fails. */
export function run(cwd, program, ...args) {
  const shell = process.platform === 'win32' && program === 'npm';
  return execFileSync(program, args, { cwd, shell, encoding: 'utf8', stdio: 'pipe' });
}

/** Extracts a package into a folder. */
export function unpack(name, folder) {
  run(PACKAGES, 'tar', '-xzf', name, '-C', folder);
}
