"""Gives the user's code a virtual clock and seeded random values, and keeps it from starting threads or event loops."""

from __future__ import annotations

import asyncio
import functools
import gc
import hashlib
import inspect
import os
import random
import sys
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from typing import Any

from .branches import NAMES
from .event_loop import Loop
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
        # A module that has used `from time import sleep` has its own reference.
        for module in list(sys.modules.values()):
            variables = getattr(module, "__dict__", {})
            if isinstance(variables.get("__file__"), str) and not is_standard_library(variables["__file__"]):
                for name, value in [it for it in variables.items() if id(it[1]) in by_original]:
                    stack.callback(variables.__setitem__, name, value)
                    variables[name] = by_original[id(value)]
        _expose_partials(stack, by_original)
        _expose_uuid_numbers(stack)
        yield


def _expose_partials(stack: ExitStack, replacements: dict[int, Callable[..., Any]]) -> None:
    """Puts a Python function between each partial and its built-in clock, because a profiler sees neither of those."""
    partials: list[Any] = [it for it in gc.get_objects() if type(it) is functools.partial]
    for partial in partials:
        function, rest = partial.func, (partial.args, partial.keywords, vars(partial))
        if inspect.isbuiltin(function) and function.__name__ in NAMES:
            stack.callback(partial.__setstate__, (function, *rest))
            partial.__setstate__((replacements.get(id(function)) or _in_this_thread(function, function), *rest))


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
