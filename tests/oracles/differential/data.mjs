// Runs definitions that pass data in aws-local-stepfunctions. Reads a JSON array of cases from standard input, and
// prints the top-level states that each has visited. Every task has a local handler, so nothing is sent to AWS.
import process from 'node:process';
import { json } from 'node:stream/consumers';
import { StateMachine } from 'aws-local-stepfunctions';

/** @type {{ state: string, error: string | null }[]} */
let visits = [];

const { execute } = StateMachine.prototype;
StateMachine.prototype.execute = function (input, options, cleanUp) {
  // A later call belongs to a branch.
  if (visits.length === 0) {
    options.eventLogger.dispatchStateEnteredEvent = (state) => visits.push({ state, error: null });
    options.eventLogger.dispatchStateFailedEvent = (_state, _type, _input, error) => (visits.at(-1).error = error.name);
  }
  return execute.call(this, input, options, cleanUp);
};

/** Returns a handler that fails if the reply is the name of an error, and otherwise returns the reply. */
function handler(reply) {
  if (typeof reply === 'string') return () => Promise.reject(Object.assign(new Error(reply), { name: reply }));
  return () => structuredClone(reply);
}

const runs = [];
for (const { definition, input, replies } of await json(process.stdin)) {
  visits = [];
  const handlers = Object.fromEntries(Object.entries(replies).map(([task, reply]) => [task, handler(reply)]));
  const machine = new StateMachine(definition, { validationOptions: { noValidate: true } });
  // The last visit records the error of an execution that fails.
  await Promise.allSettled([machine.run(input, { overrides: { taskResourceLocalHandlers: handlers } }).result]);
  runs.push(visits);
}
process.stdout.write(JSON.stringify(runs));
