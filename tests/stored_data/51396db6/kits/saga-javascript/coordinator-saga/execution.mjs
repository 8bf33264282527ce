// Runs the function once, and delivers the inputs that the recorder chooses.
import { isAsync } from './replace.mjs';
import { Requests } from './requests.mjs';
import { describe, digest, globals, isObject, isThenable, partsOf, placeholder } from './values.mjs';

/** @import { Declared } from './declaration.mjs' */
/** @import { Recorder } from './recorder.mjs' */
/** @import { Timer } from './timers.mjs' */

/** @typedef {{ kind: string, line?: number, [field: string]: unknown }} Ending */
/** @typedef {{ on: string, call: number, index: number, to?: number | string, timer?: Timer }} Edge */

/**
 * A call in progress.
 * @typedef {object} Call
 * @property {Declared} declared
 * @property {unknown[]} args
 * @property {number} id Its index in the recording's `calls`.
 * @property {string} key Identifies its request.
 * @property {number} line
 * @property {boolean} isRecovery
 * @property {unknown[]} results The results that its request has had.
 * @property {(value: unknown) => void} resolve
 * @property {(error: unknown) => void} reject
 */

const MAX_CONCURRENT = 4;
const MAX_CALLS = 3_000;
const MAX_TIMERS = 10_000;
/** The number of calls that succeed after a run is over, so that a synchronous loop ends even if it catches every error. */
const GRACE_CALLS = 1_000;
/** The names of fields on which code usually branches. */
const STATUS = /^(is_?)?(ok|success(ful)?|succeeded|failed|failure|status(_?code)?|errors?|state|outcome|approved|accepted|declined|rejected|valid)$/i;

/** @param {Timer} a @param {Timer} b */
const byDue = (a, b) => a.due - b.due;

export class Execution {
  /** @type {Call[]} */
  calls = [];
  /** @type {Set<Timer>} */
  timers = new Set();
  clock = 0;
  isOver = false;
  /** Whether a call has failed or been compensated, or a timer has overtaken one. */
  isRecovering = false;
  /** @type {Ending | undefined} The function's own ending. Calls may still be in progress. */
  #ending;
  /** @type {Map<unknown, number>} The line of the call that threw each injected error. */
  #thrownAt = new Map();
  /** @type {Set<Call>} Calls that may be synchronous, and whose promise has not been used. */
  #unawaited = new Set();
  /** @type {Set<Timer> | undefined} The timers from before the latest failure, until the function starts a call. */
  #beforeFailure;
  /** @type {Timer[]} The timers that fire before the next input. */
  #expired = [];
  #callCount = 0;
  #timerCount = 0;
  #lastLine = 0;

  /** @param {Recorder} recorder @param {{ choose: (execution: Execution, only?: Call) => Edge | undefined, end: (execution: Execution, ending: Ending) => void }} driver */
  constructor(recorder, driver) {
    this.recorder = recorder;
    this.driver = driver;
    this.requests = new Requests(recorder.declaration.calls, recorder.baseline);
  }

