// A client of what 0.1.9 added to the JavaScript module. Frozen: do not edit.
import assert from 'node:assert/strict';
import { hasFields } from '../88da739/client.mjs';

/** @param {typeof import('../../../js/pkg/coordinator.js')} engine */
export default function client({ simulate, explain, check }) {
  for (const [run, observers] of [['2pc-coordinator-crash', ['p1', 'p2', 'p3']], ['saga-unknown-outcome', ['O']]]) {
    const { twins } = explain(run);
    hasFields(twins, { string: 'question sentence conclusion', number: 'tick' });
    assert.deepEqual(twins.observers, observers);
    assert.equal(twins.runs.length, 2);
    for (const twin of twins.runs) {
      hasFields(twin, { string: 'guess sentence link' });
      assert.ok(simulate(twin.link).steps > 0);
    }
  }
  assert.equal(explain('2pc-commit').twins, undefined);

  const file = { coordinator: 1, protocol: 'paxos-commit', participants: 3, options: { machines: 'replicated' } };
  assert.deepEqual(simulate(file).decisions, simulate('paxos-commit-replicated').decisions);
  assert.equal(simulate('paxos-commit-replicated-leader-crash').decisions.p1, 'commit');
  assert.equal(simulate('faster-paxos-commit-replicated').decisions.p1, 'commit');
  assert.equal(check('paxos-commit-replicated', { participants: 1 }).check_status, 'pass');

  // The crash keeps its moment, so the mistake still shows with another participant.
  assert.ok(simulate('m2', { participants: 3 }).properties.some(({ holds }) => !holds));
}
