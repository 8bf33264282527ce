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
  ['a statement after a do loop', `do {} while (false) ${PAID}`, `return paid === ${DUE};`],
  [
    'a list of functions',
    `${PAID} const rules = [`,
    `(it) => it === ${DUE}]; return rules.some((rule) => rule(paid));`,
  ],
  ['a passed function', `${PAID} const span = (it, f) => f(it);`, `return span(paid, (sum) => sum === ${DUE});`],
  [
    'an object that a step fills',
    'const state = {}; for (const step of [async (it) => { it.paid = await charge(order); }]) await step(state);',
    `return state.paid === ${DUE};`,
  ],
  [
    'a computed key',
    "const all = {}; const key = 'paid'; all[key] = await charge(order);",
    `return all.paid === ${DUE};`,
  ],
  ['Promise.allSettled', 'const [it] = await Promise.allSettled([charge(order)]);', `return it.value === ${DUE};`],
  ['a map', 'const all = new Map(); all.set(1, await charge(order));', `return all.get(1) === ${DUE};`],
  ['Object.assign', `${PAID} const state = {}; Object.assign(state, { paid });`, `return state.paid === ${DUE};`],
  ['a spread result', 'const state = { ...order, ...(await charge(order)) };', `return state.total === ${DUE};`],
  ['another name of the call', 'const step = { run: charge };', `return (await step.run(order)) === ${DUE};`],
  ['a bound call', 'const pay = charge.bind(null, order);', `return (await pay.call(null)) === ${DUE};`],
  ['a method named do', 'const step = { do() { return charge(order); } };', `return (await step.do()) === ${DUE};`],
  [
    'a class',
    'class Run extends Object { pay = async () => { this.paid = await charge(order); };',
    `isDue() { return this.paid === ${DUE}; } } await new Run().pay();`,
  ],
  ['a range in a helper', `${PAID} isSmall(paid);`, 'function isSmall(it) { return it > 5 && it < 9; }'],
  ['a test of the class', `${PAID} void paid.id;`, 'return paid instanceof Error;'],
  [
    'a new promise',
    'const paid = await new Promise((done, fail) => charge(order).then(done, fail));',
    `return paid === ${DUE};`,
  ],
  ['a resolved promise', `${PAID} const sum = await new Promise((done) => done(paid));`, `return sum === ${DUE};`],
  ['a rest parameter', `${PAID} isDue(1, 2, paid);`, `function isDue(_, ...all) { return all[1] === ${DUE}; }`],
  ['the rest of a result', 'const { id, ...rest } = await charge(order);', `return rest.total === ${DUE};`],
  [
    'a function that is called by call',
    `${PAID} isDue.call(null, paid);`,
    `function isDue(it) { return it === ${DUE}; }`,
  ],
  [
    'a function that forwards its arguments',
    `${PAID} const forward = (...all) => isDue(...all); forward(1, paid);`,
    `function isDue(_, it) { return it === ${DUE}; }`,
  ],
  ['a constructor', `${PAID} class Box { constructor(it) { this.it = it; } }`, `return new Box(paid).it === ${DUE};`],
  ['the values of an object', `${PAID} const all = Object.values({ paid });`, `return all.includes(${DUE});`],
  ['a prefix', PAID, 'return String(paid).startsWith(order.id);'],
  ['an inline table', PAID, 'return { 25001: 1 }?.[paid.total];'],
  ['a case', PAID, `switch (${DUE}) { case paid: }`],
  ['a search', PAID, `return [${DUE}].indexOf(paid) >= 0;`],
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

test('the comparison is found after another module has returned the result', () => {
  const service = `export const payments = { pay: (charge) => charge(), async total(charge) { return (await charge()).sum; } };`;
  for (const method of ['pay', 'total']) {
    const body = `const paid = await payments.${method}(charge);\nreturn paid === ${DUE};`;
    const main = program(body, { after: "import { payments } from './payments.mjs';" });
    const lines = record(main, { 'payments.mjs': service }).problems.map(({ line }) => line);
    assert.deepEqual(lines, [3], method);
  }
});

test('a declared method does not hide the method of a collection with the same name', () => {
  const main = program(`${PAID}\nreturn new Set([${DUE}]).has(paid);`, {
    after: 'async function has() {}',
    options: "calls: { reserve, release, charge, refund, alert, has }, noEffect: ['has']",
  });
  assert.deepEqual(
    record(main).problems.map(({ line }) => line),
    [3],
  );
});

test('a result that goes to too many places is a problem', () => {
  const [problem] = record(program(`${PAID} ${'void paid;'.repeat(21_000)}`)).problems;
  assert.match(problem.message, /too many places.*`results`/);
});

test('a replay tries the constant of each comparison that is left to it', () => {
  for (const test of ['due === it', "'held' === it"]) {
    const body = `const due = 777, isDue = (it) => ${test}; ${PAID} void paid.id;\nif (isDue(paid)) await reserve(order);`;
    assert.equal(linesOf(body).length, 1, test);
  }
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
  ['a test for undefined by its type', `${PAID} return typeof paid !== 'undefined';`],
  [
    'a logger',
    `function log(it) { if (it instanceof Error || typeof it === 'object' || it.length > 200) console.info(it); }
    ${PAID} log(paid.id); log('paid ' + paid.id);`,
  ],
  ['a key of a map', "const done = new Map(); done.set('paid', await charge(order)); return done.has('paid');"],
  ['a settled promise', "return (await Promise.allSettled([charge(order)])).some((it) => 'reason' in it);"],
  ['a sentinel', "const LATE = Symbol('late'); return (await Promise.race([charge(order)])) === LATE;"],
  [
    'another class',
    `class Limit { set(key, it) { return it === ${DUE} || this.paid === ${DUE}; } }
    class Run { async pay() { this.paid = await charge(order); new Map().set(1, this.paid); } } await new Run().pay();`,
  ],
  ['a removal', `${PAID} const all = [paid]; all.splice(all.indexOf(paid), 1); delete order[paid];`],
  [
    'a field of a context that steps fill by name',
    `const Phase = { Running: 1 }; const state = { due: 1 }; state[order.id] = await charge(order);
    return state.due === ${DUE} || state.phase === Phase.Running;`,
  ],
  [
    'a field of the context of a class',
    `class Run { constructor() { this.state = { due: 1 }; }
    async pay() { this.state[order.id] = await charge(order); return this.state.due > order.amount; } } await new Run().pay();`,
  ],
  ['a key of an object', `${PAID} const all = { paid }; for (const key of Object.keys(all)) void all[key];`],
  ['a loop over fields', `${PAID} for (const key in paid) void key;`],
  [
    'a logger with a switch and a limit',
    `const MAX = 2 * 1024; function log(it) { switch (typeof it) { default: return it.length > MAX; } }
    ${PAID} log('paid ' + paid.id);`,
  ],
  ['the cause of an error', `${PAID} return new Error('after ' + paid.id).cause === order.error;`],
  ['a declared result', `${PAID} return (await reserve(paid)) === ${DUE};`],
  [
    'another call of a wrapper',
    `${RETRY} await retry(() => charge(order)); return (await retry(() => reserve(order))) === ${DUE};`,
  ],
  ['a recursive helper', `${PAID} const nest = (it, n) => (n > 0 ? nest([it], n - 1) : it); nest(paid, 2);`],
]) {
  test(`${name} does not compare a placeholder`, () => {
    for (const layout of [body, scattered(body)]) assert.deepEqual(linesOf(layout, 'results: { reserve: 1 }'), []);
  });
}
