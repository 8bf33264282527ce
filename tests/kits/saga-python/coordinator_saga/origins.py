"""Tracks which values come from an undeclared result, the clock or a random draw, and finds the tests of them."""

from __future__ import annotations

import ast
import asyncio
import datetime
import functools
import numbers
import random
import re
from collections.abc import Callable, Iterable
from enum import Enum
from types import BuiltinFunctionType, FrameType, FunctionType, MethodType
from typing import Any, NamedTuple

from .declaration import Declared
from .placeholder import Placeholder, is_id
from .source import contents, expressions, is_own, last_name, only_logs, peek

_CLOCK = re.compile(r"utcnow|today|localtime|localdate|gmtime|(time|monotonic|perf_counter)(_ns)?")
_FORMAT = ("time", "strftime")
_DRAWS = {*random.__all__, "randbelow", "randbits"} - {"Random", "SystemRandom", "randbytes"}
_SCALARS = (str, bytes, numbers.Number, Enum, type(None), datetime.date, datetime.time, datetime.timedelta)


class Ambient(Enum):
    CLOCK = "the time"
    CHANCE = "a random value"


class Origin(NamedTuple):
    """The source of a value. A bare value is a result itself or its id."""

    source: Declared | Ambient
    is_bare: bool = False


class Marks:
    """The values of one run that have an origin."""

    def __init__(self) -> None:
        self.texts: dict[str, Declared] = {}
        self.values: dict[tuple[int, str], tuple[object, Origin | None]] = {}
        self.next_statements: set[tuple[object, int, int]] = set()
        """The source of each result, and the line and the column of a statement that would directly follow its call."""

    def add(self, value: object, name: str, origin: Origin | None) -> None:
        key = _key(value, name)
        if origin or (key[1] and key in self.values):
            # Holding the value keeps its id from being reused.
            self.values[key] = value, origin

    def of(self, value: Any, name: str = "") -> Origin | None:
        if issubclass(type(value), str) and str.__str__(value) in self.texts:
            return Origin(self.texts[str.__str__(value)], type(value) is not Placeholder or value._is_id)
        return self.values.get(_key(value, name), (None, None))[1] if self.values else None


def _key(value: Any, name: str) -> tuple[int, str]:
    # Unrelated variables share these objects, so the name tells them apart.
    is_shared = value is None or (type(value) in (bool, int) and abs(value) < 1025)
    return id(value), f".{name}" if is_shared else ""


def derived(origin: Origin | None, value: object) -> Origin | None:
    """Returns the origin of a computed value. A container has none, because its items have their own."""
    is_scalar = issubclass(type(value), _SCALARS) or type(value).__name__ in ("struct_time", "Match")
    is_part = type(value) is list and origin and origin.source is Ambient.CHANCE
    return origin if origin and not origin.is_bare and (is_scalar or is_part) else None


