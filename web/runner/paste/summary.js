// Turns the runs of a survey into its lists, and into what the kit needs to record the function.

/** @import { Learned, Refusal } from '../../../program/kits/javascript/coordinator-saga/pasted.mjs' */
/** @import { Explorer, Trial } from './survey.js' */

/** Beyond this many combinations of answers that succeed, a run of the recording takes only one unusual answer. */
const MAX_COMBINATIONS = 200;
const REFUSES = /declin|insufficient|refus|reject|denied|invalid|validation|stock|soldout|not_?found|conflict|duplicate|exists|card/i;
/** A bad status of these calls may be an error of the server, after which the effect is unknown. */
const HTTP = /(^|\.)(fetch|axios|post|put|patch|request)\b/;

/** Returns the first four letters of each word in a name. @param {string} name */
const stemsOf = (name) => (name.match(/[A-Za-z][a-z]{3,}/g) ?? []).map((word) => word.slice(0, 4).toLowerCase()).filter((stem) => !/erro|exce|serv|clie|requ/.test(stem));

/** Gives each call a name of its own. @param {Explorer} explorer */
function callsOf(explorer) {
  const made = [...(explorer.best?.calls ?? []), ...explorer.trials.flatMap((it) => it.calls)];
  const groups = [...new Set(made.map((it) => it.id))].map((id) => made.filter((it) => it.id === id));
  return groups.map((group) => {
    const [call] = group;
    const namesakes = groups.map(([it]) => it).filter((it) => it.name === call.name).sort((a, b) => a.line - b.line);
    const name = namesakes.length > 1 ? `${call.name} #${namesakes.indexOf(call) + 1}` : call.name;
    const local = group.every((it) => explorer.isLocal(it));
    const isAwaited = group.some((it) => explorer.isAwaited(it));
    return { ...call, name, local, isAwaited, isInTransaction: call.isInTransaction && !local, takes: [...new Set(group.flatMap((it) => it.takes))] };
  });
}

/** @param {Explorer} explorer */
function endingsOf({ trials, best, outline }) {
  const returned = trials.filter((it) => it.hasReturned && !it.isStopped);
  const usual = [...(best?.work ?? [])];
  const isEarly = (/** @type {Trial} */ { run, work, setbacks }) => run.looksFailed !== false && (run.faults > 0 || (run.hasResult && setbacks > Number(best?.setbacks)) || (outline.returns.includes(run.lastLine) && (!run.hasResult || [...work].every((id) => usual.includes(id))) && usual.some((id) => !work.has(id))));
  return [...new Set(returned.map((it) => it.run.lastLine))].sort((a, b) => a - b).map((line) => {
    const runs = returned.filter((it) => it.run.lastLine === line);
    const failed = line !== best?.run.lastLine && runs.every((it) => it.run.looksFailed ?? (!it.isClean || isEarly(it)));
    return { line, failed, isMixed: !failed && runs.some((it) => it.run.looksFailed) };
  });
}

/** Finds the answers about a call after which no run succeeds. @param {Trial[]} trials @param {Trial[]} successes */
function refusalsOf(trials, successes) {
  const succeeding = new Set(successes.flatMap((it) => it.decisions).map(({ topic, answer }) => `${topic} ${answer}`));
  const forward = new Set(successes.flatMap((it) => [...it.work]));
  /** @type {Map<string, Refusal>} */
  const found = new Map();
  for (const { decisions } of trials) {
    for (const [index, { topic, line, outcome, answer, context }] of decisions.entries()) {
      if (!outcome || typeof answer !== 'boolean' || found.has(topic) || !forward.has(outcome.id)) continue;
      const { id, isError = false } = outcome;
      const givesUp = !context && !succeeding.has(`${topic} ${answer}`) && succeeding.has(`${topic} ${!answer}`);
      if (!(isError ? answer && (topic.includes(' instanceof ') || REFUSES.test(topic.replace(id, ''))) : givesUp)) continue;
      const answers = Object.fromEntries(decisions.slice(0, index + 1).filter((it) => it.outcome === outcome).map((it) => [it.topic, it.answer]));
      found.set(topic, { id, line, topic, isError, answers });
    }
  }
  return [...found.values()];
}

