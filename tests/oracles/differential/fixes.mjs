// Runs sagas before and after their fixes in aws-local-stepfunctions, with the same failures. Reads a JSON array of cases
// from standard input, and prints the runs that have become worse. Every task has a local handler, so nothing is sent to AWS.
import process from 'node:process';
import { json } from 'node:stream/consumers';
import { setImmediate as untilIdle } from 'node:timers/promises';
import { StateMachine } from 'aws-local-stepfunctions';

/**
 * @typedef {Record<string, any>} Json
 * @typedef {{ kind: 'do' | 'undo' | 'query' | 'alert' | 'other', id: number, recovers: boolean }} Work
 * @typedef {{ before: Json, after: Json, steps: number, works: Record<string, Work> }} Case
 * @typedef {{ kind: string, id: number, reply: string, hasEffect?: boolean, isBrief?: boolean }} Fault
 * @typedef {{ applied: Set<number>, calls: Work[], hasOutage: boolean }} World
 */

/** The number of states and timers after which a run counts as endless. */
const MAX_EVENTS = 300;
const INPUT = { id: 'order-1', customerId: 'customer-1', email: 'customer' };
const CONTEXT = { Task: { Token: 'token' }, Execution: { Id: 'execution', Name: 'execution' } };
const [ERROR, SILENCE, REFUSAL] = ['States.TaskFailed', 'silence', 'refusal'];
/** The kinds of task that can fail. A run has at most one fault from each group. */
const GROUPS = [['do', 'query'], ['undo', 'other'], ['alert']];

/** @type {{ now: number, events: number, timers: Set<{ time: number, callback: () => void }> }} */
let clock;
globalThis.setTimeout = (callback, delay) => {
  const timer = { time: clock.now + delay, callback };
  if (delay < Infinity) clock.timers.add(timer);
  return timer;
};
globalThis.clearTimeout = (timer) => clock.timers.delete(timer);
// The package creates several errors in each run, and their stacks take much of the time.
Error.stackTraceLimit = 0;

const { execute } = StateMachine.prototype;
StateMachine.prototype.execute = function (input, options, cleanUp) {
  options.eventLogger.dispatchStateEnteredEvent = () => {
    if (++clock.events > MAX_EVENTS) throw new Error('endless');
  };
  return execute.call(this, input, options, cleanUp);
};

/** @type {(definition: Json) => [string, Json][]} */
const tasks = ({ States }) =>
  Object.entries(States).flatMap(([name, state]) => {
    const bodies = state.Branches ?? [state.ItemProcessor ?? state.Iterator].filter(Boolean);
    return state.Type === 'Task' ? [[name, state]] : bodies.flatMap(tasks);
  });

/** @type {(state: Json, work: Work, faults: Fault[], world: World, input: Json) => Promise<Json>} */
async function serve(state, work, faults, world, input) {
  const isSame = (it) => it.kind === work.kind && it.id === work.id;
  let fault = faults.find(isSame);
  if ((fault?.isBrief || work.recovers) && world.calls.some(isSame)) fault = undefined;
  world.calls.push(work);
  if (work.kind === 'do' && (!fault || fault.hasEffect)) world.applied.add(work.id);
  if (work.kind === 'undo' && !fault && JSON.stringify(input).includes(INPUT.id)) world.applied.delete(work.id);
  world.hasOutage ||= Boolean(fault) && GROUPS[1].includes(work.kind);
  const isAwaited = input.InvocationType !== 'Event' && !state.Resource.endsWith(':startExecution');
  if (!fault || !isAwaited || fault.reply === REFUSAL) return { ok: !fault };
  const waits = state.TimeoutSeconds < Infinity || /\.sync|\.waitForTaskToken/.test(state.Resource);
  if (fault.reply === SILENCE && waits) return Promise.withResolvers().promise;
  throw Object.assign(new Error('fault'), { name: fault.reply === SILENCE ? ERROR : fault.reply });
}

