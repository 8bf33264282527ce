// Runs a saga directly against in-memory services, under every single fault. It shares no code with the kit.
import { setImmediate as tick } from 'node:timers/promises';

const UNDOES = { release: 'reserve', refund: 'charge' };
const CALLS = ['reserve', 'charge', 'release', 'refund', 'alert'];
const MAX_REQUESTS = 100;

/** Services that are idempotent, and reject a step that arrives after its compensation. */
class Services {
  applied = new Set();
  undone = new Set();
  steps = new Set();
  late = [];
  attempts = new Map();
  recoveries = 0;
  isAlerted = false;
  hasFailedAlert = false;
  hasTriedUndo = false;
  stepErrors = new Set();

  constructor(faults) {
    this.faults = faults;
  }

  apply(key) {
    if (!this.undone.has(key)) this.applied.add(key);
  }

  serve(name, id) {
    const key = `${UNDOES[name] ?? name} ${id}`;
    const { step, recovery } = this.faults;
    let effect = () => this.apply(key);
    let fault;
    if (name === 'alert' || UNDOES[name]) {
      effect = name === 'alert' ? () => (this.isAlerted = true) : () => this.applied.delete(key) + this.undone.add(key);
      this.hasTriedUndo ||= name !== 'alert';
      this.recoveries += 1;
      if (recovery?.attempt === this.recoveries) fault = recovery.when;
    } else {
      this.steps.add(key);
      this.attempts.set(key, (this.attempts.get(key) ?? 0) + 1);
      if (step?.key === key && this.attempts.get(key) <= step.attempts) fault = step.when;
    }
    if (fault === 'late') this.late.push(effect);
    else if (fault !== 'before') effect();
    if (!fault) return;
    const error = new Error(`${name} failed`);
    this.hasFailedAlert ||= name === 'alert';
    if (this.steps.has(`${name} ${id}`)) this.stepErrors.add(error);
    throw error;
  }
}

async function execute(body, isAsync, faults, usualSteps) {
  const services = new Services(faults);
  const pending = [];
  const call = (name) => (id) => {
    if (!isAsync) return services.serve(name, id);
    return new Promise((resolve) => pending.push(resolve)).then(() => services.serve(name, id));
  };
  const saga = new Function(...CALLS, `'use strict'; return ${isAsync ? 'async' : ''} (order) => {\n${body}\n}`)(
    ...CALLS.map(call),
  );
  let [ending, hasCrashed] = [undefined, false];
  let thrown;
  const listeners = process.listeners('unhandledRejection');
  process.removeAllListeners('unhandledRejection').on('unhandledRejection', () => (hasCrashed = true));
  const order = { id: 'order-1', amount: 250, items: [{ sku: 'a' }, { sku: 'b' }] };
  (async () => saga(order))().then(
    () => (ending = 'succeeded'),
    (error) => ([ending, thrown] = ['failed', error]),
  );
  await tick();
  for (let count = 0; pending.length > 0 && !hasCrashed && count < MAX_REQUESTS; count += 1) {
    (faults.isReversed ? pending.pop() : pending.shift())();
    await tick();
  }
  process.removeAllListeners('unhandledRejection');
  for (const listener of listeners) process.on('unhandledRejection', listener);
  for (const effect of services.late) effect();
  const isComplete =
    ending === 'succeeded' ? services.applied.size === services.steps.size : services.applied.size === 0;
  // A lost reply and the delivery of an alert are requirements.
  const hasEveryStep =
    services.applied.size === usualSteps?.size && [...usualSteps].every((key) => services.applied.has(key));
  const isLostReply = hasEveryStep && !services.hasTriedUndo && services.stepErrors.has(thrown);
  const isExcused = isLostReply || (services.hasFailedAlert && ending === 'failed');
  return { services, ending, isHalfDone: !isComplete && !services.isAlerted && !isExcused };
}

/** Returns 'broken' if the saga fails without a fault, 'half done' if some faults leave it so, and otherwise 'sound'. */
export async function judge(body, isAsync) {
  const usual = await execute(body, isAsync, {});
  if (usual.ending !== 'succeeded') return 'broken';
  const steps = [...usual.services.steps].flatMap((key) =>
    ['before', 'after', 'late'].flatMap((when) => [1, Infinity].map((attempts) => ({ key, when, attempts }))),
  );
  for (const step of [undefined, ...steps]) {
    for (const isReversed of [false, true]) {
      const { services, isHalfDone } = await execute(body, isAsync, { step, isReversed }, usual.services.steps);
      if (isHalfDone) return 'half done';
      for (let attempt = 1; attempt <= services.recoveries; attempt += 1) {
        for (const when of ['before', 'after']) {
          if (
            (await execute(body, isAsync, { step, isReversed, recovery: { attempt, when } }, usual.services.steps))
              .isHalfDone
          )
            return 'half done';
        }
      }
    }
  }
  return 'sound';
}
