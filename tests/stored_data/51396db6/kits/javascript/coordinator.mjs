// Coordinator's kit for Node.js 20 and later, and for browsers. It implements version 1 of the wire protocol.
//
// Extend `Process` for each role and pass the classes to `serve`. Importing this module redirects `console.log` to
// standard error, because standard output carries the replies.

/** @typedef {{type: string, [field: string]: any}} Body A message or a log record. */
/** @typedef {Record<string, unknown>} Fields */
/** @typedef {string | Iterable<string>} Names One process, or several. */
/** @typedef {{id: number, node: string, role: string, nodes: Record<string, string[]>, state: Fields | null, input: any, script?: any}} Request */
/** @typedef {ReturnType<typeof describeMain>} Main */

const MAX_SOURCE_BYTES = 64 * 1024;
const MAX_DEPTH = 16;
const HANDLERS = ['onBoot', 'onStart', 'onMessage', 'onFinished', 'onTimeout'];

/**
 * A host without standard input, such as a browser, sets `coordinatorHost` to receive the reply function. It may set
 * `coordinatorSource` to the text of main.mjs, which gives handlers their line numbers.
 * @type {{coordinatorHost?: (respond: (line: string) => string) => void, coordinatorSource?: string, process?: any}}
 */
const globals = /** @type {any} */ (globalThis);

/** @type {{request: Request, main: Main, effects: Fields[], shared: Map<string, unknown>, line?: number}} The request that is being handled. */
let call;

/**
 * A role. Every property is state, which is saved after a handler and lost in a crash.
 *
 * Properties may hold undefined, null, booleans, integers, strings, arrays, plain objects, Set and Map. The order of a
 * collection is preserved, and so is an object that several properties share.
 */
export class Process {
  /** @type {string} The role's name. The default is the class name in lower case. */
  static role = '';
  /** @type {Record<string, string>} The meaning of each state, such as `{ READY: 'in doubt, locks' }`. */
  static states = {};
  /** @type {Record<string, number>} The duration of each timer, in timeouts. */
  static timers = {};

  /** The current state. It starts as the first of `states`. */
  state = Object.keys(classOf(this).states)[0] ?? '';

  get me() { return call.request.node; }
  get coordinator() { return only('coordinator'); }
  get orchestrator() { return only('orchestrator'); }
  get bus() { return only('bus'); }
  get participants() { return all('participant'); }
  get acceptors() { return all('acceptor'); }
  get services() { return all('service'); }
  get clients() { return all('client'); }
  get shards() { return all('shard'); }
  /** @returns {Record<string, [string, string][]>} The operations of each transaction of a store, such as `{ T1: [['r', 'x']] }`. */
  get script() { return decode(call.request.script ?? {}); }

  /** Creates the variables and recovers from the log. Must have no effects if the log is empty. @param {Body[]} log */
  onBoot(log) {}

  /** Handles the start of the transaction. It is not called again after a crash. */
  onStart() {}

  /** Handles a message. @param {string} src @param {Body} body */
  onMessage(src, body) {}

  /** Handles the end of local work that `perform` started. @param {string} work @param {string} outcome @param {number | null} step */
  onFinished(work, outcome, step) {}

  /** Handles a timer. @param {string} timer @param {boolean} again The value that was passed to `arm`. */
  onTimeout(timer, again) {}

  /** Returns the processes whose messages a timer waits for. Required if there are timers. @param {string} timer @returns {Names} */
  awaits(timer) { return []; }

  /** Sends a message to one process, or to each of several. @param {Names} dest @param {string} type @param {Fields} [fields] */
  send(dest, type, fields) {
    emit(...listNames(dest).map((name) => ({ dest: name, body: encodeBody(type, fields) })));
  }

  /** Sends a message that counts as a retransmission. @param {Names} dest @param {string} type @param {Fields} [fields] */
  resend(dest, type, fields) {
    emit(...listNames(dest).map((name) => ({ dest: name, body: encodeBody(type, fields), again: true })));
  }

  /** Writes a log record. Later effects happen only once it is on disk. @param {string} type @param {Fields} [fields] */
  force(type, fields) { emit({ force: encodeBody(type, fields) }); }

  /** Writes a log record that a crash may lose. @param {string} type @param {Fields} [fields] */
  append(type, fields) { emit({ append: encodeBody(type, fields) }); }

  /** Starts local work: 'prepare', or a saga's 'step' or 'compensate' with its number. @param {string} work @param {number | null} [step] */
  perform(work, step) { emit({ perform: work, step: step ?? undefined }); }

  /** Starts a timer. @param {string} timer @param {boolean} [again] True for a retry, which waits longer. */
  arm(timer, again = false) {
    const { name, timers } = classOf(this);
    if (!Object.hasOwn(timers, timer)) throw new Error(`the timer '${timer}' is not declared; add it to ${name}.timers`);
    emit({ arm: timer, again: again ? true : undefined });
  }

  /** Stops a timer if it is running. @param {string} timer */
  disarm(timer) { emit({ disarm: timer }); }

  /** Reports a read. @param {string} transaction @param {string} key @param {string | null} writer Null for the initial value. */
  reportRead(transaction, key, writer) { emit({ read: key, transaction, writer: writer ?? null }); }

  /** Reports a write. @param {string} transaction @param {string} key */
  reportWrite(transaction, key) { emit({ write: key, transaction }); }

