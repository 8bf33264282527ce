// Runs a definition in aws-local-stepfunctions against services in memory. Every task has a local handler, so nothing is sent to AWS.
import { setImmediate as untilIdle } from 'node:timers/promises';
import { StateMachine } from 'aws-local-stepfunctions';
import { statesOf } from './edits.mjs';

/** The call whose handler has just returned. The next timer is its timeout. */
let newCall = null;

// Waits and retries take no time, and a task times out only if a fault says so.
globalThis.setTimeout = (callback) => {
  if (!newCall || newCall.timesOut) queueMicrotask(callback);
  newCall = null;
};

const never = () => Promise.withResolvers().promise;
const reject = () => Promise.reject(Object.assign(new Error('{"errorType":"ServiceError"}'), { name: 'ServiceError' }));

function replyTo(resource, payload) {
  if (resource.includes('lambda'))
    return { StatusCode: 200, ExecutedVersion: '1', Payload: { ...payload, ref: 'r-1' } };
  if (resource.includes('putObject')) return { ETag: 'tag' };
  return resource.includes('sns') ? { MessageId: 'm' } : {};
}

/** Handles one request. A fault strikes `before` or `after` the effect, is a `timeout` after it, or means that the request is `lost`. */
function serve(saga, world, [task, state], request) {
  const fault = world.faults.find((it) => it.task === task && !(it.isBrief && world.calls.includes(task)));
  const work = saga.work[task] ?? {};
  world.calls.push(task);
  newCall = { timesOut: ['timeout', 'lost'].includes(fault?.kind) };
  if (fault?.kind === 'lost') return never();

  const payload = request.Payload ?? {};
  const id = payload.orderId ?? (request.Item ?? request.Key)?.orderId?.S ?? request.Key;
  const isMalformed = !work.alerts && (typeof id !== 'string' || typeof payload.skus === 'string');
  if (fault?.kind === 'before' || isMalformed) return reject();

  // Undoing an unknown id does nothing, as the checker's requirements demand.
  for (const sku of payload.skus ?? [payload.sku]) {
    const effect = [work.does ?? work.undoes, id, sku].filter(Boolean).join(' ');
    if (work.does) world.applied.add(effect);
    else world.applied.delete(effect);
  }
  world.hasAlerted ||= Boolean(work.alerts);

  if (fault) return newCall.timesOut ? never() : reject();
  return Promise.resolve({
    ...replyTo(state.Resource, saga.echoes ? payload : {}),
    SdkHttpMetadata: { HttpStatusCode: 200 },
  });
}

async function run(saga, definition, input, faults) {
  const world = { faults, applied: new Set(), calls: [], hasAlerted: false };
  const tasks = statesOf(definition).filter(([, state]) => state.Type === 'Task');
  // A fix numbers its copies of a task, which do the same work.
  const handler = (name, state) => (request) => serve(saga, world, [name.replace(/\d+$/, ''), state], request);
  const handlers = Object.fromEntries(tasks.map(([name, state]) => [name, handler(name, state)]));

  const machine = new StateMachine(structuredClone(definition), { validationOptions: { noValidate: true } });
  const context = { Execution: { Id: 'e-1' } };
  const { result } = machine.run(structuredClone(input), {
    context,
    overrides: { taskResourceLocalHandlers: handlers },
  });
  const error = await result.then(
    () => null,
    (failure) => failure.cause ?? failure,
  );
  await untilIdle();

  const { applied, calls, hasAlerted } = world;
  const isWhole = applied.size === saga.effects.length && saga.effects.every((effect) => applied.has(effect));
  // An execution that fails after its last step, without a lasting fault, is a completed saga.
  const isComplete = isWhole && (!error || !faults.some((fault) => saga.work[fault.task] && !fault.isBrief));
  const isClean = Boolean(error) && applied.size === 0;
  const missingPath = error?.message.match(/'(\$.*)' does not point to a value/)?.[1] ?? null;
  return { faults, calls, missingPath, isComplete, isPartial: !isComplete && !isClean, hasAlerted };
}

/** Tries each failure of a forward task, alone and with one of a compensation. */
async function allRuns(saga, definition, input) {
  const calm = await run(saga, definition, input, []);
  const singles = [calm];
  for (const task of new Set(calm.calls.filter((it) => !saga.work[it]?.undoes && !saga.work[it]?.alerts))) {
    for (const kind of ['before', 'after', 'timeout'])
      singles.push(await run(saga, definition, input, [{ task, kind }]));
  }

  const doubles = [];
  for (const { calls, faults } of singles) {
    for (const task of new Set(calls.filter((it) => saga.work[it]?.undoes))) {
      for (const fault of [{ kind: 'before', isBrief: true }, { kind: 'before' }, { kind: 'lost' }]) {
        doubles.push(await run(saga, definition, input, [...faults, { task, ...fault }]));
      }
    }
  }
  return { singles, doubles };
}

/** Returns whether a definition is `harmful`, `broken` without harm or `sound`, and the first fault and unread path of each harmful run. */
export async function judge(saga, definition) {
  const singles = [];
  const all = [];
  for (const input of saga.inputs) {
    const runs = await allRuns(saga, definition, input);
    singles.push(...runs.singles);
    all.push(...runs.singles, ...runs.doubles);
  }

  const harmful = all.filter((it) => it.isPartial && !it.hasAlerted);
  const harms = harmful.map(({ faults, missingPath }) => ({
    task: faults[0]?.task,
    kind: faults[0]?.kind,
    missing_path: missingPath,
  }));
  if (harms.length > 0) return { truth: 'harmful', harms };

  const isBroken = singles.some((it) => it.isPartial) || !all.some((it) => it.isComplete);
  return { truth: isBroken ? 'broken' : 'sound', harms };
}
