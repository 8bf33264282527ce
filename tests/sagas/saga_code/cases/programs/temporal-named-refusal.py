from datetime import timedelta

from coordinator_saga import new_id
from coordinator_saga.temporal import Saga
from temporalio import activity, workflow
from temporalio.common import RetryPolicy
from temporalio.exceptions import ActivityError, ApplicationError


@activity.defn
async def withdraw(key: str) -> str: ...

@activity.defn
async def deposit(key: str) -> str: ...

@activity.defn
async def refund(key: str) -> str: ...

def call(target, key, policy=None):
    return workflow.execute_activity(target, key, start_to_close_timeout=timedelta(seconds=10), retry_policy=policy)

@workflow.defn
class Flow:
    @workflow.run
    async def run(self, key: str):
        final = ["InvalidAccountError", "InsufficientFundsError"]
        policy = RetryPolicy(maximum_interval=timedelta(seconds=5), non_retryable_error_types=final)
        taken = await call(withdraw, key, policy)
        try:
            given = await call(deposit, key, policy)
            return f"Transfer complete: {taken}, {given}"
        except ActivityError:
            try:
                await call(refund, key, policy)
                return "Deposit failed, and the money was returned"
            except ActivityError:
                raise ApplicationError("A person must step in", type="RefundFailedError", non_retryable=True) from None

saga = Saga(Flow, args=["key-1"], steps={withdraw: refund, deposit: None},
            results=dict.fromkeys([withdraw, deposit, refund], new_id))

if __name__ == "__main__":
    saga.record()
