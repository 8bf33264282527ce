// Numbers the requests of one run, and finds the request that a compensation undoes.
import { digest, identifiers, isEmpty, isObject, partsOf } from './values.mjs';

/** @import { Declared } from './declaration.mjs' */

/** @typedef {{ digest: string, args: unknown[], results: unknown[], isMade: boolean }} Request */

const DEPTHS = [0, 1, 2, 3, 4];
/** The names of fields whose values do not identify a request. */
const AMOUNT = /^(amount|total|price|currency|quantity|qty)$/i;

/** @param {Request} request */
const valuesOf = (request) => [...request.args, ...request.results];

/** Returns the requests that are the only one to share some value with the arguments. @param {Request[]} requests @param {unknown[]} args */
function matches(requests, args) {
  // Each depth is compared separately, because an order that every request has also contains every request's item.
  const found = DEPTHS.flatMap((depth) => {
    const values = requests.map((request) => identifiers(valuesOf(request), depth));
    const sharers = [...identifiers(args, depth)].map((value) => requests.filter((_, index) => values[index].has(value)));
    return sharers.filter((sharing) => sharing.length === 1).flat();
  });
  return [...new Set(found)];
}

/** Also recognizes a missing value that was put into a string. @param {unknown} value */
const isMissing = (value) => isEmpty(value) || (typeof value === 'string' && /\b(undefined|null)\b/.test(value));

/** Returns whether a text contains an id as a whole word. A number would match by chance. @param {string} text @param {string} id */
function contains(text, id) {
  const start = text.indexOf(id);
  return start >= 0 && Number.isNaN(Number(id)) && !/[a-z\d]/i.test(text.charAt(start - 1) + text.charAt(start + id.length));
}

/** @param {string} id @param {string[]} ids */
const isAmong = (id, ids) => ids.includes(id) || ids.some((other) => contains(other, id) || contains(id, other));

/** @param {string[]} some @param {string[]} others */
const overlap = (some, others) => some.some((id) => isAmong(id, others));

/** Returns the texts of the scalars in values. @param {unknown[]} values */
const scalarsOf = (values) => [...identifiers(values)].filter((text) => !text.startsWith('{')).map((text) => text.replace(/^"|"$/g, ''));

/** Returns the scalars that occur only in fields such as `amount`. @param {unknown[]} values */
function amountsOf(values) {
  const fields = partsOf(values).filter(isObject).flatMap((part) => Object.entries(part)).filter(([, value]) => !isObject(value));
  const amounts = new Set(fields.filter(([key]) => AMOUNT.test(key)).map(([, value]) => String(value)));
  for (const [key, value] of fields) if (!AMOUNT.test(key)) amounts.delete(String(value));
  return amounts;
}

export class Requests {
  /** @type {Map<string, Request[]>} */
  #byName = new Map();
  /** @type {unknown[]} The function's arguments. */
  inputs = [];

  /** @param {Map<string, Declared>} declared @param {Requests} [baseline] The requests of the run without faults. */
  constructor(declared, baseline) {
    this.declared = declared;
    this.baseline = baseline;
  }

  /** @param {string} name */
  of(name) {
    if (!this.#byName.has(name)) this.#byName.set(name, []);
    return /** @type {Request[]} */ (this.#byName.get(name));
  }

  /** Returns the request with these arguments, and its number. @param {string} name @param {unknown[]} args */
  find(name, args, hash = digest(args)) {
    const requests = this.of(name);
    const instance = requests.findIndex((it) => it.digest === hash) + 1 || requests.push({ digest: hash, args, results: [], isMade: false });
    return { request: requests[instance - 1], instance };
  }

  /**
   * Returns the number of the request that a compensation undoes and how well it identifies it, or nothing if that is ambiguous.
   * @param {string} step
   * @param {unknown[]} args
   */
  undone(step, args) {
    const own = this.of(step);
    // The compensation may be meant for a request that this run has not reached, which must not count for another.
    const unreached = (this.baseline?.of(step) ?? []).filter((it) => !own.some((other) => other.digest === it.digest));
    const known = [...own, ...unreached.map((it) => ({ ...it, results: [] }))];
    const found = known.length > 1 ? matches(known, args) : known;
    if (found.length > 1) return undefined;
    const made = own.filter((it) => it.isMade);
    const request = found[0] ?? (made.length > 1 ? made.findLast((it) => it.results.length === 0 && this.#compare(step, it, args).blind) : (made[0] ?? known[0]));
    if (!request) return known.length === 0 ? { instance: 1, blind: false, lacksId: false, hasResult: false, other: undefined } : undefined;
    return { instance: this.find(step, request.args, request.digest).instance, ...this.#compare(step, request, args) };
  }

  /** @param {string} role */
  #withRole(role) {
    const names = [...this.declared.values()].filter((it) => it.role === role).map(({ name }) => name);
    return names.flatMap((name) => this.of(name).filter((it) => it.isMade).map((request) => ({ name, request })));
  }

  /** Compares the arguments of a compensation with a request of its step. @param {string} step @param {Request} request @param {unknown[]} args */
  #compare(step, request, args) {
    const amounts = amountsOf([...this.inputs, ...request.args]);
    const idsOf = (/** @type {unknown[]} */ values) => scalarsOf(values).filter((id) => !amounts.has(id));
    const [given, sent, returned, inputs] = [args, request.args, request.results, this.inputs].map(idsOf);
    const queried = idsOf(this.#withRole('no-effect').flatMap((it) => it.request.results));
    const hasReturned = request.results.length > 0;
    const lacksId = !hasReturned && !overlap(given, [...sent, ...queried]);
    const hasResult = overlap(given, returned.filter((id) => !isAmong(id, [...sent, ...inputs])));
    const parts = partsOf(args);
    // Once the step has returned, any value might be derived from its result. Beside an input, a missing value may be optional.
    const isUnidentified = hasReturned ? parts.every((part) => isMissing(part) || partsOf([part], 1).length > 1) : lacksId && !overlap(given, inputs);
    const blind = isUnidentified && parts.some(isMissing);

    const own = [...sent, ...returned];
    const shared = own.filter((id) => isAmong(id, given));
    // An input such as the whole order identifies the step, although it also has the values of other steps.
    const foreign = idsOf(args.filter((arg) => !this.inputs.includes(arg) || !overlap(idsOf([arg]), own))).filter((id) => !isAmong(id, own));
    const isConfused = (/** @type {string[]} */ theirs) => {
      if (!overlap(foreign, theirs) || shared.some((id) => !isAmong(id, theirs))) return false;
      return shared.length === 0 || sent.some((id) => !isAmong(id, theirs));
    };
    const isChecked = !blind && this.of(step).some((it) => it === request && it.isMade);
    const other = isChecked ? this.#withRole('step').find((it) => it.name !== step && isConfused(idsOf(valuesOf(it.request))))?.name : undefined;
    return { blind, lacksId, hasResult, other };
  }
}
