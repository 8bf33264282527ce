// A client of what 0.1.5 added to the JavaScript module. Frozen: do not edit.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { hasFields } from '../88da739/client.mjs';

const read = (name) => readFileSync(new URL(name, import.meta.url), 'utf8');
const runs = read('runs.jsonl').trim().split('\n').map((line) => JSON.parse(line));

/** @param {typeof import('../../../js/pkg/coordinator.js')} engine */
export default function client({ simulate, check, explain, crash_map: crashMap, check_design: checkDesign }) {
  const report = checkDesign(read('designs/outbox-dual-write.design'));
  assert.deepEqual([report.title, report.result], ['Commit, then publish', 'broken']);
  assert.deepEqual(report.rules.map(({ name, line, result }) => [name, line, result]), [
    ['Only placed orders ship', 19, 'holds'],
    ['Every order ships', 21, 'broken'],
  ]);
  hasFields(report, { string: 'sentence scope', number: 'states', object: 'doubts notes reminders' });
  hasFields(report.rules[1].counterexample, { string: 'why', object: 'marks run' });
  hasFields(report.rules[1].counterexample.story[0], { string: 'sentence', number: 'line', boolean: 'fault' });
  assert.equal(explain(report.run.link).result, 'violated');
  assert.equal(crashMap(report.run.link, { process: 'Orders' }).process, 'Orders');

  assert.equal(checkDesign(read('designs/outbox.design')).result, 'holds');
  assert.equal(checkDesign(read('undecided.design')).result, 'undecided');
  assert.throws(() => checkDesign('design 1 "Invalid"\nnonsense'), { message: /^2:1: / });

  hasFields(explain('m21-no-outbox').fix, { string: 'wrong right link' });
  hasFields(explain('saga-events-outbox').safeguards[0], { string: 'mistake sentence link' });
  const lost = explain('kv-lost-update');
  assert.equal(lost.result, 'anomaly');
  hasFields(lost, { string: 'anomaly allowed' });
  hasFields(lost.alternatives.rows[0], { string: 'name result summary link', boolean: 'fixes' });

  const { isolation } = simulate('kv-lost-update');
  hasFields(isolation, { string: 'level promise' });
  assert.equal(isolation.unpromised.find(({ id }) => id === 'LOST-UPDATE').holds, false);

  const script = 'n = 0; T1: r(n) w(n = n + 1); T2: r(n) w(n = n + 1)';
  const found = check({ coordinator: 1, protocol: 'kv-read-committed', participants: 1, script }, { goal: 'violated(LOST-UPDATE)' });
  assert.equal(found.result, 'found');
  hasFields(found.explanation, { object: 'fix safeguards' });

  for (const title of ['design.run.json', 'values.run.json', 'recordings/python/defect.py.json']) {
    const { file, link, steps } = runs.find((run) => run.file.title === title);
    assert.deepEqual([simulate(file).steps, simulate(link).steps], [steps, steps], title);
  }
}
