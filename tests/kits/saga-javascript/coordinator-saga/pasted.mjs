// Records a function that the page has prepared, with stand-ins for everything that its source does not define.
import { browserHost } from './browser.mjs';
import { DeclarationError, declare, ensure } from './declaration.mjs';
import { Run, compile } from './pasted-run.mjs';
import { Recorder } from './recorder.mjs';
import { installTimers } from './timers.mjs';
import { describe, framesOf, globals, partsOf } from './values.mjs';

/** @import { Options } from './declaration.mjs' */
/** @import { Execution } from './execution.mjs' */
/** @import { Call } from './pasted-run.mjs' */
/** @import { Entry, Outcome, Outline, Question } from './pasted-values.mjs' */

/**
 * @typedef {Pick<Options, 'steps' | 'optional' | 'noEffect' | 'handovers' | 'intended' | 'accepted'> & { function?: string, local?: string[], failureLines?: number[], refusalLines?: number[], confirmed?: boolean }} Roles
 * @typedef {{ id: string, line: number, topic: string, isError: boolean, isLikely?: boolean, answers: Record<string, unknown> }} Refusal The answers by which the code recognizes it.
 * @typedef {{ reached: Set<number>, exposed: Set<number>, taken: Set<number>, alerts: Map<number, boolean> }} Coverage The lines of all runs, those after a step, the branches, and whether a line calls only handovers.
 *
 * @typedef {object} Learned What the survey has added to the outline.
 * @property {Entry} entry
 * @property {Record<string, { name: string, isAwaited: boolean, isInTransaction?: boolean, isForward: boolean, isUnread?: boolean, isIdempotent?: boolean }>} calls By their ids.
 * @property {Record<string, unknown>} usual The answers of the longest successful run, by their topics.
 * @property {Refusal[]} refusals
 * @property {Record<string, { name: string, kind: string, owners: string[] }>} excluded The errors that belong to other calls, by their topics.
 * @property {number[]} unset The lines that test a variable which may not have been set.
 * @property {number[]} mixed The lines that return both successes and failures.
 * @property {Record<number, number>} [twins] For each ending, the line whose role it has because the caller cannot tell them apart.
 * @property {boolean} isAsync
 * @property {boolean} isLarge Whether there are too many combinations of answers.
 */

const MAX_RUNS = 6_000;
const MAX_TURNS = 3;
const TOO_MANY = 'the function has too many combinations of tests to try them all; paste a smaller part of it';
const TWICE = 'is called again while an earlier request is in effect, so it may apply twice; undo that one first or, if both are wanted, call a separate function for the second';
const UNREAD = 'does not throw on a status such as 500, and no branch depends on its response; throw an error unless `response.ok` is true';
const NO_EFFECT = 'no call has an effect, so there is nothing to leave behind; give at least one call that role';
const host = globals.coordinatorSagaHost ? browserHost(globals.coordinatorSagaHost) : (await import('./node.mjs')).nodeHost();

/** Connects one run to the recorder. */
class Recording {
  timers = Object.fromEntries(['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'].map((name) => [name, globals[name].bind(globals)]));
  #unusual = 0;
  /** @type {{ id: string, text: string }[]} The steps and compensations so far. */
  #requests = [];
  /** @type {Map<string, unknown[]>} The answers on each topic. */
  #answers = new Map();
  /** @type {Map<string, string>} The function of each step that has returned and was not undone. */
  #held = new Map();

  /** @param {Recorder} recorder @param {Outline & Learned} outline @param {Roles} roles @param {Coverage} coverage */
  constructor(recorder, outline, roles, coverage) {
    this.recorder = recorder;
    this.outline = outline;
    this.roles = roles;
    this.coverage = coverage;
    this.execution = /** @type {Execution} */ (recorder.running());
    this.timers.setImmediate = this.timers.setTimeout;
    this.run = new Run(outline, this);
    const end = this.execution.end.bind(this.execution);
    this.execution.end = (ending) => {
      const { lastLine: line, looksFailed } = this.run;
      // An early return keeps a role of its own while nothing has failed, because it may abandon a step.
      const lines = [outline.twins?.[line] ?? line, ...(this.execution.isRecovering ? [] : [line])];
      const isFailure = lines.some((each) => roles.failureLines?.includes(each)) || (looksFailed && outline.mixed.includes(line));
      const [lost] = this.run.uncommitted.values();
      if (lost && ending.kind === 'succeeded' && !isFailure) this.problem(lost.line, `the function can succeed although \`${lost.name}\` was not committed; commit it, or report a failure`);
      const { passedOn } = this.run;
      const isOwn = passedOn && recorder.declaration.calls.get(passedOn.name)?.role === 'step';
      if (ending.kind === 'failed' && passedOn) end({ kind: 'failed', label: `threw ${line}`, line: passedOn.line, detail: `threw Error: ${passedOn.name} failed`, own_error: isOwn });
      else if (ending.kind === 'failed') end({ kind: 'failed', label: `threw ${line}`, line, detail: 'threw an error', own_error: false });
      else end(ending.kind === 'succeeded' && isFailure ? { kind: 'failed', label: `returned ${line}`, line, detail: 'reported a failure' } : ending);
    };
  }

