"""Runs a `World` on the event loop of plain functions, under their watchdog."""

from __future__ import annotations

import asyncio
import warnings
from abc import abstractmethod
from collections.abc import Iterator
from contextlib import contextmanager
from types import SimpleNamespace
from typing import Any, NoReturn

from . import lines
from .execution import Execution, Setup
from .explorer import Explorer
from .pasted_source import FILE, Source
from .pasted_values import StandIn, is_unknown, show
from .pasted_world import ENDLESS, Use, World
from .runtime import Call, Input, Reaction, Respond, failed, unsupported
from .watchdog import Stop, Watchdog


class Runner:
    """What the runs of one source share. Problems go to `explorer`."""

    def __init__(self, source: Source, explorer: Explorer) -> None:
        self.source, self.explorer = source, explorer
        self.awaited: set[Use] = set()
        self.taken: set[int] = set()
        """The numbers of the branches that a recorded run has taken."""
        self.reached: set[int] = set()
        self.exposed: set[int] = set()
        """The lines that a recorded run has reached during or after a step."""
        self.roles: dict[int, set[str]] = {}
        """The roles of the calls that each line has led to."""
        self.has_stalled = False
        self.rejection: tuple[int, str] | None = None
        self._watchdog = Watchdog(source.statements[0], self._stall)

    @contextmanager
    def watching(self) -> Iterator[None]:
        with warnings.catch_warnings(), self._watchdog.watching():
            warnings.simplefilter("ignore")
            yield

    def run(self, world: Running, respond: Respond) -> None:
        saga: Any = SimpleNamespace(function=lambda: world, args=())
        setup = Setup(saga, self.source.statements[0], self.explorer, self._watchdog, {}, {})
        self._execution = world.execution = _Execution(setup, respond)
        self._execution.run()

    def _stall(self, message: str) -> None:
        self.has_stalled = True
        self._execution.give_up(ENDLESS)

    def line(self, use: Use) -> int:
        """Returns the innermost line that names a call, which a helper for retries does not."""
        method, stack = use.name.rpartition(".")[2], use.place[1:]
        return next((it for it in stack if method in self.source.text[it - 1]), stack[0])


class Running(World):
    execution: _Execution

    def __init__(self, runner: Runner) -> None:
        super().__init__(runner.source, runner.awaited)
        self.runner = runner

    @abstractmethod
    def is_success(self, result: object) -> bool:
        """Judges the result of the function."""

    def take(self, branch: int) -> None:
        """Notes that the run takes one of the source's branches."""

    async def discard(self, value: object) -> None:
        """Receives the result of an async function that the code calls without `await`."""

    def take_side(self, outcome: object, *sides: int) -> object:
        for it in [sides[outcome]] if isinstance(outcome, bool) else sides:
            self.take(it)
        return outcome

    def item(self, whole: Any, key: Any, *default: object) -> Any:
        """Also tries a key that a table of constants lacks, unless an earlier test has ruled that out."""
        is_table = type(whole) is dict and whole and all(type(it) in (str, int) and not is_unknown(it) for it in whole)
        if is_table and isinstance(key, StandIn) and not default and not self.is_loading:
            passed = (it for text, it in self.members.items() if self.facts.get(text))
            if not any(subject == show(key) and values <= {*map(show, whole)} for subject, values in passed):
                text, self.is_negated = self.compare("In", key, whole)._term_.text, False
                if text not in self.facts:
                    self.facts[text] = self.choose(0, (True, False))
                if not self.facts[text]:
                    raise self.raised(KeyError(key))
        return super().item(whole, key, *default)

    def stack(self) -> list[int]:
        if self.execution.loop.is_stopped or asyncio._get_running_loop() is not self.execution.loop:
            raise Stop
        return [it for it in self.execution.loop.stack() if it] or [self.last_line or 1]

    def report(self, message: str, line: int = 0) -> None:
        self.runner.explorer.report(line or self.stack()[0], message)

    def reject(self, message: str, line: int = 0) -> NoReturn:
        innermost = self.stack()[0]
        self.runner.rejection = (line or innermost, message)
        self.execution.reject_at(*self.runner.rejection)


class _Execution(Execution):
    async def _call(self, function: Any, args: list[Any]) -> None:
        world = function()
        try:
            try:
                result = await world.main()
            except (Exception, asyncio.CancelledError, SystemExit) as error:
                self._end = failed(show(error), lines.of_exception(FILE, error), self._is_own(error))
                self._end["detail"] = f"raised {type(error).__name__}"
            else:
                self._end = {"kind": "succeeded"} if world.is_success(result) else failed(show(result), world.last_line)
        except BaseException as error:
            self._abort(error)

    def reject_at(self, line: int, message: str) -> NoReturn:
        self._respond(Reaction(end=unsupported(line, message)))
        self._stop()
        raise Stop

    def block(self, call: Call) -> Input:
        """Returns the outcome of a synchronous call or of a choice."""
        if call.declared:
            self._starts.append(call)
        event: Input = self._setup.watchdog.untraced(self._wait, call)
        return event

    def start(self, call: Call) -> Any:
        """Returns a future for the outcome of an asynchronous call."""
        call.handle = self.loop.create_future()
        self._starts.append(call)
        self._calls.append(call)
        return call.handle

    def _deliver(self, event: Input) -> None:
        super()._deliver(Input("result", event.call, event))
