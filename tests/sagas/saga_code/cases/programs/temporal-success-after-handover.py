"""After the alert the workflow tells its caller that an unpaid order is paid."""

from datetime import timedelta

from coordinator_saga.temporal import Saga
from temporalio import activity, workflow
from temporalio.common import RetryPolicy
from temporalio.exceptions import ActivityError

FOREVER = {"start_to_close_timeout": timedelta(seconds=10)}
ONCE = {**FOREVER, "retry_policy": RetryPolicy(maximum_attempts=1)}

@activity.defn
async def pay(ref: str) -> None: ...
@activity.defn
async def alert(ref: str) -> None: ...

@workflow.defn
class Flow:
    @workflow.run
    async def run(self, ref: str):
        try:
            await workflow.execute_activity(pay, ref, **ONCE)
        except ActivityError:
            await workflow.execute_activity(alert, ref, **FOREVER)
        return "paid"

if __name__ == "__main__":
    Saga(Flow, args=["ref-1"], steps={pay: None}, handovers=[alert], succeeded=lambda result: result == "paid").record()
