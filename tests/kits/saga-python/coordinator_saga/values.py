"""Describes arguments and results in a way that is the same in every process."""

from __future__ import annotations

import contextlib
import copy
import enum
import hashlib
import inspect
import json
import os
import re
import sys
from collections import deque
from collections.abc import Iterator, Mapping, Set
from functools import cache
from types import SimpleNamespace
from typing import Any

MAX_VALUES = 100_000
MAX_TEXT = 1_000
MAX_LEAVES = 200
_SERIAL = re.compile(r"(?<![\w-])(?=[\w-]*\d)[\w-]+")
_ADDRESS = re.compile(r" at 0x[0-9a-fA-F]+")
_LIBRARY = os.path.dirname(inspect.__file__)

Leaves = frozenset[tuple[str, str]]


class TooLarge(Exception):
    """A value has too many parts to be compared."""


class Snapshot:
    """The content of a value at one moment, without addresses or the order of sets and dictionaries.

    `content` is None if the value is empty, True if it identifies nothing, a text, or a list or dictionary of contents.
    """

    def __init__(self, value: object) -> None:
        self.scalars: list[str] = []
        """The strings, numbers and other indivisible values in it."""
        self._size = 0
        try:
            self.text, self.content = self._describe(value, ())
        except RecursionError:
            raise TooLarge from None

    @property
    def digest(self) -> str:
        return digest(self.text)

    def _describe(self, value: Any, parents: tuple[int, ...]) -> tuple[str, object]:
        self._size += 1
        if self._size > MAX_VALUES:
            raise TooLarge
        # `isinstance` reads `__class__`, which evaluates a lazy object.
        kind = type(value)
        if value is None or (issubclass(kind, (str, bytes, list, tuple, dict, set)) and not value):
            return "set()" if issubclass(kind, set) else repr(value), None
        if kind is bool:
            return repr(value), True
        if issubclass(kind, (str, int, float, enum.Enum)):
            return self._scalar(value)
        if id(value) in parents:
            return "...", True
        return self._describe_parts(value, (*parents, id(value)))

    def _scalar(self, value: object) -> tuple[str, object]:
        text = _without_addresses(str.__str__(str(value)))
        self.scalars.append(text)
        return _without_addresses(repr(value)), text

    def _describe_parts(self, value: Any, parents: tuple[int, ...]) -> tuple[str, object]:
        kind, name = type(value), type(value).__name__
        if issubclass(kind, (list, tuple, deque, Set)):
            items = [self._describe(it, parents) for it in value]
            if issubclass(kind, Set):
                items.sort(key=lambda it: it[0])
            text = ", ".join(it[0] for it in items)
            return f"{{{text}}}" if issubclass(kind, Set) else f"[{text}]", [it[1] for it in items]
        if issubclass(kind, BaseException):
            members = getattr(value, "exceptions", None) if name.endswith("ExceptionGroup") else None
            inner = self._describe(members, parents)[0] if members else ""
            return f"{name}({_without_addresses(str(value))!r}){inner}", True
        fields = _fields(value)
        if fields is not None:
            parts = {key: self._describe(fields[key], parents) for key in sorted(fields)}
            text = ", ".join(f"{key}={it[0]}" for key, it in parts.items())
            return f"{name}({text})", {key: it[1] for key, it in parts.items()} or True
        if issubclass(kind, Mapping):
            # A key is usually the name of a field, which identifies no request.
            pairs = [(_key_text(key), *self._describe(it, parents)) for key, it in value.items()]
            pairs.sort(key=lambda it: it[:2])
            text = ", ".join(f"{key}: {it}" for key, it, _ in pairs)
            return f"{{{text}}}", {key.strip("'"): it for key, _, it in pairs}
        if repr(value).startswith("<"):
            return str(getattr(value, "__qualname__", name)), True
        return self._scalar(value)


def snapshot_if_small(value: object) -> Snapshot | None:
    """Returns the snapshot of a value that the importer can do without, or None if it is too large or unreadable."""
    try:
        return Snapshot(value)
    except Exception:
        return None


class Table:
    """The recording's `values`, in which equal values have one index."""

    def __init__(self) -> None:
        self._indices: dict[str, int] = {}
        self._known: dict[str, int] = {}

    def add(self, value: Snapshot | None) -> int | None:
        if value and value.text not in self._known:
            self._known[value.text] = self._encode(value.content)
        return self._known[value.text] if value else None

    def add_arguments(self, arguments: Mapping[str, Snapshot]) -> int:
        return self._index({name: self.add(arguments[name]) for name in sorted(arguments)})

    def _encode(self, content: object) -> int:
        if isinstance(content, list):
            content = [self._encode(it) for it in content]
        elif isinstance(content, dict):
            content = {key: self._encode(it) for key, it in content.items()}
        elif isinstance(content, str):
            suffix = f" {digest(content)}" if len(content) > MAX_TEXT else ""
            content = content[:MAX_TEXT].encode(errors="replace").decode() + suffix
        return self._index(content)

    def _index(self, row: object) -> int:
        return self._indices.setdefault(json.dumps(row), len(self._indices))

    def to_json(self) -> list[object]:
        return [json.loads(it) for it in self._indices]


