// Finds the variables, patterns and functions of a source file.
import { ASSIGNMENT, parse } from './syntax.mjs';

/** @import { Node } from './syntax.mjs' */

/** @typedef {{ target: Node, keys: string[] }} Binding A variable or a field in a pattern, and the keys that lead to its value. */

/** Stands for a key that the source does not show. */
export const ANY = '*';

/** Returns what a pattern, or the plain left side of an assignment, assigns. @param {Node} node @param {string[]} [keys] @returns {Binding[]} */
export function bindingsOf(node, keys = []) {
  const { type, text, parts } = node;
  if (type === 'declaration' || type === 'prefix' || type === 'binary')
    return text === ':' ? bindingsOf(parts[1], [...keys, ANY]) : bindingsOf(parts[0], keys);
  if (type === 'property') return bindingsOf(parts[0], [...keys, text]);
  if (type !== 'group') return [{ target: node, keys }];

  return parts.flatMap((part, index) => {
    if (part.type === 'prefix' || text === '(') return bindingsOf(part, keys);
    if (text === '[') return bindingsOf(part, [...keys, String(index)]);
    const shorthand = part.text === '=' ? part.parts[0] : part;
    return bindingsOf(part, shorthand.type === 'name' ? [...keys, shorthand.text] : keys);
  });
}

/** Returns the innermost node around another that passes a test. @param {Node} node @param {(it: Node) => unknown} test */
export function enclosing({ parent }, test) {
  while (parent && !test(parent)) parent = parent.parent;
  return parent;
}

/** Returns the patterns of a function's parameters. @param {Node} node */
export const parametersOf = ({ parts: [head] }) => (head.type === 'group' ? head.parts : [head]);

/** Returns the patterns to which a node gives values. @param {Node} node */
function patternsOf(node) {
  if (node.type === 'function' || (node.type === 'control' && node.text === 'catch')) return parametersOf(node);
  return node.type === 'binary' && (node.text === 'of' || ASSIGNMENT.test(node.text)) ? [node.parts[0]] : [];
}

/** Returns the node in which the names of a declaration are visible. @param {Node} declaration */
function scopeOf(declaration) {
  const isBlock = (/** @type {Node} */ { type, text }) => type === 'control' || (type === 'group' && text === '{');
  return enclosing(declaration, (it) => it.type === 'function' || (declaration.text !== 'var' && isBlock(it)));
}

export class Program {
  /** @type {Map<Node | undefined, Set<string>>} The names that each scope declares. */
  #declared = new Map();
  /** @type {Map<string, Node[]>} The nodes with each text. */
  #named = new Map();
  /** @type {number[]} The offset at which each line starts. */
  #starts;

  /** @param {string[]} lines */
  constructor(lines) {
    const source = lines.join('\n');
    this.nodes = parse(source);
    this.#starts = [0, ...[...source.matchAll(/\n/g)].map(({ index }) => index + 1)];

    for (const node of this.nodes) {
      if (!this.#named.has(node.text)) this.#named.set(node.text, []);
      this.#named.get(node.text)?.push(node);
      if (node.type === 'declaration') this.#declare(scopeOf(node) ?? this.nodes[0], node.parts);
      else if (node.type !== 'binary') this.#declare(node, patternsOf(node));
    }
  }

  /** @param {Node} scope @param {Node[]} patterns */
  #declare(scope, patterns) {
    for (const { target } of patterns.flatMap((it) => bindingsOf(it)))
      this.#declared.set(scope, (this.#declared.get(scope) ?? new Set()).add(target.text));
  }

  /** Returns the scope that declares a name, unless it is a global, an import or `this`. @param {Node} name */
  #scopeOf(name) {
    return enclosing(name, (it) => this.#declared.get(it)?.has(name.text));
  }

  /** @param {Node} node */
  isBuiltIn(node) {
    return node.type === 'name' && node.text in globalThis && !this.#scopeOf(node);
  }

  /** @param {Node['type']} type @param {string} text */
  named(type, text) {
    return this.#named.get(text)?.filter((it) => it.type === type) ?? [];
  }

  /** Returns every use of the variable that a name refers to. @param {Node} name */
  mentionsOf(name) {
    const scope = this.#scopeOf(name);
    return this.named('name', name.text).filter((it) => this.#scopeOf(it) === scope);
  }

  /** Returns the functions of this file that an expression may be. A method is known only by its name. @param {Node} node */
  functionsOf(node) {
    if (node.type === 'member')
      return this.named('property', node.text).flatMap(({ parts }) => parts.filter((it) => it.type === 'function'));
    const assignments = node.type === 'name' ? this.mentionsOf(node).map((it) => it.parent) : [];
    const values = assignments.flatMap((it) => (it?.text === '=' ? it.parts[1] : []));
    return [node, ...values].filter((it) => it.type === 'function');
  }

  /** Returns the bindings in the patterns on a line. @param {number} line */
  bindingsOn(line) {
    const isOnLine = (/** @type {Node} */ it) => this.spans(it.type === 'binary' ? it : it.parts[0], line);
    return this.nodes.flatMap((node) => patternsOf(node).flatMap((it) => (isOnLine(node) ? bindingsOf(it) : [])));
  }

  /** @param {Node} node @param {number} line */
  spans({ start, end }, line) {
    return start < (this.#starts[line] ?? Infinity) && end > this.#starts[line - 1];
  }

  /** Returns the line on which a node ends. @param {Node} node */
  lineOf({ end }) {
    return this.#starts.findLastIndex((start) => start < end) + 1;
  }
}
