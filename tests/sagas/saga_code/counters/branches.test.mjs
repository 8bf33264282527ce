// Tests that the kit lists exactly the untried sides of branches, in the terminal and with the page's host.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { countersFor, inserted } from '../../../../program/kits/javascript/coordinator-saga/counters.mjs';
import { parse } from '../../../../web/runner/typescript.js';
import { BOUNDS, SAGA, UNTRIED, logs } from './constructs.mjs';
import { folder, program, record, run, sidesOf } from '../javascript/harness.mjs';

const PAGE = fileURLToPath(new URL('page.mjs', import.meta.url));
const PAID = 'const paid = await charge(order);\n';
const RESULTS = 'results: { reserve: newId, release: undefined, charge: newId, refund: undefined, alert: undefined }';

test('the terminal and the page find the same sides, and the counters change no value', async () => {
  const env = { COORDINATOR_COMPENSATION_FAILURES: String(BOUNDS.compensationFailures) };
  const [terminal, page] = ['main.mjs', PAGE].map((file) =>
    JSON.parse(run(process.execPath, [file], { 'main.mjs': SAGA }, env).stdout),
  );
  assert.deepEqual([sidesOf(terminal), terminal.problems], [UNTRIED, []]);
  assert.deepEqual(page, terminal);
  for (const log of await logs()) assert.ok(terminal.values.includes(log), log);
});

test('Acorn with counters parses as it does without', async () => {
  const source = readFileSync(
    new URL('../../../../web/runner/node_modules/acorn/dist/acorn.mjs', import.meta.url),
    'utf8',
  );
  const rewritten = inserted(source, countersFor(source, 'acorn', parse));
  const counted = await import(`data:text/javascript;base64,${Buffer.from(rewritten).toString('base64')}`);
  const options = { ecmaVersion: 'latest', sourceType: 'module' };
  assert.equal(JSON.stringify(counted.parse(SAGA, options)), JSON.stringify(parse(SAGA, options)));
  assert.equal(rewritten.split('\n').length, source.split('\n').length);
});

test('a branch is named by its file, its text and its place among equal lines, whatever ends a line', () => {
  mkdirSync(join(folder, 'lib'));
  const lines = ['function test(it) {', '  if (it) {', '}', '\tif (it) {', '}}'];
  const files = {
    'lib/cr.mjs': `\ufeffexport ${lines.join('\r')}`,
    'lib/crlf.cjs': `module.exports = ${lines.join('\r\n')}\r\nreturn;`,
  };
  // A function that has run before the recording is counted too.
  const after = "import { test as a } from './lib/cr.mjs'; import b from './lib/crlf.cjs'; a(0); b(0);";
  const { branches } = record(program(`${PAID}a(paid); b(paid);`, { after }), files);
  assert.deepEqual(
    branches,
    Object.keys(files).flatMap((file) => [
      { file, line: 2, text: 'if (it) {', side: 'false' },
      { file, line: 4, text: 'if (it) {', nth: 2, side: 'false' },
    ]),
  );
});

test('a synchronous saga counts from its first step, and a failure is not a false condition', () => {
  const body = 'if (!order.id) return;\nif (charge(order)) reserve(order);';
  assert.deepEqual(sidesOf(record(program(body, { prefix: '' }))), ['3 false']);
});

test('branches count from an unpredictable value before the first step, in the terminal and the page', () => {
  const guard = (value) => `if (!order.id) return; const it = ${value};\nif (it === 0.5) return;\n${PAID}`;
  for (const [value, sides] of [
    ['crypto.randomUUID()[0]', ['3 true']],
    ['crypto.getRandomValues(new Uint8Array(16))[0]', ['3 true']],
    ['Date.now()', ['2 clock', '3 true']],
    ['Math.random()', ['2 random', '3 true']],
  ]) {
    const files = { 'main.mjs': program(guard(value), { kit: 'coordinator-saga', options: RESULTS }) };
    for (const file of ['main.mjs', PAGE])
      assert.deepEqual(sidesOf(JSON.parse(run(process.execPath, [file], files).stdout)), sides, value);
  }

  const after = "import * as keys from 'node:crypto';";
  for (const call of ['randomUUID()', 'randomUUIDv7()', 'randomBytes(8)', 'randomFillSync(Buffer.alloc(8))'])
    assert.deepEqual(sidesOf(record(program(guard(`keys.${call}`), { after }))), ['3 true'], call);
});

