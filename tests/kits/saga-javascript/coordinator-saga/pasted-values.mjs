// The stand-ins of one run of pasted code, and the operators that the prepared source applies to them.
import { digest, isObject, partsOf } from './values.mjs';

/**
 * @typedef {{ id: number, name: string, line: number, end: number, parameters: (string | null)[], wrappers: { name: string, line: number, isPasted: boolean }[], factory?: number, key?: string, constructs?: (string | null)[], isAsync?: boolean, isHidden?: boolean }} Entry A function that can be checked.
 * @typedef {{ functions: Entry[], sites: [number, string, string, number, boolean?, boolean?][], branches: { line: number, owner: number, givesUp: boolean, guarded?: number }[], lines: number[], returns: number[], fields: string[], loops: number[][], decorators: { name: string, line: number, end: number }[], separatesCommits?: boolean, separatesSelects?: boolean }} Outline
 * @typedef {{ id: string, text: string, isError?: boolean, refusal?: string, faults?: number, origin?: { name: string, line: number } }} Outcome How the call with this id ended.
 * @typedef {{ topic: string, line: number, outcome?: Outcome, asksIfReturned?: boolean, isNegated?: boolean }} Question Its topic is the same in every run.
 *
 * @typedef {object} Unknown What a stand-in stands for.
 * @property {string} text Its path, which the recording receives in its place.
 * @property {string} key Identifies it within a run. Only its numbers after `#` differ between runs.
 * @property {string[]} from The calls from whose results it is derived.
 * @property {Map<string, any>} fields The fields that the code has set.
 * @property {Outcome} [outcome] The result or error of which it is a part.
 * @property {string} [path] Its name, if no call has produced it.
 * @property {string} [made] The class of which it is an instance, or a part of one.
 * @property {any} [owner] The stand-in whose field it is.
 * @property {unknown[]} [carried] The arguments of the earlier calls in its chain.
 * @property {boolean} [isPure] Whether its methods only compute.
 * @property {boolean} [isInTransaction]
 * @property {() => any} [force] Makes the choice that was postponed until the value matters.
 */

/** @type {WeakMap<object, Unknown>} */
export const unknowns = new WeakMap();
/** A stand-in that is put into a string leaves its text between these marks. */
export const MARKED = /‹([^‹›]*)›/g;
const MAX_TEXT = 400;
const MAX_DESTRUCTURED = 8;
/** @type {Record<string, Function>} */
const operators = {};