  /** Reports that this shard ended a transaction. @param {string} transaction @param {string} decision 'commit' or 'abort'. */
  reportEnd(transaction, decision) { emit({ end: decision, transaction }); }

  /** Reports that this shard lost a transaction's reads and writes in a crash. @param {string} transaction */
  reportUndo(transaction) { emit({ undo: true, transaction }); }
}

/** The properties that come from the request, and so are not part of the state. */
const GIVEN = Object.entries(Object.getOwnPropertyDescriptors(Process.prototype)).flatMap(([name, { get }]) => (get ? [name] : []));

/** @param {string} name @returns {never} */
function rejectGiven(name) {
  throw new TypeError(`this.${name} is read-only; give your variable another name`);
}

for (const name of GIVEN) Object.defineProperty(Process.prototype, name, { set() { rejectGiven(name); } });

/** @param {object} process */
function classOf(process) {
  return /** @type {typeof Process} */ (process.constructor);
}

/** @param {string} role */
function all(role) {
  return [...(call.request.nodes[role] ?? [])];
}

/** @param {string} role */
function only(role) {
  const [name] = all(role);
  if (name === undefined) throw new Error(`this program has no ${role}; pass a class for that role to serve()`);
  return name;
}

/** Lists process names. A set is sorted, so that equal sets have the same effects. @param {Names} names */
function listNames(names) {
  if (typeof names === 'string') return [names];
  if (!names?.[Symbol.iterator]) throw new TypeError(`expected a process name or a collection of names, but got ${JSON.stringify(names)}`);
  if (!(names instanceof Set)) return [...names];
  const cast = Object.values(call.request.nodes).flat();
  return /** @type {string[]} */ ([...names]).sort((a, b) => cast.indexOf(a) - cast.indexOf(b));
}

/** Returns the line of the innermost stack frame in the user's file. @param {unknown} error */
function lineOf(error) {
  const line = error instanceof Error && call.main.frame.exec(error.stack ?? '')?.[1];
  return line ? Number(line) : undefined;
}

/** Returns the line on which a method is defined. @param {typeof Process} role @param {Function} method */
function lineOfMethod(role, method) {
  const { text, lines } = call.main;
  if (!lines.has(method)) {
    const inClass = String(role).includes(String(method));
    const offset = text.indexOf(String(method), inClass ? text.indexOf(String(role)) : 0);
    lines.set(method, offset < 0 ? undefined : text.slice(0, offset).split('\n').length);
  }
  return lines.get(method);
}

