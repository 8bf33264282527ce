// Installs the wheel in a new virtual environment, and uses it without Rust.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { PACKAGES, VERSION, run, scratch } from './harness.mjs';

const home = scratch();
const programs = join(home, 'venv', process.platform === 'win32' ? 'Scripts' : 'bin');
const [wheel] = readdirSync(PACKAGES).filter((name) => name.endsWith('.whl'));

/** Runs a program of the environment with only `path` on the PATH, checks its exit status and returns its output. */
function use(status, cwd, [program, ...args], path = programs) {
  const env = { PATH: path, SYSTEMROOT: process.env.SYSTEMROOT };
  const done = spawnSync(join(programs, program), args, { cwd, env, encoding: 'utf8' });
  assert.equal(done.status, status, `${done.error ?? ''}${done.stdout}${done.stderr}`);
  return done.stdout;
}

const install = (...packages) => run(home, join(programs, 'python'), '-m', 'pip', 'install', ...packages);

/** Checks a template from the command line and from pytest, and then with a refund that is registered too late. */
function checkTemplate(template, variable, refund) {
  const folder = join(home, template);
  use(0, home, ['coordinator', 'saga', 'new', template, '--output', folder]);
  // Without the copy of the kit, the template uses that of the wheel.
  rmSync(join(folder, 'coordinator_saga'), { recursive: true });
  use(0, folder, ['coordinator', 'saga', 'check', '--exec', '--', 'python', 'main.py']);

  renameSync(join(folder, 'main.py'), join(folder, 'sound.py'));
  const source = readFileSync(join(folder, 'sound.py'), 'utf8');
  assert.ok(source.includes(refund));
  const lines = source.split('\n');
  const place = lines.findIndex((line) => line.includes(refund));
  lines.splice(place, 2, lines[place + 1], lines[place]);
  writeFileSync(join(folder, 'broken.py'), lines.join('\n'));
  const check = (name) => `def test_${name}():\n    ${name}.${variable}.check(base_url="https://site.example/")\n`;
  writeFileSync(join(folder, 'test_sagas.py'), `import broken, sound\n${check('sound')}${check('broken')}`);
  // The environment is not activated, so the kit must find the program through the wheel.
  const output = use(1, folder, ['pytest'], home);
  for (const part of [
    /1 failed, 1 passed/,
    /FAILED test_sagas.py::test_broken/,
    /broken\.py:\d+/,
    /site\.example\/.*#/,
  ]) {
    assert.match(output, part);
  }
}

before(() => {
  run(home, 'python3', '-m', 'venv', 'venv');
  install(join(PACKAGES, wheel), 'pytest');
});

test('the wheel has a platform tag, the program, both kits and the licences', () => {
  assert.match(wheel, new RegExp(`^coordinator-${VERSION}-py3-none-(manylinux|musllinux|macosx|win)`));
  assert.equal(use(0, home, ['coordinator', '--version']).trim(), `coordinator ${VERSION}`);
  use(0, home, ['python', '-c', 'import coordinator, coordinator_saga']);
  const files = use(0, home, ['python', '-m', 'pip', 'show', '--files', 'coordinator']);
  for (const name of ['LICENSE-MIT', 'LICENSE-APACHE', 'THIRD-PARTY-LICENSES.txt', 'py.typed']) {
    assert.ok(files.includes(name), `the wheel lacks ${name}`);
  }
});

test('a Python function is checked without the Temporal SDK', () => {
  use(1, home, ['python', '-c', 'import temporalio']);
  checkTemplate('python', 'saga', 'undo.append(refund)');
});

test('a Temporal workflow is checked with the extra', () => {
  install(`${join(PACKAGES, wheel)}[temporal]`);
  checkTemplate('temporal', 'order', 'compensations.append(refund)');
});
