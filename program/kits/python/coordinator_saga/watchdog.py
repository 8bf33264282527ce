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

from .branches import Branches, Tracer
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

    def __init__(self, code: CodeType, on_stall: Callable[[str], None], branches: Branches, profile: Any) -> None:
        """`branches` gets the instructions of the user's code, and `profile` is set as the profiler."""
        self._branches, self._profile = branches, profile
        self.return_line = 0
        """The line at which `code` has last returned."""
        self._code = code
        self._on_stall = on_stall
        self._lines_left = self._lines_at_alarm = MAX_LINES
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
        """Calls a function of the kit. The user's code that it calls, such as `succeeded`, is no part of the saga."""
        profiler, was_paused = sys.getprofile(), self._branches.is_paused
        self._branches.is_paused = True
        # Before Python 3.12, tracing also slows the frames that are not traced. Later, switching it is slow.
        if sys.version_info < (3, 12):
            sys.settrace(None)
            sys.setprofile(None)
        try:
            return function(*args)
        finally:
            self._branches.is_paused = was_paused
            if sys.version_info < (3, 12):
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
        # Python 3.12 reports instructions only if a frame has asked for them before `settrace`.
        sys._getframe().f_trace_opcodes = True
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
        if not has_progressed and self._lines_left != self._lines_at_alarm:
            # Raising here could end a trace function, and tracing with it. The next line stops the code instead.
            self._lines_left = 0
        elif not has_progressed:
            self._on_stall(BLOCKED)
            self.stop()
            raise Stop
        self._lines_at_alarm = self._lines_left

    def _on_call(self, frame: FrameType, event: str, argument: object) -> Any:
        if not _is_users(frame.f_code.co_filename):
            return None
        # A coroutine that resumes still has its trace function, which may be in the middle of a condition.
        if frame.f_trace is None:
            tracer = self._branches.tracer(frame)
            frame.f_trace = functools.partial(self._on_event, tracer)
            if tracer:
                frame.f_trace_opcodes = True
        return frame.f_trace

    def _on_event(self, tracer: Tracer | None, frame: FrameType, event: str, argument: object) -> None:
        if tracer and event in ("opcode", "exception") and not self._is_stopping:
            tracer(frame, event)
        if event == "return" and frame.f_code is self._code:
            self.return_line = frame.f_lineno or 0
        if event != "line":
            return
        self._lines_left -= 1
        if self._lines_left < 0:
            if not self._is_stopping:
                self._on_stall(ENDLESS)
                self.stop()
            # Python turns tracing off when a trace function raises, and then drops the frame's trace function.
            frame.f_trace = functools.partial(self._on_event, None)
            weakref.finalize(frame.f_trace, self._resume, frame)
            raise Stop

    def _resume(self, frame: FrameType) -> None:
        if self._is_watching:
            sys.settrace(self._on_call)
            frame.f_trace = functools.partial(self._on_event, None)


@functools.cache
def _is_users(file: str) -> bool:
    return not is_standard_library(file) and os.path.dirname(file) != os.path.dirname(__file__)
