"""There is no rollback, but no failure reaches the workflow either."""

from datetime import timedelta

from coordinator_saga.temporal import Saga
from temporalio import activity, workflow

FOREVER = {"start_to_close_timeout": timedelta(seconds=10)}

@activity.defn
async def hold(ref: str) -> None: ...
@activity.defn
async def pay(ref: str) -> None: ...

@workflow.defn
class Flow:
    @workflow.run
    async def run(self, ref: str):
        await workflow.execute_activity(hold, ref, **FOREVER)
        await workflow.execute_activity(pay, ref, **FOREVER)

if __name__ == "__main__":
    Saga(Flow, args=["ref-1"], steps={hold: None, pay: None}, refusals={hold: [], pay: []}, cancellation=False).record()
