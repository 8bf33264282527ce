"""Follows a retry loop or a polling loop of the user's code to its end, without recording each attempt."""

from __future__ import annotations

from collections.abc import Generator
from dataclasses import replace
from itertools import count

from .run import Pending, Run, failure_input
from .runtime import Call, Input, Reaction
from .tree import Edge

RECORDED_ATTEMPTS = 9
MAX_ATTEMPTS = 1000
# The limit for a call that has already had the same outcome `MAX_ATTEMPTS` times at the same line.
CONFIRMING_ATTEMPTS = 50
# Limits the timers and calls without an effect between the attempts.
MAX_INPUTS = 10 * MAX_ATTEMPTS

LONG_RETRIES = (
    f"A call that has failed or been polled {RECORDED_ATTEMPTS + 1} times keeps its outcome until the code gives up. "
    f"A loop that makes more than {MAX_ATTEMPTS:,} attempts is taken to have no limit, "
    f"and so is the same loop after {CONFIRMING_ATTEMPTS} attempts in other runs"
)


def exhaust(run: Run, pending: Pending, edge: Edge, limit: int) -> Generator[Input, Reaction, Reaction | None]:
    """Repeats an outcome until the code moves on, and returns the merged reactions, or None after `limit` times."""
    run.notes.add(LONG_RETRIES)
    first = pending.call
    # The pauses and the logging between the last two attempts are part of the loop.
    between = run.history[run.outcomes(pending, edge.on).position:]
    routine = {(it.declared, it.line) for it in between if not it.declared or it.declared.role == "no-effect"}

    def is_attempt(call: Call) -> bool:
        return (call.declared, call.line, call.text) == (first.declared, first.line, first.text)

    starts: list[Call] = []
    abandons: list[Call] = []
    attempts = RECORDED_ATTEMPTS + 1
    event = run.take(edge)
    for inputs in count():
        reaction = yield event
        starts += reaction.starts
        for call in reaction.abandons:
            if call in starts and not call.declared:
                starts.remove(call)
            else:
                abandons.append(call)
        ready = [it for it in starts if it.declared or it in reaction.timers]
        ready = [it for it in ready if reaction.blocking in (None, it)]
        is_routine = all(is_attempt(it) or (it.declared, it.line) in routine for it in starts)
        if reaction.end or not ready or not is_routine or any(it.declared for it in abandons) or inputs > MAX_INPUTS:
            break
        call = min(ready, key=lambda it: (not is_attempt(it), not it.declared))
        if is_attempt(call) and attempts == limit:
            return None
        attempts += is_attempt(call)
        if not is_attempt(call):
            event = run.result_input(call, 0, 1)
        elif edge.on == "failure":
            event = failure_input(call, first.failures[edge.index], pending.key.instance)
        else:
            event = run.result_input(call, edge.index, pending.key.instance)
        starts.remove(call)
    return replace(reaction, starts=starts, abandons=abandons)