/** @type {(definition: Json, saga: Case, faults: Fault[]) => Promise<{ flaws: string[], calls: Work[] }>} */
async function run(definition, { steps, works }, faults) {
  clock = { now: 0, events: 0, timers: new Set() };
  const world = { applied: new Set(), calls: [], hasOutage: false };
  const taskResourceLocalHandlers = {};
  for (const [name, state] of tasks(definition)) {
    if (!works[name]) throw new Error(`the work of ${name} is unknown`);
    // The package's default is 60 seconds. See `disagreements.rs`.
    state.TimeoutSeconds ??= Infinity;
    taskResourceLocalHandlers[name] = (input) => serve(state, works[name], faults, world, input);
  }
  const machine = new StateMachine(definition, { validationOptions: { noValidate: true } });
  let ending = null;
  const { result } = machine.run(INPUT, { overrides: { taskResourceLocalHandlers }, context: CONTEXT });
  result.then(
    () => (ending = 'succeeded'),
    () => (ending = 'failed'),
  );
  await untilIdle();
  while (!ending && clock.timers.size > 0 && ++clock.events <= MAX_EVENTS) {
    const timer = [...clock.timers].reduce((first, it) => (it.time < first.time ? it : first));
    clock.timers.delete(timer);
    clock.now = timer.time;
    timer.callback();
    await untilIdle();
  }
  const { applied, calls, hasOutage } = world;
  const isWhole = applied.size === 0 || (ending === 'succeeded' && applied.size === steps);
  // Only a person can settle a step that has failed after its effect, if the saga has no task to undo it.
  const canUndo = (/** @type {number} */ id) =>
    tasks(definition).some(([name]) => works[name].kind === 'undo' && works[name].id === id);
  const isStuck = faults.some((it) => it.hasEffect && !canUndo(it.id));
  const isHandedOver = (hasOutage || isStuck) && calls.some((it) => it.kind === 'alert');
  const flaws = [];
  if (!ending || clock.events > MAX_EVENTS) flaws.push('endless');
  if (!isWhole && !isHandedOver) flaws.push('half done');
  return { flaws, calls };
}

/** @type {(work: Work) => Fault[]} */
function faultsOf({ kind, id }) {
  const faults = [{ reply: ERROR }];
  if (kind !== 'alert') faults.push({ reply: SILENCE });
  if (kind === 'query') faults.push({ reply: REFUSAL });
  if (kind === 'do') {
    faults.push(...faults.map((it) => ({ ...it, hasEffect: true })));
    faults.push({ reply: 'DynamoDB.ConditionalCheckFailedException' });
    faults.push({ reply: 'Lambda.ServiceException', hasEffect: true, isBrief: true });
  }
  return faults.map((it) => ({ kind, id, ...it }));
}

/** @type {(saga: Case) => Promise<{ runs: number, was_broken: boolean, is_broken: boolean, worse: string[] }>} */
async function compare(saga) {
  const result = { runs: 0, was_broken: false, is_broken: false, worse: [] };
  const pending = [{ faults: [], groups: GROUPS }];
  for (const { faults, groups } of pending) {
    const [before, after] = [await run(saga.before, saga, faults), await run(saga.after, saga, faults)];
    result.runs += 1;
    result.was_broken ||= before.flaws.length > 0;
    result.is_broken ||= after.flaws.length > 0;
    for (const flaw of after.flaws.filter((it) => !before.flaws.includes(it))) {
      result.worse.push(`${flaw}, with ${JSON.stringify(faults)}`);
    }
    const called = new Map([...before.calls, ...after.calls].map((it) => [it.kind + it.id, it]));
    for (const fault of [...called.values()].flatMap(faultsOf)) {
      const group = groups.findIndex((it) => it.includes(fault.kind));
      if (group >= 0) pending.push({ faults: [...faults, fault], groups: groups.slice(group + 1) });
    }
  }
  return result;
}

const results = [];
for (const each of await json(process.stdin)) results.push(await compare(each));
process.stdout.write(JSON.stringify(results));
