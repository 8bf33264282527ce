// Follows a placeholder through a source file, to the places that compare it. No proxy can observe `===`, and no replay can
// be relied on to guess the other operand.
import { ANY, bindingsOf, enclosing, isCalled, isNull, isWritten, parametersOf } from './program.mjs';
import { ASSIGNMENT } from './syntax.mjs';

/** @import { Origins } from './origins.mjs' */
/** @import { Node } from './syntax.mjs' */

/**
 * An expression that holds the placeholder.
 * @typedef {object} Holder
 * @property {Node} node
 * @property {string[]} path The keys that lead from the expression's value to the placeholder.
 * @property {boolean} isComputed Whether the path leads to something that is computed from the placeholder.
 * @property {boolean} isIndirect Whether it has been in an object, an array or a parameter, which other values share.
 * @property {{ call: Node, callee: Node }[]} calls The calls that it has entered as an argument, innermost first.
 */

/** The key that stands for the result of a function. */
const RESULT = '()';
/** The key that stands for any position in a list. */
const ITEM = '[]';
/** The limit on the lengths of a path and of a chain of calls, which recursion would extend forever. */
const MAX_DEPTH = 6;
const MAX_HOLDERS = 20_000;

const EQUALITY = /^([=!]==?|instanceof)$/;
const COMPARISON = /^([=!]==?|[<>]=?|in|instanceof)$/;
const LOGICAL = /^(&&|\|\||\?\?)$/;
const ID = /(^|_)id$|I[dD]$/;
/** The methods that compare their argument with their object, or with its items. */
const SEARCHES = ['endsWith', 'has', 'includes', 'is', 'startsWith', 'test'];
/** The methods whose result is computed from such a comparison. */
const POSITIONS = ['indexOf', 'lastIndexOf'];
/** The methods that store their argument in a collection. */
const INSERTIONS = ['add', 'push', 'set', 'unshift'];
/** The methods that return one item of a list. */
const SELECTIONS = ['at', 'find', 'findLast', 'pop', 'shift'];
/** The methods that return a list of the same items. */
const COPIES = ['concat', 'filter', 'reverse', 'slice', 'sort', 'toReversed', 'toSorted', 'values'];
/** The built-in functions whose result has the same keys as their argument. */
const KEEPERS = [
  'Array.from',
  'Map',
  'Object.assign',
  'Object.freeze',
  'Promise.all',
  'Promise.resolve',
  'Set',
  'structuredClone',
];
/** A map is a list of entries, and this is the key of an entry's value. */
const VALUE = '1';

/** @param {string | undefined} key */
const isItem = (key) => key === ITEM || key === ANY || /^\d+$/.test(key ?? '');

/** @param {Node} node @returns {Holder} */
const holderAt = (node) => ({ node, path: [], isComputed: false, isIndirect: false, calls: [] });

/** Returns the holder for a copy of an object or a list, whose items move. @param {Holder} holder @returns {Holder} */
function spread(holder) {
  const [first, ...rest] = holder.path;
  // The real result that a placeholder stands for may have any field.
  if (first === undefined) return { ...holder, path: [ANY], isComputed: true };
  return { ...holder, path: [/^\d+$/.test(first) ? ITEM : first, ...rest] };
}

export class Flow {
  /** @type {Set<Node>} The expressions whose value is the placeholder, or is computed from it. */
  uses = new Set();
  /** @type {Set<Node>} Those that are compared, other than with null, or looked up in a table. */
  compared = new Set();
  /** @type {Set<string>} The texts of the constants that the replays must try. */
  constants = new Set();
  /** @type {Set<string>} The names of the functions that return it. */
  returnedBy = new Set();
  /** @type {Map<string, Holder>} */
  #holders = new Map();

  /**
   * @param {Origins} origins
   * @param {Set<string>} declared The names of the declared functions, whose bodies never run.
   * @param {string} field The field that the placeholder stands for, if any.
   */
  constructor(origins, declared, field) {
    this.origins = origins;
    this.program = origins.program;
    this.declared = declared;
    this.field = field;
  }

  /** Whether the search has stopped at its limit. */
  get isCutOff() {
    return this.#holders.size >= MAX_HOLDERS;
  }

  /** Starts at the calls on a line. @param {Iterable<string>} names @param {number} line */
  fromCalls(names, line) {
    for (const { parent } of this.program.referencesTo(names).filter(isCalled))
      if (parent && this.program.spans(parent, line)) this.#add(holderAt(parent));
    this.#follow();
  }

