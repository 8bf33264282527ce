// Tests sagas in TypeScript, whose types the page or Node.js removes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutTypes } from '../../../../web/runner/typescript.js';
import { REAL, follow, program, run, sidesOf } from './harness.mjs';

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
  const declaration = `import { Saga } from './defaults.mjs';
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

test('a branch has the text and the line of its TypeScript', () => {
  const body = 'const paid: {\r\n  id: string;\r\n} = await charge<string>(order);\nif (paid!.id as string) return;';
  const { stdout } = run(process.execPath, ['main.mts'], { 'main.mts': `\ufeff${program(body)}` });
  assert.deepEqual(JSON.parse(stdout).branches, [{ line: 5, text: 'if (paid!.id as string) return;', side: 'true' }]);
});

test('a compiled saga has the branches of its source, without those of the compiler', () => {
  // The first line is a helper of the compiler. In the second, each line of the source takes 32 columns.
  const lines = ['async function pay() {', 'const paid = await charge();', 'if (paid) helper(paid);', 'paid ?? 0; }'];
  const map = JSON.stringify({ version: 3, sources: ['pay.ts'], names: [], mappings: ';AAAA,gCACA,gCACA,gCACA;' });
  for (const url of ['pay.map', `data:application/json;base64,${btoa(map)}`]) {
    const { stdout } = run(process.execPath, ['--enable-source-maps', 'pay.mjs'], {
      'pay.ts': `${lines.join('\n')}\nnamespace Shop { export const size = <number>1; }`,
      'pay.map': map,
      'pay.mjs': `const helper = (it) => it ?? 0;\n${lines.map((line) => line.padEnd(32)).join('')}
import { Saga } from './defaults.mjs'; async function charge() {}
await new Saga(pay, { calls: { charge }, steps: { charge: null } }).record();\n//# ${'sourceMappingURL'}=${url}`,
    });
    const recording = JSON.parse(stdout);
    assert.deepEqual([recording.file, sidesOf(recording), recording.problems], ['pay.ts', ['3 false', '4 true'], []]);
  }
});
