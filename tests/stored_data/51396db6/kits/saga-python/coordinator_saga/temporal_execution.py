"""Plays the server for one execution: turns the workflow's commands into reactions, and inputs into jobs."""

from __future__ import annotations

import inspect
import os
from collections.abc import Sequence
from contextlib import suppress
from types import FrameType
from typing import TYPE_CHECKING, Any, NamedTuple

from temporalio import activity
from temporalio.workflow import ActivityCancellationType

from . import lines
from .declaration import Declared
from .explorer import Explorer
from .placeholder import Placeholder
from .runtime import Call, Ending, Input, Reaction, Respond, Signal, failed, unsupported
from .temporal_failures import Policy
from .temporal_instance import Instance, Worker
from .temporal_samples import sample
from .watchdog import Stop, Watchdog

if TYPE_CHECKING:
    from .temporal import Saga

MAX_ACTIVATIONS = 100
"""The limit for one reaction. Each round of cancelled activities needs an activation."""

_SDK = os.path.dirname(activity.__file__) + os.sep
_HARMLESS = {"set_patch_marker", "upsert_workflow_search_attributes", "modify_workflow_properties"}
_UNSUPPORTED = {
    "start_child_workflow_execution": "child workflows are not supported; check the child on its own",
    "continue_as_new_workflow_execution": "continue-as-new is not supported; choose arguments that need only one run",
}


class _Timer(NamedTuple):
    """`epoch` counts the inputs before the timer's start that can take any length of time."""

    seq: int
    deadline: float
    epoch: int


class _Watchdog(Watchdog):
    """Does not trace the SDK, which would make a recording several times slower."""

    def _on_call(self, frame: FrameType, event: str, argument: object) -> Any:
        return None if frame.f_code.co_filename.startswith(_SDK) else super()._on_call(frame, event, argument)