  /** Starts where a function is passed on, to be called under another name. @param {Iterable<string>} names */
  fromFunctions(names) {
    for (const node of this.program.referencesTo(names))
      if (!isCalled(node)) this.#add(holderAt(node), { path: [RESULT] });
    this.#follow();
  }

  /** Starts where a line reads the field. @param {number} line */
  fromReads(line) {
    const { program, field } = this;
    const isOnLine = (/** @type {Node} */ it) => program.spans(it, line);
    const targets = program.targetsOf(field);
    const own = targets.filter(({ place }) => isOnLine(place));
    const members = program.named('member', field).filter(isOnLine);
    const isNamed = own.length + members.length > 0;

    for (const node of isNamed ? members : program.named('index', '').filter(isOnLine)) this.#add(holderAt(node));
    // For a pattern, Safari names the line of whatever ran before it.
    for (const { target } of isNamed ? own : targets) this.#store(target, holderAt(target));
    this.#follow();
  }

  /** @param {Holder} holder @param {Partial<Holder>} [changes] */
  #add(holder, changes) {
    const added = { ...holder, ...changes };
    const { node, path, isComputed, calls } = added;
    if (Math.max(path.length, calls.length) > MAX_DEPTH || this.isCutOff) return;

    added.isIndirect ||= path.length + calls.length > 0;
    const entered = calls.map(({ call, callee }) => [call.end, callee.start]);
    const key = JSON.stringify([node.type, node.start, node.end, path, isComputed, added.isIndirect, entered]);
    if (!this.#holders.has(key)) this.#holders.set(key, added);
  }

