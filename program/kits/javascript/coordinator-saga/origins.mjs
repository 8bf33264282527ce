// Follows an expression backwards, to the functions that a call may run and to the other names of an object.
import { append, parametersOf } from './program.mjs';

/** @import { Program } from './program.mjs' */
/** @import { Node } from './syntax.mjs' */

/** Returns the function whose parameter a name declares, if it does. @param {Node} name */
const functionOfParameter = (name) =>
  [name.parent, name.parent?.parent].find((it) => it?.type === 'function' && parametersOf(it).includes(name));

export class Origins {
  /** @type {Map<Node, Node[]> | undefined} The calls of each function. */
  #calls;

  /** @param {Program} program */
  constructor(program) {
    this.program = program;
  }

  /** Returns an expression, and those from which it may have its value. @param {Node} node @param {Set<Node>} [seen] @returns {Node[]} */
  of(node, seen = new Set()) {
    if (seen.has(node)) return [];
    seen.add(node);
    return [node, ...this.#before(node, seen).flatMap((it) => this.of(it, seen))];
  }

  /** @param {Node} node */
  functionsOf(node) {
    return this.of(node).filter(({ type }) => type === 'function');
  }

  /** Returns the `new Promise(…)` whose `resolve` an expression may be. @param {Node} node */
  promisesOf(node) {
    const mentions = node.type === 'name' ? this.program.mentionsOf(node) : [];
    return mentions.flatMap((it) => {
      const executor = functionOfParameter(it);
      const call = executor?.parent?.parent;
      return executor && parametersOf(executor)[0] === it && call?.parts[0].text === 'Promise' ? [call] : [];
    });
  }

  /** Returns the direct origins of an expression. @param {Node} node @param {Set<Node>} seen */
  #before(node, seen) {
    const { program } = this;
    const { type, text, parts } = node;
    if (type === 'name') return program.mentionsOf(node).flatMap((it) => this.#givenTo(it, seen));
    if (type === 'declaration' || (type === 'group' && text === '(')) return parts;
    if (type === 'binary' && text === '=') return [parts[1]];
    if (type !== 'member') return [];

    // A method is known only by its name, but that of `this` is usually in the same class.
    const all = program.named('property', text);
    const own = parts[0].text === 'this' ? program.classOf(node)?.parts[0].parts.filter((it) => it.text === text) : [];
    return (own?.length ? own : all).flatMap((it) => it.parts);
  }

  /** Returns the values that a variable receives at one of its mentions. @param {Node} name @param {Set<Node>} seen @returns {Node[]} */
  #givenTo(name, seen) {
    const parent = /** @type {Node} */ (name.parent);
    const itemsOf = (/** @type {Node} */ list) =>
      this.of(list, seen).flatMap((it) => (it.text === '[' ? it.parts : []));
    if (parent.type === 'binary' && parent.parts[0] === name)
      return parent.text === 'of' ? itemsOf(parent.parts[1]) : parent.text === '=' ? [parent.parts[1]] : [];

    const owner = functionOfParameter(name);
    if (!owner) return [];
    const position = parametersOf(owner).indexOf(name);

    // The function may be a callback, as in `list.map((item) => …)`.
    const callee = owner.parent?.parent?.type === 'call' ? owner.parent.parent.parts[0] : undefined;
    const items = callee?.type === 'member' && position === 0 ? itemsOf(callee.parts[0]) : [];
    return [...items, ...this.#callsOf(owner).flatMap((call) => call.parts[1].parts[position] ?? [])];
  }

  /** @param {Node} callee */
  #callsOf(callee) {
    if (!this.#calls) {
      // A function that is passed as an argument is known only once the direct calls are.
      this.#calls = new Map();
      this.#calls = this.#findCalls();
      this.#calls = this.#findCalls();
    }
    return this.#calls.get(callee) ?? [];
  }

  #findCalls() {
    /** @type {Map<Node, Node[]>} */
    const calls = new Map();
    for (const call of this.program.named('call', ''))
      for (const callee of this.functionsOf(call.parts[0])) append(calls, callee, call);
    return calls;
  }
}
