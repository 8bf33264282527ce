// Tests the declarations that select calls, look up a step, or change the failures that are tried.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { follow, program, record } from './harness.mjs';

test('where selects the calls of a method or a function, and never makes another for real', () => {
  for (const [callee, target] of [
    ['http.post', "http, 'post'"],
    ['charge', 'charge'],
  ]) {
    const options = `calls: { pay: where(${target}, (path) => path.includes('pay')), undo: where(${target}, (path) => path.includes('undo')) },
      steps: { pay: 'undo' }, handovers: []`;
    const body = `await ${callee}('/pay', order).catch(() => ${callee}('/undo', order));\nawait ${callee}('${callee === 'charge' ? '/other' : '/pay/undo'}');`;
    const { names, end } = follow(
      record(program(body, { options, after: 'const http = { post: async () => reserve() };' })),
      'pay',
    );
    assert.deepEqual([names, end.line], ['pay undo', 3]);
    assert.match(end.message, callee === 'charge' ? /no `where` selects/ : /`pay` and `undo`/);
  }
});

test('step classes may have equal or inherited methods', () => {
  const after = 'class Hold { async run() { reserve(); } async undo() { reserve(); } }\nclass Pay extends Hold {}';
  const options = "calls: { Hold, Pay }, steps: { 'Hold.run': 'Hold.undo', 'Pay.run': 'Pay.undo' }, handovers: []";
  const body = 'for (const step of [new Hold(), new Pay()]) await step.run(order).catch(() => step.undo(order));';
  assert.equal(follow(record(program(body, { options, after })), 'Pay.run').names, 'Hold.run Pay.run Pay.undo');
});

test('lookup, intended and infallible are recorded', () => {
  const options = `handovers: [], noEffect: ['alert'], results: { alert: lookup('charge', { found: 'c-1', missing: null }) },
    intended: { refund: ['other-amount'] }, infallible: true, succeeded: () => false`;
  const { declared, infallible, nodes } = record(program('return alert(order);', { options }));
  assert.deepEqual([declared[4].looks_up, declared[3].intended, infallible], ['charge', ['other-amount'], true]);
  assert.deepEqual(
    nodes[0].edges.slice(0, 2).map(({ to }) => nodes[to].end.detail),
    ['returned "c-1"', 'returned "null"'],
  );
});

test('errors removes only a timeout that the code does not set', () => {
  const options = 'errors: { reserve: [RangeError], charge: [RangeError] }';
  const { declared, calls } = record(
    program('await reserve(order, { timeout: 0 }); await charge(order, { timeoutMs: 500 });', { options }),
  );
  assert.deepEqual(
    declared.filter((it) => it.timeout_removed).map(({ name }) => name),
    ['reserve'],
  );
  assert.deepEqual(
    calls.map(({ failures }) => failures.map(({ kind }) => kind)),
    [['error'], ['error', 'timeout']],
  );
});

test('a mistake in one of these declarations is explained', () => {
  for (const [options, message] of [
    ["calls: { charge: where({}, 'post', () => true) }, steps: { charge: null }", /where\(http/],
    ["results: { charge: lookup('reserve', { found: 1 }) }", /must be in `noEffect`/],
    ["intended: { charge: ['other-amount'] }", /remembers-refusal/],
  ])
    assert.match(record(program('', { options })).error.message, message);
});
