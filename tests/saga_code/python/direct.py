"""Executes a saga against services in memory, on a real event loop. It shares no code with the kit."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import itertools
import types
import warnings
from typing import Any, NamedTuple

UNDOES = {"release": "reserve", "refund": "charge"}
REQUESTS = [("reserve", "o-1"), ("reserve", "a"), ("reserve", "b"), ("charge", "o-1")]
# An exception, and when the effect happens.
MODES = [(Exception, "never"), (Exception, "now"), *((TimeoutError, it) for it in ("never", "now", "late"))]


class Faults(NamedTuple):
    step: tuple[str, str] | None = None
    mode: Any = None
    attempts: int = 0
    compensation: int | str = 0
    """The position of the failing attempt among all at compensations, from 1, or the name of one that is down."""
    compensation_mode: Any = None
    slow: str = ""


class Services:
    """Idempotent services that reject a request which its compensation has overtaken."""

    def __init__(self, faults: Faults) -> None:
        self.faults = faults
        self.requested: list[tuple[str, str]] = []
        self.applied: set[tuple[str, str]] = set()
        self.undone: list[tuple[str, str]] = []
        self.late: list[Any] = []
        self.compensations = 0
        self.has_ticket = False

    def send(self, name: str, key: str) -> Any:
        """Returns the function that delivers the request and its reply."""
        mode = None
        if name == "ticket":
            mode = self.faults.compensation_mode if self.faults.compensation == name else None
            effect = functools.partial(setattr, self, "has_ticket", True)
        elif name in UNDOES:
            self.compensations += 1
            mode = self.faults.compensation_mode if self.faults.compensation in (self.compensations, name) else None
            effect = functools.partial(self._undo, (UNDOES[name], key))
        else:
            self.requested.append((name, key))
            if (name, key) == self.faults.step and self.requested.count((name, key)) <= self.faults.attempts:
                mode = self.faults.mode
            effect = functools.partial(self._apply, (name, key), self.undone.count((name, key)))

        def deliver() -> None:
            error, when = mode or (None, "now")
            if when == "now":
                effect()
            elif when == "late":
                self.late.append(effect)
            if error:
                raise error(name)

        return deliver

    def _apply(self, request: tuple[str, str], undone_when_sent: int) -> None:
        if self.undone.count(request) == undone_when_sent:
            self.applied.add(request)

    def _undo(self, request: tuple[str, str]) -> None:
        self.undone.append(request)
        self.applied.discard(request)

    def call(self, name: str, key: str) -> None:
        self.send(name, key)()

    async def call_async(self, name: str, key: str) -> None:
        deliver = self.send(name, key)
        for _ in range(30 if name == self.faults.slow else 1):
            await asyncio.sleep(0)
        deliver()

    def is_half_done(self, has_succeeded: bool) -> bool:
        for effect in self.late:
            effect()
        return not self.has_ticket and self.applied != (set(self.requested) if has_succeeded else set())


async def _execute(code: types.CodeType, is_async: bool, faults: Faults) -> tuple[bool, bool]:
    """Returns whether the saga has succeeded, and whether it is half done."""
    services = Services(faults)
    call = services.call_async if is_async else services.call
    scope: dict[str, Any] = {it: functools.partial(call, it) for it in (*UNDOES, *UNDOES.values(), "ticket")}
    scope["asyncio"] = types.SimpleNamespace(**{**vars(asyncio), "sleep": lambda _: asyncio.sleep(0)})
    scope.update(contextlib=contextlib, time=types.SimpleNamespace(sleep=lambda _: None))
    exec(code, scope)
    has_succeeded = False
    with contextlib.suppress(Exception):
        result = scope["checkout"]("o-1")
        if is_async:
            await result
        has_succeeded = True
    while others := asyncio.all_tasks() - {asyncio.current_task()}:
        await asyncio.wait(others)
    return has_succeeded, services.is_half_done(has_succeeded)


def try_faults(source: str, is_async: bool, outages: bool = False) -> tuple[bool, Faults | None]:
    """Returns whether the run without faults succeeds, and the first faults that leave the saga half done."""
    code = compile(source, "mutant", "exec")
    steps = [(None, None, 0), *itertools.product(REQUESTS, MODES, (1, 2, 99))]
    compensations = [(0, None), *itertools.product([*UNDOES, "ticket"] if outages else (1, 2, 3), MODES)]

    async def search() -> tuple[bool, Faults | None]:
        asyncio.get_running_loop().set_exception_handler(lambda *_: None)
        succeeds, _ = await _execute(code, is_async, Faults())
        for compensation, step, slow in itertools.product(compensations, steps, ["reserve", "charge"][: 1 + is_async]):
            faults = Faults(*step, *compensation, slow)
            if (await _execute(code, is_async, faults))[1]:
                return succeeds, faults
        return succeeds, None

    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        return asyncio.run(search())
