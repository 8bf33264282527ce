const SOURCE = `$_.define([0], checkout); async function checkout(order) {
  $_.at(2); await  $_.method(0, db, "one")('SELECT total FROM orders WHERE id = $1', order.id);
  $_.at(3); try {
    $_.at(4); await  $_.method(1, payments, "charge")(order.id);
  } catch (error) {$_.caught(error);$_.take(0);
    $_.at(6); await  $_.method(2,  $_.method(3, payments, "refund")(order.id), "catch")(() => ($_.at(6),  $_.method(4, operators, "alert")(order.id)));
    $_.at(7); throw error;
  } finally {
    $_.at(9, true); await  $_.method(5,  $_.method(6, spool, "close")(), "catch")(() => {});
  }
}

//{"functions":[{"id":0,"name":"checkout","line":1,"end":11,"parameters":["order"],"wrappers":[],"isHidden":false,"isAsync":true}],"sites":[[2,"db.one","awaited",1,false,false],[4,"payments.charge","awaited",2,false,false],[6,"payments.refund.catch","awaited",3,false,false],[6,"payments.refund","awaited",4,false,false],[6,"operators.alert","returned",5,false,false],[9,"spool.close.catch","awaited",6,false,true],[9,"spool.close","awaited",7,false,true]],"branches":[{"line":6,"owner":3,"givesUp":false,"guarded":4}],"lines":[2,3,4,6,7,9],"returns":[],"fields":["id"],"loops":[],"decorators":[],"separatesCommits":true,"separatesSelects":true,"entry":{"id":0,"name":"checkout","line":1,"end":11,"parameters":["order"],"wrappers":[],"isHidden":false,"isAsync":true},"usual":{},"excluded":{},"twins":{"4":4},"isAsync":true,"refusals":[],"calls":{"db.one||select":{"name":"db.one","isAwaited":true,"isUnread":false,"isForward":true,"isIdempotent":false},"payments.charge|":{"name":"payments.charge","isAwaited":true,"isUnread":false,"isForward":true,"isIdempotent":false},"spool.close|":{"name":"spool.close","isAwaited":true,"isUnread":false,"isForward":true,"isIdempotent":false},"payments.refund|":{"name":"payments.refund","isAwaited":true,"isUnread":false,"isForward":false,"isIdempotent":false},"operators.alert|":{"name":"operators.alert","isAwaited":true,"isUnread":false,"isForward":false,"isIdempotent":false}},"unset":[],"mixed":[],"isLarge":false}
`;

// Everything that SOURCE does not define is a stand-in, so nothing real is called. Its branches have been
// rewritten so that each is tried both ways: after a change, paste the function into the page again.
//   coordinator saga new javascript --output mine    (then save this file as mine/main.mjs)
//   coordinator saga check --exec -- node mine/main.mjs
import { Pasted } from './coordinator-saga/pasted.mjs';

const saga = new Pasted(SOURCE, {
  function: "checkout",
  steps: {"payments.charge": "payments.refund"},
  noEffect: ["db.one", "spool.close"],
  handovers: ["operators.alert"],
  confirmed: true,
});

await saga.record();
