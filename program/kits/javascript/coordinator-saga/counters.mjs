// Adds counters to the branches of a module, without changing its behaviour or its line numbers.
// The counters of V8 would not do: the page has none, and they cannot tell a false condition from an earlier exception.
import { globals, isObject } from './values.mjs';

/** @typedef {'true' | 'false' | 'handler' | 'clock' | 'random'} Side */
/** @typedef {(source: string, options: object) => any} Parse The function `parse` of Acorn. */
/** @typedef {{ offset: number, text: string }} Insertion */

/**
 * A place at which the code goes one of two ways.
 * @typedef {object} Site
 * @property {string} url
 * @property {number} row From 0.
 * @property {number} column
 * @property {Set<Side>} untried
 * @property {boolean} isReached
 * @property {number} entered The number of evaluations that have entered its optional part, and have not ended.
 */

const COUNT = 'coordinatorSagaCount';
/** @type {Side[]} */
const BOTH = ['true', 'false'];

/** @type {Site[]} */
export const sites = [];
/** Which sides count at present. @type {() => 'all' | 'handlers' | undefined} */
let counted = () => undefined;
/** The value that each `switch` compares, by the site of its default. @type {Map<number, unknown>} */
const subjects = new Map();

/** @param {typeof counted} given */
export const countWhile = (given) => void (counted = given);

/** Notes that the code has reached a site, and the side that it has taken, if any. @param {number} id @param {Side} [side] */
function take(id, side) {
  const mode = counted();
  if (mode === 'all') sites[id].isReached = true;
  if (side && (mode === 'all' || (mode === 'handlers' && side === 'handler'))) sites[id].untried.delete(side);
}

/** @param {number} id @param {unknown} isTrue @param {unknown} value */
function decide(id, isTrue, value) {
  take(id, isTrue ? 'true' : 'false');
  return value;
}

/** The functions that the counters call. One that gets a value returns it. */
globals[COUNT] = {
  take,
  test: (/** @type {number} */ id, /** @type {unknown} */ value) => decide(id, value, value),
  present: (/** @type {number} */ id, /** @type {unknown} */ value) => decide(id, !isNullish(value), value),
  absent: (/** @type {number} */ id, /** @type {unknown} */ value) => decide(id, isNullish(value), value),
  keep: (/** @type {unknown} */ value) => value,

  /** @param {number} id */
  enter(id) {
    sites[id].entered += 1;
    return decide(id, true, []);
  },

  /** @param {number} id @param {unknown} value */
  leave(id, value) {
    if (sites[id].entered === 0) return decide(id, false, value);
    sites[id].entered -= 1;
    return value;
  },

  /** The sites of the cases follow that of the default. @param {number} id @param {number} cases @param {unknown} value */
  subject(id, cases, value) {
    for (let index = 0; index <= cases; index += 1) take(id + index);
    subjects.set(id, value);
    return value;
  },

  /** @param {number} id @param {number} index @param {number} cases @param {unknown} value */
  match(id, index, cases, value) {
    if (value === subjects.get(id)) take(id + index, 'true');
    else if (index === cases) for (const side of BOTH) take(id, side);
    return value;
  },

  /** @param {number} id @param {unknown} handler */
  handler(id, handler) {
    if (typeof handler !== 'function') return handler;
    take(id);
    return (/** @type {unknown[]} */ ...args) => {
      take(id, 'handler');
      return handler(...args);
    };
  },
};

/** @param {unknown} value */
const isNullish = (value) => value === undefined || value === null;

/** Returns the text that makes an expression count as the optional part of a site. @param {number} id */
const entering = (id) => `!${COUNT}.enter(${id}) ? 0 : `;

/** @param {any} node */
const isLogical = (node) => node.type === 'LogicalExpression' && node.operator !== '??';

/** Returns whether a callee is `assert`, one of its methods, or `console.assert`. @param {any} callee */
const isAssertion = ({ name, object, property }) =>
  [name, object?.name].includes('assert') || (object?.name === 'console' && property.name === 'assert');

