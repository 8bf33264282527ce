"""Reads the user's statements, and the values of their variables, without running any of that code."""

from __future__ import annotations

import ast
import inspect
import os
import re
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from types import FrameType, MemberDescriptorType, ModuleType
from typing import Any

from .values import is_standard_library

UNKNOWN: Any = object()
_LOGGING = re.compile(r"print|(.*[._])?log(ger|ging)?\.(debug|info|warn|warning|error|exception|critical)", re.I)


@cache
def is_own(file: str, main: str) -> bool:
    """Returns whether a file belongs to the project of the file `main`, and not to a library or the kit."""
    package = re.match(r".*-packages[/\\][^/\\]+.?", file)
    if package:
        return main.startswith(package[0])
    return not is_standard_library(file) and os.path.dirname(file) != os.path.dirname(__file__)


@cache
def nodes(text: str) -> list[Any]:
    """Returns every node of a file, or none if it is not Python."""
    try:
        return list(ast.walk(ast.parse(text)))
    except (SyntaxError, ValueError, RecursionError):
        return []


@cache
def expressions(statement: ast.AST) -> list[ast.expr]:
    """Returns the expressions of a statement that are outside its blocks."""
    parts = [it.context_expr if isinstance(it, ast.withitem) else it for it in ast.iter_child_nodes(statement)]
    return [it for it in parts if isinstance(it, ast.expr)]


@cache
def statements(text: str) -> dict[int, list[Any]]:
    """Returns the statements and the guarded cases on each line."""
    table: dict[int, list[Any]] = {}
    for node in nodes(text):
        start = node if isinstance(node, ast.stmt) else getattr(node, "guard", None)
        if start:
            last = max((it.end_lineno or 0 for it in expressions(node)), default=start.lineno)
            for line in range(start.lineno, last + 1):
                table.setdefault(line, []).append(node)
    return table


@cache
def only_logs(statement: ast.AST) -> bool:
    """Returns whether a statement does nothing but print or log, whichever way its tests go."""
    if isinstance(statement, ast.If):
        is_plain = not any(isinstance(it, ast.BoolOp) and _calls(it) for it in ast.walk(statement.test))
        return is_plain and all(map(only_logs, statement.body + statement.orelse))
    calls = _calls(statement) if isinstance(statement, ast.Expr) else []
    return bool(calls) and all(map(_LOGGING.fullmatch, calls))


def _calls(node: ast.AST) -> list[str]:
    names = [ast.unparse(it.func) for it in ast.walk(node) if isinstance(it, ast.Call)]
    return [it for it in names if it not in ("len", "str", "repr", "round", "int") and not it.startswith("time.")]


@cache
def last_name(node: Any) -> str:
    """Returns the name of a variable, an attribute or a constant key, or else an empty string."""
    node = node.slice if isinstance(node, ast.Subscript) else node
    return str(node.value) if isinstance(node, ast.Constant) else getattr(node, "id", getattr(node, "attr", ""))


def peek(node: ast.AST, frame: FrameType) -> Any:
    """Returns the value of a variable, or of an attribute or item of one, or else `UNKNOWN`."""
    if isinstance(node, ast.Name):
        return frame.f_locals.get(node.id, frame.f_globals.get(node.id, frame.f_builtins.get(node.id, UNKNOWN)))
    if isinstance(node, ast.Attribute):
        return _attribute(peek(node.value, frame), node.attr)
    if isinstance(node, ast.Subscript):
        return _item(peek(node.value, frame), peek(node.slice, frame))
    if isinstance(node, ast.Call) and node.args:
        if isinstance(node.func, ast.Attribute) and node.func.attr in ("get", "pop"):
            return _item(peek(node.func.value, frame), peek(node.args[0], frame))
        if last_name(node.func) == "getattr" and len(node.args) > 1:
            return _attribute(peek(node.args[0], frame), peek(node.args[1], frame))
    if isinstance(node, (ast.Constant, ast.UnaryOp)):
        with suppress(ValueError, TypeError):
            return ast.literal_eval(node)
    return UNKNOWN


def contents(node: ast.AST, value: Any) -> Iterator[tuple[ast.AST, Any, Any]]:
    """Yields the expression, the key and the value of each item in a container that the expression `node` has made."""
    keys: list[tuple[Any, ast.AST]] = []
    is_sequence = type(value) in (list, tuple)
    if isinstance(node, ast.Dict):
        keys = [(key.value, it) for key, it in zip(node.keys, node.values) if isinstance(key, ast.Constant)]
    elif isinstance(node, (ast.List, ast.Tuple)) and is_sequence and len(value) == len(node.elts):
        keys = list(enumerate(node.elts))
    elif isinstance(node, ast.ListComp) and is_sequence:
        keys = [(place, node.elt) for place in range(len(value))]
    elif isinstance(node, ast.DictComp) and type(value) is dict:
        keys = [(key, node.value) for key in value]
    elif isinstance(node, ast.Call) and last_name(node.func) == "append" and is_sequence:
        keys = [(place, it) for it in node.args for place in (-1, len(value) - 1)]
    elif isinstance(node, ast.Call) and last_name(node.func) in ("update", type(value).__name__):
        fields = getattr(type(value), "__dataclass_fields__", getattr(type(value), "_fields", ()))
        keys = [*zip(fields, node.args), *((it.arg, it.value) for it in node.keywords)]
        for it in node.args if type(value) is dict else ():
            yield from contents(it, value)
    for key, part in keys:
        item = _item(value, key) if is_sequence or issubclass(type(value), dict) else _attribute(value, key)
        yield part, key, item
        yield from contents(part, item)


def _attribute(owner: object, name: object) -> Any:
    if owner is UNKNOWN or type(name) is not str:
        return UNKNOWN
    if type(owner) is ModuleType:
        return vars(owner).get(name, UNKNOWN)
    if type(owner) in (list, dict, str):
        return UNKNOWN
    if issubclass(type(owner), tuple) and name in getattr(owner, "_fields", ()):
        return getattr(owner, name)
    value = inspect.getattr_static(owner, name, UNKNOWN)
    if type(value) is MemberDescriptorType:
        return getattr(owner, name, UNKNOWN)
    return value.__func__ if type(value) in (staticmethod, classmethod) else value


def _item(owner: Any, key: Any) -> Any:
    with suppress(LookupError, TypeError):
        if issubclass(type(owner), dict) and key is not UNKNOWN:
            return dict.get(owner, key)
        if type(owner) in (list, tuple):
            return owner[key]
    return UNKNOWN
