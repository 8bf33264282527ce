// The errors that `client.js` rejects with.
const MAX_MESSAGE_LENGTH = 4_000;
const MAX_NAME_LENGTH = 40;

/** @typedef {'python' | 'javascript'} Language */

export const FILE_NAMES = { python: 'main.py', javascript: 'main.mjs' };

/** An error with a message for the user, and the line of the program that caused it, if known. */
export class RunError extends Error {
  /**
   * @param {string} message
   * @param {{ line?: number, name?: string }} [details]
   */
  constructor(message, { line, name = 'RunError' } = {}) {
    super(message);
    this.name = name;
    this.line = line;
  }
}

/** Returns the error for a message that breaks the worker's protocol. */
export const unreadable = () =>
  new RunError('The program interfered with the runner. Remove any code that changes built-in objects.');

/**
 * Converts a worker's untrusted report of a failure.
 * @param {Language} language
 * @param {{ message?: unknown, line?: unknown }} failure
 * @param {string | undefined} request The request that the program was handling.
 */
export function reported(language, { message, line }, request) {
  if (typeof message !== 'string') return unreadable();
  const text = message.slice(0, MAX_MESSAGE_LENGTH) + (request ? `, ${circumstances(request)}.` : '');
  if (isLine(line)) return new RunError(`${FILE_NAMES[language]}:${line}: ${text}`, { line });
  const mentioned = Number(/\bmain\.(?:py|mjs):(\d+)/.exec(text)?.[1]);
  return new RunError(text, { line: isLine(mentioned) ? mentioned : undefined });
}

/**
 * Returns the error for a program that exceeded its time limit.
 * @param {Language} language
 * @param {number} seconds
 * @param {string | undefined} request The request that the program was handling, unless it was still loading.
 * @param {unknown} [line]
 */
export function endlessLoop(language, seconds, request, line) {
  const what = request ? `reply within ${seconds} s ${circumstances(request)}` : `load within ${seconds} s`;
  const where = request ? 'in that handler' : 'outside the handlers';
  const message = `The program did not ${what}, and was stopped. Look for an endless loop ${isLine(line) ? 'at this line' : where}.`;
  return reported(language, { message, line }, undefined);
}

/**
 * Returns the error for a recording that exceeded its time limit.
 * @param {Language} language
 * @param {number} seconds
 * @param {unknown} [line]
 */
export function endlessRecording(language, seconds, line) {
  const advice =
    'It has either too many runs to try in that time, or an endless loop. For a large saga, check a part of it, lower the bounds or use the command line.';
  return reported(
    language,
    { message: `The code did not finish within ${seconds} s, and was stopped. ${advice}`, line },
    undefined,
  );
}

/**
 * @param {unknown} value
 * @returns {value is number}
 */
const isLine = (value) => typeof value === 'number' && Number.isInteger(value) && value > 0 && value < 2 ** 31;

/**
 * Describes a request of the wire protocol, as in "when p1 in READY received COMMIT from C".
 * @param {string} request
 */
function circumstances(request) {
  /** @param {unknown} value */
  const name = (value) => String(value).slice(0, MAX_NAME_LENGTH);
  try {
    const { node, state, input } = JSON.parse(request);
    const process = typeof state?.state === 'string' ? `${name(node)} in ${name(state.state)}` : name(node);
    if ('boot' in input) return `when ${process} ${input.boot.length > 0 ? 'restarted' : 'booted'}`;
    if ('start' in input) return `when ${process} started the transaction`;
    if ('timeout' in input) return `when the timer ${name(input.timeout)} of ${process} fired`;
    if ('finished' in input) return `when ${process} finished ${name(input.finished)} with ${name(input.outcome)}`;
    return `when ${process} received ${name(input.body.type)} from ${name(input.src)}`;
  } catch {
    // Only the greeting has no input.
    return 'when it was asked for its declarations';
  }
}
