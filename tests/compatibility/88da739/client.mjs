// A client of the JavaScript module of 88da739. Frozen: do not edit.
import assert from 'node:assert/strict';

/** Asserts that each of the space-separated fields has the given type. */
export function hasFields(object, fieldsByType) {
  for (const [type, fields] of Object.entries(fieldsByType)) {
    for (const field of fields.split(' ')) assert.equal(typeof object[field], type, field);
  }
}

export default function client({ simulate, check, Search }) {
  const run = simulate('2pc-coordinator-crash');
  assert.deepEqual(run.decisions, { C: 'undecided', p1: 'undecided', p2: 'undecided', p3: 'undecided' });
  assert.deepEqual(run.blocked, ['p1', 'p2', 'p3']);
  assert.deepEqual(run.properties.filter(({ holds }) => !holds), []);
  hasFields(run, { string: 'protocol link', number: 'steps' });
  hasFields(run.story[3], { number: 'tick', string: 'sentence', object: 'events' });
  hasFields(run.properties[0], { string: 'id why', boolean: 'holds' });
  hasFields(run.measures, {
    string: 'convention',
    number: 'messages delays forced_writes write_delays lost duplicated repeated blocked_ticks semantic_lock_ticks',
  });
  assert.deepEqual(simulate(`https://example.org/${run.link}`), run);
  assert.equal(simulate('2pc-commit@5').steps, 5);

  const pair = { coordinator: 1, protocol: '2pc', participants: 2 };
  assert.deepEqual(simulate(JSON.stringify(pair)), simulate(pair));
  assert.equal(check(pair).result, 'none');
  const answer = check({ ...pair, protocol: '2pc-unilateral' }, { crashes: 1 });
  assert.deepEqual([answer.result, answer.property], ['found', 'AC1']);
  hasFields(answer, { number: 'states transitions depth bytes seconds', string: 'why link', object: 'faults' });
  assert.equal(simulate(answer.link).properties.find(({ id }) => id === 'AC1').holds, false);

  for (const goal of ['blocked', 'commit', 'abort', 'everybody-knows', 'nobody-knows', 'one-knows', 'locked-out', 'state:READY']) {
    assert.equal(check(pair, { crashes: 1, goal }).result, 'found', goal);
  }
  assert.equal(check(pair, { goal: 'split', timing: 'sync', grain: 'effect' }).result, 'none');
  const faults = { crashes: 1, recoveries: 1, losses: 1, duplicates: 1, cuts: 1, heals: 1, rivals: 1, timeouts: 1, total_failure: true };
  assert.equal(check(pair, { ...faults, timing: 'async', grain: 'step', goal: 'violated', memory: 64, states: 10 }).result, 'limit');

  const search = new Search(pair, { crashes: 1 });
  assert.equal(search.answer, undefined);
  while (!search.advance(50).done) {
    hasFields(search.progress, { number: 'states transitions depth complete_depth frontier bytes seconds' });
  }
  assert.deepEqual([search.answer.result, search.answer.link], ['none', null]);
  search.free();

  assert.throws(() => simulate('no-such-run'), Error);
  assert.throws(() => check(pair, { crashes: -1 }), Error);
}
