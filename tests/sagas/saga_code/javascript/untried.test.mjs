// Tests that a branch or a failure that was never tried is a problem with its line, and that similar sound code has none.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { follow, record } from './harness.mjs';

const FILES = {
  'rules.mjs': "export const Verdict = { BLOCK: 'stop' };\nexport const isBad = (it) => it === Verdict.BLOCK;",
};

/** Returns the recording of a body that starts on line 2. */
const recorded = (body, options = '') =>
  record(
    `async function checkout(id) {
${body}
}
import { Saga } from './coordinator-saga.mjs'; import { Verdict, isBad } from './rules.mjs';
import { appendFileSync, writeFileSync } from 'node:fs'; import { randomBytes, randomUUID } from 'node:crypto';
const shop = { async charge() {}, async refund() {}, async screen() {}, async save() {}, log() {}, key: (id) => \`pay-\${id}\`, async undo(id) { await this.refund(id); } };
await new Saga(checkout, { args: ['o-1'], calls: { shop }, steps: { 'shop.charge': 'shop.refund' }, noEffect: ['shop.screen'], ${options} }).record();`,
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

for (const [name, body, message, line = 3] of [
  [
    'a compared field',
    `${PAID}return (await shop.screen(id)).verdict !== 'block';`,
    /`verdict` of the result of `shop.screen`/,
  ],
  ['a whole result', guarded(`${PAID}if (!paid) return false;`), /on the result of `shop.charge`/],
  [
    'a whole result whose fields are read',
    `${PAID}if (paid === null) return;\nawait shop.screen(paid.card.id);`,
    /on the result/,
  ],
  ['a result that succeeded tests', guarded(`${PAID}return await shop.screen(id);`), /`shop.screen`/],
  ['two flags', guarded(`${PAID}if (paid.large && !paid.verified) return false;`), /`verified`/],
  [
    'destructured fields',
    "const { kind, land } = await shop.charge(id);\nif (kind === 'a' && land === 'b') return false;",
    /`kind`/,
  ],
  ['a computed number', guarded(`${PAID}if (paid.fee * 2 > 80) return false;`), /`fee`/],
  ['a difference', guarded(`${PAID}if (paid.sum - paid.due) return false;`), /`due`/],
  ['a test in another module', guarded(`${PAID}if (isBad(paid.risk)) return false;`), /`risk`/],
  [
    'a result that is spread',
    guarded('\nconst state = { ...(await shop.charge(id)) }; if (state.held) return false;'),
    /`shop.charge`/,
  ],
  [
    'a test that no replay passes',
    `${PAID}const state = new Map([[1, String(paid.risk).slice(1)]]);\nif (state.get(1).startsWith('eld')) ${STOP}`,
    /no run takes/,
    4,
  ],
  ['a misspelt id', undone('paid?.idd'), /`idd`/],
  ['a deadline', guarded(`${TIMED}if (new Date() - start > 5000) return false;`), /the clock/],
  ['a day of the week', guarded(`${PAID}if (new Date().getDay() === 0) return false;`), /the clock/],
  ['chance', guarded(`${PAID}if (Math.random() < 0.01) return false;`), /Math.random/],
  ['an undeclared method', `${PAID}await shop.save(id);`, /`save` is a method of a declared object/],
  ['synchronous I/O', `${PAID}writeFileSync('order.json', id);`, /real I\/O/],
]) {
  test(`${name} is a problem`, () => {
    const [problem] = recorded(body, SUCCEEDED).problems;
    assert.match(String(problem?.message), message);
    assert.equal(problem.line, line);
  });
}

for (const [name, body] of [
  ['asking whether a step has returned', undone('paid && paid.id !== undefined')],
  [
    'an untaken branch on an argument',
    `${PAID}const link = paid.url;\nif (id.startsWith('gift')) ${STOP}\nreturn link;`,
  ],
  [
    'passing fields on',
    guarded(`${PAID}await shop.screen(paid.card.id, \`/\${paid.reference}\`, paid.note ?? ''); return { paid };`),
  ],
  [
    'a branch that acts as a failure',
    guarded(`${TIMED}if (!(await shop.screen(id)) || Date.now() > start + 5000) ${STOP}`),
  ],
  [
    'a deadline for retries',
    guarded(`const start = Date.now(); for (;;) try { return void (await shop.charge(id)); } catch {
    if (Date.now() > start + 3000) ${STOP} await new Promise((wake) => setTimeout(wake, 1000 + Math.random())); }`),
  ],
  [
    'logging and a helper method',
    `${TIMED}console.info(Date.now() - start); shop.log(new Date()); appendFileSync('app.log', id); await shop.undo(id);`,
  ],
  ['a method that only formats a key', 'await shop.charge(shop.key(id));'],
])
  test(`${name} is no problem`, () => assert.deepEqual(recorded(body, SUCCEEDED).problems, []));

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

test('the lines that no run reaches are listed', () => {
  assert.deepEqual(recorded(`try {\n${PAID}if (id === 'gift') {\n// Rare.\nreturn;\n}\n}\n${ROLLBACK}`).unreached, [6]);
});
