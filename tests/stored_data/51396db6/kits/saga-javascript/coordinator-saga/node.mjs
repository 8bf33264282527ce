// Connects the kit to Node.js.
import { ensure } from './declaration.mjs';
import { QUERY } from './loader.mjs';
import { instrument, isWrapper } from './replace.mjs';
import { globals } from './values.mjs';

/** @import { Host } from './browser.mjs' */
/** @import { Recorder } from './recorder.mjs' */

const { process, setImmediate } = globals;
const exit = process.exit.bind(process);
const names = ['async_hooks', 'fs', 'inspector', 'module', 'path', 'timers', 'url', 'worker_threads'];
const [asyncHooks, fs, inspector, modules, path, timers, urls, threads] = await Promise.all(names.map(async (name) => (await import(`node:${name}`)).default));

const STALL_SECONDS = 4;
/** The types of async resource that can resume the user's code later, outside the control of the recording. */
const REAL_IO = /^(FSREQ|FILEHANDLE|TCP|PIPE|UDP|GETADDR|QUERY|PROCESS|WORKER|WRITEWRAP|HTTPCLIENT|TLS|Timeout|Immediate)/;

/** Interrupts the main thread, through the inspector, once it has stopped counting. */
const WATCHDOG = `
  const { workerData: beats } = require('node:worker_threads');
  let [last, stalled] = [-1, 0];
  setInterval(() => {
    const beat = Atomics.load(beats, 0);
    [last, stalled] = [beat, beat === last ? stalled + 1 : 0];
    if (stalled < ${STALL_SECONDS * 10}) return;
    const session = new (require('node:inspector').Session)();
    session.connectToMainThread();
    session.post('Runtime.evaluate', { expression: 'coordinatorSagaStalled()' });
  }, 100);`;

const context = new asyncHooks.AsyncLocalStorage();
const beats = new Int32Array(new SharedArrayBuffer(4));
/** @type {Map<string, string>} */
const files = new Map();
/** @type {Map<string, string>} The URL of each script. */
const scripts = new Map();
const session = new inspector.Session();

/** Sends a command to this thread's inspector, which replies at once. @param {string} method @param {object} [parameters] @returns {any} */
function post(method, parameters) {
  let reply;
  session.post(method, parameters, (/** @type {unknown} */ _, /** @type {unknown} */ result) => (reply = result));
  return reply;
}

/** Returns the inspector's id and the location of a function, or of the one that it is bound to. @param {Function} value */
function inspect(value) {
  globals.coordinatorSagaInspected = value;
  let { objectId } = post('Runtime.evaluate', { expression: 'coordinatorSagaInspected' }).result;
  for (;;) {
    /** @type {{ name: string, value: any }[]} */
    const properties = post('Runtime.getProperties', { objectId, ownProperties: true }).internalProperties ?? [];
    const target = properties.find(({ name }) => name === '[[TargetFunction]]');
    if (!target) return { objectId, location: properties.find(({ name }) => name === '[[FunctionLocation]]')?.value.value };
    objectId = target.value.objectId;
  }
}

/** @param {string} url */
function fileOf(url) {
  if (!files.has(url)) {
    const file = url.startsWith('file:') ? urls.fileURLToPath(url) : url;
    files.set(url, path.isAbsolute(file) ? path.relative(process.cwd(), file) : '');
  }
  return String(files.get(url));
}

/** @param {Function} saga */
function locate(saga) {
  session.connect();
  session.on('Debugger.scriptParsed', (/** @type {any} */ { params }) => scripts.set(params.scriptId, params.url));
  post('Debugger.enable');
  const { location } = inspect(saga);
  const file = fileOf(scripts.get(location?.scriptId) ?? '');
  ensure(file, 'the source of the function cannot be found; pass a function that is defined in a file');
  return { file, line: location.lineNumber + 1, lines: fs.readFileSync(file, 'utf8').split('\n') };
}

/** @param {string[]} texts */
function reload(texts) {
  ensure(modules.register, 'replacing a function needs Node.js 20.6 or later; update it, or declare methods of objects');
  const { require, url } = { require: modules.createRequire(process.argv[1]), url: /** @type {any} */ (import.meta).url };
  const main = urls.pathToFileURL(require.resolve(process.argv[1]));
  modules.register('./loader.mjs', url, { data: { texts, kit: url.slice(0, url.lastIndexOf('/')) } });
  // The hooks do not apply to CommonJS modules.
  const isOwn = (/** @type {string} */ file) => !file.includes('node_modules') && !file.endsWith('.node');
  for (const file of Object.keys(require.cache).filter(isOwn)) delete require.cache[file];
  const compile = modules.prototype._compile;
  modules.prototype._compile = function (/** @type {string} */ source, /** @type {string} */ file, /** @type {unknown[]} */ ...rest) {
    return compile.call(this, isOwn(file) ? instrument(source, texts) : source, file, ...rest);
  };
  return import(`${main}${QUERY}`);
}

