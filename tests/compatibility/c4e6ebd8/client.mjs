// A client of what 0.1.7 added to the JavaScript module. Frozen: do not edit.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { hasFields } from '../88da739/client.mjs';

const read = (name) => readFileSync(new URL(name, import.meta.url), 'utf8');
const runs = read('runs.jsonl').trim().split('\n').map((line) => JSON.parse(line));
const recorded = (title) => runs.find((run) => run.file.title === title);
const ofKind = (entries, kind) => entries.find((it) => it.kind === kind);

/** @param {typeof import('../../../js/pkg/coordinator.js')} engine */
export default function client({ simulate, explain, check, check_design: checkDesign }) {
  for (const [kind, pass] of [['given-run', check('m6')], ['early-timeout', check('m14', { participants: 2 })]]) {
    assert.equal(pass.result, 'none');
    hasFields(ofKind(pass.caveats, kind), { string: 'sentence link', boolean: 'undecided' });
  }
  assert.equal(ofKind(check('m14', { participants: 2, timing: 'sync' }).caveats, 'early-timeout'), undefined);

  const store = (protocol, script) => ({ coordinator: 1, protocol, participants: 1, script });
  const [, skipping] = read('../d49b9469/caveat.txt').trim().split('script: ');
  assert.ok(ofKind(check(store('kv-snapshot', skipping), { goal: 'violated(WRITE-SKEW)' }).caveats, 'skipped-write'));

  const notes = (run) => check(run, { goal: 'violated(LOST-UPDATE)' }).notes;
  hasFields(ofKind(notes('kv-read-committed-deadlock'), 'deadlock'), { string: 'sentence why link' });
  hasFields(ofKind(notes(store('kv-read-committed', read('version.script'))), 'client-copy'), { string: 'sentence' });

  const { file, link, steps } = recorded('retry.run.json');
  for (const run of [file, link, `<https://example.org/?utm_source=mail${link}>.`]) assert.equal(simulate(run).steps, steps);
  hasFields(ofKind(simulate(recorded('needless-retry.run.json').link).warnings, 'needless-retry'), { string: 'sentence' });

  const stopped = recorded('stopped.run.json');
  assert.ok(simulate(explain(stopped.link).continuation).steps > stopped.steps);
  assert.deepEqual(explain(read('late-loss.json')).fix.absent_faults, [57]);

  assert.equal(checkDesign(read('fenced.md')).result, 'holds');
  assert.ok(checkDesign(read('constant.design')).notes.some((note) => note.repeats_caveat));
}
