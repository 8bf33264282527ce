// Tests the declaration that accepts a finding.
import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { program, record, run } from './harness.mjs';

const finding = (task) => ({ kind: 'no-compensation', tasks: [task], reason: 'It expires' });
const source = (accepted) =>
  program('await reserve(order); await charge(order);', {
    options: `steps: { reserve: null, charge: null }, handovers: [], accepted: ${JSON.stringify(accepted)}`,
  });

test('a declaration is recorded, or its mistake is explained', () => {
  assert.deepEqual(record(source([finding('charge')])).accepted, [finding('charge')]);
  assert.equal(record(source([])).accepted, undefined);
  assert.match(record(source([{ kind: 'deadline', reason: ' ' }])).error.message, /has no reason/);
  for (const wrong of [finding('charge'), [null], [finding(1)], [{ ...finding('charge'), line: 2 }]]) {
    assert.match(record(source(wrong)).error.message, /must be an array of findings/);
  }
});

test('the check passes only if every defect is accepted', () => {
  const command = ['saga', 'check', '--json', '--exec', '--', process.execPath, 'main.mjs'];
  const check = (...tasks) =>
    run(resolve(process.env.COORDINATOR), command, { 'main.mjs': source(tasks.map(finding)) });
  assert.equal(check('charge').status, 1);
  const { status, stdout } = check('reserve', 'charge');
  assert.equal(status, 0, stdout);
  assert.match(stdout, /It expires/);
});
