// Tests how the JavaScript kit follows results: polling and placeholders.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { program, record } from './harness.mjs';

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

test('reading the status of a placeholder is a problem, and reading another field is a note', () => {
  const { problems } = record(
    program("const payment = await charge(order);\nif (payment.status === 'rejected') throw new Error('no');"),
  );
  assert.deepEqual(
    problems.map(({ line }) => line),
    [3],
  );
  assert.match(problems[0].message, /`status`.*`charge`.*`results`/);
  const other = record(program('await reserve((await charge(order)).reference);'));
  assert.deepEqual(other.problems, []);
  assert.match(String(other.notes), /assumed to have every field/);
});

test('the variable that holds a compared placeholder may have any letters', () => {
  const { problems } = record(program('const 金额 = await charge(order);\nif (金额 === order.amount) return;'));
  assert.deepEqual(
    problems.map(({ line }) => line),
    [3],
  );
});

test('neither nested calls nor line breaks hide the comparison of a placeholder', () => {
  for (const body of [
    'const paid = await charge(String(Number(order.id)));\nif (paid === order.amount) return;',
    'const paid = await charge(\n  order,\n);\nif (paid === order.amount) return;',
    'const paid =\n  await charge(order);\nif (paid === order.amount) return;',
    'if ((await charge(String(order.id))) === order.amount) return;',
  ]) {
    const lines = record(program(body)).problems.map(({ line }) => line);
    assert.deepEqual(lines, [body.split('\n').length + 1], body);
  }
});
