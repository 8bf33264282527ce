// Follows a placeholder through a source file, to the places that compare it. No proxy can observe `===`, and no replay can
// be relied on to guess the other operand.
import { ANY, bindingsOf, enclosing, parametersOf } from './program.mjs';
import { ASSIGNMENT } from './syntax.mjs';

/** @import { Program } from './program.mjs' */
/** @import { Node } from './syntax.mjs' */

/**
 * An expression that holds the placeholder.
 * @typedef {object} Holder
 * @property {Node} node
 * @property {string[]} path The keys that lead from the expression's value to the placeholder.
 * @property {boolean} isComputed Whether the path leads to something that is computed from the placeholder.
 * @property {{ call: Node, callee: Node }[]} calls The calls that it has entered as an argument, innermost first.
 */

/** The key that stands for the result of a function. */
const RESULT = '()';
/** The limit on the lengths of a path and of a chain of calls, which recursion would extend forever. */
const MAX_DEPTH = 6;
const MAX_HOLDERS = 20_000;

const COMPARISON = /^([=!]==?|[<>]=?|in|instanceof)$/;
const LOGICAL = /^(&&|\|\||\?\?)$/;
const ID = /(^|_)id$|I[dD]$/;
const SEARCHES = ['has', 'includes', 'indexOf', 'is', 'lastIndexOf', 'test'];
const INSERTIONS = ['add', 'push', 'set', 'unshift'];
const SELECTIONS = ['at', 'find', 'findLast', 'get', 'pop', 'shift'];
const COPIES = ['concat', 'filter', 'reverse', 'slice', 'sort', 'toReversed', 'toSorted', 'values'];

/** @param {string | undefined} key */
const isItem = (key) => key === ANY || /^\d+$/.test(key ?? '');

/** @param {Node} node @returns {boolean} */
const isNull = ({ type, text, parts }) =>
  type === 'group' && text === '(' ? parts.every(isNull) : type !== 'member' && /^(null|undefined|void)$/.test(text);

/** Returns whether a node is a call's function. @param {Node} node */
const isCalled = (node) => node.parent?.type === 'call' && node.parent.parts[0] === node;

export class Flow {
  /** @type {Set<Node>} The expressions whose value is the placeholder, or is computed from it. */
  uses = new Set();
  /** @type {Set<Node>} Those that are compared, other than with null, or looked up in a table. */
  compared = new Set();
  /** @type {Map<string, Holder>} */
  #holders = new Map();

  /**
   * @param {Program} program
   * @param {Set<string>} declared The names of the declared functions, whose bodies never run.
   * @param {string} field The field that the placeholder stands for, if any.
   */
  constructor(program, declared, field) {
    this.program = program;
    this.declared = declared;
    this.field = field;
  }

  /** Starts at the calls on a line. @param {string[]} names @param {number} line */
  fromCalls(names, line) {
    const { program } = this;
    const callees = names.flatMap((it) => [...program.named('name', it), ...program.named('member', it)]);
    for (const { parent } of callees.filter(isCalled)) if (parent && program.spans(parent, line)) this.#start(parent);
    return this.#follow();
  }

  /** Starts where a line reads the field. @param {number} line */
  fromReads(line) {
    const { program, field } = this;
    const bindings = program.bindingsOn(line).filter(({ keys }) => keys.at(-1) === field);
    const members = program.named('member', field).filter((it) => program.spans(it, line));
    const isNamed = bindings.length + members.length > 0;
    const reads = isNamed ? members : program.named('index', '').filter((it) => program.spans(it, line));

    for (const node of reads) this.#start(node);
    for (const { target } of bindings) this.#store(target, { node: target, path: [], isComputed: false, calls: [] });
    return this.#follow();
  }

