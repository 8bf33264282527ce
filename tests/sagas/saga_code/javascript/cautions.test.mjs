// Tests sound programs that resemble mistakes, and the mistakes that they resemble.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { program, record, run } from './harness.mjs';

const UNDO = "steps: { charge: 'refund' }, handovers: [], noEffect: ['reserve'], errors: { refund: [] }";
const REUSE = "steps: { charge: null }, handovers: [], optional: ['charge'], noEffect: ['reserve']";
const ALERT = 'steps: { charge: null }, errors: { alert: [] }';

/**
 * Returns the kinds of the defects and the messages of the gaps, the cautions, or 'pass'.
 * @param {string} body @param {string} options @param {string} [omitted] A field to leave out of the recording.
 */
function outcome(body, options, omitted) {
  const recording = JSON.stringify(record(program(body, { options })), (key, value) =>
    key === omitted ? undefined : value,
  );
  const { status, stdout, stderr } = run(
    process.env.COORDINATOR,
    ['saga', 'check', '--json', '--exec', '--', 'cat', 'recording'],
    { recording },
  );
  assert.notEqual(status, 2, stderr);
  assert.doesNotMatch(stdout, /order-1|pending review/);
  const [{ defects, gaps = [], cautions = [] }] = JSON.parse(stdout).machines;
  if (defects.length + gaps.length === 0) {
    assert.equal(status, cautions.length > 0 ? 3 : 0);
    return cautions.map(({ line, message, fix }) => `caution line ${line}: ${message}. ${fix}`).join(' ') || 'pass';
  }
  return String([...defects.map(({ kind }) => kind), ...gaps.map(({ message }) => message)]);
}

for (const [args, expected] of [
  ['order.id, { reason: null }', /^caution line 3: .*`reason`/],
  ["{ order: order.id, note: '' }", /^caution line 3: .*`note`/],
  ['order.id', /^pass$/],
  ['order.id, null', /always gets an empty/],
  ['order.id, { chargeId: undefined }', /always gets an empty/],
  ['order.id, { reason: null, key: null }', /always gets an empty/],
]) {
  const body = `try { await charge(order.id); await reserve(order.id); }\ncatch (error) { await refund(${args}); throw error; }`;
  test(`refund(${args})`, () => assert.match(outcome(body, UNDO), expected));
}

test('a caution passes once the entry that it names is accepted', () => {
  const body = `try { await charge(order.id); await reserve(order.id); }
    catch (error) { await refund(order.id); await refund(order.id); throw error; }`;
  const [entry] = /\{ kind: "repeated-compensation".*\}/.exec(outcome(body, UNDO));
  assert.equal(outcome(body, `${UNDO}, accepted: [${entry.replace('""', '"Known"')}]`), 'pass');
  assert.equal(outcome(body, `${UNDO}, idempotent: ['refund']`), 'pass');
});

for (const [handler, expected, options = ''] of [
  ['await refund(order.id); return false', /^an incomplete run returns another result.*`succeeded`/],
  ['await refund(order.id); return false', /^pass$/, 'succeeded: Boolean'],
  ['await refund(order.id)', /^ignored-failure/],
  ['return false', /^ignored-failure/],
]) {
  const body = `try { await charge(order.id); await reserve(order.id); }\ncatch { ${handler}; }\nreturn true;`;
  test(`a failure, and then ${handler} ${options}`, () => assert.match(outcome(body, `${UNDO}, ${options}`), expected));
}

const NOTE = "const note = async (text) => { try { await charge(order.id, text); } catch {} };\nawait note('paid');";
for (const [rest, expected] of [
  ["try { await reserve(); } catch { await note('no receipt'); }", /^caution line 2: `charge` can be applied twice/],
  ["try { await reserve(); } catch { await note('try-2'); }", /applied-twice/],
  ["try { await reserve(); } catch { await note({ key: 'again' }); }", /applied-twice/],
  ["try { await reserve(); } catch { await note('again'); await reserve().catch(() => {}); }", /applied-twice/],
  ["try { await charge(order.id, 'sent'); } catch { await note('again'); }", /applied-twice/],
]) {
  test(`a step, and then ${rest}`, () => assert.match(outcome(`${NOTE}\n${rest}`, REUSE), expected));
}

for (const [alerting, expected] of [
  ['await alert(order.id)', /^caution line 3: If `alert` fails here, the function skips `refund`/],
  ['await alert(order.id).catch(() => {})', /^pass$/],
]) {
  const body = `try { await charge(order.id); await reserve(order.id); }\ncatch (error) { ${alerting}; await refund(order.id); throw error; }`;
  test(`${alerting} before a refund`, () => assert.match(outcome(body, `${UNDO}, handovers: ['alert']`), expected));
}

const ONE = 'steps: { charge: null }, handovers: []';
for (const [handler, expected] of [
  ['throw error', /^caution line 2: `charge` can stay applied/],
  ["throw new Error('Not charged: ' + error.message)", /^no-compensation/],
  ["error.message = 'Not charged'; throw error", /^no-compensation/],
]) {
  const body = `try { await charge(order.id); } catch (error) { ${handler}; }`;
  test(`a lost reply, and then ${handler}`, () => {
    assert.match(outcome(body, ONE), expected);
    assert.match(outcome(body, ONE, 'own_error'), expected, 'in a recording of 0.1.6');
  });
}

const CAUTION = /^caution line 5: The caller must/;
for (const [handler, usual, expected, options = ''] of [
  ["return 'pending review'", 'undefined', CAUTION],
  ["return 'pending review'", 'paid', CAUTION],
  ['return false', 'true', CAUTION],
  ["return { state: 'pending' }", "{ state: 'ok', paid }", CAUTION],
  ['', "'ok'", /ignored-failure/],
  ['', 'paid', /ignored-failure/],
  ["paid = 'unknown'", 'paid', /ignored-failure/],
  ['', '`ok ${paid}`', /ignored-failure/],
  ['', "{ state: 'ok', id: paid?.id ?? 'none' }", /ignored-failure/],
  ["return { state: 'ok' }", "{ state: 'ok', paid }", /ignored-failure/],
  ["return 'pending'", "'ok'", /ignored-failure/, 'succeeded: Boolean'],
  ["return 'pending'", "'ok'", /^pass$/, "succeeded: (result) => result === 'ok'"],
]) {
  const body = `  let paid;\n  try { paid = await charge(order.id); } catch {\n    await alert(order.id);\n    ${handler};\n  }\n  return ${usual};`;
  test(`an alert and "${handler}", where success returns ${usual} ${options}`, () =>
    assert.match(outcome(body, `${ALERT}, ${options}`), expected));
}
