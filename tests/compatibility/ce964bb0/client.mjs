// A client of what 0.1.12 added to the JavaScript module. Frozen: do not edit.
import assert from 'node:assert/strict';

/** @param {typeof import('../../../js/pkg/coordinator.js')} engine */
export default function client({ check }) {
  // A pass has a caveat if it misses a known mistake.
  const { result, caveats } = check({ coordinator: 1, protocol: '2pc', votes: ['yes', 'yes'], options: { mistake: 'm4' } });
  assert.equal(result, 'none');
  assert.ok(caveats?.some(({ kind }) => kind === 'known-mistake'));
}
