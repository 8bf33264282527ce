// A client of what e5ffda5 added to the JavaScript module. Frozen: do not edit.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { hasFields } from '../88da739/client.mjs';

const read = (name) => readFileSync(new URL(name, import.meta.url), 'utf8');

export default function client({ simulate, check }) {
  assert.equal(simulate(read('lecture.json')).properties[0].ruling, 'holds');
  const own = { coordinator: 1, protocol: 'lab', participants: 2, program: read('lab/2pc.lab') };
  assert.deepEqual(simulate(own).decisions, { C: 'commit', p1: 'commit', p2: 'commit' });
  assert.equal(check(own, { crashes: 1, goal: 'blocked' }).result, 'found');

  const pair = { coordinator: 1, protocol: '2pc', participants: 2 };
  for (const goal of ['all-know', 'none-knows', 'locks-orphaned', 'blocked(p1) and down(C)']) {
    const answer = check(pair, { crashes: 1, goal });
    assert.deepEqual([answer.result, answer.goal, answer.limit], ['found', goal, null]);
    hasFields(answer, { number: 'complete_depth', string: 'sentence covered', object: 'ordering' });
  }
  for (const goal of ['undecided', 'diverged']) assert.equal(check(pair, { crashes: 1, recoveries: 1, goal }).result, 'none', goal);
  const limited = check(pair, { log_losses: 1, log_restores: 1, failed_writes: 1, uncertain_writes: 1, states: 10 });
  assert.deepEqual([limited.result, limited.limit], ['limit', 'states']);
}