  problem = (/** @type {number} */ line, /** @type {string} */ message) => void (this.execution.isOver || this.recorder.problem(line, message));
  stop = (/** @type {number} */ line, /** @type {string} */ message) => this.execution.unsupported(line, message);
  note = (/** @type {string} */ note) => void this.recorder.notes.add(note);
  take = (/** @type {number} */ branch) => void (this.execution.isOver || this.coverage.taken.add(branch));
  #declared = (id = '') => this.recorder.declaration.calls.get(this.outline.calls[id]?.name);

  /** @param {number} line */
  reach(line) {
    this.coverage.reached.add(line);
    if (this.#requests.length > 0) this.coverage.exposed.add(line);
  }

  /** @param {Call} call @param {{ role: string, fields: object }} declared */
  #checkKeys({ id, line, args }, declared) {
    const text = partsOf(args).map((it) => (typeof it === 'object' ? Object.keys(it ?? {}) : String(it))).join(' ');
    for (const [value, { name, isRepeated }] of this.run.computed) {
      if (isRepeated && text.includes(value) && this.#requests.some((it) => it.text.includes(value))) this.problem(line, `\`${name}\` may give another value each time; call it once, or paste its code too`);
    }
    if (declared.role === 'step' && (this.outline.calls[id].isIdempotent || /idempoten/i.test(text))) Object.assign(declared.fields, { idempotent: true });
    this.#requests.push({ id, text });
  }

  /** The importer cannot count two uses of one function together, because each has its own name. @param {Call} call @param {string} name */
  #checkRepeat({ id, line, name: written }, name) {
    const isFurther = this.#declared(id)?.role === 'step' && !this.outline.calls[id].isForward;
    for (const [step, callee] of this.#held) {
      if (this.roles.steps[step] === name) this.#held.delete(step);
      else if (isFurther && step !== name && callee === written) this.problem(line, `\`${written}\` ${TWICE}`);
    }
  }

  /** Returns the answer that follows from how a call has ended, if any. @param {Question} question */
  #implied({ topic, line, outcome, asksIfReturned }) {
    const { refusals, unset, excluded } = this.outline;
    if (Object.hasOwn(excluded, topic)) {
      const { name, kind, owners } = excluded[topic];
      if (this.#requests.some((it) => owners.includes(it.id))) this.problem(line, `it is unknown whether \`${name}\` throws \`${kind}\`; give that call a \`try\` of its own`);
      this.note(`\`${name}\` does not throw \`${kind}\`, which is named after another call`);
      return false;
    }
    const role = this.#declared(outcome?.id)?.role;
    // The refusal of an undo or an alert has no row in which the user could select it.
    const likely = ['compensation', 'handover'].includes(role ?? '') && refusals.find((it) => it.isLikely && it.topic === (outcome?.refusal ?? topic));
    if (likely) return outcome?.refusal ? likely.answers[topic] : !likely.answers[topic];
    if (role !== 'step') return undefined;
    if (outcome?.refusal) return refusals.find((it) => it.topic === outcome.refusal)?.answers[topic];
    const refusal = refusals.find((it) => it.topic === topic);
    if (refusal && this.roles.refusalLines?.includes(refusal.line)) return !refusal.answers[topic];
    return (asksIfReturned && refusal?.line !== line && (unset.includes(line) || outcome?.faults !== this.run.faults)) || undefined;
  }

  /** @param {Question} question @param {any[]} answers */
  choose(question, answers) {
    const { topic, line } = question;
    const { usual, loops, isLarge } = this.outline;
    const implied = this.#implied(question);
    if (implied !== undefined) return implied;
    const first = answers.includes(usual[topic]) ? usual[topic] : answers[0];
    const earlier = this.#answers.get(topic) ?? [];
    if (earlier.length >= MAX_TURNS && loops.some(([start, end]) => start <= line && line <= end)) this.run.stop(`a loop that depends on a stand-in is followed only ${MAX_TURNS} times; limit it, or declare the saga with sample results`);
    const isCut = isLarge && this.#unusual > 0;
    if (isCut) this.problem(line, TOO_MANY);
    const written = (/** @type {unknown} */ it) => (question.isNegated && typeof it === 'boolean' ? !it : it);
    const answer = isCut || this.execution.isOver ? first : (written(this.execution.driver.pick?.(this.execution, line, [...new Set([first, ...answers])].map(written))) ?? first);
    this.#unusual += Number(answer !== first);
    this.#answers.set(topic, [...earlier, answer]);
    return answer;
  }

