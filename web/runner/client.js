// Runs a Python or JavaScript program in the tab. This is the only module of the runner that the page imports.
//
// Each language has two engines. The first runs the program and the search. The second asks a fresh instance of the
// program the same questions again, and there is no outcome unless the replies are equal. A saga is recorded by both.
import { Engine } from './engine.js';
import { FILE_NAMES, RunError, unreadable } from './errors.js';
import { sagaKits, typescript } from './files.js';

export { downloadPython, pythonStatus } from './python-cache.js';

/**
 * @typedef {import('./errors.js').Language} Language
 * @typedef {{ phase: 'starting' | 'searching' | 'verifying', states: number, check: number | null }} Progress
 *
 * @typedef {object} Options
 * @property {Language} language
 * @property {string} source
 * @property {number} [owner] Programs with different owners never share an engine.
 * @property {object} request A `Request` of `coordinator-program`.
 * @property {(progress: Progress) => void} [onProgress]
 * @property {(line: string) => void} [onPrint] Receives each printed line, without its line break.
 * @property {(outcome: object) => void} [onFailure] Receives the outcome of a failed task before all of its lines are marked.
 * @property {AbortSignal} [signal]
 *
 * @typedef {Pick<Options, 'language' | 'source' | 'owner' | 'signal'>} Program
 * @typedef {{ stepFailures: number, compensationFailures: number }} Bounds
 */

const MAX_SOURCE_BYTES = 64 * 1024;
const MAX_OUTCOME_LENGTH = 32 * 1024 * 1024;
const MAX_PRINTED = { lines: 1_000, characters: 100_000 };
/** WebAssembly memory never shrinks, so an engine that has grown beyond this is replaced. */
const MAX_IDLE_BYTES = 128 * 1024 * 1024;
/** With these seeds, Pyodide iterates over small sets of process names in different orders. */
const HASH_SEEDS = [1, 3];
/** An aborted recording may take this long to end, which is about as long as a restart of Python takes. */
const ABORTED_RECORDING_MS = 3_000;

/** The engines of each language, and the end of its queue of runs. */
const pools = {
  python: { engines: /** @type {Engine[]} */ ([]), queue: Promise.resolve() },
  javascript: { engines: /** @type {Engine[]} */ ([]), queue: Promise.resolve() },
};

/** The owner of the programs that each engine has been given. */
const owners = /** @type {WeakMap<Engine, Options['owner']>} */ (new WeakMap());

/**
 * Starts the engines of a language in the background, so that the first run is quick. Never downloads Python.
 * @param {Language} language
 */
export function prepare(language) {
  const { engines } = pools[language];
  for (const [index, seed] of HASH_SEEDS.entries()) {
    if (!engines[index] || engines[index].hasEnded) engines[index] = new Engine(language, seed);
  }
}

/**
 * Replaces the Python engines that another owner has used, once they are free, so that this owner's first run is quick.
 * @param {number} owner
 */
export function preparePythonFor(owner) {
  pools.python.queue = pools.python.queue.then(() => {
    endForeignEngines('python', owner);
    prepare('python');
  });
}

/**
 * Ends the engines that another owner has used. A program can leave code behind that `release` does not remove.
 * @param {Language} language
 * @param {Options['owner']} owner
 */
function endForeignEngines(language, owner) {
  for (const engine of pools[language].engines) {
    if (owners.has(engine) && owners.get(engine) !== owner) engine.end();
  }
}

/**
 * Runs a request on a program, and returns the `Outcome` of `coordinator-program`. Calls are queued.
 *
 * Rejects with the signal's reason, or with an error that has a `message` for the user and possibly a `line`. Its `name`
 * is `PythonMissing` if `downloadPython` must be called first.
 * @param {Options} options
 * @returns {Promise<object>}
 */
export const execute = (options) => enqueue(options, () => run(options));

/**
 * Runs a program that records a saga, once in each engine, and returns both outputs. Queues and rejects as `execute` does.
 * @param {Program & { request: Bounds }} options
 * @returns {Promise<string[]>}
 */
export const record = (options) => enqueue(options, () => recordTwice(options));

/**
 * Starts a job once the engines of its language are free.
 * @template T
 * @param {Program} program
 * @param {() => Promise<T>} job
 * @returns {Promise<T>}
 */
async function enqueue(program, job) {
  const { language, source, signal } = program;
  if (!Object.hasOwn(pools, language)) throw new RunError('Only Python and JavaScript programs run in the browser.');
  if (new TextEncoder().encode(source).length > MAX_SOURCE_BYTES) {
    throw new RunError(`${FILE_NAMES[language]} is larger than ${MAX_SOURCE_BYTES / 1024} KiB. Shorten it.`);
  }
  signal?.throwIfAborted();
  const pool = pools[language];
  const outcome = pool.queue.then(() => runUntilAborted(program, job));
  pool.queue = outcome.catch(() => {}).then(() => recycle(language));
  // The caller does not wait for the worker's current call, which keeps Python's engines usable.
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal?.reason);
    signal?.addEventListener('abort', abort);
    outcome.then(resolve, reject).finally(() => signal?.removeEventListener('abort', abort));
  });
}

/**
 * Ends JavaScript's engines on an abort, so that the next run does not wait for an endless loop to reach its limit.
 * @template T
 * @param {Program} program
 * @param {() => Promise<T>} job
 */
function runUntilAborted({ language, signal }, job) {
  const end = () => pools[language].engines.forEach((engine) => engine.end());
  if (language === 'javascript') signal?.addEventListener('abort', end);
  return job().finally(() => signal?.removeEventListener('abort', end));
}

