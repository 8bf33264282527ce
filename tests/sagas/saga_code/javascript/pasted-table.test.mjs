// The failure table of pasted JavaScript, and the facts of the survey that keep harmless calls out of it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check, programOf, surveyed } from './pasting.mjs';

const SELECT = `async function sell(showId, buyer) {
  const show = await db.one('SELECT price FROM shows WHERE id = $1', [showId]);
  await payments.charge(buyer.id, show.price);
  await tickets.create(showId, buyer.id);
  return await tickets.findByBuyer(buyer.id);
}`;

const CLEAN_UP = `async function attach(file) {
  try {
    await bucket.upload(file.id);
    await records.insert(file.id);
  } catch (error) {
    await bucket.remove(file.id);
    throw error;
  } finally {
    await fs.unlink(file.path).catch(() => {});
  }
}`;

const SPREAD = `async function translate(user, text) {
  await quota.debit(user.id);
  const job = await translator.submit(text);
  await history.insert({ user: user.id, problem: job.error });
  return { ...job, stored: true };
}`;

const RETURNED = `async function addTeam(name) {
  const { data: group, error } = await api.groups.create({ name });
  if (error) return false;
  const { error: problem } = await api.teams.insert({ id: group.id });
  if (problem) {
    await api.groups.delete(group.id);
    return false;
  }
  return true;
}`;

const pasted = (body) => `async function checkout(order) {\n${body}\n}`;
const contextsOf = async (source) => Object.fromEntries((await surveyed(source)).calls.map(({ name, context }) => [name, context]));
const reviewOf = async (source, steps) => JSON.parse(check(programOf(await surveyed(source), steps), ['--json']).output).machines[0];

test('a SELECT is recognised under any name, unless it may write', async () => {
  assert.equal((await contextsOf(SELECT))['db.one'], 'select');
  for (const [request, context] of [
    ["('select a from b where c in (1, 2)')", 'select'],
    ["('SELECT take_seat(id) FROM shows')", undefined],
    ["('SELECT a INTO b FROM c')", undefined],
    ["('SELECT a FROM b; DELETE FROM b')", undefined],
    ["(['SELECT a FROM b', 'DELETE FROM b'])", undefined],
    ['`SELECT a FROM b WHERE c = ${order.id} AND take(a)`', undefined],
  ]) {
    assert.deepEqual(await contextsOf(pasted(`await db.many${request};`)), { 'db.many': context }, request);
  }
});

test('a write keeps its name beside a SELECT of the same method', async () => {
  const source = pasted("await db.one('SELECT a FROM b');\nawait db.one('INSERT INTO b VALUES (1)');");
  assert.deepEqual(await contextsOf(source), { 'db.one SELECT': 'select', 'db.one': undefined });
});

test('a call counts as being in `finally` only if all of its uses are', async () => {
  assert.equal((await contextsOf(CLEAN_UP))['fs.unlink'], 'finally');
  const source = pasted('try { await fs.unlink(order.old); } finally { await fs.unlink(order.path); await file.close(); }');
  assert.deepEqual(await contextsOf(source), { 'fs.unlink': undefined, 'file.close': 'finally' });
});

test('a payment without a ticket precedes a failed final read', async () => {
  const { table } = await reviewOf(SELECT, { 'payments.charge': null, 'tickets.create': null });
  assert.equal(table.rows[0].title, 'tickets.create throws or times out');
});

test('a spread result is a failure only if the code has found an error in it', async () => {
  const { table } = await reviewOf(SPREAD, { 'quota.debit': null, 'translator.submit': null, 'history.insert': null });
  assert.equal(table.rows[0].cells[0].kind, 'left-behind');
  const { endings } = await surveyed(pasted('const job = await submit(order);\nif (job.error) return { ...job };\nreturn { ...job, stored: true };'));
  assert.deepEqual(endings, [{ line: 3, failed: true }, { line: 4, failed: false }]);
});

test('an error that is thrown is told from one that is returned', async () => {
  const { table } = await reviewOf(RETURNED, { 'api.groups.create': 'api.groups.delete', 'api.teams.insert': null });
  assert.match(table.rows[0].title, /^api\.teams\.insert throws/);
});

test('the advice for a dropped promise is to await it', async () => {
  for (const [call, isDropped] of [['charge(order.id);', true], ['order.items.forEach((item) => charge(item));', true], ['await charge(order.id).catch(() => {});', false]]) {
    const { table, defects } = await reviewOf(pasted(`await reserve(order.id);\n${call}`), { reserve: null, charge: null });
    assert.equal(table.rows[0].advice.startsWith('Add `await` before charge'), isDropped, call);
    assert.equal(defects.some(({ fix }) => fix.startsWith('Add `await`')), isDropped, call);
  }
});

test('rows that differ only in the length of a loop are merged', async () => {
  const source = pasted('for (const item of order.items) await reserve(item.id);\nawait charge(order.id);\nawait ship(order.id);');
  const { table } = await reviewOf(source, { reserve: null, charge: null, ship: null });
  const [row, ...others] = table.rows.filter(({ failures }) => failures.some((failure) => failure.endsWith('ship throws')));
  assert.deepEqual([row.failures.length, others], [6, []]);
  assert.ok(table.rows.some(({ title, harm }) => title.includes('reserve[2] throws') && harm === 'harmful'));
});

test('a request has its path, without the host or the query', async () => {
  const { calls } = await surveyed(pasted("await axios.post(`${API}/v1/orders/${order.id}/pay`);\nawait axios.post('https://example.com/ship?key=1');"));
  assert.deepEqual(calls.map(({ name, path }) => [name, path]), [['axios.post #1', '/v1/orders/*/pay'], ['axios.post #2', '/ship']]);
});

test('a function that only logs is named, because its stand-in is taken to work', async () => {
  const helpers = "async function restore(id) { console.warn('cannot restore'); }\nconst factory = () => async (id) => { await audit.add(id); };";
  const body = 'try { await links.remove(order.id); await links.add(order.id); } catch (error) { await restore(order.id); throw error; }';
  const found = await surveyed(`${helpers}\n${pasted(body)}`, 'checkout');
  const { output } = check(programOf(found, { 'links.remove': 'restore', 'links.add': null }), ['--json']);
  assert.deepEqual(JSON.parse(output).machines[0].table.replaced, ['restore']);
});