  #follow() {
    // The iteration includes the holders that it adds.
    for (const holder of this.#holders.values()) {
      const { node, path } = holder;
      if (path.length === 0) this.uses.add(node);
      if (String(path) === RESULT) this.returnedBy.add(node.parent?.type === 'property' ? node.parent.text : node.text);
      if (node.parent) this.#leave(holder, node.parent);
    }
  }

  /**
   * Notes a comparison. Shared code, such as a logger, tests whatever it gets for constants, types and lengths. Only a replay
   * shows whether such a test changes the saga's calls, so those of an indirect holder are left to the replays.
   * @param {Holder} holder @param {Node} [equalTo] The other operand of a test for equality.
   */
  #compare({ node, path, isComputed, isIndirect }, equalTo) {
    if (path.length > 0) return;

    const constant = isIndirect && equalTo && this.program.constantOf(equalTo);
    if (constant) this.constants.add(constant.text);
    else if (equalTo || !(isIndirect && isComputed)) this.compared.add(node);
  }

  /** @param {Holder} holder @param {Node} node */
  #compute(holder, node) {
    if (holder.path.length === 0) this.#add(holder, { node, isComputed: true });
  }

  /** Returns the holder that is under a key, if any. The fields of a placeholder are placeholders with flows of their own. @param {Holder} holder @param {string} key */
  #under(holder, key) {
    const [first, ...path] = holder.path;
    if (first === undefined) return holder.isComputed ? holder : undefined;
    const isAny = (/** @type {string} */ one, /** @type {string} */ other) =>
      one === ANY && ![RESULT, 'length', 'size'].includes(other);
    const matches = first === key || (first === ITEM && isItem(key)) || isAny(first, key) || isAny(key, first);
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
      if (inner) this.#store(target, target.parent?.text === '...' ? spread(inner) : inner);
    }
  }

  /** @param {Node} target A variable or a field. @param {Holder} holder */
  #store(target, holder) {
    const { type, text, parts } = target;
    if (type === 'member' || type === 'index') this.#insert(parts[0], holder, [type === 'member' ? text : ANY]);
    if (type !== 'name') return;

    for (const node of this.program.mentionsOf(target)) this.#add(holder, { node });
    const owner = text === 'this' && this.program.classOf(target);
    if (owner) this.#add(holder, { node: owner, path: [RESULT, ...holder.path] });
  }

  /** Stores a holder in an object, under each of the object's names. @param {Node} object @param {Holder} holder @param {string[]} keys */
  #insert(object, holder, keys) {
    const path = [...keys, ...holder.path];
    if (path.length > MAX_DEPTH || this.isCutOff) return;
    for (const target of object.type === 'name' ? this.origins.of(object) : [object])
      this.#store(target, { ...holder, path });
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
      case 'class':
        return this.#add(holder, { node: parent, path: isFirst ? [RESULT, ...holder.path] : holder.path });
      case 'conditional':
        return isFirst ? undefined : this.#add(holder, { node: parent });
      case 'declaration':
        // A named function or class is also an expression.
        return holder.path[0] === RESULT ? this.#add(holder, { node: parent }) : undefined;
    }
  }

  /** @param {Holder} holder @param {Node} group */
  #leaveGroup(holder, group) {
    const { node, path } = holder;
    const owner = group.parent ?? group;
    const isSuffix = owner.parts[1] === group;
    if (group.text === '`') this.#compute(holder, owner.type === 'call' && isSuffix ? owner : group);
    else if (owner.type === 'call' && isSuffix) this.#pass(holder, owner, group.parts.indexOf(node));
    else if (owner.type === 'index' && isSuffix) {
      // Code looks up an id to find what it has stored under it, whatever the id is.
      if (!isWritten(owner) && !ID.test(this.field) && !ID.test(node.text)) this.#compare(holder);
    } else if (owner.type === 'control' && owner.text === 'switch' && !isSuffix) this.#compare(holder);
    else if (group.text === '(') this.#add(holder, { node: group });
    else if (group.text === '[') {
      const hasSpread = group.parts.some(({ text }) => text === '...');
      this.#add(holder, { node: group, path: [hasSpread ? ITEM : String(group.parts.indexOf(node)), ...path] });
    } else if (node.type === 'name') this.#add(holder, { node: group, path: [node.text, ...path] });
  }

  /** @param {Holder} holder @param {Node} property @param {string} key */
  #leaveProperty(holder, property, key) {
    const path = [key, ...holder.path];
    this.#add(holder, { node: property.parent, path });
    for (const node of holder.node.type === 'function' ? this.program.mentionsOf(property, 'this') : [])
      this.#add(holder, { node, path });
  }

  /** @param {Holder} holder @param {Node} parent */
  #leavePrefix(holder, parent) {
    const { text } = parent;
    if (text === 'await' || text === 'new') this.#add(holder, { node: parent });
    else if (text === 'case') this.#compare(holder);
    else if (text === 'return') {
      const callee = enclosing(parent, (it) => it.type === 'function');
      if (callee) this.#return(holder, callee);
    } else if (text === '...') this.#leaveSpread(holder, parent);
    else if (['+', '-', '~'].includes(text)) this.#compute(holder, parent);
    else if (text === 'typeof' && !parent.parent?.parts.some((it) => /^(['"])undefined\1$/.test(it.text)))
      this.#compute(holder, parent);
  }

  /** @param {Holder} holder @param {Node} dots */
  #leaveSpread(holder, dots) {
    const group = /** @type {Node} */ (dots.parent);
    if (group.text !== '(') return this.#add(spread(holder), { node: group });

    const item = this.#under(holder, ANY);
    const position = group.parts.indexOf(dots) + (Number(holder.path[0]) || 0);
    if (item && group.parent?.type === 'call') this.#pass({ ...item, node: dots }, group.parent, position);
  }

  /** @param {Holder} holder @param {Node} parent @param {boolean} isLeft */
  #leaveBinary(holder, parent, isLeft) {
    const { text, parts } = parent;
    if (COMPARISON.test(text)) {
      const isLoop = text === 'in' && parent.parent?.type === 'declaration';
      if (!isLoop && !parts.some(isNull))
        this.#compare(holder, EQUALITY.test(text) ? parts[isLeft ? 1 : 0] : undefined);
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
    // A computed key is assumed not to replace a field that the object has from the start.
    if (holder.path[0] !== ANY || !this.origins.defines(holder.node, text)) this.#read(holder, text, member);
    if (!isCalled(member)) return;

    /** @param {Holder} argument @param {number} position */
    const callBack = (argument, position) => {
      for (const callback of call.parts[1].parts.slice(0, 1)) this.#enter(callback, position, argument);
    };
    const item = isItem(holder.path[0]) ? this.#under(holder, ANY) : undefined;
    if (text === 'then') callBack(holder, 0);
    else if (text === 'catch' || text === 'finally') this.#add(holder, { node: call });
    else if (text === 'toString' || text === 'toJSON') this.#compute(holder, call);
    else if (text === 'bind') this.#add(holder, { node: call });
    else if (text === 'call' || text === 'apply') this.#read(holder, RESULT, call);
    else if (SEARCHES.includes(text)) this.#compare(item ?? holder);
    else if (POSITIONS.includes(text)) this.#compute(item ?? holder, call);
    else if (item) {
      callBack(item, text === 'reduce' ? 1 : 0);
      if (SELECTIONS.includes(text)) this.#add(item, { node: call });
      if (COPIES.includes(text)) this.#add(item, { node: call, path: [ITEM, ...item.path] });

      const value = this.#under(item, VALUE);
      if (value && text === 'get') this.#add(value, { node: call });
      if (value && text === 'values') this.#add(value, { node: call, path: [ITEM, ...value.path] });
    }
  }

  /** Continues with a call that has a holder as an argument. @param {Holder} holder @param {Node} call @param {number} position */
  #pass(holder, call, position) {
    const [callee] = call.parts;
    const [method, object] = callee.type === 'member' ? [callee.text, callee.parts[0]] : ['', callee];
    const [called, parameter] = method === 'call' ? [object, position - 1] : [callee, position];
    // A method of a collection is not the user's method of the same name.
    const isOpaque = this.declared.has(called.text) || (INSERTIONS.includes(method) && object.text !== 'this');
    const isKnown = isOpaque || this.#enter(called, parameter, holder, call);

    if (SEARCHES.includes(method)) this.#compare(holder);
    else if (POSITIONS.includes(method)) this.#compute(holder, call);
    else if (method === 'set') this.#insert(object, holder, [ITEM, String(position)]);
    else if (INSERTIONS.includes(method)) this.#insert(object, holder, [ITEM]);
    else if (holder.path[0] === RESULT) {
      // A function such as `retry`, whose source is elsewhere, is assumed to return the result of its callback.
      const path = [...(method === 'map' ? [ITEM] : []), ...holder.path.slice(1)];
      if (!isKnown) this.#add(holder, { node: call, path });
    } else if (this.program.isBuiltIn(object))
      this.#passToBuiltIn(holder, call, method ? `${object.text}.${method}` : object.text);
  }

  /**
   * Continues in the functions that get a holder as an argument, and returns whether the file has any.
   * @param {Node} called @param {number} position @param {Holder} holder @param {Node} [call] Receives what they return.
   */
  #enter(called, position, holder, call) {
    for (const node of this.origins.promisesOf(called)) this.#add(holder, { node });

    const functions = this.origins.functionsOf(called);
    for (const callee of functions) {
      const calls = call ? [{ call, callee }, ...holder.calls] : holder.calls;
      const parameters = parametersOf(callee);
      const rest = parameters.slice(0, position + 1).findIndex(({ text }) => text === '...');
      if (rest < 0) this.#assign(parameters[position], { ...holder, calls });
      else
        this.#store(parameters[rest].parts[0], { ...holder, calls, path: [String(position - rest), ...holder.path] });
    }
    return functions.length > 0;
  }

  /** @param {Holder} holder @param {Node} call @param {string} name */
  #passToBuiltIn(holder, call, name) {
    const [first, ...rest] = holder.path;
    if (name === 'Object.assign' && first) this.#insert(call.parts[1].parts[0], holder, []);

    if (name === 'Promise.race' || name === 'Promise.any') this.#read(holder, ANY, call);
    else if (KEEPERS.includes(name)) this.#add(holder, { node: call });
    else if (!first && !name.endsWith('Error')) this.#compute(holder, call);
    else if (name === 'Promise.allSettled') this.#add(holder, { node: call, path: [first, 'value', ...rest] });
    else if (name === 'Object.values') this.#add(holder, { node: call, path: [ITEM, ...rest] });
    else if (name === 'Object.entries') this.#add(holder, { node: call, path: [ITEM, VALUE, ...rest] });
  }

  /** Continues with the callers of a function that returns a holder. @param {Holder} holder @param {Node} callee */
  #return(holder, callee) {
    const [entered, ...calls] = holder.calls;
    // An argument returns only to the call that has passed it.
    if (entered?.callee === callee) this.#add(holder, { node: entered.call, calls });
    else this.#add(holder, { node: callee, path: [RESULT, ...holder.path] });
  }
}
