"""A workflow that uses what 0.1.5 added to the Temporal kit, and that no failure reaches. Frozen: do not edit."""

from datetime import timedelta

from coordinator_saga.temporal import Saga, finding, lookup, where
from temporalio import activity, workflow
from temporalio.worker import UnsandboxedWorkflowRunner

TIMEOUT = timedelta(seconds=10)


@activity.defn
async def post(path: str) -> None: ...


@activity.defn
async def find_charge(path: str) -> bool: ...


@workflow.defn
class Payment:
    @workflow.run
    async def run(self, order: str) -> None:
        await workflow.execute_activity(post, f"/charges/{order}", start_to_close_timeout=TIMEOUT)
        await workflow.execute_activity(find_charge, f"/charges/{order}", start_to_close_timeout=TIMEOUT)


if __name__ == "__main__":
    charge = where(post, lambda path: path.startswith("/charges"), name="charge")
    Saga(
        Payment,
        args=["order-1"],
        steps={charge: None},
        no_effect=[find_charge],
        results={find_charge: lookup(charge, found=True, missing=False)},
        infallible=True,
        accepted=[finding("no-compensation", "charge", reason="This matches no defect")],
        workflow_runner=UnsandboxedWorkflowRunner(),
    ).record()
