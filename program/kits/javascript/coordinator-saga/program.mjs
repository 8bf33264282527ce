// Finds the variables and the patterns of a source file.
import { ASSIGNMENT, parse } from './syntax.mjs';

/** @import { Node } from './syntax.mjs' */

/** @typedef {{ target: Node, keys: string[] }} Binding A variable or a field in a pattern, and the keys that lead to its value. */

/** Stands for a key that the source does not show. */
export const ANY = '*';

/** @template Key @param {Map<Key, Node[]>} lists @param {Key} key @param {Node} node */
export function append(lists, key, node) {
  if (!lists.has(key)) lists.set(key, []);
  lists.get(key)?.push(node);
}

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

/** @param {Node} node @returns {boolean} */
export const isNull = ({ type, text, parts }) =>
  type === 'group' && text === '(' ? parts.every(isNull) : type !== 'member' && /^(null|undefined|void)$/.test(text);

/** Returns whether a node is a call's function. @param {Node} node */
export const isCalled = (node) => node.parent?.type === 'call' && node.parent.parts[0] === node;

/** Returns whether a node is assigned or deleted. @param {Node} node */
export const isWritten = (node) =>
  node.parent?.parts[0] === node && (ASSIGNMENT.test(node.parent.text) || node.parent.text === 'delete');

/** Returns the patterns of a function's parameters. @param {Node} node */
export const parametersOf = ({ parts: [head] }) => (head.type === 'group' ? head.parts : [head]);

/** Returns the patterns to which a node gives values. @param {Node} node */
function patternsOf(node) {
  if (node.type === 'function' || (node.type === 'control' && node.text === 'catch')) return parametersOf(node);
  return node.type === 'binary' && (node.text === 'of' || ASSIGNMENT.test(node.text)) ? [node.parts[0]] : [];
}

/** Returns the node in which the names of a declaration are visible. @param {Node} declaration */
function scopeOf(declaration) {
  const isBlock = (/** @type {Node} */ { type, text, parts }) =>
    type === 'control' ? parts[0] === declaration.parent : type === 'group' && text === '{';
  return enclosing(declaration, (it) => it.type === 'function' || (declaration.text !== 'var' && isBlock(it)));
}

export class Program {
  /** @type {Map<Node | undefined, Set<string>>} The names that each scope declares. */
  #declared = new Map();
  /** @type {Map<string, Node[]>} The nodes of each type and text. */
  #named = new Map();
  /** @type {Map<string, Map<Node | undefined, Node[]>>} The mentions of each name, by the scope that declares it. */
  #mentions = new Map();
  /** @type {number[]} The offset at which each line starts. */
  #starts;

  /** @param {string[]} lines */
  constructor(lines) {
    const source = lines.join('\n');
    this.nodes = parse(source);
    this.#starts = [0, ...[...source.matchAll(/\n/g)].map(({ index }) => index + 1)];

    for (const node of this.nodes) {
      append(this.#named, `${node.type} ${node.text}`, node);
      if (node.type === 'declaration') this.#declare(scopeOf(node) ?? this.nodes[0], node.parts);
      else if (node.type === 'class') this.#declared.set(node, new Set(['this']));
      else if (node.type !== 'binary') this.#declare(node, patternsOf(node));
    }
  }

  /** @param {Node} scope @param {Node[]} patterns */
  #declare(scope, patterns) {
    for (const { target } of patterns.flatMap((it) => bindingsOf(it)))
      this.#declared.set(scope, (this.#declared.get(scope) ?? new Set()).add(target.text));
  }

  /** Returns the scope that declares a name, unless it is a global or an import. @param {Node} place @param {string} name */
  #scopeOf(place, name = place.text) {
    return enclosing(place, (it) => this.#declared.get(it)?.has(name));
  }

  /** @param {Node} place */
  classOf(place) {
    return this.#scopeOf(place, 'this');
  }

  /** @param {Node} node */
  isBuiltIn(node) {
    return node.type === 'name' && node.text in globalThis && !this.#scopeOf(node);
  }

  /** Returns the literal, built-in class, symbol or member of an enum that an expression is or names. @param {Node} node */
  constantOf(node) {
    const writes = node.type === 'name' ? this.mentionsOf(node).filter(isWritten) : [];
    const assignment = writes.length === 1 ? writes[0].parent : undefined;
    const value = assignment?.parent?.text === 'const' ? assignment.parts[1] : node;

    const { type, parts } = value;
    const isEnum = type === 'member' && parts[0].type === 'name' && /^[A-Z]/.test(parts[0].text);
    const isSymbol = type === 'call' && parts[0].text === 'Symbol';
    return type === 'literal' || isEnum || isSymbol || this.isBuiltIn(value) ? value : undefined;
  }

  /** @param {Node['type']} type @param {string} text */
  named(type, text) {
    return this.#named.get(`${type} ${text}`) ?? [];
  }

  /**
   * Returns every mention of the variable that a name refers to at a place. All objects of a class share one `this`, and so do
   * all objects without a class, because the source does not tell them apart.
   * @param {Node} place @param {string} name
   */
  mentionsOf(place, name = place.text) {
    if (!this.#mentions.has(name)) {
      /** @type {Map<Node | undefined, Node[]>} */
      const byScope = new Map();
      for (const it of this.named('name', name)) append(byScope, this.#scopeOf(it), it);
      this.#mentions.set(name, byScope);
    }
    return this.#mentions.get(name)?.get(this.#scopeOf(place, name)) ?? [];
  }

  /** Returns the variables and the members with some names. @param {Iterable<string>} names */
  referencesTo(names) {
    return [...names].flatMap((it) => [...this.named('name', it), ...this.named('member', it)]);
  }

  /** Returns the targets to which patterns assign a field, each with its assignment or its parameters. @param {string} field */
  targetsOf(field) {
    return this.nodes.flatMap((node) =>
      patternsOf(node)
        .flatMap((it) => bindingsOf(it))
        .filter(({ keys }) => keys.at(-1) === field)
        .map(({ target }) => ({ target, place: node.type === 'binary' ? node : node.parts[0] })),
    );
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
