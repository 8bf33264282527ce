"""Reports the branches that depend on a value which the runs do not vary, and the lines that no run reaches."""

from __future__ import annotations

import ast
import dis
import inspect
import linecache
from collections import Counter
from contextlib import suppress
from types import CodeType, FrameType
from typing import Any

from .declaration import Declared
from .explorer import Explorer
from .intercept import resolve
from .origins import Ambient, Evaluation, Marks, Origin, derived, is_plain
from .placeholder import Placeholder, untried
from .runtime import Input, Reaction, Respond
from .source import is_own, last_name, peek, statements

# Between two inputs, a line is examined at most this often.
MAX_VISITS = 1_000

Site = tuple[object, Any]
"""A test, and the source of the value that it tests."""


class Branches:
    """Follows all executions of the function `code`. `source` is the text of its file, if that cannot be read."""

    def __init__(self, explorer: Explorer, code: CodeType, source: str | None = None) -> None:
        self._explorer, self._code, self._main = explorer, code, code.co_filename
        self._files = {} if source is None else {self._main: statements(source)}
        self._reached: set[int] = set()
        self._doubts: dict[Site, int] = {}
        self._settled: set[Site] = set()
        """The tests whose other side is tried, or that only guard a compensation."""
        self._guards: dict[Site, tuple[int, bool]] = {}
        """The tests of a step's presence since the last input, their lines, and whether they only skip a block."""
        self.restart()

    def restart(self) -> None:
        self._marks = Marks()
        self._frames: dict[FrameType, Evaluation] = {}
        self._visits: Counter[tuple[str, int]] = Counter()
        self._outcomes: dict[Site, object] = {}
        self._fresh: set[Declared] = set()
        """The calls that have returned since the last fault."""
        self._started: Declared | None = None
        self._failed: Declared | None = None
        """The call that has just failed, until one other than its compensation starts."""

    def watching(self, respond: Respond) -> Respond:
        """Returns a function like `respond` that also notes each call and its outcome."""
        def watched(reaction: Reaction) -> Input | None:
            started = [it.declared for it in reaction.starts if it.declared]
            if any(it.declared for it in reaction.abandons):
                self._fresh.clear()
            is_rollback = bool(started) and started[0].role in ("compensation", "handover")
            for site, (line, only_skips) in self._guards.items():
                if is_rollback and only_skips:
                    self._settled.add(site)
                elif not is_rollback and site[1] in self._fresh:
                    self._doubts.setdefault(site, line)
            self._guards.clear()
            self._visits.clear()
            if self._failed and any(it is not self._failed.compensation for it in started):
                self._failed = None
            self._started = started[-1] if started else self._started
            event = respond(reaction)
            declared = event.call.declared if event and event.call else None
            if event and (event.failure or event.on == "cancel"):
                self._fresh, self._failed = set(), declared
            elif event and event.call and not declared and self._started not in self._fresh:
                # A timer overtakes the latest call.
                self._failed = self._started
            elif event and declared and type(event.value) is Placeholder:
                self.mark(event.value, declared)
            return event

        return watched

    def mark(self, value: object, declared: Declared) -> None:
        """Notes that a call returns `value` in place of a declared result."""
        self._fresh.add(declared)
        self._failed = None if self._failed is declared else self._failed
        if isinstance(value, str):
            self._marks.texts[str(value)] = declared
        else:
            self._marks.add(value, "", Origin(declared, True))
        target = resolve(declared.target)
        self._return(target.function.__name__ if target else declared.name, Origin(declared, True))

    def judge(self, succeeded: Any, result: object, line: int) -> None:
        """Notes that the function returns `result` to the test `succeeded`, which may be None."""
        with suppress(Exception):
            verdict = succeeded and succeeded(result)
            origin = self._marks.of(verdict) or (None if resolve(succeeded) else self._marks.of(result))
            if succeeded and origin:
                self._doubts.setdefault((None, origin.source), line)

    def finish(self) -> None:
        """Gives the explorer the problems and the unreached lines."""
        for site, line in self._doubts.items():
            if site not in self._settled:
                self._explorer.report(line, untried(site[1].name) if isinstance(site[1], Declared) else (
                    f"a branch depends on {site[1].value}, so only one side is tried; move its test into a function, "
                    "list that in `no_effect`, and give it both `results` with `one_of(...)`"
                ))
        table = self._statements(self._main)
        if not table:
            message = "the source of the function cannot be read, so its branches are not checked; define it in a file"
            self._explorer.report(self._code.co_firstlineno, message)
        reached = {it for line in self._reached for it in table.get(line, ())}
        missed = {it for line in _lines(self._code) for it in table.get(line, ())} - reached
        definitions = (ast.FunctionDef, ast.AsyncFunctionDef)
        lines = {it.lineno for it in missed if isinstance(it, ast.stmt) and not isinstance(it, definitions)}
        self._explorer.unreached = sorted(lines)

    def _statements(self, file: str) -> dict[int, list[Any]]:
        if file not in self._files:
            self._files[file] = statements("".join(linecache.getlines(file))) if is_own(file, self._main) else {}
        return self._files[file]

    def trace(self, frame: FrameType, event: str, argument: Any) -> None:
        """Takes an event of `sys.settrace`."""
        file = frame.f_code.co_filename
        if self._visits.get((file, frame.f_lineno)) == MAX_VISITS and frame not in self._frames:
            return
        table = self._statements(file)
        try:
            if table and event == "line":
                self._on_line(frame, table.get(frame.f_lineno, []))
            elif table:
                self._on_event(frame, event, argument)
        except Exception as error:
            # The user's code would handle the exception as a failure of its own.
            message = f"the branches on this line cannot be followed ({type(error).__name__}); split it up"
            self._explorer.report(self._line(frame), message)

    def _on_line(self, frame: FrameType, nodes: list[Any]) -> None:
        current = self._frames.get(frame)
        place = frame.f_code.co_filename, frame.f_lineno
        self._visits[place] = min(self._visits[place] + 1, MAX_VISITS)
        if current and (current.nodes != nodes or self._visits[place] == MAX_VISITS):
            self._leave(current, frame.f_lineno)
        if frame.f_code.co_filename == self._main:
            self._reached.add(frame.f_lineno)
        if nodes and self._visits[place] < MAX_VISITS and (self._marks.values or not all(map(is_plain, nodes))):
            if frame not in self._frames:
                self._frames[frame] = Evaluation(frame, nodes, self._marks, self._main, self._on_test)
            self._frames[frame].visit()

    def _on_event(self, frame: FrameType, event: str, argument: Any) -> None:
        current, code = self._frames.get(frame), frame.f_code
        if current is None:
            if event == "call" and frame.f_back in self._frames:
                self._pass(self._frames[frame.f_back], frame)
        elif event == "exception":
            if not issubclass(argument[0], StopIteration):
                current.values.clear()
                self._leave(current, "raise" if isinstance(current.nodes[-1], ast.Raise) else None)
        elif event == "call" or code.co_flags & inspect.CO_GENERATOR:
            current.visit()
        elif dis.opname[code.co_code[frame.f_lasti]].startswith("RETURN"):
            has_value = code.co_name == "<lambda>" or isinstance(current.nodes[-1], ast.Return)
            computed = derived(current.values.get(current.nodes[-1]) if has_value else None, argument)
            origin = self._marks.of(argument) or computed
            current.store(current.nodes[-1], None, argument)
            self._leave(current, argument if type(argument) is bool else "return")
            if origin:
                self._marks.add(argument, code.co_name, origin)
            if origin or (self._failed and (argument is None or argument is False)):
                self._return(code.co_name, origin)

    def _pass(self, caller: Evaluation, frame: FrameType) -> None:
        code = frame.f_code
        names = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
        for place, name in enumerate(it for it in names if it not in ("self", "cls")):
            origin = caller.passed.get((code.co_name, place)) or caller.passed.get((code.co_name, name))
            if origin:
                self._marks.add(frame.f_locals.get(name), name, derived(origin, frame.f_locals.get(name)))

    def _return(self, name: str, origin: Origin | None) -> None:
        for waiting in [it for it in self._frames.values() if name in it.callees]:
            if origin and isinstance(last := waiting.nodes[-1], ast.stmt):
                self._marks.next_statements.add((origin.source, (last.end_lineno or 0) + 1, last.col_offset))
            waiting.returned[name] = origin
            waiting.visit()

    def _leave(self, current: Evaluation, outcome: object) -> None:
        """Ends the statements of a line. `outcome` tells apart the ways in which they can end."""
        del self._frames[current.frame]
        for node, origin in current.values.items():
            method = getattr(node.value, "func", None) if isinstance(node, ast.Expr) else None
            if isinstance(method, ast.Attribute) and method.attr in ("append", "update"):
                current.store(node, None, peek(method.value, current.frame))
            for target in getattr(node, "targets", [node.target] if hasattr(node, "target") else []):
                for it in getattr(target, "elts", [target]):
                    value = peek(it, current.frame)
                    self._marks.add(value, last_name(it), derived(origin, value))
                    outcome = value if type(value) is bool else outcome
                current.store(node, target, peek(target, current.frame))
        if current.tests_clock and outcome is not None:
            # A loop that reaches its deadline takes both sides within one run.
            site = _clock_site(current)
            if self._outcomes.setdefault(site, outcome) != outcome:
                self._settled.add(site)

    def _on_test(self, current: Evaluation, node: ast.AST, origin: Origin | None, is_presence: bool) -> None:
        if origin is None:
            if is_presence and self._failed and current.is_empty(node):
                # The failure has led here as an empty result would.
                self._settled.add((node, self._failed))
            return
        site: Site = (node if origin.is_bare else None, origin.source)
        if isinstance(origin.source, Declared):
            if is_presence and origin.is_bare and origin.source.role == "step":
                self._guards[site] = self._line(current.frame), _only_skips(current.nodes[0])
                return
        elif is_presence and type(peek(node, current.frame)).__name__ in ("str", "datetime"):
            return
        elif origin.source is Ambient.CLOCK:
            current.tests_clock, site = True, _clock_site(current)
        self._doubts.setdefault(site, self._line(current.frame))

    def _line(self, frame: FrameType | None) -> int:
        while frame and (frame.f_code.co_filename != self._main or frame.f_code.co_name == "<module>"):
            frame = frame.f_back
        return frame.f_lineno if frame else self._code.co_firstlineno


def _clock_site(current: Evaluation) -> Site:
    caller = current.frame.f_back
    return (current.nodes[0], caller and caller.f_lineno), Ambient.CLOCK


def _only_skips(node: ast.AST) -> bool:
    exits = (ast.Return, ast.Raise, ast.Break, ast.Continue)
    return isinstance(node, ast.If) and not node.orelse and not any(isinstance(it, exits) for it in ast.walk(node))


def _lines(code: CodeType) -> set[int]:
    inner = [_lines(it) for it in code.co_consts if isinstance(it, CodeType)]
    return {line for _, line in dis.findlinestarts(code) if line}.union(*inner)
