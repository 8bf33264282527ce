// Chooses the inputs of one execution, within the bounds on failures.

/** @import { Call, Edge, Ending, Execution } from './execution.mjs' */
/** @import { Recorder } from './recorder.mjs' */
/** @import { Timer } from './timers.mjs' */

/** @typedef {{ result?: number, abandons: number[], starts: number[], edges?: Edge[], end?: Ending, differs?: number, returned?: number }} Node */
/** @typedef {{ path: Edge[], key: string, index: number }} Withheld A failure of a request, which the bounds leave out after a path. */

/** The number of failures of a forward request, and of results of any request, for which every alternative is tried. */
const FULL_ATTEMPTS = 2;
/** From this failure or polling result of a request on, one execution repeats it until the function does something else. */
const FAST_FORWARD = 10;
export const UNLIMITED = 1_000;
/** The number of failures or polling results after which a loop that also makes other calls is given up. */
const MAX_SLOW_RETRIES = 30;
/** The number of inputs after which a run beyond the bounds is given up. */
const MAX_FURTHER_INPUTS = 100;
/** The number of failures that fallbacks may add to the bound of a run. */
const MAX_FURTHER_FAILURES = 3;
export const REMEDY = 'pass random values and times as arguments, and keep no state between runs';

/** Follows one path through the tree, and extends it with a node for each new input. */
export class Walk {
  /** @type {Map<string, { count: number, last: number, isRecovery: boolean }>} The requests that have used the budget. */
  #failed = new Map();
  /** @type {Map<string, { count: number, last: number }>} The latest sample result of each request, and how many in a row were not the first. */
  #polled = new Map();
  /** @type {Map<Call | Timer, number>} The calls and timers that earlier nodes have started. */
  #started = new Map();
  /** @type {Map<string, string>} The step of each request so far that only a failure reaches. */
  #fallbacks = new Map();
  #hasOvertaken = false;
  /** @type {{ edge: Edge, count: number } | undefined} */
  #repeating;
  /** @type {Edge[]} */
  #taken = [];

  /** @param {Recorder} recorder @param {Edge[]} path */
  constructor(recorder, path) {
    this.recorder = recorder;
    this.path = path;
  }

