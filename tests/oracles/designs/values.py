"""The values of the design language, and their operators."""
from __future__ import annotations

import operator
from collections.abc import Callable, Iterable
from typing import Any

Value = Any  # bool, int, str, or a frozenset of ints and strs
Values = tuple[Value, ...]
Expr = Callable[[Values, dict[str, Value]], Value]  # (saved values, local values) -> value
Message = tuple[int, Values]  # (handler, arguments)

KINDS = {bool: "true or false", int: "a number", str: "a word", frozenset: "a set"}
ON_NUMBERS = {"+": operator.add, "-": operator.sub, "<": operator.lt, "<=": operator.le,
              ">": operator.gt, ">=": operator.ge}
ON_SETS = {"+": operator.or_, "-": operator.sub, "&": operator.and_}


class DesignError(Exception):
    def __init__(self, line: int, text: str) -> None:
        super().__init__(f"line {line}: {text}")
        self.line = line


def ordered(values: Iterable[Value]) -> list[Value]:
    return sorted(values, key=lambda value: (isinstance(value, str), value))


def show(value: Value) -> str:
    if isinstance(value, frozenset):
        return "{" + ", ".join(map(show, ordered(value))) + "}"
    return f'"{value}"' if isinstance(value, str) else str(value).lower()


def need(line: int, value: Value, *kinds: type) -> Value:
    if type(value) not in kinds:
        raise DesignError(line, f"expected {' or '.join(KINDS[kind] for kind in kinds)}, found {show(value)}")
    return value


def binary(line: int, sign: str, left: Expr, right: Expr) -> Expr:
    def evaluate(saved: Values, env: dict[str, Value]) -> Value:
        a = left(saved, env)
        if sign in ("and", "or"):
            return a if need(line, a, bool) == (sign == "or") else need(line, right(saved, env), bool)
        b = right(saved, env)
        if sign in ("==", "!="):
            return (a == need(line, b, type(a))) == (sign == "==")
        if sign in ("in", "not in"):
            return (need(line, a, int, str) in need(line, b, frozenset)) == (sign == "in")
        if sign == "&" or sign in ON_SETS and isinstance(a, frozenset):
            others = b if isinstance(b, frozenset) else {need(line, b, int, str)}
            return ON_SETS[sign](need(line, a, frozenset), others)
        return ON_NUMBERS[sign](need(line, a, int), need(line, b, int))
    return evaluate


def extreme(line: int, name: str, args: list[Expr]) -> Expr:
    """Compiles `min` or `max`."""
    if len(args) not in (1, 2):
        raise DesignError(line, f"`{name}` takes a set or two numbers")

    def evaluate(saved: Values, env: dict[str, Value]) -> Value:
        values = [arg(saved, env) for arg in args]
        numbers = [need(line, it, int) for it in (values if len(values) == 2 else need(line, values[0], frozenset))]
        if not numbers:
            raise DesignError(line, f"an empty set has no `{name}`")
        return min(numbers) if name == "min" else max(numbers)
    return evaluate


def local(line: int, name: str) -> Expr:
    def evaluate(_: Values, env: dict[str, Value]) -> Value:
        if env.get(name) is None:
            raise DesignError(line, f"`{name}` has no value: its `let` was skipped, or its call returned none")
        return env[name]
    return evaluate
