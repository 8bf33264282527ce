"""The first attempt can time out and take effect after the second was declined, and nothing refunds it."""

from datetime import timedelta

from coordinator_saga.temporal import Saga
from temporalio import activity, workflow
from temporalio.exceptions import ActivityError

FOREVER = {"start_to_close_timeout": timedelta(seconds=10)}

@activity.defn
async def pay(ref: str) -> None: ...

@workflow.defn
class Flow:
    @workflow.run
    async def run(self, ref: str):
        try:
            await workflow.execute_activity(pay, ref, **FOREVER)
        except ActivityError:
            return False
        return True

if __name__ == "__main__":
    Saga(Flow, args=["ref-1"], steps={pay: None}, refusals={pay: ["Declined"]}, succeeded=bool).record()