  /** @param {Call} call @returns {Outcome | Promise<Outcome> | undefined} */
  call(call) {
    const { id, name: written, line, use, args } = call;
    const { name = written, isAwaited = false, isUnread = false } = this.outline.calls[id] ?? {};
    if (this.roles.local?.includes(name)) return undefined;
    const declared = this.#declared(id) ?? this.run.stop(`\`${name}\` has no role; give it one`);
    if (declared.role === 'step' || declared.role === 'compensation') {
      this.#checkKeys(call, declared);
      if (isUnread && !this.roles.optional?.includes(name)) this.problem(line, `\`${name}\` ${UNREAD}`);
    }
    this.coverage.alerts.set(line, declared.role === 'handover' && this.coverage.alerts.get(line) !== false);
    this.#checkRepeat(call, name);
    // An error of a promise that is dropped does not reach the `catch` around the call.
    const isAsync = this.outline.isAsync || this.outline.entry.isAsync;
    const synchronous = !isAwaited && !(isAsync && use === 'dropped');
    if (synchronous && isAsync && declared.role !== 'no-effect') this.problem(line, `\`${name}\` is not awaited, so its failure may go unnoticed; await it`);
    else if (synchronous) this.note('A call that is never awaited is taken to return no promise');
    else if (!isAwaited) Object.assign(declared.fields, { unawaited: true });
    const returned = (/** @type {any} */ value) => {
      if (value instanceof Error) return { id, text: 'refused', refusal: String(value.cause) };
      if (declared.role === 'step') this.#held.set(name, written);
      return { id, text: String(value) };
    };
    const threw = (/** @type {any} */ error) => ({ id, text: 'error', isError: true, refusal: error.cause, origin: { name: declared.name, line } });
    try {
      const result = /** @type {any} */ (this.execution.call({ ...declared, synchronous }, args));
      return synchronous ? returned(result) : result.then(returned, threw);
    } catch (error) {
      return threw(error);
    }
  }
}

/** @param {() => Promise<void>} saga @param {Learned} learned @param {Roles} roles */
function declareRoles(saga, learned, { steps, optional = [], noEffect = [], handovers = [], intended = {}, accepted, refusalLines }) {
  const queries = [...noEffect, ...Object.values(learned.calls).filter((it) => it.isInTransaction).map((it) => it.name)];
  /** @type {any} A tree of functions. Each is also the object of the calls whose names extend its own. */
  const calls = {};
  const branch = (/** @type {any} */ owner, /** @type {string} */ key) => (Object.keys(owner).includes(key) ? owner : Object.defineProperty(owner, key, { value: async () => {}, enumerable: true }))[key];
  for (const name of [...Object.entries(steps).flat(), ...queries, ...handovers]) name?.split('.').reduce(branch, calls);
  const declaration = declare(saga, { calls, steps, optional, noEffect: queries, handovers, intended, accepted, succeeded: () => true });
  for (const { id, line, topic, isError, isLikely } of learned.refusals) {
    const call = declaration.calls.get(learned.calls[id].name);
    if (!call || !(call.role === 'step' ? refusalLines?.includes(line) : isLikely && call.role !== 'no-effect')) continue;
    const name = / instanceof ([\w.]+)$/.exec(topic)?.[1] ?? 'Refused';
    const isTaken = call.failures.some((it) => it.name === name);
    call.failures.push({ name: isTaken ? `${name}${call.failures.length}` : name, kind: isError ? 'refusal' : 'negative', create: () => new Error(name, { cause: topic }) });
  }
  return declaration;
}

