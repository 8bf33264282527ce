// Follows an exported SQL text as a user would, with one psql process for each session, and checks its comments.
import assert from 'node:assert/strict';

import { settle } from './cluster.mjs';

const DONE = 'end of output\n';

class Terminal {
  output = '';
  isBusy = false;
  #process;
  #resolve;

  static async open(server, database) {
    const terminal = new Terminal();
    terminal.#process = server.spawnPsql(database);
    terminal.#process.stdout.setEncoding('utf8').on('data', (text) => terminal.#receive(text));
    terminal.pid = Number(await terminal.type('SELECT pg_backend_pid();'));
    await terminal.type("SET deadlock_timeout = '20ms';");
    return terminal;
  }

  #receive(text) {
    this.output += text;
    if (!this.output.endsWith(DONE)) return;
    [this.output, this.isBusy] = [this.output.slice(0, -DONE.length).trim(), false];
    this.#resolve(this.output);
  }

  type(text) {
    [this.output, this.isBusy] = ['', true];
    this.done = new Promise((resolve) => (this.#resolve = resolve));
    this.#process.stdin.write(`${text}\n\\echo ${DONE}`);
    return this.done;
  }

  close() {
    this.#process.stdin.end();
  }
}

/** Returns the comment that describes psql's output for a statement. */
function described(output) {
  const error = output.match(/ERROR: .*/);
  const last = output.split('\n').at(-1);
  if (error) return `fails with ${error[0]}`;
  return last.startsWith('UPDATE') ? `prints ${last}.` : `returns ${last}.`;
}

export class Terminals {
  #server;
  #monitor;
  #open = new Map();

  constructor(server, monitor) {
    [this.#server, this.#monitor] = [server, monitor];
  }

  async #terminal(name, database = 'postgres') {
    if (!this.#open.has(name)) this.#open.set(name, await Terminal.open(this.#server, database));
    return this.#open.get(name);
  }

  /** Throws unless every step has exactly the results that its comments announce. */
  async follow(sql) {
    const sessions = new Map();
    const own = await this.#terminal('set-up');
    try {
      await own.type('\\connect postgres');
      for (const block of sql.trim().split('\n\n').slice(1)) {
        const step = block.match(/^-- \d+\. In (.*)/);
        if (step) {
          await this.#step(sessions, step[1], block);
        } else if (block.startsWith('-- Open')) {
          for (const [, name, database] of block.matchAll(/-- {3}(.*): psql(?: (\w+))?/g)) {
            sessions.set(name, await this.#terminal(name, database));
          }
        } else {
          const output = await own.type(block);
          assert.doesNotMatch(output, /error|invalid/i);
          const rows = output
            .split('\n')
            .filter((it) => it.includes('|'))
            .map((it) => it.replace('|', ' | '));
          if (!block.startsWith('-- Set up'))
            assert.equal(block.split('\n').at(-1), `-- It returns ${rows.join(', ')}.`);
        }
      }
      if (!sql.includes('deadlock detected')) assert.ok([...sessions.values()].every((it) => !it.isBusy));
    } finally {
      for (const terminal of sessions.values()) {
        if (terminal.isBusy) await this.#interrupt(terminal);
        await terminal.type('ROLLBACK;');
      }
    }
  }

  /** Sends the request that psql sends on Ctrl+C. Without a terminal, the signal itself would also end psql. */
  async #interrupt(terminal) {
    await this.#monitor.query('SELECT pg_cancel_backend($1)', [terminal.pid]);
    await terminal.done;
  }

  async #step(sessions, name, block) {
    const terminal = sessions.get(name);
    const waited = [...sessions].filter(([other, it]) => it.isBusy && other !== name);
    const busy = () => [...sessions.values()].filter((it) => it.isBusy);
    if (block.includes('Ctrl+C')) {
      await this.#interrupt(terminal);
    } else {
      assert.ok(!terminal.isBusy, `${name} still waits at\n${block}`);
      terminal.type(block);
    }
    if (block.includes('deadlock detected')) {
      const all = busy();
      await Promise.race(all.map((it) => it.done));
      await settle(this.#monitor, () => busy().map((it) => it.pid));
      // A third waiter can take the victim's lock, and close another cycle.
      return assert.ok(all.some((it) => it.output.includes('ERROR:  deadlock detected')));
    }
    await settle(this.#monitor, () => busy().map((it) => it.pid));
    const results = waited
      .filter(([, it]) => !it.isBusy)
      .map(([other, it]) => `-- The statement in ${other} now ${described(it.output)}`);
    if (terminal.isBusy) results.push('-- It waits');
    else if (!/^(COMMIT|ROLLBACK);/m.test(block)) results.push(`-- It ${described(terminal.output)}`);
    else assert.ok(block.includes(`\n${terminal.output};`), terminal.output);
    const announced = block.match(/^-- (It waits|It .*|The statement .*)/gm) ?? [];
    assert.deepEqual(results.sort(), announced.sort(), `got ${JSON.stringify(results)} at\n${block}`);
  }

  close() {
    for (const terminal of this.#open.values()) terminal.close();
  }
}
