// Runs prepared source once. Every name that it does not define is a stand-in, except the language's own pure ones.
import { MARKED, Values, areSiblings, isUnknown, plain, unknowns } from './pasted-values.mjs';
import { globals, isObject, partsOf } from './values.mjs';

/** @import { Entry, Outcome, Outline, Question, Unknown } from './pasted-values.mjs' */

/**
 * @typedef {Outline['sites'][0]} Site
 * @typedef {{ id: string, name: string, line: number, use: string, args: unknown[], takes: string[], isInTransaction?: boolean, isWrapper?: boolean, commits?: Transaction, route?: string, path?: string, selects?: boolean, isInFinally?: boolean }} Call
 * @typedef {{ id: string, handles: any[], values: unknown[], writes: string[], firstWrite?: string, hasCallback?: boolean, isOver?: boolean }} Transaction
 *
 * @typedef {object} World Decides what the source cannot.
 * @property {(question: Question, answers: any[]) => any} choose
 * @property {(call: Call) => Outcome | Promise<Outcome> | undefined} call Returns nothing for a local call.
 * @property {(line: number, message: string) => void} problem
 * @property {(line: number, message: string) => void} stop Reports a problem that ends the run.
 * @property {(note: string) => void} note
 * @property {(line: number) => void} [reach]
 * @property {(branch: number) => void} [take]
 * @property {Record<string, Function>} timers
 * @property {(id: string) => void} [awaited]
 * @property {(line: number) => void} [unset] A test has met null or undefined.
 */

