// Numbers the requests of one run, and finds the request that a compensation undoes.
import { digest, identifiers, isEmpty, isObject, partsOf } from './values.mjs';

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

/** Returns whether a compensation lacks the result by which it would find its step. @param {Request} request @param {unknown[]} args */
function isBlind(request, args) {
  if (!partsOf(args, 1).some(isEmpty)) return false;
  // Once the step has returned, any value might be derived from its result.
  if (request.results.length > 0) return partsOf(args).every((part) => isEmpty(part) || partsOf([part], 1).length > 1);
  const known = identifiers(request.args);
  const fields = partsOf(request.args).filter(isObject).flatMap((part) => Object.entries(part));
  const amounts = fields.filter(([key]) => AMOUNT.test(key)).map(([, value]) => value);
  for (const amount of identifiers(amounts)) known.delete(amount);
  return ![...identifiers(args)].some((value) => known.has(value));
}

export class Requests {
  /** @type {Map<string, Request[]>} */
  #byName = new Map();

  /** @param {Requests} [baseline] The requests of the run without faults. */
  constructor(baseline) {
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
   * Returns the number of the request that a compensation undoes, or nothing if that is ambiguous.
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
    const request = found[0] ?? (made.length > 1 ? made.findLast((it) => it.results.length === 0 && isBlind(it, args)) : (made[0] ?? known[0]));
    if (!request) return known.length === 0 ? { instance: 1, blind: false } : undefined;
    return { instance: this.find(step, request.args, request.digest).instance, blind: isBlind(request, args) };
  }
}
