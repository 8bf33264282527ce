// Runs before the user's program when the kit starts it again. The first process sends the texts of the functions to wrap.
import { install } from './loader.mjs';
import { globals } from './values.mjs';

const { process } = globals;

// The program's own workers and processes must not wait for that input.
if (process.getBuiltinModule('node:worker_threads').isMainThread) {
  process.execArgv.pop();
  install(JSON.parse(process.getBuiltinModule('node:fs').readFileSync(0, 'utf8')));
  // The kit replaces the clocks and the timers before a module of the program can keep a reference to one.
  await import('../coordinator-saga.mjs');
}
