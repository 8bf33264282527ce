// Finds the branches that the recording has not tried. A proxy cannot observe a test, so recorded runs are replayed with other
// results, times and random numbers. A replay that does something new is a problem.
import { Samples } from './samples.mjs';

/** @import { Call, Edge, Ending, Execution } from './execution.mjs' */
/** @import { Recorder } from './recorder.mjs' */

/** @typedef {{ text: string, call?: Call }} Step The start of a call, an input, or the ending. */
/** @typedef {Step & { edge: Edge, rank: number, position: number }} Input `rank` tells apart the calls from one line. */

/**
 * @typedef {object} Variation
 * @property {number} [at] The index of the input that is varied. By default, every result is.
 * @property {string} [path] The result or field that has `value`. By default, all do whose fields the code never reads.
 * @property {any} [value]
 * @property {boolean} [fails] Whether the call fails instead.
 * @property {number} [leap] The milliseconds that pass with the input, or at the start if its index is -1.
 * @property {number} [random] The approximate value of `Math.random()`.
 */

const HOUR = 3_600_000;
const CENTURY = 876_000 * HOUR;
const LEAPS = [CENTURY, HOUR / 6, 10_000];
/** These cover each day of the week and each hour of the day. */
const STARTS = [CENTURY, -CENTURY, ...Array.from({ length: 23 }, (_, index) => (index + 1) * 25 * HOUR)];
const MAX_FURTHER_INPUTS = 50;

/** @param {Call} call */
const siteOf = ({ declared, line }) => `${declared.name}:${line}`;

/** What one execution has done. */
export class Trace {
  /** @type {Step[]} */
  steps = [];
  /** @type {Input[]} */
  inputs = [];
  /** @type {{ source: string, line: number, after: number }[]} The uses of the clock and of `Math.random`. */
  readings = [];
  hasEnded = false;
  /** @type {Set<Call>} */
  #seen = new Set();

  /** @param {Variation} [variation] */
  constructor(variation) {
    this.variation = variation;
  }

  /** @param {Execution} execution @param {Ending} [ending] */
  reacted({ calls }, ending) {
    for (const call of calls.filter((it) => !this.#seen.has(it))) {
      this.#seen.add(call);
      this.steps.push({ text: siteOf(call), call });
    }
    if (ending) this.steps.push({ text: ending.kind });
    this.hasEnded = Boolean(ending);
  }

  /** @param {Execution} execution @param {Edge | undefined} edge */
  received(execution, edge) {
    if (!edge) return undefined;
    this.reacted(execution);
    const call = execution.calls.find(({ id }) => id === edge.call);
    const rank = call ? execution.calls.filter((it) => siteOf(it) === siteOf(call)).indexOf(call) : 0;
    const input = {
      text: `after ${call ? siteOf(call) : edge.timer?.line}`,
      call,
      edge,
      rank,
      position: this.steps.length,
    };
    this.steps.push(input);
    this.inputs.push(input);
    return edge;
  }

  /** Returns the position of the first step that differs, or -1. @param {Trace} other */
  difference(other) {
    const [long, short] = [this.steps, other.steps].sort((a, b) => b.length - a.length);
    return long.findIndex(({ text }, index) => text !== short[index]?.text);
  }

  /** Returns a text that is equal for runs that differ only in how often a request is repeated in a row. */
  summary() {
    const outcomes = this.inputs
      .filter(({ call }) => call)
      .map(({ call, edge }) => `${call?.key} ${edge.on} ${edge.index}`);
    return `${outcomes.filter((it, index) => it !== outcomes[index - 1])} ${this.steps.at(-1)?.text}`;
  }
}

/** Returns a driver that gives the inputs of a run as far as they fit, and otherwise results. @param {Trace} run @returns {Execution['driver']} */
function replaying(run) {
  const remaining = new Set(run.inputs);
  /** @param {Execution} execution @param {Call[]} calls @param {boolean} isSynchronous @returns {Edge} */
  const next = ({ timers }, calls, isSynchronous) => {
    for (const input of remaining) {
      const call = calls.filter((it) => input.text === `after ${siteOf(it)}`)[input.rank];
      const timer = [...timers].find(({ number }) => !isSynchronous && number === input.edge.timer?.number);
      if (!call && !timer) continue;
      remaining.delete(input);
      return { ...input.edge, call: call?.id ?? -1, timer };
    }
    return { on: 'result', call: calls[0].id, index: 0 };
  };
  return {
    choose(execution, only) {
      const { inputs, variation } = execution.trace;
      execution.isOver ||= inputs.length > run.inputs.length + MAX_FURTHER_INPUTS;
      if (execution.isOver) return undefined;
      const edge = next(execution, only ? [only] : execution.calls, Boolean(only));
      return variation?.fails && variation.at === inputs.length ? { ...edge, on: 'failure', index: 0 } : edge;
    },
    end() {},
  };
}

export class Variations {
  /** @type {Trace[]} Runs that together have every pair of consecutive steps, every reading and every use of a result. */
  #runs = [];
  /** @type {Set<string>} */
  #covered = new Set();
  /** @type {Set<string>} */
  #summaries = new Set();

  /** @param {Recorder} recorder */
  constructor(recorder) {
    this.recorder = recorder;
    this.samples = new Samples(recorder);
  }

