"""Parses pasted code, and rewrites it in memory so that its tests and calls go through a `World`."""

from __future__ import annotations

import ast
import copy
import re
from collections.abc import Iterator
from itertools import filterfalse
from typing import Any, NamedTuple

FILE = "<pasted>"
HOOKS = "_world_"
REAL = {*"abc asyncio collections contextlib copy dataclasses enum functools itertools operator typing".split()}
"""The modules that are imported. Any other is a stand-in."""
CHANGING = {"datetime", "random", "secrets", "time", "uuid"}
COMPUTING = {*CHANGING, *"base64 decimal hashlib hmac json logging math re string traceback".split()}
"""The modules whose stand-ins need no role."""
LOGGING = re.compile(r"(.*[._])?(log|logger|logging)\.(debug|info|warn|warning|error|exception|critical)|print", re.I)
_USUAL_IMPORTS = {"Decimal": "decimal", "print": "logging", "timedelta": "datetime", "uuid4": "uuid"}
_DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef)


class Branch(NamedTuple):
    """A block, or a side of a comparison, that some run must take, if one reaches the first of the `deciding` lines."""

    line: int
    column: int
    side: bool
    deciding: range
    exit: str
    """Its statement, if it only raises or returns."""


class Source:
    """A pasted text, and the chosen function if there is one. Raises `SyntaxError`."""

    def __init__(self, text: str, function: str | None) -> None:
        tree = _parse(text)
        self.text = re.split(r"\r\n?|\n", text)
        self.functions = dict(_functions(tree, ""))
        self.function = function if function in self.functions else None
        if len(self.functions) == 1:
            self.function = next(iter(self.functions))
        self.definition: Any = self.functions.get(self.function or "")
        if self.function and "." not in self.function and self.definition not in tree.body:
            self.definition = copy.deepcopy(self.definition)
            tree.body.append(self.definition)
        nodes = list(ast.walk(tree))
        self.names = {it.id for it in nodes if isinstance(it, ast.Name)}
        keywords = self.definition and self.definition.args.kwarg
        self.keywords = re.findall(rf"{keywords.arg}(?:\[|\.get\(|\.pop\().(\w+)", text) if keywords else []
        """The keys that the function reads from its `**kwargs`."""
        self.defined = {it.name for it in nodes if isinstance(it, (*_DEFINITIONS, ast.ClassDef))}
        self.raised = {ast.unparse(it.exc).split("(")[0] for it in nodes if isinstance(it, ast.Raise) and it.exc}
        self.returns = {it.lineno: ast.unparse(it) for it in nodes if isinstance(it, ast.Return)}
        blocks = {it.lineno: [*filterfalse(_is_remark, it.body)] for it in nodes if isinstance(it, ast.Try)}
        self.guarded = {line: it[0].lineno for line, it in blocks.items() if len(it) == 1}
        """For the line of each `try` with one statement, the line of that."""
        final = [statement for it in nodes if isinstance(it, ast.Try) for statement in it.finalbody]
        self.final_lines = {line for it in final for line in range(it.lineno, (it.end_lineno or it.lineno) + 1)}
        """The lines in `finally` blocks."""
        self.modules = {**_USUAL_IMPORTS, **{it: it for it in COMPUTING}}
        """The module of each imported name."""
        self.lines: dict[ast.AST, set[int]] = {}
        """The lines of each function's statements."""
        self.branches: dict[Branch, int] = {}
        self.replaced: dict[int, str] = {}
        """The name of each definition that a stand-in replaces, by its line."""
        body = ast.fix_missing_locations(_Rewriter(self, nodes).visit(tree)).body
        # The code inherits `annotations` from this module, so its own are not evaluated.
        flags = ast.PyCF_ALLOW_TOP_LEVEL_AWAIT
        self.statements = [compile(ast.Module([it], []), FILE, "exec", flags) for it in body]
        self._body = body

    def note_failure(self, statement: int) -> None:
        """Records that the statement with this index has failed, so that what it defines stays a stand-in."""
        node = self._body[statement]
        if isinstance(node, (*_DEFINITIONS, ast.ClassDef)):
            self.replaced[node.lineno] = node.name


