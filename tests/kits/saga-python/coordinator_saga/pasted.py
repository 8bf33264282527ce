"""Checks a pasted function without calling anything real: its arguments and unknown names are stand-ins."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from types import CodeType
from typing import Any

from .base import BaseSaga
from .declaration import DeclarationError, Declared, Returns, finding, returns
from .execution import TIMEOUT
from .explorer import Explorer
from .pasted_execution import Runner, Running
from .pasted_source import FILE, Source
from .pasted_survey import (
    HAS_RETURNED,
    KEY,
    MAX_REPEATS,
    WRITES,
    Refusal,
    Survey,
    is_write,
    looks_failed,
    looks_refused,
)
from .pasted_values import MARKED, StandIn, plain, show
from .pasted_world import IN_TRANSACTION, UNAWAITED, Made, Place
from .run import Bounds
from .runtime import Call, Failure, Input, Respond

__all__ = ["Pasted", "survey"]

# After this many runs, each further test takes only its usual side.
MAX_RUNS = 2_000
VARIED_CHOICES = 4

_REPEATS = (
    f"A test that a run repeats more than {VARIED_CHOICES} times keeps its outcome. "
    f"A loop that could repeat it {MAX_REPEATS} times is taken to have no limit, and ends after 2 repeats"
)
_READS = re.compile(r"(?!.*(create|update|delete)).*[. ](get|first|all|exists|count|query|scalar|fetch|SELECT)")
_SESSION_WRITES = re.compile(r"(.*[._])?(db|session)\.(add|add_all|merge)")
_TWICE = (
    "is called again while an earlier request is in effect, so it may apply twice; "
    "undo that one first or, if both are wanted, call a separate function for the second"
)
_UNTRIED = "no run takes this branch, or none skips it; remove it, or declare the saga with values that do"
_DISCARDED = "does not raise for a bad status, and its response is discarded; call `raise_for_status()` on it"
_SYNCHRONOUS = "A stand-in that an async function calls without `await` is taken to be synchronous"
_TRANSACTIONS = "A write in a transaction takes effect only with `transaction.commit`"


def survey(source: str, function: str | None = None) -> str:
    """Returns the functions of `source`, and the calls, endings and refusals of the chosen one, as JSON.

    Raises:
        SyntaxError: `source` is not Python.
    """
    parsed = Source(source, function)
    found = _survey(parsed).to_json() if parsed.function else {"calls": [], "endings": [], "refusals": []}
    functions = [{"name": name, "line": it.lineno} for name, it in parsed.functions.items()]
    return json.dumps({"functions": functions, "function": parsed.function, **found})


def _survey(source: Source, fallible: Iterable[str] = ()) -> Survey:
    runner = Runner(source, Explorer(Bounds(1, 1), FILE, 0))
    with runner.watching():
        return Survey(runner, set(fallible))


class Pasted(BaseSaga):
    """The text of a function, and the roles of its calls under the names that `survey` gives them."""

    kit = "python"

    def __init__(
        self,
        source: str,
        *,
        steps: Mapping[str, str | None],
        function: str | None = None,
        no_effect: Sequence[str] = (),
        local: Sequence[str] = (),
        failure_lines: Sequence[int] = (),
        refusal_lines: Sequence[int] = (),
        accepted: Sequence[Mapping[str, Any]] = (),
        confirmed: bool = False,
        **roles: Any,
    ) -> None:
        """Declares a pasted saga. The other arguments are those of `Saga`.

        Args:
            source: The code. Findings name its lines, so it should start on the first line of its file.
            function: The function to check, if there are several.
            local: Calls that only compute, and never fail.
            failure_lines: The lines at which the function ends by returning a failure.
            refusal_lines: The tests and `except` clauses that find that a call has certainly had no effect.
            accepted: Findings that do not fail the check, each with `kind`, `tasks` and `reason`.
            confirmed: Whether a person has confirmed the roles. Otherwise the saga cannot pass.
        """
        buffered = [it for it in local if IN_TRANSACTION in it]
        findings = [finding(it.get("kind", ""), *it.get("tasks", ()), reason=it.get("reason", "")) for it in accepted]
        super().__init__(function, steps=steps, no_effect=[*no_effect, *buffered], accepted=findings, **roles)
        self.source, self.confirmed = source, confirmed
        self.local = set(local) - set(buffered)
        self.failure_lines, self.refusal_lines = failure_lines, refusal_lines

    def _name(self, target: Any) -> str:
        if not isinstance(target, str):
            raise DeclarationError("a call of pasted code must be named by a string")
        return target

    def _definition(self) -> tuple[str, CodeType]:
        try:
            self._parsed = parsed = Source(self.source, self.function)
        except SyntaxError as error:
            raise DeclarationError(f"line {error.lineno} of the source is not valid Python: {error.msg}") from None
        if parsed.function is None:
            raise DeclarationError(f"`function` must name one of the source's functions: {list(parsed.functions)}")
        if not self._options["steps"]:
            empty = f"no call of `{parsed.function}` has an effect, so there is nothing to check"
            self.declared_line, message = _survey(parsed).runner.rejection or (parsed.definition.lineno, empty)
            raise DeclarationError(message)
        code = parsed.statements[0].replace(co_filename=self.declared_file, co_firstlineno=parsed.definition.lineno)
        return parsed.function, code

    def _record(self, bounds: Bounds) -> dict[str, object]:
        self._reached: set[int] = set()
        recording = super()._record(bounds)
        reached = self._reached
        unreached = sorted(line for it in self._parsed.lines.values() if it & reached for line in it - reached)
        if self._parsed.replaced:
            recording["replaced"] = [*dict.fromkeys(name for _, name in sorted(self._parsed.replaced.items()))]
        return {**recording, "judged": True, "pasted": True, "unconfirmed": not self.confirmed, "unreached": unreached}

    def _explore(self, explorer: Explorer, declared: list[Declared], code: CodeType) -> None:
        calls = {it.name: it for it in declared}
        found = _survey(self._parsed, calls)
        for use, name in found.names.items():
            if name not in calls and name not in self.local and found.shared_names[use] in calls:
                found.names[use] = found.shared_names[use]
        runner, runs = found.runner, 0
        runner.explorer, runner.reached = explorer, self._reached
        for use, name in reversed(found.names.items()):
            if name in calls:
                calls[name].line = runner.line(use)
                calls[name].idempotent |= use.name.endswith(".commit") and found.is_retried_commit(name)

        def runtime(respond: Respond) -> None:
            nonlocal runs
            runs += 1
            runner.run(_Recorded(self, found, calls, runs > MAX_RUNS), respond)

        with runner.watching():
            explorer.explore(runtime)
        for index, it in enumerate(self._parsed.branches if runs <= MAX_RUNS else ()):
            is_guard = (it.exit.startswith("raise") or looks_failed(it.exit)) and runner.exposed.isdisjoint(it.deciding)
            # A handover usually follows the last failure that the bounds allow.
            guards_alert = runner.roles.get(self._parsed.guarded.get(it.deciding[0], 0)) == {"handover"}
            if index not in runner.taken and it.deciding[0] in runner.reached and not (is_guard or guards_alert):
                explorer.report(it.line, _UNTRIED)


class _Recorded(Running):
    """A run whose outcomes the explorer decides."""

    def __init__(self, saga: Pasted, found: Survey, calls: dict[str, Declared], is_hurried: bool) -> None:
        super().__init__(found.runner)
        self._saga, self._survey, self._calls, self._is_hurried = saga, found, calls, is_hurried
        self._last: dict[Place, Any] = {}
        self._refused: dict[Made, Refusal] = {}
        self._requests: list[str] = []
        """The arguments of the steps so far."""

    def reach(self, line: int, can_end: bool) -> None:
        super().reach(line, can_end)
        self.runner.reached.add(line)
        if self._requests:
            self.runner.exposed.add(line)

    def take(self, branch: int) -> None:
        self.runner.taken.add(branch)

    def expect(self, made: Made, kind: Any) -> None:
        name = getattr(kind, "__name__", kind)
        owners = self._survey.excluded.get((made.use, name), ())
        if any(it.use in owners and not it.has_failed for it in self.made):
            self.report(f"it is unknown whether `{made.use.name}` raises `{name}`; give that call a `try` of its own")

    def decide(self, place: Place, options: tuple[Any, ...]) -> Any:
        count, is_endless = self.count(place), place in self._survey.endless
        if count > (2 if is_endless else VARIED_CHOICES) and self._last[place] in options:
            self.runner.explorer.notes.add(_REPEATS)
            options = tuple(it for it in options if (it != self._last[place]) == is_endless)
            self._last[place] = options[0]
            return options[0]
        if isinstance(options[0], bool) and self._survey.usual.get(place) is options[1]:
            options = options[::-1]
        if self._is_hurried:
            self.report("the function has too many combinations of tests to try; paste only the part with the steps")
        written = tuple(it != self.is_negated if isinstance(it, bool) else it for it in options)
        choice = Call(None, place[1], choices=written[:1] if self._is_hurried else written)
        self._last[place] = options[written.index(self.execution.block(choice).value)]
        return self._last[place]

    def _is_query(self, made: Made) -> bool:
        """A query that finds nothing is a choice. As a failure, it would keep the later steps from failing."""
        return self._declared(made).role == "no-effect"

    def _refuses(self, made: Made, name: str, line: int) -> bool:
        """Returns whether a handler's class means a refusal. The handler of a query has no row to say so."""
        return line in self._saga.refusal_lines or (self._is_query(made) and looks_refused(name))

    def _refusals(self, made: Made) -> dict[str, Refusal]:
        tests = {} if self._is_query(made) else self._survey.refusals.get(made.use, {})
        # Only the tests of a step have rows, but a refused undo or alert must not count as done.
        is_recovery = self._declared(made).role in ("compensation", "handover")
        lines = self._saga.refusal_lines
        return {question: it for question, it in tests.items() if it.line in lines or (is_recovery and it.is_likely)}

    def answer(self, made: Made, question: str, site: int, usual: bool) -> bool:
        refused, refusal = self._refused.get(made), self._refusals(made).get(question)
        if refused and question in refused.answers:
            return refused.answers[question]
        if refusal:
            return refusal.answers[question] == bool(refused)
        if not refused and HAS_RETURNED.fullmatch(question) and self._declared(made).role == "step":
            is_recovering = any(it.has_failed for it in self.made[self.made.index(made):])
            if is_recovering or (site, *self.stack()) not in self._survey.deciding:
                return question.startswith("$")
        return bool(self.choose(site, (usual, not usual)))

    def is_refusal(self, made: Made, question: str) -> bool:
        return question in self._refusals(made)

    def is_local(self, made: Made) -> bool:
        name = self._survey.name(made.use)
        return name not in self._calls and (name in self._saga.local or (name is None and made.looks_local))

    def _declared(self, made: Made) -> Declared:
        name = self._survey.name(made.use)
        if name is None or name not in self._calls:
            self.reject(f"`{name or made.use.name}` has no role; say whether it has an effect")
        return self._calls[name]

    def _failures(self, made: Made) -> tuple[Failure, ...]:
        failures = [Failure("Exception", "error", cause=Exception), Failure("TimeoutError", "timeout", cause=TIMEOUT)]
        for name, (cause, line) in self._survey.classes.get(made.use, {}).items():
            kind = "timeout" if "Timeout" in name else "refusal" if self._refuses(made, name, line) else "error"
            if cause is not TIMEOUT and not (kind == "refusal" and self._is_query(made)):
                failures.append(Failure(name, kind, cause=cause))
        for number, (question, refusal) in enumerate(self._refusals(made).items(), 1):
            kind = "refusal" if refusal.error else "negative"
            failures.append(Failure("Refused" + f" {number}" * (number > 1), kind, cause=returns(question)))
        return tuple(failures)

    def perform(self, made: Made, is_async: bool) -> Any:
        stack, declared = self.stack(), self._declared(made)
        for line in stack:
            self.runner.roles.setdefault(line, set()).add(declared.role)
        if declared.role == "step" and made.use not in self._survey.forward:
            self._check_repeat(made, declared)
        if not is_async:
            self._check_await(made, declared)
        if declared.role != "no-effect" and _hides_status(made) and self._survey.is_discarded(made.use):
            self.report(f"`{declared.name}` {_DISCARDED}")
        if made.use.name.endswith(".commit") and declared.role == "compensation":
            self._check_undoing_commit(made, declared)
        if IN_TRANSACTION in declared.name and declared.role == "no-effect":
            self.runner.explorer.notes.add(_TRANSACTIONS)
        parameters = _unmarked(plain(made.arguments))
        if declared.role in ("step", "compensation"):
            self._check_keys(declared, show(parameters).replace("\\", ""))
        call = Call(declared, self.runner.line(made.use), failures=self._failures(made), parameters=parameters)
        call.result = made.text
        return self._await(made, call) if is_async else self._receive(made, self.execution.block(call))

    def _check_await(self, made: Made, declared: Declared) -> None:
        if any(it.name == made.use.name for it in self.runner.awaited):
            self.report(f"`{declared.name}` {UNAWAITED}")
        elif self.runner.awaited and declared.role != "no-effect":
            self.runner.explorer.notes.add(_SYNCHRONOUS)

    def _check_undoing_commit(self, commit: Made, declared: Declared) -> None:
        """A commit undoes nothing if the write before it has failed."""
        for made in reversed(self.made[:-1]):
            if made.use.name == commit.use.name or is_write(made, commit.use.name):
                if made.has_failed and made.use.name != commit.use.name and made.use not in self._survey.forward:
                    self.report(f"`{declared.name}` follows a failed `{made.use.name}`; retry that, or alert a person")
                return

    def _check_repeat(self, made: Made, declared: Declared) -> None:
        """The importer cannot count two uses of one function together, because each has its own name."""
        later: list[Declared] = []
        for it in reversed(self.made):
            other = self._declared(it)
            is_held = other.role == "step" and not it.has_failed and other.compensation not in later
            if is_held and other is not declared and it.use[:2] == made.use[:2]:
                self.report(f"`{made.use.name}` {_TWICE}")
            later.append(other)

    def _check_keys(self, declared: Declared, request: str) -> None:
        for (name, text), count in self.computed.items():
            if count > 1 and text in request and any(text in it for it in self._requests):
                self.report(f"`{name}` may give another value each time; call it once, or paste its definition too")
        declared.idempotent |= declared.role == "step" and bool(KEY.search(request))
        self._requests.append(request)
        self.runner.exposed.update(self.stack())

    async def _await(self, made: Made, call: Call) -> None:
        self._receive(made, await self.execution.start(call))

    def _receive(self, made: Made, event: Input) -> None:
        made.has_failed = event.failure is not None
        if event.failure and isinstance(event.failure.cause, Returns):
            refusal = self._refused[made] = self._refusals(made)[str(event.failure.cause.value)]
            if refusal.error:
                raise self.exception(refusal.error, made)
        elif event.failure:
            raise self.execution.raised_by(self._declared(made), self.exception(event.failure.cause, made))
        elif self._is_query(made):
            self.is_negated = False
            for name, (cause, line) in self._survey.classes.get(made.use, {}).items():
                if self._refuses(made, name, line) and self.decide((0, line, *made.use.place), (False, True)):
                    made.has_failed = made.use.name.endswith(IN_TRANSACTION)
                    raise self.exception(cause, made)

    def is_success(self, result: object) -> bool:
        if self.last_line in self._saga.failure_lines:
            return False
        if isinstance(result, StandIn) and result._term_.result in self._refused and result._term_.owner is None:
            return False
        if self.last_line in self._survey.mixed and looks_failed(result):
            return False
        self._report_lost_writes()
        return True

    def _needs_commit(self, made: Made) -> bool:
        name = made.use.name
        if name.endswith(IN_TRANSACTION):
            return not _READS.match(name)
        owner, _, method = name.rpartition(".")
        commit = self._calls.get(f"{owner}.commit")
        writes = WRITES.fullmatch(method) if commit else _SESSION_WRITES.fullmatch(name)
        return bool(writes) and not (commit or self._declared(made)).optional

    def _is_committed(self, made: Made) -> bool:
        """A commit that fails is left to the search."""
        if made.use.name.endswith(IN_TRANSACTION):
            return made in self.committed
        ends = [f"{made.use.name.rpartition('.')[0]}.{it}" for it in ("commit", "rollback", "close")]
        later = (it.use.name for it in self.made[self.made.index(made):] if it.use.name in ends)
        return not made.has_failed and next(later, "") == ends[0]

    def _report_lost_writes(self) -> None:
        writes = [*filter(self._needs_commit, self.made)]
        committed = {(it.use.name, show(it.arguments)) for it in writes if self._is_committed(it)}
        for it in writes:
            if (it.use.name, show(it.arguments)) not in committed:
                name, advice = it.use.name.removesuffix(IN_TRANSACTION), "commit it, or report a failure"
                message = f"the function can succeed although `{name}` was not committed; {advice}"
                self.runner.explorer.report(self.runner.line(it.use), message)


def _hides_status(made: Made) -> bool:
    """Returns whether a call belongs to an HTTP client that returns a bad status like any other."""
    term = made.callee._term_
    while term.owner is not None or term.call:
        term = (term.call[0] if term.call else term.owner)._term_
    is_request = re.search(r"\b(get|post|put|patch|delete|request|send)$", made.use.name)
    return bool(is_request) and (term.module or term.name) in ("requests", "httpx")


def _unmarked(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _unmarked(it) for key, it in value.items()}
    if isinstance(value, list):
        return [_unmarked(it) for it in value]
    return MARKED.sub(r"\1", value) if isinstance(value, str) else value