  /** @param {Trace} run */
  add(run) {
    if (!run.hasEnded) return;
    const { size } = this.#covered;
    for (const { text, edge, position } of run.inputs)
      this.#covered.add(`${text} ${edge.on} ${edge.index} ${run.steps[position + 1].text}`);
    for (const { source, line } of run.readings) this.#covered.add(`${source} ${line}`);
    this.#covered.add(`${this.samples.uses.size} uses`);
    if (this.#covered.size > size) this.#runs.push(run);
    if (run.readings.length > 0) this.#summaries.add(run.summary());
  }

  /** Returns the first branch that was not tried, if any. */
  async untried() {
    const values = this.samples.alternatives();
    for (const run of this.#runs) {
      const problem = (await this.#results(run, values)) ?? (await this.#readings(run));
      if (problem) return problem;
    }
    return undefined;
  }

  /** @param {Trace} run @param {Variation} variation */
  async #replay(run, variation) {
    return (await this.recorder.execute(replaying(run), variation)).trace;
  }

  /** Returns whether a replay does what the function does if that call fails, which the recording has tried. @param {Trace} run @param {Trace} replay @param {number} at */
  async #actsAsFailure(run, replay, at) {
    const { call } = run.inputs[at] ?? {};
    const bound = this.recorder.host[call?.isRecovery ? 'compensationFailures' : 'stepFailures'];
    const mayHaveEffect = bound > 0 && ['error', 'timeout'].includes(String(call?.declared.failures[0]?.kind));
    return mayHaveEffect && replay.difference(await this.#replay(run, { at, fails: true })) < 0;
  }

  /** Returns the indices of the first and the last of each kind of input. @param {Trace} run */
  #indices({ inputs }) {
    const kinds = inputs.map(({ text, edge }) => text + edge.on);
    return [...kinds.keys()].filter((at) => [kinds.indexOf(kinds[at]), kinds.lastIndexOf(kinds[at])].includes(at));
  }

  /** @param {Trace} run @param {unknown[]} values */
  async #results(run, values) {
    const parts = this.#indices(run).flatMap((at) => {
      const { call, edge } = run.inputs[at];
      return call && edge.on === 'result' ? this.samples.partsOf(call).map((part) => ({ at, ...part })) : [];
    });
    const compared = this.samples.compared();
    for (const value of parts.length > 0 ? values : []) {
      // One replay tries a value in all places, but `a && !b` needs one for each.
      const everywhere = await this.#replay(run, { value });
      const matters = run.difference(everywhere) >= 0;
      let isExplained = !matters;
      for (const { at, path, hasFields, seemsUnused } of parts) {
        const isTried = (value === false && !seemsUnused) || (hasFields ? compared.includes(value) : matters);
        const replay = isTried ? await this.#replay(run, { at, path, value }) : run;
        if (run.difference(replay) < 0) continue;
        if (await this.#isNew(run, replay, { at, path, value }, hasFields)) return this.samples.problem(path);
        isExplained = true;
      }
      // Only several values together lead to the branch. Equal ids may instead have made two requests equal.
      if (isExplained || everywhere.steps.at(-1)?.text === 'unsupported') continue;
      const earlier = parts.filter(
        ({ at, seemsUnused }) => !seemsUnused && run.inputs[at].position < run.difference(everywhere),
      );
      const { path, at } = earlier.at(-1) ?? parts[0];
      if (await this.#isNew(run, everywhere, { at, path, value }, false)) return this.samples.problem(path);
    }
    return undefined;
  }

  /** @param {Trace} run @param {Trace} replay @param {{ at: number, path: string, value: any }} variation @param {boolean} hasFields */
  async #isNew(run, replay, { at, path, value }, hasFields) {
    const position = run.difference(replay);
    // The twin lacks the same fields, so only a test of the value itself tells them apart.
    const twin = new Proxy(
      {},
      { get: (_, key) => (key === 'then' || key === 'emit' || typeof key === 'symbol' ? undefined : value[key]) },
    );
    if (hasFields && replay.difference(await this.#replay(run, { at, path, value: twin })) < 0) return false;
    const { declared } = /** @type {Call} */ (run.inputs[at].call);
    const hasFault = run.inputs
      .slice(at + 1)
      .some((it) => it.position < position && (it.edge.on === 'failure' || !it.call));
    const isRollback = hasFault || run.steps[position]?.call?.declared.name === declared.fields.compensation;
    // In a rollback, `if (charge)` only asks whether the step has returned.
    if (!value && isRollback && declared.role === 'step' && /:\d+(\.data)?(\._?id)?$/.test(path)) return false;
    return !(await this.#actsAsFailure(run, replay, at));
  }

  /** @param {Trace} run */
  async #readings(run) {
    const leaps = [
      ...this.#indices(run).flatMap((at) => LEAPS.map((leap) => ({ at, leap }))),
      ...STARTS.map((leap) => ({ at: -1, leap })),
    ];
    const randoms = [0, 0.5, 0.999999].map((random) => ({ at: -1, random }));
    for (const variation of [...leaps, ...randoms]) {
      const source = 'leap' in variation ? 'the clock' : '`Math.random`';
      const readings = run.readings.filter((it) => it.source === source && it.after > variation.at);
      if (readings.length === 0) continue;
      const replay = await this.#replay(run, variation);
      const position = run.difference(replay);
      const hasNoEffect =
        replay.steps.at(-1)?.text === 'failed' && replay.steps.every(({ call }) => call?.declared.role !== 'step');
      if (position < 0 || hasNoEffect || this.#summaries.has(replay.summary())) continue;
      const last = run.inputs.findLastIndex((it) => it.position < position);
      if (await this.#actsAsFailure(run, replay, last)) continue;
      const { line } = readings.findLast(({ after }) => after <= last + 1) ?? readings[0];
      return {
        line,
        message: `a branch depends on ${source}, and only one side was tried; make the test in a function, and declare that in \`noEffect\` with both \`results\``,
      };
    }
    return undefined;
  }
}
