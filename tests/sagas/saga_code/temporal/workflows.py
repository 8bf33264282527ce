"""Small workflows that each show one behaviour of the kit. A comment marks each line that a test expects."""

import asyncio
import itertools
import random
from dataclasses import dataclass
from datetime import timedelta

from temporalio import activity, workflow
from temporalio.common import RetryPolicy

ONCE = {"start_to_close_timeout": timedelta(seconds=5), "retry_policy": RetryPolicy(maximum_attempts=1)}
NUMBERS = itertools.count()


@dataclass
class Receipt:
    id: str
    items: list[int]


@activity.defn
async def charge(order: str) -> Receipt:
    raise AssertionError("the kit must not run an activity")


@workflow.defn
class Options:
    @workflow.run
    async def run(self, seconds: dict, policy: dict):
        timeouts = {f"{name}_timeout": timedelta(seconds=it) for name, it in seconds.items()}
        await workflow.execute_activity(charge, "order", retry_policy=RetryPolicy(**policy), **timeouts)


@workflow.defn
class Cases:
    @workflow.run
    async def run(self, case: str):
        receipt = await workflow.execute_activity(charge, "order", **ONCE)
        if case == "undeclared":
            await workflow.execute_activity("ship", **ONCE)  # undeclared
        elif case == "child":
            await workflow.execute_child_workflow("Child")  # child
        elif case == "continue":
            workflow.continue_as_new(case)  # continue
        elif case == "wait":
            wait = workflow.ActivityCancellationType.WAIT_CANCELLATION_COMPLETED
            handle = workflow.start_activity(charge, "other", cancellation_type=wait, **ONCE)  # wait
            await asyncio.wait_for(handle, 1)
        elif case == "loop":
            any(False for _ in itertools.count())  # loop
        elif case == "timers":
            while True:
                await asyncio.sleep(1)  # timers
        elif case == "raise":
            raise ValueError(case)  # raise
        elif case == "random":
            random.random()  # random
        elif case == "late":
            try:
                await workflow.execute_activity(charge, "other", **ONCE)  # late
            except Exception:
                return None
        elif case == "local":
            await workflow.execute_local_activity(charge, "other", **ONCE)
        elif case == "stuck":
            await workflow.wait_condition(lambda: False)  # stuck
        return receipt


@workflow.defn
class Counting:
    @workflow.run
    async def run(self):
        await workflow.execute_activity(charge, str(next(NUMBERS)), **ONCE)


@workflow.defn
class Handlers:
    is_approved = False

    @workflow.signal
    def approve(self, answer: bool):
        self.is_approved = answer

    @workflow.update
    def change(self):
        pass

    @workflow.run
    async def run(self, timeout=60):
        await workflow.wait_condition(lambda: self.is_approved, timeout=timeout)
        await workflow.execute_activity(charge, "order", **ONCE)
