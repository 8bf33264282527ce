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

/**
 * A host without standard input, such as a browser, sets `coordinatorHost` to receive the reply function. It may set
 * `coordinatorSource` to the text of main.mjs, which gives handlers their line numbers.
 * @type {{coordinatorHost?: (respond: (line: string) => string) => void, coordinatorSource?: string, process?: any}}
 */
const globals = /** @type {any} */ (globalThis);

/** @type {{request: Request, main: Main, effects: Fields[]}} The request that is being handled. */
let call;

/**
 * A role. Every property is state, which is saved after a handler and lost in a crash.
 *
 * Properties may hold null, booleans, integers, strings, arrays, plain objects, Set and Map. Each handler gets a new copy
 * of them, in which objects, sets and maps are sorted and no two properties share an object.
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
  get script() { return call.request.script ?? {}; }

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
  const frame = new RegExp(`[/\\\\@( ]${file.replace(/\W/g, '\\$&')}:(\\d+):\\d+\\)?$`, 'm');
  return { frame, text, lines: /** @type {Map<Function, number | undefined>} */ (new Map()) };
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

/** @param {string} type @param {Fields} [fields] */
function encodeBody(type, fields = {}) {
  if (typeof type !== 'string' || fields?.constructor !== Object) {
    throw new TypeError("expected a type and an optional object of fields, as in 'VOTE', { ballot: 1 }");
  }
  return { ...encodeFields(fields, (name) => `the field '${name}' of ${type}`, 0), type };
}

/** Omits undefined properties, which read the same when missing. @param {object} fields @param {(name: string) => string} where @param {number} depth */
function encodeFields(fields, where, depth) {
  const defined = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.fromEntries(defined.map(([name, value]) => [name, encode(value, where(name), depth)]));
}

/** Orders encoded values: numbers by value, then the rest by their JSON. @param {unknown} a @param {unknown} b */
function compare(a, b) {
  if (typeof a === 'number') return typeof b === 'number' ? a - b : -1;
  if (typeof b === 'number') return 1;
  const [left, right] = [JSON.stringify(a), JSON.stringify(b)];
  return Number(left > right) - Number(left < right);
}

/** Copies a value into JSON. A subclass is rejected, since it could not be restored. @param {any} value @param {string} where @param {number} depth @returns {any} */
function encode(value, where, depth) {
  if (value === null || typeof value === 'boolean' || typeof value === 'string' || Number.isSafeInteger(value)) return value;
  if (depth >= MAX_DEPTH) throw new RangeError(`${where} contains itself or is over ${MAX_DEPTH} levels deep; flatten it`);
  const items = (/** @type {Iterable<unknown>} */ from) => Array.from(from, (item) => encode(item, where, depth + 1));
  const pairs = (/** @type {Iterable<unknown>} */ from) => items(from).sort(([a], [b]) => compare(a, b));
  switch (typeof value === 'object' && Object.getPrototypeOf(value)) {
    case Array.prototype: return items(value);
    case Set.prototype: return { $set: items(value).sort(compare) };
    case Map.prototype: return { $map: pairs(value) };
    case null:
    case Object.prototype:
      if (Object.keys(value).some((key) => key.startsWith('$'))) return { $object: pairs(Object.entries(value)) };
      return encodeFields(value, () => where, depth + 1);
    default: {
      const found = value === undefined || typeof value === 'number' ? String(value) : `a value of type ${value.constructor?.name}`;
      throw new TypeError(`${where} holds ${found}, which cannot be saved; use null, a boolean, an integer, a string, an array, a plain object, a Set or a Map`);
    }
  }
}

/** @param {any} value @returns {any} */
function decode(value) {
  if (value === null || typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map(decode);
  if (value.$set) return new Set(decode(value.$set.sort(compare)));
  if (value.$map) return new Map(decode(value.$map));
  return Object.fromEntries((value.$object ?? Object.entries(value)).map(decode));
}

/** @param {Process} process @param {any} input @returns {[Function, ...unknown[]]} */
function select(process, input) {
  if ('boot' in input) return [process.onBoot, input.boot];
  if ('start' in input) return [process.onStart];
  if ('finished' in input) return [process.onFinished, input.finished, input.outcome, input.step ?? null];
  if ('timeout' in input) return [process.onTimeout, input.timeout, input.again ?? false];
  return [process.onMessage, input.src, input.body];
}

/** @param {typeof Process} Role @param {Fields | null} state */
function restore(Role, state) {
  const process = new Role();
  for (const name of GIVEN) if (Object.hasOwn(process, name)) rejectGiven(name);
  if (state === null) return process;
  // The constructor's values and effects count only at boot.
  call.effects = [];
  for (const name of Object.keys(process)) Reflect.deleteProperty(process, name);
  return Object.assign(process, decode(state));
}

/** @param {Process} process @param {string} timer */
function awaited(process, timer) {
  const names = process.awaits(timer);
  if (!names) throw new TypeError(`awaits('${timer}') returned ${names}; return an array of process names, which may be empty`);
  return listNames(names);
}

/** @param {typeof Process} Role */
function handle(Role) {
  const { id, state: saved, input } = call.request;
  let line;
  try {
    const [handler, ...parameters] = select(Role.prototype, decode(input));
    line = lineOfMethod(Role, handler);
    if (handler.constructor !== Function) throw new TypeError(`${handler.name} is async or a generator; make it a plain method, and wait in a state instead`);
    const process = restore(Role, saved);
    handler.apply(process, parameters);
    const state = encodeFields(process, (name) => `this.${name}`, 0);
    const effects = [...call.effects];
    const awaits = Object.fromEntries(Object.keys(Role.timers).map((timer) => [timer, awaited(process, timer)]));
    return { id, is: state.state, state, awaits, do: effects, line: line ?? effects[0]?.line };
  } catch (error) {
    return { id, error: String(error), line: lineOf(error) ?? line };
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
    const hidden = /(?:^|[{;])\s*(#\w+)\s*(?:[=;]|$)/m.exec(String(Role));
    if (hidden) throw new TypeError(`${Role.name} has the private field ${hidden[1]}, which cannot be saved; remove the #`);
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
 * @param {Record<string, string>} program.messages The phase of each message type.
 * @param {Record<string, string>} program.records The purpose of each log record type.
 */
export function serve(classes, { name, judge, messages, records }) {
  const { roles, timers } = declare(classes);
  const states = Object.fromEntries([...roles].map(([role, Role]) => [role, Role.states]));
  /** @param {Main} main @param {Fields} [source] */
  const responder = (main, source) => (/** @type {string} */ line) => {
    const request = JSON.parse(line);
    if ('hello' in request) return JSON.stringify({ wire: 1, name, judge, roles: states, messages, records, timers, source });
    call = { request, main, effects: [] };
    return JSON.stringify(handle(/** @type {typeof Process} */ (roles.get(request.role))));
  };
  if (globals.coordinatorHost) globals.coordinatorHost(responder(describeMain('main.mjs', globals.coordinatorSource ?? '')));
  else void serveStandardInput(responder);
}
