"""Derives the failures of an activity from its retry policy and timeouts, as the Temporal server does."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from temporalio.api.failure.v1 import Failure as Proto
from temporalio.exceptions import ApplicationError, RetryState, TimeoutType

from .declaration import Declared, Returns
from .runtime import Failure

MAX_COUNTED_ATTEMPTS = 100


class Policy:
    """The options of one command that schedules an activity."""

    def __init__(self, command: Any, converter: Any) -> None:
        self._command, self._converter = command, converter
        self._retry = command.retry_policy
        self.is_local = hasattr(command, "local_retry_threshold")
        self._deadline = self._seconds("schedule_to_close_timeout")
        self.attempts: int | None = self._retry.maximum_attempts or None
        if self._deadline:
            self.attempts = self._attempts_until_deadline()

    def _seconds(self, option: str) -> float:
        # A local activity has no heartbeat timeout.
        duration = getattr(self._command, option, None)
        return 0 if duration is None else float(duration.ToTimedelta().total_seconds())

    def _first_interval(self) -> float:
        return float(self._retry.initial_interval.ToTimedelta().total_seconds() or 1)

    def _attempts_until_deadline(self) -> int:
        """Returns the number of attempts that can start before the schedule-to-close timeout, if each fails at once."""
        interval = self._first_interval()
        longest = self._retry.maximum_interval.ToTimedelta().total_seconds() or 100 * interval
        attempts, elapsed = 1, interval
        while elapsed < self._deadline and attempts < min(self.attempts or MAX_COUNTED_ATTEMPTS, MAX_COUNTED_ATTEMPTS):
            interval = min(interval * (self._retry.backoff_coefficient or 2), longest)
            attempts, elapsed = attempts + 1, elapsed + interval
        return attempts

    def unexplained(self, declared: Declared) -> list[str]:
        """Returns the types of error that the policy names, and so expects, but that the declaration does not."""
        refused = {self._application(declared, it, "refusal").name for it in declared.refusals}
        listed = dict.fromkeys(self._retry.non_retryable_error_types if declared.errors is None else ())
        return [it for it in listed if it not in refused and not it.startswith("TemporalTimeout:")]

    def failures(self, declared: Declared) -> tuple[Failure, ...]:
        """Returns the failures of an attempt. Unless it is a result, the cause of each is what the workflow sees."""
        named = self.unexplained(declared)
        # Until the user says whether such an error can follow the effect of a step, no defect may depend on that.
        assumed, named = (named, []) if declared.role == "step" else ([], named)
        refusals = [self._application(declared, it, "refusal") for it in (*declared.refusals, *assumed)]
        errors = declared.errors
        if errors is None:
            refused = {it.name for it in refusals}
            errors = tuple(it for it in dict.fromkeys(["Error", *named]) if it not in refused)
        return (*(self._application(declared, it, "error") for it in errors), *self._timeouts(declared), *refusals)

    def _application(self, declared: Declared, cause: object, kind: str) -> Failure:
        if isinstance(cause, Returns) and kind == "refusal":
            return Failure("refusal", "negative", cause=cause)
        if isinstance(cause, str):
            cause = ApplicationError(f"{declared.name} failed", type=cause, non_retryable=kind == "refusal")
        error = declared.exception(cause)
        proto = Proto()
        self._converter.failure_converter.to_failure(error, self._converter.payload_converter, proto)
        info = proto.application_failure_info
        retried = not info.non_retryable and info.type not in self._retry.non_retryable_error_types
        return Failure(info.type or type(error).__name__, kind, retried, proto)

    def _timeouts(self, declared: Declared) -> Iterator[Failure]:
        def timeout(name: str, seen: TimeoutType, retried: bool = False, kind: str = "timeout") -> Failure:
            info: Any = {"timeout_type": seen}
            proto = Proto(message=f"{declared.name} timed out", timeout_failure_info=info)
            return Failure(f"{name}Timeout", kind, retried, proto)

        for name, seen in (("StartToClose", TimeoutType.START_TO_CLOSE), ("Heartbeat", TimeoutType.HEARTBEAT)):
            seconds = self._seconds(f"{seen.name.lower()}_timeout")
            retried = f"TemporalTimeout:{name}" not in self._retry.non_retryable_error_types
            pause = self._first_interval() if retried and self._retry.maximum_attempts != 1 else 0
            # The server reports a schedule-to-close timeout once it has no time for another attempt.
            if seconds and (not self._deadline or seconds + pause < self._deadline):
                yield timeout(name, TimeoutType.SCHEDULE_TO_CLOSE if retried and self._runs_out() else seen, retried)
        if self._deadline:
            yield timeout("ScheduleToClose", TimeoutType.SCHEDULE_TO_CLOSE)
        if 0 < self._seconds("schedule_to_start_timeout") < (self._deadline or float("inf")):
            # The attempt never reached a worker, but an earlier one may have.
            kind = "refusal" if self.attempts == 1 else "timeout"
            yield timeout("ScheduleToStart", TimeoutType.SCHEDULE_TO_START, kind=kind)

    def _runs_out(self) -> bool:
        return bool(self._deadline) and self.attempts != self._retry.maximum_attempts

    def error(self, failure: Failure) -> Any:
        """Returns the exception with which the activity ends, which is usually an `ActivityError`."""
        is_timeout = failure.cause.HasField("timeout_failure_info")
        if self.is_local:
            # The SDK does not wrap the error of a local activity, and gives its timeout the state of a cancellation.
            timeout = self._wrap("Activity task timed out", failure.cause, RetryState.CANCEL_REQUESTED)
            return timeout if is_timeout else failure.cause
        if not failure.retried:
            state = RetryState.TIMEOUT if failure.name.startswith("ScheduleTo") else RetryState.NON_RETRYABLE_FAILURE
        else:
            state = RetryState.TIMEOUT if self._runs_out() else RetryState.MAXIMUM_ATTEMPTS_REACHED
        error = self._wrap("Activity task timed out" if is_timeout else "Activity task failed", failure.cause, state)
        if is_timeout and failure.retried and self.attempts != 1:
            # The cause of a timeout is the failure of the attempt before it.
            error.cause.cause.CopyFrom(failure.cause)
        return error

    def cancellation(self) -> Any:
        cause = Proto()
        cause.canceled_failure_info.SetInParent()
        return self._wrap("Activity cancelled", cause, RetryState.CANCEL_REQUESTED)

    def _wrap(self, message: str, cause: Any, state: RetryState) -> Any:
        name, activity_id = self._command.activity_type, self._command.activity_id
        info: Any = {"activity_type": {"name": name}, "activity_id": activity_id, "retry_state": state}
        return Proto(message=message, cause=cause, activity_failure_info=info)
