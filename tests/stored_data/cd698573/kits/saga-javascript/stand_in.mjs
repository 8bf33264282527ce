const SOURCE = `$_.define([0], refund); $_.define([1], checkout); async function refund(id) { return $_.name("refund")(id);

 }

async function checkout(order) {
  $_.at(6); try {
    $_.at(7); await  $_.method(0, payments, "charge")(order.id);
  } catch (error) {$_.caught(error);$_.take(0);
    $_.at(9); await  $_.callee(1, refund)(order.id);
    $_.at(10); throw error;
  }
}

//{"functions":[{"id":0,"name":"refund","line":1,"end":3,"parameters":["id"],"wrappers":[],"isHidden":true,"isAsync":true},{"id":1,"name":"checkout","line":5,"end":12,"parameters":["order"],"wrappers":[],"isHidden":false,"isAsync":true}],"sites":[[7,"payments.charge","awaited",1,false,false],[9,"refund","awaited",2,false,false]],"branches":[{"line":9,"owner":6,"givesUp":false,"guarded":7}],"lines":[6,7,9,10],"returns":[],"fields":["id"],"loops":[],"decorators":[],"separatesCommits":true,"separatesSelects":true,"entry":{"id":1,"name":"checkout","line":5,"end":12,"parameters":["order"],"wrappers":[],"isHidden":false,"isAsync":true},"usual":{},"excluded":{},"twins":{"7":7},"isAsync":true,"refusals":[],"calls":{"payments.charge|":{"name":"payments.charge","isAwaited":true,"isUnread":false,"isForward":true,"isIdempotent":false},"refund|":{"name":"refund","isAwaited":true,"isUnread":false,"isForward":false,"isIdempotent":false}},"unset":[],"mixed":[],"isLarge":false}
`;
import { Pasted } from './coordinator-saga/pasted.mjs';
await new Pasted(SOURCE, {"steps":{"payments.charge":"refund"},"local":[],"handovers":[],"noEffect":[],"failureLines":[],"refusalLines":[],"confirmed":true,"function":"checkout"}).record();
