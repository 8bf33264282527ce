// A client of what fe747e2b added to the JavaScript module. Frozen: do not edit.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { hasFields } from '../88da739/client.mjs';

const runs = readFileSync(new URL('runs.jsonl', import.meta.url), 'utf8').trim().split('\n').map((line) => JSON.parse(line));

/** @param {typeof import('../../../js/pkg/coordinator.js')} engine */
export default function client({ simulate, check, Search }) {
  assert.deepEqual(simulate('2pc-coordinator-crash', { participants: 2 }).blocked, ['p1', 'p2']);
  assert.deepEqual(simulate('2pc-pa', { votes: ['yes', 'no'] }).decisions, { C: 'abort', p1: 'abort', p2: 'abort' });
  for (const protocol of ['program', 'workflow']) {
    const { file, link, steps } = runs.find((run) => run.file.protocol === protocol);
    assert.deepEqual([simulate(file).steps, simulate(link).steps], [steps, steps], protocol);
  }

  const found = check('2pc-unilateral', { participants: 2, crashes: 1, goal: 'violated(AC1)' });
  assert.deepEqual([found.result, found.property], ['found', 'AC1']);
  const row = found.properties.find(({ id }) => id === 'AC1');
  assert.equal(row?.result, 'violated');
  hasFields(row, { string: 'name why link' });
  hasFields(found.bounds[0], { string: 'name value' });

  assert.equal(check('2pc', { participants: 2, votes: 'all', unbounded: true }).result, 'none');
  assert.equal(check('2pc', { votes: ['yes'], cuts: 1, partial_cuts: true, reduction: false, goal: 'safety' }).result, 'none');
  assert.equal(check('saga-orchestrated', { participants: 2, work_failures: 1 }).result, 'none');
  assert.throws(() => check('2pc', { unbounded: true, crashes: 2 }), Error);

  const search = new Search('paxos-commit', { crashes: 1, goal: 'safety' });
  while (search.smaller_cases.length === 0) assert.ok(!search.advance(2000).done);
  hasFields(search.smaller_cases[0], { string: 'size result sentence' });
  search.free();
}
