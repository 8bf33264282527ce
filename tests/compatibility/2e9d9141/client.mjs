// A client of what 0.1.13 added to the JavaScript module. Frozen: do not edit.
import assert from 'node:assert/strict';

/** @param {typeof import('../../../js/pkg/coordinator.js')} engine */
export default function client({ check }) {
  // A goal may name a state as its rule sheet does.
  const { result } = check({ coordinator: 1, protocol: '2pc', votes: ['yes', 'yes'] }, { goal: 'state(p1) = Prepared' });
  assert.equal(result, 'found');
}
