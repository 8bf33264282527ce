"""Ten sequential steps as a Temporal workflow, for `cargo xtask bench sagas`."""

from datetime import timedelta

from coordinator_saga.temporal import Saga
from temporalio import workflow
from temporalio.common import RetryPolicy
from temporalio.exceptions import ActivityError

STEPS = {f"step_{number}": f"undo_{number}" for number in range(1, 11)}
TIMEOUT = timedelta(seconds=30)
RETRY = RetryPolicy(maximum_attempts=3)


@workflow.defn
class Checkout:
    @workflow.run
    async def run(self, order: str) -> None:
        compensations = []
        try:
            for step, compensation in STEPS.items():
                compensations.append(compensation)
                await workflow.execute_activity(step, order, start_to_close_timeout=TIMEOUT, retry_policy=RETRY)
        except ActivityError:
            for compensation in reversed(compensations):
                await workflow.execute_activity(compensation, order, start_to_close_timeout=TIMEOUT)
            raise


if __name__ == "__main__":
    results = dict.fromkeys([*STEPS, *STEPS.values()])
    Saga(Checkout, args=["order-1"], steps=STEPS, results=results, cancellation=False).record()
