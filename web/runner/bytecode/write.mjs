// Runs `library.py` in Pyodide, and writes its result to the file that the argument names.
import { readFileSync, writeFileSync } from 'node:fs';
import { loadPyodide } from 'pyodide';

/** @param {string} path */
const read = (path) => readFileSync(new URL(path, import.meta.url), 'utf8');

// With a fixed seed, equal sources give equal bytes.
const pyodide = await loadPyodide({ env: { PYTHONHASHSEED: '0' } });

// The sandbox starts in the same way, so this imports the same modules.
const host = pyodide.toPy({ __name__: 'coordinator_host' });
pyodide.runPython(read('../sandbox/host.py'), { globals: host });
host.get('Host')(read('../../../program/kits/python/coordinator.py'), console.error);
// Loading a program clears the caches of the import system, which imports `importlib.metadata`.
pyodide.runPython('import importlib; importlib.invalidate_caches()');
const modules = pyodide.runPython('import sys; list(sys.modules.values())');

pyodide.runPython(read('library.py'));
writeFileSync(process.argv[2], pyodide.globals.get('with_bytecode')(modules).toJs());
