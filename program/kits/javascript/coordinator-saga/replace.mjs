// Replaces the declared calls. A method is replaced on its object. A binding in a module cannot be assigned from outside, so the
// modules are loaded again with a wrapper around each declared function.
import { ensure, isSameFunction } from './declaration.mjs';
import { globals } from './values.mjs';

/** @import { Declared } from './declaration.mjs' */

const HOOKS = 'globalThis.coordinatorSagaHooks';
const NAMED = /^(?:async\s+)?function\b\s*([\p{ID_Continue}$]+)\s*\(/u;
const METHOD = /^(?!(?:async\s*)?(?:function\b|\())(?:async\s+)?[\p{ID_Continue}$]+\s*\(/u;

/** @type {Map<Function, (args: unknown[]) => unknown>} */
const replacements = new Map();
const proxies = new WeakSet();
let onRealCall = () => {};

globals.coordinatorSagaHooks = {
  /** @param {Function} wrapper @param {Function} real @param {unknown} self @param {unknown[]} args */
  call(wrapper, real, self, args) {
    const replacement = replacements.get(wrapper);
    return replacement ? replacement(args) : Reflect.apply(real, self, args);
  },
  /** @param {Function} real */
  wrap(real) {
    /** @type {Function} */
    const proxy = new Proxy(real, { apply: (_, self, args) => this.call(proxy, real, self, args) });
    proxies.add(proxy);
    return proxy;
  },
  guard: () => onRealCall(),
};

/** Returns a function's text with a wrapper, on the same lines. @param {string} text */
function wrapped(text) {
  const name = NAMED.exec(text)?.[1];
  // This form is valid both as a declaration and as an expression.
  if (name) return `function ${name}(...args) { return ${HOOKS}.call(${name}, ${text}, this, args); }`;
  return METHOD.test(text)
    ? text.replace(/\)\s*\{/, (start) => `${start} ${HOOKS}.guard();`)
    : `${HOOKS}.wrap(${text})`;
}

/**
 * Wraps the functions with the given texts in a module's source.
 * @param {string} source
 * @param {string[]} texts
 * @param {(end: number, growth: number) => void} [onWrap] Receives the offset at which a function ends, and the growth of its last line.
 */
export function instrument(source, texts, onWrap) {
  const patterns = texts
    .filter((text) => source.includes(text))
    .map((text) => {
      const literal = text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
      // The text must not be a part of a longer function, such as `x => x` in `async x => x + 1`.
      const end = text.endsWith('}') ? '' : String.raw`(?=\s*(?:[;,)}\]]|$|/[/*])|[ \t\r]*\n\s*[\w$])`;
      return String.raw`(?<![\w$.'"]|\basync\s+)${literal}${end}`;
    });
  if (patterns.length === 0) return source;
  return source.replace(new RegExp(patterns.join('|'), 'g'), (text, offset) => {
    const [before, after] = [text, wrapped(text)].map((it) => it.length - it.lastIndexOf('\n'));
    onWrap?.(offset + text.length, after - before);
    return wrapped(text);
  });
}

/** @param {Function} value */
export const isWrapper = (value) =>
  proxies.has(value) || String(value).includes(`(...args) { return ${HOOKS}.call(${value.name}, `);

/** @param {Function} value */
export function isAsync(value) {
  return value.constructor?.name === 'AsyncFunction' || String(value).includes(`${HOOKS}.call(${value.name}, async`);
}

/** Returns whether a call cannot be replaced on its object. @param {Declared} call */
export const needsReload = ({ owner }) => !owner || owner[Symbol.toStringTag] === 'Module' || Object.isFrozen(owner);

/**
 * @param {Declared[]} calls
 * @param {(candidates: Declared[], args: unknown[]) => unknown} handle
 * @param {() => void} onReal Called if a declared method is reached without its object.
 */
export function replaceCalls(calls, handle, onReal) {
  onRealCall = onReal;
  for (const call of calls) {
    const { name, real, owner, key } = call;
    const candidates = calls.filter((other) => isSameFunction(other, call));
    const isShared = calls.some((other) => !candidates.includes(other) && other.real === real);
    if (isWrapper(real) && !isShared) replacements.set(real, (args) => handle(candidates, args));
    const value = (/** @type {unknown[]} */ ...args) => handle(candidates, args);
    const isPatched =
      !needsReload(call) && Reflect.defineProperty(owner, key, { value, writable: true }) && owner[key] === value;
    const remedy = `name it through its object, as in 'client.${key}', or call it from a function of your own and declare that`;
    ensure(
      isPatched || replacements.has(real),
      `\`${name}\` cannot be replaced, because it is a method, bound, frozen or part of a package; ${remedy}`,
    );
  }
}