const REAL = /^(undefined|NaN|Infinity|Object|Array|String|Number|Boolean|BigInt|Symbol|Math|JSON|RegExp|Promise|Reflect|(Weak)?(Map|Set)|(Type|Range|Syntax|Aggregate)?Error|parse(Int|Float)|is(NaN|Finite)|(en|de)codeURI(Component)?|queueMicrotask)$/;
const ITERATES = /^(map|flatMap|forEach|reduce|filter|some|every|find(Last)?(Index)?)$/;
const COMPUTES = /^(to(Locale|ISO)?(String|Fixed|LowerCase|UpperCase|Object|Number)|trim|split|substring|padStart|startsWith|endsWith|includes|indexOf|hasOwnProperty|getTime|slice)$/;
/** The methods whose arguments, and not their name, say what they do. */
const GENERIC = /(^|\.)\$?(post|put|patch|delete|get|request|fetch|axios|query\w*|exec\w*|run|raw|sql|rpc|send|emit|publish|dispatch|call|invoke|\w*update\w*|upsert|set\w*|save|adjust\w*|change\w*|incr\w*|transfer|\w*transaction)(\.|$)/i;
const BEGINS = /\.(transaction|(start|begin)Transaction)$| BEGIN$/;
const ENDS = /[. ](commit|rollback|abort)(Transaction)?$/i;
/** A transaction covers only the methods of a database. Any other function that receives it may also call a service. */
const STORES = /^(?!.*(service|gateway|api)\.).*\.(find\w*|get\w*|count\w*|query|bulk\w+|(create|insert|update|upsert|save|delete|destroy|remove|increment|decrement)(One|Many)?)(\.| |$)/i;
const READS = /^(?!.*(create|insert|update|upsert|delete|remove|replace)).*[. ](find|get|count|select)/i;
/** The parentheses of SQL that call no function. */
const GROUPING = /(\b(select|from|join|on|using|where|and|or|not|in|any|exists)|[=<>,])[\s(]*\(/gi;
/** The end of the id of a SELECT that is sent through a method which is not `GENERIC`. */
export const SELECT = '|select';
const MAX_STATEMENTS = 100_000;

/** Returns the function that runs the top level of prepared source, and the data on its last line. @param {string} source */
export function compile(source) {
  const start = source.lastIndexOf('\n//{');
  const load = new Function('$_scope', `with ($_scope) return async function ($_) { 'use strict'; ${source.slice(0, start)}\n}`);
  return { load, outline: JSON.parse(source.slice(start + 3)) };
}

/** Returns a call that can fail, but has no effect of its own and needs no role. @param {Call} call */
const inside = (call) => ({ ...call, id: `${call.id}|inside`, isInTransaction: true });

/** Returns whether a text is one SELECT without INTO or a function call, either of which may write. @param {string} text */
const isPlainSelect = (text) => /^\s*select\s.*\bfrom\b/is.test(text) && !/\(|\binto\b|;\s*\S/i.test(text.replace(GROUPING, ' '));

/** Returns the path of a URL, with `*` for each unknown part. @param {string} text */
const urlPath = (text) => /^(?:\w+:\/\/[^/]*|\*)?(\/[\w/*.-]+)(?:[?#]|$)/.exec(text)?.[1];

/** Returns the text of a request: its first argument, the parts of its template, or its `url`. @param {any} first */
function textOf(first) {
  const parts = [isObject(first) && !Array.isArray(first) ? first.url : first].flat();
  return parts.every((part) => typeof part === 'string') ? parts.join(first.raw ? '*' : ';').replace(MARKED, '*') : '';
}

export class Run extends Values {
  /** The line of the function's latest statement outside `finally`. */
  lastLine = 0;
  /** The number of errors so far. */
  faults = 0;
  /** @type {{ name: string, line: number } | undefined} The call whose own error the function has thrown. */
  passedOn;
  /** @type {boolean | undefined} Whether the result or the response looks like a failure, if it shows that. */
  looksFailed;
  /** @type {Entry | undefined} The function, from the end of the top level until it has a result. */
  #entry;
  isLoading = true;
  hasResult = false;
  /** @type {unknown} */
  result;
  /** @type {Map<string, { name: string, isRepeated: boolean }>} The results of local calls, by their texts. */
  computed = new Map();
  #statements = 0;
  /** @type {Map<number, any>} */
  #defined = new Map();
  #constructed = new WeakSet();
  /** @type {Transaction[]} */
  #transactions = [];
  /** @type {Map<string, Call>} The writes that were attempted in a transaction, and are in no commit. */
  uncommitted = new Map();

  /** @param {Function} load @param {Entry} entry */
  async start(load, entry) {
    /** @type {Record<string, unknown>} */
    const names = { __proto__: null, ...this.world.timers, structuredClone: this.#clone, firstValueFrom: this.same, lastValueFrom: this.same };
    const get = (/** @type {unknown} */ _, /** @type {string | symbol} */ key) => (typeof key === 'symbol' ? undefined : key in names ? names[key] : REAL.test(key) ? globals[key] : this.name(key));
    try {
      await load(new Proxy(names, { has: () => true, get })).call(this.name('this'), this);
      const call = await this.#bound(entry);
      [this.isLoading, this.#entry, this.lastLine] = [false, entry, entry.line];
      this.result = await call();
      // Without a result, the function may still answer from a callback.
      this.hasResult = this.result !== undefined;
      if (this.hasResult) this.#entry = undefined;
      this.#judge(this.result);
    } catch (error) {
      if (this.isLoading) this.world.stop(this.line, `the code around \`${entry.name}\` cannot run with stand-ins; paste only the function and its helpers`);
      else this.caught(error);
      const { text, outcome } = unknowns.get(/** @type {any} */ (error)) ?? {};
      if (text === outcome?.text) this.passedOn = outcome?.origin;
      throw error;
    }
  }

  /** @type {(value: any) => any} */
  #clone = (value) => (Array.isArray(value) ? value.map(this.#clone) : value?.constructor === Object ? Object.fromEntries(Object.entries(value).map(this.#clone)) : value);

  /** @param {Entry} entry @returns {Promise<() => unknown>} */
  async #bound({ id, factory, key, parameters, constructs }) {
    if (factory !== undefined) await (await this.#bound(this.outline.functions[factory]))();
    const given = (/** @type {Entry['parameters']} */ names) => names.map((name, index) => (name === null ? undefined : name ? this.name(name) : this.standIn(`input${id}_${index}`)));
    const holder = constructs ? new (this.#defined.get(id))(...given(constructs)) : this.#defined.get(id);
    return (key === undefined ? holder : holder[key]).bind(key === undefined ? this.name('this') : holder, ...given(parameters));
  }

  /** @param {any} given */
  #judge(given) {
    const value = this.known(given);
    if (value === false || value === null || value instanceof Error || /Error|Exception/.test(unknowns.get(value)?.made ?? '')) this.looksFailed = true;
    for (const [key, field] of isObject(value) ? Object.entries(value) : [['status', value]]) {
      if (/^errors?$/.test(key) && field && field.length !== 0 && !this.#isOnlySpread(value, field)) this.looksFailed = true;
      const it = /^(ok|success|status|statusCode)$/.test(key) ? this.known(field) : undefined;
      if (it === false || (typeof it === 'number' && it >= 400 && it < 600) || (typeof it === 'string' && /fail|error|declin|reject|invalid/i.test(it))) this.looksFailed = true;
      else if (it === true || it === 200 || it === 201) this.looksFailed ??= false;
    }
  }

  /** Returns whether a field comes from spreading a stand-in, and nothing shows that it is set. @param {any} object @param {any} field */
  #isOnlySpread(object, field) {
    const unknown = unknowns.get(field);
    if (!unknown?.owner || unknown.owner !== object['...'] || unknown.outcome?.isError || unknown.outcome?.refusal) return false;
    return !['', ' is true', ' is set'].some((about) => this.facts.get(unknown.key + about));
  }

  /** @param {number[]} ids @param {any} value */
  define(ids, value) {
    for (const id of ids) this.#defined.set(id, value);
    return value;
  }

  /** @param {number} line @param {boolean} [isInFinally] */
  at(line, isInFinally) {
    this.line = line;
    this.world.reach?.(line);
    if (this.#entry && !isInFinally && line >= this.#entry.line && line <= this.#entry.end) this.lastLine = line;
    if ((this.#statements += 1) > MAX_STATEMENTS) this.stop('this loop does not end with stand-ins; limit it');
  }

  take = (/** @type {number} */ branch) => this.world.take?.(branch);

  /** Takes the first of two branches for false, the second for true, and both for a stand-in. @param {number} first @param {unknown} outcome */
  takeSide(first, outcome) {
    if (outcome !== true) this.take(first);
    if (outcome !== false) this.take(first + 1);
    return outcome;
  }

  /** Reports a problem, and makes every further statement throw. @param {string} message @returns {never} */
  stop(message) {
    if (this.#statements < Infinity) this.world.stop(this.line, message);
    this.#statements = Infinity;
    throw new Error('The run has ended');
  }

  /** Reading a result that a failed call has not given is the code's own error. Others of the engine may be a stand-in's. @param {any} error */
  caught(error) {
    const isNative = [TypeError, RangeError, ReferenceError, SyntaxError].some((it) => error instanceof it) && !this.#constructed.has(error);
    if (isNative && !(this.faults > 0 && /undefined|null/.test(error.message))) this.stop(`line ${this.line} cannot run with stand-ins; simplify it, or declare the saga with sample values`);
    this.faults += 1;
  }

  /** @param {number} index @param {any} receiver @param {any} key @param {string} [form] */
  method(index, receiver, key, form) {
    if (receiver == null && form === '?.') return undefined;
    const self = unknowns.get(receiver)?.force && !COMPUTES.test(String(key)) ? this.known(receiver) : receiver;
    const callee = this.callee(index, self[this.keyIn(self, key)] ?? (form === 'this' ? this.name('this')[key] : undefined), self);
    if (!callee || !unknowns.has(self) || this.isLoading || typeof key !== 'string') return callee;
    return (/** @type {any[]} */ ...args) => {
      const [site, isCallback] = [this.outline.sites[index], typeof args[0] === 'function' && !unknowns.has(args[0])];
      if (/^(then|catch|finally)$/.test(key)) return /** @type {any} */ (Promise.resolve(self))[key](...args);
      if (ITERATES.test(key) && (isCallback || /map|Each/.test(key))) return this.#native(site, /** @type {any} */ ([])[key], this.items(self), args);
      if (key === 'bind') return (/** @type {any[]} */ ...rest) => this.invoke(site, self, args[0], [...args.slice(1), ...rest]);
      if (site[2] === 'awaited') return callee(...args);
      if (/^(entries|values|reverse|toReversed|slice)$/.test(key) && args.length === 0) return this.items(self)[key]();
      if (/^(sort|toSorted)$/.test(key) && isCallback) return self;
      return COMPUTES.test(key) ? this.derived(key, [self, ...args], { isPure: !/slice|toObject/.test(key) }) : callee(...args);
    };
  }

  /** Returns the function to call or construct in place of another. @param {number} index @param {any} given @param {any} [self] @returns {any} */
  callee(index, given, self) {
    const site = this.outline.sites[index];
    const target = this.known(site[4] ? this.present(given) : given);
    if (typeof target !== 'function') return target;
    return new Proxy(function () {}, {
      construct: (_, args) => {
        if (target === RegExp && args.some(isUnknown)) return this.derived('RegExp', args, { isPure: true });
        const made = new target(...(target === Set || target === Map ? args.map((it) => this.items(it)) : args));
        this.#constructed.add(made);
        if (/Response$/.test(site[1])) this.#judge(args[1]);
        return made;
      },
      apply: (_, __, args) => {
        if (unknowns.has(target)) return this.invoke(site, target, self, args);
        // The top level may start the function itself.
        if (this.isLoading && (target[Symbol.toStringTag] === 'AsyncFunction' || /^set[TI]/.test(site[1]))) return this.fresh(site[1], []);
        return /\[native code\]\s*\}$/.test(Function.prototype.toString.call(target)) ? this.#native(site, target, self, args) : Reflect.apply(target, self, args);
      },
    });
  }

  /** Calls a built-in function, unless its result would depend on a stand-in. @param {Site} site @param {Function} target @param {any} self @param {any[]} args @returns {any} */
  #native(site, target, self, args) {
    const [{ name }, [first, ...rest]] = [target, args];
    const unknown = () => this.derived(name, typeof self === 'string' || self instanceof RegExp || Array.isArray(self) ? [self instanceof RegExp ? String(self) : self, ...args] : args);
    if (target === Math.random) return this.fresh('random', [], { isPure: true });
    if (target === Boolean) return this.unary('!', this.unary('!', first));
    if (/^(all|allSettled|race|any|from|fromEntries|concat)$/.test(name) && typeof self !== 'string') return target.apply(self, args.map((it, index) => (index === 0 ? this.items(it) : it)));
    if (Array.isArray(self) && ITERATES.test(name)) {
      const each = (/** @type {any[]} */ ...given) => (unknowns.has(first) ? first(given[0]) : [Boolean, Number].includes(first) ? this.#native(site, first, undefined, [given[0]]) : first(...given));
      const use = name === 'flatMap' ? this.items : /map|Each|reduce/.test(name) ? this.same : this.test;
      return target.call(self, (/** @type {any[]} */ ...given) => use.call(this, each.apply(null, given)), ...rest);
    }
    if (/^(has|includes|get|indexOf)$/.test(name) && (Array.isArray(self) || self instanceof Set || self instanceof Map)) {
      const keys = [...(self instanceof Map ? self.keys() : self)];
      const mayEqual = (/** @type {any} */ it) => ((isUnknown(it) || isUnknown(first)) && !areSiblings(it, first)) || unknowns.get(it)?.outcome?.id !== unknowns.get(first)?.outcome?.id;
      if (keys.includes(first) || !keys.some(mayEqual)) return target.apply(self, args);
      return /has|includes/.test(name) ? this.derived('includes', [keys, first]) : target.call(self, keys.find((it) => this.test(this.op(first, '===', it))));
    }
    const isCut = Array.isArray(self) && /^sp?lice$/.test(name) && args.some((it) => typeof it === 'number' && Math.abs(it) > Math.max(self.length, 1));
    if (isCut && [...this.facts.keys()].some((it) => it.endsWith('.length'))) this.world.problem(site[0], 'no list was long enough to be cut here; use the whole list, or declare the saga');
    if (target === JSON.stringify) return this.within([first]).length > 0 ? this.derived('json', [first], { carried: [first] }) : target.apply(self, args);
    if (![self, ...args].some(isUnknown) || /^(assign|freeze)$|Error$/.test(name)) return target.apply(self, args);
    if (Array.isArray(self) && /^(slice|at)$/.test(name)) this.stop('the part of this list depends on a stand-in; use a fixed position, or declare the saga');
    const computes = self === undefined ? REAL.test(name) : Object(self) !== self || self instanceof RegExp || [Math, JSON, Number, Object, Array, Object.prototype.hasOwnProperty].includes(self);
    return computes || name === 'hasOwnProperty' ? unknown() : target.apply(self, args);
  }

  /** Handles a call of a stand-in. @param {Site} site @param {any} target @param {any} self @param {any[]} given */
  invoke([line, written, use, variant, , isInFinally], target, self, given) {
    const it = /** @type {Unknown} */ (unknowns.get(target));
    const name = (it.path ?? written).replace(/^this\.|^\w+\.prototype\./, '');
    const callback = given.findLast((arg) => typeof arg === 'function' && !unknowns.has(arg));
    const args = [...(it.carried ?? (unknowns.has(self) && !it.path && (it.from.length > 0 || /\]|^new /.test(it.text)) ? [self] : [])), ...given];
    this.line = line;
    if (this.isLoading || name === 'require') return callback ?? this.standIn(`${name}${variant}`);
    if (it.isPure && use !== 'awaited' && !callback) return given.length > 0 || !it.path ? this.derived(it.text, given, { isPure: true, from: it.from }) : this.fresh(name, [], { isPure: true });
    if (/^(assert(\.ok)?|invariant)$/.test(name) && !this.test(given[0])) throw new Error('An assertion failed');
    if (name === 'process.exit') this.stop('`process.exit` cannot be followed in pasted code; throw an error instead');
    if (/^(res|reply|\w*response|ctx|c)\./i.test(name) && !it.outcome) for (const arg of given) this.#judge(arg);
    if (/^(next|callback|cb|done)$/.test(name) && given[0]) this.looksFailed = true;
    if (use === 'chained' && (!callback || /(where|select|join|set|having|orderBy)$/i.test(name))) return this.fresh(name, [self, ...given], { carried: args.filter((arg) => arg !== callback), isInTransaction: it.isInTransaction });
    const literals = [[args.find((arg) => arg !== self)].flat()[0], ...partsOf(args, 2).filter(isObject).flatMap((arg) => [arg.method, arg.status, arg.type, arg.url])];
    const literal = literals.filter((arg) => typeof arg === 'string').join(' ').replace(MARKED, '').replace(/\d+/g, '');
    const verb = /^\s*(select|insert|update|delete|begin|commit|rollback)(\s|;|$)/i.exec(literal)?.[1].toUpperCase();
    const tables = (it.carried ?? []).flatMap((/** @type {any} */ arg) => (typeof arg === 'string' ? arg.replace(MARKED, '') : (unknowns.get(arg)?.path ?? []))).slice(0, 1);
    const text = textOf(args.find((arg) => arg !== self));
    // Older copies have one id for all the statements of such a method.
    const selects = this.outline.separatesSelects && !GENERIC.test(name) && isPlainSelect(text);
    const id = [name, it.made, ...(GENERIC.test(name) ? [variant, literal] : tables)].join('|') + (selects ? SELECT : '');
    const call = { id, name: verb && GENERIC.test(name) ? `${name} ${verb}` : name, line, use, args, takes: [], selects, isInFinally, path: urlPath(text), route: /\/[\w/-]*/.exec(literal.replace(/^\w+:\/\/[^/]*/, ''))?.[0] };
    const transaction = this.#transactionOf(call, it, self);
    // The fields of a new record identify the call that saves it.
    if (it.made && name.endsWith('.save')) it.from.push(id);
    const ignored = partsOf(/\.find\w*$/.test(name) ? [] : args, 3).filter((arg) => typeof arg === 'function' && !unknowns.has(/** @type {any} */ (arg)) && arg !== callback);
    if (ignored.some((arg) => /\$_\.(method|callee)/.test(String(arg)))) this.world.problem(line, `a function that is passed to \`${name}\` never runs; call it directly, or paste the code of \`${name}\` too`);
    if (callback && !String(callback).startsWith('class')) return this.#withCallback(transaction?.hasCallback ? inside(call) : call, self, callback);
    if (BEGINS.test(call.name) && (verb ? given.length === 1 : given.length === 0 && this.outline.sites.some((site) => ENDS.test(site[1])))) return this.#begin(call, self);
    const isOnSession = /\.(start|end)Session$/.test(name) && given.length === 0 && this.outline.sites.some((site) => /session\.(start|with)Transaction$/i.test(site[1]));
    return isOnSession ? this.#call(inside(call)) : transaction ? this.#callIn(transaction, call) : this.#call(call);
  }

  /** @param {Call} call @param {Unknown} callee @param {any} self */
  #transactionOf({ name, args }, callee, self) {
    const passed = STORES.test(name) ? args.flatMap((arg) => (isObject(arg) ? [arg.session, arg.transaction] : [arg])) : [];
    const handles = [self, unknowns.get(self)?.owner, ...passed].filter(Boolean);
    const found = this.#transactions.findLast((it) => (callee.isInTransaction && it.hasCallback) || handles.some((handle) => it.handles.includes(handle)));
    return !found?.isOver || ENDS.test(name) ? found : undefined;
  }

  /** Starts a transaction that the code commits itself. A pool may send each query over another connection. @param {Call} call @param {any} self */
  #begin(call, self) {
    const isOnReceiver = /(session|conn(ection)?|runner|client)\.(\w+Transaction|\w+ BEGIN)$/i.test(call.name);
    this.world.note('The calls on a transaction take effect together, with its commit');
    return this.#call(inside(call), undefined, (result) => this.#transactions.push({ id: call.id, handles: [isOnReceiver ? self : result], values: [], writes: [] }));
  }

  /** @param {Transaction} transaction @param {Call} call */
  #callIn(transaction, call) {
    const ending = ENDS.exec(call.name)?.[1].toLowerCase();
    if (ending) {
      transaction.isOver = true;
      // Every commit has the same text, so only its writes tell a compensation from a step. Older copies have one id for both.
      const id = this.outline.separatesCommits ? `${call.id}|${transaction.firstWrite ?? ''}` : call.id;
      if (ending === 'commit') return this.#call({ ...call, id, args: this.#committed(transaction), commits: transaction });
      transaction.writes = [];
      return this.#call(inside(call));
    }
    const write = `${call.id} ${partsOf(plain(call.args)).map(String)}`;
    if (!READS.test(call.name)) {
      this.uncommitted.set(write, call);
      transaction.firstWrite ??= call.id;
    }
    transaction.values.push(...call.args);
    return this.#call(inside(call), transaction, () => transaction.writes.push(write));
  }

  /** Leaves the writes to the commit, and returns its arguments. @param {Transaction} transaction */
  #committed({ writes, values }) {
    for (const write of writes) this.uncommitted.delete(write);
    return values;
  }

  /** @param {Call} call @param {any} self @param {Function} callback */
  #withCallback(call, self, callback) {
    const { name, line, id } = call;
    const awaited = (args = call.args) => Promise.resolve(this.#call({ ...call, use: 'awaited', args: args.filter((arg) => arg !== callback) }));
    const takesError = /^[^(=]*\(\s*(e|\w*err(or)?\d?)\b|^(async )?err(or)?\b/i.test(String(callback)) && !/\.(on|once)$/.test(name);
    if (takesError || /\.(commit|rollback)$/.test(name)) return void awaited().then((result) => callback(null, result), (error) => callback(error));
    if (/transaction(al)?$|\.tx$/i.test(name)) {
      this.world.note('The calls on a transaction take effect together, when its callback has returned');
      const open = { id, handles: [this.fresh('transaction', [], { isInTransaction: true }), /session/i.test(name) && self], values: [], writes: [], hasCallback: true };
      this.#transactions.push(open);
      const body = (async () => callback(open.handles[0]))().finally(() => (this.#transactions = this.#transactions.filter((it) => it !== open)));
      return body.then((result) => awaited(this.#committed(open)).then(() => result));
    }
    if (!/\$_\.(method|callee|assign)|[^=!<>]=[^=>]|throw|native code/.test(String(callback))) return this.#call(call);
    const isRun = call.use === 'awaited' || call.use === 'returned';
    if (isRun && /lock$|span$|exclusive$/i.test(name)) this.world.note(`\`${name}\` runs its callback once`);
    else this.world.problem(line, `it is unknown when and how often \`${name}\` runs its callback; call the function directly, or paste the code of \`${name}\` too`);
    const result = this.#call({ ...call, isWrapper: isRun });
    return isRun ? Promise.resolve(result).then(() => callback(this.fresh('argument', []), this.fresh('argument', []))) : result;
  }

  /** @param {Call} call @param {Transaction} [transaction] @param {(result: unknown) => void} [onResult] */
  #call(call, transaction, onResult) {
    const { id, name, args, line } = call;
    this.line = line;
    const unpacked = args.flatMap((arg) => unknowns.get(/** @type {any} */ (arg))?.carried ?? [arg]);
    const answer = this.world.call({ ...call, args: plain(unpacked), takes: this.within(args).flatMap((it) => it.from) });
    const settle = (/** @type {Outcome | undefined} */ ended) => {
      const isRandom = args.length === 0 || /uuid|random|nanoid|generate|now/i.test(name);
      const details = { isInTransaction: transaction?.hasCallback };
      if (!ended) onResult?.(undefined);
      if (!ended) {
        const result = isRandom ? this.fresh(name, args, details) : this.derived(name, args, details);
        if (!/(^|\.)to[A-Z]\w*$/.test(name)) this.computed.set(plain(result), { name, isRepeated: this.computed.has(plain(result)) });
        return result;
      }
      const outcome = { isError: false, ...ended, faults: this.faults };
      const value = this.standIn(outcome.text, { ...details, outcome, key: `${id}${outcome.isError ? '!' : '→'}#${(this.serial += 1)}`, from: outcome.isError ? [] : [transaction?.id ?? id] });
      transaction?.values.push(value);
      if (!outcome.isError) return (onResult?.(value), value);
      [this.line, this.faults] = [line, this.faults + 1];
      throw value;
    };
    const value = answer instanceof Promise ? answer.then(settle) : settle(answer);
    const promise = () => (this.world.awaited?.(id), Promise.resolve(value));
    const shown = unknowns.has(value) ? value : this.fresh('promise', []);
    // The code may use the result with or without awaiting it.
    const result = new Proxy(shown, { get: (_, key) => (key === 'then' ? (/** @type {any[]} */ ...handlers) => promise().then(...handlers) : shown[key]), set: (_, key, field) => Reflect.set(shown, key, field) });
    unknowns.set(result, /** @type {Unknown} */ (unknowns.get(shown)));
    return result;
  }
}
