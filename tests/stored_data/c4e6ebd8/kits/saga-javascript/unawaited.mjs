const SOURCE = `$_.define([0], checkout); async function checkout(order) {
  $_.at(2); await  $_.method(0, stock, "reserve")(order.id);
  $_.at(3);  $_.method(1, payments, "charge")(order.id);
}

//{"functions":[{"id":0,"name":"checkout","line":1,"end":4,"parameters":["order"],"wrappers":[],"isHidden":false,"isAsync":true}],"sites":[[2,"stock.reserve","awaited",1,false,false],[3,"payments.charge","dropped",2,false,false]],"branches":[],"lines":[2,3],"returns":[],"fields":["id"],"loops":[],"decorators":[],"separatesCommits":true,"separatesSelects":true,"entry":{"id":0,"name":"checkout","line":1,"end":4,"parameters":["order"],"wrappers":[],"isHidden":false,"isAsync":true},"usual":{},"excluded":{},"twins":{"3":3},"isAsync":true,"refusals":[],"calls":{"stock.reserve|":{"name":"stock.reserve","isAwaited":true,"isUnread":false,"isForward":true,"isIdempotent":false},"payments.charge|":{"name":"payments.charge","isAwaited":false,"isUnread":false,"isForward":true,"isIdempotent":false}},"unset":[],"mixed":[],"isLarge":false}
`;

// Everything that SOURCE does not define is a stand-in, so nothing real is called. Its branches have been
// rewritten so that each is tried both ways: after a change, paste the function into the page again.
//   coordinator saga new javascript --output mine    (then save this file as mine/main.mjs)
//   coordinator saga check --exec -- node mine/main.mjs
import { Pasted } from './coordinator-saga/pasted.mjs';

const saga = new Pasted(SOURCE, {
  function: "checkout",
  steps: {"stock.reserve": null, "payments.charge": null},
  confirmed: true,
});

await saga.record();
