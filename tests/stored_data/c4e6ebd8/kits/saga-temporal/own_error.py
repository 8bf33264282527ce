"""A workflow that passes on its last step's error. Frozen: do not edit."""

from datetime import timedelta

from coordinator_saga.temporal import Saga
from temporalio import activity, workflow
from temporalio.common import RetryPolicy


@activity.defn
async def charge(order: str) -> None: ...


@workflow.defn
class Checkout:
    @workflow.run
    async def run(self, order: str) -> None:
        once = RetryPolicy(maximum_attempts=1)
        await workflow.execute_activity(charge, order, start_to_close_timeout=timedelta(seconds=10), retry_policy=once)


if __name__ == "__main__":
    Saga(Checkout, args=["order-1"], steps={charge: None}).record()