/** Leaves a class such as `PaymentDeclined` to the calls that it is named after, if there are any. @param {Refusal[]} refusals @param {(id: string) => string} nameOf */
function exclusionsOf(refusals, nameOf) {
  const classOf = (/** @type {Refusal} */ { topic }) => / instanceof ([\w.]+)$/.exec(topic)?.[1] ?? '';
  const isOwner = (/** @type {Refusal} */ it) => stemsOf(classOf(it)).some((stem) => stemsOf(nameOf(it.id)).includes(stem));
  const foreign = refusals.filter((it) => !isOwner(it) && refusals.some((other) => classOf(other) === classOf(it) && isOwner(other)));
  // The errors of a library, such as `Stripe.errors.CardError`, come only from its calls.
  const isLibrary = (/** @type {Refusal} */ it) => classOf(it).toLowerCase().startsWith(`${nameOf(it.id).split('.')[0]}.`);
  const ownersOf = (/** @type {string} */ kind) => refusals.filter((it) => classOf(it) === kind && isOwner(it) && !isLibrary(it)).map((it) => it.id);
  return Object.fromEntries(foreign.map((it) => [it.topic, { name: nameOf(it.id), kind: classOf(it), owners: ownersOf(classOf(it)) }]));
}

/** @param {Explorer} explorer */
export function summarize(explorer) {
  const { trials, best, entry, usual, isAsync } = explorer;
  const [calls, endings] = [callsOf(explorer), endingsOf(explorer)];
  const listed = calls.filter((it) => !it.isInTransaction);
  const nameOf = (/** @type {string} */ id) => listed.find((it) => it.id === id)?.name ?? '';
  const successes = trials.filter((it) => it.isClean && !endings.find(({ line }) => line === it.run.lastLine)?.failed);
  const candidates = refusalsOf(trials, successes).filter((it) => nameOf(it.id));
  const excluded = exclusionsOf(candidates, nameOf);
  const refusals = candidates.filter((it) => !excluded[it.topic]);
  const decided = successes.flatMap((it) => it.decisions);
  const combinations = (best?.decisions ?? []).reduce((product, { topic }) => product * new Set(decided.filter((it) => it.topic === topic).map((it) => it.answer)).size, 1);
  const isLikely = (/** @type {Refusal} */ { id, topic, isError }) => {
    const about = topic.replace(id, '');
    return REFUSES.test(about) || (!isError && !HTTP.test(nameOf(id)) && /^→ is|ok\b|succe|approved|error|status|count|affected/i.test(about));
  };
  const isForward = (/** @type {string} */ id) => (best ? successes : trials.filter((it) => it.failing.size === 0)).some((it) => it.calls.some((call) => call.id === id));
  /** @type {Learned} */
  const learned = {
    entry, usual, refusals, excluded, isAsync,
    calls: Object.fromEntries(calls.map(({ id, name, isAwaited, isInTransaction }) => [id, { name, isAwaited, isInTransaction, isForward: isForward(id) }])),
    unset: [...explorer.unset],
    mixed: endings.filter((it) => it.isMixed).map((it) => it.line),
    isLarge: combinations > MAX_COMBINATIONS,
  };
  const rows = refusals.filter((it) => it === refusals.find(({ line, id }) => line === it.line && id === it.id));
  return {
    learned,
    calls: listed.map(({ id, name, line, takes, local }) => ({ name, line, forward: isForward(id), takes: takes.filter((it) => it !== id).map(nameOf).filter(Boolean), local })),
    endings: endings.map(({ line, failed }) => ({ line, failed })),
    refusals: rows.map((it) => ({ line: it.line, call: nameOf(it.id), likely: isLikely(it) })),
  };
}
