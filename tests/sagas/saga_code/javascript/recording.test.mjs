// Tests the recordings of the JavaScript kit, without the importer.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { follow, program, record } from './harness.mjs';

const reasons = ({ problems, nodes }) => [
  ...problems,
  ...nodes.map(({ end }) => end).filter((end) => end?.kind === 'unsupported'),
];

for (const prefix of ['async', '']) {
  test(`try, catch and finally are followed in ${prefix ? 'an async' : 'a synchronous'} function`, () => {
    const body =
      'try {\nawait reserve(order);\nawait charge(order);\n} catch (error) { await release(order); throw error; } finally { await alert(); }';
    const recording = record(program(prefix ? body : body.replaceAll('await ', ''), { prefix }));
    assert.deepEqual([recording.file, recording.line, reasons(recording)], ['main.mjs', 1, []]);
    assert.deepEqual(
      follow(recording).started.map(({ line }) => line),
      [3, 4, 5],
    );
    const [clean, escaped] = [follow(recording, 'charge'), follow(recording, 'charge', 'release')];
    assert.deepEqual([clean.names, clean.end.kind, clean.end.line], ['reserve charge release alert', 'failed', 4]);
    assert.notEqual(clean.end.label, escaped.end.label);
  });
}

test('the other branch of a failed Promise.all keeps running', () => {
  const recording = record(program('await Promise.all([reserve(order).then(() => alert()), charge(order)]);'));
  assert.equal(follow(recording, 'charge').names, 'reserve charge alert');
});

test('a failure goes unnoticed with allSettled, forEach or a forgotten await', () => {
  for (const body of [
    'await Promise.allSettled([charge(order)]);',
    '[1].forEach(async () => { await charge(order); });',
    'charge(order);',
  ]) {
    assert.equal(follow(record(program(body)), 'charge').end.kind, 'succeeded');
  }
});

test('an unhandled rejection and process.exit end the run without a rollback', () => {
  const early =
    'const [a, b] = [reserve(order), charge(order)];\ntry { await a; await b; } catch { await release(order); }';
  const exit =
    'try { await reserve(order); await charge(order).catch(() => process.exit(1)); } catch { await release(order); }';
  for (const body of [early, exit]) {
    const { names, end } = follow(record(program(body)), 'charge');
    assert.deepEqual([names, end.kind], ['reserve charge', 'failed']);
  }
});

test('a timer can overtake a call, even after an earlier timer was left running', () => {
  const after =
    "import { setTimeout as sleep } from 'node:timers/promises';\nconst limit = (call) => Promise.race([call, sleep(60000).then(() => { throw new Error('slow'); })]);";
  const { nodes, calls } = record(
    program('await limit(reserve(order));\nawait limit(charge(order)).catch(() => refund(order));', { after }),
  );
  const reactions = nodes.flatMap(({ edges = [] }) =>
    edges.filter(({ call, to }) => !calls[call].name && to !== 'skip').map(({ to }) => nodes[to]),
  );
  assert.ok(reactions.some(({ starts }) => starts.some((id) => calls[id].name === 'refund')));
});

test('an aborted signal abandons a call, and keeps a compensation from starting', () => {
  const recording = record(
    program(
      'const signal = AbortSignal.timeout(10);\nawait charge(order, { signal }).catch(() => refund(order, { signal }));',
    ),
  );
  assert.equal(follow(recording, 'timer').names, 'charge');
  assert.equal(follow(recording, 'charge').names, 'charge refund');
});

test('only a retry loop without a limit is recorded as one', () => {
  const isUnlimited = (condition, prefix = 'async') => {
    const attempt = prefix
      ? 'try { return await charge(order); } catch { await new Promise((wake) => setTimeout(wake, 1000)); }'
      : 'try { return charge(order); } catch {}';
    const recording = record(
      program(`const start = Date.now();\nfor (let n = 0; ${condition}; n++) ${attempt}`, { prefix }),
    );
    assert.deepEqual(reasons(recording), []);
    return recording.nodes.some(({ edges }) => edges?.some(({ to }) => to === 'retry'));
  };
  assert.deepEqual(
    [isUnlimited('true'), isUnlimited('true', ''), isUnlimited('n < 50'), isUnlimited('Date.now() < start + 60000')],
    [true, true, false, false],
  );
});

test('results and refusals reach the function', () => {
  const options =
    "results: { charge: oneOf('paid', 'held') }, refusals: { charge: [returns('no'), RangeError] }, errors: { charge: [] }, succeeded: (it) => it === 'paid'";
  const { nodes, calls } = record(program('return charge(order);', { options }));
  assert.deepEqual(
    calls[0].failures.map(({ kind }) => kind),
    ['negative', 'refusal'],
  );
  assert.deepEqual(
    nodes[0].edges.map(({ to }) => nodes[to].end.detail),
    [undefined, 'returned "held"', 'returned "no"', 'threw RangeError: charge failed'],
  );
});

