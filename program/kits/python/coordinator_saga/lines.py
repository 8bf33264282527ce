"""Finds lines in the file that defines the function."""

from __future__ import annotations

import linecache
import re
import sys
import traceback
from collections.abc import Sequence
from functools import cache
from types import FrameType
from typing import Any


def on_stack(file: str) -> list[int]:
    """Returns the lines of `file` that are being executed, innermost first."""
    lines = []
    frame: FrameType | None = sys._getframe()
    while frame:
        # The module's own frame is at the call of `record`.
        if frame.f_code.co_filename == file and frame.f_code.co_name != "<module>":
            lines.append(frame.f_lineno)
        frame = frame.f_back
    return lines


def of_call(file: str, lines: Sequence[int], name: str = "") -> int:
    """Returns the first of `lines` whose text names the call, or else the first, or else 0."""
    return next((it for it in lines if name and _names(file, it, name)), lines[0] if lines else 0)


@cache
def _names(file: str, line: int, name: str) -> bool:
    return re.search(rf"\b{re.escape(name.rpartition('.')[2])}\b", linecache.getline(file, line)) is not None


def of_exception(file: str, error: BaseException) -> int:
    """Returns the innermost line of `file` that an exception has passed through, or 0."""
    lines = [line for frame, line in traceback.walk_tb(error.__traceback__) if frame.f_code.co_filename == file]
    return next(filter(None, reversed(lines)), 0)


def of_coroutine(file: str, coroutine: Any) -> int:
    """Returns the innermost line of `file` at which a coroutine is suspended, or 0."""
    line = 0
    while getattr(coroutine, "cr_frame", None):
        if coroutine.cr_frame.f_code.co_filename == file:
            line = coroutine.cr_frame.f_lineno
        coroutine = coroutine.cr_await
    return line
