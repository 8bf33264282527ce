// A key-value store with strict two-phase locking, wait-die and two-phase commit.

import { Process, serve } from './coordinator.mjs';

/** @typedef {import('./coordinator.mjs').Body} Body */

/** A database without locks. A value is the name of the transaction that wrote it. */
class Storage extends Process {
  static states = { IDLE: 'not involved', ACTIVE: 'undecided, locks', READY: 'in doubt, locks' };

  /** @type {Record<string, string>} */
  values = {};
  /** @type {Map<string, Set<string>>} The keys that each unfinished transaction has written. */
  open = new Map();
  /** @type {Set<string>} Includes those that have finished since. */
  prepared = new Set();

  /** @param {Body[]} log */
  onBoot(log) {
    for (const { type, txn, keys } of log) this.apply(type, txn, keys);
  }

  /**
   * Runs a READ or WRITE and replies OK. A read sees uncommitted writes too.
   * @param {string} txn @param {string} type @param {string} key
   */
  execute(txn, type, key) {
    if (this.prepared.has(txn)) throw new Error(`${txn} has been prepared, so it cannot run another operation`);
    const written = this.open.get(txn) ?? new Set();
    this.open.set(txn, written);
    this.updateState();
    if (type === 'WRITE') {
      written.add(key);
      this.reportWrite(txn, key);
      this.send(txn, 'OK');
    } else {
      const writer = [txn, ...this.open.keys()].find((other) => this.open.get(other)?.has(key));
      const value = writer ?? this.values[key] ?? null;
      this.reportRead(txn, key, value);
      this.send(txn, 'OK', { value });
    }
  }

  /** Saves the writes of an open transaction, so that it survives a crash. @param {string} txn */
  prepare(txn) {
    const keys = this.open.get(txn);
    if (!keys) throw new Error(`${txn} is not open, so it cannot be prepared`);
    if (this.prepared.has(txn)) return;
    this.force('prepare', { txn, keys });
    this.apply('prepare', txn, keys);
  }

  /** Applies COMMIT or ABORT. Only a prepared transaction can commit. @param {string} txn @param {string} decision */
  finish(txn, decision) {
    if (this.prepared.has(txn) && !this.open.has(txn)) return; // a repeated decision
    const outcome = decision === 'COMMIT' && this.prepared.has(txn) ? 'commit' : 'abort';
    if (this.prepared.has(txn)) this.force(outcome, { txn });
    this.reportEnd(txn, outcome);
    this.apply(outcome, txn);
  }

  /** @param {string} record @param {string} txn @param {Set<string>} keys */
  apply(record, txn, keys = new Set()) {
    if (record === 'prepare') {
      this.open.set(txn, keys);
      this.prepared.add(txn);
    } else {
      if (record === 'commit') {
        for (const key of this.open.get(txn) ?? []) this.values[key] = txn;
      }
      this.open.delete(txn);
    }
    this.updateState();
  }

  updateState() {
    if ([...this.prepared].some((txn) => this.open.has(txn))) this.state = 'READY';
    else this.state = this.open.size > 0 ? 'ACTIVE' : 'IDLE';
  }
}

class Shard extends Storage {
  /** @type {Map<string, Record<string, string>>} Each transaction's locks: READ or WRITE, by key. */
  locks = new Map();
  /** @type {Map<string, {type: string, key: string}>} Each transaction's pending request. */
  waiting = new Map();