/** Finds the counters of one module. */
class Rewriter {
  /** In the order of the walk, so that an inner counter is inside an outer one. @type {Insertion[]} */
  insertions = [];

  /** @param {string} url */
  constructor(url) {
    this.url = url;
  }

  /** @param {any} node @param {Side[]} sides */
  #site({ loc: { start } }, sides) {
    const place = { url: this.url, row: start.line - 1, column: start.column };
    return sites.push({ ...place, untried: new Set(sides), isReached: false, entered: 0 }) - 1;
  }

  /** @param {number} offset @param {string} text */
  #insert(offset, text) {
    this.insertions.push({ offset, text });
  }

  /** Passes an expression to a counter, after other arguments. @param {any} node @param {string} counter @param {number[]} args */
  #wrap(node, counter, args, visit = () => this.visit(node)) {
    // The space separates the counter from a keyword, as in `return!a`.
    this.#insert(node.start, ` ${COUNT}.${counter}(${[...args, '('].join(',')}`);
    visit();
    this.#insert(node.end, '))');
  }

  /** Counts each operand of a condition. @param {any} node @param {Side[]} sides */
  #condition(node, sides = BOTH) {
    if (isLogical(node)) {
      for (const operand of [node.left, node.right]) this.#condition(operand, sides);
    } else if (node.operator === '!' && isLogical(node.argument)) {
      const opposite = sides.map((side) => (side === 'true' ? 'false' : 'true'));
      this.#condition(node.argument, opposite);
    } else if (node.type !== 'Literal') {
      this.#wrap(node, 'test', [this.#site(node, sides)]);
    }
  }

  /** @param {any} node @returns {void} */
  visit(node) {
    switch (node?.type) {
      case 'IfStatement':
      case 'ConditionalExpression':
        this.#condition(node.test);
        return this.#children(node, 'test');
      case 'WhileStatement':
      case 'DoWhileStatement':
      case 'ForStatement':
        // A loop may always end in another way than by its condition.
        if (node.test) this.#condition(node.test, ['true']);
        return this.#children(node, 'test');
      case 'ForInStatement':
      case 'ForOfStatement':
        return this.#iteration(node);
      case 'LogicalExpression':
        if (isLogical(node)) this.#condition(node.left);
        else this.#wrap(node.left, 'absent', [this.#site(node.right, BOTH)]);
        return this.visit(node.right);
      case 'AssignmentExpression':
        return ['&&=', '||=', '??='].includes(node.operator) ? this.#assignment(node) : this.#children(node);
      case 'ChainExpression':
        return this.#chain(node.expression, node.expression);
      case 'SwitchStatement':
        return this.#switch(node);
      case 'TryStatement':
        return node.handler ? this.#try(node) : this.#children(node);
      case 'CallExpression':
        return this.#call(node);
      default:
        return this.#children(node);
    }
  }

  /** @param {any} node @param {string} [done] The key of a child that has been visited. */
  #children(node, done) {
    for (const [key, child] of Object.entries(node ?? {}))
      if (isObject(child) && key !== done && key !== 'loc') this.visit(child);
  }

  /** @param {any} node */
  #iteration(node) {
    const id = this.#site(node, ['true']);
    this.visit(node.left);
    this.#insert(node.right.start, ` ${COUNT}.take(${id}) ? 0 : `);
    this.visit(node.right);
    this.#insert(node.body.start, `if (${COUNT}.take(${id}, 'true')); else `);
    this.visit(node.body);
  }

  /** @param {any} node */
  #assignment(node) {
    const id = this.#site(node, BOTH);
    this.#wrap(node, 'leave', [id], () => {
      this.visit(node.left);
      this.#insert(node.right.start, entering(id));
      this.visit(node.right);
    });
  }

  /** Counts the links of an optional chain, from one of them to the left. @param {any} link @param {any} whole @returns {void} */
  #chain(link, whole) {
    if (link.type === 'MemberExpression') {
      const visit = () => this.#chain(link.object, link.optional ? link.object : whole);
      if (link.optional) this.#wrap(link.object, 'present', [this.#site(link.property, BOTH)], visit);
      else visit();
      return this.visit(link.property);
    }
    if (link.type !== 'CallExpression') return this.visit(link);
    if (!link.optional) return this.#call(link, () => this.#chain(link.callee, whole));

    // A counter around the callee would lose its `this`, so one is among the arguments, and another around the chain.
    const id = this.#site(link, BOTH);
    this.#insert(whole.start, ` ${COUNT}.leave(${id},(`);
    const [first] = link.arguments;
    if (first) this.#insert((first.type === 'SpreadElement' ? first.argument : first).start, entering(id));
    else this.#insert(link.end - 1, `...${COUNT}.enter(${id})`);
    this.#call(link, () => this.#chain(link.callee, whole));
    this.#insert(whole.end, '))');
  }

  /** @param {any} node */
  #switch(node) {
    const cases = node.cases.filter((/** @type {any} */ it) => it.test);
    if (cases.length === 0) return this.#children(node);

    const otherwise = node.cases.find((/** @type {any} */ it) => !it.test);
    const id = this.#site(otherwise ?? node, [otherwise ? 'true' : 'false']);
    for (const clause of cases) this.#site(clause, ['true']);
    this.#wrap(node.discriminant, 'subject', [id, cases.length]);
    for (const clause of node.cases) {
      if (clause.test) this.#wrap(clause.test, 'match', [id, cases.indexOf(clause) + 1, cases.length]);
      this.visit(clause.consequent);
    }
  }

  /** A handler is reached when its statement ends, because the first step may start inside it. @param {any} node */
  #try({ block, handler, finalizer }) {
    const id = this.#site(handler, ['handler']);
    const reach = `${COUNT}.take(${id});`;
    this.visit(block);
    this.#insert(handler.body.start + 1, `${COUNT}.take(${id}, 'handler');`);
    this.visit(handler);
    if (finalizer) this.#insert(finalizer.start + 1, reach);
    else this.#insert(handler.end, ` finally { ${reach} }`);
    this.visit(finalizer);
  }

  /** @param {any} node @param {() => void} [visitCallee] @returns {void} */
  #call(node, visitCallee) {
    const { callee, arguments: args } = node;
    if (isAssertion(callee)) return;

    const method = callee.property?.name;
    // Safari drops the frame of a function that ends with a call, and with it the line that reads the clock.
    if (!visitCallee && ['now', 'random'].includes(method) && args.length === 0)
      return this.#wrap(node, 'keep', [], () => this.visit(callee));

    if (visitCallee) visitCallee();
    else this.visit(callee);
    const handler = method === 'catch' ? args[0] : method === 'then' && args[1];
    for (const argument of args) {
      if (argument !== handler || argument.type === 'SpreadElement') this.visit(argument);
      else this.#wrap(argument, 'handler', [this.#site(method === 'catch' ? callee.property : argument, ['handler'])]);
    }
  }
}

/**
 * Returns the counters of a module in the order of their offsets, or nothing if it cannot be parsed.
 * @param {string} source @param {string} url @param {Parse} parse
 */
export function countersFor(source, url, parse) {
  for (const sourceType of ['module', 'commonjs']) {
    try {
      const rewriter = new Rewriter(url);
      rewriter.visit(parse(source, { ecmaVersion: 'latest', sourceType, locations: true }));
      return rewriter.insertions.sort((a, b) => a.offset - b.offset);
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
    }
  }
  return undefined;
}

/** @param {string} source @param {Insertion[]} insertions */
export const inserted = (source, insertions) =>
  insertions.map(({ offset, text }, index) => source.slice(insertions[index - 1]?.offset, offset) + text).join('') +
  source.slice(insertions.at(-1)?.offset);
