// Mutates sound sagas, and compares the verdicts with direct execution. SAGA_CODE_MUTANTS=all tries every mutant.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { judge } from './direct.mjs';
import { KITS, folder, program, run } from './harness.mjs';

const [PASSED, DEFECT, INCONCLUSIVE] = [0, 1, 3];
const STRIDE = process.env.SAGA_CODE_MUTANTS === 'all' ? 1 : 13;

const ROLLBACK = `} catch (error) {
for (const compensate of undo.reverse()) {
try { await compensate(); } catch { await alert(order.id); }
}
throw error;
}`;
const SEQUENTIAL = `const undo = [];
try {
undo.push(() => release(order.id));
await reserve(order.id);
undo.push(() => refund(order.id));
await charge(order.id);
${ROLLBACK}`;

const SAGAS = {
  synchronous: SEQUENTIAL.replaceAll('await ', ''),
  sequential: SEQUENTIAL,
  items: `const undo = [];
try {
for (const item of order.items) {
undo.push(() => release(item.sku));
await reserve(item.sku);
}
undo.push(() => refund(order.id));
await charge(order.id);
${ROLLBACK}`,
  concurrent: `const undo = [];
try {
undo.push(() => release(order.id));
undo.push(() => refund(order.id));
await Promise.all([reserve(order.id), charge(order.id)]);
${ROLLBACK}`,
  settled: `const results = await Promise.allSettled([reserve(order.id), charge(order.id)]);
if (results.some(({ status }) => status === 'rejected')) {
await release(order.id).catch(() => alert(order.id));
await refund(order.id).catch(() => alert(order.id));
throw new Error('rolled back');
}`,
  retries: `const retry = async (call) => { for (let n = 1; ; n++) try { return await call(); } catch (error) { if (n >= 3) throw error; } };
try {
await retry(() => reserve(order.id));
await retry(() => charge(order.id));
} catch (error) {
await retry(() => refund(order.id));
await retry(() => release(order.id));
throw error;
}`,
};

const EDITS = [
  [/await /g, ''],
  [/catch \{ .* \}/g, 'catch {}'],
  [/\.catch\(.*\);/g, ';'],
  [/alert\(order.id\)/g, 'null'],
  [/release\(/g, 'refund('],
  [/refund\(/g, 'release('],
  [/undo\.reverse\(\)/g, 'undo.slice(1)'],
  [/undo\.reverse\(\)/g, 'undo.slice(-1)'],
  [/release\(item.sku\)/g, 'release(order.items[0].sku)'],
  [/Promise\.all\(/g, 'Promise.race('],
  [/Promise\.all\(/g, 'Promise.allSettled('],
  [/\.some\(/g, '.every('],
  [/n >= 3/g, 'n >= 1'],
  [/throw error;/g, 'return;'],
];

/** Returns the bodies that result from deleting a statement, swapping two, or making one edit. */
function mutantsOf(body) {
  const lines = body.split('\n');
  const isStatement = (line) => line?.endsWith(';') && !line.startsWith('const');
  const moved = lines.flatMap((line, index) => {
    if (!isStatement(line)) return [];
    const swapped = isStatement(lines[index + 1]) ? [lines.toSpliced(index, 2, lines[index + 1], line)] : [];
    return [lines.toSpliced(index, 1), ...swapped].map((mutant) => mutant.join('\n'));
  });
  const edited = EDITS.flatMap(([pattern, text]) => [...body.matchAll(pattern)].map((it) => body.slice(0, it.index) + text + body.slice(it.index + it[0].length)));
  return [...new Set([...moved, ...edited])];
}

function check(command, files, options = []) {
  assert.ok(process.env.COORDINATOR, 'set COORDINATOR to the path of the program');
  return run(process.env.COORDINATOR, ['saga', 'check', '--json', ...options, '--exec', '--', ...command], files);
}

/** Direct execution has no outage, so the check has none either. */
function verdictOf(name, body) {
  const options = body.includes('alert') ? '' : 'handovers: []';
  const source = program(body, { prefix: name === 'synchronous' ? '' : 'async', options });
  return check([process.execPath, 'main.mjs'], { 'main.mjs': source }, ['--no-outage']);
}

test('the sound sagas pass', async () => {
  for (const [name, body] of Object.entries(SAGAS)) {
    assert.deepEqual([await judge(body, name !== 'synchronous'), verdictOf(name, body).status], ['sound', PASSED], name);
  }
});

test('every mutant that can end half done is reported', async (context) => {
  const mutants = Object.entries(SAGAS).flatMap(([name, body]) => mutantsOf(body).map((mutant) => [name, mutant]));
  const counts = {};
  const missed = [];
  for (const [name, body] of mutants.filter((_, index) => index % STRIDE === 0)) {
    const [truth, { status, stdout }] = [await judge(body, name !== 'synchronous'), verdictOf(name, body)];
    // A compensation that names none of its step's requests might undo all of them, so the check cannot decide.
    const isReported = status === DEFECT || (status === INCONCLUSIVE && stdout.includes('could undo several requests'));
    const key = `${truth}, status ${status}`;
    counts[key] = (counts[key] ?? 0) + 1;
    if (truth === 'half done' ? !isReported : truth === 'broken' && status === PASSED) missed.push(`${key}:\n${body}`);
    if (truth === 'sound' && status === DEFECT) context.diagnostic(`A finding that direct execution does not confirm:\n${body}`);
  }
  context.diagnostic(JSON.stringify(counts));
  assert.deepEqual(missed, []);
  assert.ok(counts[`half done, status ${DEFECT}`] > 0);
});

test('the template passes', () => {
  assert.equal(check([process.execPath, 'saga.mjs'], {}).status, PASSED);
});

test('the same saga has the same findings in Python', () => {
  cpSync(join(KITS, 'python/coordinator_saga'), join(folder, 'coordinator_saga'), { recursive: true });
  const python = `def checkout(order):
    reserve(order)
    try: charge(order)
    except Exception: release(order); raise
from coordinator_saga import Saga
${['reserve', 'release', 'charge'].map((name) => `def ${name}(order): pass`).join('\n')}
Saga(checkout, args=["order-1"], steps={reserve: release, charge: None}).record()
`;
  const body = 'await reserve(order);\ntry { await charge(order); }\ncatch (error) { await release(order); throw error; }';
  const javascript = program(body, { options: "steps: { reserve: 'release', charge: null }, handovers: []" });
  const kinds = ({ stdout }) => [...stdout.matchAll(/"kind": ?"([a-z-]+)"/g)].map(([, kind]) => kind);
  const expected = check(['python3', 'main.py'], { 'main.py': python });
  assert.equal(expected.status, DEFECT);
  assert.ok(kinds(expected).length > 0);
  assert.deepEqual(kinds(check([process.execPath, 'main.mjs'], { 'main.mjs': javascript })), kinds(expected));
});