def _key_text(key: object) -> str:
    return repr(key) if isinstance(key, str) else Snapshot(key).text


def _without_addresses(text: str) -> str:
    return _ADDRESS.sub("", text) if " at 0x" in text else text


def _fields(value: Any) -> dict[str, object] | None:
    """Returns the stored attributes of an object, unless it is a container or the internals of the standard library."""
    slots = _slots(type(value))  # type: ignore[arg-type]
    if slots is None:
        return None
    fields: dict[str, Any] = {}
    for name in ("__dict__", *slots):
        # `getattr` would call `__getattr__`, which may load the attribute.
        with contextlib.suppress(AttributeError):
            stored = object.__getattribute__(value, name)
            fields.update(stored if name == "__dict__" else {name: stored})
    bases = _orm_bases(type(value))  # type: ignore[arg-type]
    return _orm_fields(value, bases, fields) if bases or "_sa_instance_state" in fields else fields or None


def _orm_fields(value: Any, bases: set[str], fields: dict[str, Any]) -> dict[str, object]:
    """Returns the data in an object of Django or SQLAlchemy, without its caches and connections. No query runs."""
    if "Model" in bases or "_sa_instance_state" in fields:
        internal = ("_sa_", "_state", "_prefetched_", "_django_")
        return {name: it for name, it in fields.items() if not name.startswith(internal)}
    if "ClauseElement" in bases:
        with contextlib.suppress(Exception):
            return {**value.compile().params, "sql": str(value)}
    if "QuerySet" in bases:
        return {"model": fields["model"], "where": value.query.where}
    if "_where_criteria" in fields:
        return {"where": fields["_where_criteria"]}
    data = ("model", "instance", "children", "negated", "lhs", "rhs", "value", "_wrapped", "_args", "_data")
    return {name: fields[name] for name in data if name in fields}


@cache
def _orm_bases(kind: type) -> set[str]:
    modules = ("django.db.", "django.utils.functional", "sqlalchemy.")
    return {it.__name__ for it in kind.__mro__ if it.__module__.startswith(modules)}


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


class Returned(Snapshot):
    """A result of the function, as the text of each indivisible part with its path. An empty part has no text."""

    def __init__(self, value: object, line: int) -> None:
        self.line = line
        self.leaves: Leaves | None = None
        """None if the result is too large or unreadable."""
        with contextlib.suppress(Exception):
            super().__init__(value)
            leaves = frozenset(_leaves(self.content, ""))
            self.leaves = leaves if len(leaves) <= MAX_LEAVES else None

    def _describe(self, value: Any, parents: tuple[int, ...]) -> tuple[str, object]:
        text, content = super()._describe(value, parents)
        if issubclass(type(value), tuple) and isinstance(content, list):
            return text, dict(enumerate(content))
        return text, text if content is True else content


def _leaves(content: object, path: str) -> Iterator[tuple[str, str]]:
    if isinstance(content, (dict, list)):
        # The items of a list share a path, because a missing item shifts the later ones.
        for key, part in content.items() if isinstance(content, dict) else (("*", item) for item in content):
            yield from _leaves(part, f"{path}{key}/")
    else:
        yield path, str(content or "")


def differs(own: Leaves, usual: Leaves, issued: set[str], statement: str) -> bool:
    """Returns whether a result differs by more than the `issued` values of steps, counts, times and generated ids."""
    is_literal = bool(re.search(r"""\breturn\b\s*(["'{A-Z\d]|$)""", statement))

    def stem(text: str) -> str | None:
        return min((text[:text.index(value)] for value in issued if value in text), key=len, default=None)

    def fits(path: str, text: str, other_path: str, other: str) -> bool:
        start = stem(other)
        if start is not None:
            return text.startswith(start) and not (is_literal and not start and not (path and other_path))
        is_computed = text not in statement and _SERIAL.sub("", text) == _SERIAL.sub("", other)
        return path == other_path and (text == other or is_computed)

    def is_news(path: str, text: str) -> bool:
        related = [leaf for leaf in usual if leaf[0].startswith(path) or path.startswith(leaf[0])]
        if text:
            return not any(fits(path, text, *leaf) for leaf in related)
        constants = (other for _, other in related if other and stem(other) is None)
        return not path and any(is_literal or not _SERIAL.search(other) for other in constants)

    return any(is_news(*leaf) for leaf in own)
