// A saga with every kind of branch. A comment such as `//: true false` lists the untried sides of its line.

const BODY = String.raw`const log = [];
const attempt = (action) => { try { return action(); } catch { return 'threw'; } };
const demand = (value) => { if (!value) throw new Error('no'); };
if (order.gift) return;
const early = order.region ?? 'eu';
const paid = await charge(order);
const { ok, yes, none } = paid;
if (ok) log.push(1);
if (yes) log.push(2); //: false
if (none) log.push(3); else log.push(4); //: true
if (none) { if (ok) log.push(5); } //: true
if (ok) log.push(6); else if (yes) log.push(7); //: false
if (yes && //: false
  ok) log.push(8);
if (!(ok ||
  none)) log.push(9); //: true
log.push(ok ? 10 : 11);
log.push(yes ? 12 : Promise.reject()); //: false
log.push(none ? 13 : 14, yes ? 15 : 16); //: false true
log.push(ok && 17, ok || 18);
log.push(yes && 19); //: false
log.push(none && 20); //: true
log.push(none || 21); //: true
log.push(paid.note ?? 22);
log.push(yes ?? 23); //: true
log.push(none ?? 24); //: false
log.push(paid.note?.length, paid.note?.toUpperCase().length, paid.note?.[0]);
log.push(paid?.ok); //: false
log.push(none?.a.b); //: true
log.push(paid.check?.(), paid.check?.(...[1]), paid.check?.((1, 2)).length);
log.push(log.at?.(0)); //: false
log.push(paid.missing?.(ok ? 1 : 2)); //: true
let note = paid.note; note ??= 'none'; log.push(note);
let flag = yes; flag ||= 25; //: true
flag &&= 26; log.push(flag); //: false
attempt(() => { demand(ok); if (yes) log.push(27); }); //: false
attempt(() => { if (demand(ok) === undefined) log.push(28); }); //: false
const cached = paid.note ?? await 29; if (yes) log.push(cached); //: false
switch (ok) { case true: log.push(30); break; default: log.push(31); }
switch (ok) { //: false
  case true:
  case false: log.push(32);
  case 'never': log.push(33); //: true
}
switch (yes) {
  default: log.push(34); //: true
  case true: log.push(35);
}
for (const item of paid.items) log.push(item);
for (const item of []) log.push(item); //: true
rows: for (const key in { a: 1 }) for (const item of [1, 2]) { log.push(key, item); continue rows; }
if (ok) for (const item of [36]) log.push(item); else log.push(37);
for await (const item of [38]) log.push(item);
for (let n = 0; n < 3 && yes; n++) break;
while (none) log.push(39); //: true
while (true) break;
do log.push(40); while (none); //: true
console.assert(yes || none, none ? 1 : 2);
try { demand(ok); } catch { log.push(41); } finally { log.push(42); }
try { demand(yes); }
catch ({ message = yes ? 1 : 2 }) { console.info(message); } //: handler
await Promise.resolve(ok).then(demand).catch(() => log.push(43));
await Promise.resolve()
  .catch(console.error); //: handler
await Promise.resolve().then(() => 1, () => 2); //: handler
try { await notify(); } catch { try { await alert(); } catch { log.push(44); } }
await notify().catch(() => alert()).catch(() => log.push(45));
log.push('if (a) ? b : c', /[?&|]{2}/.source, ${'`${ok ? 46 : 47} ?? ${`?.`}`'}, (function(){return!ok&&48})());
class Rule { limit = yes ? 49 : 50; static of() { return new Rule(); } } log.push(Rule.of().limit); //: false
log.push(...(function* () { if (yield 51) yield 52; })()); //: true
const now = () => Date.now(); //: clock
void new Date(); now(); //: clock
void new Date(0); crypto.randomUUID();
void Math.random(); //: random
crypto.getRandomValues(new Uint32Array(1)); //: random
crypto.getRandomValues(new Uint8Array(16));
return JSON.stringify([early, log]);`;

const RESULTS = `{ ok: true, yes: true, note: 'a', items: [1], check() { return this.note; } }, { ok: false, yes: true, items: [] }`;

export const SAGA = `async function pay(order) { ${BODY} }
const year = new Date().getFullYear(); //: clock
const key = crypto.randomUUID();
import { Saga, oneOf } from './coordinator-saga.mjs';
async function charge() {}
async function notify() {}
async function alert() {}
async function report() {}
await new Saga(async function checkout(order) { await report(await pay(order)); }, {
  args: [{}],
  calls: { charge, notify, alert, report },
  steps: { charge: null },
  noEffect: ['notify', 'report'],
  handovers: ['alert'],
  results: { charge: oneOf(${RESULTS}), notify: (it) => it ?? 1, alert: undefined, report: undefined },
  succeeded: (result) => result?.ok ?? true,
}).record();`;

/** With these bounds, no run makes an alert fail. */
export const BOUNDS = { stepFailures: 1, compensationFailures: 0 };

/** The untried sides, as `LINE SIDE`. */
export const UNTRIED = SAGA.split('\n').flatMap((text, index) =>
  (text.split('//: ')[1]?.split(' ') ?? []).map((side) => `${index + 1} ${side}`),
);

/** Returns what `pay` returns for each result when it runs without the kit. */
export function logs() {
  const pay = new Function('charge', 'notify', 'order', `return (async () => { ${BODY} })()`);
  const results = new Function(`return [${RESULTS}]`)();
  return Promise.all(
    results.map((result) =>
      pay(
        () => result,
        async () => {},
        {},
      ),
    ),
  );
}
