/** An error to show to the user. Any other exception means that the worker is broken. */
export class Failure extends Error {
  /**
   * @param {'error' | 'loop'} kind
   * @param {string} message
   * @param {number} [line] A line of the program.
   */
  constructor(kind, message, line) {
    super(message);
    this.report = { kind, message, line };
  }
}
