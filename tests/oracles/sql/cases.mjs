// The scenarios that are compared with PostgreSQL, and the model's runs of them.
import { execFileSync } from 'node:child_process';

export const LEVELS = { 'kv-read-committed': 'READ COMMITTED', 'kv-shard-snapshot': 'REPEATABLE READ' };

export const LIBRARY = [
  'kv-lost-update',
  'kv-for-update',
  'kv-first-updater-wins',
  'kv-read-skew',
  'kv-read-skew-across-shards',
  'kv-write-skew',
  'kv-write-skew-across-shards',
  'kv-uncommitted-read',
  'kv-snapshot-reader-waits',
  'kv-read-committed-deadlock',
];

/** Scripts with atomic updates of one key. Under snapshot isolation, all of their runs are serialisable. */
export const UPDATES_OF_ONE_KEY = [
  'n = 0\nT1: w(n = n + 1)\nT2: w(n = n + 10)',
  'n = 0\nT1: w(n = n + 1)\nT2: r(n) w(n = n + 10)',
  'n = 0\nT1: w(n = n + 1)\nT2: r(n) r(n)',
  'n = 0\nT1: w(n = n + 1)\nT2: r(n for update) w(n = n + 10)',
  'n = 1\nT1: w(n = n - 1 if n > 0)\nT2: w(n = n - 1 if n > 0)',
  'n = 0\nT1: w(n = 5)\nT2: w(n = n - 1 if n > 0) r(n) w(n = n + n)',
];

/** Scripts with atomic updates of two keys. The victim of the deadlock is a writer that aborts while another waits. */
export const UPDATES_OF_TWO_KEYS = [
  'x = 100\ny = 200\nT1: w(x = x - 1) w(y = y + 1)\nT2: w(y = y - 10) w(x = x + 10)',
  'x = 100\ny = 200\nT1: w(x = x + 1) w(y = x)\nT2: r(y) w(x = x + y)',
];

/** Simulates scenarios or library runs in one process; see model.rs. */
export function simulate(texts) {
  const options = { input: JSON.stringify(texts), encoding: 'utf8', maxBuffer: 2 ** 30 };
  return JSON.parse(execFileSync(process.env.SQL_MODEL, options));
}

/** Returns a function that gives seeded integers below its argument (Park and Miller's generator). */
export function seeded(seed) {
  let state = seed;
  return (below) => (state = (state * 48271) % 2147483647) % below;
}

/** Parses the transactions of a script. A write's sum and condition are also valid SQL. */
export function transactionsOf(script) {
  const statement = ([, verb, key, forUpdate, sum, condition]) => ({
    writes: verb === 'w',
    key,
    forUpdate,
    sum,
    condition,
  });
  const statements = (line) =>
    [...line.matchAll(/([rw])\((\w+)(?:( for update)| = (.+?)(?: if (.+?))?)?\)/g)].map(statement);
  return script
    .split('\n')
    .filter((line) => /^T\d:/.test(line))
    .map(statements);
}

/** Returns every interleaving of a script's statements and commits. */
export function ordersOf(script) {
  const orders = (left) => {
    const next = left.flatMap((turns, index) => (turns > 0 ? [index] : []));
    if (next.length === 0) return [[]];
    return next.flatMap((index) => orders(left.with(index, left[index] - 1)).map((rest) => [`T${index + 1}`, ...rest]));
  };
  return orders(transactionsOf(script).map((it) => it.length + 1));
}

function scenario(protocol, shards, lines, settings = '') {
  const text = `protocol: ${protocol}\nparticipants: ${shards}\n${settings}script: ${lines.join('; ')}\n`;
  return { text, isolation: LEVELS[protocol] ?? 'REPEATABLE READ' };
}

/** Returns every order of the library's scripts, with one shard and with two. */
export function lessonCases(protocols, shardCounts) {
  const scripts = new Set(simulate(LIBRARY).map((run) => run.script.replace(/\norder:.*/, '')));
  return everyOrder(scripts, protocols, shardCounts);
}

/** Returns every order of some scripts, for each protocol and number of shards. */
export function everyOrder(scripts, protocols = Object.keys(LEVELS), shardCounts = [1, 2]) {
  const scenarios = (lines) =>
    protocols.flatMap((protocol) => shardCounts.map((shards) => scenario(protocol, shards, lines)));
  return [...scripts].flatMap((script) =>
    ordersOf(script).flatMap((order) => scenarios([...script.split('\n'), `order: ${order.join(' ')}`])),
  );
}

function randomTransaction(random, keys) {
  const pick = (list) => list[random(list.length)];
  const seen = [];
  const statement = () => {
    const key = pick(keys);
    const sum = seen.length > 0 && random(4) > 0 ? `${pick(seen)} + ${1 + random(99)}` : `${random(999)}`;
    const condition = seen.includes(key) && random(3) === 0 ? ` if ${pick(seen)} >= ${random(400)}` : '';
    seen.push(key);
    return pick([
      `r(${key})`,
      `r(${key})`,
      `r(${key} for update)`,
      `w(${key} = ${sum}${condition})`,
      `w(${key} = ${sum})`,
    ]);
  };
  return Array.from({ length: 1 + random(4) }, statement);
}

/** Returns a random script. Half have a random order, and half random latencies, so that statements overlap commits. */
export function generatedCase(seed, protocols = Object.keys(LEVELS), mostShards = 2) {
  const random = seeded(1 + ((seed * 2654435761) % 2147483646));
  const keys = ['x', 'y', 'z'].slice(0, 2 + random(2));
  const transactions = Array.from({ length: 2 + random(2) }, () => randomTransaction(random, keys));
  const lines = [
    ...keys.map((key, index) => `${key} = ${100 * (index + 1)}`),
    ...transactions.map((statements, index) => `T${index + 1}: ${statements.join(' ')}`),
  ];
  const [protocol, shards] = [protocols[random(protocols.length)], 1 + random(mostShards)];
  if (random(2) === 0)
    return scenario(protocol, shards, lines, `seed: ${seed}\nlatency: 1 to 60\ntimeout-ticks: 200\n`);
  const turns = transactions.flatMap((statements, index) => Array(statements.length + 1).fill(`T${index + 1}`));
  const order = Array.from(turns, (_, index) => index).map(() => turns.splice(random(turns.length), 1)[0]);
  return scenario(protocol, shards, [...lines, `order: ${order.join(' ')}`]);
}
