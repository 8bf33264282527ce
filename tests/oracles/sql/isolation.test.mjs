// Compares the store's isolation levels and its SQL export with PostgreSQL: `cargo xtask test isolation`.
// SQL_SWEEP=n runs every order of the library's scripts and n generated ones, instead of a sample.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import {
  LIBRARY,
  UPDATES_OF_ONE_KEY,
  UPDATES_OF_TWO_KEYS,
  everyOrder,
  generatedCase,
  lessonCases,
  ordersOf,
  seeded,
  simulate,
  transactionsOf,
} from './cases.mjs';
import { Cluster } from './cluster.mjs';
import { Server } from './server.mjs';
import { Terminals } from './terminals.mjs';

const SWEEP = Number(process.env.SQL_SWEEP ?? 0);
/** When two sessions wait for one row, PostgreSQL usually serves the first, but does not promise to. */
const ATTEMPTS = 50;

let server, cluster, terminals;
before(async () => {
  assert.ok(process.env.POSTGRES_BIN && process.env.SQL_MODEL, 'run `cargo xtask test isolation`');
  server = new Server(process.env.POSTGRES_BIN);
  server.start();
  cluster = await Cluster.open(server);
  terminals = new Terminals(server, await server.connect('postgres'));
});
after(async () => {
  terminals?.close();
  await server?.stop();
});

function sample(cases, size) {
  const random = seeded(1);
  return SWEEP ? cases : cases.filter(() => random(cases.length) < size);
}

const generated = (count, ...settings) =>
  Array.from({ length: count }, (_, seed) => generatedCase(seed + 1, ...settings));

/** Repeats a check that failed after a race between waiters, and returns the number of repeats. */
async function retried(check, hasRace, text) {
  for (let repeats = 0; ; repeats++) {
    try {
      await check();
      return repeats;
    } catch (error) {
      if (!hasRace() || repeats === ATTEMPTS)
        throw new Error(`PostgreSQL disagrees:\n${text}\n${error.message}`, { cause: error });
    }
  }
}

async function compare(run, isolation) {
  // A statement ends as a result of the last action at its shard.
  const expected = transactionsOf(run.script).map((statements, client) =>
    statements.map(({ key }, index) => {
      const { step, ...result } = run.statements[client][index];
      const { shard } = run.rows.find((row) => row.key === key);
      return {
        ...result,
        action: step === null ? null : run.actions.findLastIndex((it) => it.shard === shard && it.step <= step),
      };
    }),
  );
  await cluster.start(run, isolation);
  let rows;
  try {
    for (const action of run.actions) await cluster.act(action);
  } finally {
    rows = await cluster.finish();
  }
  assert.deepEqual(
    { statements: cluster.results, deadlock: cluster.deadlock, rows },
    { statements: expected, deadlock: run.deadlock, rows: run.rows.map((row) => row.value) },
  );
}

/** Returns whether another transaction's statement reaches a shard between a prepare and its commit. */
function meetsPrepared({ actions }) {
  return actions.some(({ verb, shard }, index) => {
    const earlier = actions.slice(0, index).filter((it) => it.shard === shard);
    const isLast = (action) => earlier.findLast((it) => it.client === action.client) === action;
    return verb === 'statement' && earlier.some((it) => it.verb === 'prepare' && isLast(it));
  });
}

async function compareAll(t, cases) {
  const counts = { runs: 0, waits: 0, errors: 0, deadlocks: 0, prepared: 0, repeated: 0 };
  for (const [index, run] of simulate(cases.map((it) => it.text)).entries()) {
    const repeats = await retried(
      () => compare(run, cases[index].isolation),
      () => cluster.queued,
      cases[index].text,
    );
    const results = cluster.results.flat();
    counts.runs += 1;
    counts.waits += results.some((it) => it.waitedFor.length > 0);
    counts.errors += results.some((it) => it.failed);
    counts.deadlocks += cluster.deadlock;
    counts.prepared += meetsPrepared(run);
    counts.repeated += repeats > 0;
  }
  t.diagnostic(JSON.stringify(counts));
  assert.ok(counts.waits > 0 && counts.errors > 0 && counts.deadlocks > 0);
  return counts;
}

