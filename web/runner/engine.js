// The page's end of one isolated worker. The worker runs the user's code, so nothing that it posts is trusted.
import { RunError, endlessLoop, endlessRecording, reported, unreadable } from './errors.js';
import { currentUrlOf, once, searchModule, workerScript } from './files.js';
import { timeLimits } from './limits.js';
import { pythonFiles } from './python-cache.js';

/**
 * @typedef {import('./errors.js').Language} Language
 * @typedef {keyof typeof LIMIT_OF} Method
 *
 * @typedef {object} Call
 * @property {Method} method
 * @property {(value: unknown) => void} resolve
 * @property {(error: Error) => void} reject
 * @property {((text: string) => void) | undefined} onPrint
 * @property {number} messages
 * @property {number} silentTicks
 * @property {string} [request] The request that the program is handling.
 */

/** The time limit of each method of `sandbox/worker.js`, except while the program handles a request. */
const LIMIT_OF = /** @type {const} */ ({
  start: 'start',
  load: 'load',
  begin: 'search',
  advance: 'search',
  questions: 'search',
  answer: 'search',
  finish: 'search',
  record: 'record',
  release: 'release',
});
/** Time is counted in ticks, so that a suspended computer or a busy page does not count against the program. */
const TICKS_PER_SECOND = 4;
/** A call makes at most 100,000 requests, with two messages each. */
const MAX_MESSAGES = 250_000;

/**
 * Returns how long the worker may stay silent at this point of a call.
 * @param {Call} call
 */
const secondsFor = ({ method, request }) => timeLimits()[request ? 'reply' : LIMIT_OF[method]];

const cannotStart = () =>
  new RunError('This browser could not start the program runner. Update it, or use the command line.');

/** Loads the frame that starts workers, and returns its window. */
const frameWindow = once(async () => {
  const frame = Object.assign(document.createElement('iframe'), { src: currentUrlOf('runner.html'), hidden: true });
  await new Promise((resolve) => {
    frame.onload = resolve;
    // The application owns the body, and moving a frame would end its workers.
    document.head.append(frame);
  });
  if (frame.contentWindow && frame.contentDocument?.documentElement.hasAttribute('data-ready'))
    return frame.contentWindow;
  frame.remove();
  throw new RunError(
    'Could not load runner/runner.html. Check your connection and try again. If you host this site, allow that page in a frame.',
  );
});

/** A worker that can load a program and search it, or record a saga. It handles one call at a time. */
export class Engine {
  #language;
  #messages = new MessageChannel();
  #control = new MessageChannel();
  /** @type {Call | undefined} */
  #call;
  /** @type {Error | undefined} */
  #endedWith;

  /**
   * Starts the worker in the background.
   * @param {Language} language
   * @param {number} hashSeed Determines the order of Python's sets.
   */
  constructor(language, hashSeed) {
    this.#language = language;
    this.#messages.port1.onmessage = ({ data }) => this.#receive(data);
    this.#messages.port1.onmessageerror = () => this.end(unreadable());
    this.#control.port1.onmessage = () => this.end(cannotStart());
    /** Resolves to whether the worker has started. If not, every call rejects with the cause. */
    this.started = this.#start(hashSeed)
      .catch((error) => this.end(error))
      .then(() => !this.hasEnded);
  }

  get hasEnded() {
    return this.#endedWith !== undefined;
  }

