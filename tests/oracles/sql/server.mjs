// A temporary PostgreSQL server that listens only on a Unix socket in a private folder.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';

import pg from 'pg';

/** Waits for its standard input to close, so it also cleans up after a test that was killed. */
const CLEAN_UP = 'read _; pg_ctl stop --mode=immediate; rm -rf "$PGHOST"';

/** PostgreSQL refuses to run as root. */
function unprivilegedUser() {
  if (process.getuid() !== 0) return {};
  const id = (flag) => Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' }));
  return { uid: id('-u'), gid: id('-g') };
}

export class Server {
  #options;
  #cleaner;
  #connections = [];

  /** `programs` is the folder that contains initdb, pg_ctl and psql. */
  constructor(programs) {
    const user = unprivilegedUser();
    // TMPDIR may be too long for a socket path, or unreadable for the server's user.
    const folder = mkdtempSync('/tmp/coordinator-sql-');
    if (user.uid) chownSync(folder, user.uid, user.gid);
    // Inherit no variables: the user's PGHOSTADDR or PGSERVICE would select another server.
    const env = {
      PATH: `${programs}:/usr/bin:/bin`,
      HOME: folder,
      LC_ALL: 'C',
      PGHOST: folder,
      PGDATA: join(folder, 'data'),
      PGUSER: 'postgres',
    };
    this.#options = { ...user, env, cwd: folder };
    this.#cleaner = spawn('sh', ['-c', CLEAN_UP], {
      ...this.#options,
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
  }

  get socketFolder() {
    return this.#options.cwd;
  }

  #run(program, args, input) {
    return execFileSync(program, args, { ...this.#options, input, encoding: 'utf8', timeout: 120_000 });
  }

  start() {
    this.#run('initdb', ['--username=postgres', '--auth=trust', '--encoding=UTF8', '--no-sync']);
    const settings = [
      'listen_addresses=',
      `unix_socket_directories=${this.#options.cwd}`,
      'max_prepared_transactions=10',
      'statement_timeout=30s',
      // Only the server crashes in these tests, so the operating system's cache survives.
      'fsync=off',
    ];
    this.#run('pg_ctl', ['start', '--log=log', '-o', settings.map((it) => `-c ${it}`).join(' ')]);
  }

  /** Stops the server without a checkpoint, so that it recovers from its write-ahead log. */
  crashAndRestart() {
    this.#run('pg_ctl', ['restart', '--mode=immediate', '--log=log']);
  }

  /** Runs one psql session and returns its output and errors in order. */
  psql(sql, database = 'lesson') {
    return this.#run('sh', ['-c', 'exec psql --no-psqlrc "$0" 2>&1', database], sql);
  }

  /** Starts a psql session that reads its standard input, and prints unaligned rows and errors in order. */
  spawnPsql(database) {
    return spawn('sh', ['-c', 'exec psql --no-psqlrc --no-align --tuples-only "$0" 2>&1', database], this.#options);
  }

  /** Opens a connection, which is closed when the server stops. */
  async connect(database) {
    const connection = new pg.Client({ host: this.#options.cwd, port: 5432, user: 'postgres', database, ssl: false });
    await connection.connect();
    this.#connections.push(connection);
    return connection;
  }

  /** Removes the previous page's prepared transactions and databases, and creates an empty database. */
  reset() {
    const admin = (sql) => this.#run('psql', ['-XAtq', '--set=ON_ERROR_STOP=1', 'postgres'], sql);
    admin(
      admin(String.raw`SELECT format(E'\\connect %I\nROLLBACK PREPARED %L;', database, gid) FROM pg_prepared_xacts`),
    );
    admin(
      admin(
        `SELECT format('DROP DATABASE %I;', datname) FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'`,
      ),
    );
    admin('CREATE DATABASE lesson');
  }

  async stop() {
    await Promise.all(this.#connections.map((it) => it.end()));
    this.#cleaner.stdin.end();
    await once(this.#cleaner, 'exit');
  }
}
