// The runner's time limits, in seconds. They leave room for a slow phone or a busy computer.
const DEFAULTS = {
  /** To start a worker and its language. Downloads do not count. */
  start: 120,
  /** To run the program's top level, including its imports. */
  load: 20,
  /** To reply to one request, including the greeting. */
  reply: 5,
  /** For the search to work between two requests or reports of progress. */
  search: 60,
  /** To record a saga, including the program's top level. */
  record: 30,
  /** To forget a program. A slower worker is replaced without an error. */
  release: 5,
  /** Added for Python, so that it can first stop a loop itself, which finds the line and saves a restart. */
  grace: 3,
};

/**
 * Returns the current limits. Tests override any of them in the page's global `coordinatorTimeLimits`.
 * @returns {typeof DEFAULTS}
 */
export const timeLimits = () => ({ ...DEFAULTS, ...Reflect.get(globalThis, 'coordinatorTimeLimits') });
