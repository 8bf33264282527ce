// Validates the user's declaration.
import { isObject } from './values.mjs';

/**
 * Calls are named by their path in `calls`, such as 'charge' or 'payments.charge'.
 * @typedef {object} Options
 * @property {unknown[] | (() => unknown[])} [args] The function's arguments, or a function that creates them for each run.
 * @property {unknown} [thisArg] The function's `this`.
 * @property {Record<string, any>} calls The declared functions, or the objects that have them as methods.
 * @property {Record<string, string | null>} steps Each step's compensation, or null if nothing undoes it.
 * @property {string[]} [noEffect] Queries and notifications.
 * @property {string[]} [handovers] Calls that alert a person.
 * @property {Record<string, unknown>} [results] A value, a function of the call's arguments, or `oneOf(a, b)`.
 * @property {Record<string, unknown[]>} [refusals] Error classes, errors or `returns(value)`, after which nothing has happened.
 * @property {Record<string, unknown[]>} [errors] Error classes or errors that replace the generic error and timeout.
 * @property {(result: any) => unknown} [succeeded] Tests the function's result. By default, any result is a success.
 * @property {string[]} [optional] Steps without which the saga may succeed.
 * @property {Record<string, string>} [fallbacks] The step that may take the place of another.
 * @property {string[]} [idempotent] Calls whose repetition has no further effect.
 * @property {string[]} [synchronous] Calls in an async saga that do not return a promise.
 */

/** @typedef {{ name: string, kind: string, create: () => unknown }} Failure */

/**
 * @typedef {object} Declared
 * @property {string} name
 * @property {string} role
 * @property {Function} real
 * @property {any} owner The object that has the function as a method, if any.
 * @property {string} key
 * @property {unknown[]} [results]
 * @property {Failure[]} failures
 * @property {string} [undoes]
 * @property {boolean} [synchronous]
 * @property {Record<string, unknown>} fields Further fields of the recording.
 */

/** @typedef {ReturnType<typeof declare>} Declaration */

const LISTS = ['noEffect', 'handovers', 'optional', 'idempotent', 'synchronous'];
const TABLES = ['calls', 'steps', 'results', 'refusals', 'errors', 'fallbacks'];
const OPTIONS = ['args', 'thisArg', 'succeeded', ...TABLES, ...LISTS];

export class DeclarationError extends Error {}

class OneOf {
  /** @param {unknown[]} values */
  constructor(values) {
    this.values = values;
  }
}

class Returns {
  /** @param {unknown} value */
  constructor(value) {
    this.value = value;
  }
}

/** Declares several results of a call. A run without faults gets the first. @param {unknown[]} values */
export const oneOf = (...values) => new OneOf(values);

/** Declares a refusal that a call reports by its result. @param {unknown} value */
export const returns = (value) => new Returns(value);

/** @param {unknown} condition @param {string} message @returns {asserts condition} */
export function ensure(condition, message) {
  if (!condition) throw new DeclarationError(message);
}

/** @param {string} call @param {any} given @param {boolean} isRefusal @returns {Failure} */
function failure(call, given, isRefusal) {
  if (isRefusal && given instanceof Returns) return { name: 'Refused', kind: 'negative', create: () => given.value };
  const isClass = given === Error || given?.prototype instanceof Error;
  ensure(isClass || given instanceof Error, `a failure of \`${call}\` is not an error; give an error class, an error or, for a refusal, returns(value)`);
  const name = (isClass || given.name !== 'Error' ? given.name : given.constructor.name) || 'Error';
  const create = () => {
    try {
      return isClass ? new given(`${call} failed`) : given;
    } catch {
      return Reflect.construct(Error, [`${call} failed`], given);
    }
  };
  return { name, kind: isRefusal ? 'refusal' : /timeout/i.test(name) ? 'timeout' : 'error', create };
}

class TimeoutError extends Error {
  name = 'TimeoutError';
}

