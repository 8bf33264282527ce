"""Executes a function once for each sequence of inputs, depth first, and builds the tree of its runs."""

from __future__ import annotations

import linecache
from collections.abc import Generator
from itertools import pairwise
from types import CodeType
from typing import NamedTuple

from . import retries, tree
from .branches import Branches
from .declaration import Declared
from .run import Bounds, Request, Run, Unsupported
from .runtime import Input, Reaction, Runtime, unsupported
from .tree import Edge, Entry, Node
from .values import Leaves, Table, differs

MAX_EXECUTIONS = 50_000
MAX_NODES = 190_000
MAX_DEPTH = 500
MAX_PROBES = 500

_CHANGED = "the function made different calls when it ran again"
_REMEDY = "pass random ids and the time in `args`, and keep no state between runs"

_Walk = Generator[Input | None, Reaction, None]
"""Yields the inputs of one execution, and receives its reactions."""


class _Path(NamedTuple):
    """An edge, and the path from the root to its node."""

    edge: Edge
    parent: _Path | None
    depth: int = 0
    has_fault: bool = False
    """Whether an edge on the path is a failure or a cancellation."""

    def extend(self, edge: Edge) -> _Path:
        return _Path(edge, self, self.depth + 1, self.has_fault or edge.on in ("failure", "cancel"))


