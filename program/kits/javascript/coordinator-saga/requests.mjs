// Counts the requests of one run for the bounds on failures. The importer matches them.
import { digest, scalarsOf } from './values.mjs';

/** @import { Declared } from './declaration.mjs' */

/** @typedef {{ digest: string, args: unknown[], results: unknown[] }} Request */

export class Requests {
  /** @type {Map<string, Request[]>} */
  #byName = new Map();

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
    const instance =
      requests.findIndex((it) => it.digest === hash) + 1 || requests.push({ digest: hash, args, results: [] });
    return { request: requests[instance - 1], instance };
  }

  /** Returns what a compensation shares with its steps, so that a retry with another reason is no further failure. @param {string} name @param {unknown[]} args */
  shared(name, args) {
    const steps = [...this.declared.values()].filter(({ fields }) => fields.compensation === name);
    const requests = steps.flatMap((step) => [...this.of(step.name), ...(this.baseline?.of(step.name) ?? [])]);
    if (steps.length === 1 && requests.every((it) => it.digest === requests[0].digest)) return '';
    const known = new Set(scalarsOf(requests.flatMap((it) => [...it.args, ...it.results])));
    return digest(scalarsOf(args).filter((it) => known.has(it)));
  }
}