/** Describes the user's file. @param {string} file Its name in stack traces. @param {string} text Empty if unknown. */
function describeMain(file, text) {
  const frame = new RegExp(`[/\\\\@( ]${escaped(file)}:(\\d+):\\d+\\)?$`, 'm');
  const code = withoutText(text);
  const isWhole = text !== '' && (code.match(/\bimport\b/g) ?? []).length <= 1;
  const listsKeys = !isWhole || /\bObject\s*\.(?!freeze|hasOwn|fromEntries|assign)|=\s*Object\b|\b(Reflect|JSON)\b|\bfor\s*\([^;()]*\bin\b/.test(code);
  return { frame, text, code, listsKeys, lines: /** @type {Map<Function, number | undefined>} */ (new Map()) };
}

/** @param {Fields[]} effects */
function emit(...effects) {
  // The cost of a stack trace grows with its length, and the user's frame is near the top.
  const settings = /** @type {{stackTraceLimit?: number}} */ (Error);
  const limit = settings.stackTraceLimit;
  settings.stackTraceLimit = 3;
  const nearby = lineOf(new Error());
  settings.stackTraceLimit = limit;
  const line = nearby ?? lineOf(new Error());
  for (const effect of effects) call.effects.push(Object.assign(effect, { line }));
}

// Saving and restoring values.

const SHARED = '$shared ';
/** Matches a string that is not valid Unicode. */
const LONE_SURROGATE = /\p{Surrogate}/u;

/** @param {string} type @param {Fields} [fields] */
function encodeBody(type, fields = {}) {
  if (typeof type !== 'string' || fields?.constructor !== Object) {
    throw new TypeError("expected a type and an optional object of fields, as in 'VOTE', { ballot: 1 }");
  }
  const defined = Object.entries(fields).filter(([, value]) => value !== undefined);
  return { ...Object.fromEntries(defined.map(([name, value]) => [name, new Encoder(`the field '${name}' of ${type}`).encode(value)])), type };
}

/** Orders encoded values: numbers by value, then the rest by their JSON. @param {unknown} a @param {unknown} b */
function compare(a, b) {
  if (typeof a === 'number') return typeof b === 'number' ? a - b : -1;
  if (typeof b === 'number') return 1;
  const [left, right] = [JSON.stringify(a), JSON.stringify(b)];
  return Number(left > right) - Number(left < right);
}

/** @param {unknown} value @returns {value is object} */
const isObject = (value) => typeof value === 'object' && value !== null;

/** Copies values into JSON. A subclass is rejected, since it could not be restored. */
class Encoder {
  /** @param {string} where */
  constructor(where) { this.where = where; }

  /** `depth` counts the JSON values around `value`, and `level` the objects in its variable. @param {any} value @returns {any} */
  encode(value, depth = 1, level = 0) {
    if (typeof value === 'string' && LONE_SURROGATE.test(value)) throw new TypeError(`${this.where} holds a lone surrogate, which cannot be saved; use valid Unicode`);
    if (value === null || typeof value === 'boolean' || typeof value === 'string' || Number.isSafeInteger(value)) return value;
    if (value === undefined) return { $undefined: true };
    if (isObject(value)) return this.object(value, depth, level);
    return this.reject(typeof value === 'number' ? String(value) : `a value of type ${value.constructor?.name}`);
  }

  /** @param {any} value @param {number} depth @param {number} level @returns {any} */
  object(value, depth, level) {
    const prototype = Object.getPrototypeOf(value);
    if (prototype === Object.prototype || prototype === null) return this.properties(this.entries(value), depth, level);
    if (prototype !== Array.prototype && prototype !== Set.prototype && prototype !== Map.prototype) this.reject(`a value of type ${value.constructor?.name}`);
    // An array's keys are its indexes, then `length`, then its named properties.
    const keys = Reflect.ownKeys(value);
    const indexes = Array.isArray(value) ? keys.lastIndexOf('length') + 1 : 0;
    if (keys.length === indexes) return this.items(value, depth, level);
    const named = this.entries(value).filter(([key]) => keys.includes(key, indexes));
    return { $items: this.items(value, depth + 1, level), $properties: this.properties(named, depth + 1, level) };
  }

  /** @param {unknown[] | Set<unknown> | Map<unknown, unknown>} value @param {number} depth @param {number} level */
  items(value, depth, level) {
    if (value instanceof Map) return { $map: this.pairs([...value], depth, level) };
    const inner = this.deeper(depth, value instanceof Set ? 2 : 1);
    const items = [...value].map((item, index) => (value instanceof Set || index in value ? this.encode(item, inner, level + 1) : { $hole: true }));
    if (Array.isArray(value)) return items;
    // Coordinator sorts a `$set`, and removes objects that are equal but not identical.
    if (items.length < 2) return { $set: items };
    const isSorted = items.every((item, index) => index === 0 || compare(items[index - 1], item) < 0);
    return !items.some(isObject) && (isSorted || this.maySort(level)) ? { $set: items } : { $tuple: items };
  }

  /** @param {[string, unknown][]} entries @param {number} depth @param {number} level */
  properties(entries, depth, level) {
    // Coordinator sorts the keys of a JSON object, by code point, so any other order needs a list of pairs.
    const isSorted = entries.every(([key], index) => index === 0 || entries[index - 1][0] < key);
    const isPlain = !entries.some(([key]) => /^\$|[\ud800-\udfff]/.test(key)) && (isSorted || !call.main.listsKeys || this.maySort(level));
    if (!isPlain) return { $object: this.pairs(entries, depth, level) };
    const inner = this.deeper(depth, 1);
    return Object.fromEntries(entries.map(([key, item]) => [key, this.encode(item, inner, level + 1)]));
  }

  /** @param {[unknown, unknown][]} entries @param {number} depth @param {number} level */
  pairs(entries, depth, level) {
    const inner = this.deeper(depth, 3);
    const pairs = entries.map((pair) => pair.map((item) => this.encode(item, inner, level + 1)));
    return pairs.length > 1 && this.maySort(level) ? pairs.sort(([a], [b]) => compare(a, b)) : pairs;
  }

  /** A message or record omits undefined properties, as JSON does. @param {object} value */
  entries(value) { return Object.entries(value).filter(([, item]) => item !== undefined); }

  /** @param {number} level @returns {boolean} */
  maySort(level) { return false; }

  /** @param {number} depth @param {number} steps */
  deeper(depth, steps) {
    if (depth + steps > MAX_DEPTH) throw new RangeError(`${this.where} contains itself or is nested too deeply; flatten it`);
    return depth + steps;
  }

  /** @param {string} found @returns {never} */
  reject(found) {
    throw new TypeError(`${this.where} holds ${found}, which cannot be saved; use null, a boolean, an integer, a string, an array, a plain object, a Set or a Map`);
  }
}

/** The ways to make an object read-only, from the strongest: a tag, its test, and the function that applies it. */
const LOCKS = /** @type {const} */ ([
  ['$frozen', Object.isFrozen, Object.freeze],
  ['$sealed', Object.isSealed, Object.seal],
  ['$inextensible', (/** @type {object} */ value) => !Object.isExtensible(value), Object.preventExtensions],
]);

/** Also labels shared and frozen objects, and sorts a collection if the program cannot observe its order. */
class StateEncoder extends Encoder {
  name = '';
  seen = /** @type {Set<object>} */ (new Set());
  shared = /** @type {Map<object, string>} */ (new Map());
  isLabelling = false;

  /** @param {Usage} usage @param {Statics} statics */
  constructor(usage, statics) {
    super('');
    this.usage = usage;
    this.statics = statics;
  }

  /** Omits undefined variables, which read the same when missing. @param {[string, unknown][]} variables @returns {Fields} */
  variables(variables) {
    const state = /** @type {Fields} */ ({});
    for (const [name, value] of variables) {
      this.name = name;
      this.where = isStatic(name) ? name : `this.${name}`;
      if (isObject(value) && !this.statics.labels.has(value)) this.usage.checkConstants(name);
      if (value !== undefined || isStatic(name)) state[name] = this.encode(value);
    }
    if (this.shared.size === 0 || this.isLabelling) return state;
    // An object is known to be shared only at its second reference, so the first has no label yet.
    this.isLabelling = true;
    return this.variables(variables.sort(([a], [b]) => compare(a, b)));
  }

  /** @param {any} value @param {number} depth @param {number} level @returns {any} */
  object(value, depth, level) {
    const label = this.statics.labels.get(value);
    if (label) return { [SHARED + label]: new Encoder(this.where).object(value, depth + 1, level) };
    if (!this.isLabelling) {
      if (this.seen.has(value)) {
        this.shared.set(value, '');
        return null;
      }
      this.seen.add(value);
    } else if (this.shared.has(value)) {
      this.shared.set(value, this.shared.get(value) || `#${[...this.shared.values()].filter(Boolean).length + 1}`);
      return { [SHARED + this.shared.get(value)]: this.tagged(value, depth + 1, MAX_DEPTH) };
    }
    return this.tagged(value, depth, level);
  }

  /** @param {object} value @param {number} depth @param {number} level */
  tagged(value, depth, level) {
    const tags = Object.getPrototypeOf(value) ? [] : ['$nullPrototype'];
    const lock = Object.isExtensible(value) ? undefined : LOCKS.find(([, test]) => test(value));
    if (lock) tags.push(lock[0]);
    return tags.reduce((inner, tag) => ({ [tag]: inner }), super.object(value, depth + tags.length, level));
  }

  /** @param {object} value */
  entries(value) {
    for (const key of Reflect.ownKeys(value)) {
      const { enumerable, writable } = /** @type {PropertyDescriptor} */ (Object.getOwnPropertyDescriptor(value, key));
      const isOrdinary = typeof key === 'string' && enumerable && (writable || (writable === false && Object.isFrozen(value)));
      if (!isOrdinary && !(key === 'length' && Array.isArray(value))) rejectProperty(this.where, key);
    }
    return Object.entries(value);
  }

  /** @param {number} level */
  maySort(level) { return level < this.usage.unorderedLevels(this.name); }
}

/** @param {string} where @param {string | symbol} key @returns {never} */
function rejectProperty(where, key) {
  throw new TypeError(`${where} has the property ${String(key)}, which cannot be saved; use a plain property instead of a symbol, a getter or Object.defineProperty`);
}

/** Restores a value from its tag and its decoded content. */
const TAGS = new Map(/** @type {[string, (content: any) => unknown][]} */ ([
  ['$set', (items) => new Set(items.sort(compare))],
  ['$tuple', (items) => new Set(items)],
  ['$map', (pairs) => new Map(pairs)],
  ['$object', Object.fromEntries],
  ['$undefined', () => undefined],
  ['$nullPrototype', (value) => Object.setPrototypeOf(value, null)],
  ...LOCKS.map(([tag, , lock]) => [tag, lock]),
]));

/** @param {any} value @returns {any} */
function decode(value) {
  if (!isObject(value)) return value;
  if (Array.isArray(value)) {
    const items = value.map(decode);
    value.forEach((item, index) => item?.$hole && delete items[index]);
    return items;
  }
  const fields = /** @type {Record<string, any>} */ ({ ...value });
  const keys = Object.keys(fields);
  for (const key of keys) fields[key] = decode(fields[key]);
  if (fields.$items && fields.$properties) return Object.assign(fields.$items, fields.$properties);
  const [tag] = keys;
  if (keys.length !== 1 || tag[0] !== '$') return fields;
  const restoreTagged = TAGS.get(tag);
  if (restoreTagged) return restoreTagged(fields[tag]);
  if (!tag.startsWith(SHARED)) return fields;
  if (!call.shared.has(tag)) call.shared.set(tag, fields[tag]);
  return call.shared.get(tag);
}

/** @param {string} name */
const isStatic = (name) => name.startsWith('static ');

/** Returns everything that a collection directly holds. @param {any} value @returns {unknown[]} */
function contents(value) {
  return [...(value instanceof Set ? value : value instanceof Map ? [...value].flat() : [value.length]), ...Object.entries(value).flat()];
}

/** Replaces the content of a collection with that of another, and returns the first. @param {any} target @param {any} source */
function refill(target, source) {
  for (const key of Object.keys(target)) delete target[key];
  if (Array.isArray(target)) target.length = source.length;
  if (target instanceof Set || target instanceof Map) target.clear();
  if (target instanceof Set) for (const item of source) target.add(item);
  if (target instanceof Map) for (const [key, item] of source) target.set(key, item);
  return Object.assign(target, source);
}

/** @param {any} value */
function shallowCopy(value) {
  return refill(Array.isArray(value) ? [] : value instanceof Set ? new Set() : value instanceof Map ? new Map() : {}, value);
}

/** Gives each process its own static fields, as if it ran alone: a change is saved with the variables, and then undone. */
class Statics {
  /** @type {Map<object, string>} */
  labels = new Map();
  /** @type {{key: string, value: object, initial: object, items: unknown[]}[]} */
  collections = [];
  /** @type {{key: string, owner: any, name: string, initial: unknown}[]} */
  fields = [];

  /** @param {(typeof Process)[]} classes @param {string} code */
  constructor(classes, code) {
    for (const owner of new Set(classes.flatMap(lineage))) {
      for (const [name, initial] of Object.entries(owner)) {
        if (['role', 'states', 'timers'].includes(name) || !isRead(name, code)) continue;
        this.fields.push({ key: `static field ${owner.name}.${name}`, owner, name, initial });
        this.add(`${owner.name}.${name}`, initial);
      }
    }
  }

  /** @param {string} label @param {unknown} value */
  add(label, value) {
    if (!isObject(value) || this.labels.has(value)) return;
    this.labels.set(value, label);
    this.collections.push({ key: `static ${label}`, value, initial: shallowCopy(value), items: contents(value) });
    for (const [name, item] of Object.entries(value)) this.add(`${label}.${name}`, item);
    if (value instanceof Set || value instanceof Map) [...value.values()].forEach((item, index) => this.add(`${label}[${index}]`, item));
  }

  /** @param {string} key @param {unknown} saved */
  restore(key, saved) {
    for (const it of this.collections) if (it.key === key) refill(it.value, saved);
    for (const it of this.fields) if (it.key === key) it.owner[it.name] = saved;
  }

  changedCollections() {
    return this.collections.filter(({ value, items }) => {
      const now = contents(value);
      return now.length !== items.length || now.some((item, index) => !Object.is(item, items[index]));
    });
  }

  changedFields() { return this.fields.filter(({ owner, name, initial }) => !Object.is(owner[name], initial)); }

  /** @returns {[string, unknown][]} */
  changes() {
    const collections = this.changedCollections().map(({ key, value }) => [key, shallowCopy(value)]);
    return /** @type {[string, unknown][]} */ ([...collections, ...this.changedFields().map(({ key, owner, name }) => [key, owner[name]])]);
  }

  reset() {
    for (const { value, initial } of this.changedCollections()) refill(value, initial);
    for (const { owner, name, initial } of this.changedFields()) owner[name] = initial;
  }
}

// Reading the program's source. JavaScript has no parser built in, so patterns recognise the common uses of a name.

/** Matches brackets and their content, up to four levels deep. */
const GROUP = [1, 2, 3, 4].reduce((inner) => `[([{](?:[^()[\\]{}]|${inner})*[)\\]}]`, '[]');
/** Matches a step into a collection: `[key]`, `.get(key)` or `.name`. */
const STEP = `(?:(?:\\?\\.)?(?=\\[)|\\??\\.get(?=\\())${GROUP}|\\??\\.(?!size\\b|length\\b)\\w+\\b(?!\\s*\\()`;
/** Matches the rest of an expression that changes the value before it. */
const CHANGE = `(?:${STEP})*(?:(?:\\.length)?\\s*(?:(?:[-+*|&?]*)=(?![=>])|\\+\\+|--)|\\??\\.(?:add|set|delete|clear|push|pop|shift|unshift|splice|sort|reverse|fill)\\()`;

/** Removes comments and the text of quoted strings, but no line breaks. @param {string} source */
function withoutText(source) {
  const tokens = /\/\/.*|\/\*[^]*?\*\/|'(?:\\.|[^\\'\n])*'|"(?:\\.|[^\\"\n])*"|`(?:\\.|[^\\`])*`/g;
  return source.replace(tokens, (token) => (token[0] === '`' ? token : token[0] === '/' ? token.replace(/.+/g, '') : "''"));
}