class Evaluation:
    """One execution of the statements on a line.

    It calls `on_test(self, operand, origin, is_presence)` for each test. One of presence asks only whether the
    operand is true or None.
    """

    def __init__(self, frame: FrameType, nodes: list[Any], marks: Marks, main: str, on_test: Callable[..., None]):
        self.frame, self.nodes = frame, nodes
        self.returned: dict[str, Origin | None] = {}
        """The origins of the results that functions have returned meanwhile, by name. An empty result has None."""
        self.passed: dict[tuple[str, int | str | None], Origin | None] = {}
        """The origins of arguments, by the function's name and their place or keyword."""
        self.values: dict[Any, Origin | None] = {}
        """The origin of the value of each statement."""
        self.callees: set[str] = set()
        self.tests_clock = False
        self._parts: dict[ast.AST, Origin] = {}
        self._marks, self._main, self._on_test = marks, main, on_test

    def visit(self) -> None:
        for node in self.nodes:
            if self.frame.f_code.co_name == "<lambda>":
                self.values[node] = self._any(_lambdas(node))
            elif only_logs(node):
                continue
            elif hasattr(node, "test") or hasattr(node, "guard"):
                self._test(expressions(node)[0], True)
            elif hasattr(node, "subject"):
                if not all(self._matches_errors(it.pattern) for it in node.cases):
                    self._test(node.subject)
            elif isinstance(node, (ast.For, ast.AsyncFor)):
                self._test(node.iter)
            elif isinstance(node, (ast.Assign, ast.AnnAssign)) and node.value:
                self.values[node] = self._origin(node.value)
            else:
                self.values[node] = self._any(expressions(node))

    def store(self, statement: ast.AST, target: Any, value: object) -> None:
        """Marks the computed items of a container that a statement has returned, or has put into `target`."""
        made = getattr(statement, "value", None)
        if not made or not self._parts:
            return
        names = {place: last_name(it) for place, it in enumerate(getattr(target, "elts", ()))}
        for part, key, item in contents(made, [peek(it, self.frame) for it in target.elts] if names else value):
            if origin := derived(self._parts.get(part), item):
                self._marks.add(item, names.get(key, str(key)), origin)

    def is_empty(self, node: ast.AST) -> bool:
        """Returns whether an operand is known to be None or False."""
        if isinstance(node, (ast.Await, ast.NamedExpr)):
            return self.is_empty(node.value)
        if isinstance(node, ast.Call) and self.returned.get(self._callee(node.func)[0], True) is None:
            return True
        return any(peek(node, self.frame) is it for it in (None, False))

    def _test(self, node: ast.AST, is_presence: bool = False) -> None:
        if isinstance(node, ast.BoolOp):
            for it in self._operands(node):
                self._test(it, is_presence)
        else:
            self._on_test(self, node, self._origin(node), is_presence)

    def _test_items(self, node: ast.AST) -> None:
        if isinstance(node, (ast.GeneratorExp, ast.ListComp)):
            self._test(node.elt, True)
        for it in getattr(node, "elts", ()):
            self._test(it, True)
        items = peek(node, self.frame)
        for it in items if type(items) in (list, tuple) else ():
            self._on_test(self, node, self._marks.of(it), True)
        if isinstance(node, ast.Await):
            self._test(node)

    def _operands(self, node: ast.BoolOp) -> Iterable[ast.expr]:
        """Yields the operands up to one that is known to decide the result."""
        for it in node.values:
            yield it
            value = peek(it, self.frame)
            if (value is None or type(value) is bool) and bool(value) == isinstance(node.op, ast.Or):
                return

    def _any(self, nodes: Iterable[ast.AST]) -> Origin | None:
        return next(filter(None, [self._origin(it) for it in nodes]), None)

    def _origin(self, node: ast.AST) -> Origin | None:
        """Reports the tests in an expression, and returns the origin of its value."""
        origin = self._evaluate(node)
        if origin:
            self._parts[node] = origin
        return origin

    def _evaluate(self, node: ast.AST) -> Origin | None:
        if isinstance(node, (ast.Constant, ast.Lambda, ast.expr_context)):
            return None
        origin = self._marks.of(peek(node, self.frame), last_name(node))
        if origin or isinstance(node, ast.Name):
            return origin
        if isinstance(node, ast.Call):
            return self._call(node)
        if isinstance(node, ast.Await):
            return self._call(node.value, True) if isinstance(node.value, ast.Call) else self._result(node.value)
        if isinstance(node, ast.NamedExpr):
            return self._origin(node.value)
        if isinstance(node, ast.IfExp):
            self._test(node.test, True)
            return self._any([node.body, node.orelse])
        if isinstance(node, ast.BoolOp):
            for it in self._operands(node):
                if it is node.values[-1]:
                    return self._origin(it)
                self._test(it, True)
        elif isinstance(node, ast.Compare):
            self._compare(node)
        elif isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not):
            self._test(node.operand, True)
        elif isinstance(node, ast.comprehension):
            for it in (node.iter, *node.ifs):
                self._test(it, it is not node.iter)
        elif isinstance(node, ast.Attribute) and self.returned.get(node.attr):
            return self.returned[node.attr]
        elif isinstance(node, ast.Attribute) and node.attr == "int" and "uuid4(" in ast.unparse(node):
            return Origin(Ambient.CHANCE)
        else:
            # An attribute may be a property.
            self.callees.add(last_name(node))
            origin = self._any(ast.iter_child_nodes(node))
        if isinstance(node, (ast.JoinedStr, ast.FormattedValue)):
            return origin
        is_computed = isinstance(node, (ast.Attribute, ast.Subscript, ast.BinOp, ast.UnaryOp))
        return Origin(origin.source, origin.is_bare and is_id(last_name(node))) if origin and is_computed else None

    def _compare(self, node: ast.Compare) -> None:
        operands = [node.left, *node.comparators]
        is_presence = any(isinstance(it, ast.Constant) and it.value in (None, "") for it in operands)
        for it in operands:
            origin = self._origin(it)
            if not (is_presence and origin and isinstance(origin.source, Ambient)):
                self._on_test(self, it, origin, is_presence)
        if isinstance(node.ops[0], (ast.In, ast.NotIn)) and isinstance(node.left, ast.Constant):
            self._test_items(operands[1])

    def _result(self, node: ast.AST) -> Origin | None:
        future = peek(node, self.frame)
        return self._marks.of(future._result) if issubclass(type(future), asyncio.Future) else self._origin(node)

    def _callee(self, node: ast.AST) -> tuple[str, bool]:
        """Returns the name of a function, and whether it is declared or its own lines are followed."""
        callee = peek(node, self.frame)
        while type(callee) in (functools.partial, MethodType):
            callee = getattr(callee, "func", None) or callee.__func__
        if callable(callee) and not isinstance(callee, type) and type(type(callee).__call__) is FunctionType:
            callee = type(callee).__call__
        if type(callee) is FunctionType:
            code = callee.__code__
            if is_own(code.co_filename, self._main):
                return code.co_name, True
            return callee.__name__, code.co_name == "stub"
        return callee.__name__ if type(callee) is BuiltinFunctionType else last_name(node), False

    def _call(self, node: ast.Call, is_awaited: bool = False) -> Origin | None:
        name, is_followed = self._callee(node.func)
        self.callees.add(name)
        arguments: list[tuple[Any, ast.expr]] = [*enumerate(node.args), *((it.arg, it.value) for it in node.keywords)]
        origins = {(name, place): self._origin(it) for place, it in arguments}
        self.passed.update(origins)
        owner = node.func.value if isinstance(node.func, ast.Attribute) else node.func
        receiver = self._result(owner) if name == "result" else self._origin(owner)
        if is_followed or name in self.returned:
            return self.returned.get(name)
        if receiver and name.startswith("raise_") and not isinstance(owner, (ast.Call, ast.Await)):
            # Directly after the call, `raise_for_status()` is the same as a failure of the call.
            if (receiver.source, node.lineno, node.col_offset) not in self._marks.next_statements:
                self._test(node.func)
        if is_awaited:
            # A function such as `wait_for` or `to_thread` passes on the result of another.
            inner = [self._callee(getattr(it, "func", it))[0] for it in node.args]
            self.callees.update(inner)
            return next(filter(None, map(self.returned.get, inner)), None)
        if name == "now" or (_CLOCK.fullmatch(name) and not arguments) or (last_name(owner), name) == _FORMAT:
            return receiver if type(peek(owner, self.frame)) is datetime.datetime else Origin(Ambient.CLOCK)
        if name in _DRAWS:
            # Drawing characters makes a key, but drawing from a list selects what happens.
            if name in ("choice", "choices", "sample", "shuffle") and node.args and not self._is_text(node.args[0]):
                self._on_test(self, node, Origin(Ambient.CHANCE), False)
            return Origin(Ambient.CHANCE)
        if name in ("all", "any", "filter") and node.args:
            self._test_items(node.args[-1])
        elif name in ("count", "index") and type(peek(owner, self.frame)) in (list, tuple):
            self._test_items(owner)
        elif name == "bool" and node.args:
            self._test(node.args[0], True)
        elif name in ("isinstance", "hasattr") and len(node.args) == 2:
            if not self._is_error(node.args[1]):
                self._test(node.args[0])
        elif name not in ("isawaitable", "iscoroutine", "isfuture"):
            origin = receiver or next(filter(None, origins.values()), None)
            is_same = name in ("str", "result") or any(is_id(last_name(it)) for it in node.args if name == "get")
            return origin and Origin(origin.source, origin.is_bare and is_same)
        return None

    def _is_text(self, node: ast.AST) -> bool:
        return self._is_text(node.left) if isinstance(node, ast.BinOp) else type(peek(node, self.frame)) is str

    def _is_error(self, node: ast.AST) -> bool:
        if isinstance(node, (ast.Tuple, ast.BinOp)):
            return all(map(self._is_error, expressions(node)))
        value = peek(node, self.frame)
        kinds = value if type(value) is tuple else [value]
        return all(isinstance(it, type) and issubclass(it, BaseException) for it in kinds)

    def _matches_errors(self, pattern: Any) -> bool:
        """Returns whether a pattern matches everything or only exceptions, whatever a result may be."""
        if hasattr(pattern, "pattern"):
            return pattern.pattern is None or self._matches_errors(pattern.pattern)
        return hasattr(pattern, "cls") and self._is_error(pattern.cls)


@functools.cache
def is_plain(statement: ast.AST) -> bool:
    """Returns whether a statement at most passes variables to a call, so that it tests and computes nothing."""
    call = getattr(statement, "value", None) if isinstance(statement, ast.Expr) else None
    call = call.value if isinstance(call, ast.Await) else call
    if not isinstance(call, ast.Call):
        return not expressions(statement)
    parts = [getattr(call.func, "value", call.func), *call.args, *(it.value for it in call.keywords)]
    is_special = last_name(call.func) in _DRAWS or last_name(call.func).startswith("raise_")
    return not is_special and all(isinstance(it, (ast.Name, ast.Constant)) for it in parts)


@functools.cache
def _lambdas(statement: ast.AST) -> list[ast.expr]:
    return [it.body for part in expressions(statement) for it in ast.walk(part) if isinstance(it, ast.Lambda)]
