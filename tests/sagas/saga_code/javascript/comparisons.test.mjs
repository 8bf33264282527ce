// Tests that the kit finds the comparison of an undeclared result in any layout, and wherever the code takes the result.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tokenizer } from '../../../../web/runner/node_modules/acorn/dist/acorn.mjs';
import { program, record } from './harness.mjs';

/** No replay can guess this number, and no branch follows, so only the search of the source finds the comparison. */
const DUE = 'order.amount * 100';
const PAID = 'const paid = await charge(order);';
const RETRY = 'async function retry(action) { try { return await action(); } catch { return action(); } }';

const linesOf = (body, options) => record(program(body, { options })).problems.map(({ line }) => line);

/** Returns the code with each token on its own line, wherever JavaScript allows that. */
function scattered(code) {
  const tokens = [...tokenizer(code, { ecmaVersion: 'latest' })].map(({ start, end }) => code.slice(start, end));
  const staysOnLine = (token, next) => ['return', 'async', 'throw'].includes(token) || ['=>', '++'].includes(next);
  return tokens.map((token, at) => token + (staysOnLine(token, tokens[at + 1]) ? ' ' : ' /* ) */ // "\n')).join('');
}

// Each comparison is in the second text.
for (const [name, before, comparison] of [
  ['a variable', PAID, `return paid === ${DUE};`],
  ['parentheses', 'const paid = (await (charge(order)));', `return ${DUE} !== ((paid));`],
  ['a field', PAID, `return paid?.receipt.total === ${DUE};`],
  ['a quoted field', PAID, `return paid['total'] === ${DUE};`],
  ['a computed field', `${PAID} const key = 'total';`, `return paid[key] === ${DUE};`],
  ['a nested pattern', 'const { receipt: { total: sum = 0 }, id } = await charge(order);', `return sum === ${DUE};`],
  ['a second declarator', 'let tries = 0, paid = await charge(order), other = 1;', `return paid === ${DUE};`],
  ['a copy', `${PAID} let copy; { copy = paid; }`, `return copy === ${DUE};`],
  ['a hoisted variable', '{ var paid = await charge(order); }', `return paid === ${DUE};`],
  ['a default', PAID, `return (paid.total ?? 0) === ${DUE};`],
  ['a conditional', 'const paid = order.id ? await charge(order) : 0;', `return paid === ${DUE};`],
  ['a conversion', PAID, `return Math.round(Number(paid.total) + 1) === ${DUE};`],
  ['a text', PAID, `return paid.toString().trim() === String(${DUE});`],
  ['a caught call', 'const paid = await charge(order).catch(() => 0);', `return paid === ${DUE};`],
  ['a callback', '', `return charge(order).then((paid) => paid === ${DUE});`],
  ['Promise.all', 'const [, paid] = await Promise.all([1, charge(order)]);', `return paid === ${DUE};`],
  ['Promise.race', 'const paid = await Promise.race([charge(order)]);', `return paid === ${DUE};`],
  ['a stored field', 'const state = {}; state.paid = await charge(order);', `return state.paid === ${DUE};`],
  ['an object', `${PAID} const state = { inner: { paid } };`, `return state.inner.paid === ${DUE};`],
  ['a list', `${PAID} const all = []; all.push(paid);`, `for (const one of all) return one === ${DUE};`],
  [
    'a mapped list',
    'const all = await Promise.all([order].map((it) => charge(it)));',
    `return all.some((one) => one === ${DUE});`,
  ],
  ['a parameter', `${PAID} isDue(1, paid);`, `function isDue(_, sum) { return sum === ${DUE}; }`],
  ['a method', `${PAID} const rules = {`, `isDue(sum) { return sum === ${DUE}; } }; return rules.isDue(paid.total);`],
  ['a helper', 'async function pay() { return charge(order); }', `return (await pay()) === ${DUE};`],
  ['a wrapper', `${RETRY} const paid = await retry(() => charge(order));`, `return paid === ${DUE};`],
  ['a loop', 'let paid;', `for (let n = 0; n < 1 && paid !== ${DUE}; n++) paid = await charge(order);`],
  ['a case', PAID, `switch (${DUE}) { case paid: }`],
  ['a search', PAID, `return [${DUE}].indexOf(paid);`],
  ['a table', PAID, `return order[paid];`],
]) {
  test(`the comparison is found through ${name}`, () => {
    assert.deepEqual(linesOf(`${before}\n${comparison}`), [3]);
    assert.equal(linesOf(scattered(`${before} ${comparison}`)).length, 1);
  });
}

test('no text, template or regular expression hides a comparison', () => {
  for (const start of ["const url = 'a //b';", 'const text = `${`)`} //`;', "const quote = /[/']/;", 'let n = 4 / 2;'])
    assert.deepEqual(linesOf(`${PAID}\n${start} return paid===${DUE}; // '`), [3], start);
});

test('the comparison is found in the module that makes the call', () => {
  const helper = `export async function pay(order, charge) {\nconst paid = await charge(order);\nreturn paid === ${DUE};\n}`;
  const main = program('await pay(order, charge);', { after: "import { pay } from './pay.mjs';" });
  assert.deepEqual(
    record(main, { 'pay.mjs': helper }).problems.map(({ line }) => line),
    [2],
  );
});

test('a replay finds a comparison with an argument that the source does not show', () => {
  const main = program(`${PAID}\nif (same(paid, order.amount)) await reserve(order);`, {
    after: "import { same } from './same.mjs';",
  });
  assert.deepEqual(
    record(main, { 'same.mjs': 'export const same = (a, b) => a === b;' }).problems.map(({ line }) => line),
    [3],
  );
});

for (const [name, body] of [
  ['a comment or a text', `${PAID} /* paid === 1 */ return 'paid === order.amount';`],
  ['a test for null', `${PAID} return null !== paid && paid.id != undefined;`],
  ['another variable of the same name', `{ ${PAID} } const paid = 1; return paid === ${DUE};`],
  ['a parameter of the same name', `${PAID} return [1].some((paid) => paid === ${DUE});`],
  ['another field', `const state = { paid: await charge(order), due: 1 }; return state.due === ${DUE};`],
  ['another item', `const [due] = await Promise.all([1, charge(order)]); return due === ${DUE};`],
  ['the length of a list', `const all = []; all.push(await charge(order)); return all.length > 0;`],
  ['a table of ids', `${PAID} const key = paid.id; order[paid] = 1; return order[key];`],
  ['a declared result', `${PAID} return (await reserve(paid)) === ${DUE};`],
  [
    'another call of a wrapper',
    `${RETRY} await retry(() => charge(order)); return (await retry(() => reserve(order))) === ${DUE};`,
  ],
  ['a recursive helper', `${PAID} const nest = (it, n) => (n > 0 ? nest([it], n - 1) : it); nest(paid, 2);`],
]) {
  test(`${name} is no comparison of a placeholder`, () => {
    for (const layout of [body, scattered(body)]) assert.deepEqual(linesOf(layout, 'results: { reserve: 1 }'), []);
  });
}
