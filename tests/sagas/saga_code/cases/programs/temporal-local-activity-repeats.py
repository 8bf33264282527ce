"""A crash of the worker repeats a local activity that has one attempt, so `pay` must be idempotent."""

from datetime import timedelta

from coordinator_saga.temporal import Saga
from temporalio import activity, workflow
from temporalio.common import RetryPolicy

FOREVER = {"start_to_close_timeout": timedelta(seconds=10)}
ONCE = {**FOREVER, "retry_policy": RetryPolicy(maximum_attempts=1)}

@activity.defn
async def pay(ref: str) -> None: ...
@activity.defn
async def repay(ref: str) -> None: ...

@workflow.defn
class Flow:
    @workflow.run
    async def run(self, ref: str):
        try:
            await workflow.execute_local_activity(pay, ref, **ONCE)
        except Exception:
            await workflow.execute_activity(repay, ref, **FOREVER)
            raise

if __name__ == "__main__":
    Saga(Flow, args=["ref-1"], steps={pay: repay}, cancellation=False).record()
