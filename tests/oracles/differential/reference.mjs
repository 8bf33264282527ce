// Replays cases in aws-local-stepfunctions. Reads a JSON array of cases from standard input and prints their traces.
// Every task has a local handler, so nothing is sent to AWS.
import { AsyncLocalStorage } from 'node:async_hooks';
import process from 'node:process';
import { json } from 'node:stream/consumers';
import { setImmediate as untilIdle } from 'node:timers/promises';
import { StateMachine } from 'aws-local-stepfunctions';

/** The abort signal of the current branch or iteration. */
const branch = new AsyncLocalStorage();
/** The events of the current round. */
let events = [];
/** The request whose handler has just returned. The next timer is its timeout. */
let newRequest = null;

// Waits and retry intervals take no time, and a task times out only if the case says so.
globalThis.setTimeout = (callback) => {
  if (newRequest) newRequest.timeOut = callback;
  else queueMicrotask(callback);
  newRequest = null;
};

// The public event log is asynchronous and does not identify branches, so states are recorded where they are logged.
const { execute } = StateMachine.prototype;
StateMachine.prototype.execute = function (input, options, cleanUp) {
  options.eventLogger.dispatchStateEnteredEvent = (name) => record(`enter ${name}${input.item}`);
  const own = { signal: options.abortSignal, firstEvents: events };
  return branch.run(own, () => execute.call(this, input, options, cleanUp));
};

function record(text) {
  events.push({ text, ...branch.getStore() });
}

/** Returns whether an event belongs to a branch that the package started after a failure. See `disagreements.rs`. */
function isStray({ signal, firstEvents }) {
  return signal.aborted && firstEvents === events;
}

function taskNames({ States }) {
  return Object.entries(States).flatMap(([name, state]) => {
    const bodies = state.Branches ?? [state.ItemProcessor ?? state.Iterator].filter(Boolean);
    return state.Type === 'Task' ? [name] : bodies.flatMap(taskNames);
  });
}

function reply(requests, { task, error }) {
  const request = requests.findLast((it) => it.task === task && !it.isAnswered && !it.signal.aborted);
  if (!request) {
    events.push({ text: `nothing waits for ${task}`, signal: {} });
    return;
  }
  request.isAnswered = true;
  if (error === null) request.resolve({});
  else if (error === 'States.Timeout') request.timeOut();
  else request.reject(Object.assign(new Error(error), { name: error }));
}

async function replay({ definition, rounds, validates, keeps_strays: keepsStrays }) {
  const requests = [];
  const handler = (name) => (input) => {
    newRequest = { task: name + input.item, ...branch.getStore(), ...Promise.withResolvers() };
    requests.push(newRequest);
    record(`call ${newRequest.task}`);
    return newRequest.promise;
  };
  const taskResourceLocalHandlers = Object.fromEntries(taskNames(definition).map((name) => [name, handler(name)]));
  const machine = new StateMachine(definition, { validationOptions: { noValidate: !validates } });
  const options = { overrides: { taskResourceLocalHandlers }, context: { State: { Rules: {} } } };
  const trace = { rounds: [], ending: 'running' };
  for (const round of rounds) {
    events = [];
    Object.assign(options.context.State.Rules, round.rules);
    if (round.reply) {
      reply(requests, round.reply);
    } else {
      const { result } = machine.run({ item: '', items: [1, 2] }, options);
      result.then(
        () => (trace.ending = 'succeeded'),
        () => (trace.ending = 'failed'),
      );
    }
    await untilIdle();
    trace.rounds.push(
      events
        .filter((it) => keepsStrays || !isStray(it))
        .map((it) => it.text)
        .sort(),
    );
  }
  return trace;
}

const traces = [];
for (const each of await json(process.stdin)) traces.push(await replay(each));
process.stdout.write(JSON.stringify(traces));
