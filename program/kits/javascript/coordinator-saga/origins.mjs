// Follows an expression backwards, to the functions that a call may run and to the other names of an object.
import { append, isNull, isWritten, parametersOf } from './program.mjs';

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
    const constructorOf = (/** @type {Node} */ it) =>
      it.parts[0].parts.find(({ text }) => text === 'constructor')?.parts;
    return this.of(node)
      .flatMap((it) => (it.type === 'class' ? (constructorOf(it) ?? []) : it))
      .filter(({ type }) => type === 'function');
  }

  /** Returns whether an expression may be an object literal that gives a key a value other than null. @param {Node} node @param {string} key */
  defines(node, key) {
    const fields = this.of(node).flatMap((it) => (it.text === '{' ? it.parts : []));
    return fields.some(({ text, parts }) => text === key && !parts.some(isNull));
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

    // A field is known only by its name, but that of `this` is usually set in the same class.
    const own = parts[0].text === 'this' ? this.#fieldOfThis(node) : [];
    return own.length > 0 ? own : program.named('property', text).flatMap((it) => it.parts);
  }

  /** Returns the values that the class around `this.field` gives to that field. @param {Node} member */
  #fieldOfThis(member) {
    const { program } = this;
    const definitions = program.classOf(member)?.parts[0].parts ?? [];
    const targets = program
      .mentionsOf(member.parts[0])
      .flatMap(({ parent }) => (parent && isWritten(parent) ? parent : []));
    return [...definitions, ...targets]
      .filter(({ text }) => text === member.text)
      .flatMap((it) => (it.type === 'property' ? it.parts : (it.parent?.parts.slice(1) ?? [])));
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
      // The first pass finds the direct calls. From their arguments, the second finds the calls of parameters.
      this.#calls = new Map();
      for (let pass = 0; pass < 2; pass += 1) this.#calls = this.#findCalls();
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
