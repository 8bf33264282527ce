// Connects the kit to the page's sandbox, where the user's program is one module.
import { instrument } from './replace.mjs';
import { globals } from './values.mjs';

/** @import { Recorder } from './recorder.mjs' */

/**
 * @typedef {object} Source
 * @property {string} text The file as it is written.
 * @property {string[]} lines Its lines, without the types of TypeScript.
 * @property {string} [problem] Says why the lines still have their types.
 */

/**
 * @typedef {object} Host
 * @property {number} stepFailures
 * @property {number} compensationFailures
 * @property {boolean} alwaysReloads Whether only a reload can guard the declared methods.
 * @property {() => void} started
 * @property {(texts: string[]) => Promise<unknown>} reload Loads the program again, with these functions wrapped.
 * @property {(replacePromises: (promises: any, crypto: any) => void) => void} timersChanged
 * @property {(recorder: Recorder, real: Function[]) => void} isolate Discards output, and reports crashes and real calls.
 * @property {(action: () => void) => void} enter Runs the user's code.
 * @property {() => boolean} isInExecution
 * @property {() => Promise<unknown>} settle Waits until no microtask remains and unhandled rejections have been reported.
 * @property {() => boolean} isIdle Returns whether it is certain that no real I/O is in progress.
 * @property {(url: string) => string} fileOf
 * @property {(saga: Function) => Source & { file: string, line: number }} locate
 * @property {() => Map<string, Source>} sources Returns each of the user's files.
 * @property {() => { lines: number[], exits: { line: number, test: string }[] }} [unreached] Returns the lines of the located function that have not run since the last call, and each such `if` branch that acts.
 * @property {(stack: unknown, options: unknown) => { isWanted: boolean, check: (flags: object) => Promise<unknown> }} [checker]
 * @property {(recording: object) => void} print
 */

const FILE = 'main.mjs';

/** @param {any} page @returns {Host} */
export function browserHost(page) {
  let source = String(page.source);
  const read = () => ({ text: source, lines: source.split('\n') });
  /** @type {Recorder | undefined} */
  let recorder;
  /** @type {((value?: unknown) => void)[]} */
  const waiting = [];
  const { port1, port2 } = new globals.MessageChannel();
  const marker = Symbol('settled');
  // Rejections are reported in order, so the marker's event follows those of the user's promises.
  port1.onmessage = () => void Promise.reject(marker);
  globals.addEventListener('unhandledrejection', (/** @type {any} */ event) => {
    event.preventDefault();
    if (event.reason === marker) waiting.shift()?.();
    else recorder?.running()?.crash(event.reason);
  });
  globals.addEventListener('error', (/** @type {any} */ event) => recorder?.running()?.crash(event.error));
  return {
    stepFailures: page.stepFailures,
    compensationFailures: page.compensationFailures,
    alwaysReloads: true,
    started: () => page.started?.(),
    // The comment gives the module a new URL even if nothing in it is wrapped.
    reload: (texts) => page.load((source = `${instrument(source, texts)}\n// Second load`)),
    timersChanged() {},
    isolate(given) {
      recorder = given;
      for (const key of Object.keys(globals.console)) globals.console[key] = () => {};
    },
    enter: (action) => action(),
    isInExecution: () => true,
    settle: () => new Promise((resolve) => port2.postMessage(waiting.push(resolve))),
    isIdle: () => false,
    fileOf: (url) => (url === FILE || url.endsWith(`/${FILE}`) ? FILE : ''),
    locate(saga) {
      const offset = source.indexOf(String(saga));
      return {
        file: FILE,
        line: offset < 0 ? 0 : source.slice(0, offset).split('\n').length,
        ...read(),
      };
    },
    sources: () => new Map([[FILE, read()]]),
    print(recording) {
      recorder = undefined;
      page.print(JSON.stringify(recording));
    },
  };
}
