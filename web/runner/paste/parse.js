// Parses pasted JavaScript or TypeScript. Every step keeps the line numbers.
import { parse, tokenizer } from 'acorn';
import { transform } from 'sucrase';

/** @typedef {any} Node A node of an ESTree. */

/** The class that is put around methods that were pasted without theirs. */
export const BARE_CLASS = '$_Methods';
/** @type {import('acorn').Options} */
const OPTIONS = { ecmaVersion: 'latest', allowImportExportEverywhere: true, allowAwaitOutsideFunction: true, checkPrivateFields: false, locations: true, preserveParens: true };
const IMPORTS = /^(?:\s*import\b[^'"]*['"][^'"\n]*['"];?)*/;

/** Returns an error for the user. @param {string} message @param {number} line */
export const pasteError = (message, line) => Object.assign(new Error(message), { name: 'PasteError', line });

/** Returns the line breaks of a text. @param {string} text */
export const breaksOf = (text) => text.replace(/[^\n]/g, '');

/** @param {Node} node @returns {Node[]} */
export const childrenOf = (node) => Object.values(node).flat().filter((it) => typeof it?.type === 'string').sort((a, b) => a.start - b.start || b.end - a.end);

/** Returns a node and everything in it. @param {Node} node @returns {Node[]} */
export const nodesOf = (node) => [node, ...childrenOf(node).flatMap(nodesOf)];

/** @param {Node} node @returns {Node} */
export const unwrapped = (node) => (/^(Parenthesized|Chain)Expression$/.test(node.type) ? unwrapped(node.expression) : node);

/** @param {Node} node */
export const isFunction = (node) => /Function/.test(node.type);

/** @param {string} source @param {import('sucrase').Transform[]} more */
const strip = (source, ...more) => transform(source, { transforms: ['typescript', ...more], disableESTransforms: true, production: true }).code;

/** Returns a program without its types. JavaScript, and text that is neither language, is unchanged. @param {string} source */
export function withoutTypes(source) {
  try {
    parse(source, { ecmaVersion: 'latest', sourceType: 'module' });
    return source;
  } catch {
    try {
      return strip(source);
    } catch {
      return source;
    }
  }
}

/** Returns the length of the decorator with which a text starts. @param {string} text */
function decoratorLength(text) {
  const name = /^@[\w$.]*/.exec(text)?.[0].length ?? 1;
  if (text[name] !== '(') return name;
  let depth = 0;
  for (const { type, end } of tokenizer(text.slice(name), OPTIONS)) {
    depth += Number(type.label === '(') - Number(type.label === ')');
    if (depth === 0) return name + end;
  }
  return name;
}

/** Removes decorators, which Acorn rejects. Its tokenizer stops at each `@` outside strings and comments. @param {string} code */
function undecorated(code) {
  /** @type {{ name: string, line: number, pos: number }[]} */
  const decorators = [];
  for (let start = 0; start < code.length; ) {
    try {
      Array.from(tokenizer(code.slice(start), OPTIONS));
      break;
    } catch (error) {
      const pos = start + /** @type {any} */ (error).pos;
      start = code[pos] === '@' ? pos : pos + 1;
      if (code[pos] !== '@') continue;
      const text = code.slice(pos, pos + decoratorLength(code.slice(pos)));
      decorators.push({ name: text.split('(')[0], line: breaksOf(code.slice(0, pos)).length + 1, pos });
      code = code.slice(0, pos) + breaksOf(text) + code.slice(pos + text.length);
    }
  }
  // `target` is the line of what is decorated, or 0 for a parameter.
  const targetOf = (/** @type {number} */ pos) => (/[(,]$/.test(code.slice(0, pos).trimEnd().replace(/\/\/.*$/, '')) ? 0 : breaksOf(code.slice(0, pos) + /^(\s|\/\/.*|\/\*[^]*?\*\/)*/.exec(code.slice(pos))?.[0]).length + 1);
  return { source: code, decorators: decorators.map(({ name, line, pos }) => ({ name, line, target: targetOf(pos) })) };
}

/** Parses a file, or members of a class or an object. Throws an error with a `line` if it is none of them. @param {string} pasted */
export function parsePasted(pasted) {
  const { source, decorators } = undecorated(pasted.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n').replace(/^#!.*/, ''));
  const inside = (/** @type {string} */ start) => `${source.replace(IMPORTS, (imports) => `${imports};${start}`)}\n}`;
  const readings = [
    () => strip(source),
    () => strip(`export default ${source}`),
    () => strip(inside(`class ${BARE_CLASS} extends $_.name('this') {`)),
    () => strip(inside(`const ${BARE_CLASS} = {`)),
    () => strip(source, 'jsx'),
  ];
  let line = 1;
  for (const read of readings) {
    try {
      const code = read();
      const tree = /** @type {Node} */ (parse(code, OPTIONS));
      // The link is not enumerable, so that it does not count as a child.
      for (const value of nodesOf(tree)) for (const child of childrenOf(value)) Object.defineProperty(child, 'parent', { value, configurable: true });
      return { code, tree, decorators };
    } catch (error) {
      line = Math.max(line, /** @type {any} */ (error).loc?.line ?? 1);
    }
  }
  const message = 'This line is not valid JavaScript or TypeScript. Paste the whole function, with all its brackets.';
  throw pasteError(message, Math.min(line, source.trimEnd().split('\n').length));
}
