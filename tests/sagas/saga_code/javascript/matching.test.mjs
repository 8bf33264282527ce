// Tests how the importer matches the requests that the JavaScript kit records.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { program, record, run } from './harness.mjs';

const ITEMS = "steps: { reserve: 'release' }, errors: { release: [] }";
const PAYMENT =
  "steps: { charge: 'refund', reserve: null }, errors: { refund: [], reserve: [] }, refusals: { reserve: [Error] }";

/** Returns 'pass', or the kinds of the defects and the messages of the gaps and cautions. */
function outcome(forward, rollback, options) {
  const body = `let paid;\ntry { ${forward} } catch (error) { ${rollback}; throw error; }`;
  const recording = JSON.stringify(record(program(body, { options: `handovers: [], ${options}` })));
  const { status, stdout, stderr } = run(
    process.env.COORDINATOR,
    ['saga', 'check', '--json', '--exec', '--', 'cat', 'recording'],
    { recording },
  );
  assert.notEqual(status, 2, stderr);
  const [{ defects, gaps, cautions = [] }] = JSON.parse(stdout).machines;
  return status === 0
    ? 'pass'
    : String([
        ...defects.map(({ kind }) => `defect ${kind}`),
        ...gaps.map(({ message }) => message),
        ...cautions.map(({ fix }) => fix),
      ]);
}

const PASS = /^pass$/;
const pay = (args) => `paid = await charge(${args}); await reserve('bob', 100)`;

for (const [forward, rollback, options, expected] of [
  [
    'paid = order.items.splice(0); for (const item of paid) await reserve(order.id, item)',
    'for (const item of paid) await release(order.id, item.sku)',
    ITEMS,
    PASS,
  ],
  ['await reserve(1); await reserve(2)', 'await release(order)', ITEMS, /several requests/],
  ["await reserve('a'); await reserve('a')", "await release('a')", ITEMS, /defect/],
  ['await reserve(order.id, 130)', 'await release(order.id, 100)', ITEMS, /other-amount/],
  ["await reserve('w', 50)", "await release('w', 50)", `${ITEMS}, refusals: { reserve: [Error] }`, /reversed-refusal/],
  [
    "await reserve(order, '\\ud800'); await charge(1)",
    'await release()',
    `${ITEMS}, steps: { reserve: 'release', charge: 'release' }`,
    PASS,
  ],
  [pay('order'), 'await refund({ payment: { id: paid?.id } }, order.amount)', PAYMENT, /lost-input/],
  [pay('order'), 'await refund(`/charges/${paid?.id}`)', PAYMENT, /lost-input/],
  [pay('order'), "await refund(paid ?? 'none')", PAYMENT, /lost-input/],
  [pay('order'), 'await refund(paid, order.id)', PAYMENT, /lost-input/],
  [pay("'card'"), 'await refund(order.id, null)', PAYMENT, /always gets an empty/],
  ['await reserve({ order: order.id })', 'await release({ order: order.items[0].sku })', ITEMS, /another id/],
  ["await reserve({ key: 'try-1' })", "await release({ ref: 'try-2' })", ITEMS, /another id/],
  ["await reserve(order.id, 'try-1')", "await release('try-2', order.id)", ITEMS, /another id/],
  [pay("'alice', 100"), "await refund('bob', 100)", PAYMENT, /gets a value of `reserve`/],
  [pay('`${order.id}/charge`'), 'await refund(order)', PAYMENT, PASS],
]) {
  test(`${forward}, undone by ${rollback}`, () => assert.match(outcome(forward, rollback, options), expected));
}