/** @param {Program & { request: Bounds }} options */
async function recordTwice({ language, source, owner, signal, request: bounds }) {
  const [kit, parser] = await Promise.all([sagaKits[language](), language === 'javascript' ? typescript() : undefined]);
  signal?.throwIfAborted();
  const engines = await Promise.all(HASH_SEEDS.map((_, index) => responsiveEngine(language, index, owner)));
  await Promise.all(engines.map((engine) => engine.started));
  signal?.throwIfAborted();
  // A recording is a single call, so only the end of its engine can stop it.
  let timer = 0;
  const endSoon = () => (timer = setTimeout(() => engines.forEach((engine) => engine.end()), ABORTED_RECORDING_MS));
  signal?.addEventListener('abort', endSoon);
  const results = await Promise.allSettled(engines.map((engine) => engine.record({ source, kit, bounds, parser })));
  signal?.removeEventListener('abort', endSoon);
  clearTimeout(timer);
  return results.map((result) => {
    if (result.status === 'rejected') throw result.reason;
    if (typeof result.value !== 'string') throw unreadable();
    if (result.value.length <= MAX_OUTCOME_LENGTH) return result.value;
    throw new RunError('The recording is too large for the browser. Lower the bounds, or use the command line.');
  });
}

/** @param {Options} options */
async function run({ language, source, owner, request, onProgress, onPrint, onFailure, signal }) {
  /** @type {Progress} */
  let progress = { phase: 'starting', states: 0, check: null };
  /** @param {Partial<Progress>} change */
  const report = (change) => {
    signal?.throwIfAborted();
    progress = { ...progress, ...change };
    onProgress?.(progress);
  };
  const print = limitOutput((line) => signal?.aborted || onPrint?.(line));

  report({});
  const searcher = await responsiveEngine(language, 0, owner);
  signal?.throwIfAborted();
  await searcher.load(source, print);
  await searcher.call('begin', { name: FILE_NAMES[language], source, request: JSON.stringify(request) }, print);
  report({ phase: 'searching' });

  const finish = async () => {
    report({ phase: 'verifying' });
    const questions = readLines(await searcher.call('questions'));
    const verifier = await responsiveEngine(language, 1, owner);
    await verifier.load(source);
    const replies = readLines(await verifier.call('answer', questions));
    return { replies, outcome: readOutcome(await searcher.call('finish', replies, print), request) };
  };

  let early;
  for (let slice; (slice = await searcher.call('advance', undefined, print));) {
    report(readProgress(slice));
    if (onFailure && !early && Reflect.get(slice, 'isMarking') === true) {
      early = await finish();
      report({ phase: 'searching' });
      onFailure(early.outcome);
    }
  }
  if (!early) return (await finish()).outcome;

  // Marking adds no questions, so only the greeting is compared again.
  return readOutcome(await searcher.call('finish', early.replies.slice(0, 1), print), request);
}

/**
 * Returns an engine, after replacing it if another owner has used it, or a background task of a program has blocked it.
 * @param {Language} language
 * @param {number} index
 * @param {Options['owner']} owner
 */
async function responsiveEngine(language, index, owner) {
  endForeignEngines(language, owner);
  const { engines } = pools[language];
  if (engines[index]) await release(engines[index]);
  prepare(language);
  owners.set(engines[index], owner);
  return engines[index];
}

/**
 * Makes an engine forget its program, and ends it if it does not respond or uses too much memory.
 * @param {Engine} engine
 */
async function release(engine) {
  const bytes = await engine.call('release').catch(() => undefined);
  if (typeof bytes !== 'number' || bytes > MAX_IDLE_BYTES) engine.end();
}

/**
 * Gets the engines ready for the next run. Python takes seconds to start, so an owner reuses its engines. JavaScript's are
 * replaced, because only that unloads a module and clears its timers and globals.
 * @param {Language} language
 */
async function recycle(language) {
  const { engines } = pools[language];
  if (!(await engines[0]?.started)) return;
  if (language === 'javascript') for (const engine of engines) engine.end();
  else await release(engines[0]);
  prepare(language);
}

/**
 * Returns a function that passes lines on until the limit is reached, and then reports that once.
 * @param {(line: string) => void} onPrint
 */
function limitOutput(onPrint) {
  let { lines, characters } = MAX_PRINTED;
  return (/** @type {string} */ line) => {
    if (lines < 0 || characters < 0) return;
    if (lines > 0) onPrint(line.slice(0, characters));
    lines -= 1;
    characters -= line.length;
    if (lines < 0 || characters < 0) onPrint('The program printed too much. Further output is not shown.');
  };
}

/** @param {any} value */
function readProgress({ states, check }) {
  /** @param {any} number */
  const isCount = (number) => Number.isSafeInteger(number) && number >= 0;
  if (!isCount(states) || !(check === null || isCount(check))) throw unreadable();
  return { states, check };
}

/** @param {unknown} value */
function readLines(value) {
  if (!Array.isArray(value) || value.findIndex((line) => typeof line !== 'string') >= 0) throw unreadable();
  return value;
}

/**
 * Checks that an outcome is JSON of the requested kind. The page validates its content.
 * @param {unknown} text
 * @param {object} request
 */
function readOutcome(text, request) {
  try {
    const outcome = typeof text === 'string' && text.length <= MAX_OUTCOME_LENGTH && JSON.parse(text);
    if (String(Object.keys(outcome)) === String(Object.keys(request))) return outcome;
  } catch {
    // Reported below.
  }
  throw unreadable();
}
