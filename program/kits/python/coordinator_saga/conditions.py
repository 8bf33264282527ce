"""Lists the branches in a syntax tree, which unlike the bytecode is the same in every version of Python."""

from __future__ import annotations

import ast
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple


class Span(NamedTuple):
    """A part of a file. Each end is a line and a column."""

    start: tuple[int, int]
    end: tuple[int, int]

    @staticmethod
    def of(first: Any, last: Any = None) -> Span:
        """Returns the span of a node or of the positions of an instruction, up to the end of `last`."""
        last = last or first
        return Span((first.lineno, first.col_offset), (last.end_lineno, last.end_col_offset))

    def covers(self, other: Span) -> bool:
        return self.start <= other.start and other.end <= self.end


@dataclass(eq=False)
class Branch:
    """A place at which runs can part. It has a `test`, or else a `body`."""

    line: int
    sides: dict[bool, str]
    """The outcomes that the runs must have, with their names in the recording."""
    test: Span | None = None
    """The code whose outcome the next jump reads."""
    operator: ast.cmpop | None = None
    """The operator of a test that is a single comparison, which the compiler may invert."""
    body: Span | None = None
    """The code that runs only if the outcome is true."""
    approach: Span | None = None
    """The code that leads to the branch, even in runs that never get to its test or body."""


def branches(node: ast.AST) -> Iterator[Branch]:
    """Yields the branches in a node, except for those in assertions."""
    children = list(ast.iter_child_nodes(node))
    match node:
        case ast.Assert():
            return
        case ast.If() | ast.While() if not node.orelse and all(map(_does_nothing, node.body)):
            # Both sides may be the same instruction.
            children = [node.test]
        case ast.If() | ast.IfExp() | ast.While():
            sides = {True: "true"} if isinstance(node, ast.While) else _both()
            yield from _condition(node.test, sides)
            children.remove(node.test)
        case ast.BoolOp():
            # The side "true" evaluates the next operand.
            for operand in node.values[:-1]:
                yield from _condition(operand, _both(isinstance(node.op, ast.And)))
            children = [node.values[-1]]
        case ast.For() | ast.AsyncFor():
            yield Branch(node.lineno, {True: "true"}, body=Span.of(node.target), approach=Span.of(node))
        case ast.ListComp() | ast.SetComp() | ast.DictComp() | ast.GeneratorExp():
            for loop in node.generators:
                approach = Span.of(node if loop is node.generators[0] else loop.iter)
                yield Branch(loop.target.lineno, {True: "true"}, body=Span.of(loop.target), approach=approach)
        case ast.comprehension():
            for test in node.ifs:
                yield from _condition(test, _both())
            children = [node.target, node.iter]
        case ast.match_case():
            if not _always_matches(node.pattern):
                yield Branch(node.pattern.lineno, _both(), Span.of(node.pattern))
            if node.guard:
                yield from _condition(node.guard, _both())
            children = list(node.body)
        case ast.Try() | ast.TryStar():
            yield from _handlers(node.handlers, Span.of(node.body[0], node.body[-1]))
    for child in children:
        yield from branches(child)


def _both(true: bool = True) -> dict[bool, str]:
    return {true: "true", not true: "false"}


def _condition(node: ast.expr, sides: dict[bool, str]) -> Iterator[Branch]:
    """Yields a branch for each operand of a condition, because one operand must not stand in for another."""
    span = Span.of(node)
    while isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not):
        node, sides = node.operand, {not outcome: name for outcome, name in sides.items()}
    if isinstance(node, ast.BoolOp):
        for operand in node.values:
            yield from _condition(operand, sides)
    elif isinstance(node, ast.IfExp):
        yield from _condition(node.test, _both())
        yield from _condition(node.body, sides)
        yield from _condition(node.orelse, sides)
    elif not isinstance(node, ast.Constant):
        operator = node.ops[0] if isinstance(node, ast.Compare) and len(node.ops) == 1 else None
        yield Branch(node.lineno, sides, span, operator)
        yield from branches(node)


def _handlers(handlers: Sequence[ast.ExceptHandler], block: Span) -> Iterator[Branch]:
    for it in handlers:
        if it.type:
            yield Branch(it.lineno, {True: "handler"}, Span.of(it.type), approach=block)
        else:
            yield Branch(it.lineno, {True: "handler"}, body=Span.of(it), approach=block)


def _always_matches(pattern: ast.pattern) -> bool:
    if isinstance(pattern, ast.MatchOr):
        return _always_matches(pattern.patterns[-1])
    return isinstance(pattern, ast.MatchAs) and (pattern.pattern is None or _always_matches(pattern.pattern))


def _does_nothing(statement: ast.stmt) -> bool:
    is_constant = isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant)
    return is_constant or isinstance(statement, ast.Pass)
