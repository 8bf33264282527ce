// Compares the kit's parser with Acorn.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from '../../../../program/kits/javascript/coordinator-saga/syntax.mjs';
import * as acorn from '../../../../web/runner/node_modules/acorn/dist/acorn.mjs';
import { KITS } from './harness.mjs';

const COMPARISON = /^([=!]==?|[<>]=?|instanceof)$/;
const span = ({ start, end }) => `${start}-${end}`;

/** Returns the comparisons, calls and fields that Acorn finds. */
function expectedIn(source) {
  const found = [];
  const visit = (node) => {
    const { type, operator, left, right } = node;
    if (type === 'BinaryExpression' && COMPARISON.test(operator))
      found.push(`${operator} ${left.start} ${right.start}`);
    if (type === 'CallExpression' && node.callee.type === 'Identifier') found.push(`call ${span(node)}`);
    if (type === 'MemberExpression' && !node.computed && node.object.type === 'Identifier')
      found.push(`member ${span(node)}`);
    for (const child of Object.values(node).flat()) if (child?.type) visit(child);
  };
  visit(acorn.parse(source, { ecmaVersion: 'latest', sourceType: 'module', preserveParens: true }));
  return found;
}

function assertAgrees(source, name) {
  const found = parse(source).map((node) =>
    node.type === 'binary'
      ? `${node.text} ${node.parts[0].start} ${node.parts[1].start}`
      : `${node.type} ${span(node)}`,
  );
  const missing = [...new Set(expectedIn(source)).difference(new Set(found))];
  const places = missing.map((it) => `${it}: ${source.substr(/\d+/.exec(it)[0], 60)}`);
  assert.deepEqual(places, [], name);
}

test('the parser finds what Acorn finds in the kits, the tests and Acorn itself', () => {
  const patterns = ['**/*.mjs', '../../tests/sagas/**/*.mjs', '../../web/runner/node_modules/acorn/dist/acorn.mjs'];
  const files = globSync(patterns, { cwd: KITS });
  assert.ok(files.length > 30);
  for (const file of files) assertAgrees(readFileSync(join(KITS, file), 'utf8'), file);
});

const AMBIGUOUS = [
  '#!/usr/bin/env node\na === b',
  '\ufeffa === b',
  "if (a) /'/.test(b); c === d; e = '/'",
  "function f() {}\n/'/.test(b); c === d; e = '/'",
  'a = {}.toString.call(b) === function c() {}(d) === function () {}.name',
  'a = { b }[c] === class extends d { e = f === g }',
  'a = b++ / c === d / e',
  'a = b\n++c === d',
  'a = b?.5:c === d',
  'x = `a${`b${{ c: d === e }.c}`}\\`$` === f',
  'x = { if: a === b, function: c === d, async *[e]() { f === g }, get h() { return i === j } }',
  'x = { catch(e) { a === b }, delete(c) { d === e }, function() { f === g }, async: h === i }',
  'class A extends B { static #a = b === c; static { d === e } f() { return #a in g && h === i } }',
  'switch (a) { case b === c: d(); default: e === f }',
  'outer: for await (const a of b) if (c === d) continue outer; else (e) === f',
  'do a(); while (b === c)\n;(d) === e',
  'a.new === b.catch / 2; c.if(d) / e === f / g',
  'a = 1..toFixed() === 0xe+1 && 1e-3 === 1n',
  "a = 'b\\\nc' === d",
  'const of = a === b, async = c === d; async === of',
];

test('the parser agrees with Acorn on ambiguous syntax', () => {
  for (const source of AMBIGUOUS) assertAgrees(source, source);
});

test('the parser ends on text that is not JavaScript', () => {
  for (const source of [...AMBIGUOUS, "<a b='c'>it's {d}</a>", ')]}', '/* a'])
    for (let end = 0; end <= source.length; end += 1)
      for (const text of [source.slice(0, end), source.slice(end)]) assert.equal(parse(text)[0].start, 0);
});

test('long lists and texts do not overflow the stack', () => {
  const text = 'a'.repeat(12_000_000);
  for (const start of [`switch (a) { ${'case 1: '.repeat(20_000)} }`, `'${text}'`, `\`${text}\``])
    assert.ok(parse(`${start}; a === b`).some((it) => it.text === '==='));
});
