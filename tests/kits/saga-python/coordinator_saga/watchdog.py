"""Stops the user's code if it loops or blocks, even if it catches every exception."""

from __future__ import annotations

import functools
import os
import signal
import sys
import threading
import weakref
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from types import CodeType, FrameType
from typing import Any

from .values import is_standard_library

# Counting lines, unlike measuring time, finds the same line in both recordings.
MAX_LINES = 2_000_000
CLEANUP_LINES = 10_000
MAX_SECONDS = 10

ENDLESS = "the function loops without making a declared call; give this loop a limit"
BLOCKED = f"no declared call was made for {MAX_SECONDS} seconds; limit the loop, or declare the call that waits"


class Stop(BaseException):
    """Unwinds the user's code when an execution is over."""


class Watchdog:
    """Calls `on_stall(message)` if the user's code runs for too long after `restart`, and then unwinds that code."""

    def __init__(self, code: CodeType, on_stall: Callable[[str], None], trace: Any = None, profile: Any = None):
        """`trace` also gets the trace events of the user's code, and `profile` is set as the profiler."""
        self._trace, self._profile = trace, profile
        self.return_line = 0
        """The line at which `code` has last returned."""
        self._code = code
        self._on_stall = on_stall
        self._lines_left = MAX_LINES
        self._is_stopping = False
        self._is_watching = False
        self._has_progressed = False

    def restart(self) -> None:
        self._lines_left, self._is_stopping, self._has_progressed = MAX_LINES, False, True

    def stop(self) -> None:
        """Lets `finally` blocks run for a while, and then raises `Stop` at every line."""
        if not self._is_stopping:
            self._lines_left, self._is_stopping = CLEANUP_LINES, True

    def untraced(self, function: Callable[..., Any], *args: object) -> Any:
        """Calls a function of the kit. Before Python 3.12, tracing also slows the frames that are not traced."""
        if sys.version_info >= (3, 12):
            return function(*args)
        profiler = sys.getprofile()
        sys.settrace(None)
        sys.setprofile(None)
        try:
            return function(*args)
        finally:
            sys.settrace(self._on_call)
            sys.setprofile(profiler)

    @contextmanager
    def watching(self) -> Iterator[None]:
        has_alarm = hasattr(signal, "setitimer") and sys.platform != "emscripten"
        has_alarm = has_alarm and threading.current_thread() is threading.main_thread()
        if has_alarm:
            handler = signal.signal(signal.SIGALRM, self._on_alarm)
            alarm = signal.setitimer(signal.ITIMER_REAL, MAX_SECONDS, MAX_SECONDS)
        tracer, profiler = sys.gettrace(), sys.getprofile()
        self._is_watching = True
        sys.settrace(self._on_call)
        sys.setprofile(self._profile)
        try:
            yield
        finally:
            self._is_watching = False
            sys.settrace(tracer)
            sys.setprofile(profiler if callable(profiler) else None)
            if has_alarm:
                signal.setitimer(signal.ITIMER_REAL, *alarm)
                signal.signal(signal.SIGALRM, handler or signal.SIG_DFL)

    def _on_alarm(self, number: int, frame: FrameType | None) -> None:
        has_progressed, self._has_progressed = self._has_progressed, False
        if not has_progressed:
            self._on_stall(BLOCKED)
            self.stop()
            raise Stop

    def _on_call(self, frame: FrameType, event: str, argument: object) -> Any:
        if not _is_users(frame.f_code.co_filename):
            return None
        self._on_event(frame, event, argument)
        return self._on_event

    def _on_event(self, frame: FrameType, event: str, argument: object) -> None:
        if self._trace and not self._is_stopping:
            self._trace(frame, event, argument)
        if event == "return" and frame.f_code is self._code:
            self.return_line = frame.f_lineno
        if event != "line":
            return
        self._lines_left -= 1
        if self._lines_left < 0:
            if not self._is_stopping:
                self._on_stall(ENDLESS)
                self.stop()
            # Python turns tracing off when a trace function raises, and then drops the frame's trace function.
            frame.f_trace = functools.partial(self._on_event)
            weakref.finalize(frame.f_trace, self._resume, frame)
            raise Stop

    def _resume(self, frame: FrameType) -> None:
        if self._is_watching:
            sys.settrace(self._on_call)
            frame.f_trace = self._on_event


@functools.cache
def _is_users(file: str) -> bool:
    return not is_standard_library(file) and os.path.dirname(file) != os.path.dirname(__file__)
