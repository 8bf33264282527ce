// Connects the kit to Node.js.
import { checker, created } from './check.mjs';
import { ensure } from './declaration.mjs';
import { QUERY, hooks, instrumented } from './loader.mjs';
import { isWrapper } from './replace.mjs';
import { sourceOf } from './typescript.mjs';
import { REAL_IO, intercept } from './undeclared.mjs';
import { globals } from './values.mjs';

/** @import { Host } from './browser.mjs' */
/** @import { Recorder } from './recorder.mjs' */

const { process, setImmediate } = globals;
const exit = process.exit.bind(process);
const names = ['async_hooks', 'fs', 'inspector', 'module', 'path', 'timers', 'url', 'worker_threads'];
const [asyncHooks, fs, inspector, modules, path, timers, urls, threads] = await Promise.all(
  names.map(async (name) => (await import(`node:${name}`)).default),
);

const builtin = modules.createRequire(process.execPath);

const STALL_SECONDS = 4;
/** The types of async resource that can resume the user's code later, outside the control of the recording. */
const RESOURCES =
  /^(FSREQ|FILEHANDLE|TCP|PIPE|UDP|GETADDR|QUERY|PROCESS|WORKER|WRITEWRAP|HTTPCLIENT|TLS|Timeout|Immediate)/;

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
    if (!target)
      return { objectId, location: properties.find(({ name }) => name === '[[FunctionLocation]]')?.value.value };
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

/** Returns the place in the source of a position in a script. @param {string} scriptId @param {number} row @param {number} column */
function placeOf(scriptId, row, column) {
  const url = scripts.get(scriptId) ?? '';
  const entry = modules.findSourceMap(url)?.findEntry(row, column);
  return { file: fileOf(entry?.originalSource ?? url), line: (entry?.originalLine ?? row) + 1 };
}

/** @type {{ scriptId: string, lineNumber: number, columnNumber: number }} */
let located;