/** Returns a problem for each wrapper that did not run, and for the first branch that no run took. @param {Outline & Learned} outline @param {Coverage} coverage */
function untried({ entry, functions, decorators, branches }, { reached, exposed, taken, alerts }) {
  const helpers = functions.filter(({ id, line, end }) => id !== entry.id && [...reached].some((it) => line <= it && it <= end));
  const ignored = [...decorators.filter(({ line, end }) => [...reached].some((it) => line <= it && it <= end)), ...entry.wrappers, ...helpers.flatMap((it) => it.wrappers).filter((it) => !it.isPasted)];
  // A handover usually follows the last failure that the bounds allow.
  const missed = branches.filter(({ owner, givesUp, guarded = 0 }, index) => !taken.has(index) && !alerts.get(guarded) && (givesUp ? exposed : reached).has(owner));
  return [
    ...ignored.map(({ name, line }) => ({ line, message: `\`${name}\` is ignored, but may change what a failure does; remove it, and write any such effect in the function` })),
    ...missed.slice(0, 1).map(({ line }) => ({ line, message: 'no run takes this branch, or none skips it; remove it, or declare the saga with values that do' })),
  ];
}

/** Returns the field that names the functions whose bodies are stand-ins, if there are any. A factory is hidden too, but runs. @param {Outline} outline */
function replacedIn({ functions }) {
  const mocks = functions.filter(({ id, isHidden }) => isHidden && !functions.some(({ factory }) => factory === id));
  return mocks.length > 0 ? { replaced: [...new Set(mocks.map(({ name }) => name))] } : {};
}

/** Prepared source, and the roles of its calls. */
export class Pasted {
  #source;
  #roles;
  #file = framesOf(new Error().stack).map(({ url }) => host.fileOf(url)).find((file) => file && !/coordinator-saga[/\\]pasted\.mjs$/.test(file)) ?? 'main.mjs';

  /** @param {string} source @param {Roles} roles */
  constructor(source, roles) {
    this.#source = source;
    this.#roles = roles;
  }

  /** Runs the function for each sequence of outcomes and answers, prints the recording, and ends the process. @returns {Promise<never>} */
  async record() {
    host.started();
    try {
      ensure(this.#source.includes('\n//{'), 'the source is not prepared; paste it into "Check my saga", and choose "Copy as a test"');
      await host.settle();
      await this.#record(compile(this.#source));
    } catch (error) {
      host.print({ 'saga-code': 1, error: { file: this.#file, line: 1, message: error instanceof DeclarationError ? error.message : describe(error) } });
    }
    return new Promise(() => {});
  }

  /** @param {{ load: Function, outline: Outline & Learned }} compiled */
  async #record({ load, outline }) {
    const [{ entry }, roles, coverage] = [outline, this.#roles, { reached: new Set(), exposed: new Set(), taken: new Set(), alerts: new Map() }];
    const { reached } = coverage;
    ensure((roles.function ?? entry.name) === entry.name, `the source is prepared for \`${entry.name}\`; paste it again to check another function`);
    if (Object.keys(roles.steps ?? {}).length === 0) {
      const nodes = [{ end: { kind: 'unsupported', line: entry.line, message: NO_EFFECT } }];
      return host.print({ 'saga-code': 2, kit: 'javascript', name: entry.name, file: this.#file, line: entry.line, pasted: true, declared: [], calls: [], nodes });
    }
    /** @type {Run | undefined} */
    let run;
    const saga = async () => {
      if (recorder.executions > MAX_RUNS) recorder.abort(entry.line, TOO_MANY);
      run = new Recording(recorder, outline, roles, coverage).run;
      await run.start(load, entry);
    };
    const linesOf = (/** @type {Entry} */ { line, end }) => outline.lines.filter((it) => line <= it && it <= end);
    const print = (/** @type {any} */ recording) => {
      const entered = outline.functions.filter((it) => !outline.functions.some(({ factory }) => factory === it.id)).map(linesOf).filter((lines) => lines.some((it) => reached.has(it)));
      const unreached = [...new Set([...entered.flat(), ...linesOf(entry)])].filter((line) => !reached.has(line));
      host.print({ ...recording, problems: recording.problems?.length ? recording.problems : untried(outline, coverage), name: entry.name, pasted: true, unconfirmed: !roles.confirmed, unreached, ...replacedIn(outline) });
    };
    /** @type {Recorder} */
    const recorder = new Recorder(declareRoles(saga, outline, roles), { ...host, print, unreached: undefined, sources: () => new Map(), locate: () => ({ file: this.#file, line: entry.line, lines: [] }) });
    recorder.lineIn = () => run?.line ?? 0;
    // Every test is a choice, so no run needs a replay with other values.
    recorder.variations.add = () => {};
    recorder.notes.add('Decorators and wrappers that only route a request or check access are ignored');
    installTimers(() => (host.isInExecution() ? recorder.running() : undefined), host.timersChanged);
    host.isolate(recorder, []);
    // The source reports its own lines, and stack traces are slow.
    Reflect.set(Error, 'stackTraceLimit', 0);
    await recorder.record();
  }
}