  /** @param {Body[]} log */
  onBoot(log) {
    super.onBoot(log);
    for (const [txn, keys] of this.open) {
      for (const key of keys) this.lock(txn, 'WRITE', key);
      this.send(txn, 'INQUIRY');
    }
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type, key, first }) {
    if (type === 'COMMIT' || type === 'ABORT') {
      this.finish(src, type);
      this.release(src);
    } else if (!this.open.has(src) && !first) {
      this.send(src, 'NO'); // a crash has lost its earlier operations and their locks
    } else if (type === 'VOTE-REQ') {
      this.prepare(src);
      this.send(src, 'YES');
    } else {
      this.request(src, type, key);
    }
  }

  /** @param {string} txn @param {string} type @param {string} key */
  request(txn, type, key) {
    const holders = [...this.locks]
      .filter(([holder, held]) => holder !== txn && key in held && [held[key], type].includes('WRITE'))
      .map(([holder]) => holder);
    if (holders.length === 0) {
      this.lock(txn, type, key);
      this.execute(txn, type, key);
    } else if (holders.every((holder) => txn < holder)) {
      this.waiting.set(txn, { type, key }); // T1 is the oldest
    } else {
      this.send(txn, 'NO');
    }
  }

  /** @param {string} txn @param {string} type @param {string} key */
  lock(txn, type, key) {
    const held = this.locks.get(txn) ?? {};
    if (held[key] !== 'WRITE') held[key] = type;
    this.locks.set(txn, held);
  }

  /** @param {string} txn */
  release(txn) {
    this.locks.delete(txn);
    this.waiting.delete(txn);
    for (const [waiter, { type, key }] of [...this.waiting]) {
      this.waiting.delete(waiter);
      this.request(waiter, type, key);
    }
  }
}

/** Runs one transaction of the script, then coordinates its commit. */
class Client extends Process {
  static states = {
    UNKNOWN: 'decided abort', // has not started, or crashed before committing
    RUNNING: 'undecided',
    VOTING: 'undecided',
    COMMIT: 'decided commit',
    ABORT: 'decided abort',
  };
  static timers = { reply: 1 };

  /** The number of operations requested so far. */
  sent = 0;
  /** @type {Set<string>} */
  used = new Set();
  /** @type {Set<string>} Shards that have not replied yet. */
  missing = new Set();

  /** @param {Body[]} log */
  onBoot(log) {
    const last = log.at(-1);
    if (last?.type === 'commit') {
      this.state = 'COMMIT';
      this.resend(last.shards, 'COMMIT');
    } else if (last) {
      this.resend(this.shards, 'ABORT');
    }
  }

  onStart() {
    this.force('begin');
    this.state = 'RUNNING';
    this.advance();
  }

  advance() {
    const operations = this.script[this.me];
    if (this.sent < operations.length) {
      const [action, key] = operations[this.sent];
      const shard = this.shards['xyz'.indexOf(key) % this.shards.length];
      this.send(shard, action === 'r' ? 'READ' : 'WRITE', { key, first: !this.used.has(shard) });
      this.sent += 1;
      this.used.add(shard);
      this.missing = new Set([shard]);
    } else {
      this.state = 'VOTING';
      this.missing = new Set(this.used);
      this.send(this.used, 'VOTE-REQ');
    }
    this.arm('reply');
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    if (this.state !== 'RUNNING' && this.state !== 'VOTING') {
      // A late OK means that a request took a lock after the transaction had ended.
      if (type === 'INQUIRY' || type === 'OK') this.send(src, this.state === 'COMMIT' ? 'COMMIT' : 'ABORT');
    } else if (type === 'NO') {
      this.decide('ABORT');
    } else if (type === 'OK' && this.state === 'RUNNING') {
      this.advance();
    } else if (type === 'YES' && this.state === 'VOTING') {
      this.missing.delete(src);
      if (this.missing.size > 0) return;
      this.force('commit', { shards: this.used });
      this.decide('COMMIT');
    }
  }

  onTimeout() {
    this.decide('ABORT');
  }

  awaits() {
    return this.missing;
  }

  /** @param {string} outcome */
  decide(outcome) {
    this.state = outcome;
    this.disarm('reply');
    this.send(this.used, outcome);
    this.sent = 0;
    this.used.clear();
    this.missing.clear();
  }
}

serve([Client, Shard], {
  name: 'Key-value store',
  judge: 'store',
  messages: {
    READ: 'forward',
    WRITE: 'forward',
    OK: 'forward',
    'VOTE-REQ': 'voting',
    YES: 'vote yes',
    NO: 'vote no',
    COMMIT: 'decision',
    ABORT: 'decision',
    INQUIRY: 'recovery',
  },
  records: { begin: 'begin', prepare: 'prepare', commit: 'decision', abort: 'decision' },
});
