"""Generates the mutants of a model answer. Each has one change to the code that a learner writes."""

from __future__ import annotations

import ast
import itertools
import re
from collections.abc import Iterator
from dataclasses import dataclass

# Names that a learner might confuse with each other.
CONFUSED = [
    ("COMMIT", "ABORT"),
    ("COMMITTED", "ABORTED"),
    ("commit", "abort"),
    ("YES", "NO"),
    ("READY", "PRECOMMITTED"),
    ("COMMITTABLE", "UNCERTAIN"),
    ("COLLECTING", "SETTLING"),
    ("READ", "WRITE"),
    ("prepared", "aborted"),
    ("EXECUTING", "COMPENSATING"),
    ("COMPLETED", "COMPENSATED"),
    ("completed", "compensated"),
    ("DONE", "REFUSED"),
    ("IDLE", "DONE"),
    ("did", "undid"),
    ("reserved", "did"),
    ("released", "tombstone"),
]

# Learners' mistakes, as a name, a pattern for the text of one expression or statement, and its replacements.
MISTAKES = [
    (
        "majority for all",
        r"not self\.missing",
        ["2 * len(self.missing) < len(self.participants)", "len(self.missing) <= (len(self.participants) > 3)"],
    ),
    (
        "majority for all",
        r"self\.decide\('ABORT'\)",
        ["self.decide('COMMIT' if 2 * len(self.missing) < len(self.participants) else 'ABORT')"],
    ),
    ("counting for sets", r"self\.missing\.discard\(src\)", ["self.missing = set(sorted(self.missing)[1:])"]),
    ("removing twice", r"self\.missing\.discard\(src\)", ["self.missing.remove(src)"]),
    ("first for last", r"log\[-1\]", ["log[0]"]),
    ("hard-coded size", r"self\.(participants|services)|self\.peers\(\)", [r"\g<0>[:2]", r"\g<0>[:3]"]),
    ("hard-coded size", r"len\(self\.services\)", ["2", "3", "min(3, len(self.services))"]),
    ("one for all", r"self\.peers\(\)", [r"\g<0>[:1]", r"\g<0>[-1:]"]),
    ("one for all", r"self\.(re)?send\(self\.missing, (.*)\)", [r"self.\1send(sorted(self.missing)[:1], \2)"]),
    ("one for all", r"self\.open\[txn\]", [r"sorted(\g<0>)[:1]"]),
    ("one for all", r"\[self\.coordinator, \*self\.peers\(\)\]", ["self.peers()", "[self.coordinator]"]),
    ("first for best", r"(max|min)\((\w+).*\)", [r"list(\2)[0]", r"list(\2)[-1]"]),
    ("lowest for highest", r"max(\(.*\))", [r"min\1"]),
    ("highest for lowest", r"min(\(.*\))", [r"max\1"]),
    ("first write wins", r"(self\.\w+)\[(\w+)\] = (.*)", [r"\1.setdefault(\2, \3)"]),
    ("last write wins", r"(self\.\w+)\[(\w+)\] = (.*)", [r"\1 = {\2: \3}"]),
    ("last write wins", r"(self\.\w+) \|= (.*)", [r"\1 = \2"]),
    ("last write wins", r"(self\.\w+)\.add\((.*)\)", [r"\1 = {\2}"]),
    ("unlogged state", r"self\.force(\(.*\))", [r"self.append\1"]),
    ("wrong receiver", r"self\.(re)?send\(src, (.*)\)", [r"self.\1send(self.coordinator, \2)"]),
    ("wrong receiver", r"self\.next", ["self.previous"]),
    ("wrong receiver", r"self\.previous", ["self.next"]),
    ("wrong step", r"self\.(execute|compensate)\((self\.step)\)", [r"self.\1(\2 - 1)"]),
    ("wrong step", r"last\['step'\]", ["0", r"max(0, \g<0> - 1)"]),
    ("missing locks", r"'(in doubt|undecided), locks'", [r"'\1'"]),
]

COMPARISONS: dict[type[ast.cmpop], list[type[ast.cmpop]]] = {
    ast.Lt: [ast.LtE, ast.Gt],
    ast.Gt: [ast.GtE, ast.Lt, ast.NotEq],
    ast.GtE: [ast.Gt, ast.Eq, ast.LtE],
    ast.Eq: [ast.NotEq],
    ast.NotEq: [ast.Eq],
}

SIMPLE_STATEMENTS = (ast.Expr, ast.Assign, ast.AugAssign)


@dataclass(frozen=True)
class Mutant:
    source: str
    change: str
    """The line, the operator, and the code before and after."""


@dataclass(frozen=True)
class _Edit:
    operator: str
    replacements: dict[ast.AST, str]


def mutants(answer: str, starter: str) -> list[Mutant]:
    """Returns the mutants of the classes and functions in which `answer` differs from `starter`."""
    tree = _without_docstrings(ast.parse(answer))
    supplied = {ast.unparse(node) for node in _without_docstrings(ast.parse(starter)).body}
    strings: set[object] = {node.value for node in ast.walk(tree) if isinstance(node, ast.Constant)}
    found: dict[str, Mutant] = {}
    for definition in tree.body:
        if isinstance(definition, (ast.ClassDef, ast.FunctionDef)) and ast.unparse(definition) not in supplied:
            for edit in _edits(definition, strings):
                source = _apply(answer, edit)
                found.setdefault(source, Mutant(source, _describe(edit)))
    return list(found.values())