/** @param {string} name */
const escaped = (name) => name.replace(/\W/g, '\\$&');

/** Returns a class and its superclasses below `Process`. @param {any} Role @returns {(typeof Process)[]} */
function lineage(Role) {
  return Role === Process ? [] : [Role, ...lineage(Object.getPrototypeOf(Role))];
}

/** Returns the code of a class and of the methods that were added to it later. @param {typeof Process} Role */
function codeOf(Role) {
  const members = Object.values(Object.getOwnPropertyDescriptors(Role.prototype)).flatMap(({ value, get, set }) => [value, get, set]);
  const added = members.filter((member) => typeof member === 'function' && !String(Role).includes(String(member)));
  return withoutText([Role, ...added].join('\n'));
}

/** Returns false if a static field is only updated and printed, as a counter for debugging is. @param {string} name @param {string} code */
function isRead(name, code) {
  const update = new RegExp(`^\\s*[\\w.]+\\.${escaped(name)}(\\+\\+|\\s*\\+=[^;]*|\\.(push|add)${GROUP});?\\s*$`);
  const uses = code.split('\n').filter((line) => new RegExp(`\\.${escaped(name)}\\b`).test(line));
  return uses.length === 0 || uses.some((line) => !update.test(line) && !/^\s*console\./.test(line));
}

