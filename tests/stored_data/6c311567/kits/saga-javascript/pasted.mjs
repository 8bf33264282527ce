const SOURCE = `$_.define([0], checkout); async function checkout(order) {
  $_.at(2); try {
    $_.at(3); await  $_.method(0, payments, "charge")(order.id);
  } catch (error) {$_.caught(error);$_.take(0);
    $_.at(5); await  $_.method(1,  $_.method(2, Promise, "all")([ $_.method(3, payments, "refund")(order.id)]), "catch")((($_handler) => typeof $_handler === 'function' ? (...$_args) => { $_.take(1); return $_handler(...$_args); } : $_handler)(() => ($_.at(5),  $_.method(4, operators, "alert")(order.id))));
    $_.at(6); throw error;
  }
}

//{"functions":[{"id":0,"name":"checkout","line":1,"end":8,"parameters":["order"],"wrappers":[],"isHidden":false,"isAsync":true}],"sites":[[3,"payments.charge","awaited",1,false,false],[5,"Promise.all.catch","awaited",2,false,false],[5,"Promise.all","awaited",3,false,false],[5,"payments.refund","used",4,false,false],[5,"operators.alert","returned",5,false,false]],"branches":[{"line":5,"owner":2,"givesUp":false,"guarded":3},{"line":5,"owner":5,"givesUp":false,"guarded":5}],"lines":[2,3,5,6],"returns":[],"fields":["id"],"loops":[],"decorators":[],"separatesCommits":true,"separatesSelects":true,"entry":{"id":0,"name":"checkout","line":1,"end":8,"parameters":["order"],"wrappers":[],"isHidden":false,"isAsync":true},"usual":{},"excluded":{},"twins":{"3":3},"isAsync":true,"refusals":[],"calls":{"payments.charge|":{"name":"payments.charge","isAwaited":true,"isUnread":false,"isForward":true,"isIdempotent":false},"payments.refund|":{"name":"payments.refund","isAwaited":true,"isUnread":false,"isForward":false,"isIdempotent":false},"operators.alert|":{"name":"operators.alert","isAwaited":true,"isUnread":false,"isForward":false,"isIdempotent":false}},"unset":[],"mixed":[],"isLarge":false}
`;

// Everything that SOURCE does not define is a stand-in, so nothing real is called. Its branches have been
// rewritten so that each is tried both ways: after a change, paste the function into the page again.
//   coordinator saga new javascript --output mine    (then save this file as mine/main.mjs)
//   coordinator saga check --exec -- node mine/main.mjs
import { Pasted } from './coordinator-saga/pasted.mjs';

const saga = new Pasted(SOURCE, {
  function: "checkout",
  steps: {"payments.charge": "payments.refund"},
  handovers: ["operators.alert"],
  confirmed: true,
});

await saga.record();
