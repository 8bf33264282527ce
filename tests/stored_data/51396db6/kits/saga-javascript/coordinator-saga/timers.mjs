// Makes timers and clocks virtual during an execution. At other times they work as usual.
import { globals } from './values.mjs';

/** @import { Execution } from './execution.mjs' */

export class Timer {
  due = 0;
  /** Whether it is a pause after a failure, rather than a limit on a call. */
  isBackoff = false;

  /** @param {Execution} execution @param {() => void} callback @param {number} delay @param {string} kind */
  constructor(execution, callback, delay, kind) {
    this.execution = execution;
    this.callback = callback;
    this.kind = kind;
    this.delay = kind === 'Immediate' ? 0 : Math.max(Number(delay) || 1, 1);
    this.line = execution.recorder.lineIn(new Error().stack);
    this.refresh();
  }

  refresh() {
    this.due = this.execution.clock + this.delay;
    this.execution.timers.add(this);
    return this;
  }

  close() {
    this.execution.timers.delete(this);
  }

  ref() {
    return this;
  }

  unref() {
    return this;
  }
}

/**
 * @param {() => Execution | undefined} running
 * @param {(replacePromises: (promises: any) => void) => void} changed Lets the host update its modules.
 */
export function installTimers(running, changed) {
  /** @param {any} owner @param {string} key @param {(execution: Execution, ...args: any[]) => unknown} virtual */
  const replace = (owner, key, virtual) => {
    if (!owner?.[key]) return;
    owner[key] = new Proxy(owner[key], {
      apply(real, self, args) {
        const execution = running();
        return execution ? virtual(execution, ...args) : Reflect.apply(real, self, args);
      },
    });
  };
  for (const kind of ['Timeout', 'Interval', 'Immediate']) {
    replace(globals, `set${kind}`, (execution, callback, ...args) => {
      const delay = kind === 'Immediate' ? 0 : args.shift();
      return new Timer(execution, () => callback(...args), delay, kind);
    });
    const clear = globals[`clear${kind}`];
    if (clear) globals[`clear${kind}`] = (/** @type {unknown} */ timer) => (timer instanceof Timer ? timer.close() : clear(timer));
  }
  // The clocks start at their real values, so that an argument that depends on them differs between the two recordings.
  for (const clock of [Date, globals.performance]) {
    const start = Math.floor(clock.now());
    replace(clock, 'now', (execution) => {
      execution.recorder.notes.add('The clock advances only when a timer fires');
      return start + execution.clock;
    });
  }
  replace(globals.AbortSignal, 'timeout', (execution, delay) => {
    const controller = new globals.AbortController();
    new Timer(execution, () => controller.abort(new globals.DOMException('The operation timed out', 'TimeoutError')), delay, 'Timeout');
    return controller.signal;
  });
  /** @param {Execution} execution @param {number} delay @param {unknown} value @param {any} options */
  const sleep = (execution, delay, value, options, kind = 'Timeout') => new Promise((resolve, reject) => {
    const timer = new Timer(execution, () => resolve(value), delay, kind);
    const abort = () => {
      timer.close();
      reject(new globals.DOMException('The operation was aborted', 'AbortError'));
    };
    if (options?.signal?.aborted) abort();
    options?.signal?.addEventListener('abort', abort);
  });
  changed((promises) => {
    replace(promises, 'setTimeout', sleep);
    replace(promises, 'setImmediate', (execution, value, options) => sleep(execution, 0, value, options, 'Immediate'));
  });
}
