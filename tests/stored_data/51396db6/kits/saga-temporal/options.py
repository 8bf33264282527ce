"""A workflow that uses every option of the Temporal kit, and is not rolled back when it is rejected. Frozen: do not edit."""

from datetime import timedelta

from coordinator_saga.temporal import Saga
from temporalio import activity, workflow
from temporalio.converter import DataConverter
from temporalio.exceptions import ActivityError
from temporalio.worker import UnsandboxedWorkflowRunner

TIMEOUT = timedelta(seconds=10)


@activity.defn
async def reserve(order: str) -> None: ...


@activity.defn
async def release(order: str) -> None: ...


@workflow.defn
class Approval:
    def __init__(self) -> None:
        self.approved = None

    @workflow.signal
    def decide(self, approved: bool) -> None:
        self.approved = approved

    @workflow.signal
    def remind(self) -> None: ...

    @workflow.run
    async def run(self, order: str) -> bool:
        try:
            await workflow.execute_activity(reserve, order, start_to_close_timeout=TIMEOUT)
        except ActivityError:
            await workflow.execute_activity(release, order, start_to_close_timeout=TIMEOUT)
            raise
        await workflow.wait_condition(lambda: self.approved is not None)
        return self.approved


if __name__ == "__main__":
    Saga(
        Approval,
        args=["order-1"],
        steps={reserve: release},
        refusals={reserve: ["OutOfStock"]},
        succeeded=lambda approved: approved,
        signals=[(Approval.decide, True), ("decide", False)],
        unsent=[Approval.remind],
        cancellation=False,
        workflow_type="Approval",
        workflow_runner=UnsandboxedWorkflowRunner(),
        data_converter=DataConverter.default,
    ).record()
