"""`except ActivityError` misses the error of a local activity, so the advice must name another class."""

from datetime import timedelta

from coordinator_saga.temporal import Saga
from temporalio import activity, workflow
from temporalio.common import RetryPolicy
from temporalio.exceptions import ActivityError

FOREVER = {"start_to_close_timeout": timedelta(seconds=10)}
ONCE = {**FOREVER, "retry_policy": RetryPolicy(maximum_attempts=1)}

@activity.defn
async def hold(ref: str) -> None: ...
@activity.defn
async def free(ref: str) -> None: ...
@activity.defn
async def pay(ref: str) -> None: ...
@activity.defn
async def repay(ref: str) -> None: ...

@workflow.defn
class Flow:
    @workflow.run
    async def run(self, ref: str):
        await workflow.execute_activity(hold, ref, **FOREVER)
        try:
            await workflow.execute_local_activity(pay, ref, **ONCE)
        except ActivityError:
            await workflow.execute_activity(repay, ref, **FOREVER)
            await workflow.execute_activity(free, ref, **FOREVER)
            raise

if __name__ == "__main__":
    Saga(Flow, args=["ref-1"], steps={hold: free, pay: repay}).record()
