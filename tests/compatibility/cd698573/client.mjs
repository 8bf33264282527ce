// A client of what 0.1.8 added to the JavaScript module. Frozen: do not edit.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

/** @type {(name: string) => string} */
const read = (name) => readFileSync(new URL(name, import.meta.url), 'utf8');
/** @type {(report: { check_status: string | null, has_caveats?: boolean }) => unknown[]} */
const verdict = (report) => [report.check_status, report.has_caveats];

/** @param {typeof import('../../../js/pkg/coordinator.js')} engine */
export default function client({ check, check_design: checkDesign }) {
  assert.deepEqual(verdict(check('2pc', { participants: 1 })), ['pass', false]);
  assert.deepEqual(verdict(check('m14', { participants: 2 })), ['pass', true]);
  assert.deepEqual(verdict(check('m2', { participants: 2, crashes: 1, recoveries: 1 })), ['fail', undefined]);
  assert.deepEqual(verdict(check('2pc', { participants: 1, crashes: 1, goal: 'blocked' })), [null, undefined]);

  assert.deepEqual(verdict(checkDesign(read('../d49b9469/caveats.design'))), ['pass', true]);
  assert.deepEqual(verdict(checkDesign(read('../00fc7335/designs/outbox-dual-write.design'))), ['fail', undefined]);
}