  /** @param {number} hashSeed */
  async #start(hashSeed) {
    const language = this.#language;
    const files = language === 'python' ? await pythonFiles() : {};
    const [frame, script, search] = await Promise.all([frameWindow(), workerScript(), searchModule()]);
    if (this.hasEnded) return;
    frame.postMessage(script, location.origin, [this.#messages.port2, this.#control.port2]);
    await this.#send('start', { language, search: search.bytes, files, hashSeed }, undefined, Object.values(files));
  }

  /**
   * Runs the top level of a program.
   * @param {string} source
   * @param {(text: string) => void} [onPrint]
   */
  load(source, onPrint) {
    return this.call('load', { source, limits: timeLimits() }, onPrint);
  }

  /**
   * Runs a program that records a saga, and returns its output.
   * @param {object} job A `SagaJob`, without its time limit.
   */
  record(job) {
    return this.call('record', { ...job, seconds: timeLimits().record });
  }

  /**
   * Calls a method of the worker once it has started. The caller must validate the result.
   * @param {Method} method
   * @param {unknown} [argument]
   * @param {(text: string) => void} [onPrint]
   */
  async call(method, argument, onPrint) {
    await this.started;
    return this.#send(method, argument, onPrint, []);
  }

  /**
   * Ends the worker. The current call and all later ones reject with `error`.
   * @param {Error} [error]
   */
  end(error = new RunError('The program was stopped.')) {
    if (this.hasEnded) return;
    this.#endedWith = error;
    this.#control.port1.postMessage('end');
    this.#messages.port1.close();
    this.#call?.reject(error);
  }

  /**
   * @param {Method} method
   * @param {unknown} argument
   * @param {Call['onPrint']} onPrint
   * @param {Transferable[]} transfer
   * @returns {Promise<unknown>}
   */
  async #send(method, argument, onPrint, transfer) {
    if (this.#endedWith) throw this.#endedWith;
    const watchdog = setInterval(() => this.#tick(), 1000 / TICKS_PER_SECOND);
    try {
      return await new Promise((resolve, reject) => {
        this.#call = { method, resolve, reject, onPrint, messages: 0, silentTicks: 0 };
        this.#messages.port1.postMessage({ method, argument }, transfer);
      });
    } finally {
      clearInterval(watchdog);
      this.#call = undefined;
    }
  }

  /** Ends the worker if it has been silent for too long. */
  #tick() {
    const call = this.#call;
    if (!call) return;
    call.silentTicks += 1;
    const seconds = secondsFor(call);
    const grace = this.#language === 'python' ? timeLimits().grace : 0;
    if (call.silentTicks <= (seconds + grace) * TICKS_PER_SECOND) return;
    if (call.request || call.method === 'load' || LIMIT_OF[call.method] === 'record') this.end(this.#overrun(call));
    else if (call.method === 'start') this.end(cannotStart());
    else
      this.end(
        new RunError(
          `The runner did not respond for ${seconds} s. Remove any timers or background tasks from the program.`,
        ),
      );
  }

  /**
   * Returns the error for a program that has exceeded the time limit of a call.
   * @param {Call} call
   * @param {unknown} [line]
   */
  #overrun(call, line) {
    const seconds = secondsFor(call);
    if (LIMIT_OF[call.method] === 'record') return endlessRecording(this.#language, seconds, line);
    return endlessLoop(this.#language, seconds, call.request, line);
  }

  /** @param {any} message */
  #receive(message) {
    const call = this.#call;
    // A timer of the program may print between calls.
    if (!call) return message?.kind === 'print' ? undefined : this.end(unreadable());
    call.messages += 1;
    if (call.messages > MAX_MESSAGES) return this.end(unreadable());
    if (typeof message === 'string' && LIMIT_OF[call.method] !== 'record') {
      // A request that the program is about to handle, or an empty string once it has replied.
      call.request = message || undefined;
      call.silentTicks = 0;
    } else if (message?.kind === 'print' && typeof message.text === 'string') {
      call.onPrint?.(message.text);
    } else if (message?.kind === 'result') {
      call.resolve(message.value);
    } else if (message?.kind === 'loop') {
      call.reject(this.#overrun(call, message.line));
    } else if (message?.kind === 'error') {
      call.reject(reported(this.#language, message, call.request));
    } else {
      this.end(message?.kind === 'crash' ? reported(this.#language, message, undefined) : unreadable());
    }
  }
}