  /** @param {Execution} execution @param {Call} [only] A synchronous call, which must end before any other input. */
  choose(execution, only) {
    const repeated = this.#repeat(execution);
    if (repeated || execution.isOver) return repeated;
    const slow = execution.calls.find(({ key }) =>
      [this.#failed, this.#polled].some((it) => (it.get(key)?.count ?? 0) >= MAX_SLOW_RETRIES),
    );
    if (slow)
      return void execution.unsupported(
        slow.line,
        `\`${slow.declared.name}\` is repeated more than ${MAX_SLOW_RETRIES} times with other calls in between; limit the loop`,
      );
    if (this.#failed.size === 0)
      for (const { key, declared } of execution.calls) this.recorder.usual.set(key, declared.name);
    for (const { key, declared } of execution.calls)
      if (declared.role === 'step' && !this.recorder.usual.has(key)) this.#fallbacks.set(key, declared.name);
    const timers = only ? [] : [...execution.timers];
    const changes = this.#changes(execution.calls, timers);
    const edges = execution.calls.flatMap((call) => this.#edges(call, Boolean(only) && call !== only));
    // The first edge must continue the run without faults.
    edges.sort((a, b) => Number(a.to === 'skip') - Number(b.to === 'skip'));
    const overtaken = execution.calls.find((call) => this.#canFail(call));
    for (const timer of timers) {
      if (!timer.isBackoff)
        this.recorder.notes.add('At most one timer in a run overtakes a call, and it counts as a failure of that call');
      const mayFire = timer.isBackoff || (overtaken && !this.#hasOvertaken);
      edges.push({ on: 'result', call: Number(this.#started.get(timer)), index: 0, to: mayFire ? undefined : 'skip' });
    }
    this.#noteWithheld(only ? [only] : execution.calls);
    const edge = this.#take(execution, { ...changes, edges });
    if (!edge) return undefined;
    const call = execution.calls.find((it) => this.#started.get(it) === edge.call);
    const timer = timers.find((it) => this.#started.get(it) === edge.call);
    this.#started.delete(call ?? /** @type {Timer} */ (timer));
    if (timer && !timer.isBackoff && overtaken) {
      this.#hasOvertaken = true;
      this.#charge(overtaken);
    } else if (call && edge.on === 'failure') {
      const record = this.#charge(call);
      record.count += 1;
      record.last = edge.index;
      if (record.count >= FAST_FORWARD) this.#repeating = { edge, count: record.count };
    } else if (call) {
      const count = edge.index > 0 ? (this.#polled.get(call.key)?.count ?? 0) + 1 : 0;
      this.#polled.set(call.key, { count, last: edge.index });
      if (count >= FAST_FORWARD) this.#repeating = { edge, count };
    }
    return { ...edge, timer };
  }

  /** Returns whether the walk has followed its whole path. */
  hasArrived() {
    return this.#taken.length >= this.path.length;
  }

  /** Notes the failures that the bounds leave out, once for each call and the input before it. @param {Call[]} calls */
  #noteWithheld(calls) {
    const { withheld } = this.recorder;
    const previous = this.#taken.at(-1);
    for (const call of calls.filter((it) => !this.#canFail(it))) {
      for (const index of call.declared.failures.keys()) {
        const key = `${previous?.call} ${previous?.on} ${previous?.index} ${call.id} ${index}`;
        if (!withheld.has(key)) withheld.set(key, { path: [...this.#taken], key: call.key, index });
      }
    }
  }

  /** Visits a node, and returns the edge to follow. @param {Execution} execution @param {Node} reached */
  #take(execution, reached) {
    const node = this.#visit(execution, reached);
    if (!node?.edges) return undefined;
    const open = node.edges.filter(({ to }) => to === undefined);
    const edge = this.path[this.#taken.length] ?? open[0];
    for (const other of this.hasArrived() ? open.slice(1).reverse() : []) {
      const isResult = other.on === 'result' && execution.calls.some(({ id }) => id === other.call);
      const paths = isResult && this.#failed.size === 0 ? this.recorder.faultlessPaths : this.recorder.paths;
      paths.push([...this.#taken, other]);
    }
    this.#taken.push(edge);
    return edge;
  }

  /** Returns the previous outcome again, if the function has only repeated the call. @param {Execution} execution */
  #repeat(execution) {
    const repeating = this.#repeating;
    const fresh = execution.calls.filter((call) => !this.#started.has(call));
    if (!repeating || fresh.length !== 1 || fresh[0].id !== repeating.edge.call) return (this.#repeating = undefined);
    repeating.count += 1;
    const isPolling = repeating.edge.on === 'result';
    if (isPolling)
      this.recorder.notes.add(
        `A call that is polled ${FAST_FORWARD} times keeps its result until the function gives up; a run with the same result ${UNLIMITED} times is left out`,
      );
    else
      this.recorder.notes.add(
        `A call that has failed ${FAST_FORWARD} times keeps failing until the function gives up; ${UNLIMITED} attempts count as unlimited`,
      );
    if (repeating.count < UNLIMITED) return repeating.edge;
    repeating.edge.to = isPolling ? 'skip' : 'retry';
    execution.isOver = true;
    return undefined;
  }

  /** @param {Call[]} calls @param {Timer[]} [timers] */
  #changes(calls, timers = []) {
    /** @type {Map<Call | Timer, number>} */
    const now = new Map(calls.map((call) => [call, call.id]));
    for (const timer of timers) {
      let id = this.#started.get(timer);
      for (let instance = 1; id === undefined; instance += 1) {
        const candidate = this.recorder.intern({ line: timer.line, instance });
        if (![...this.#started.values(), ...now.values()].includes(candidate)) id = candidate;
      }
      now.set(timer, id);
    }
    const abandons = [...this.#started].filter(([it]) => !now.has(it)).map(([, id]) => id);
    const starts = [...now].filter(([it]) => !this.#started.has(it)).map(([, id]) => id);
    this.#started = now;
    return { abandons, starts };
  }

  /** It takes a failure to reach a fallback, so each allows one more. So do the further requests of one step. */
  #furtherFailures() {
    const usual = new Set(this.recorder.usual.values());
    const requests = [...this.#fallbacks.values()];
    const steps = [...new Set(requests)];
    const further = steps.map((name) => requests.filter((it) => it === name).length - Number(!usual.has(name)));
    const fallbacks = steps.filter((name) => !usual.has(name));
    return Math.min(fallbacks.length + Math.max(0, ...further), MAX_FURTHER_FAILURES);
  }

  /** @param {Call} call */
  #canFail(call) {
    const { stepFailures, compensationFailures } = this.recorder.host;
    if (this.#failed.has(call.key)) return true;
    const used = [...this.#failed.values()].filter(({ isRecovery }) => isRecovery === call.isRecovery);
    if (call.isRecovery) return used.length < compensationFailures;
    return stepFailures > 0 && used.length < stepFailures + this.#furtherFailures();
  }

  /** @param {Call} call */
  #charge(call) {
    const { key, isRecovery } = call;
    const record = this.#failed.get(key) ?? { count: 0, last: 0, isRecovery };
    this.#failed.set(key, record);
    return record;
  }

  /** @param {Call} call @param {boolean} isBlocked @returns {Edge[]} */
  #edges(call, isBlocked) {
    /** @param {string} on @param {number} index @param {string | false} reason The rule that leaves the input out, if any. */
    const edge = (on, index, reason) => {
      const note = isBlocked ? 'No other call ends during a synchronous call' : reason;
      if (note) this.recorder.notes.add(note);
      return { on, call: call.id, index, to: note ? 'skip' : undefined };
    };
    const { count = 0, last = 0 } = this.#failed.get(call.key) ?? {};
    // Mixing failures with a repeated result would make the number of runs exponential.
    const previous = count === 0 ? this.#polled.get(call.key)?.last : 0;
    const polling =
      call.results.length >= FULL_ATTEMPTS &&
      `After ${FULL_ATTEMPTS} results, a repeated call returns its first sample result or, unless it has failed, its previous one`;
    const results = (call.declared.results ?? [0]).map((_, index) =>
      edge('result', index, index > 0 && index !== previous && polling),
    );
    const isNarrow = count >= (call.isRecovery ? this.recorder.host.compensationFailures : FULL_ATTEMPTS);
    const narrowing =
      isNarrow && 'After its first failures, a retried call either succeeds or fails in the same way again';
    const failures = call.declared.failures.map((_, index) => index);
    if (this.#canFail(call))
      return [...results, ...failures.map((index) => edge('failure', index, index !== last && narrowing))];
    // The search does not count a timer as a failure, so it still expects these.
    return [
      ...results,
      ...(this.#hasOvertaken ? failures.map((index) => ({ on: 'failure', call: call.id, index, to: 'skip' })) : []),
    ];
  }

  /** Adds a node, or compares it with the one that an earlier execution has added. @param {Execution} execution @param {Node} node */
  #visit(execution, node) {
    const { nodes, calls } = this.recorder;
    [node.result, execution.result] = [execution.result, undefined];
    const via = this.#taken.at(-1);
    const index = via ? via.to : nodes.length > 0 ? 0 : undefined;
    if (index === undefined) {
      if (via) via.to = nodes.length;
      nodes.push(node);
      return node;
    }
    const known = nodes[Number(index)];
    /** @param {Node} it */
    const shape = (it) =>
      JSON.stringify([it.starts.map((id) => ({ ...calls[id], arguments: '', values: 0 })), it.edges?.length]);
    const changed = calls[node.starts.find((id, position) => id !== known?.starts[position]) ?? known?.starts[0]];
    if (!known || shape(known) !== shape(node)) {
      this.recorder.problem(
        changed?.line ?? 0,
        `the function behaves differently when it is run again with the same outcomes; ${REMEDY}`,
      );
      execution.isOver = true;
      return undefined;
    }
    if (String(known.starts) === String(node.starts)) return known;
    this.recorder.problem(
      changed.line,
      `the arguments of \`${changed.name}\` differ when the function is run again; ${REMEDY}`,
    );
    // The run goes on with the calls of the first execution, so that its defects are still found.
    for (const [it, id] of this.#started) {
      if (!node.starts.includes(id) || !('id' in it)) continue;
      it.id = known.starts[node.starts.indexOf(id)];
      this.#started.set(it, it.id);
    }
    return known;
  }

  /** @param {Execution} execution @param {Ending} end */
  end(execution, end) {
    const node = this.#visit(execution, { ...this.#changes(execution.calls), end });
    const { returned } = execution;
    if (!node || !returned || end.kind !== 'succeeded') return;
    const key = JSON.stringify(returned);
    if (!this.recorder.returns.has(key)) this.recorder.returns.set(key, { ...returned, nodes: [] });
    this.recorder.returns.get(key)?.nodes.push(node);
  }
}

/**
 * Returns a driver that follows a path, and from then on makes every attempt of one request fail.
 * @param {Walk} walk @param {Withheld} failure @returns {Execution['driver']}
 */
export function beyondBounds(walk, { key, index }) {
  let inputs = 0;
  return {
    choose(execution, only) {
      if (!walk.hasArrived()) return walk.choose(execution, only);
      execution.isOver ||= ++inputs > MAX_FURTHER_INPUTS;
      if (execution.isOver) return undefined;
      const calls = only ? [only] : execution.calls;
      const failing = calls.find((call) => call.key === key && index < call.declared.failures.length);
      return failing ? { on: 'failure', call: failing.id, index } : { on: 'result', call: calls[0].id, index: 0 };
    },
    end() {},
  };
}
