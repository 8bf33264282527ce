// The isolated worker, which holds the user's program, its kit and the search. `engine.js` calls its methods.
//
// The search calls the program synchronously, which is why both are in one worker.
import init, { Run, kit } from 'coordinator-runner';
import { Failure } from './failure.js';
import { restrictGlobals } from './globals.js';
import { isIsolated } from './isolation.js';
import { javascriptHost } from './javascript.js';
import { flush, resetOutput } from './output.js';
import { pythonHost } from './python.js';

/** @import { Host, Limits, Respond, SagaJob, Setup } from './types.d.ts' */

/** How long the search runs between reports of progress. */
const SLICE_MS = 100;
const HOSTS = { python: pythonHost, javascript: javascriptHost };

// A program may replace `performance.now` or `JSON`.
const now = performance.now.bind(performance);
const { parse } = JSON;

/** @type {{ language: string, host: Host, memory: WebAssembly.Memory }} */
let engine;
/** @type {Respond | undefined} */
let respond;
/** @type {Run | undefined} */
let run;
/** @type {unknown} The exception of the latest request. The search knows only that the request failed. */
let requestError;

/**
 * Passes a request to the program. The page is told first, because a worker in an endless loop can tell it nothing.
 * @param {string} request
 */
function ask(request) {
  port.postMessage(request);
  try {
    return /** @type {Respond} */ (respond)(request);
  } catch (error) {
    requestError = error;
    throw error;
  } finally {
    flush();
  }
}

/**
 * Like `ask`, but then tells the page that the time belongs to the search again.
 * @param {string} request
 */
function askForSearch(request) {
  const reply = ask(request);
  port.postMessage('');
  return reply;
}

/**
 * Calls the search, and converts its errors.
 * @template T
 * @param {(run: Run) => T} action
 */
function searching(action) {
  try {
    const result = action(/** @type {Run} */ (run));
    if (!requestError) return result;
  } catch (error) {
    if (!requestError) throw typeof error === 'string' ? new Failure('error', error) : error;
  }
  throw requestError;
}

const methods = {
  /** @param {Setup} setup */
  async start(setup) {
    if (!(await isIsolated())) {
      const problem = 'This browser cannot isolate a program from the network and your saved work, so it was not run.';
      throw new Failure('error', `${problem} Update the browser, or use the command line.`);
    }
    restrictGlobals();

    const { language } = setup;
    const { memory } = await init({ module_or_path: setup.search });
    engine = { language, host: await HOSTS[language](kit(language), setup), memory };
  },

  /** @param {{ source: string, limits: Limits }} program */
  async load({ source, limits }) {
    resetOutput();
    respond = await engine.host.load(source, limits);
    if (!respond) throw new Failure('error', 'The program did not call `serve`. Call it at the end of the file.');
  },

  /** @param {{ name: string, source: string, request: string }} job */
  begin({ name, source, request }) {
    searching(() => (run = new Run(askForSearch, name, engine.language, source, request)));
  },

  /** Returns the progress after a slice of the search, or null once it has finished. A slice ends when marking begins. */
  advance() {
    const deadline = now() + SLICE_MS;
    const wasMarking = searching((run) => run.isMarking());
    for (;;) {
      const progress = searching((run) => run.advance());
      if (progress === undefined) return null;
      const isMarking = searching((run) => run.isMarking());
      if (now() >= deadline || isMarking !== wasMarking) return { ...parse(progress), isMarking };
    }
  },

  questions: () => searching((run) => run.questions()),

  /** @param {string[]} questions */
  answer: (questions) => questions.map((question) => ask(question)),

  /** @param {string[]} replies */
  finish: (replies) => searching((run) => run.finish(replies)),

  /** @param {SagaJob} job */
  async record(job) {
    resetOutput();
    const output = await engine.host.record(job);
    if (output !== undefined) return output;
    const call = engine.language === 'python' ? 'saga.record()' : 'await saga.record();';
    throw new Failure(
      'error',
      `The code did not record a saga. If yours is called \`saga\`, add \`${call}\` at the end of the file.`,
    );
  },

  /** Forgets the program, and returns the size of the engine's memory. */
  release() {
    run?.free();
    run = respond = requestError = undefined;
    return engine.memory.buffer.byteLength + engine.host.memoryBytes();
  },
};

/** @param {MessageEvent<{ method: keyof typeof methods, argument: any }>} event */
async function receive({ data: { method, argument } }) {
  let reply;
  try {
    reply = { kind: 'result', value: await methods[method](argument) };
  } catch (error) {
    const message =
      method === 'start'
        ? `The runner could not start (${String(error).slice(0, 200)}). Reload the page, or update the browser.`
        : `The runner crashed (${String(error).slice(0, 200)}). Look for endless recursion, or try a smaller search.`;
    reply = error instanceof Failure ? error.report : { kind: 'crash', message };
  }
  flush();
  port.postMessage(reply);
}

port.onmessage = receive;
// An exception in one of the program's timers or promises is not a failure of the worker.
addEventListener('error', (event) => event.preventDefault());
addEventListener('unhandledrejection', (event) => event.preventDefault());