/** Returns whether the order of the value between `before` and `after` is irrelevant, and that of all its parts. @param {string} before @param {string} after */
function ignoresOrder(before, after) {
  if (/^\s*([-+]?=(?!>)|!=|\+\+|--|&&|\?(?![.?])|\??\.(size|length|has|delete|clear|includes|push)\b)/.test(after)) return true;
  if (/^\s*[),;&|?]/.test(after) && !after.startsWith('?.') && /(!|[!=]=|\bdelete|(?<!\bfor\s*\([^()]*)\bin|\bthis\.(re)?send\()\s*$/.test(before)) return true;
  if (after.startsWith(')') && /\b(if|while)\s*\($/.test(before)) return true;
  // `add` and `set` return the collection, so the result must be unused.
  const add = new RegExp(`^((?:\\s*\\?\\?=\\s*new \\w+\\(\\)|\\s*:\\s*this\\.\\w+)?\\))?\\??\\.(?:add|set)${GROUP}[ \\t]*(?:[;}]|\\r?\\n(?!\\s*\\.))`).exec(after);
  return add !== null && (add[1] ? /([;{})]|else)\s*\(([^;{}()]*[?:]\s*)?$/ : /([;{})]|else)\s*$/).test(before);
}

/** Returns whether the items of the value between `before` and `after` are combined without regard to their order. @param {string} before @param {string} after */
function isAggregated(before, after) {
  const [, opening, kind] = /(\[\.\.\.|Array\.from\(|Object\.(keys|values|entries)\()$/.exec(before) ?? [];
  const use = new RegExp(`^(?:\\.(keys|values|entries)\\(\\))?[\\])]\\.(?:length\\b|includes\\(|(sort)\\(\\)|(?:every|some)(${GROUP})|filter(${GROUP})\\.length\\b)`).exec(after);
  if (!opening || !use) return false;
  const [, view, sort, test = use[4] ?? ''] = use;
  // A sort leaves objects in their order, and a callback could have effects or use its index.
  if (sort) return (kind ?? view) !== 'values';
  return test === '' || (/^\((\w+|\(\w+\)|\(\[[\w, ]*\]\))\s*=>/.test(test) && !/[^=!<>]=[^=>]|\+\+|--|\w\(/.test(test.replace(/\.(has|get|includes)\(/g, ' (')));
}

/** How a role's source uses its properties. A use that is not recognised may observe anything. */
class Usage {
  /** @type {Map<string, number>} */
  levels = new Map();
  /** @type {Set<string>} The handlers and properties in which no mistake was found. */
  checked = new Set();

  /** @param {typeof Process} Role @param {Main} main */
  constructor(Role, main) {
    this.Role = Role;
    this.main = main;
    this.code = lineage(Role).map(codeOf).join('\n');
  }

  /**
   * Returns how many of a property's outer collections are used without regard to their order. Each order is another
   * state to search, so it is saved only if some use may depend on it.
   * @param {string} name
   */
  unorderedLevels(name) {
    if (!this.levels.has(name)) {
      // The steps are matched by a lookahead, because a key may contain another use.
      const uses = this.code.matchAll(new RegExp(`\\bthis\\.${escaped(name)}(?![\\w$])(?=((?:${STEP})*))`, 'g'));
      const levels = Array.from(uses, ({ 0: use, 1: steps, index = 0 }) => {
        const [before, after] = [this.code.slice(Math.max(index - 200, 0), index), this.code.slice(index + use.length + steps.length)];
        return ignoresOrder(before, after) ? MAX_DEPTH : (steps.match(new RegExp(STEP, 'g'))?.length ?? 0) + Number(isAggregated(before, after));
      });
      const isReflective = /\bthis\b(?!\.[\w#$])/.test(this.code);
      this.levels.set(name, isReflective || isStatic(name) ? 0 : Math.min(MAX_DEPTH, ...levels));
    }
    return /** @type {number} */ (this.levels.get(name));
  }

  /** Throws an error at the first line of the user's file that matches. @param {RegExp} pattern @param {string} message @returns {never} */
  fail(pattern, message) {
    const offset = this.main.code.search(pattern);
    if (offset >= 0) call.line = this.main.code.slice(0, offset).split('\n').length;
    throw new TypeError(message);
  }

  /** Rejects code that would silently have no effect. @param {string} handler */
  checkHandler(handler) {
    if (this.checked.has(handler)) return;
    if (handler === 'onBoot') this.checkUnsaved();
    const classes = lineage(this.Role);
    const defining = classes.findIndex((Role) => Object.hasOwn(Role.prototype, handler));
    for (const Role of defining < 0 ? classes : classes.slice(0, defining)) {
      if (Object.hasOwn(Role, handler)) this.fail(new RegExp(`static\\s+${handler}\\b`), `${Role.name}.${handler} is never called; remove \`static\``);
      for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(Role.prototype))) {
        const isSimilar = !HANDLERS.includes(name) && isNear(SYNONYMS.get(letters(name)) ?? letters(name), letters(handler));
        if (!isSimilar || typeof value !== 'function' || this.mayCall(name)) continue;
        call.line = lineOfMethod(Role, value);
        throw new TypeError(`${Role.name}.${name} is never called; rename it to ${handler}, or remove it`);
      }
    }
    this.checked.add(handler);
  }

  /** @param {string} method */
  mayCall(method) {
    if (new RegExp(`\\.${escaped(method)}\\b`).test(this.code + this.main.code)) return true;
    const strings = this.main.text.match(/(?<=['"`])[\w-]+(?=['"`])|\w+(?=:)/g) ?? [];
    return /\bthis\[/.test(this.code) && strings.some((text) => [letters(text), `on${letters(text)}`].includes(letters(method)));
  }

  /** Rejects changes to private fields and to the read-only properties. */
  checkUnsaved() {
    for (const Role of lineage(this.Role)) {
      const code = codeOf(Role);
      for (const [, name, initial = ''] of code.matchAll(/(?<![.\w])(#[\p{L}\w$]+)(?![\p{L}\w$]|\s*\()(?:\s*=\s*(\S+))?/gu)) {
        const use = `\\.${escaped(name)}(?![\\w$])`;
        // An object that is passed on may be changed under another name, unless it is only copied.
        const copied = '(?<!(?:new (?:Set|Map)\\(|\\.\\.\\.|\\bof |(?:Object|Array|JSON)\\.(?!assign|define)\\w+\\(|structuredClone\\()[\\w.]+)';
        const escapes = /^([[{]|new$)/.test(initial) ? `|${copied}${use}\\s*[,;)\\n]` : '';
        if (!new RegExp(`${use}${CHANGE}|(\\+\\+|--|delete )[\\w.]+${use}${escapes}`).test(code)) continue;
        this.fail(new RegExp(`(?<!\\.)${escaped(name)}(?![\\w$])`), `${Role.name} has the private field ${name}, which cannot be saved; remove the #`);
      }
    }
    const [weakUse, weakMap] = /(\w+)\.set\(this\s*,/.exec(this.code) ?? [];
    if (weakUse) this.fail(/\.set\(this\s*,/, `${weakMap} holds variables of a process, which cannot be saved; make them properties of this`);
    const given = `this\\.(${GIVEN.join('|')})`;
    const lost = new RegExp(`(?<=(?:[;{})]|else)\\s*)${given}(?=[.[])(?!\\.sort|[^;\\n]*\\)\\s*\\.)${CHANGE}|this\\.(script)(?:${STEP})+\\.(?:pop|shift)\\(`);
    const [update, name, script] = lost.exec(this.code) ?? [];
    if (update) this.fail(lost, `this.${name ?? script} is read-only; copy it to a property of your own, and change that`);
  }

  /** Rejects a property that needs to stay identical to a constant of the module, which the kit cannot reach. @param {string} name */
  checkConstants(name) {
    if (this.checked.has(name)) return;
    const { code } = this.main;
    const property = `this\\.${escaped(name)}(?![\\w$])`;
    const start = '(?:Object\\.freeze\\()?(?:[[{]|new )';
    for (const [, constant, nested] of code.matchAll(new RegExp(`^(?:const|let|var) (\\w+) = ${start}(\\s*\\w+:\\s*${start})?`, 'gm'))) {
      const value = `\\b${constant}${nested ? '(?:\\.\\w+)?' : ''}(?![\\w.[])`;
      const assigned = new RegExp(`\\b${escaped(name)}\\s*=\\s*${value}`);
      if (!assigned.test(this.code)) continue;
      const isCompared = new RegExp(`${property}\\s*[!=]==?\\s*${value}|${value}\\s*[!=]==?\\s*${property}(?![.[])|switch\\s*\\(${property}\\)`).test(this.code);
      const isReused = code.split(new RegExp(`\\b${constant}\\b`)).length > 3 && new RegExp(`${property}(?=[.[])${CHANGE}`).test(this.code);
      if (isCompared || isReused) this.fail(assigned, `this.${name} shares an object with the global ${constant}, which cannot be saved; copy it, or make ${constant} a static field`);
    }
    this.checked.add(name);
  }
}

const SYNONYMS = new Map([['onmsg', 'onmessage'], ['onreceive', 'onmessage'], ['ontimer', 'ontimeout'], ['onrecover', 'onboot']]);

/** @param {string} name */
const letters = (name) => name.replace(/[_-]/g, '').toLowerCase();

/** Returns whether at most `edits` insertions, deletions and replacements turn one word into the other. @param {string} a @param {string} b @returns {boolean} */
function isNear(a, b, edits = 2) {
  if (a === b) return true;
  if (a[0] === b[0]) return isNear(a.slice(1), b.slice(1), edits);
  return edits > 0 && [[1, 0], [0, 1], [1, 1]].some(([left, right]) => isNear(a.slice(left), b.slice(right), edits - 1));
}

// Handling requests.

/** @param {any} input @returns {[string, ...unknown[]]} */
function select(input) {
  if ('boot' in input) return ['onBoot', input.boot];
  if ('start' in input) return ['onStart'];
  if ('finished' in input) return ['onFinished', input.finished, input.outcome, input.step ?? null];
  if ('timeout' in input) return ['onTimeout', input.timeout, input.again ?? false];
  return ['onMessage', input.src, input.body];
}

/** @param {typeof Process} Role @param {Fields | null} state @param {Statics} statics */
function restore(Role, state, statics) {
  const process = new Role();
  for (const name of GIVEN) if (Object.hasOwn(process, name)) rejectGiven(name);
  if (state === null) return process;
  // The constructor's values and effects count only at boot.
  call.effects = [];
  statics.reset();
  for (const name of Object.keys(process)) if (!Object.hasOwn(state, name)) Reflect.deleteProperty(process, name);
  for (const [value, label] of statics.labels) call.shared.set(SHARED + label, value);
  for (const [name, value] of Object.entries(state)) {
    if (isStatic(name)) statics.restore(name, decode(value));
    else Reflect.set(process, name, decode(value));
  }
  return process;
}

/** Describes the properties that `Object.keys` omits. The constructor recreates them, so they must not change. @param {Process} process */
function hiddenProperties(process) {
  const hidden = /** @type {Map<string | symbol, unknown>} */ (new Map());
  const keys = Reflect.ownKeys(process);
  if (call.request.state !== null && keys.length === Object.keys(process).length) return hidden;
  for (const key of keys) {
    const { enumerable, value, get } = /** @type {PropertyDescriptor} */ (Object.getOwnPropertyDescriptor(process, key));
    if (enumerable && get) rejectProperty('this', key);
    if (enumerable && typeof key === 'string') continue;
    hidden.set(key, JSON.stringify([value], (_, item) => (item instanceof Set || item instanceof Map ? [...item] : item)));
  }
  return hidden;
}

/** @param {Process} process @param {string} timer */
function awaited(process, timer) {
  const names = process.awaits(timer);
  if (!names) throw new TypeError(`awaits('${timer}') returned ${names}; return an array of process names, which may be empty`);
  return listNames(names);
}

/** @param {Usage} usage @param {Statics} statics */
function handle(usage, statics) {
  const { Role } = usage;
  const { id, state: saved, input } = call.request;
  try {
    const [name, ...parameters] = select(decode(input));
    const handler = Reflect.get(Role.prototype, name);
    call.line = lineOfMethod(Role, handler);
    if (handler.constructor !== Function) throw new TypeError(`${name} is async or a generator; make it a plain method, and wait in a state instead`);
    usage.checkHandler(name);
    const process = restore(Role, saved, statics);
    const hidden = hiddenProperties(process);
    handler.apply(process, parameters);
    const { length } = call.effects;
    const awaits = Object.fromEntries(Object.keys(Role.timers).map((timer) => [timer, awaited(process, timer)]));
    if (call.effects.length > length) {
      return { id, error: 'awaits must only return process names; move this effect to a handler', line: call.effects[length].line };
    }
    for (const [key, value] of hiddenProperties(process)) if (hidden.get(key) !== value) rejectProperty('this', key);
    const state = new StateEncoder(usage, statics).variables([...Object.entries(process), ...statics.changes()]);
    return { id, is: state.state, state, awaits, do: call.effects, line: call.line ?? call.effects[0]?.line };
  } catch (error) {
    return { id, error: String(error), line: lineOf(error) ?? call.line };
  } finally {
    statics.reset();
  }
}

/** @param {(typeof Process)[]} classes */
function declare(classes) {
  if (!Array.isArray(classes) || !classes.every((Role) => Role?.prototype instanceof Process)) {
    throw new TypeError('serve() takes an array of classes that extend Process');
  }
  /** @type {Map<string, typeof Process>} */
  const roles = new Map();
  /** @type {Record<string, number>} */
  const timers = {};
  for (const Role of classes) {
    const role = Role.role || Role.name.toLowerCase();
    if (Object.keys(Role.states).length === 0) throw new TypeError(`${Role.name} has no states; add some, as in static states = { INITIAL: 'undecided' }`);
    if (Object.keys(Role.timers).length > 0 && Role.prototype.awaits === Process.prototype.awaits) {
      throw new TypeError(`${Role.name} has timers but no awaits(timer) method; add one that returns the processes whose messages the timer waits for`);
    }
    if (roles.has(role)) throw new TypeError(`two classes have the role '${role}'; pass only one of them to serve()`);
    roles.set(role, Role);
    for (const [timer, duration] of Object.entries(Role.timers)) {
      if ((timers[timer] ??= duration) !== duration) throw new Error(`the timer '${timer}' has two durations; rename it in ${Role.name}`);
    }
  }
  return { roles, timers };
}

/** Writes to the real standard output. @type {(text: string) => void} */
let writeReply;
if (globals.process?.stdout && !globals.coordinatorHost) {
  const { stdout, stderr } = globals.process;
  writeReply = stdout.write.bind(stdout);
  stdout.write = (/** @type {unknown[]} */ ...parts) => stderr.write(...parts);
}

/** @param {(main: Main, source?: Fields) => (line: string) => string} responder */
async function serveStandardInput(responder) {
  const [fs, path, url, readline] = await Promise.all(['fs', 'path', 'url', 'readline'].map((name) => import(`node:${name}`)));
  const { argv, stdin } = globals.process;
  const file = fs.existsSync(argv[1]) && fs.statSync(argv[1]).isFile() ? fs.realpathSync(argv[1]) : '';
  const bytes = file ? fs.readFileSync(file) : '';
  const text = String(bytes);
  const source = file && bytes.length <= MAX_SOURCE_BYTES ? { name: path.basename(file), language: 'javascript', text } : undefined;
  const respond = responder(describeMain(path.basename(url.pathToFileURL(file).pathname), text), source);
  readline.createInterface({ input: stdin }).on('line', (/** @type {string} */ line) => writeReply(`${respond(line)}\n`));
}

/**
 * Replies to Coordinator's requests until standard input closes.
 * @param {(typeof Process)[]} classes
 * @param {object} program
 * @param {string} program.name
 * @param {string} program.judge 'commit', 'saga' or 'store'.
 * @param {Record<string, string>} [program.messages] The phase of each message type.
 * @param {Record<string, string>} [program.records] The purpose of each log record type.
 * @param {boolean} [program.ignoresRepeats] Declares that `onBoot` gives the same result if a record that equals a later one is left out.
 */
export function serve(classes, { name, judge, messages, records, ignoresRepeats }) {
  const { roles, timers } = declare(classes);
  const states = Object.fromEntries([...roles].map(([role, Role]) => [role, Role.states]));
  const log = ignoresRepeats ? 'ignores-repeats' : 'full';
  /** @param {Main} main @param {Fields} [source] */
  const responder = (main, source) => {
    const usages = new Map([...roles].map(([role, Role]) => [role, new Usage(Role, main)]));
    const statics = new Statics(classes, [main.code, ...[...usages.values()].map(({ code }) => code)].join('\n'));
    return (/** @type {string} */ line) => {
      const request = JSON.parse(line);
      if ('hello' in request) return JSON.stringify({ wire: 1, name, judge, roles: states, messages, records, timers, log, source });
      call = { request, main, effects: [], shared: new Map() };
      return JSON.stringify(handle(/** @type {Usage} */ (usages.get(request.role)), statics));
    };
  };
  if (globals.coordinatorHost) globals.coordinatorHost(responder(describeMain('main.mjs', globals.coordinatorSource ?? '')));
  else void serveStandardInput(responder);
}