  /** @param {Node} node */
  #start(node) {
    this.#add({ node, path: [], isComputed: false, calls: [] });
  }

  /** @param {Holder} holder @param {Partial<Holder>} [changes] */
  #add(holder, changes) {
    const { node, path, isComputed, calls } = { ...holder, ...changes };
    if (Math.max(path.length, calls.length) > MAX_DEPTH || this.#holders.size >= MAX_HOLDERS) return;
    const key = JSON.stringify([node.type, node.start, node.end, path, isComputed, calls.map((it) => it.call.end)]);
    if (!this.#holders.has(key)) this.#holders.set(key, { node, path, isComputed, calls });
  }

  #follow() {
    // The iteration includes the holders that it adds.
    for (const holder of this.#holders.values()) {
      const { node, path } = holder;
      if (path.length === 0) this.uses.add(node);
      if (node.parent) this.#leave(holder, node.parent);
    }
    return this;
  }

  /** @param {Holder} holder */
  #compare({ node, path }) {
    if (path.length === 0) this.compared.add(node);
  }

  /** @param {Holder} holder @param {Node} node */
  #compute(holder, node) {
    if (holder.path.length === 0) this.#add(holder, { node, isComputed: true });
  }

  /** Returns the holder that is under a key, if any. The fields of a placeholder are placeholders with flows of their own. @param {Holder} holder @param {string} key */
  #under(holder, key) {
    const [first, ...path] = holder.path;
    if (first === undefined) return holder.isComputed ? holder : undefined;
    const matches = first === key || (first === ANY && isItem(key)) || (key === ANY && first !== RESULT);
    return matches ? { ...holder, path } : undefined;
  }

  /** Continues with a node that reads a key. @param {Holder} holder @param {string} key @param {Node} node */
  #read(holder, key, node) {
    const inner = this.#under(holder, key);
    if (inner) this.#add(inner, { node });
  }

  /** @param {Node | undefined} pattern @param {Holder | undefined} holder */
  #assign(pattern, holder) {
    for (const { target, keys } of pattern ? bindingsOf(pattern) : []) {
      const inner = keys.reduce((outer, key) => outer && this.#under(outer, key), holder);
      if (inner) this.#store(target, inner);
    }
  }

  /** @param {Node} target A variable or a field. @param {Holder} holder */
  #store(target, holder) {
    const { type, text, parts } = target;
    if (type === 'name') for (const node of this.program.mentionsOf(target)) this.#add(holder, { node });
    else if (type === 'member' || type === 'index')
      this.#store(parts[0], { ...holder, path: [type === 'member' ? text : ANY, ...holder.path] });
  }

  /** Continues with the node around a holder. @param {Holder} holder @param {Node} parent */
  #leave(holder, parent) {
    const isFirst = parent.parts[0] === holder.node;
    switch (parent.type) {
      case 'group':
        return this.#leaveGroup(holder, parent);
      case 'member':
        return this.#leaveObject(holder, parent);
      case 'index':
        return this.#read(holder, ANY, parent);
      case 'call':
        return this.#read(holder, RESULT, parent);
      case 'prefix':
        return this.#leavePrefix(holder, parent);
      case 'binary':
        return this.#leaveBinary(holder, parent, isFirst);
      case 'property':
        return this.#leaveProperty(holder, parent, parent.text);
      case 'function':
        return isFirst || holder.node.text === '{' ? undefined : this.#return(holder, parent);
      case 'conditional':
        return isFirst ? undefined : this.#add(holder, { node: parent });
      case 'declaration':
        // A named function is also an expression.
        return holder.path[0] === RESULT ? this.#add(holder, { node: parent }) : undefined;
    }
  }

  /** @param {Holder} holder @param {Node} group */
  #leaveGroup(holder, group) {
    const { node, path } = holder;
    const owner = group.parent ?? group;
    const isSuffix = owner.parts[1] === group;
    if (group.text === '`') this.#compute(holder, owner.type === 'call' && isSuffix ? owner : group);
    else if (owner.type === 'call' && isSuffix) this.#pass(holder, owner);
    else if (owner.type === 'index' && isSuffix) {
      const isWritten = owner.parent?.text === '=' && owner.parent.parts[0] === owner;
      // Code looks up an id to find what it has stored under it, whatever the id is.
      if (!isWritten && !ID.test(this.field) && !ID.test(node.text)) this.#compare(holder);
    } else if (owner.type === 'control' && owner.text === 'switch' && !isSuffix) this.#compare(holder);
    else if (group.text === '(') this.#add(holder, { node: group });
    else if (group.text === '[') {
      const hasSpread = group.parts.some(({ text }) => text === '...');
      this.#add(holder, { node: group, path: [hasSpread ? ANY : String(group.parts.indexOf(node)), ...path] });
    } else if (node.type === 'name') this.#add(holder, { node: group, path: [node.text, ...path] });
  }

  /** @param {Holder} holder @param {Node} property @param {string} key */
  #leaveProperty(holder, property, key) {
    const path = [key, ...holder.path];
    this.#add(holder, { node: property.parent, path });
    if (holder.node.type === 'function')
      for (const node of this.program.named('name', 'this')) this.#add(holder, { node, path });
  }

  /** @param {Holder} holder @param {Node} parent */
  #leavePrefix(holder, parent) {
    const { text } = parent;
    if (text === 'await' || text === 'new') this.#add(holder, { node: parent });
    else if (text === 'case') this.#compare(holder);
    else if (text === 'return') {
      const callee = enclosing(parent, (it) => it.type === 'function');
      if (callee) this.#return(holder, callee);
    } else if (text === '...' && holder.path.length > 0) {
      const [first, ...rest] = holder.path;
      this.#add(holder, { node: parent.parent, path: [isItem(first) ? ANY : first, ...rest] });
    } else if (['+', '-', '~', 'typeof'].includes(text)) this.#compute(holder, parent);
  }

  /** @param {Holder} holder @param {Node} parent @param {boolean} isLeft */
  #leaveBinary(holder, parent, isLeft) {
    const { text, parts } = parent;
    if (COMPARISON.test(text)) {
      if (!parts.some(isNull)) this.#compare(holder);
    } else if (LOGICAL.test(text)) {
      // A placeholder is truthy, so it is never the value of `placeholder && other`.
      if (!isLeft || text !== '&&') this.#add(holder, { node: parent });
    } else if (!ASSIGNMENT.test(text) && text !== 'of' && text !== ':') this.#compute(holder, parent);
    else if (isLeft) return;
    else if (text === ':') this.#leaveProperty(holder, parent, ANY);
    else if (text === 'of') this.#assign(parts[0], this.#under(holder, ANY));
    else {
      const isCopy = text === '=' || LOGICAL.test(text.slice(0, -1));
      this.#assign(parts[0], { ...holder, isComputed: holder.isComputed || !isCopy });
      this.#add(holder, { node: parent });
    }
  }

  /** Continues with a field or a method of a holder. @param {Holder} holder @param {Node} member */
  #leaveObject(holder, member) {
    const { text, parent: call = member } = member;
    this.#read(holder, text, member);
    if (!isCalled(member)) return;

    /** @param {Holder | undefined} argument @param {number} position */
    const callBack = (argument, position) => {
      const callbacks = call.parts[1].parts.slice(0, 1).flatMap((it) => this.program.functionsOf(it));
      for (const callback of callbacks) this.#assign(parametersOf(callback)[position], argument);
    };
    const item = isItem(holder.path[0]) ? this.#under(holder, ANY) : undefined;
    if (text === 'then') callBack(holder, 0);
    else if (text === 'catch' || text === 'finally') this.#add(holder, { node: call });
    else if (text === 'toString' || text === 'toJSON') this.#compute(holder, call);
    else if (SEARCHES.includes(text)) this.#compare(item ?? holder);
    else if (item) {
      callBack(item, text === 'reduce' ? 1 : 0);
      if (SELECTIONS.includes(text)) this.#add(item, { node: call });
      if (COPIES.includes(text)) this.#add(item, { node: call, path: [ANY, ...item.path] });
    }
  }

  /** Continues with a call that has a holder as an argument. @param {Holder} holder @param {Node} call */
  #pass(holder, call) {
    const [callee, { parts: args }] = call.parts;
    const [method, object] = callee.type === 'member' ? [callee.text, callee.parts[0]] : ['', callee];
    if (this.declared.has(callee.text)) return;

    const functions = this.program.functionsOf(callee);
    for (const it of functions) {
      const calls = [{ call, callee: it }, ...holder.calls];
      this.#assign(parametersOf(it)[args.indexOf(holder.node)], { ...holder, calls });
    }
    if (SEARCHES.includes(method)) this.#compare(holder);
    else if (INSERTIONS.includes(method)) {
      if (method !== 'set' || holder.node !== args[0]) this.#store(object, { ...holder, path: [ANY, ...holder.path] });
    } else if (holder.path[0] === RESULT) {
      // A function such as `retry`, whose source is elsewhere, is assumed to return the result of its callback.
      const path = [...(method === 'map' ? [ANY] : []), ...holder.path.slice(1)];
      if (functions.length === 0) this.#add(holder, { node: call, path });
    } else if (this.program.isBuiltIn(object)) {
      if (method === 'race' || method === 'any') this.#read(holder, ANY, call);
      else if (holder.path.length > 0 || object.text === 'Promise') this.#add(holder, { node: call });
      else this.#compute(holder, call);
    }
  }

  /** Continues with the callers of a function that returns a holder. @param {Holder} holder @param {Node} callee */
  #return(holder, callee) {
    const [entered, ...calls] = holder.calls;
    // An argument returns only to the call that has passed it.
    if (entered?.callee === callee) this.#add(holder, { node: entered.call, calls });
    else this.#add(holder, { node: callee, path: [RESULT, ...holder.path] });
  }
}
