"""Derives a sample result from the return annotation of an activity."""

from __future__ import annotations

import collections.abc
import dataclasses
import enum
import types
import typing
from typing import Any

MAX_DEPTH = 5
_UNIONS = (typing.Union, getattr(types, "UnionType", typing.Union))


def sample(annotation: Any, text: str, truth: bool, depth: int = 0) -> object:
    """Returns plain data that decodes as `annotation`. Its strings are `text`, and its Booleans are `truth`."""
    origin, members = typing.get_origin(annotation) or annotation, typing.get_args(annotation)
    if annotation is type(None) or depth > MAX_DEPTH:
        return None
    if origin is typing.Literal:
        return members[0]
    if origin in _UNIONS:
        return sample(next(it for it in members if it is not type(None)), text, truth, depth)
    if not isinstance(origin, type):
        return text
    if issubclass(origin, enum.Enum):
        return next(iter(origin)).value
    if origin in (bool, int, float):
        return {bool: truth, int: 1, float: 1.0}[origin]
    if dataclasses.is_dataclass(origin) or hasattr(origin, "model_fields") or hasattr(origin, "__required_keys__"):
        hints = typing.get_type_hints(origin)
        names = [it.name for it in dataclasses.fields(origin)] if dataclasses.is_dataclass(origin) else hints
        return {name: sample(hints[name], text, truth, depth + 1) for name in getattr(origin, "model_fields", names)}
    if issubclass(origin, collections.abc.Mapping):
        return {}
    if issubclass(origin, collections.abc.Collection) and origin not in (str, bytes):
        return [sample(it, text, truth, depth + 1) for it in members or [str] if it is not ...]
    return text