def _parse(text: str) -> ast.Module:
    text = re.sub(r"\r\n?", "\n", text.lstrip("\ufeff")).replace("\xa0", " ").replace("\0", " ")
    first = re.search(r"^([ \t]*)[^\s#]", text, re.M)
    return ast.parse(re.sub(f"(?m)^{first[1]}", "", text) if first else text, FILE)


def _functions(parent: Any, prefix: str) -> Iterator[tuple[str, Any]]:
    for it in ast.iter_child_nodes(parent):
        if isinstance(it, ast.ClassDef):
            yield from _functions(it, f"{prefix}{it.name}.")
        elif isinstance(it, _DEFINITIONS):
            is_route = any("wraps" not in ast.unparse(decorator) for decorator in it.decorator_list)
            is_special = it.name.endswith("__") and it.name != "__call__"
            if not is_special and not _is_stub(it) and (is_route or not isinstance(parent, _DEFINITIONS)):
                yield prefix + it.name, it
            yield from ((name, inner) for name, inner in _functions(it, "") if "." not in name)


def _is_remark(node: ast.AST) -> bool:
    if isinstance(node, ast.Expr) and isinstance(node.value, ast.Call):
        return bool(LOGGING.fullmatch(ast.unparse(node.value.func))) and _is_plain(*ast.iter_child_nodes(node.value))
    return isinstance(node, ast.Pass) or (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant))


def _is_stub(node: Any) -> bool:
    lines = (_is_remark(it) or (isinstance(it, ast.Raise) and "NotImplemented" in ast.unparse(it)) for it in node.body)
    return not node.name.endswith("__") and all(lines)


def _is_plain(*nodes: ast.AST, but: Any = ast.Call) -> bool:
    return not any(isinstance(it, (but, ast.Await, ast.NamedExpr, ast.Yield)) for n in nodes for it in ast.walk(n))


def _hook(name: str, place: Any, *args: Any) -> Any:
    function = ast.Attribute(ast.Name(HOOKS, ast.Load()), name, ast.Load())
    values = [it if isinstance(it, ast.expr) else ast.Constant(it) for it in args]
    return ast.Call(function, values, [], lineno=place.lineno, end_lineno=place.lineno, col_offset=0, end_col_offset=0)


def _later(value: ast.expr) -> ast.expr:
    return ast.Lambda(ast.arguments([], [], None, [], [], None, []), value)


