"""Adapts the search for untried branches and undeclared I/O to code that the SDK runs."""

from __future__ import annotations

import dataclasses
import os
from types import FrameType
from typing import Any

from temporalio import activity

from .branches import Branches
from .declaration import Declared
from .origins import Origin
from .undeclared import _HARMLESS, Undeclared, _stack
from .watchdog import Watchdog

_SDK = os.path.dirname(activity.__file__) + os.sep
_CALLS = [f"{verb}_{kind}activity{form}"
          for verb in ("execute", "start") for kind in ("", "local_") for form in ("", "_method", "_class")]


class WorkflowWatchdog(Watchdog):
    """Does not trace the SDK, which would make a recording several times slower."""

    def _on_call(self, frame: FrameType, event: str, argument: object) -> Any:
        code = frame.f_code
        if code.co_filename.startswith(_SDK):
            return None
        if code.co_firstlineno == self._code.co_firstlineno and code.co_filename == self._code.co_filename:
            # The sandbox has its own copy of the workflow's code.
            self._code = code
        return super()._on_call(frame, event, argument)


class _Integer(int):
    """Has an identity of its own, unlike a small `int`."""


class WorkflowBranches(Branches):
    def received(self, value: object, declared: Declared, stack: list[int]) -> object:
        """Marks and returns a decoded sample. `stack` has the lines that started its activity."""
        if value is None:
            return None
        value = _Integer(value) if type(value) is int else value
        origin = Origin(declared, not isinstance(value, bool))
        self._mark_parts(value, origin)
        for frame, waiting in list(self._frames.items()):
            if frame.f_lineno in stack or frame.f_code.co_filename != self._main:
                waiting.returned.update(dict.fromkeys(_CALLS, origin))
        return value

    def _mark_parts(self, value: Any, origin: Origin) -> None:
        # Unrelated variables share these objects.
        if value is None or type(value) in (bool, int):
            return
        self._marks.add(value, "", origin)
        if dataclasses.is_dataclass(value):
            value = [getattr(value, it.name, None) for it in dataclasses.fields(value)]
        elif hasattr(type(value), "model_fields"):
            value = vars(value)
        for part in value.values() if isinstance(value, dict) else value if isinstance(value, (list, tuple)) else ():
            self._mark_parts(part, Origin(origin.source))


class WorkflowIo(Undeclared):
    """Reports I/O that the sandbox lets through, such as that of a module which is passed through."""

    def on_io(self, frame: FrameType, name: str) -> None:
        is_users = False
        for it in _stack(frame):
            package = str(it.f_globals.get("__name__")).partition(".")[0]
            if package in _HARMLESS:
                return
            if package == __package__:
                break
            is_users |= self._is_own(it)
        if is_users:
            message = f"the workflow itself does I/O (`{name}`), so its failure is not tried; move it into an activity"
            self._explorer.report([*self._lines(), self._code.co_firstlineno][0], message)
