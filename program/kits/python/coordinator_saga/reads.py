"""Recognises the calls that read a clock or a random number, make a key, or launch a task."""

from __future__ import annotations

import datetime
import random
from collections.abc import Iterator
from itertools import islice
from types import FrameType
from typing import Any, NamedTuple

from .values import is_standard_library

_CLOCKS = {
    "time", "time_ns", "monotonic", "monotonic_ns", "perf_counter", "perf_counter_ns", "process_time", "now", "utcnow",
    "today", "localtime", "localdate", "gmtime", "ctime", "asctime", "strftime",
}
# These make ids, which need no acceptance.
_KEYS = {"uuid1", "uuid4", "uuid6", "uuid7", "token_bytes", "token_hex", "token_urlsafe", "urandom", "randbytes"}
_BYTES = {"token_bytes", "urandom", "randbytes"}
# Fewer random bytes are a number, rather than a key.
_MIN_KEY_BYTES = 8
_UUID_NUMBERS = {"uuid_number", "__int__", "fields", "time_low", "time_mid", "clock_seq", "clock_seq_low", "node"}
_DRAWS = {*random.__all__, "randbelow", *_UUID_NUMBERS} - {"seed", "getstate", "setstate", *_KEYS}
_RANDOM_MODULES = ("random", "secrets", "uuid", f"{__package__}.patches")
# The times and random numbers that these packages read for themselves cannot change the outcome.
_HARMLESS = {"loguru", "structlog", "temporalio", __package__}
# The function goes on after these calls, before the step that they launch has started.
_LAUNCHES = {"create_task", "ensure_future", "gather", "shield", "run_in_executor"} | {
    f"start_{kind}activity{form}" for kind in ("", "local_") for form in ("", "_method", "_class")
}

NAMES = _CLOCKS | _DRAWS | _KEYS | _LAUNCHES
"""The names of the functions whose events `call_of` needs."""

Place = tuple[str, int]
"""A file and a line."""


class Call(NamedTuple):
    """A call of a function that has one of the `NAMES`."""

    name: str
    side: str | None
    """What it reads: "clock" or "random"."""
    file: str | None
    """The file of the function, unless that is built in."""
    callers: tuple[Place, ...]
    """The callers to which its result may be passed on, innermost first."""

    @property
    def makes_key(self) -> bool:
        return self.name in _KEYS

    @property
    def launches(self) -> bool:
        return self.name in _LAUNCHES


def call_of(frame: FrameType, event: str, argument: Any) -> Call | None:
    """Returns the call that an event of `sys.setprofile` starts, if it is one of those that this module recognises."""
    caller: FrameType | None
    if event == "c_call":
        owner = getattr(argument, "__self__", None)
        # The methods of a date only convert it.
        if isinstance(owner, datetime.date | datetime.time):
            return None
        name, is_random, file, caller = argument.__name__, isinstance(owner, random.Random), None, frame
    elif event == "call":
        name = "getrandbits" if _draws_few_bytes(frame) else frame.f_code.co_name
        is_random = frame.f_globals.get("__name__") in _RANDOM_MODULES
        file, caller = frame.f_code.co_filename, frame.f_back
    else:
        return None

    side = "clock" if name in _CLOCKS else "random" if is_random and name in _DRAWS else None
    if not (side or name in _KEYS or name in _LAUNCHES):
        return None
    # A package that reads the number of a UUID only stores it.
    callers = tuple(islice(places(caller), 1 if name in _UUID_NUMBERS else None))
    return Call(name, side, file, callers) if callers else None


def places(frame: FrameType | None) -> Iterator[Place]:
    """Yields the places of a frame and its callers, up to the standard library or a harmless package."""
    while frame and not is_standard_library(frame.f_code.co_filename):
        if str(frame.f_globals.get("__name__")).partition(".")[0] in _HARMLESS:
            return
        yield frame.f_code.co_filename, frame.f_lineno
        frame = frame.f_back


def _draws_few_bytes(frame: FrameType) -> bool:
    if frame.f_code.co_name not in _BYTES:
        return False
    sizes = *frame.f_locals.get("args", ()), frame.f_locals.get("nbytes"), frame.f_locals.get("n")
    return any(isinstance(it, int) and it < _MIN_KEY_BYTES for it in sizes)
