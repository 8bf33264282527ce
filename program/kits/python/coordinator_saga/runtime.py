"""The interface between the explorer and a runtime, which executes the function once."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from .declaration import Declared
from .values import Snapshot

Ending = dict[str, Any]
"""An ending, with the fields of the recording format."""


@dataclass(frozen=True)
class Failure:
    """One way in which a call can fail. `cause` is the declared exception, name or `returns(...)`."""

    name: str
    kind: str
    retried: bool = False
    cause: Any = field(default=None, compare=False)


@dataclass(eq=False)
class Call:
    """One call, or a timer if `declared` is None. `handle` belongs to the runtime."""

    declared: Declared | None
    line: int
    args: Sequence[Any] = ()
    kwargs: Mapping[str, Any] = field(default_factory=dict)
    failures: tuple[Failure, ...] = ()
    attempts: int | None = 1
    handle: Any = None
    parameters: Mapping[str, Any] | None = None
    """The arguments by the names of their parameters, if the runtime knows them."""
    repeats: bool = False
    """Whether the engine can repeat the call even if it has one attempt."""

    def __post_init__(self) -> None:
        # The function may change the arguments before the explorer sees the call.
        named = self.parameters or {**{str(place): it for place, it in enumerate(self.args)}, **self.kwargs}
        self.arguments = {name: Snapshot(value) for name, value in named.items()}
        self.text = repr(sorted((name, it.text) for name, it in self.arguments.items()))

    def final_failures(self) -> list[int]:
        """Returns the indices of the failures that can reach the function, because no engine retries them forever."""
        return [index for index, it in enumerate(self.failures) if not it.retried or self.attempts is not None]


class Signal(NamedTuple):
    """A declared signal with a unique name, and the line of its handler."""

    name: str
    line: int


@dataclass
class Reaction:
    """What the function has done since the previous input, and what can happen next."""

    starts: list[Call] = field(default_factory=list)
    abandons: list[Call] = field(default_factory=list)
    end: Ending | None = None
    timers: Sequence[Call] = ()
    """The timers that can fire next, earliest first."""
    signals: Sequence[Signal] = ()
    """The signals that the function accepts. The explorer sends each one at most once."""
    cancellable: bool = False
    blocking: Call | None = None
    """A synchronous call, which must finish before anything else happens."""
    line: int = 0
    """The line at which the function waits. It is used if nothing can happen."""


class Input(NamedTuple):
    """The next event: `on` is "result", "failure", "signal" or "cancel"."""

    on: str
    call: Call | None = None
    value: Any = None
    """The result, which a failure of the kind "negative" has too."""
    failure: Failure | None = None
    signal: Signal | None = None


Respond = Callable[[Reaction], Input | None]
"""Takes a reaction and returns the next input, or None if the execution is over. It never raises."""

Runtime = Callable[[Respond], None]
"""Executes the function from the start. It reports each reaction, including the last, until it gets None."""


def unsupported(line: int, message: str) -> Ending:
    """Returns the ending of a run that the kit cannot follow."""
    return {"kind": "unsupported", "line": line, "message": message}


def failed(outcome: object, line: int, is_own_error: bool = False) -> Ending:
    """Returns the ending of a run that raised the exception `outcome`, or returned it as a failed result.

    `is_own_error` says whether the function has only passed on the exception of a step.
    """
    snapshot = Snapshot(outcome)
    verb = "raised" if isinstance(outcome, BaseException) else "returned"
    detail = f"{verb} {snapshot.text}"[:300]
    return {"kind": "failed", "label": snapshot.digest, "line": line, "detail": detail, "own_error": is_own_error}
