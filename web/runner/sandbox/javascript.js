// Runs a JavaScript program as a module of the browser's own engine.
import { captureConsole } from './console.js';
import { Failure } from './failure.js';
import { moduleUrl } from './modules.js';

/** @import { Host, Respond } from './types.d.ts' */

const MAIN = 'main.mjs';
const KIT = 'coordinator.mjs';
const SAGA_KIT = 'coordinator-saga.mjs';
/** The start of an import, and its specifier. */
const IMPORT = /(\bfrom\s*|\bimport\s*(?:\(\s*)?)(['"])([^'"\n]+)\2/g;

/** The file name of each module's URL. */
const names = /** @type {Map<string, string>} */ (new Map());

/**
 * Returns the URL of a module that stack traces call `name`.
 * @param {string} name
 * @param {string} source
 */
function namedModule(name, source) {
  const url = moduleUrl(`${source}\n//# sourceURL=${name}`);
  names.set(url, name);
  return url;
}

/**
 * Replaces the URLs of modules with their file names.
 * @param {string} text
 * @param {string} [kit] The name of the kit that the program imports.
 */
function withNames(text, kit = KIT) {
  for (const [url, name] of names) text = text.replaceAll(url, name);
  // Some messages hold only the start of a URL.
  return text.replace(/data:text\/javascript;base64,[\w+/=]*/g, kit);
}

/**
 * Puts file names into the stack of every error that is created or tested with `instanceof`. The kit finds lines by
 * those names, and WebKit ignores `sourceURL`.
 */
function nameStackFrames() {
  /** @param {any} error */
  const rename = (error) => {
    if (typeof error?.stack === 'string') Reflect.set(error, 'stack', withNames(error.stack));
    return error;
  };
  Object.defineProperty(Error, Symbol.hasInstance, {
    /** @param {unknown} value */
    value(value) {
      return Function.prototype[Symbol.hasInstance].call(this, rename(value));
    },
  });
  globalThis.Error = new Proxy(Error, { construct: (...call) => rename(Reflect.construct(...call)) });
}

/**
 * Returns the line of the program at which an error was thrown. Each engine exposes that of a syntax error differently.
 * @param {any} error
 * @returns {number | undefined}
 */
function lineOf(error) {
  const inStack = /\bmain\.mjs:(\d+)/.exec(withNames(String(error?.stack)))?.[1];
  if (inStack) return Number(inStack);
  if (!(error instanceof SyntaxError)) return undefined;
  let line = Reflect.get(error, 'lineNumber') ?? Reflect.get(error, 'line');
  if (line === undefined) {
    /** @param {ErrorEvent} event */
    const locate = ({ filename, lineno }) => {
      // The parser may have stopped before the `sourceURL`.
      if (filename === MAIN || filename.startsWith('data:text/javascript;base64,')) line = lineno;
    };
    addEventListener('error', locate, { once: true });
    reportError(error);
  }
  return line;
}

/**
 * Explains an exception of the program.
 * @param {unknown} error
 * @param {string} source
 * @param {string} kit The name of the kit.
 */
function describe(error, source, kit) {
  const line = lineOf(error);
  const foreign = [...source.matchAll(IMPORT)].find(
    (match) => match[3] !== `./${kit}` && isStatement(source, match.index),
  );
  if (!line && foreign && error instanceof TypeError) {
    const message = `Cannot import '${foreign[3]}'. In the browser, import only './${kit}'.`;
    return new Failure('error', message, source.slice(0, foreign.index).split('\n').length);
  }
  // An error in a file that ends too early is reported in the line that `namedModule` appends.
  return new Failure(
    'error',
    withNames(String(error), kit),
    line && Math.min(line, source.trimEnd().split('\n').length),
  );
}

/**
 * Returns whether a match of `IMPORT` is code rather than a comment.
 * @param {string} source
 * @param {number} offset
 */
const isStatement = (source, offset) =>
  !/\/\/|\/\*|^\s*\*/.test(source.slice(source.lastIndexOf('\n', offset) + 1, offset));

/**
 * Runs the top level of a program.
 * @param {string} source
 * @param {string} kit The name of the kit.
 * @param {string} kitUrl
 */
async function importMain(source, kit, kitUrl) {
  // A data: module cannot resolve a relative URL. The replacement keeps every line number.
  const linked = source.replace(IMPORT, (all, start, _, path) => (path === `./${kit}` ? `${start}'${kitUrl}'` : all));
  await import(namedModule(MAIN, linked)).catch((error) => Promise.reject(describe(error, source, kit)));
}

/** @type {Host['record']} */
async function record({ source: written, kit, bounds, parser = '' }) {
  const { parse, withoutTypes } = await import(namedModule('typescript.js', parser));
  const source = withoutTypes(written);
  let hasStarted = false;
  const kitUrl = namedModule(SAGA_KIT, kit);
  /** @param {string} text */
  const load = (text) => importMain(text, SAGA_KIT, kitUrl);
  const started = () => void (hasStarted = true);
  // The program may be in an endless loop when the kit prints, so the result cannot wait for a promise.
  const print = (/** @type {string} */ value) => port.postMessage({ kind: 'result', value });
  Reflect.set(globalThis, 'coordinatorSagaHost', { source, written, parse, ...bounds, load, started, print });
  await load(source);
  return hasStarted ? new Promise(() => {}) : undefined;
}

/**
 * Returns a host for one program. Modules cannot be unloaded, so the next program needs a new worker.
 * @param {string} kit
 * @returns {Promise<Host>}
 */
export async function javascriptHost(kit) {
  /** @type {Respond | undefined} */
  let respond;
  Reflect.set(globalThis, 'coordinatorHost', (/** @type {Respond} */ given) => void (respond = given));
  // As in Node.js. The kit reads a stack for every effect.
  Reflect.set(Error, 'stackTraceLimit', 10);
  const probe = await import(moduleUrl(`export default new Error().stack;\n//# sourceURL=${MAIN}`));
  if (!probe.default.includes(MAIN)) nameStackFrames();
  captureConsole();
  const kitUrl = namedModule(KIT, kit);
  await import(kitUrl);

  return {
    async load(source) {
      Reflect.set(globalThis, 'coordinatorSource', source);
      await importMain(source, KIT, kitUrl);
      const served = respond;
      if (!served) return undefined;
      return (request) => {
        try {
          return served(request);
        } catch (error) {
          throw describe(error, source, KIT);
        }
      };
    },
    record,
    memoryBytes: () => 0,
  };
}
