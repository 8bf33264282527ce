// Tests how the JavaScript kit follows results: polling, placeholders, and the ids that compensations receive.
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

test('a compensation with the id of another step is not followed', () => {
  const ending = (reserved, charged, refunded) => {
    const body = `const stock = await reserve(${reserved});\nawait charge(${charged}).catch(() => refund(${refunded}));`;
    return follow(record(program(body)), 'charge').end;
  };
  const { line, message } = ending('order', 'order', 'stock.id, order.amount');
  assert.match(String(message), /`refund` has a value of `reserve`/);
  assert.equal(line, 3);
  assert.equal(ending("'bob', 100", "'alice', 100", "'bob', 100").kind, 'unsupported');
  assert.equal(ending('order', "order.id, 'key'", 'order').kind, 'succeeded');
  assert.equal(ending('order.id', '`${order.id}/charge`', 'order.id').kind, 'succeeded');
});

test('a missing id is found in an object, in a string and behind a default', () => {
  const isBlind = (args, charged = 'order', rest = '') => {
    const body = `let payment;\ntry { payment = await charge(${charged}); ${rest} } catch { await refund(${args}); }`;
    const options = "handovers: [], noEffect: ['alert']";
    return follow(record(program(body, { options })), 'charge').started.at(-1).blind;
  };
  const later = 'await reserve();';
  assert.deepEqual([isBlind('{ payment: { id: payment?.id } }'), isBlind('`/charges/${payment?.id}`'), isBlind("payment ?? 'none'", 'order', later)], [true, true, true]);
  assert.equal(isBlind('payment, order.id', "'card'", later), true);
  assert.equal(isBlind('order.id, null', "'card'", later), false);
  assert.equal(isBlind('payment ?? await alert(order)', 'order', later), false);
});

test('reading the status of a placeholder is a problem, and reading another field is a note', () => {
  const { problems } = record(program("const payment = await charge(order);\nif (payment.status === 'rejected') throw new Error('no');"));
  assert.deepEqual(problems.map(({ line }) => line), [3]);
  assert.match(problems[0].message, /`status`.*`charge`.*`results`/);
  const other = record(program('await reserve((await charge(order)).reference);'));
  assert.deepEqual(other.problems, []);
  assert.match(String(other.notes), /assumed to have every field/);
});

test('a request of a step that succeeds twice has a note', () => {
  const hasNote = (second) => /`reserve` succeeds twice/.test(record(program(`await reserve('a'); await reserve('${second}');`)).notes);
  assert.deepEqual(['a', 'b'].map(hasNote), [true, false]);
});
