"""The result of `approve` is not declared, and False keeps the stock."""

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
async def approve(ref: str) -> bool: ...

@workflow.defn
class Flow:
    @workflow.run
    async def run(self, ref: str):
        try:
            await workflow.execute_activity(hold, ref, **ONCE)
            return await workflow.execute_activity(approve, ref, **ONCE)
        except ActivityError:
            await workflow.execute_activity(free, ref, **FOREVER)
            raise

if __name__ == "__main__":
    Saga(Flow, args=["ref-1"], steps={hold: free}, no_effect=[approve], succeeded=bool).record()