class Execution:
    def __init__(
        self,
        saga: Saga,
        worker: Worker,
        explorer: Explorer,
        declared: dict[str, Declared],
        signals: dict[Signal, tuple[str, Sequence[object]]],
        cancels_late: bool = False,
    ) -> None:
        """With `cancels_late`, a cancellation arrives in the same workflow task as the results that it interrupts."""
        self._cancels_late, self._is_cancelling = cancels_late, False
        self._saga, self._worker, self._explorer = saga, worker, explorer
        self._declared, self._signals = declared, signals
        self._instance = Instance(worker)
        self._activities: dict[int, Call] = {}
        self._timers: dict[int, Call] = {}
        self._epoch = 0
        self._watchdog = _Watchdog(worker.definition.run_fn.__code__, self._on_stall)
        self._stall: Ending | None = None

    def _on_stall(self, message: str) -> None:
        line = lines.of_call(self._worker.file, lines.on_stack(self._worker.file)) or self._instance.waiting_line()
        self._explorer.give_up(line, message)
        self._stall = unsupported(line, message)

    def run(self, respond: Respond) -> None:
        try:
            event = respond(self._react(self._instance.start(self._saga.args)))
            while event:
                event = respond(self._react(self._job(event)))
        finally:
            self._watchdog.stop()
            with suppress(Stop), self._watchdog.watching():
                self._instance.close()
        if self._instance.has_read_time:
            self._explorer.notes.add("The workflow's clock advances only when a timer fires")

    def _react(self, job: dict[str, Any]) -> Reaction:
        reaction = Reaction(signals=list(self._signals), cancellable=self._saga.cancellation)
        jobs = [job]
        for _ in range(MAX_ACTIVATIONS):
            self._watchdog.restart()
            with suppress(Stop), self._watchdog.watching():
                completion = self._instance.activate(jobs)
            if self._stall:
                return Reaction(end=self._stall)
            jobs = []
            if completion.HasField("failed"):
                # The server discards the commands of a failed task, and runs it again.
                failure = completion.failed.failure
                error = failure.application_failure_info.type or "Exception"
                line = self._instance.failure_line(failure)
                return Reaction(end={"kind": "task-failure", "error": error, "line": line})
            commands = completion.successful.commands
            for command, stack in zip(commands, self._instance.stacks + [[]] * len(commands)):
                # A task of `gather` has no frame in the workflow's file.
                self._apply(command, stack or [self._instance.waiting_line()], reaction, jobs)
            if reaction.end or not jobs:
                break
        reaction.line = self._instance.waiting_line()
        if jobs and not reaction.end:
            reaction.end = unsupported(reaction.line, "the workflow keeps cancelling activities; limit this loop")
        reaction.timers = self._next_timers()
        return reaction

    def _next_timers(self) -> list[Call]:
        """Returns the timers that can fire first. A slow activity delays the timers that start after it."""
        timers = sorted(self._timers.values(), key=lambda it: (it.handle.deadline, it.handle.seq))
        epochs = [it.handle.epoch for it in timers]
        return [it for place, it in enumerate(timers) if all(epoch > epochs[place] for epoch in epochs[:place])]

    def _apply(self, command: Any, stack: list[int], reaction: Reaction, jobs: list[dict[str, Any]]) -> None:
        kind = command.WhichOneof("variant")
        body, line = getattr(command, kind), stack[0]
        if kind in ("schedule_activity", "schedule_local_activity"):
            self._schedule(body, lines.of_call(self._worker.file, stack, body.activity_type), reaction)
        elif kind == "start_timer":
            deadline = self._instance.seconds + body.start_to_fire_timeout.ToTimedelta().total_seconds()
            self._timers[body.seq] = Call(None, line, handle=_Timer(body.seq, deadline, self._epoch))
            reaction.starts.append(self._timers[body.seq])
        elif kind == "cancel_timer":
            _abandon(self._timers.pop(body.seq), reaction)
        elif kind in ("request_cancel_activity", "request_cancel_local_activity"):
            if body.seq in self._activities:
                self._cancel(self._activities.pop(body.seq), reaction, jobs)
        elif kind not in _HARMLESS:
            reaction.end = reaction.end or self._ending(kind, body, line)

    def _schedule(self, command: Any, line: int, reaction: Reaction) -> None:
        name = command.activity_type
        declared = self._declared.get(name)
        if declared is None:
            message = f"the activity `{name}` is not declared; add it to `steps`, `no_effect` or `handovers`"
            reaction.end = reaction.end or unsupported(line, message)
            return
        policy = Policy(command, self._worker.converter)
        failures = policy.failures(declared)
        for failure in failures:
            if failure.kind == "refusal" and failure.retried and policy.attempts is None:
                message = f"Temporal retries `{name}` forever after `{failure.name}`"
                self._explorer.report(line, f"{message}; add that to `non_retryable_error_types`")
        definition = _definition(declared)
        names = [it for it in inspect.signature(declared.target).parameters if it != "self"] if definition else []
        types = definition.arg_types if definition else None
        args = self._worker.decode(command.arguments, types and types[-len(names):])
        parameters = dict(zip(names, args)) if len(names) >= len(args) else None
        call = Call(declared, line, args, {}, failures, policy.attempts, (command, policy), parameters)
        self._activities[command.seq] = call
        reaction.starts.append(call)

    def _cancel(self, call: Call, reaction: Reaction, jobs: list[dict[str, Any]]) -> None:
        command, policy = call.handle
        is_sent = call not in reaction.starts
        if is_sent and command.cancellation_type == ActivityCancellationType.WAIT_CANCELLATION_COMPLETED:
            message = "cancelling an activity with WAIT_CANCELLATION_COMPLETED is not supported"
            reaction.end = reaction.end or unsupported(call.line, message)
        _abandon(call, reaction)
        if is_sent and self._is_cancelling and self._cancels_late:
            jobs.append(self._instance.cancel_late(command.seq))
        else:
            result = {"cancelled": {"failure": policy.cancellation()}}
            jobs.append({"resolve_activity": {"seq": command.seq, "result": result}})

    def _ending(self, kind: str, body: Any, line: int) -> Ending:
        line = self._instance.error_line or line
        if kind == "complete_workflow_execution":
            result_type = self._worker.definition.ret_type
            return self._saga.ending(self._worker.decode([body.result], result_type and [result_type])[0], line)
        if kind == "fail_workflow_execution":
            return failed(Exception(describe(body.failure)), line)
        if kind == "cancel_workflow_execution":
            return failed(Exception("cancelled"), line)
        return unsupported(line, _UNSUPPORTED.get(kind, f"the command `{kind}` is not supported"))

    def _job(self, event: Input) -> dict[str, Any]:
        call, self._is_cancelling = event.call, event.on == "cancel"
        if call and not call.declared:
            del self._timers[call.handle.seq]
            self._instance.seconds = max(self._instance.seconds, call.handle.deadline)
            return {"fire_timer": {"seq": call.handle.seq}}
        self._epoch += 1
        if event.signal:
            name, args = self._signals[event.signal]
            return {"signal_workflow": {"signal_name": name, "input": self._worker.encode(args)}}
        if not call or not call.declared:
            return {"cancel_workflow": {}}
        command, policy = call.handle
        del self._activities[command.seq]
        if event.failure and event.failure.kind != "negative":
            result = {"failed": {"failure": policy.error(event.failure)}}
        else:
            value, definition = event.value, _definition(call.declared)
            if isinstance(value, Placeholder):
                value = sample(definition and definition.ret_type, str(value))
            result = {"completed": {"result": self._worker.encode([value])[0]}}
        return {"resolve_activity": {"seq": command.seq, "result": result}}


def _definition(declared: Declared) -> Any:
    return activity._Definition.from_callable(declared.target) if callable(declared.target) else None


def _abandon(call: Call, reaction: Reaction) -> None:
    # The SDK never sends a command that is cancelled within the same workflow task.
    if call in reaction.starts:
        reaction.starts.remove(call)
    else:
        reaction.abandons.append(call)


def describe(failure: Any) -> str:
    """Returns the chain of a failure, with the types and messages that a client can tell apart."""
    kind = failure.application_failure_info.type or failure.activity_failure_info.activity_type.name
    text = f"{kind}: {failure.message}" if kind else str(failure.message)
    return f"{text}, caused by {describe(failure.cause)}" if failure.HasField("cause") else text
