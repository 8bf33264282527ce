// Mutates sound sagas, and compares the verdicts with direct execution. SAGA_CODE_MUTANTS=all tries every mutant.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { judge } from './direct.mjs';
import { KITS, folder, program, run } from './harness.mjs';
import { audit } from './ledger.mjs';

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
function mutantsOf(body, edits = EDITS) {
  const lines = body.split('\n');
  const isStatement = (line) => line?.endsWith(';') && !line.startsWith('const');
  const moved = lines.flatMap((line, index) => {
    if (!isStatement(line)) return [];
    const swapped = isStatement(lines[index + 1]) ? [lines.toSpliced(index, 2, lines[index + 1], line)] : [];
    return [lines.toSpliced(index, 1), ...swapped].map((mutant) => mutant.join('\n'));
  });
  const edited = edits.flatMap(([pattern, text]) =>
    [...body.matchAll(pattern)].map((it) => body.slice(0, it.index) + text + body.slice(it.index + it[0].length)),
  );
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
    assert.deepEqual(
      [await judge(body, name !== 'synchronous'), verdictOf(name, body).status],
      ['sound', PASSED],
      name,
    );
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
    if (truth === 'sound' && status === DEFECT)
      context.diagnostic(`A finding that direct execution does not confirm:\n${body}`);
  }
  context.diagnostic(JSON.stringify(counts));
  assert.deepEqual(missed, []);
  assert.ok(counts[`half done, status ${DEFECT}`] > 0);
});

const ORDER = { id: 'order-1', items: ['a', 'b', 'b'] };
const screened = (condition) => `try {
await shop.charge(order.id);
const risk = await shop.screen(order.id);
if (${condition}) throw new Error('blocked');
} catch (error) {
await shop.refund(order.id);
throw error;
}`;

/** Each saga, its declared results, and whether a step may take effect late. */
const COUNTED = {
  'one key': [
    `const key = crypto.randomUUID();
for (let n = 0; n < 2; n++) {
try { await shop.charge(key); return true; } catch {}
}
await shop.refund(key);
return false;`,
    '',
    true,
  ],
  'a key for each attempt': [
    `for (let n = 0; n < 2; n++) {
const key = crypto.randomUUID();
try { await shop.charge(key); return true; } catch {}
await shop.refund(key);
}
return false;`,
    '',
    true,
  ],
  'equal items': [
    `const held = [];
try {
for (const sku of order.items) {
held.push(sku);
await shop.hold(sku);
}
} catch (error) {
for (const sku of held) await shop.free(sku);
throw error;
}`,
    '',
    false,
  ],
  'a lookup': [
    `try {
await shop.charge(order.id);
} catch (error) {
const found = await shop.find(order.id);
if (found) await shop.refund(found.id);
throw error;
}`,
    "'shop.find': lookup('shop.charge', { found: (key) => ({ id: `ch:${key}` }), missing: null })",
    false,
  ],
  'a declared result': [
    screened("risk.verdict === 'block'"),
    "'shop.screen': oneOf({ verdict: 'allow' }, { verdict: 'block' })",
    true,
  ],
  'a missing field': [screened('!risk.verdict'), "'shop.screen': oneOf({ verdict: 'allow' }, {})", true],
};

const COUNTED_EDITS = [
  [/\(key\)/g, '(crypto.randomUUID())'],
  [/crypto.randomUUID\(\)/g, 'order.id'],
  [/charge\(key\)/g, 'charge(`${key}/${n}`)'],
  [/ return true;/g, ''],
  [/catch \{\}/g, 'catch { await shop.refund(key); }'],
  [/catch \{\}/g, 'catch { if (n === 0) continue; }'],
  [/of held/g, 'of new Set(held)'],
  [/of held/g, 'of held.slice(1)'],
  [/free\(sku\)/g, 'free(held[0])'],
  [/if \(found\)/g, 'if (!found)'],
  [/found\.id/g, 'found.idd'],
  [/find\(order.id\)/g, "find('order-2')"],
  [/throw new Error\('blocked'\)/g, 'return false'],
  ...[
    'risk.flagged === true',
    '!risk.flagged',
    "['block'].includes(risk.verdict)",
    '/^bl/.test(risk.verdict)',
    "`${risk.verdict}` === 'block'",
    '({ block: 1 })[risk.verdict]',
  ].map((condition) => [/if \(!risk.*/g, `if (${condition}) return false;`]),
  [/throw error;/g, 'return true;'],
];

function countedVerdict(body, [original, results, mayBeLate]) {
  const [step, undo] = original.includes('.hold') ? ['shop.hold', 'shop.free'] : ['shop.charge', 'shop.refund'];
  const noEffect = ['shop.find', 'shop.screen'].filter((name) => original.includes(name));
  const options = `args: [${JSON.stringify(ORDER)}], calls: { shop }, steps: { '${step}': '${undo}' }, noEffect: ${JSON.stringify(noEffect)}, handovers: [],
    errors: { '${undo}': [], ${mayBeLate ? '' : `'${step}': [Error], ${noEffect.map((name) => `'${name}': []`)}`} }, results: { ${results} },
    idempotent: [${step === 'shop.charge' ? `'${step}'` : ''}], succeeded: (result) => result !== false,
    accepted: [${step === 'shop.hold' ? "{ kind: 'repeated-request', tasks: ['shop.hold'], reason: 'Two items are equal' }" : ''}]`;
  const after = `const shop = { ${['charge', 'refund', 'find', 'screen', 'hold', 'free'].map((name) => `async ${name}() {}`)} };`;
  // Two attempts with different keys are two requests, and both must fail for the loop to end.
  return check([process.execPath, 'main.mjs'], { 'main.mjs': program(body, { options, after }) }, [
    '--no-outage',
    '--step-failures=2',
  ]);
}

for (const [name, saga] of Object.entries(COUNTED)) {
  test(`a saga with ${name} passes, but no mutant that ends half done or charges twice`, async (context) => {
    const [original, , mayBeLate] = saga;
    const broken = [];
    for (const body of mutantsOf(original, COUNTED_EDITS))
      if ((await audit(body, ORDER, mayBeLate)) !== 'sound') broken.push(body);
    context.diagnostic(`${broken.length} broken mutants`);
    const isMissed = (body) => ![DEFECT, INCONCLUSIVE].includes(countedVerdict(body, saga).status);
    const missed = (STRIDE === 1 ? broken : broken.slice(-2, -1)).filter(isMissed);
    assert.deepEqual(missed, []);
    assert.deepEqual(
      [await audit(original, ORDER, mayBeLate), countedVerdict(original, saga).status],
      ['sound', PASSED],
    );
  });
}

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
${['reserve', 'release', 'charge'].map((name) => `def ${name}(order) -> None: pass`).join('\n')}
Saga(checkout, args=["order-1"], steps={reserve: release, charge: None}).record()
`;
  const body =
    'await reserve(order);\ntry { await charge(order); }\ncatch (error) { await release(order); throw error; }';
  const javascript = program(body, { options: "steps: { reserve: 'release', charge: null }, handovers: []" });
  const kinds = ({ stdout }) => [...stdout.matchAll(/"kind": ?"([a-z-]+)"/g)].map(([, kind]) => kind);
  const expected = check(['python3', 'main.py'], { 'main.py': python });
  assert.equal(expected.status, DEFECT);
  assert.ok(kinds(expected).length > 0);
  assert.deepEqual(kinds(check([process.execPath, 'main.mjs'], { 'main.mjs': javascript })), kinds(expected));
});
