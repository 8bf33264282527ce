// The page removes the types of a declared saga before it runs it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutTypes } from '../../../../web/runner/typescript.js';

test('TypeScript loses its types, and keeps its line numbers', () => {
  const typed = 'interface Order {\n  id: string;\n}\nasync function pay(order: Order): Promise<void> {}';
  assert.equal(withoutTypes(typed), '\n\n\nasync function pay(order) {}');
});

test('JavaScript and invalid code are unchanged', () => {
  for (const source of ["import { a } from 'b';", 'a < b > (c);', 'let = = 1;'])
    assert.equal(withoutTypes(source), source);
});
