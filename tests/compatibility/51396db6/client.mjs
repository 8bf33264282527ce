// A client of what 0.1.4 added to the JavaScript module. Frozen: do not edit.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { hasFields } from '../88da739/client.mjs';

const runs = readFileSync(new URL('runs.jsonl', import.meta.url), 'utf8').trim().split('\n').map((line) => JSON.parse(line));

/** @param {typeof import('../../../js/pkg/coordinator.js')} engine */
export default function client({ simulate, check, explain, crash_map: crashMap }) {
  const explanation = explain('2pc-coordinator-crash');
  assert.equal(explanation.result, 'blocked');
  hasFields(explanation, { string: 'outcome', object: 'marks' });
  hasFields(explanation.cause[0], { string: 'sentence', number: 'step' });
  hasFields(explanation.beats[0], { string: 'title caption', number: 'first_step last_step' });
  assert.throws(() => explain('no-such-run'), Error);

  const results = (/** @type {boolean | undefined} */ restart) => {
    const map = crashMap('2pc-commit', { process: 'C', restart });
    assert.deepEqual([map.process, map.restart, map.stride], ['C', restart ?? false, 1]);
    hasFields(map.moments[0], { string: 'outcome', number: 'step' });
    return [...new Set(map.moments.map(({ result }) => result))];
  };
  assert.ok(results(undefined).includes('blocked'));
  assert.deepEqual(results(true), ['aborted', 'committed']);
  assert.throws(() => crashMap('2pc-commit', { process: 'p9' }), Error);

  assert.equal(check('2pc-unilateral', { participants: 2, crashes: 1 }).explanation?.result, 'violated');
  const passed = check('3pc', { participants: 2, crashes: 1, goal: 'safety' });
  assert.deepEqual([passed.result, passed.explanation, passed.notes[0].kind], ['none', null, 'early-timeout']);
  hasFields(passed.notes[0], { string: 'sentence why link' });
  assert.equal(check('2pc', { crashes: 1, states: 10 }).limit, 'states');

  const program = readFileSync(new URL('../e5ffda5/lab/saga-orchestrated.lab', import.meta.url), 'utf8');
  assert.equal(check({ coordinator: 1, protocol: 'lab', program }, { participants: 1, votes: ['no'], refusals: 1, goal: 'abort' }).result, 'found');

  const { file, link, steps } = runs.find((run) => run.file.title === 'recordings/python/defect.py.json');
  assert.deepEqual([simulate(file).steps, simulate(link).steps], [steps, steps]);
}