test('a side that is taken only before the first step is untried', () => {
  const body = `const pick = (it) => (it ? 1 : 2); pick(false);\n${PAID}pick(paid);`;
  assert.deepEqual(sidesOf(record(program(body))), ['2 false']);
});

test('a handler is exempt only if a failure beyond the bounds enters it', () => {
  const body = `try { await charge(order); } catch {
await refund(order).catch(() => alert())
.catch(() => { if (order.id) console.info(); }); }`;
  const recording = record(program(body));
  assert.deepEqual([sidesOf(recording), recording.problems], [[], []]);
  assert.deepEqual(sidesOf(record(program(body, { options: 'errors: { alert: [] }' }))), ['4 handler']);
  assert.deepEqual(sidesOf(record(program(body, { options: 'errors: { charge: [] }' }))), ['2 handler']);
});

test('the clock and random numbers count through a package, but not through a logger', () => {
  for (const name of ['dates', 'pino']) mkdirSync(join(folder, 'node_modules', name), { recursive: true });
  const reader = 'module.exports = () => (Date.now() ? 1 : 2);';
  const files = { 'node_modules/dates/index.js': reader, 'node_modules/pino/index.js': reader };
  const after = "import today from 'dates'; import log from 'pino'; import { randomInt } from 'node:crypto';";
  const body = `today();\n${PAID}log(); console.time();\nrandomInt(5);\nTemporal.Now.plainDateISO();\nperformance.now();`;
  assert.deepEqual(sidesOf(record(program(body, { after }), files)), ['2 clock', '5 random', '6 clock', '7 clock']);
  assert.deepEqual(sidesOf(record(program(`log(); if (!order.id) return;\n${PAID}`, { after }), files)), []);
});

test('the clock and random numbers count while a module loads, unless a package only loads itself', () => {
  mkdirSync(join(folder, 'node_modules', 'hours'), { recursive: true });
  const files = { 'node_modules/hours/index.js': 'Date.now(); module.exports = () => new Date().getHours();' };
  const imports = "import hour from 'hours'; import { randomBytes } from 'node:crypto';";
  const sides = (line) => sidesOf(record(`${imports} ${line} ${program(PAID)}`, files));
  assert.deepEqual(sides('randomBytes(16);'), []);
  assert.deepEqual(sides('hour();'), ['1 clock']);
  assert.deepEqual(sides('randomBytes(1);'), ['1 random']);
});

test('the clock counts through a reference that was taken before the kit was imported', () => {
  const files = { 'clock.mjs': 'export const clock = { now: Date.now, random: Math.random };' };
  const main = `import { clock } from './clock.mjs'; ${program(`${PAID}clock.now();\nclock.random();\nDate();`)}`;
  assert.deepEqual(sidesOf(record(main, files)), ['3 clock', '4 random', '5 clock']);
});

test('code that runs without counters is a problem', () => {
  const problemsOf = (body) => {
    const files = { 'main.mjs': program(body), 'early.mjs': 'globalThis.isPaid = (it) => (it ? 1 : 0);' };
    return JSON.parse(run(process.execPath, ['--import=./early.mjs', 'main.mjs'], files).stdout).problems;
  };
  assert.match(problemsOf(`${PAID}isPaid(paid);`)[0].message, /branches of early\.mjs cannot be counted/);
  assert.deepEqual(problemsOf(PAID), []);
});

test('a Node.js without its own parser is refused', () => {
  for (const binding of ['undefined', '() => ({})']) {
    const files = { 'main.mjs': program(PAID), 'later.cjs': `process.binding = ${binding};` };
    const { error, nodes } = JSON.parse(run(process.execPath, ['-r', './later.cjs', 'main.mjs'], files).stdout);
    assert.match(error.message, /cannot count branches with Node\.js v\d+/);
    assert.equal(nodes, undefined);
  }
});
