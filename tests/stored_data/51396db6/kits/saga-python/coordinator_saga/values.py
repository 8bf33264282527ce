"""Describes arguments and results in a way that is the same in every process."""

from __future__ import annotations

import copy
import enum
import hashlib
import inspect
import os
import re
import sys
from collections import deque
from collections.abc import Mapping, Set
from functools import cache
from types import SimpleNamespace
from typing import Any

MAX_VALUES = 100_000
_ADDRESS = re.compile(r" at 0x[0-9a-fA-F]+")
_NONE = re.compile(r"\bNone\b")
_LIBRARY = os.path.dirname(inspect.__file__)


class TooLarge(Exception):
    """A value has too many parts to be compared."""


class Snapshot:
    """The content of a value at one moment, without addresses or the order of sets and dictionaries."""

    def __init__(self, value: object) -> None:
        self.scalars: set[str] = set()
        """The strings, numbers and other indivisible values in it."""
        self.has_gap = False
        """Whether any part of it is None or empty, or a string in which None was formatted."""
        self._size = 0
        try:
            self.text = self._describe(value, ())
        except RecursionError:
            raise TooLarge from None

    @property
    def digest(self) -> str:
        return digest(self.text)

    def _describe(self, value: Any, parents: tuple[int, ...]) -> str:
        self._size += 1
        if self._size > MAX_VALUES:
            raise TooLarge
        if value is None or (isinstance(value, (str, bytes, list, tuple, dict, set)) and not value):
            self.has_gap = True
            return "set()" if isinstance(value, set) else repr(value)
        if isinstance(value, bool):
            return repr(value)
        if isinstance(value, str) and _NONE.search(value):
            self.has_gap = True
        if isinstance(value, (str, int, float, enum.Enum)):
            self.scalars.add(_without_addresses(str(value)))
            return _without_addresses(repr(value))
        if id(value) in parents:
            return "..."
        return self._describe_parts(value, (*parents, id(value)))

    def _describe_parts(self, value: Any, parents: tuple[int, ...]) -> str:
        kind = type(value).__name__
        if isinstance(value, (list, tuple, deque)):
            return f"[{', '.join([self._describe(it, parents) for it in value])}]"
        if isinstance(value, BaseException):
            members = getattr(value, "exceptions", None) if kind.endswith("ExceptionGroup") else None
            return f"{kind}({_without_addresses(str(value))!r}){self._describe(members, parents) if members else ''}"
        fields = _fields(value)
        if fields:
            parts = [f"{name}={self._describe(it, parents)}" for name, it in fields.items()]
            return f"{kind}({', '.join(sorted(parts))})"
        if isinstance(value, Mapping):
            # A key is usually the name of a field, which identifies no request.
            parts = [f"{_key_text(key)}: {self._describe(it, parents)}" for key, it in value.items()]
            return f"{{{', '.join(sorted(parts))}}}"
        if isinstance(value, Set):
            return f"{{{', '.join(sorted(self._describe(it, parents) for it in value))}}}"
        text = repr(value)
        if text.startswith("<"):
            return str(getattr(value, "__qualname__", kind))
        self.scalars.add(_without_addresses(str(value)))
        return _without_addresses(text)


def _key_text(key: object) -> str:
    return repr(key) if isinstance(key, str) else Snapshot(key).text


def _without_addresses(text: str) -> str:
    return _ADDRESS.sub("", text) if " at 0x" in text else text


def _fields(value: object) -> dict[str, object]:
    """Returns the attributes of an object, unless it is a container or the internals of the standard library."""
    slots = _slots(type(value))  # type: ignore[arg-type]
    if slots is None:
        return {}
    return {**getattr(value, "__dict__", {}), **{it: getattr(value, it) for it in slots if hasattr(value, it)}}


@cache
def _slots(kind: type) -> list[str] | None:
    module = sys.modules.get(kind.__module__)
    file = getattr(module, "__file__", None)
    is_standard = is_standard_library(file) if file else kind.__module__ in sys.builtin_module_names
    is_dataclass = hasattr(kind, "__dataclass_fields__")
    if issubclass(kind, (type, Mapping, Set)) or (is_standard and kind is not SimpleNamespace and not is_dataclass):
        return None
    return [name for base in kind.__mro__ for name, it in vars(base).items() if inspect.ismemberdescriptor(it)
            and not name.startswith("__")]


def is_standard_library(file: str) -> bool:
    return file.startswith((_LIBRARY + os.sep, "<frozen")) and "-packages" not in file


def digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="backslashreplace")).hexdigest()[:12]


def fresh(value: Any, memo: dict[int, Any] | None = None) -> Any:
    """Returns a deep copy, or the value itself if it cannot be copied, such as a client with a connection."""
    attempt = dict(memo or {})
    try:
        value = copy.deepcopy(value, attempt)
    except Exception:
        return value
    if memo is not None:
        memo.update(attempt)
    return value
