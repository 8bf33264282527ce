"""Gives the user's code a virtual clock, and keeps it from starting threads, processes or another event loop."""

from __future__ import annotations

import asyncio
import functools
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from typing import Any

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

    # The start differs between processes, which exposes an id that is made from the time.
    wall, steady = clock(time.time()), clock(1000.0)
    replacements: list[tuple[Any, str, Any]] = [
        (time, "sleep", lambda seconds: current().sleep(seconds)),
        (time, "time", wall),
        (time, "time_ns", lambda: int(wall() * 1e9)),
        (time, "monotonic", steady),
        (time, "monotonic_ns", lambda: int(steady() * 1e9)),
        (time, "perf_counter", steady),
        (asyncio, "run", reject(_LOOP)),
        (asyncio.BaseEventLoop, "run_until_complete", reject(_LOOP)),
        (threading.Thread, "start", reject(_THREAD)),
    ]
    with ExitStack() as stack:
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
        yield


def _in_this_thread(replacement: Callable[..., Any], original: Callable[..., Any]) -> Callable[..., Any]:
    """Uses the original in other threads, and after the recording, since a module may have saved the replacement."""
    thread = threading.get_ident()

    @functools.wraps(original)
    def choose(*args: Any, **kwargs: Any) -> Any:
        is_recording = threading.get_ident() == thread and isinstance(asyncio._get_running_loop(), Loop)
        return (replacement if is_recording else original)(*args, **kwargs)

    return choose