test("the orders of the library's scripts agree in values, waits and errors", (t) =>
  compareAll(t, sample(lessonCases(), 300)));

test('generated scripts agree, also between a prepare and its commit', async (t) => {
  assert.ok((await compareAll(t, generated(SWEEP || 300))).prepared > 0);
});

test('atomic updates agree in values, waits and errors', (t) =>
  compareAll(t, [...everyOrder(UPDATES_OF_ONE_KEY, undefined, [1]), ...sample(everyOrder(UPDATES_OF_TWO_KEYS), 60)]));

test('at SERIALIZABLE, atomic updates have the results of snapshot isolation', async (t) => {
  const cases = sample(everyOrder([...UPDATES_OF_ONE_KEY, ...UPDATES_OF_TWO_KEYS], ['kv-shard-snapshot'], [1]), 50);
  for (const [index, run] of simulate(cases.map((it) => it.text)).entries()) {
    await retried(
      () => compare(run, 'SERIALIZABLE'),
      () => false,
      cases[index].text,
    );
  }
  t.diagnostic(`${cases.length} runs`);
});

test('an atomic update that waits for a writer that aborts uses the old value', async () => {
  const script = 'n = 0; T1: w(n = n + 1); T2: w(n = n + 10); order: T1 T2 T1 T2';
  const refusal = 'once the 1st VOTE-REQ from T1 to s1 is in flight: the next local work of s1 fails';
  for (const [protocol, isolation] of [
    ['kv-read-committed', 'READ COMMITTED'],
    ['kv-shard-snapshot', 'REPEATABLE READ'],
    ['kv-shard-snapshot', 'SERIALIZABLE'],
  ]) {
    const [run] = simulate([`protocol: ${protocol}\nparticipants: 1\nscript: ${script}\n${refusal}\n`]);
    await compare(run, isolation);
    assert.deepEqual([run.statements[1][0].waitedFor, run.rows[0].value], [['T1'], 10]);
  }
});

test('the exported SQL of atomic updates has the results that it announces', async (t) => {
  const cases = sample(everyOrder([...UPDATES_OF_ONE_KEY, ...UPDATES_OF_TWO_KEYS]), 30);
  const exports = simulate(cases.map((it) => it.text)).map((run) => run.sql);
  for (const sql of exports) await terminals.follow(sql);
  t.diagnostic(`${exports.length} runs`);
  for (const words of ['SET value = value + 1', 'CASE WHEN value > 0', 'now prints UPDATE 1', 'now fails with']) {
    assert.ok(
      exports.some((sql) => sql.includes(words)),
      words,
    );
  }
});

test('an UPDATE that matches no row allows the write skew that a write with a false condition prevents', async () => {
  const script = 'parent = 1; child = 0; T1: r(parent) r(child) w(child = 1 if parent = 1); T2: w(parent = 0) r(child)';
  const text = (rest) => `protocol: kv-shard-snapshot\nparticipants: 1\nscript: ${script}${rest}\n`;
  const [written, omitted] = simulate([
    text(' w(child = 0 if child = 1); order: T1 T1 T1 T2 T2 T2 T1 T2'),
    text('; order: T1 T1 T1 T2 T2 T1 T2'),
  ]);
  assert.match(written.sql, /could not serialize/);
  await terminals.follow(written.sql);

  const update =
    "-- 0. In T2\nUPDATE coordinator_rows SET value = 0 WHERE key = 'child' AND value = 1;\n-- It prints UPDATE 0.\n\n";
  for (const committer of ['T1', 'T2']) {
    const sql = omitted.sql.replace(new RegExp(`-- \\d+\\. In ${committer}\\nCOMMIT;`), (commit) => update + commit);
    assert.match(sql, /REPEATABLE READ;.*UPDATE 0.*-- It returns child \| 1, parent \| 0\.\n$/s);
    await terminals.follow(sql);
  }
});

