"""The workflows that `compare_with_server.py` replays. Their timeouts are short, because a server waits for them."""

import asyncio
from contextlib import suppress
from datetime import timedelta

from coordinator_saga.temporal import Saga
from temporalio import workflow
from temporalio.common import RetryPolicy
from temporalio.exceptions import ActivityError, ApplicationError, FailureError

SHORT, LONG = timedelta(seconds=6), timedelta(minutes=5)
STEPS = {"reserve": "release", "charge": "refund"}


def retry(attempts, **options):
    return RetryPolicy(maximum_attempts=attempts, initial_interval=timedelta(milliseconds=100), **options)


def call(name, **options):
    return workflow.execute_activity(name, **{"start_to_close_timeout": LONG, "retry_policy": retry(2), **options})


def report(error):
    """Returns an error that names what the workflow can see of an exception, so that the endings compare it."""
    parts = []
    while error:
        parts += [type(error).__name__, *(getattr(error, it, None) for it in ("type", "retry_state", "activity_type"))]
        error = getattr(error, "cause", None)
    return ApplicationError(" ".join(str(it) for it in parts if it is not None))


async def checkout(run, reserve, charge, undo):
    try:
        await run("reserve", **reserve)
        await run("charge", **charge)
    except FailureError as error:
        try:
            await run("refund", **undo)
            await run("release", **undo)
        except FailureError as second:
            raise report(second) from None
        raise report(error) from None


@workflow.defn
class Retries:
    @workflow.run
    async def run(self):
        reserve = {"start_to_close_timeout": SHORT, "retry_policy": retry(2, non_retryable_error_types=["SoldOut"])}
        charge = {"start_to_close_timeout": timedelta(seconds=9), "heartbeat_timeout": SHORT, "retry_policy": retry(1)}
        await checkout(call, reserve, charge, {"start_to_close_timeout": SHORT})


@workflow.defn
class Deadlines:
    @workflow.run
    async def run(self):
        slow = RetryPolicy(initial_interval=timedelta(seconds=1), backoff_coefficient=20)
        deadline = timedelta(seconds=9)
        reserve = {"start_to_close_timeout": None, "schedule_to_close_timeout": deadline, "retry_policy": slow}
        final = retry(3, non_retryable_error_types=["TemporalTimeout:StartToClose"])
        charge = {"start_to_close_timeout": SHORT, "schedule_to_start_timeout": SHORT, "retry_policy": final}
        await checkout(call, reserve, charge, {"start_to_close_timeout": SHORT, "retry_policy": None})


@workflow.defn
class Local:
    @workflow.run
    async def run(self):
        options = {"start_to_close_timeout": timedelta(seconds=3), "retry_policy": retry(2)}
        await checkout(workflow.execute_local_activity, options, options, options)


@workflow.defn
class Approval:
    def __init__(self):
        self.answer = None

    @workflow.signal
    def decide(self, answer: str):
        self.answer = answer

    @workflow.run
    async def run(self):
        try:
            await call("reserve")
            await workflow.wait_condition(lambda: self.answer, timeout=12)
            if self.answer != "yes":
                raise ApplicationError("rejected")
            await call("charge")
        except (TimeoutError, FailureError, asyncio.CancelledError) as error:
            with suppress(ActivityError):
                await asyncio.shield(call("release"))
            raise report(error) from None


@workflow.defn
class Concurrent:
    @workflow.run
    async def run(self):
        try:
            await asyncio.gather(call("reserve"), call("charge"))
        except (ActivityError, asyncio.CancelledError) as error:
            await asyncio.gather(call("refund"), call("release"), return_exceptions=True)
            raise report(error) from None


@workflow.defn
class Careless:
    @workflow.run
    async def run(self):
        try:
            await asyncio.wait_for(call("reserve"), 12)
        except (TimeoutError, ActivityError):
            await call("release")
            await workflow.wait_condition(lambda: False)
        try:
            await call("charge")
        except ActivityError as error:
            await call("refund")
            raise ValueError("not a failure of Temporal") from error


# These workflows wait between events, so a short timeout of an activity would race with the replay.
WITHOUT_TIMEOUTS = (Approval, Concurrent, Careless)
ACTIVITIES = [*STEPS, *STEPS.values()]
RESULTS = dict.fromkeys(ACTIVITIES)
DECLINED = {"charge": ["Declined"]}
ANSWERS = [("decide", "yes"), ("decide", "no")]
SAGAS = [
    Saga(Retries, steps=STEPS, results=RESULTS, refusals=DECLINED),
    Saga(Deadlines, steps=STEPS, results=RESULTS, refusals=DECLINED),
    Saga(Local, steps=STEPS, results=RESULTS, refusals=DECLINED),
    Saga(Approval, steps=STEPS, results=RESULTS, refusals=DECLINED, signals=ANSWERS, cancellation=True),
    Saga(Concurrent, steps=STEPS, results=RESULTS, cancellation=True),
    Saga(Careless, steps=STEPS, results=RESULTS, refusals=DECLINED, cancellation=True),
]