  async run() {
    const { host } = this.recorder;
    host.enter(() => this.#start());
    for (await host.settle(); !this.isOver; await host.settle()) host.enter(() => this.#advance());
  }

  #start() {
    const { saga, args, thisArg, succeeded } = this.recorder.declaration;
    /** @param {unknown} result */
    const returned = (result) => {
      try {
        const detail = `returned ${describe(result)}`;
        this.#ending = !succeeded || succeeded(result) ? { kind: 'succeeded' } : { kind: 'failed', label: digest(['result', result]), detail };
      } catch (error) {
        this.unsupported(0, `\`succeeded\` threw ${describe(error)}; make it accept every result of the function`);
      }
    };
    const threw = (/** @type {unknown} */ error) => void (this.#ending = this.#failed(error));
    try {
      this.requests.inputs = typeof args === 'function' ? args() : args;
      const result = Reflect.apply(saga, thisArg, this.requests.inputs);
      if (isThenable(result)) Promise.resolve(result).then(returned, threw);
      else returned(result);
    } catch (error) {
      threw(error);
    }
  }

  /** @param {any} error @returns {Ending} */
  #failed(error) {
    const line = this.#thrownAt.get(error) ?? this.recorder.lineIn(error?.stack);
    return { kind: 'failed', label: digest([error?.constructor?.name, error]), line, detail: `threw ${describe(error)}` };
  }

  /** @param {Ending} ending */
  end(ending) {
    if (this.isOver) return;
    this.isOver = true;
    this.driver.end(this, ending);
  }

  /** @param {number} line @param {string} message */
  unsupported(line, message) {
    this.end({ kind: 'unsupported', line: line || this.#lastLine || this.recorder.place.line, message });
  }

  /** Ends the run as an uncaught error or an unhandled rejection ends a Node.js process. @param {unknown} error */
  crash(error) {
    if (!this.isOver) this.recorder.notes.add('An unhandled rejection or an uncaught error ends the process, as it does in Node.js by default');
    this.exit(error);
  }

  /** @param {unknown} error */
  exit(error) {
    this.end(this.#ending ?? this.#failed(error));
  }

  #advance() {
    const timers = [...this.timers];
    for (const timer of timers) timer.isBackoff ||= timer.kind === 'Timeout' && this.#beforeFailure?.has(timer) === false;
    this.#beforeFailure = undefined;
    this.#expired = this.#expired.filter((timer) => this.timers.has(timer));
    const next = this.#expired.shift() ?? timers.find(({ kind }) => kind === 'Immediate');
    if (next) return this.#fire(next);
    if (this.calls.length === 0 && timers.length > 0) return this.#fire(timers.sort(byDue)[0]);
    if (this.calls.length === 0) return this.#finish();
    const edge = this.driver.choose(this);
    if (!edge) return;
    const { timer } = edge;
    if (!timer) return this.#deliver(/** @type {Call} */ (this.calls.find(({ id }) => id === edge.call)), edge);
    this.isRecovering = true;
    // Calls take any time, so only the timers that are both older and due sooner must fire first.
    this.#expired = timers.slice(0, timers.indexOf(timer) + 1).filter(({ due }) => due <= timer.due).sort(byDue);
  }

  #finish() {
    for (const { line, declared } of this.#unawaited) {
      this.recorder.problem(line, `\`${declared.name}\` is neither awaited nor an async function; await it, or list it in \`synchronous\` if it returns no promise`);
    }
    if (this.#ending) this.end(this.#ending);
    else if (this.recorder.host.isIdle()) this.end({ kind: 'stuck', line: this.#lastLine || this.recorder.place.line });
    else this.unsupported(0, 'the function waits for real I/O or a promise that never settles; declare every call that does I/O');
  }

  /** @param {Timer} timer */
  #fire(timer) {
    this.#timerCount += 1;
    if (this.#timerCount > MAX_TIMERS) this.recorder.abort(timer.line, `timers fired ${MAX_TIMERS} times in one run; limit the loop, or clear the interval`);
    if (this.isOver) return;
    this.clock = Math.max(this.clock, timer.due);
    timer.close();
    if (timer.kind === 'Interval') timer.refresh();
    try {
      timer.callback();
    } catch (error) {
      this.crash(error);
    }
  }

  /** @param {Call} call @param {Edge} edge */
  #deliver(call, { on, index }) {
    this.calls = this.calls.filter((other) => other !== call);
    if (on === 'result') {
      const result = this.#result(call.declared, index, call.args, call.key);
      call.results.push(result);
      if (call.declared.role === 'step' && call.results.length === 2) {
        this.recorder.notes.add(`\`${call.declared.name}\` succeeds twice with equal arguments, which count as one request that one compensation undoes`);
      }
      return call.resolve(result);
    }
    this.isRecovering = true;
    this.#beforeFailure = new Set(this.timers);
    const failure = call.declared.failures[index];
    const value = failure.create();
    if (failure.kind === 'negative') return call.resolve(value);
    this.#thrownAt.set(value, call.line);
    call.reject(value);
  }

  /** @param {Declared} declared @param {number} index @param {unknown[]} args @param {string} key */
  #result({ name, results }, index, args, key) {
    if (!results) return placeholder(key, (field) => this.#readPlaceholder(name, field));
    const result = results[index];
    try {
      return typeof result === 'function' ? result(...args) : result;
    } catch (error) {
      return this.unsupported(0, `the function in \`results\` for \`${name}\` threw ${describe(error)}`);
    }
  }

  /** A proxy cannot observe a comparison, so the name of the field decides. @param {string} name @param {string} field */
  #readPlaceholder(name, field) {
    const { recorder } = this;
    if (!STATUS.test(field)) return void recorder.notes.add('A call without `results` returns a placeholder, so a test of its fields takes only one branch');
    const remedy = 'declare `results`, and `refusals` with returns(value)';
    recorder.problem(recorder.lineIn(new Error().stack), `the code reads \`${field}\` of the result of \`${name}\`, which is only a placeholder; ${remedy}`);
  }

  /** Handles a call of a declared function. @param {Declared} declared @param {unknown[]} args */
  call(declared, args) {
    const isSynchronous = declared.synchronous || (this.recorder.isSynchronous && !isAsync(declared.real));
    const signal = /** @type {any} */ (partsOf(args, 1).find((part) => isObject(part) && part instanceof globals.AbortSignal));
    if (signal?.aborted && !isSynchronous) return Promise.reject(signal.reason);
    const call = this.#begin(declared, args);
    if (isSynchronous) return this.#callSynchronously(declared, args, call);
    const promise = new Promise((resolve, reject) => call && Object.assign(call, { resolve, reject }));
    if (!call) return promise;
    signal?.addEventListener('abort', () => {
      this.calls = this.calls.filter((other) => other !== call);
      call.reject(signal.reason);
    });
    if (isAsync(declared.real)) return promise;
    this.#unawaited.add(call);
    // `await`, `then` and the combinators all read a promise's constructor.
    const get = () => {
      this.#unawaited.delete(call);
      return Promise;
    };
    return Object.defineProperty(promise, 'constructor', { get });
  }

  /** @param {Declared} declared @param {unknown[]} args @param {Call} [call] */
  #callSynchronously(declared, args, call) {
    const edge = call && this.driver.choose(this, call);
    if (!call || !edge) return this.#result(declared, 0, args, declared.name);
    let result;
    call.resolve = (value) => (result = value);
    call.reject = (error) => {
      throw error;
    };
    this.#deliver(call, edge);
    return result;
  }

  /** Equal calls that have nothing to undo get separate numbers while they overlap. @param {Declared} declared @param {unknown[]} args */
  #request({ name, role }, args) {
    for (let hash = digest(args); ; hash += '+') {
      const found = this.requests.find(name, args, hash);
      if (role === 'step' || role === 'compensation' || !this.calls.some(({ key }) => key === `${name}-${found.instance}`)) return found;
    }
  }

  /** Finds the request that a compensation undoes, or ends the run. @param {Declared} declared @param {string} step @param {unknown[]} args @param {number} line */
  #undone({ name }, step, args, line) {
    const found = this.requests.undone(step, args);
    if (!found) return void this.unsupported(line, `\`${name}\` could undo several requests of \`${step}\`; pass it a value that only one of them has`);
    const { instance, blind, lacksId, hasResult, other } = found;
    if (other) return void this.unsupported(line, `\`${name}\` has a value of \`${other}\`, but none that identifies \`${step}\`; pass it an id from the arguments or the result of \`${step}\``);
    if (hasResult) this.recorder.needResult.add(name);
    return { instance, blind, lacksId };
  }