/** Returns the lines of the function in which every word is in a block that has not run, and the tests of such blocks that act. */
function unreached() {
  const { scriptId, lineNumber, columnNumber } = located;
  const rows = String(post('Debugger.getScriptSource', { scriptId }).scriptSource).split(/(?<=\n)/);
  const script = post('Profiler.takePreciseCoverage').result.find((/** @type {any} */ it) => it.scriptId === scriptId);
  /** @type {{ startOffset: number, endOffset: number, count: number }[]} */
  const ranges = script?.functions.flatMap((/** @type {any} */ it) => it.ranges) ?? [];
  ranges.sort((a, b) => a.endOffset - a.startOffset - (b.endOffset - b.startOffset));
  const innermost = (/** @type {number} */ offset) =>
    ranges.find((it) => it.startOffset <= offset && offset < it.endOffset);
  let offset = rows.slice(0, lineNumber).join('').length;
  const { startOffset = 0, endOffset = 0 } = innermost(offset + columnNumber) ?? {};
  /** @type {Map<number, boolean>} */
  const reached = new Map();
  for (let row = lineNumber; offset < endOffset && row < rows.length; offset += rows[row++].length) {
    for (const { index } of rows[row].replace(/^\s*(\/[/*]|\*).*/, '').matchAll(/\b(?!else\b)\w+/g)) {
      const { line } = placeOf(scriptId, row, index);
      if (offset + index >= startOffset && offset + index < endOffset)
        reached.set(line, reached.get(line) || innermost(offset + index)?.count !== 0);
    }
  }
  const code = rows.join('');
  const exits = ranges
    .filter((it) => it.count === 0 && startOffset < it.startOffset && it.endOffset <= endOffset)
    .flatMap((it) => {
      const before = code.slice(0, it.startOffset).trimEnd().split('\n');
      const test = /\bif\s*\(([^;]*)\)$/.exec(before[before.length - 1]);
      const acts = /\b(await|return|throw|break|continue)\b/.test(code.slice(it.startOffset, it.endOffset));
      return test && acts ? [{ line: placeOf(scriptId, before.length - 1, test.index).line, test: test[1] }] : [];
    });
  return { lines: [...reached.keys()].filter((line) => !reached.get(line)), exits };
}

/** @param {string} file */
const read = (file) => sourceOf(file, fs.readFileSync(file, 'utf8'));

function sources() {
  // The frames of a stack name the sources of a compiled script.
  const own = [...scripts.values()]
    .flatMap((url) => [url, ...(modules.findSourceMap(url)?.payload.sources ?? [])])
    .map(fileOf)
    .filter((file) => !/node_modules|coordinator-saga(\.mjs|[/\\][\w/\\-]+\.mjs)$/.test(file) && fs.existsSync(file));
  return new Map(own.sort().map((file) => [file, read(file)]));
}

/** @param {Function} saga */
function locate(saga) {
  session.connect();
  session.on('Debugger.scriptParsed', (/** @type {any} */ { params }) => scripts.set(params.scriptId, params.url));
  post('Debugger.enable');
  post('Profiler.enable');
  post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  located = inspect(saga).location;
  const { file, line } = placeOf(located?.scriptId, located?.lineNumber, located?.columnNumber);
  ensure(
    !scripts.get(located?.scriptId)?.includes('?filePath='),
    'tsx hides the source of CommonJS code from an ES module; declare the saga in a .ts file that loads the kit with import(), or compile it with tsc',
  );
  ensure(file, 'the source of the function cannot be found; pass a function that is defined in a file');
  return { file, line, ...read(file) };
}

/** @param {string[]} texts */
function reload(texts) {
  ensure(
    modules.registerHooks,
    'replacing a function needs Node.js 26 or later; update it, or declare methods of objects',
  );
  const { require, url } = {
    require: modules.createRequire(process.argv[1]),
    url: /** @type {any} */ (import.meta).url,
  };
  const main = urls.pathToFileURL(require.resolve(process.argv[1]));
  modules.registerHooks(hooks(texts, url.slice(0, url.lastIndexOf('/'))));
  // A CommonJS module is cached by its path, so a query does not load it again.
  const isOwn = (/** @type {string} */ file) => !file.includes('node_modules') && !file.endsWith('.node');
  for (const file of Object.keys(require.cache).filter(isOwn)) delete require.cache[file];
  const compile = modules.prototype._compile;
  modules.prototype._compile = function (
    /** @type {string} */ source,
    /** @type {string} */ file,
    /** @type {string | undefined} */ format,
    /** @type {unknown[]} */ ...rest
  ) {
    return compile.call(this, isOwn(file) ? instrumented(source, format, texts) : source, file, format, ...rest);
  };
  created.clear();
  return import(`${main}${QUERY}`);
}

/** Ends the recording before the first statement of a declared function runs. @param {Recorder} recorder @param {Function[]} real */
function guard(recorder, real) {
  const ids = real
    .filter((it) => !isWrapper(it))
    .map((it) => post('Debugger.setBreakpointOnFunctionCall', { objectId: inspect(it).objectId })?.breakpointId);
  session.on('Debugger.paused', (/** @type {any} */ { params }) => {
    if (!params.hitBreakpoints?.some((/** @type {string} */ id) => ids.includes(id))) return;
    const callers = params.callFrames
      .slice(1)
      .map((/** @type {any} */ { location: it }) => placeOf(it.scriptId, it.lineNumber, it.columnNumber));
    const caller = callers.find((/** @type {any} */ it) => it.file === recorder.place.file);
    recorder.realCallRuns(caller?.line ?? 0);
  });
}

/** Reports the I/O that creates no async resource, other than logging and the loading of modules. @param {Recorder} recorder */
function watchSynchronousIo(recorder) {
  /** @param {() => unknown} proceed @param {unknown[]} args */
  const report = (proceed, [target]) => {
    if (!context.getStore()) return proceed();
    // Both the stack and the call itself may do further I/O.
    return context.run(false, () => {
      const stack = String(new Error().stack);
      const isLog =
        target === 1 ||
        target === 2 ||
        (typeof target === 'string' && target.endsWith('.log')) ||
        /node_modules.(pino|winston|bunyan)/.test(stack);
      if (!isLog && !/node:internal.(modules.(cjs|helpers)|source_map)/.test(stack))
        recorder.problem(recorder.lineIn(stack), REAL_IO);
      return proceed();
    });
  };
  for (const owner of [fs, builtin('node:child_process')]) {
    const isDeclared = (/** @type {string} */ key) =>
      [...recorder.declaration.calls.values()].some((it) => it.owner === owner && it.key === key);
    for (const key of Object.keys(owner)) if (key.endsWith('Sync') && !isDeclared(key)) intercept(owner, key, report);
  }
  intercept(builtin('node:net').Socket.prototype, 'write', report);
  modules.syncBuiltinESMExports();
}

/** @param {Recorder} recorder @param {Function[]} real */
function isolate(recorder, real) {
  const here = () => recorder.lineIn(new Error().stack);
  guard(recorder, real);
  watchSynchronousIo(recorder);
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
    if (here() || interruptions > 10)
      recorder.abort(
        here(),
        `the function ran for ${STALL_SECONDS} seconds without waiting for a call; look for an endless loop`,
      );
  };
  new threads.Worker(WATCHDOG, { eval: true, workerData: beats, execArgv: [] }).unref();
  /** @param {number} _ @param {string} type */
  const init = (_, type) => {
    if (type === 'PROMISE' || !context.getStore() || !(RESOURCES.test(type) || type.endsWith('REQUEST'))) return;
    // Requests of `node:crypto` may be synchronous, so they matter only if the function turns out to wait.
    if (type.endsWith('REQUEST')) hasUsedThreads = true;
    else recorder.running()?.unsupported(here(), REAL_IO);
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
      const file = fileOf(process.argv[1]);
      const word = file.includes(' ') ? `"${file}"` : file;
      process.stderr.write(`To check this saga, run: coordinator saga check --exec -- node ${word}\n`);
      exit(2);
    },
    reload,
    timersChanged(replacePromises) {
      replacePromises(builtin('node:timers/promises'), builtin('node:crypto'));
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
    isIdle: () =>
      !hasUsedThreads &&
      process.getActiveResourcesInfo().every((/** @type {string} */ type) => /^(Pipe|TTY|Immediate)/.test(type)),
    fileOf,
    locate,
    sources,
    unreached,
    checker: (stack, options) => checker(stack, options, fileOf),
    print,
  };
}
