"""Executes a function once for each sequence of inputs, depth first, and builds the tree of its runs."""

from __future__ import annotations

import linecache
from collections.abc import Generator
from typing import NamedTuple

from . import lines, retries, tree
from .declaration import Declared
from .run import Bounds, Request, Run, Unsupported
from .runtime import Input, Reaction, Runtime, unsupported
from .tree import Edge, Node
from .values import Leaves, Table, differs

MAX_EXECUTIONS = 50_000
MAX_NODES = 190_000
MAX_DEPTH = 500

_REMEDY = "pass random ids and the time in `args`, and keep no state between runs"


class _Path(NamedTuple):
    """An edge, and the path from the root to its node."""

    edge: Edge
    parent: _Path | None


class Explorer:
    """Records one function. A runtime may add to `notes`, and call `report` and `give_up`."""

    def __init__(self, bounds: Bounds, file: str, line: int) -> None:
        self.notes: set[str] = set()
        self.reached: set[str | None] = set()
        """The names of the calls that any run has made."""
        self.unreached: list[int] = []
        """The lines of the function that no run has reached."""
        self.values = Table()
        self.inputs: int | None = None
        """The index of the function's arguments in `values`."""
        self._bounds = bounds
        self._file = file
        self._line = line
        self._nodes: list[Node] = []
        self._problems: dict[str, int] = {}
        self._unexplored = [_Path(Edge("start"), None)]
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

    def _report_here(self, message: str) -> None:
        self.report(lines.of_call(self._file, lines.on_stack(self._file)), message)

    def give_up(self, line: int, message: str) -> None:
        """Adds a problem, and starts no further execution."""
        self.report(line, message)
        self._has_given_up = True

    def explore(self, runtime: Runtime) -> None:
        for _ in range(MAX_EXECUTIONS):
            self._execute(runtime, self._unexplored.pop())
            if not self._unexplored or self._has_given_up:
                return
            if len(self._nodes) > MAX_NODES:
                break
        self.give_up(self._line, "the function has too many runs; lower the bounds, or use fewer concurrent calls")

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
        runs = {"values": self.values.to_json(), "inputs": self.inputs, **tree.to_json(self._nodes)}
        problems = [{"line": line, "message": message} for message, line in self._problems.items()]
        unreached = {"unreached": self.unreached} if self.unreached else {}
        return {**runs, "notes": sorted(self.notes), "problems": problems, **unreached}

    def _execute(self, runtime: Runtime, path: _Path) -> None:
        run = Run(self._bounds, self.notes, self.values, self._report_here)
        walk = self._walk(run, path)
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

        runtime(respond)
        if errors:
            raise errors[0]
        if self._expected is None:
            self._expected = run.made

    def _walk(self, run: Run, target: _Path) -> Generator[Input | None, Reaction, None]:
        """Replays the path to `target`, and then adds nodes along their first edges until the run ends."""
        replay = [target]
        while replay[-1].parent:
            replay.append(replay[-1].parent)
        path = replay.pop()
        reaction = yield None
        for depth in range(MAX_DEPTH + 1):
            node = self._observe(run, reaction, depth)
            if isinstance(path.edge.to, int):
                if not self._repeats(run, node, self._nodes[path.edge.to]):
                    return
                first, path = self._nodes[path.edge.to].edges[0], replay.pop()
                if path.edge is not first:
                    run.is_first, run.expected = False, self._expected or {}
            else:
                self._add(run, node, reaction, path)
                if node.end:
                    return
                path = self._unexplored.pop()
            outcome = yield from self._follow(run, path.edge)
            if not isinstance(outcome, Reaction):
                path.edge.to = outcome
                return
            reaction = outcome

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
        self.reached.update(it.name for it in node.starts)
        edges = [] if node.end else run.edges(reaction)
        if any(it.to is None for it in edges):
            node.edges = edges
            self._unexplored += [_Path(it, path) for it in reversed(edges) if it.to is None]
        elif not node.end:
            node.end = {"kind": "stuck", "line": reaction.line}

    def _repeats(self, run: Run, node: Node, recorded: Node) -> bool:
        """Returns whether a reaction has the recorded calls, and reports any difference."""
        if node.end or node.abandons != recorded.abandons or _outline(node) != _outline(recorded):
            if not (node.end and node.end["kind"] == "unsupported" and self._has_given_up):
                changed = [it for it in recorded.starts + node.starts if (it in node.starts) != (it in recorded.starts)]
                line = changed[0].line if changed else self._line
                self.give_up(line, f"the function made different calls when it ran again; {_REMEDY}")
            return False
        for pending, entry in zip(reversed(run.pending), reversed(recorded.starts)):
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