def _without_docstrings(tree: ast.Module) -> ast.Module:
    for node in ast.walk(tree):
        if isinstance(node, (ast.ClassDef, ast.FunctionDef)) and ast.get_docstring(node):
            del node.body[0]
    return tree


def _edits(definition: ast.ClassDef | ast.FunctionDef, strings: set[object]) -> Iterator[_Edit]:
    # A mechanical change to a class's `states` or `timers` only makes the declarations invalid.
    attributes = [it for it in definition.body if isinstance(definition, ast.ClassDef) and isinstance(it, ast.Assign)]
    declarations = {node for attribute in attributes for node in ast.walk(attribute)}
    for parent in ast.walk(definition):
        yield from _swaps(parent)
        for node in ast.iter_child_nodes(parent):
            if isinstance(getattr(node, "ctx", None), ast.Store):
                continue
            mechanical = () if node in declarations else _mechanical(node, parent, strings)
            for operator, text in itertools.chain(_mistakes(node), mechanical):
                # A call is replaced by an atom or, if it is a whole statement, by another statement.
                yield _Edit(operator, {node: text if isinstance(node, (ast.stmt, ast.Call)) else f"({text})"})


def _swaps(node: ast.AST) -> Iterator[_Edit]:
    for block in (getattr(node, name, None) for name in ("body", "orelse")):
        # The order of an assignment and an effect cannot be observed.
        calls = [it for it in block if isinstance(it, ast.Expr)] if isinstance(block, list) else []
        for first, second in itertools.pairwise(calls):
            yield _Edit("swapped effects", {first: ast.unparse(second), second: ast.unparse(first)})


def _mistakes(node: ast.AST) -> Iterator[tuple[str, str]]:
    if isinstance(node, (ast.expr, ast.Assign, ast.AugAssign)):
        for name, pattern, replacements in MISTAKES:
            if match := re.fullmatch(pattern, ast.unparse(node)):
                yield from ((name, match.expand(it)) for it in replacements)


def _mechanical(node: ast.AST, parent: ast.AST, strings: set[object]) -> Iterator[tuple[str, str]]:
    if isinstance(node, SIMPLE_STATEMENTS):
        yield "missing statement", "pass"
    elif isinstance(node, ast.BoolOp):
        word = " and " if isinstance(node.op, ast.And) else " or "
        for dropped in node.values:
            yield "missing guard", word.join(f"({ast.unparse(it)})" for it in node.values if it is not dropped)
    elif isinstance(node, ast.Compare):
        yield from _comparisons(node)
    elif isinstance(node, ast.BinOp) and isinstance(node.op, (ast.Add, ast.Sub)):
        yield "off by one", ast.unparse(node.left)
        yield "off by one", ast.unparse(ast.BinOp(node, node.op, ast.Constant(1)))
    elif isinstance(node, ast.Constant):
        yield from _constants(node.value, strings)
    if isinstance(parent, (ast.If, ast.IfExp)) and parent.test is node:
        yield "always", "True"
        yield "never", "False"
    elif isinstance(parent, ast.For) and parent.iter is node:
        yield from (("part of a loop", f"list({ast.unparse(node)})[{it}]") for it in (":1", "-1:", "::-1"))
    elif isinstance(parent, ast.comprehension) and node in parent.ifs:
        yield "never", "False"


def _comparisons(node: ast.Compare) -> Iterator[tuple[str, str]]:
    left, right = node.left, node.comparators[0]
    if isinstance(right, ast.Tuple):
        for dropped in right.elts:
            rest = ast.Tuple([it for it in right.elts if it is not dropped])
            yield "missing case", ast.unparse(ast.Compare(left, node.ops, [rest]))
    elif not (isinstance(right, ast.Constant) and isinstance(right.value, str)):
        for operator in COMPARISONS.get(type(node.ops[0]), []):
            yield "wrong comparison", ast.unparse(ast.Compare(left, [operator()], [right]))


def _constants(value: object, strings: set[object]) -> Iterator[tuple[str, str]]:
    if isinstance(value, bool):
        yield "wrong constant", repr(not value)
    elif isinstance(value, int):
        yield "wrong constant", repr(value + 1)
    for pair in CONFUSED:
        if value in pair and strings.issuperset(pair):
            yield "confused name", repr(pair[1 - pair.index(value)])


def _apply(source: str, edit: _Edit) -> str:
    """Replaces text in place, so that the lines before the change keep their numbers."""
    data = source.encode()
    starts = [0, *itertools.accumulate(len(line) for line in data.splitlines(keepends=True))]
    for node, text in reversed(edit.replacements.items()):
        assert isinstance(node, (ast.expr, ast.stmt)) and node.end_lineno and node.end_col_offset
        start, end = starts[node.lineno - 1] + node.col_offset, starts[node.end_lineno - 1] + node.end_col_offset
        data = data[:start] + text.encode() + data[end:]
    return data.decode()


def _describe(edit: _Edit) -> str:
    node, text = next(iter(edit.replacements.items()))
    assert isinstance(node, (ast.expr, ast.stmt))
    return f"line {node.lineno}:{node.col_offset + 1}, {edit.operator}: {ast.unparse(node)} -> {text}"
