"""Gives the user's code a virtual clock and seeded random values, and keeps it from starting threads or event loops."""

from __future__ import annotations

import asyncio
import functools
import gc
import hashlib
import os
import random
import sys
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from types import BuiltinFunctionType
from typing import Any

from .event_loop import Loop
from .reads import NAMES
from .values import is_standard_library

_THREAD = "the function starts a thread, which cannot be followed; use asyncio, or declare the function that starts it"
_LOOP = "the function starts an event loop; declare the async function that it runs as the saga"


@contextmanager
def patched(current: Callable[[], Loop]) -> Iterator[None]:
    """Redirects time and concurrency to the event loop of the current execution."""
    def clock(start: float) -> Callable[[], float]:
        return lambda: start + current().time()

    def reject(message: str) -> Callable[..., None]:
        return lambda *args, **kwargs: current().reject(message)

    def draw(size: int) -> bytes:
        current().draws += 1
        return hashlib.shake_128(b"%d" % current().draws).digest(size)

    def urandom(size: int, original: Callable[[int], bytes] = os.urandom) -> bytes:
        # This reaches every reference to `uuid4`, such as a default factory.
        return draw(size) if sys._getframe(2).f_globals is vars(uuid) else original(size)

    # The start differs between processes, which exposes an id that is made from the time.
    wall, steady = clock(time.time()), clock(1000.0)
    replacements: list[tuple[Any, str, Any]] = [
        (time, "sleep", lambda seconds: current().sleep(seconds)),
        (time, "time", wall),
        (time, "time_ns", lambda: int(wall() * 1e9)),
        (time, "monotonic", steady),
        (time, "monotonic_ns", lambda: int(steady() * 1e9)),
        (time, "perf_counter", steady),
        (random, "_urandom", draw),
        (os, "urandom", urandom),
        *((uuid, it, lambda *args, **kwargs: uuid.uuid4()) for it in ("uuid1", "uuid6", "uuid7") if hasattr(uuid, it)),
        (asyncio, "run", reject(_LOOP)),
        (asyncio.BaseEventLoop, "run_until_complete", reject(_LOOP)),
        (threading.Thread, "start", reject(_THREAD)),
    ]
    with ExitStack() as stack:
        stack.callback(random.setstate, random.getstate())
        by_original = {}
        for owner, name, replacement in replacements:
            original = getattr(owner, name)
            by_original[id(original)] = in_this_thread = _in_this_thread(replacement, original)
            stack.callback(setattr, owner, name, original)
            setattr(owner, name, in_this_thread)
        stack.enter_context(exposed(by_original))
        yield


@contextmanager
def exposed(replacements: dict[int, Callable[..., Any]]) -> Iterator[None]:
    """Makes the reads of clocks and random numbers visible to a profiler, and updates references to replaced functions.

    `replacements` has the new functions by the ids of their originals.
    """
    with ExitStack() as stack:
        replacements = replacements | {id(partial): _expose_partials(stack, replacements)}
        # A module that has used `from time import sleep` has its own reference.
        for module in list(sys.modules.values()):
            variables = getattr(module, "__dict__", {})
            file = variables.get("__file__")
            if isinstance(file, str) and not is_standard_library(file) and variables is not globals():
                for name, value in [it for it in variables.items() if id(it[1]) in replacements]:
                    stack.callback(variables.__setitem__, name, value)
                    variables[name] = replacements[id(value)]
        _expose_uuid_numbers(stack)
        yield


def _expose_partials(stack: ExitStack, replacements: dict[int, Callable[..., Any]]) -> type:
    """Puts a Python function between each partial and its built-in clock, because a profiler sees neither of those.

    Returns the class that stands in for `partial`, and does the same for the partials that are created later.
    """
    def visible(function: Any) -> Any:
        # A partial that was created while the program loaded needs this recording's replacement.
        if getattr(getattr(function, "__code__", None), "co_filename", None) == __file__:
            function = getattr(function, "__wrapped__", function)
        is_hidden = type(function) is BuiltinFunctionType and function.__name__ in NAMES
        return replacements.get(id(function)) or _in_this_thread(function, function) if is_hidden else function

    class StandIn(type):
        def __instancecheck__(cls, value: object) -> bool:
            return type.__instancecheck__(partial if cls is Partial else cls, value)

    class Partial(partial[Any], metaclass=StandIn):
        def __new__(cls, function: Any, /, *args: Any, **kwargs: Any) -> Any:
            return partial.__new__(partial if cls is Partial else cls, visible(function), *args, **kwargs)

    existing: list[Any] = [it for it in gc.get_objects() if type(it) is partial]
    for it in existing:
        if (function := visible(it.func)) is not it.func:
            rest = it.args, it.keywords, vars(it)
            stack.callback(it.__setstate__, (it.func, *rest))
            it.__setstate__((function, *rest))
    stack.callback(setattr, functools, "partial", partial)
    functools.partial = Partial  # type: ignore[misc]
    return Partial


def _expose_uuid_numbers(stack: ExitStack) -> None:
    """Makes `UUID.int` a call that a profiler sees, because code that reads it has drawn a random number."""
    slot = vars(uuid.UUID)["int"]

    def uuid_number(self: uuid.UUID) -> Any:
        return slot.__get__(self)

    stack.callback(setattr, uuid.UUID, "int", slot)
    uuid.UUID.int = property(uuid_number, slot.__set__)  # type: ignore[misc, assignment]


def _in_this_thread(replacement: Callable[..., Any], original: Callable[..., Any]) -> Callable[..., Any]:
    """Uses the original in other threads, and after the recording, since a module may have saved the replacement."""
    thread = threading.get_ident()

    def choose(*args: Any, **kwargs: Any) -> Any:
        is_recording = threading.get_ident() == thread and (Loop.is_hidden or type(asyncio._get_running_loop()) is Loop)
        return (replacement if is_recording else original)(*args, **kwargs)

    # A profiler sees only the name of the code.
    choose.__code__ = choose.__code__.replace(co_name=original.__name__)
    return functools.wraps(original)(choose)
