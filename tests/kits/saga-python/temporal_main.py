"""A Temporal workflow that rolls back an order. Check it with `coordinator saga check --exec -- python3 main.py`."""

import asyncio
from datetime import timedelta
from typing import Any

from coordinator_saga.temporal import Saga
from temporalio import activity, workflow
from temporalio.common import RetryPolicy
from temporalio.exceptions import ActivityError


# The check never runs an activity, so these can be the real ones.
@activity.defn
async def reserve(order_id: str) -> None:
    """Reserves the stock."""


@activity.defn
async def release(order_id: str) -> None:
    """Releases the stock, if it is reserved."""


@activity.defn
async def charge(order_id: str) -> None:
    """Charges the card, or raises a non-retryable ApplicationError of the type Declined."""


@activity.defn
async def refund(order_id: str) -> None:
    """Refunds the charge, if there is one."""


TIMEOUT = timedelta(seconds=10)
RETRY = RetryPolicy(maximum_attempts=3)


@workflow.defn
class Checkout:
    @workflow.run
    async def run(self, order_id: str) -> None:
        compensations: list[Any] = []
        try:
            # A step that times out may still take effect, so its compensation is registered first.
            compensations.append(release)
            await workflow.execute_activity(reserve, order_id, start_to_close_timeout=TIMEOUT, retry_policy=RETRY)
            compensations.append(refund)
            await workflow.execute_activity(charge, order_id, start_to_close_timeout=TIMEOUT, retry_policy=RETRY)
        except (ActivityError, asyncio.CancelledError):
            rollback = asyncio.create_task(self.roll_back(compensations, order_id))
            try:
                await asyncio.shield(rollback)
            except asyncio.CancelledError:
                # The shield keeps the rollback running, but the workflow must also wait for it.
                await rollback
            raise

    async def roll_back(self, compensations: list[Any], order_id: str) -> None:
        for compensation in reversed(compensations):
            # Without a retry policy, Temporal retries until the activity succeeds.
            await workflow.execute_activity(compensation, order_id, start_to_close_timeout=TIMEOUT)


order = Saga(
    Checkout,
    args=["order-1"],
    steps={reserve: release, charge: refund},
    refusals={charge: ["Declined"]},
    cancellation=True,
)

if __name__ == "__main__":
    order.record()