test('the comparison fails at a wrong level', async () => {
  const [lostUpdate, readSkew, writeSkew] = simulate(['kv-lost-update', 'kv-read-skew', 'kv-write-skew']);
  await compare(lostUpdate, 'READ COMMITTED');
  await assert.rejects(compare(lostUpdate, 'REPEATABLE READ'), assert.AssertionError);
  await assert.rejects(compare(readSkew, 'REPEATABLE READ'), assert.AssertionError);
  await compare(writeSkew, 'REPEATABLE READ');
  await assert.rejects(compare(writeSkew, 'SERIALIZABLE'), assert.AssertionError);
});

test('the exported SQL has the results that it announces', async (t) => {
  const size = SWEEP ? Math.ceil(SWEEP / 4) : 60;
  const lessons = [...lessonCases(), ...lessonCases(['kv-snapshot'], [1])];
  const cases = [...sample(lessons, size), ...generated(size), ...generated(size, ['kv-snapshot'], 1)];
  const texts = [...LIBRARY, ...cases.map((it) => it.text)];
  const exports = simulate(texts).map((run) => run.sql);
  for (const sql of exports.filter(Boolean))
    await retried(
      () => terminals.follow(sql),
      () => sql.includes('either first'),
      sql,
    );
  t.diagnostic(`${exports.filter(Boolean).length} of ${texts.length} runs are exported`);
  // Only the timestamp service makes a run without faults unfit for PostgreSQL.
  const refused = texts.filter((text, index) => !exports[index] && !text.includes('protocol: kv-snapshot\n'));
  assert.deepEqual(refused, ['kv-uncommitted-read', 'kv-snapshot-reader-waits']);
  for (const words of ['Ctrl+C', 'deadlock detected', 'now fails with', 'now returns']) {
    assert.ok(
      exports.some((sql) => sql?.includes(words)),
      words,
    );
  }
});

test('an export with a wrong result fails', async () => {
  const [{ sql }] = simulate(['kv-for-update']);
  await assert.rejects(terminals.follow(sql.replace('now returns 110', 'now returns 100')), assert.AssertionError);
  await assert.rejects(terminals.follow(sql.replace('balance | 120', 'balance | 110')), assert.AssertionError);
});

/** Runs an order in which no statement waits, and returns whether both transactions commit. */
async function commitsBoth(run, order) {
  const shardsOf = transactionsOf(run.script).map((all) =>
    all.map(({ key }) => run.rows.find((it) => it.key === key).shard),
  );
  await cluster.start(run, 'SERIALIZABLE');
  for (const [turn, client] of order.entries()) {
    const shards = shardsOf[Number(client[1]) - 1];
    const next = shards[order.slice(0, turn).filter((it) => it === client).length];
    const everywhere = (verb) => [...new Set(shards)].map((shard) => ({ verb, client, shard }));
    for (const action of next
      ? [{ verb: 'statement', client, shard: next }]
      : [...everywhere('prepare'), ...everywhere('commit')]) {
      await cluster.act(action);
      if (cluster.hasFailed(client)) return false;
    }
  }
  return true;
}

const sum = (values) => values.reduce((total, it) => total + it);
for (const [name, isAnomalous] of [
  ['kv-write-skew', (rows) => sum(rows) < 0],
  ['kv-read-skew', (rows) => sum(cluster.results[1].map((it) => it.value)) !== sum(rows)],
]) {
  test(`SERIALIZABLE prevents ${name} in one database, but not in two`, async (t) => {
    const counts = [];
    for (const run of simulate([name, `${name}-across-shards`])) {
      const orders = ordersOf(run.script);
      let count = 0;
      for (const order of orders) {
        const hasCommitted = await commitsBoth(run, order);
        const rows = await cluster.finish();
        count += hasCommitted && isAnomalous(rows);
      }
      t.diagnostic(`${count} of ${orders.length} orders`);
      counts.push(count);
    }
    assert.equal(counts[0], 0);
    assert.ok(counts[1] > 0);
  });
}
