// Runs a script on PostgreSQL, with one database for each shard and prepared transactions. Every value, wait and error
// comes from the server.
import assert from 'node:assert/strict';

import { transactionsOf } from './cases.mjs';

const SHARDS = ['s1', 's2'];
const CLIENTS = ['T1', 'T2', 'T3'];
const SERIALIZATION_FAILURE = '40001';
const CANCELLED = '57014';

/** A prepared transaction has no process, so it is found by the transaction id that its waiter wants. */
const WAITS = `SELECT pid, pg_blocking_pids(pid) AS pids, gid
  FROM pg_locks LEFT JOIN pg_prepared_xacts ON transaction = transactionid
  WHERE NOT granted AND cardinality(pg_blocking_pids(pid)) > 0 ORDER BY pid`;

/** Waits until every session has its result or is blocked, and returns the rows of WAITS. */
export async function settle(monitor, busyPids) {
  for (let before; busyPids().length > 0;) {
    const { rows } = await monitor.query({ name: 'waits', text: WAITS });
    const seen = busyPids().every((pid) => rows.some((row) => row.pid === pid)) && JSON.stringify(rows);
    // A blocker that was waking up during one query shows a change in the next.
    if (seen && seen === before) return rows;
    before = seen;
  }
  return [];
}

export class Cluster {
  #monitor;
  #shards = {};
  #sessions = [];
  #isolation;
  #transactions;
  #rows;

  static async open(server) {
    const cluster = new Cluster();
    cluster.#monitor = await server.connect('postgres');
    for (const shard of SHARDS) {
      await cluster.#monitor.query(`CREATE DATABASE ${shard}`);
      cluster.#shards[shard] = await server.connect(shard);
      await cluster.#shards[shard].query('CREATE TABLE rows (key text PRIMARY KEY, value int)');
      for (const client of CLIENTS) {
        const connection = await server.connect(shard);
        // The model's timeout chooses a deadlock's victim, so that the rest of the run can be compared.
        await connection.query("SET deadlock_timeout = '1h'");
        cluster.#sessions.push({ client, shard, connection, pid: connection.processID, gid: `${client} ${shard}` });
      }
    }
    return cluster;
  }

  /** Resets the rows, and forgets the previous run. */
  async start({ script, rows }, isolation) {
    for (const { key, shard, initial } of rows) {
      const upsert = 'INSERT INTO rows VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = $2';
      await this.#shards[shard].query(upsert, [key, initial]);
    }
    for (const session of this.#sessions) session.state = 'absent';
    [this.#isolation, this.#rows] = [isolation, rows];
    this.#transactions = transactionsOf(script).map((statements) => ({ statements, sent: 0, seen: {} }));
    this.results = this.#transactions.map((it) =>
      it.statements.map(() => ({ value: null, failed: false, waitedFor: [], action: null })),
    );
    Object.assign(this, { action: -1, deadlock: false, queued: false });
  }

  /** Carries out the next action of a schedule, and waits for its consequences. */
  async act({ verb, client, shard }) {
    this.action += 1;
    const session = this.#sessions.find((it) => it.client === client && it.shard === shard);
    if (session.state === 'ended' || session.state === 'failed') return;
    assert.ok(!session.pending || verb === 'rollback', `${session.gid} still waits`);
    if (verb === 'statement') await this.#send(session);
    else if (verb === 'rollback') await this.#rollBack(session);
    else if (verb === 'prepare') await this.#run(session, `PREPARE TRANSACTION '${session.gid}'`, 'prepared');
    else await this.#run(session, `COMMIT PREPARED '${session.gid}'`, 'ended');
    await this.#observeWaits();
  }

  hasFailed(client) {
    return this.#sessions.some((it) => it.client === client && it.state === 'failed');
  }

  /** Rolls back whatever is open, and returns the committed value of each row. */
  async finish() {
    const waitingFirst = this.#sessions.toSorted((a, b) => Number(!a.pending) - Number(!b.pending));
    for (const session of waitingFirst) await this.#rollBack(session);
    const values = [];
    for (const { key, shard } of this.#rows) {
      values.push((await this.#shards[shard].query('SELECT value FROM rows WHERE key = $1', [key])).rows[0].value);
    }
    return values;
  }

  /** Returns the result of a query, or its error code once the session has rolled back. */
  async #run(session, sql, state) {
    try {
      const result = await session.connection.query(sql);
      session.state = state;
      return result;
    } catch (error) {
      if (error.code !== SERIALIZATION_FAILURE && !error.message.includes('user request')) throw error;
      await session.connection.query('ROLLBACK');
      session.state = 'failed';
      return { code: error.code };
    }
  }

  async #send(session) {
    const index = CLIENTS.indexOf(session.client);
    const transaction = this.#transactions[index];
    const result = this.results[index][transaction.sent];
    const { writes, key, forUpdate = '', sum, condition = 'true' } = transaction.statements[transaction.sent++];
    if (session.state === 'absent') await this.#run(session, `BEGIN ISOLATION LEVEL ${this.#isolation}`, 'open');
    // An atomic update has not seen its key, so the server takes the value from the row.
    const operand = (name) => `(${transaction.seen[name] ?? (name === key ? 'value' : 'NULL')})`;
    const formula = `CASE WHEN ${condition} THEN ${sum} ELSE ${key} END`.replace(/\b(?!true\b)[a-z]\w*/g, operand);
    const sql = writes
      ? `UPDATE rows SET value = ${formula} WHERE key = '${key}' RETURNING value`
      : `SELECT value FROM rows WHERE key = '${key}'${forUpdate}`;
    Object.assign(session, { key, result });
    session.pending = this.#run(session, sql, 'open').then(({ rows, code }) => {
      session.pending = undefined;
      if (code === CANCELLED) return;
      Object.assign(result, { value: rows?.[0].value ?? null, failed: code !== undefined, action: this.action });
      transaction.seen[key] = result.value;
    });
  }

  async #rollBack(session) {
    if (session.pending) {
      const { pending } = session;
      await this.#monitor.query('SELECT pg_cancel_backend($1)', [session.pid]);
      await pending;
    }
    if (session.state === 'open') await this.#run(session, 'ROLLBACK', 'ended');
    if (session.state === 'prepared') await this.#run(session, `ROLLBACK PREPARED '${session.gid}'`, 'ended');
    if (session.state === 'absent') session.state = 'ended';
  }

  async #observeWaits() {
    const waiting = () => this.#sessions.filter((it) => it.pending);
    const rows = await settle(this.#monitor, () => waiting().map((it) => it.pid));
    const holder = (session) => {
      const { pids, gid } = rows.find((row) => row.pid === session.pid);
      const blocker = this.#sessions.find((it) => (gid ? it.gid === gid : it.pid === pids[0]));
      // A second waiter queues behind the first, which waits for the holder.
      const isQueued = blocker.pending !== undefined && blocker.key === session.key;
      return isQueued ? holder(blocker) : blocker.client;
    };
    const waitsFor = Object.fromEntries(waiting().map((it) => [it.client, holder(it)]));
    for (const { client, key, result } of waiting()) {
      result.waitedFor = [...new Set([...result.waitedFor, waitsFor[client]])].sort();
      // A chain of as many waits as there are clients must repeat one.
      this.deadlock ||= CLIENTS.reduce((it) => waitsFor[it], client) !== undefined;
      this.queued ||= waiting().some((it) => it.client !== client && it.key === key);
    }
  }
}