class _Rewriter(ast.NodeTransformer):
    def __init__(self, source: Source, nodes: list[ast.AST]) -> None:
        self._source = source
        self._parents: dict[Any, Any] = {child: it for it in nodes for child in ast.iter_child_nodes(it)}
        self._sites = 0
        self._coroutines = {it.name for it in nodes if isinstance(it, ast.AsyncFunctionDef)}
        self._uses: dict[str, set[str]] = {}
        for it in nodes:
            if isinstance(it, ast.Name) and isinstance(it.ctx, ast.Load):
                self._uses.setdefault(it.id, set()).add(self._use(it))

    def _use(self, name: ast.Name) -> str:
        """Returns whether a variable is only filled or sent away here, tested for emptiness, or read."""
        parent = self._parents[name]
        if isinstance(parent, (ast.If, ast.UnaryOp)):
            return "tested"
        if getattr(parent, "attr", "") == "append" or isinstance(getattr(parent, "ctx", None), ast.Store):
            return "sent"
        while isinstance(parent, (ast.keyword, ast.Dict, ast.Tuple)):
            parent = self._parents[parent]
        if isinstance(parent, ast.Call):
            callee = ast.unparse(parent.func).rpartition(".")[2]
            is_foreign = "." in ast.unparse(parent.func) or isinstance(self._parents[parent], (ast.Return, ast.Raise))
            return "sent" if is_foreign and callee not in {*self._source.defined, "extend", "update"} else "read"
        return "sent" if isinstance(parent, ast.Return) and self._scope(parent)[1] else "read"

    def _scope(self, node: Any) -> tuple[Any, bool]:
        """Returns the definition around a statement, and whether the statement can end the chosen function."""
        parent = self._parents.get(node)
        if parent is None or isinstance(parent, (*_DEFINITIONS, ast.ClassDef)):
            return parent, parent is self._source.definition
        definition, can_end = self._scope(parent)
        return definition, can_end and (isinstance(node, ast.Return) or node not in getattr(parent, "finalbody", ()))

    def visit(self, node: Any) -> Any:
        definition, can_end = self._scope(node) if isinstance(node, ast.stmt) else (None, False)
        if not isinstance(definition, _DEFINITIONS):
            return super().visit(node)
        self._source.lines.setdefault(definition, set()).add(node.lineno)
        mark = ast.Expr(_hook("reach", node, node.lineno, can_end))
        return [ast.copy_location(mark, node), super().visit(node)]

    def _number(self, node: Any, deciding: range, side: bool = True, exit: str = "") -> int:
        branches = self._source.branches
        return branches.setdefault(Branch(node.lineno, node.col_offset, side, deciding, exit), len(branches))

    def _watch(self, block: list[Any], deciding: range) -> list[ast.stmt]:
        """Returns the statement that marks a branch as taken, unless the branch only logs."""
        acts = [it for it in block if not _is_remark(it)]
        exit = ast.unparse(acts[0]) if len(acts) == 1 and isinstance(acts[0], (ast.Raise, ast.Return)) else ""
        return [ast.Expr(_hook("take", it, self._number(it, deciding, exit=exit))) for it in acts[:1]]

    def generic_visit(self, node: Any) -> Any:
        marks = []
        if isinstance(node, (ast.If, ast.For, ast.While, ast.ExceptHandler)) or type(node).__name__ == "match_case":
            owner = node if isinstance(node, ast.stmt) else self._parents[node]
            deciding = range(owner.lineno, getattr(node, "lineno", owner.lineno) + 1)
            marks = [(it, self._watch(it, deciding)) for it in (node.body, getattr(node, "orelse", []))]
        super().generic_visit(node)
        for block, mark in marks:
            block[:0] = mark
        return node

    def _site(self) -> int:
        self._sites += 1
        return self._sites

    def _test(self, node: Any, usual: bool, is_loop: bool, is_negated: bool = False) -> Any:
        if isinstance(node, ast.BoolOp):
            node.values = [self._test(it, usual, is_loop, is_negated) for it in node.values]
        elif isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not):
            node.operand = self._test(node.operand, not usual, is_loop, not is_negated)
        else:
            return _hook("test", node, self.visit(node), self._site(), usual, is_loop, is_negated)
        return node

    def _branch(self, node: Any, usual: bool = True) -> Any:
        test, node.test = node.test, None
        self.generic_visit(node)
        node.test = self._test(test, usual, isinstance(node, ast.While))
        return node

    visit_While = visit_IfExp = visit_Assert = _branch

    def visit_If(self, node: ast.If) -> Any:
        shortcut = self._shortcut(node) if _is_plain(node.test, but=ast.Await) and not node.orelse else None
        is_guard = len(node.body) <= 2 and isinstance(node.body[-1], (ast.Return, ast.Continue, ast.Assign))
        self._branch(node, not (is_guard or isinstance(node.body[-1], ast.Raise) or shortcut))
        if shortcut is None:
            return node
        is_open = ast.BoolOp(ast.And(), [shortcut[0], _hook("is_open", node, _later(node.test))])
        return ast.copy_location(ast.If(is_open, node.body + shortcut[1], [node]), node)

    def _shortcut(self, node: ast.If) -> tuple[ast.expr, list[ast.stmt]] | None:
        """If one run can cover both sides of a test, returns the condition for that, and what follows the body."""
        body: list[Any] = [it for it in node.body if not _is_remark(it)]
        if len(body) != 1:
            return None if body else (ast.Constant(True), [])
        it = body[0]
        if isinstance(it, ast.AugAssign) and isinstance(it.target, ast.Name) and _is_plain(it):
            blurred = _hook("derive", it, f"line {it.lineno}", ast.Name(it.target.id, ast.Load()))
            is_amount = isinstance(it.value, (ast.Attribute, ast.BinOp, ast.Subscript))
            return (ast.Constant(True), [ast.Assign([it.target], blurred)]) if is_amount else None
        filled = re.match(r"(\w+)(\.append\(|\['\w+'\] = )", ast.unparse(it)) if hasattr(it, "value") else None
        if not filled or "read" in self._uses[filled[1]]:
            return None
        if not _is_plain(*(getattr(it.value, "args", [it]) if isinstance(it, ast.Expr) else [it])):
            return None
        return ast.Name(filled[1], ast.Load()) if "tested" in self._uses[filled[1]] else ast.Constant(True), []

    def visit_BoolOp(self, node: ast.BoolOp) -> Any:
        self.generic_visit(node)
        default = getattr(node.values[1], "value", None)
        is_default = isinstance(node.op, ast.Or) and len(node.values) == 2 and type(default) in (str, int, float)
        return _hook("default", node, *node.values) if is_default else node

    def visit_BinOp(self, node: ast.BinOp) -> Any:
        self.generic_visit(node)
        return _hook("modulo", node, node.left, node.right) if isinstance(node.op, ast.Mod) else node

    def visit_Compare(self, node: ast.Compare) -> Any:
        self.generic_visit(node)
        operators = " ".join(type(it).__name__ for it in node.ops)
        outcome = _hook("compare", node, operators, node.left, *node.comparators)
        owner = parent = self._parents[node]
        # A count may never reach its limit, because a loop over a stand-in is short.
        is_watched = isinstance(parent, ast.While) or (isinstance(parent, ast.If) and "Gt" in operators)
        if is_watched or not re.search("Lt|Gt", operators) or getattr(node.comparators[-1], "value", 2) in (0, 1):
            return outcome
        while not isinstance(owner, ast.stmt):
            owner = self._parents[owner]
        sides = [self._number(node, range(owner.lineno, owner.lineno + 1), it) for it in (False, True)]
        return _hook("take_side", node, outcome, *sides)

    def _is_builder(self, node: ast.Call) -> bool:
        """Returns whether a call only prepares the request that a later `.execute()` in its chain sends."""
        method = self._parents[node]
        call = self._parents.get(method)
        if not isinstance(method, ast.Attribute) or not isinstance(call, ast.Call) or call.func is not method:
            return False
        return (method.attr == "execute" and not call.args) or self._is_builder(call)

    def visit_Call(self, node: ast.Call) -> Any:
        parent = self._parents[node]
        is_awaited = isinstance(parent, ast.Await)
        parent = self._parents[parent] if is_awaited else parent
        target = parent.targets[0] if isinstance(parent, ast.Assign) else getattr(parent, "optional_vars", None)
        target = target or getattr(parent, "target", None)
        variable = getattr(target, "id", None) or getattr(target, "attr", "")
        use = "Await" if is_awaited else "Builder" if self._is_builder(node) else type(parent).__name__
        self.generic_visit(node)
        if getattr(node.func, "id", "") not in ("super", "locals"):
            node.func = _hook("callee", node, node.func, self._site(), variable, use)
        return node

    def visit_Expr(self, node: ast.Expr) -> Any:
        callee = ast.unparse(node.value.func).rpartition(".")[2] if isinstance(node.value, ast.Call) else ""
        self.generic_visit(node)
        if callee in self._coroutines and isinstance(self._scope(node)[0], ast.AsyncFunctionDef):
            node.value = ast.Await(_hook("discard", node, node.value))
        return node

    def visit_Attribute(self, node: ast.Attribute) -> Any:
        is_inherited = isinstance(node.value, ast.Call) and getattr(node.value.func, "id", "") == "super"
        return _hook("inherited", node, node.value, node.attr) if is_inherited else self.generic_visit(node)

    def visit_Subscript(self, node: ast.Subscript) -> Any:
        self.generic_visit(node)
        return _hook("item", node, node.value, node.slice) if isinstance(node.ctx, ast.Load) else node

    def visit_AnnAssign(self, node: ast.AnnAssign) -> Any:
        node.value = node.value and self.visit(node.value)
        return node

    def _shape(self, target: Any) -> Any:
        name: str = getattr(target, "id", "")
        return tuple(map(self._shape, target.elts)) if hasattr(target, "elts") else name

    def visit_Assign(self, node: ast.Assign) -> Any:
        self.generic_visit(node)
        if isinstance(node.targets[0], (ast.Tuple, ast.List)):
            node.value = _hook("unpack", node, node.value, self._shape(node.targets[0]))
        return node

    def visit_For(self, node: Any) -> Any:
        self.generic_visit(node)
        if not getattr(node, "is_async", False):
            node.iter = _hook("each", node.iter, node.iter, self._shape(node.target))
        return node

    visit_comprehension = visit_For

    def visit_Match(self, node: Any) -> Any:
        kinds = {type(it).__name__ for case in node.cases for it in ast.walk(case.pattern)}
        self.generic_visit(node)
        if kinds & {"MatchClass", "MatchMapping", "MatchSequence", "MatchSingleton"}:
            node.subject = _hook("concrete", node, node.subject)
        return node

    def visit_Raise(self, node: ast.Raise) -> Any:
        self.generic_visit(node)
        node.exc, node.cause = (it and _hook("raised", node, it) for it in (node.exc, node.cause))
        return node

    def visit_ExceptHandler(self, node: ast.ExceptHandler) -> Any:
        self.generic_visit(node)
        node.type = _hook("caught", node, node.type or ast.Name("BaseException", ast.Load()))
        return node

    def visit_FunctionDef(self, node: Any) -> Any:
        is_stub = not isinstance(node, ast.ClassDef) and _is_stub(node)
        self.generic_visit(node)
        node.decorator_list = [it if getattr(it, "attr", "") in ("setter", "deleter")
                               else _hook("decorator", it, _later(it), it.lineno) for it in node.decorator_list]
        if is_stub:
            owner = self._scope(node)[0]
            prefix = f"{owner.name}." if isinstance(owner, ast.ClassDef) else ""
            self._source.replaced[node.lineno] = prefix + node.name
            node.decorator_list = [ast.Attribute(ast.Name(HOOKS, ast.Load()), "stub", ast.Load())]
        return node

    visit_AsyncFunctionDef = visit_ClassDef = visit_FunctionDef

    def visit_Import(self, node: Any) -> Any:
        """Drops an import that is not allowed, which leaves its names unknown."""
        package = "." if getattr(node, "level", 0) else getattr(node, "module", None)
        for it in node.names:
            self._source.modules[it.asname or it.name] = package or it.name
        node.names = [it for it in node.names if (package or it.name) in REAL]
        return node if node.names else ast.copy_location(ast.Pass(), node)

    visit_ImportFrom = visit_Import

    def visit_Module(self, node: ast.Module) -> Any:
        def is_demonstration(it: ast.stmt) -> bool:
            callees = [ast.unparse(call.func) for call in ast.walk(it) if isinstance(call, ast.Call)]
            return any(name.rpartition(".")[2] == getattr(self._source.definition, "name", "") for name in callees)

        node.body = [it for it in node.body if hasattr(it, "decorator_list") or not is_demonstration(it)]
        return self.generic_visit(node)
