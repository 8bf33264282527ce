// Runs the Python kit in the site's Pyodide, whose Python is newer than that of the other suites.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadPyodide } from '../../../../web/runner/node_modules/pyodide/pyodide.mjs';

const ROOT = join(import.meta.dirname, '../../../..');
const KITS = join(ROOT, 'program/kits/python');

const read = (...path) => readFileSync(join(...path), 'utf8');

test('the kit passes the tests that need no other program', async () => {
  const pyodide = await loadPyodide();
  pyodide.mountNodeFS('/project', ROOT);
  const failures = pyodide.runPython(`
import sys, unittest
assert sys.version_info >= (3, 14)
sys.dont_write_bytecode = True
sys.path.insert(0, "/project/tests/sagas/saga_code/python")
names = ["test_branches", "test_untried.Results", "test_untried.Fallbacks"]
result = unittest.TestResult()
unittest.defaultTestLoader.loadTestsFromNames(names).run(result)
assert result.testsRun > len(names)
"".join(f"{test}: {trace}" for test, trace in result.failures + result.errors)
`);
  assert.equal(failures, '');
});

test('the site records the same runs and branches as a terminal', async () => {
  const pyodide = await loadPyodide();
  const globals = pyodide.toPy({ __name__: 'coordinator_host' });
  pyodide.runPython(read(ROOT, 'web/runner/sandbox/host.py'), { globals });
  const host = globals.get('Host')(read(KITS, 'coordinator.py'), (...report) => assert.fail(report.join(' ')));
  const files = readdirSync(join(KITS, 'coordinator_saga')).filter((name) => name.endsWith('.py'));
  const kit = Object.fromEntries(
    files.map((name) => [`coordinator_saga/${name}`, read(KITS, 'coordinator_saga', name)]),
  );
  const bounds = { stepFailures: 1, compensationFailures: 1 };

  for (const [file, sides] of [
    [join(KITS, 'saga.py'), []],
    [join(import.meta.dirname, 'untried.py'), ['clock', 'true', 'handler', 'false', 'true']],
  ]) {
    const job = { kit: JSON.stringify(kit), bounds, seconds: 600, source: read(file) };
    const site = JSON.parse(host.record(JSON.stringify(job)));
    const env = { ...process.env, PYTHONPATH: KITS };
    const terminal = JSON.parse(execFileSync('python3', ['-B', file], { env, encoding: 'utf8' }));

    assert.deepEqual(site, { ...terminal, file: site.file });
    assert.deepEqual(
      site.branches.map((branch) => branch.side),
      sides,
    );
  }
});