/** @param {Options} options @param {unknown} name @param {string} role @returns {Declared} */
function resolve(options, name, role) {
  ensure(typeof name === 'string', `a call is declared by its name in \`calls\`; write '${/** @type {any} */ (name)?.name ?? 'charge'}' in quotes`);
  const path = name.split('.');
  const key = String(path.pop());
  const holder = path.reduce((object, part) => object?.[part], options.calls);
  ensure(typeof holder?.[key] === 'function', `\`${name}\` is not a function in \`calls\`; check its spelling, or add \`${path[0] ?? key}\` there`);
  const own = (/** @type {Record<string, any> | undefined} */ table) => (table && Object.hasOwn(table, name) ? table[name] : undefined);
  const [errors, refusals] = [own(options.errors) ?? [Error, TimeoutError], own(options.refusals) ?? []];
  ensure(Array.isArray(errors) && Array.isArray(refusals), `the errors and refusals of \`${name}\` must be arrays`);
  const failures = [...errors.map((it) => failure(name, it, false)), ...refusals.map((it) => failure(name, it, true))];
  const result = own(options.results);
  const results = result instanceof OneOf ? result.values : Object.hasOwn(options.results ?? {}, name) ? [result] : undefined;
  ensure(results?.length !== 0, `oneOf() for \`${name}\` needs at least one result`);
  const fields = {
    compensation: own(options.steps) ?? undefined,
    fallback: own(options.fallbacks),
    optional: options.optional?.includes(name),
    idempotent: options.idempotent?.includes(name) || undefined,
    service: path.length > 1 ? path[0] : undefined,
  };
  const synchronous = options.synchronous?.includes(name);
  return { name, role, real: holder[key], owner: path.length > 0 ? holder : undefined, key, results, failures, synchronous, fields };
}

/** @param {any} options */
function checkShapes(options) {
  ensure(options?.calls && options.steps, "the declaration needs `calls` and `steps`, as in { calls: { charge, refund }, steps: { charge: 'refund' } }");
  for (const [key, value] of Object.entries(options)) {
    ensure(OPTIONS.includes(key), `\`${key}\` is not an option; the options are ${OPTIONS.join(', ')}`);
    ensure(!LISTS.includes(key) || Array.isArray(value), `\`${key}\` must be an array of names`);
    ensure(!TABLES.includes(key) || (isObject(value) && !Array.isArray(value) && !(value instanceof Map)), `\`${key}\` must be an object whose keys are names`);
    ensure(key !== 'args' || Array.isArray(value) || typeof value === 'function', '`args` must be an array, or a function that returns one');
    ensure(key !== 'succeeded' || typeof value === 'function', '`succeeded` must be a function of the result');
  }
  ensure(Object.keys(options.steps).length > 0, '`steps` is empty; declare at least one step');
}

/** @param {Function} saga @param {Options} options */
export function declare(saga, options) {
  ensure(typeof saga === 'function', 'the first argument of Saga must be the function to check, not its result');
  checkShapes(options);
  /** @type {Map<string, Declared>} */
  const calls = new Map();
  /** @param {unknown} name @param {string} role */
  const add = (name, role) => {
    const call = resolve(options, name, role);
    const twin = [...calls.values()].find((it) => it.real === call.real && it.owner === call.owner && (!it.owner || it.key === call.key));
    ensure(!twin, `\`${call.name}\` is declared twice; a call has one role, and a compensation undoes one step`);
    ensure(call.real !== saga, `\`${call.name}\` is the saga itself; declare the calls that it makes`);
    calls.set(call.name, call);
    return call;
  };
  for (const [step, compensation] of Object.entries(options.steps)) {
    add(step, 'step');
    if (compensation !== null) add(compensation, 'compensation').undoes = step;
  }
  for (const name of options.noEffect ?? []) add(name, 'no-effect');
  for (const name of options.handovers ?? []) add(name, 'handover');
  const { results, refusals, errors, idempotent = [], synchronous = [], optional = [], fallbacks = {} } = options;
  for (const name of [...Object.keys({ ...results, ...refusals, ...errors }), ...idempotent, ...synchronous]) {
    ensure(calls.has(name), `\`${name}\` has no role; add it to \`steps\`, \`noEffect\` or \`handovers\``);
  }
  for (const name of [...optional, ...Object.entries(fallbacks).flat()]) {
    ensure(calls.get(name)?.role === 'step', `\`${name}\` is in \`optional\` or \`fallbacks\`, so it must be in \`steps\``);
  }
  return { saga, calls, args: options.args ?? [], thisArg: options.thisArg, succeeded: options.succeeded };
}