/** @param {any} value */
export const isUnknown = (value) => unknowns.has(value) || Number.isNaN(value) || (typeof value === 'string' && value.includes('‹'));
/** Returns whether two values are the same part of a list's items or a call's results, which are taken to differ. @param {unknown[]} values */
export const areSiblings = (...values) => values.every(isUnknown) && new Set(values.map((it) => String(plain(it)).replace(/[-#[]\d+/g, ''))).size === 1;
/** @param {string} expression @param {unknown} a @param {unknown} [b] */
const compute = (expression, a, b) => (operators[expression] ??= new Function('a', 'b', `return ${expression}`))(a, b);
/** @param {string} text */
const shortened = (text) => (text.length > MAX_TEXT ? `${text.slice(0, MAX_TEXT / 2)} ${digest(text)}` : text);

/** Returns a value with texts in place of its stand-ins. @param {any} value @returns {any} */
export function plain(value, depth = 5) {
  const unknown = unknowns.get(value);
  if (unknown) return unknown.text;
  if (typeof value === 'string') return value.replace(MARKED, '$1');
  if (!isObject(value) || value instanceof Date) return typeof value === 'function' ? 'function' : value;
  if (depth === 0 || value instanceof Error) return 'object';
  if (Array.isArray(value) || value instanceof Set || value instanceof Map) return [...value].map((it) => plain(it, depth - 1));
  const isSpread = (/** @type {string} */ key) => key !== '...' && Object.hasOwn(value, '...') && unknowns.get(value[key])?.owner === value['...'];
  return Object.fromEntries(Object.keys(value).filter((key) => !isSpread(key)).map((key) => [key, plain(value[key], depth - 1)]));
}

export class Values {
  line = 0;
  serial = 0;
  /** @type {unknown} The left operand of the latest `decides`. */
  held;
  /** @type {Map<string, any>} The answers so far. Under the key of a stand-in itself is its value. */
  facts = new Map();
  /** @type {Map<string, any>} */
  #byKey = new Map();
  /** @type {Map<string, Unknown>} */
  #byText = new Map();
  #isNegated = false;

  /** @param {Outline} outline @param {import('./pasted-run.mjs').World} world */
  constructor(outline, world) {
    this.outline = outline;
    this.world = world;
  }

  /** @param {string} text @param {Partial<Unknown>} [details] @returns {any} */
  standIn(text, details) {
    const it = { from: [], fields: new Map(), ...details, text: shortened(text), key: shortened(details?.key ?? text) };
    if (this.#byKey.has(it.key)) return this.#byKey.get(it.key);
    /** @type {any} A bound function can be called and constructed, and has no fixed property. */
    const proxy = new Proxy(function () {}.bind(null), {
      get: (_, key) => this.#field(proxy, it, key),
      set: (_, key, value, receiver) => Boolean(receiver === proxy ? it.fields.set(String(key), value) : Reflect.set({}, key, value, receiver)),
      apply: (_, self, args) => /** @type {any} */ (this).invoke([this.line, it.path ?? 'call', 'used', 0], proxy, self, args),
      construct: (_, args, target) => (target === proxy ? this.fresh(`new ${it.text}`, args, { made: it.text, outcome: undefined, isPure: it.isPure }) : Object.create(target.prototype)),
      // A copy needs every field that the source reads anywhere.
      ownKeys: () => [...new Set(['...', ...this.outline.fields, ...it.fields.keys()])],
      getOwnPropertyDescriptor: () => ({ configurable: true, enumerable: true, writable: true }),
    });
    unknowns.set(proxy, it);
    this.#byKey.set(it.key, proxy);
    this.#byText.set(it.text, it);
    return proxy;
  }

  /** @param {any} owner @param {Unknown} it @param {string | symbol} key */
  #field(owner, { text, key: parent, from, fields, outcome, path, made, carried, isPure, isInTransaction }, key) {
    if (key === Symbol.toPrimitive || key === 'toJSON') return () => `‹${text}›`;
    if (key === Symbol.iterator) return () => Array.from({ length: MAX_DESTRUCTURED }, (_, index) => owner[index]).values();
    if (key === 'then' || typeof key === 'symbol') return undefined;
    if (key === '...' || (key === 'prototype' && path === 'this')) return owner;
    if (fields.has(key)) return fields.get(key);
    const isIndex = /^\d+$|‹/.test(key);
    const details = { owner, from, outcome, made, carried, isPure, isInTransaction, path: path && !isIndex ? `${path}.${key}` : undefined };
    return this.standIn(isIndex ? `${text}[${plain(key)}]` : `${text}.${key}`, { ...details, key: `${parent}${isIndex ? '#' : '.'}${key}` });
  }

  /** @param {string} name */
  name(name) {
    return this.standIn(name, { path: name, isPure: /^(console|Date|performance|Buffer|Intl|URL|URLSearchParams|AbortSignal|AbortController)$/.test(name) });
  }

  /** Returns what is unknown in values. @param {unknown[]} values @returns {Unknown[]} */
  within(values) {
    return partsOf(values).flatMap((/** @type {any} */ part) => unknowns.get(part) ?? (typeof part === 'string' ? [...part.matchAll(MARKED)].flatMap(([, text]) => this.#byText.get(text) ?? []) : []));
  }

  /** Returns the stand-in for a computation, which is the same for equal operands. @param {string} name @param {any[]} operands @param {Partial<Unknown>} [details] */
  derived(name, operands, details) {
    const parts = this.within(operands);
    const texts = operands.map((it) => partsOf([plain(it)]).filter((part) => !isObject(part)).map(String).join(' '));
    const key = `${name}(${operands.map((it, index) => unknowns.get(it)?.key ?? texts[index])})`;
    return this.standIn(details?.text ?? `${name}(${texts.join(', ')})`, { key, from: [...new Set(parts.flatMap((it) => it.from))], outcome: parts.find((it) => it.outcome)?.outcome, ...details });
  }

  /** Returns a stand-in that differs from all earlier ones. @param {string} name @param {any[]} operands @param {Partial<Unknown>} [details] */
  fresh(name, operands, details) {
    const count = (this.facts.get(`${name} made`) ?? 0) + 1;
    this.facts.set(`${name} made`, count);
    return this.derived(`${name}#${count}`, operands, details);
  }

  /** @param {string} name @param {any[]} operands @param {() => any} force @param {string} [text] */
  #lazy(name, operands, force, text) {
    return this.derived(name, operands, { force, text, key: `lazy#${(this.serial += 1)}` });
  }

  /** Returns a value as far as this run has decided it. @param {any} value @returns {any} */
  known(value) {
    const it = unknowns.get(value);
    if (!it) return isUnknown(value) ? (typeof value === 'string' ? this.derived('text', [value]) : this.fresh('number', [])) : value;
    return it.force ? this.known(it.force()) : this.facts.has(it.key) ? this.facts.get(it.key) : value;
  }

  /** @param {Unknown} it @param {string} about @param {any[]} answers */
  #ask({ key, outcome, text }, about, answers) {
    const fact = key + about;
    const asksIfReturned = outcome && /^ (is true|is set)$/.test(about) && text.startsWith(outcome.text) && /^((\.\w+)*\.(_?id|\w+(Id|ID|_id)))?$/.test(text.slice(outcome.text.length));
    if (!this.facts.has(fact)) this.facts.set(fact, this.world.choose({ topic: fact.replace(/#\d+/g, ''), line: this.line, outcome, asksIfReturned, isNegated: this.#isNegated }, answers));
    return this.facts.get(fact);
  }

  /** Negates a test, and marks its questions as the opposite of what the source asks. @param {() => boolean} test */
  #not(test) {
    this.#isNegated = !this.#isNegated;
    const outcome = test();
    this.#isNegated = !this.#isNegated;
    return !outcome;
  }

  /** @param {Unknown} it */
  #isObject = (it) => !it.owner && Boolean(it.made || (it.outcome?.isError && it.text === it.outcome.text));

  /** @param {any} given @returns {boolean} */
  test(given, line = this.line) {
    this.line = line;
    if (typeof given === 'string' && given.replace(MARKED, '')) return true;
    const value = this.known(given);
    const it = unknowns.get(value);
    if (value == null) this.world.unset?.(line);
    if (!it) return Boolean(value);
    return this.#isObject(it) || (this.facts.get(`${it.key} is set`) !== false && this.#ask(it, ' is true', [true, false]));
  }

  /** Chooses a number of items or attempts. @param {Unknown} it @returns {number} */
  #count(it) {
    this.world.note('A loop over a stand-in has at most 2 items or attempts');
    const truth = this.facts.get(`${it.key} is true`);
    return truth === false ? 0 : this.#ask(it, '', /(retry|retries|[^n]tries|attempts?)(_?count|_?limit)?$/i.test(it.text) ? [2, 1] : truth ? [1, 2] : [1, 0, 2]);
  }

  /** Returns the items of a loop. @param {any} given @returns {any} */
  items(given) {
    const it = unknowns.get(given);
    if (!it) return given;
    return it.force ? this.items(it.force()) : Array.from({ length: this.#count({ ...it, key: `${it.key}.length` }) }, (_, index) => given[index]);
  }

  keys = (/** @type {any} */ value) => (unknowns.has(value) ? Object.fromEntries(this.items(value).map((/** @type {any} */ it) => [it, it])) : value);
  /** Decides whether the value before a `?.` is missing. */
  present = (/** @type {unknown} */ value) => (this.test(this.op(value, '==', null)) ? undefined : value);
  same = (/** @type {unknown} */ value) => value;

  /** Returns the key of an object that an unknown key selects. @param {any} object @param {any} key */
  keyIn(object, key) {
    if (!isUnknown(key) || !isObject(object) || Object.hasOwn(object, key)) return key;
    return Object.keys(object).find((it) => !areSiblings(it, key) && this.test(this.op(key, '===', it))) ?? key;
  }

  /** Returns a function that reads a field, so that `?.` can skip it. @param {any} object @param {boolean} [isOptional] */
  indexed(object, isOptional) {
    if (object == null && isOptional) return undefined;
    return (/** @type {any} */ key) => (typeof object === 'string' || unknowns.get(object)?.force ? this.known(object) : object)[this.keyIn(object, key)];
  }

  /** @param {string} operator @param {any} value */
  unary(operator, value) {
    if (value == null) this.world.unset?.(this.line);
    if (!isUnknown(value)) return compute(`${operator} a`, value);
    return operator === '!' ? this.#lazy('not', [value], () => this.#not(() => this.test(value))) : this.derived(operator, [value]);
  }

  /** @param {any} a @param {string} operator @param {any} b @param {boolean} [isBound] Whether it ends a loop. @returns {any} */
  op(a, operator, b, isBound) {
    if (a == null) this.world.unset?.(this.line);
    if (!isUnknown(a) && !isUnknown(b)) return compute(`a ${operator} b`, a, b);
    if (/^([=!]==?|[<>]=?|in|instanceof)$/.test(operator)) return this.#lazy(operator, [a, b], () => this.#compare(a, operator, b, isBound));
    if (operator === '+' && (typeof a === 'string' || typeof b === 'string')) return a + b;
    const it = unknowns.get(a);
    if (operator === '-' && b === 1 && it && (it.key.endsWith('.length') || this.facts.has(it.key))) return this.#count(it) - 1;
    return this.derived(operator, [a, b]);
  }

  /** Returns one side of a comparison, as a number if it counts items or attempts. @param {any} value @param {any} other @param {boolean} [isBound] */
  #operand(value, other, isBound) {
    // A loop has at most two items, but a test for a longer list is still tried both ways.
    if (!isBound && typeof other === 'number' && other > 2 && unknowns.get(value)?.key.endsWith('.length')) return value;
    const known = this.known(value);
    const it = unknowns.get(known);
    if (!it || typeof other !== 'number' || !(isBound || (other < 2 && it.key.endsWith('.length')))) return known;
    return other === 0 && !isBound ? Number(this.test(known)) : this.#count(it);
  }

  /** @param {any} left @param {string} operator @param {any} right @param {boolean} [isBound] @returns {boolean} */
  #compare(left, operator, right, isBound) {
    if (operator[0] === '!') return this.#not(() => this.#compare(left, `=${operator.slice(1)}`, right));
    if (operator === '>=' || operator === '<=') return this.#not(() => this.#compare(left, operator === '>=' ? '<' : '>', right, isBound));
    if (operator === '>') return this.#compare(right, '<', left, isBound);
    if (operator[0] === '=' && right === 0 && unknowns.get(left)?.key.endsWith('.length')) return this.#not(() => this.test(left));
    const [a, b] = [this.#operand(left, right, isBound), this.#operand(right, left, isBound)];
    const [first, second] = [unknowns.get(a), unknowns.get(b)];
    const it = first ?? second;
    if (!it) return compute(`a ${operator} b`, a, b);
    if (operator === 'instanceof') {
      if (!first) return Object.prototype.isPrototypeOf.call(b.prototype, a);
      return (this.#isObject(first) && (b === Error || first.made === plain(b))) || this.#ask(first, ` instanceof ${second?.text ?? b.name}`, [false, true]);
    }
    if (operator[0] !== '=' || (first && second)) return first === second ? operator[0] === '=' : this.test(this.derived(operator.slice(0, 2), [a, b]));
    const other = first ? b : a;
    const truth = this.#isObject(it) || this.facts.get(`${it.key} is true`);
    if (other == null) return !truth && this.#not(() => this.#ask(it, ' is set', [true, false])) && (operator === '==' || this.#ask(it, ' is null', [true, false]) === (other === null));
    const isTrue = () => this.test(first ? a : b);
    if (typeof other === 'boolean') return (other ? isTrue() : this.#not(isTrue)) && (Boolean(it.outcome) || this.#ask(it, ' is a Boolean', [true, false]));
    const isEqual = truth !== !other && this.#ask(it, ` is ${plain(other)}`, [false, true]);
    if (isEqual && !it.key.endsWith('.length')) this.facts.set(it.key, other);
    return isEqual;
  }

  /** Returns whether the left operand is the result of `&&`, `||` or `??`. @param {any} left @param {string} operator */
  decides(left, operator) {
    const isResult = this.test(operator === '??' ? this.op(left, '!=', null) : left) !== (operator === '&&');
    this.held = left;
    return isResult;
  }

  /** Postpones a choice between scalars, which is never made if the value is only passed on. @param {any} test @param {(() => any)[]} sides @param {() => boolean} isFirst @param {string} [text] */
  #postponed(test, sides, isFirst, text) {
    let values;
    try {
      values = isUnknown(test) ? sides.map((side) => side()) : undefined;
    } catch {
      // The test guards a side that cannot be evaluated.
    }
    // Whether a compensation receives an id or the result of its step always matters.
    const matters = (/** @type {any} */ it) => (unknowns.has(it) ? !text && (unknowns.get(it)?.outcome?.isError === false || /\b_?id$/.test(plain(it))) : Object(it) === it);
    if (!values || values.some(matters)) return sides[isFirst() ? 0 : 1]();
    return this.#lazy('either', values, () => values[isFirst() ? 0 : 1], text);
  }

  /** @param {any} left @param {string} operator @param {() => any} right */
  either(left, operator, right) {
    return this.#postponed(left, [() => left, right], () => this.decides(left, operator), operator === '&&' ? undefined : unknowns.get(left)?.text);
  }

  /** @param {any} test @param {(() => any)[]} sides */
  select(test, ...sides) {
    return this.#postponed(test, sides, () => this.test(test));
  }

  /** Runs `if (test) target = value`. @param {any} test @param {() => any} value @param {() => any} target @param {(value: any) => void} set */
  assign(test, value, target, set) {
    if (isUnknown(test) || test) set(this.select(test, value, target));
  }

  /** Decides a test that only adds to a list of validation errors. @param {any} list @param {any} test */
  complains(list, test) {
    if (!isUnknown(test) || !isObject(list) || Object.keys(list).length === 0 || unknowns.get(test)?.outcome) return this.test(test);
    this.world.note('A list of validation errors gets at most one entry');
    return false;
  }
}
