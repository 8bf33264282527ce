const SOURCE = `$_.define([0], cancel); $_.define([1], checkout); async function cancel(order) {
  $_.at(2); await  $_.method(0, stock, "free")(order.id);
}

async function checkout(order) {
  $_.at(6); const total =  $_.method(1, pricing, "total")(order);
  $_.at(7); await  $_.method(2, stock, "hold")(order.id);
  $_.at(8); try {
    $_.at(9); const receipt = await  $_.method(3, payments, "charge")(order.id, total);
    $_.at(10); if ($_.test(receipt.declined, 10)) { $_.take(0); {
      $_.at(11); return false;
    } }
  } catch (error) {$_.caught(error);$_.take(1);
    $_.at(14); await  $_.method(4,  $_.method(5, payments, "refund")(order.id), "catch")(() => ($_.at(14),  $_.method(6, operators, "alert")(order.id)));
    $_.at(15); throw error;
  }
  $_.at(17); await  $_.method(7,  $_.method(8, loyalty, "reward")(order.id), "catch")(() => {});
  $_.at(18); await  $_.method(9,  $_.method(10, mail, "send")(order.id), "catch")(() => {});
  $_.at(19); return true;
}

//{"functions":[{"id":0,"name":"cancel","line":1,"end":3,"parameters":["order"],"wrappers":[],"isHidden":false,"isAsync":true},{"id":1,"name":"checkout","line":5,"end":20,"parameters":["order"],"wrappers":[],"isHidden":false,"isAsync":true}],"sites":[[2,"stock.free","awaited",1,false],[6,"pricing.total","used",2,false],[7,"stock.hold","awaited",3,false],[9,"payments.charge","awaited",4,false],[14,"payments.refund.catch","awaited",5,false],[14,"payments.refund","awaited",6,false],[14,"operators.alert","returned",7,false],[17,"loyalty.reward.catch","awaited",8,false],[17,"loyalty.reward","awaited",9,false],[18,"mail.send.catch","awaited",10,false],[18,"mail.send","awaited",11,false]],"branches":[{"line":11,"owner":10,"givesUp":true},{"line":14,"owner":8,"givesUp":false}],"lines":[2,6,7,8,9,10,11,14,15,17,18,19],"returns":[11,19],"fields":["id","declined"],"loops":[],"decorators":[],"entry":{"id":1,"name":"checkout","line":5,"end":20,"parameters":["order"],"wrappers":[],"isHidden":false,"isAsync":true},"usual":{"payments.charge|→.declined is true":false},"refusals":[{"id":"payments.charge|","line":10,"topic":"payments.charge|→.declined is true","isError":false,"answers":{"payments.charge|→.declined is true":true}}],"excluded":{},"isAsync":true,"calls":{"pricing.total|":{"name":"pricing.total","isAwaited":false,"isForward":true},"stock.hold|":{"name":"stock.hold","isAwaited":true,"isForward":true},"payments.charge|":{"name":"payments.charge","isAwaited":true,"isForward":true},"loyalty.reward|":{"name":"loyalty.reward","isAwaited":true,"isForward":true},"mail.send||11|":{"name":"mail.send","isAwaited":true,"isForward":true},"payments.refund|":{"name":"payments.refund","isAwaited":true,"isForward":false},"operators.alert|":{"name":"operators.alert","isAwaited":true,"isForward":false}},"unset":[],"mixed":[],"isLarge":false}
`;

// Everything that SOURCE does not define is a stand-in, so nothing real is called. Its branches have been
// rewritten so that each is tried both ways: after a change, paste the function into the page again.
//   coordinator saga new javascript --output mine    (then save this file as mine/main.mjs)
//   coordinator saga check --exec -- node mine/main.mjs
import { Pasted } from './coordinator-saga/pasted.mjs';

const saga = new Pasted(SOURCE, {
  function: "checkout",
  steps: {"stock.hold": null, "payments.charge": "payments.refund", "loyalty.reward": null},
  optional: ["loyalty.reward"],
  noEffect: ["mail.send"],
  handovers: ["operators.alert"],
  local: ["pricing.total"],
  failureLines: [11],
  refusalLines: [10],
  intended: {"payments.refund": ["other-amount"]},
  accepted: [{"kind":"no-compensation","reason":"A hold expires","tasks":["stock.hold"]}],
  confirmed: true,
});

await saga.record();
