// Tests how the JavaScript kit treats declared results, and asks for missing ones.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { follow, program, record } from './harness.mjs';

const endings = ({ nodes }) => nodes.flatMap(({ end }) => end ?? []);

test('polling reaches its limit, and is cut off only if it has none', () => {
  const poll = (condition, between = '') => {
    const body = `for (let n = 0; ${condition}; n++) { if (await charge(order) === 'paid') return; ${between} }\nthrow new Error('gave up');`;
    return record(program(body, { options: "results: { charge: oneOf('paid', 'pending') }" }));
  };
  const givesUp = (recording) => endings(recording).some(({ detail }) => detail?.includes('gave up'));
  assert.deepEqual([poll('n < 5'), poll('n < 60')].map(givesUp), [true, true]);
  const unlimited = poll('true');
  assert.deepEqual([givesUp(unlimited), unlimited.problems], [false, []]);
  assert.match(String(unlimited.notes), /same result 1000 times/);
  assert.ok(endings(poll('n < 60', 'await alert();')).some(({ message }) => /other calls in between/.test(message)));
});

const missing = ({ declared }) => declared.flatMap(({ name, missing }) => (missing ? `${name} ${missing}` : []));

test('nothing runs until every call has a result, and one recording lists all that is missing', () => {
  const options = "results: { reserve: 'held', release: undefined }";
  const recording = record(program('process.reallyExit(9);', { options, kit: 'coordinator-saga' }));
  assert.deepEqual(missing(recording), ['reserve refusals', 'charge results', 'refund results', 'alert results']);
  assert.deepEqual([recording['saga-code'], recording.calls, recording.nodes], [3, [], [{}]]);
});

for (const [result, text, isSample] of [
  ['null', 'null', false],
  ['{ data: { id: newId } }', '{ data: { id: newId } }', false],
  ['oneOf(true, false)', 'true,false', true],
  ['oneOf(newId, null)', 'newId,null', true],
  ['true', 'true', true],
  ['[]', '[]', true],
  ['{ id: newId, error: null }', '{ id: newId, error: null }', true],
  ["oneOf({ status: 'paid' }, { status: 'paid' })", "{ status: 'paid' },{ status: 'paid' }", true],
  ['new Response()', 'Response', true],
  ['() => newId', 'a function of its arguments', true],
  ["'a'.repeat(99)", `'${'a'.repeat(76)}...`, true],
]) {
  test(`${result} ${isSample ? 'needs' : 'does not need'} refusals`, () => {
    const options = `results: { charge: ${result}, reserve: ${result} }, refusals: { reserve: [] }`;
    const recording = record(program('await charge(order);', { options }));
    assert.deepEqual(missing(recording), isSample ? ['charge refusals'] : []);
    assert.deepEqual([String(recording.declared[2].results), follow(recording).names], [text, 'charge']);
  });
}

test('newId differs for each request, also inside a result', () => {
  const body = 'return [await charge(1), await charge(2)].map((it) => it.cards[0].id).join();';
  const options = 'results: { charge: { cards: [{ id: newId }] } }, succeeded: () => false';
  assert.equal(follow(record(program(body, { options }))).end.detail, 'returned "charge-1,charge-2"');
});

test('the errors and refusals in force are recorded', () => {
  const options = 'errors: { charge: [RangeError] }, refusals: { charge: [returns({ ok: false }), TypeError] }';
  const { errors, refusals } = record(program('await charge({ timeout: 5 });', { options })).declared[2];
  assert.deepEqual(
    [errors, refusals],
    [
      ['RangeError', 'TimeoutError'],
      ['returns({ ok: false })', 'TypeError'],
    ],
  );
});