  /** @param {Declared} declared @param {unknown[]} args @returns {Call | undefined} */
  #begin(declared, args) {
    const { name, role, undoes } = declared;
    const line = this.recorder.lineIn(new Error().stack, declared);
    this.#callCount += 1;
    if (this.#callCount > MAX_CALLS + (this.isOver ? GRACE_CALLS : 0)) {
      this.recorder.abort(line, `the function made ${MAX_CALLS} calls in one run; limit the loop, or declare a result that ends it`);
      throw new Error('The recording has ended');
    }
    if (this.isOver) return undefined;
    this.#lastLine = line;
    this.#beforeFailure = undefined;
    const { request, instance: own } = this.#request(declared, args);
    request.isMade = true;
    const target = undoes ? this.#undone(declared, undoes, args, line) : { instance: own, blind: false };
    if (!target) return undefined;
    if (this.calls.length === MAX_CONCURRENT) return void this.unsupported(line, `more than ${MAX_CONCURRENT} calls are in progress at once; use a smaller input`);
    const key = `${name}-${target.instance}`;
    if (this.calls.some((other) => other.key === key)) {
      return void this.unsupported(line, `\`${name}\` repeats a request that is still in progress; cancel the first with an AbortSignal`);
    }
    const isUsual = this.recorder.baseline?.of(name).some((it) => it.digest === request.digest);
    const recovery = role === 'no-effect' && this.isRecovering && !isUsual;
    this.isRecovering ||= role === 'compensation';
    const failures = declared.failures.map(({ name, kind }) => ({ name, kind }));
    const id = this.recorder.intern({ name, line, ...target, arguments: request.digest, recovery, failures });
    const isRecovery = recovery || role === 'compensation' || role === 'handover';
    const call = { declared, args, id, key, line, isRecovery, results: request.results, resolve() {}, reject() {} };
    this.calls.push(call);
    return call;
  }
}
