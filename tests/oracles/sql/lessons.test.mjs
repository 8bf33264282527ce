// Runs the SQL examples of every Learn page against PostgreSQL: `cargo xtask test sql`.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { after, before, test } from 'node:test';

import { checkExamples, examplesOf } from './examples.mjs';
import { Server } from './server.mjs';

const COURSE = new URL('../../../learn/course/', import.meta.url);
const pages = readdirSync(COURSE, { recursive: true })
  .filter((path) => /\/.*\.md$/.test(path))
  .sort()
  .map((path) => ({ path, text: readFileSync(new URL(path, COURSE), 'utf8') }))
  .filter(({ text }) => text.startsWith('+++') && text.includes('```sql'));

let server;
before(() => {
  assert.ok(process.env.POSTGRES_BIN, 'run `cargo xtask test sql`, or set POSTGRES_BIN to the folder of initdb');
  server = new Server(process.env.POSTGRES_BIN);
  server.start();
});
after(() => server?.stop());

const check = (...parts) => checkExamples(server, examplesOf(parts.join('\n')));
const fence = (language, body) => ['```' + language, body, '```\n'].join('\n');

for (const { path, text } of pages) test(`learn/course/${path}`, () => check(text));

/** Returns a task's number. Other pages come after the tasks. */
const place = ({ path, text }) =>
  path.startsWith('tasks/') ? Number(text.match(/^number = (\d+)/m)[1]) : Number.MAX_SAFE_INTEGER;
const inOrder = pages.toSorted((a, b) => place(a) - place(b));

// Readers may take the lessons in any order. Between them, the two orders put each page after every other.
for (const [name, order] of [
  ['in order', inOrder],
  ['in reverse order', inOrder.toReversed()],
]) {
  test(`the pages run ${name} in one database, and leave no prepared transaction`, () => {
    checkExamples(
      server,
      order.flatMap(({ path, text }) => examplesOf(text, path)),
    );
    assert.match(server.psql('SELECT gid FROM pg_prepared_xacts;'), /\(0 rows\)/);
  });
}

test('no two prepared transactions have the same name, because all databases of a server share these names', () => {
  const statements = pages.flatMap(({ text }) => text.match(/^PREPARE TRANSACTION '.*'/gm) ?? []);
  assert.notEqual(statements.length, 0);
  assert.deepEqual(statements, [...new Set(statements)]);
});

test('the lessons contain SQL examples', () => assert.notEqual(pages.length, 0));

test('an error passes only if the page shows it', () => {
  assert.throws(() => check(fence('sql', 'SELECT 1/0;')), /line 1:\nERROR/);
  check(fence('sql', 'SELECT 1/0;'), fence('text', 'ERROR:  division by zero'));
});

test('wrong output fails', () => {
  assert.throws(() => check(fence('sql', 'BEGIN;'), fence('text', 'COMMIT')), /line 1:\nBEGIN/);
});

test('an indented example is rejected instead of skipped', () => {
  assert.throws(() => examplesOf('> ```sql\n> SELECT 1;\n> ```'), /column 1/);
});

test('a restart is a crash: it empties unlogged tables', () => {
  check(
    fence('sql', 'CREATE UNLOGGED TABLE t AS SELECT 1;'),
    fence('sql', '-- Restart the server.\nDELETE FROM t;'),
    fence('text', 'DELETE 0'),
  );
});

test('a check does not see the tables or prepared transactions of the previous one', () => {
  const page = fence('sql', "CREATE TABLE t (); BEGIN; PREPARE TRANSACTION 'a';");
  check(page);
  check(page);
});