test('imported functions, CommonJS exports and methods are replaced, and open handles do not keep the process', () => {
  const real = "{ process.getBuiltinModule('fs').writeSync(1, 'A real step ran'); }";
  const files = {
    'stock.mjs': `const client = (path) => async () => ${real};\nexport const [reserve, release] = [client('a'), client('b')];`,
    'bank.cjs': `exports.charge = async function () ${real};`,
    'flow.mjs':
      "import { reserve } from './stock.mjs';\nimport { charge } from './bank.cjs';\nexport async function checkout(mail) { await reserve(); await charge(); await mail.send(); }",
  };
  const main = (
    declaration,
  ) => `import { Saga } from './defaults.mjs'; import * as stock from './stock.mjs'; import { charge } from './bank.cjs';
    import { checkout } from './flow.mjs';
    class Mail { async send() ${real} }
    const mail = new Mail();
    const send = mail.send.bind(mail);
    setInterval(() => {}, 1000);
    await new Saga(${declaration}).record();`;
  const recording = record(
    main(
      "checkout, { args: [mail], calls: { stock, charge, mail }, steps: { 'stock.reserve': 'stock.release', charge: null }, noEffect: ['mail.send'] }",
    ),
    files,
  );
  assert.deepEqual([recording.file, follow(recording).names], ['flow.mjs', 'stock.reserve charge mail.send']);
  const aliased = record(main("async () => { await send(); }, { calls: { mail }, steps: { 'mail.send': null } }"));
  assert.match(aliased.problems[0].message, /was not replaced/);
});

for (const [name, body, message] of [
  ['too many concurrent calls', 'await Promise.all([1, 2, 3, 4, 5].map((item) => reserve(item)));', /more than 4/],
  ['real I/O', "await process.getBuiltinModule('fs').promises.stat('.');", /real I\/O/],
  [
    'an argument that changes',
    'await charge(globalThis.key = (globalThis.key ?? 0) + 1);',
    /arguments of `charge` differ/,
  ],
  [
    'state that outlives a run',
    'globalThis.runs = (globalThis.runs ?? 0) + 1; await (runs > 2 ? charge() : reserve());',
    /behaves differently/,
  ],
  ['an endless loop with calls', 'for (;;) try { await charge(order); } catch {}', /3000 calls/],
]) {
  test(`${name} is reported with its line`, () => {
    const [reason] = reasons(record(program(body)));
    assert.match(reason.message, message);
    assert.equal(reason.line, 2);
  });
}

test('an endless loop of microtasks is reported with a line of its function', () => {
  const [reason] = reasons(
    record(program('await spin();', { after: 'async function spin() { for (;;) await null; }' })),
  );
  assert.match(reason.message, /endless loop/);
  assert.equal(reason.line, 10);
});

test('a function that remembers its first run is reported', () => {
  assert.match(
    record(program('if (!globalThis.isPaid) await charge(order);\nglobalThis.isPaid = true;')).problems[0].message,
    /other calls when it is run again/,
  );
});

test('equal handovers may overlap, but equal requests of a step may not', () => {
  const recording = record(program('await Promise.all([alert(), alert()]);\nawait Promise.all([charge(), charge()]);'));
  const { started, end } = follow(recording);
  assert.deepEqual([started.map(({ instance }) => instance), end.kind, end.line], [[1, 2, 1], 'unsupported', 3]);
});

test('a fallback or a further request may fail after the failure that reaches it, but no other call may', () => {
  const namesOf = (body, options = '') => {
    const recording = record(program(`try { await reserve(1); } catch {\n${body}\n}`, { options }));
    return follow(recording, 'reserve', body.includes('charge') ? 'charge' : 'reserve').names;
  };
  assert.equal(namesOf('await charge(1).catch(() => alert());'), 'reserve charge alert');
  assert.equal(namesOf('await reserve(2).catch(() => alert());'), 'reserve reserve alert');

  // The run without faults that calls `charge` comes after the first failure in a depth-first search.
  const body = 'if (await alert()) return charge(1);\nawait reserve(1).catch(() => charge(1)).catch(() => refund(1));';
  const options = "handovers: [], noEffect: ['alert'], results: { alert: oneOf(false, true) }";
  assert.equal(follow(record(program(body, { options })), 'reserve', 'charge').names, 'alert reserve charge');
});

test('a promise that never settles is stuck', () => {
  assert.equal(
    follow(record(program('await new Promise((resolve) => charge(order).then(resolve, () => {}));')), 'charge').end
      .kind,
    'stuck',
  );
});

test('a wrong declaration is an error with its line', () => {
  for (const [options, message] of [
    ['step: {}', /`step` is not an option/],
    ["steps: { charge: 'refnd' }", /`refnd` is not a function/],
    ['steps: { charge: refund }', /write 'refund' in quotes/],
    ["noEffect: ['charge']", /declared twice/],
    ["refusals: { charge: ['Declined'] }", /is not an error/],
    ['results: { ship: 1 }', /`ship` has no role/],
    ['calls: { alert, charge: charge.bind(null) }, steps: { charge: null }', /cannot be replaced/],
  ]) {
    const { error } = record(program('', { options, kit: 'coordinator-saga' }));
    assert.match(error.message, message);
    assert.deepEqual([error.file, error.line], ['main.mjs', 11]);
  }
});