class Explorer:
    """Records one function. A runtime may add to `notes`, and call `report` and `give_up`."""

    def __init__(self, bounds: Bounds, code: CodeType) -> None:
        self.notes: set[str] = set()
        self.reached: dict[str | None, dict[str, None]] = {}
        """The names of the calls that any run has made, and the names of their errors."""
        self.branches = Branches(code, self.report)
        self.values = Table()
        self.inputs: int | None = None
        """The index of the function's arguments in `values`."""
        self._bounds = bounds
        self._file = code.co_filename
        self._line = code.co_firstlineno
        self._nodes: list[Node] = []
        self._problems: dict[str, int] = {}
        self._unexplored = [_Path(Edge("start"), None)]
        self._unexplored_faults: list[_Path] = []
        """These paths wait for all runs without faults, which show the steps that are fallbacks."""
        self._usual_calls: set[Entry] = set()
        self._withheld: dict[object, _Path] = {}
        """A path for each failure that the bounds exclude, by the failure and the last calls before it."""
        self._expected: dict[Declared, dict[str, Request]] | None = None
        self._endless: set[tuple[str | None, int, str, int]] = set()
        self._has_given_up = False
        self._issued: set[str] = set()
        self._usual: Leaves | None = None
        """The result of the first run that returns without a fault."""
        self._returns: dict[tuple[Leaves, int], list[Node]] = {}
        """The endings that return, by their result and the line of its return."""

    def report(self, line: int, message: str) -> None:
        """Adds a problem, which prevents a pass."""
        self._problems.setdefault(message, line)

    def give_up(self, line: int, message: str) -> None:
        """Adds a problem, and starts no further execution."""
        self.report(line, message)
        self._has_given_up = True

    def explore(self, runtime: Runtime) -> None:
        for _ in range(MAX_EXECUTIONS):
            run = Run(self._bounds, self.notes, self.values, self._usual_calls)
            self._execute(runtime, self._walk(run, (self._unexplored or self._unexplored_faults).pop()))
            if self._expected is None:
                self._expected = run.made
            if not (self._unexplored or self._unexplored_faults) or self._has_given_up:
                return
            if len(self._nodes) > MAX_NODES:
                break
        self.give_up(self._line, "the function has too many runs; lower the bounds, or use fewer concurrent calls")

    def probe(self, runtime: Runtime) -> None:
        """Tries the failures that the bounds exclude, to learn which handlers only the bounds keep the runs out of."""
        before = dict(self._problems), self._has_given_up
        with self.branches.probing():
            for path in list(self._withheld.values())[:MAX_PROBES]:
                if self._has_given_up or not self.branches.has_unentered_handler():
                    break
                self._execute(runtime, self._probe(Run(self._bounds, set(), Table(), self._usual_calls), path))
        self._problems, self._has_given_up = before

    def _note_result(self, run: Run, node: Node) -> None:
        if not node.end or "returned" not in node.end:
            return
        returned, node.end = node.end["returned"], {"kind": "succeeded"}
        self._issued |= run.issued
        if not run.is_disturbed:
            self._usual = self._usual or returned.leaves
        if returned.leaves:
            self._returns.setdefault((returned.leaves, returned.line), []).append(node)

    def _mark_other_results(self) -> None:
        numbers: dict[Leaves, int] = {}
        for (own, line), nodes in self._returns.items():
            if self._usual and differs(own, self._usual, self._issued, linecache.getline(self._file, line)):
                for node in nodes:
                    node.differs, node.returned = line, numbers.setdefault(own, len(numbers))

    def to_json(self) -> dict[str, object]:
        self._mark_other_results()
        nodes = self._nodes or [Node([], [], None)]
        runs = {"values": self.values.to_json(), "inputs": self.inputs, **tree.to_json(nodes)}
        problems = [{"line": line, "message": message} for message, line in self._problems.items()]
        branches = [] if self._has_given_up else self.branches.to_json()
        return {**runs, "notes": sorted(self.notes), "problems": problems, "branches": branches}

    def _execute(self, runtime: Runtime, walk: _Walk) -> None:
        next(walk)
        errors: list[Exception] = []

        def respond(reaction: Reaction) -> Input | None:
            try:
                return walk.send(reaction)
            except StopIteration:
                return None
            except Exception as error:
                # The user's code is on the stack, and could catch it.
                errors.append(error)
                return None

        runtime(self.branches.watching(respond))
        if errors:
            raise errors[0]

    def _replay(self, run: Run, target: _Path) -> Generator[Input | None, Reaction, Reaction | str | None]:
        """Follows a path, and returns the outcome of its last edge, or None if the function has changed."""
        paths = [target]
        while paths[-1].parent:
            paths.append(paths[-1].parent)
        outcome: Reaction | str = yield None
        for before, path in pairwise(reversed(paths)):
            assert isinstance(before.edge.to, int)
            if not isinstance(outcome, Reaction):
                self.give_up(self._line, f"{_CHANGED}; {_REMEDY}")
                return None
            recorded = self._nodes[before.edge.to]
            if not self._repeats(run, self._observe(run, outcome, before.depth), recorded):
                return None
            if path.edge is not recorded.edges[0]:
                run.is_first, run.expected = False, self._expected or {}
            outcome = yield from self._follow(run, path.edge)
        return outcome

    def _walk(self, run: Run, path: _Path) -> _Walk:
        """Replays a path, and then adds nodes along their first edges until the run ends."""
        outcome = yield from self._replay(run, path)
        while isinstance(outcome, Reaction):
            node = self._observe(run, outcome, path.depth)
            if not path.has_fault:
                self._usual_calls.update(it.task() for it in node.starts)
                run.fallbacks.clear()
            self._add(run, node, outcome, path)
            if node.end:
                return
            path = path.extend(node.edges[0])
            outcome = yield from self._follow(run, path.edge)
        path.edge.to = outcome

    def _probe(self, run: Run, path: _Path) -> _Walk:
        """Replays a path that ends with a failure, and goes on with that failure for as long as the call is retried."""
        failure, outcome = path.edge, (yield from self._replay(run, path))
        assert failure.call is not None
        for _ in range(path.depth, MAX_DEPTH):
            if not isinstance(outcome, Reaction) or self._observe(run, outcome, 0).end:
                return
            edges = [it for it in run.edges(outcome) if it.to is None]
            again = [it for it in edges if it.on == "failure" and it.call and it.call.name == failure.call.name]
            if not edges:
                return
            outcome = yield from self._follow(run, next((it for it in again if it.index == failure.index), edges[0]))

    def _observe(self, run: Run, reaction: Reaction, depth: int) -> Node:
        try:
            node = run.observe(reaction)
        except Unsupported as error:
            return Node([], [], unsupported(error.line, str(error)))
        if depth == MAX_DEPTH and not node.end:
            line = run.history[-1].line
            message = f"a run has not ended after {MAX_DEPTH} calls; give this loop a limit, or a result that ends it"
            self.give_up(line, message)
            node.end = unsupported(line, message)
        return node

    def _add(self, run: Run, node: Node, reaction: Reaction, path: _Path) -> None:
        path.edge.to = len(self._nodes)
        node.result = self.values.add(run.result)
        self._nodes.append(node)
        self._note_result(run, node)
        for entry in node.starts:
            errors = [it.name for it in entry.failures if it.kind in ("error", "timeout")]
            self.reached.setdefault(entry.name, {}).update(dict.fromkeys(errors))

        edges = [] if node.end else run.edges(reaction)
        if any(it.to is None for it in edges):
            node.edges = edges
            for other in (path.extend(it) for it in reversed(edges[1:]) if it.to is None):
                (self._unexplored_faults if other.has_fault else self._unexplored).append(other)
            calls = tuple((it.declared, it.line) for it in run.history[-2:])
            for edge in run.withheld(reaction):
                self._withheld.setdefault((edge.call, edge.index, calls), path.extend(edge))
        elif not node.end:
            node.end = {"kind": "stuck", "line": reaction.line}

    def _repeats(self, run: Run, node: Node, recorded: Node) -> bool:
        """Returns whether a reaction has the recorded calls, and reports any difference."""
        if node.end or node.abandons != recorded.abandons or _outline(node) != _outline(recorded):
            if not (node.end and node.end["kind"] == "unsupported" and self._has_given_up):
                changed = [it for it in recorded.starts + node.starts if (it in node.starts) != (it in recorded.starts)]
                line = changed[0].line if changed else self._line
                self.give_up(line, f"{_CHANGED}; {_REMEDY}")
            return False
        for pending, entry in zip(reversed(run.pending), reversed(recorded.starts), strict=False):
            if pending.entry.arguments != entry.arguments:
                self.report(entry.line, f"`{entry.name}` got different arguments in a repeated run; {_REMEDY}")
            pending.entry = entry
        return True

    def _follow(self, run: Run, edge: Edge) -> Generator[Input, Reaction, Reaction | str]:
        """Gives the function an input, and returns its reaction, or the target of an edge that has no node."""
        pending = run.find(edge)
        can_repeat = edge.on == "failure" or edge.index > 0
        if pending and can_repeat and run.outcomes(pending, edge.on).total >= retries.RECORDED_ATTEMPTS:
            loop = (pending.key.name, pending.call.line, edge.on, edge.index)
            is_known = edge.to is None and loop in self._endless
            limit = retries.CONFIRMING_ATTEMPTS if is_known else retries.MAX_ATTEMPTS
            last = yield from retries.exhaust(run, pending, edge, limit)
            if last is None:
                self._endless.add(loop)
            return last or ("retry" if edge.on == "failure" else "skip")
        reaction = yield run.take(edge)
        if pending and not pending.call.declared and not pending.is_pause and not run.count_timeout(reaction):
            return "skip"
        return reaction


def _outline(node: Node) -> list[object]:
    return [(it.name, it.line, it.instance, it.attempts, it.failures) for it in node.starts]
