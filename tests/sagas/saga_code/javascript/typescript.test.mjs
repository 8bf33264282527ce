// Tests sagas in TypeScript, whose types the page or Node.js removes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutTypes } from '../../../../web/runner/typescript.js';
import { REAL, follow, program, run } from './harness.mjs';

test('TypeScript loses its types, and keeps its line numbers', () => {
  const typed = 'interface Order {\n  id: string;\n}\nasync function pay(order: Order): Promise<void> {}';
  assert.equal(withoutTypes(typed), '\n\n\nasync function pay(order) {}');
});

test('JavaScript and invalid code are unchanged', () => {
  for (const source of ["import { a } from 'b';", 'a < b > (c);', 'let = = 1;'])
    assert.equal(withoutTypes(source), source);
});

test('Node.js runs a saga in TypeScript, whose typed functions are replaced', () => {
  const steps = `interface Order { id: string }
async function charge<T extends Order>(order: T /* 注文 */): Promise<void> { ${REAL}; }
const refund = async (order: Order): Promise<void> => { ${REAL}; };
async function pay(order: Order): Promise<void> {
  try { await charge(order); } catch (error) { await refund(order as Order); throw error; }
}`;
  const declaration = `import { Saga } from './coordinator-saga.mjs';
const { charge, pay, refund } = steps;
await new Saga(pay, { args: [{ id: 'a' }], calls: { charge, refund }, steps: { charge: 'refund' } }).record();`;

  for (const [file, exports, binding] of [
    ['steps.mts', 'export', '* as steps'],
    ['esm.ts', 'export', '* as steps'],
    ['commonjs.ts', 'module.exports =', 'steps'],
    ['steps.cts', 'module.exports =', 'steps'],
  ]) {
    const { stdout } = run(process.execPath, ['check.mts'], {
      [file]: `${steps}\n${exports} { charge, pay, refund };`,
      'check.mts': `import ${binding} from './${file}';\n${declaration}`,
    });
    const recording = JSON.parse(stdout);
    const { names, started } = follow(recording, 'charge');
    assert.deepEqual([recording.file, recording.line, names, started[0].line], [file, 4, 'charge refund', 5]);
  }
});

/** Returns the problems of a saga that Node.js runs as TypeScript. */
function problemsOf(body, start = '') {
  const { stdout } = run(process.execPath, ['main.mts'], { 'main.mts': start + program(body) });
  return JSON.parse(stdout).problems;
}

test('no type hides the comparison of an undeclared result', () => {
  for (const [assignment, condition] of [
    ['paid: number = await charge(order)', 'paid === order.amount'],
    ['paid: Map<"€", "😀"> = await charge(order)', 'paid === order.amount'],
    ['paid = await charge(order) as number', 'paid === order.amount'],
    ['paid = await charge<A, B>(order)', 'paid === order.amount'],
    ['paid = await charge(order)', 'paid! === order.amount'],
    ['paid = await charge(order)', '(paid as number) === order.amount'],
    ['paid = await charge(order)', 'order.amount === paid!.total'],
    ['paid = await charge(order)', 'order.amount === (paid as Receipt).total'],
  ]) {
    const body = `const ${assignment};\nif (${condition}) return;`;
    assert.deepEqual(
      problemsOf(body).map(({ line }) => line),
      [3],
      body,
    );
  }
  assert.deepEqual(problemsOf('const paid: Receipt<string> = await charge(order);\nawait reserve(paid!.id);'), []);
});

test('no parentheses, line break in a type or byte order mark hides a comparison', () => {
  const paid = 'const paid = await charge(order);\n';
  for (const [body, start] of [
    [`${paid}return (paid as number) !== order.amount;`],
    [`${paid}return ((paid as unknown) as number) !== order.amount;`],
    [`${paid}return order.amount !== (paid?.total as number);`],
    ['const 金额 = await charge(order);\nreturn (金额 as number) !== order.amount;'],
    ['return order.amount !== ((await charge(order)) as Receipt).total;'],
    ['const { total }: {\n  total: number;\n} = await charge(order);\nreturn total !== order.amount;'],
    ['const paid = await charge<{\r\n  total: number;\r\n}>(order);\r\nreturn paid !== order.amount;'],
    [`${paid}return paid !== order.amount;`, '\ufeff'],
  ]) {
    const lines = problemsOf(body, start).map(({ line }) => line);
    assert.deepEqual(lines, [body.split('\n').length + 1], body);
  }
});

/** Returns the problems of a compiled saga. Its source is `typed`, followed by `rest`, on the same lines. */
function compiledProblemsOf(typed, rest) {
  const compiled = program('const paid = await charge(order);\nif (paid === order.amount) return;');
  const mappings = `AAAA${';AACA'.repeat(compiled.split('\n').length)}`;
  const map = btoa(JSON.stringify({ version: 3, sources: ['main.ts'], names: [], mappings }));
  const { stdout } = run(process.execPath, ['--enable-source-maps', 'main.mjs'], {
    'main.ts': compiled.replace('const paid', typed) + rest,
    'main.mjs': `${compiled}//# ${'sourceMappingURL'}=data:application/json;base64,${map}`,
  });
  return JSON.parse(stdout).problems;
}

test('the source of a compiled saga may have enums and parameter properties', () => {
  const rest = `export const enum Kind { Card = 'card' }
enum Size {
  Small,
}
/** A comment. */ enum Colour {}
declare global {
  enum Shape { Round }
}
const isError = (override: unknown) => override instanceof Error;
class Shop {
  constructor(
    // A comment.
    private readonly 名: string,
    @Inject protected size: Size,
  ) {}
}`;
  const [problem, ...others] = compiledProblemsOf('const paid: number', rest);
  assert.deepEqual([problem.line, others], [3, []]);
  assert.match(problem.message, /the result of `charge`/);
});

test('a source whose types cannot be removed is a problem', () => {
  const [problem] = compiledProblemsOf('const paid: number', 'namespace Shop { export const size = 1; }');
  assert.match(problem.message, /main\.ts.*namespace/);
});

test('the comparison is found in the source of a compiled helper', () => {
  const helper =
    'export async function pay(charge, order) {\nreturn (await charge(order)).total === order.amount * 100;\n}\n';
  const map = btoa(JSON.stringify({ version: 3, sources: ['pay.mts'], names: [], mappings: 'AAAA;AACA;AACA' }));
  const { stdout } = run(process.execPath, ['--enable-source-maps', 'main.mjs'], {
    'pay.mts': helper.replace('.total', '.total!'),
    'pay.mjs': `${helper}//# ${'sourceMappingURL'}=data:application/json;base64,${map}`,
    'main.mjs': program('await pay(charge, order);', { after: "import { pay } from './pay.mjs';" }),
  });
  assert.match(String(JSON.parse(stdout).problems[0]?.message), /`total`/);
});
