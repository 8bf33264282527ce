// Reports the calls that are not declared although they can fail.
import { isAsync, needsReload } from './replace.mjs';
import { globals } from './values.mjs';

/** @import { Recorder } from './recorder.mjs' */

export const REAL_IO =
  'the function starts real I/O; declare the call that does it, in `noEffect` if it changes nothing';
const HARMLESS = /^(constructor|toString|toJSON|valueOf|log|trace|debug|info|warn|error)$/;

/** Lets a handler make each call of a method. @param {any} owner @param {string} key @param {(proceed: () => any, args: any[]) => unknown} handle */
export function intercept(owner, key, handle) {
  if (typeof owner?.[key] !== 'function') return;
  const value = new Proxy(owner[key], {
    apply: (real, self, args) => handle(() => Reflect.apply(real, self, args), args),
  });
  Reflect.defineProperty(owner, key, { value, writable: true, configurable: true });
}

/** Returns the names of the methods that may fail, without those of classes. @param {object | null} object @returns {string[]} */
function methodsOf(object) {
  if (!object || [Object.prototype, Function.prototype, globalThis].includes(object)) return [];
  const own = Object.entries(Object.getOwnPropertyDescriptors(object)).filter(
    ([key, { value }]) => typeof value === 'function' && !(/^[A-Z]/.test(key) && value.prototype),
  );
  return [...new Set([...own.map(([key]) => key), ...methodsOf(Object.getPrototypeOf(object))])].filter(
    (key) => !HARMLESS.test(key),
  );
}

/** @param {Recorder} recorder */
export function watchUndeclared(recorder) {
  const {
    host,
    declaration: { saga, thisArg, calls },
  } = recorder;
  const here = () => recorder.lineIn(new Error().stack);
  const declared = [...calls.values()];
  for (const owner of new Set(declared.filter((it) => !needsReload(it)).map((it) => it.owner))) {
    const methods = methodsOf(owner).filter((key) => !declared.some((it) => it.owner === owner && it.key === key));
    const isHome = owner === thisArg || methods.some((key) => owner[key] === saga || saga.name === `bound ${key}`);
    for (const key of methods) {
      const text = String(owner[key]).replace(/^[^(]*/, '');
      // A method that makes a declared call is a part of the saga, and so are the helpers in the saga's own class.
      const isPart =
        declared.some((it) => text.includes(`.${it.key}(`)) ||
        (isHome && (!isAsync(owner[key]) || /\bawait\b/.test(text)));
      if (isPart) continue;
      intercept(owner, key, (proceed) => {
        if (host.isInExecution())
          recorder.problem(
            here(),
            `\`${key}\` is a method of a declared object, but has no role, so it never fails; add it to \`steps\` or \`noEffect\``,
          );
        return proceed();
      });
    }
  }
  const stop = () => {
    recorder.running()?.unsupported(here(), REAL_IO);
    return new Promise(() => {});
  };
  const isDeclared = declared.some(({ owner, key }) => owner === globals && key === 'fetch');
  if (!isDeclared && /\[native code]|undici|fetchImpl/i.test(globals.fetch))
    intercept(globals, 'fetch', (proceed) => (host.isInExecution() ? stop() : proceed()));
  for (const key of ['XMLHttpRequest', 'WebSocket', 'EventSource', 'Worker'])
    if (globals[key]) globals[key] = new Proxy(globals[key], { construct: stop });
}
