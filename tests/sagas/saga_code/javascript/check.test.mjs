// Tests `check()` under the test runner of Node.js, and the lines of compiled code.
import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { follow, program, record, run } from './harness.mjs';

test('check() checks its own saga, and runs no test again', () => {
  const source = `import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { test } from 'node:test';
import { Saga } from './defaults.mjs';
async function charge() {}
async function refund() {}
async function pay(id, undoes) { const undo = undoes ? refund : String; try { await charge(id); } catch (error) { await undo(id); throw error; } }
const create = (args) => new Saga(pay, { args, calls: { charge, refund }, steps: { charge: 'refund' }, errors: { refund: [] } });
const inputs = [['o-1', true], ['o-1', false]];
const [sound, broken] = inputs.map(create);
test('runs once', () => mkdirSync('once'));
test('sound', () => sound.check({ stepFailures: 2, outage: false }));
test('broken', () => assert.rejects(broken.check(), /did not pass[^]*charge/));
test('inside', () => assert.rejects(create(inputs[0]).check(), /top level/));
test('option', () => assert.rejects(sound.check({ steps: 2 }), /not an option/));
test('changed', () => { inputs[0][1] = false; return assert.rejects(sound.check(), /has changed/); });`;
  process.env.COORDINATOR = resolve(process.env.COORDINATOR);
  delete process.env.NODE_TEST_CONTEXT;
  const { status, stdout } = run(process.execPath, ['--test', 'pay.test.mjs'], { 'pay.test.mjs': source });
  assert.equal(status, 0, stdout);
  assert.match(stdout, /pass 6/);
});

test('a source map gives the lines of the source, even after a function is wrapped', () => {
  // The compiled module has one line, and each line of the source takes 32 columns of it.
  const lines = ['async function charge() {}', 'async function pay() {', 'await charge();', '}'];
  const map = btoa(JSON.stringify({ version: 3, sources: ['pay.ts'], names: [], mappings: 'AAAA,gCACA,gCACA,gCACA;' }));
  const { stdout } = run(process.execPath, ['--enable-source-maps', 'pay.mjs'], {
    'pay.ts': lines.join('\n'),
    'pay.mjs': `${lines.map((line) => line.padEnd(32)).join('')}\nimport { Saga } from './defaults.mjs';
await new Saga(pay, { calls: { charge }, steps: { charge: null } }).record();\n//# ${'sourceMappingURL'}=data:application/json;base64,${map}`,
  });
  const recording = JSON.parse(stdout);
  assert.deepEqual([recording.file, recording.line, follow(recording).started[0].line], ['pay.ts', 2, 3]);
});

test('replacing a function prints no warning', () => {
  const { stdout, stderr } = run(process.execPath, ['main.mjs'], { 'main.mjs': program('await reserve(order);') });
  assert.equal(follow(JSON.parse(stdout)).names, 'reserve');
  assert.equal(stderr, '');
});

test('a call has its own line, however the declaration of its function is spaced', () => {
  for (const head of ['function charge(', 'function charge (', 'function\tcharge(']) {
    const recording = record(`async ${head}) {}
async function pay() { await charge(); }
import { Saga } from './defaults.mjs';
await new Saga(pay, { calls: { charge }, steps: { charge: null } }).record();`);
    assert.equal(follow(recording).started[0].line, 2, head);
  }
});

test('the name of a replaced function may have any letters', () => {
  const source = `async function zahlé() {}
async function pay() { await zahlé(); }
import { Saga } from './defaults.mjs';
await new Saga(pay, { calls: { zahlé }, steps: { zahlé: null } }).record();`;
  const { names, started } = follow(record(source));
  assert.deepEqual([names, started[0].line], ['zahlé', 2]);
});