/** Ends the recording before the first statement of a declared function runs. @param {Recorder} recorder @param {Function[]} real */
function guard(recorder, real) {
  const ids = real.filter((it) => !isWrapper(it)).map((it) => post('Debugger.setBreakpointOnFunctionCall', { objectId: inspect(it).objectId })?.breakpointId);
  session.on('Debugger.paused', (/** @type {any} */ { params }) => {
    if (!params.hitBreakpoints?.some((/** @type {string} */ id) => ids.includes(id))) return;
    const callers = params.callFrames.slice(1).map((/** @type {any} */ frame) => frame.location);
    const caller = callers.find((/** @type {any} */ it) => fileOf(scripts.get(it.scriptId) ?? '') === recorder.place.file);
    recorder.realCallRuns(caller ? caller.lineNumber + 1 : 0);
  });
}

/** @param {Recorder} recorder @param {Function[]} real */
function isolate(recorder, real) {
  const here = () => recorder.lineIn(new Error().stack);
  guard(recorder, real);
  Reflect.set(Error, 'stackTraceLimit', 50);
  process.stdout.write = process.stderr.write = () => true;
  for (const event of ['unhandledRejection', 'uncaughtException']) {
    process.removeAllListeners(event).on(event, (/** @type {unknown} */ error) => recorder.running()?.crash(error));
  }
  process.exit = (code = 0) => {
    const error = new Error(`process.exit(${code}) was called`);
    recorder.running()?.exit(error);
    throw error;
  };
  let interruptions = 0;
  globals.coordinatorSagaStalled = () => {
    // An interruption between two microtasks has no line, so wait for another.
    interruptions += 1;
    if (here() || interruptions > 10) recorder.abort(here(), `the function ran for ${STALL_SECONDS} seconds without waiting for a call; look for an endless loop`);
  };
  new threads.Worker(WATCHDOG, { eval: true, workerData: beats, execArgv: [] }).unref();
  /** @param {number} _ @param {string} type */
  const init = (_, type) => {
    if (type === 'PROMISE' || !context.getStore() || !(REAL_IO.test(type) || type.endsWith('REQUEST'))) return;
    // Requests of `node:crypto` may be synchronous, so they matter only if the function turns out to wait.
    if (type.endsWith('REQUEST')) hasUsedThreads = true;
    else recorder.running()?.unsupported(here(), 'the function starts real I/O; declare the call that does it, in `noEffect` if it changes nothing');
  };
  asyncHooks.createHook({ init }).enable();
}

let hasUsedThreads = false;

/** Writes synchronously, because the user's code may be in an endless loop. @param {object} recording */
function print(recording) {
  let bytes = globals.Buffer.from(`\n${JSON.stringify(recording)}\n`);
  while (bytes.length > 0) {
    try {
      bytes = bytes.subarray(fs.writeSync(1, bytes));
    } catch (error) {
      if (/** @type {any} */ (error).code !== 'EAGAIN') process.reallyExit(1);
    }
  }
  // An inspector session that is still connected makes Node.js print a message on exit.
  process.removeAllListeners('exit');
  process.reallyExit(0);
}

/** @param {string} name */
function bound(name) {
  const text = process.env[name] ?? '1';
  ensure(/^\d+$/.test(text), `${name} must be a whole number, not '${text}'`);
  return Number(text);
}

/** @returns {Host} */
export function nodeHost() {
  return {
    stepFailures: bound('COORDINATOR_STEP_FAILURES'),
    compensationFailures: bound('COORDINATOR_COMPENSATION_FAILURES'),
    alwaysReloads: false,
    started() {
      if (!process.stdout.isTTY) return;
      process.stderr.write(`To check this saga, run: coordinator saga check --exec -- node ${fileOf(process.argv[1])}\n`);
      exit(2);
    },
    reload,
    timersChanged(replacePromises) {
      replacePromises(modules.createRequire(process.execPath)('node:timers/promises'));
      for (const key of Object.keys(timers).filter((name) => /^(set|clear)/.test(name))) timers[key] = globals[key];
      modules.syncBuiltinESMExports();
    },
    isolate,
    enter: (action) => context.run(true, action),
    isInExecution: () => Boolean(context.getStore()),
    settle() {
      Atomics.add(beats, 0, 1);
      return new Promise((resolve) => setImmediate(resolve));
    },
    isIdle: () => !hasUsedThreads && process.getActiveResourcesInfo().every((/** @type {string} */ type) => /^(Pipe|TTY|Immediate)/.test(type)),
    fileOf,
    locate,
    print,
  };
}
