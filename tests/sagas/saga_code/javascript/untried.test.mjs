// Tests that a branch or a failure that was never tried prevents a pass, and that similar sound code is not stopped.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { follow, record, sidesOf } from './harness.mjs';

const FILES = {
  'rules.mjs': "export const Verdict = { BLOCK: 'stop' };\nexport const isBad = (it) => it === Verdict.BLOCK;",
};

/** Returns the recording of a body that starts on line 2. */
const recorded = (body, options = '') =>
  record(
    `async function checkout(id) {
${body}
}
import { Saga, newId } from './defaults.mjs'; import { Verdict, isBad } from './rules.mjs';
import { appendFileSync, writeFileSync } from 'node:fs'; import { randomBytes, randomUUID } from 'node:crypto';
const shop = { async charge() {}, async refund() {}, async screen() {}, async save() {}, async Capture() {}, log() {}, key: (id) => \`pay-\${id}\`, async undo(id) { await this.refund(id); } };
await new Saga(checkout, { args: ['o-1'], calls: { shop }, steps: { 'shop.charge': 'shop.refund' }, noEffect: ['shop.screen'],
  results: { 'shop.charge': { id: newId } }, ${options} }).record();`,
    FILES,
  );

const PAID = 'const paid = await shop.charge(id);\n';
const TIMED = 'const start = Date.now(); await shop.charge(id);\n';
const STOP = "throw new Error('no');";
const ROLLBACK = 'catch (error) { await shop.refund(id); throw error; }';
const guarded = (body) => `try { ${body} } ${ROLLBACK}`;
const undone = (test) =>
  `let paid; try { paid = await shop.charge(id); await shop.screen(id); }\ncatch (error) { if (${test}) await shop.refund(paid.id); throw error; }`;
const SUCCEEDED = 'succeeded: (it) => it !== false';

for (const [name, body, sides] of [
  ['a whole result', guarded(`${PAID}if (!paid) return false;`), ['3 true']],
  ['two flags', guarded(`${PAID}if (paid.large && !paid.verified) return false;`), ['3 true']],
  ['a computed number', guarded(`${PAID}if (paid.fee * 2 > 80) return false;`), ['3 true']],
  ['a test in another module', guarded(`${PAID}if (isBad(paid.risk)) return false;`), ['3 true']],
  ['a test of an error', `try { ${PAID}} catch (error) { if (error.code === 'declined') ${STOP} }`, ['3 true']],
  ['a misspelt id', undone('paid?.idd'), ['3 true']],
  ['a deadline', guarded(`${TIMED}if (new Date() - start > 5000) return false;`), ['2 clock', '3 clock', '3 true']],
  ['a day of the week', guarded(`${PAID}return new Date().getDay() !== 0;`), ['3 clock']],
  ['chance', guarded(`${PAID}return Math.random() > 0.01;`), ['3 random']],
]) {
  test(`${name} is untried`, () => assert.deepEqual(sidesOf(recorded(body, SUCCEEDED)), sides));
}

for (const [name, body, message] of [
  ['an undeclared method', `${PAID}await shop.save(id);`, /`save` is a method of a declared object/],
  ['a method with a capital, as in gRPC', `${PAID}await shop.Capture(id);`, /`Capture` is a method/],
  ['a method that looks like a formula', `${PAID}shop.key(id);`, /`key` is a method of a declared object/],
  ['synchronous I/O', `${PAID}writeFileSync('order.json', id);`, /real I\/O/],
]) {
  test(`${name} is a problem`, () => {
    const [problem] = recorded(body, SUCCEEDED).problems;
    assert.match(String(problem?.message), message);
    assert.equal(problem.line, 3);
  });
}

for (const [name, body] of [
  ['asking whether a step has returned', undone('paid')],
  ['a branch before the first step', `if (id.startsWith('gift')) ${STOP}\n${PAID}`],
  ['logging and a helper method', `${PAID}shop.log(id); appendFileSync('app.log', id); await shop.undo(id);`],
])
  test(`${name} is no problem`, () => {
    const { problems, branches } = recorded(body, SUCCEEDED);
    assert.deepEqual([problems, branches], [[], []]);
  });

test('fetch ends the run, even if nothing waits for it', () => {
  assert.match(follow(recorded(`${PAID}fetch('data:,').catch(() => {});`)).end.message, /real I\/O/);
});

test('random keys differ within a run, but not between processes', () => {
  const keys = [
    'crypto.randomUUID()',
    'randomUUID()',
    "randomBytes(8).toString('hex')",
    'crypto.getRandomValues(new Uint32Array(1))[0]',
    'Math.random()',
  ];
  const body = `for (const key of [${keys}, ${keys}]) await shop.charge(key);`;
  const recording = recorded(body);
  assert.deepEqual([recording.problems, recording.calls.length], [[], 10]);
  assert.deepEqual(recorded(body), recording);
});
