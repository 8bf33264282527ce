"""Finds the calls, endings and refusals of pasted code, by trying each test and each failure at least once."""

from __future__ import annotations

import inspect
import re
import sys
from collections import Counter, deque
from collections.abc import Callable
from typing import Any, NamedTuple

from .execution import TIMEOUT
from .pasted_execution import Runner, Running
from .pasted_values import MARKED, StandIn, plain, refusing, show
from .pasted_world import ENDLESS, IN_TRANSACTION, Made, Place, Use

MAX_RUNS = 600
# A loop that repeats a test or a failed call this often is taken to have no limit.
MAX_REPEATS = 64
HAS_RETURNED = re.compile(r"(Eq\()?\$(\.(\w+_)?id)?(?(1), None\))")
KEY = re.compile("idempoten", re.I)
WRITES = re.compile(r"add|add_all|bulk_\w+|delete|exec|execute|executemany|insert|merge|save|update")
_UNDOING = re.compile("refund|release|cancel|roll_?back|revert|undo|void|compensat|restore|error|fail", re.I)
_FAILURE = re.compile(
    r"^(return )?[(\[]?False|(ok|success)'?(: |=)False|\b[45]\d\d\b|_[45]\d\d_"
    r"|(error|fail)(?!\w*'?(: |=)(None|False|\[]))"
    r"|declin|invalid|reject|denied|BadRequest|Forbidden|not.?found|insufficient|out.of.stock", re.I)
_SUCCESS = re.compile(r"True|\b20[01]\b|success|confirm|\bok\b", re.I)
_REFUSAL = re.compile("declin|insufficient|NotFound|NotExist|invalid|validat|OutOf|CardError|integrity|reject", re.I)
# The parentheses of SQL that call no function.
_GROUPING = re.compile(r"(\b(select|from|join|on|using|where|and|or|not|in|any|exists)|[=<>,%])[\s(]*\(", re.I)


class Refusal(NamedTuple):
    """A test of a result or an error. `answers` has the outcomes of a refusal, and ends with that of this test."""

    line: int
    answers: dict[str, bool]
    is_likely: bool = False
    error: Any = None
    """The class of the exception that is tested, or its name."""


def looks_failed(value: object) -> bool:
    return bool(_FAILURE.search(show(value)))


def looks_refused(name: str) -> bool:
    return bool(_REFUSAL.search(name)) and "Timeout" not in name


def is_write(made: Made, commit: str) -> bool:
    """Returns whether a call changes the database to which `commit` belongs."""
    owner = commit.removesuffix("commit")
    return made.use.name.startswith(owner) and bool(WRITES.fullmatch(made.use.name.rpartition(".")[2]))


def _is_plain_select(text: str) -> bool:
    """Returns whether a text is one SELECT without INTO or a function call, either of which may write."""
    may_write = re.search(r"\(|\binto\b|;\s*\S", _GROUPING.sub(" ", text), re.I)
    return bool(re.match(r"\s*select\s.*\bfrom\b", text, re.I | re.S)) and not may_write


def _url_path(made: Made) -> str | None:
    """Returns the path that a call requests, with `*` for each unknown part."""
    url = made.arguments.get("url", made.arguments.get("0"))
    text = MARKED.sub("*", url) if isinstance(url, str) else ""
    found = re.match(r"(?:\w+://[^/]*|\*)?(/[\w/*.-]+)(?:[?#]|$)", text)
    return found[1] if found else None


def _constant(value: StandIn) -> str:
    return repr(value) if value._term_.name.rpartition(".")[2].isupper() else ""


class Trial(Running):
    """One run. `plan` has the outcomes of some tests and calls, for their first time and for later times."""

    def __init__(self, survey: Survey, plan: dict[Any, Any]) -> None:
        super().__init__(survey.runner)
        self.survey, self.plan = survey, plan
        self.choices: dict[tuple[Place, bool], tuple[Any, tuple[Any, ...], object]] = {}
        self.calls: list[tuple[Made, bool, object]] = []
        self.questions: list[tuple[Made, Place, dict[str, bool]]] = []
        self.errors_of: dict[Made, Any] = {}
        self.error_tests: list[tuple[Made, Refusal]] = []
        self.result = ""
        self.faults: list[Made] = []
        self.has_returned = self.looks_failed = False

    def _context(self) -> object:
        return self.faults[0].use if self.faults else None

    def decide(self, place: Place, options: tuple[Any, ...]) -> Any:
        count = self.count(place)
        usual = 2 if 2 in options else self.survey.usual.get(place, options[0])
        value = self.plan.get((place, count > 1), self.plan.get((place, False), usual))
        if count > MAX_REPEATS:
            self.survey.endless.add(place)
        if value not in options or (count > 2 and place in self.survey.endless and count % 2):
            value = next(it for it in options if it != value)
        self.choices.setdefault((place, count > 1), (value, options, self._context()))
        return value

    def answer(self, made: Made, question: str, site: int, usual: bool) -> bool:
        value: bool = self.choose(site, (usual, not usual))
        if made in self.faults:
            answers = {**made.answers, question: value}
            self.error_tests.append((made, Refusal(self.stack()[0], answers, error=self.errors_of[made])))
        elif not any(it in self.made[self.made.index(made):] for it in self.faults):
            self.questions.append((made, (site, *self.stack()), {**made.answers, question: value}))
            if HAS_RETURNED.fullmatch(question) and (made is not self.made[-1] or not self._follows(made)):
                self.survey.late.add((made.use, question))
        return value

    def is_refusal(self, made: Made, question: str) -> bool:
        refusal = Refusal(self.stack()[0], {question: not self.is_negated}, error=self.errors_of.get(made))
        self.survey.logged.setdefault((made.use, question), refusal)
        return False

    async def discard(self, value: object) -> None:
        """Its calls get the roles that they would have with `await`."""
        if inspect.iscoroutine(value):
            await value

    def _follows(self, made: Made) -> bool:
        """Returns whether the current line is neither in a handler nor in a `finally` block after a call."""
        between = self.source.text[made.use.place[1]:self.stack()[0]]
        return sys.exc_info()[1] is None and not any(it.strip().startswith("finally:") for it in between)

    def is_local(self, made: Made) -> bool:
        self.survey.uses.setdefault(made.use, made)
        return made.looks_local and made.use.name not in self.survey.fallible

    def perform(self, made: Made, is_async: bool) -> None:
        count = self.count(made.use)
        if count > 2 * MAX_REPEATS:
            self.reject(ENDLESS)
        self.calls.append((made, count > 1, self._context()))
        self.survey.after.setdefault(made.use, set()).add(self.faults[-1].use if self.faults else None)
        kind = self.plan.get((made.use, count > 1), self.plan.get((made.use, False)))
        if kind and count <= MAX_REPEATS:
            self.faults.append(made)
            self.errors_of[made] = kind
            raise self.exception(kind, made)

    def expect(self, made: Made, kind: Any) -> None:
        name = kind if isinstance(kind, str) else getattr(kind, "__name__", "")
        is_own = name in self.source.raised and (name in self.source.defined or name == "HTTPException")
        if not is_own and (isinstance(kind, str) or (isinstance(kind, type) and issubclass(kind, Exception))):
            entry = (TIMEOUT if name == "TimeoutError" else kind, self.stack()[0])
            self.survey.classes.setdefault(made.use, {}).setdefault(name, entry)

    def is_success(self, result: object) -> bool:
        text = self.source.returns.get(self.last_line, "")
        self.has_returned = True
        self.result = show(result)
        self.looks_failed = looks_failed(text if isinstance(result, StandIn) and not result._term_.call else result)
        return True

    def work(self) -> tuple[set[str], set[str]]:
        """Returns the names of the calls that seem to advance the saga, and of the others."""
        names = {f"{it.use.name} {it.use.literal}" for it in self.made}
        undoing = set(filter(_UNDOING.search, names))
        return names - undoing, undoing

    def rank(self) -> tuple[int, ...]:
        forward, undoing = self.work()
        return self.has_returned, not self.looks_failed, len(forward), -len(undoing), self.last_line


class Survey:
    """`fallible` names the calls that can fail even if they look local."""

    def __init__(self, runner: Runner, fallible: set[str]) -> None:
        self.runner, self.fallible = runner, fallible
        self.uses: dict[Use, Made] = {}
        self.after: dict[Use, set[Use | None]] = {}
        self.classes: dict[Use, dict[str, tuple[Any, int]]] = {}
        self.excluded: dict[tuple[Use, str], set[Use]] = {}
        """For a call and a class that it is taken not to raise, the calls that do."""
        self.usual: dict[Place, Any] = {}
        self.endless: set[Place] = set()
        self.late: set[tuple[Use, str]] = set()
        """The tests that probably only ask whether an earlier call has returned."""
        self.logged: dict[tuple[Use, str], Refusal] = {}
        """The tests of a result or an error whose sides lead to the same calls."""
        best = max(self._search(False), key=Trial.rank)
        self.usual = {place: it[0] for (place, is_later), it in best.choices.items() if not is_later}
        self.uses = {**{it.use: it for it in best.made}, **self.uses}
        self.trials = self._search(True)
        self.endings = self._endings()
        self.successes = [it for it in self.trials if it.has_returned and not self.endings[it.last_line]]
        self.mixed = {it.last_line for it in self.successes if not it.looks_failed}
        """The lines that return a success, unless the value says otherwise."""
        self.successes = [it for it in self.successes if not it.looks_failed or it.last_line not in self.mixed]
        self.forward = {made.use for it in [best, *self.successes] if not it.faults for made in it.made}
        self.deciding = {place for it in self.successes for place, _ in it.choices}
        """The tests after which the function can still succeed."""
        self.names = self._names()
        self.shared_names = dict(self.names)
        """The names without the separate ones of compensating commits, for a declaration that lacks those."""
        # Copied tests have the numbers that the first rule alone gives.
        self._name_compensating_commits(self._has_new_work)
        self._name_compensating_commits(self._replaces_commit)
        self.refusals = self._refusals()
        self._add_other_tests(best)
        self._assign_classes()

    def _search(self, has_faults: bool) -> list[Trial]:
        plans: deque[dict[Any, Any]] = deque([{}])
        trials: list[Trial] = []
        seen: set[object] = set()
        while plans and len(trials) < MAX_RUNS and not self.runner.has_stalled:
            trial, awaited = Trial(self, plans.popleft()), len(self.runner.awaited)
            self.runner.run(trial, lambda reaction: None)
            if len(self.runner.awaited) > awaited and not self.runner.has_stalled:
                plans.appendleft(trial.plan)
                continue
            trials.append(trial)
            seen.update((key, value, context) for key, (value, _, context) in trial.choices.items())
            changes: list[Any] = [(key, it, at) for key, (_, options, at) in trial.choices.items() for it in options]
            for made, is_later, context in trial.calls if has_faults else ():
                kinds = [Exception, *(kind for kind, _ in self.classes.get(made.use, {}).values())]
                changes += [((made.use, is_later), it, context and self._after(made, context)) for it in kinds]
            for change in changes:
                if change not in seen:
                    seen.add(change)
                    plans.append({**trial.plan, change[0]: change[1]})
        self.runner.has_stalled = False
        return trials

    def _after(self, made: Made, context: object) -> object:
        """A call of the usual run need not fail again after each other failure."""
        return None if None in self.after[made.use] else context

    def _endings(self) -> dict[int, bool]:
        best = max((it for it in self.trials if not it.faults), key=Trial.rank)
        (forward, undoing), returns = best.work(), self.runner.source.returns
        endings: dict[int, bool] = {}
        for it in (it for it in self.trials if it.has_returned):
            text = returns.get(it.last_line, "")
            is_refused = any(refusing(test) == value for made in it.made for test, value in made.answers.items())
            is_short = it.work()[0] < forward and bool(text or is_refused)
            is_early = is_short or it.work()[1] > undoing or text in ("return", "return None")
            is_usual = text not in ("", "return", "return None") and text == returns.get(best.last_line)
            is_failed = it.looks_failed or bool((it.faults or is_early) and not _SUCCESS.search(text))
            is_failed &= it is not best and not (is_usual and it.work()[0] >= forward and not it.faults)
            endings[it.last_line] = endings.get(it.last_line, True) and is_failed
        return endings

    def _lines_like_success(self) -> set[int]:
        """Returns the endings that give the caller the result of a success.

        A bare return that follows a call, but no failure or undo, is left out. As a success, it would excuse
        the steps before it.
        """
        results = {it.result for it in self.successes if not it.looks_failed}
        lines = set()
        for trial in self.trials:
            # The tested call may be a query, so only a refusal of the first call leaves nothing to excuse.
            is_refused = len(trial.made) == 1 and any(refusing(it[0]) == it[1] for it in trial.made[0].answers.items())
            stops_short = trial.result == "None" and trial.made and not (trial.faults or is_refused or trial.work()[1])
            if trial.has_returned and trial.result in results and not trial.looks_failed and not stops_short:
                lines.add(trial.last_line)
        return lines

    def _names(self) -> dict[Use, str]:
        """Numbers the uses of one callee that do different things."""
        forward = {it[:2] for it in self.forward}
        groups: dict[object, str] = {}
        names: dict[Use, str] = {}
        counts: Counter[str] = Counter()
        # `release("a")` gets the number of `reserve("a")`, also if the code undoes its steps in reverse.
        literals = [(it.literal or place) for place, it in enumerate(self.uses)]
        ranks = dict(zip(self.uses, map(literals.index, literals)))
        for use, made in sorted(self.uses.items(), key=lambda it: ranks[it[0]]):
            after = [it for it in self.after.get(use, ()) if it != use]
            first = show(made.arguments.get("0"))
            attempts = [it for it in after if it and it in names and it[:2] == use[:2]]
            if after and after == attempts and all(show(self.uses[it].arguments.get("0")) == first for it in attempts):
                if [*made.arguments] != ["self"]:
                    names[use] = min(names[it] for it in attempts)
                    continue
            is_split = use[:2] in forward and not made.looks_local
            request = {name: it for name, it in made.arguments.items() if not KEY.search(name)}
            key = (use[:2], is_split and re.sub(r"#\d+", "", show(request)))
            for other in (it for it in names if is_split and self._are_alternatives(it, use)):
                groups.setdefault(key, names[other])
            if key not in groups:
                counts[use.name] += 1
                groups[key] = use.name + f" {counts[use.name]}" * (counts[use.name] > 1)
            names[use] = groups[key]
        return {it: names[it] for it in self.uses}

    def _name_compensating_commits(self, is_separate: Callable[[Trial, int, set[str]], bool]) -> None:
        """Gives the next free number to the commits that follow a failure, and that `is_separate` selects."""
        forward = {self.names[use] for use in self.forward}
        renamed: dict[str, str] = {}
        for trial in self.trials:
            for place, made in enumerate(trial.made):
                name = self.names[made.use]
                if made.use.name.endswith(".commit") and made.use not in self.forward and name in forward:
                    if is_separate(trial, place, forward):
                        count = len({it for use, it in self.names.items() if use.name == made.use.name})
                        self.names[made.use] = renamed.setdefault(name, f"{made.use.name} {count + 1}")

    def _has_new_work(self, trial: Trial, place: int, forward: set[str]) -> bool:
        """Returns whether a commit follows another, and has other changes to save than that one."""
        commit, has_written = trial.made[place].use.name, False
        for made in reversed(trial.made[:place]):
            is_new = self.names[made.use] not in forward
            if made.use.name == commit:
                return has_written or is_new or made not in trial.faults
            has_written |= is_new and is_write(made, commit)
        return False

    def _replaces_commit(self, trial: Trial, place: int, forward: set[str]) -> bool:
        """Returns whether a commit runs without the forward one, and never saves its writes or leads to a success."""
        commit = trial.made[place].use
        if any(made.use.name == commit.name for made in trial.made[:place]):
            return False
        succeeds = any(made.use == commit for success in self.successes for made in success.made)
        return not succeeds and not any(self._saves_forward_write(other, commit, forward) for other in self.trials)

    def _saves_forward_write(self, trial: Trial, commit: Use, forward: set[str]) -> bool:
        is_pending = False
        for made in trial.made:
            if made.use == commit and is_pending:
                return True
            is_pending &= made.use.name not in (commit.name, commit.name.removesuffix("commit") + "rollback")
            is_pending |= is_write(made, commit.name) and self.names[made.use] in forward and made not in trial.faults
        return False

    def is_retried_commit(self, name: str) -> bool:
        """Returns whether a commit is repeated, and only after it has failed and without another write."""
        repeats = []
        for trial in self.trials:
            commits = [it for it in trial.made if self.names[it.use] == name and it.use.name.endswith(".commit")]
            for first, second in zip(commits, commits[1:]):
                between = trial.made[trial.made.index(first):trial.made.index(second)]
                has_written = any(is_write(it, first.use.name) for it in between)
                is_same = show(first.arguments) == show(second.arguments)
                repeats.append(first in trial.faults and is_same and not has_written)
        return bool(repeats) and all(repeats)

    def _are_alternatives(self, *uses: Use) -> bool:
        """Returns whether forward calls differ only in unknown later arguments, and no run makes both."""
        arguments = [self.uses[it].arguments for it in uses]
        forms = {show([use[:2], it.get("0"), plain(it, _constant)]) for use, it in zip(uses, arguments)}
        runs = ({made.use for made in it.made} for it in self.trials)
        return len(forms) == 1 and self.forward >= {*uses} and not any(it >= {*uses} for it in runs)

    def name(self, use: Use) -> str | None:
        """Returns the name of a call, also at a place that the survey has missed if it is unambiguous."""
        if use in self.names:
            return self.names[use]
        names = {name for it, name in self.names.items() if it[:2] == use[:2]}
        return names.pop() if len(names) == 1 else None

    def _refusals(self) -> dict[Use, dict[str, Refusal]]:
        sides: dict[tuple[Use, str, bool], Refusal] = {}
        continuing = set()
        for trial in self.trials:
            for made, place, answers in trial.questions:
                key = (made.use, *[*answers.items()][-1])
                later = trial.made[trial.made.index(made) + 1:]
                is_repeated = any(it.use == made.use and show(it.arguments) == show(made.arguments) for it in later)
                if trial in self.successes and not is_repeated:
                    continuing.add(key)
                sides.setdefault(key, Refusal(place[1], answers))
        refusals: dict[Use, dict[str, Refusal]] = {}
        for (use, question, value), refusal in sides.items():
            this, other = (use, question, value) in continuing, (use, question, not value) in continuing
            if other > this or (other == this and value == refusing(question) and (use, question) not in self.late):
                is_likely = refusing(question) == value or "status" in question
                refusals.setdefault(use, {})[question] = refusal._replace(is_likely=is_likely)
        return refusals

    def _add_other_tests(self, best: Trial) -> None:
        """Adds the tests of errors, and of results that the code goes on with. A refusal leads to the fewest calls."""
        usual = {(made.use, *answer) for made in best.made for answer in made.answers.items()}
        sides: list[tuple[tuple[int, ...], Use, Refusal]] = []
        for trial in self.trials:
            results = [(made, Refusal(place[1], answers)) for made, place, answers in trial.questions]
            for made, refusal in results + trial.error_tests:
                question, value = [*refusal.answers.items()][-1]
                later = len(trial.made) - trial.made.index(made)
                is_usual = (made.use, question, value) in usual
                is_likely = bool(refusal.error and value and looks_refused(question))
                rank = (is_usual, len(trial.faults), not is_likely, later, not value)
                sides.append((rank, made.use, refusal._replace(is_likely=is_likely)))

        known = {it.line for tests in self.refusals.values() for it in tests.values()}
        ranked = [(use, refusal) for _, use, refusal in sorted(sides, key=lambda side: side[0])]
        for use, refusal in ranked + [(use, refusal) for (use, _), refusal in self.logged.items()]:
            question = [*refusal.answers][-1]
            if refusal.line not in known and (use, question) not in self.late:
                self.refusals.setdefault(use, {}).setdefault(question, refusal)

    def is_discarded(self, use: Use) -> bool:
        """Returns whether no run tests the result of a call, returns it, or passes it to another call."""
        for trial in self.trials:
            for made in (it for it in trial.made if it.use == use and it not in trial.faults):
                if made.answers or made.text in trial.result + show([it.arguments for it in trial.made]):
                    return False
        return use in self.uses and all(it.error for it in self.refusals.get(use, {}).values())

    def _assign_classes(self) -> None:
        """Leaves a class such as `PaymentError` to the calls that it names, if there are any."""
        for name, line in sorted({(name, it[1]) for classes in self.classes.values() for name, it in classes.items()}):
            words = {it.lower()[:5] for it in re.findall("[A-Za-z][a-z]{3,}", name)} - {"error", "excep"}
            uses = [use for use, it in self.classes.items() if name in it and it[name][1] == line]
            library = name.partition(".")[0] + "."
            others = [use for use in uses if not any(it in use.name.lower() for it in words)]
            for use in others if others != uses else ():
                del self.classes[use][name]
                # The errors of a library, such as `stripe.CardError`, come only from its calls.
                self.excluded[use, name] = {it for it in uses if it not in others and not it.name.startswith(library)}

    def _details(self, name: str) -> dict[str, str]:
        """Returns the path and the context of a call, where all of its uses agree on them."""
        uses = [use for use, own in self.names.items() if own == name]
        path, *others = {_url_path(self.uses[use]) for use in uses}
        details = {"path": path} if path and not others else {}
        if all(_is_plain_select(use.literal) for use in uses):
            details["context"] = "select"
        elif all(self.runner.source.final_lines.intersection(use.place[1:]) for use in uses):
            details["context"] = "finally"
        return details

    def to_json(self) -> dict[str, object]:
        calls: dict[str, dict[str, Any]] = {}
        for use, name in self.names.items():
            is_local = self.uses[use].looks_local or use.name.endswith(IN_TRANSACTION)
            call = calls.setdefault(name, {"name": name, "line": self.runner.line(use), "forward": False, "takes": []})
            call.update(forward=call["forward"] or use in self.forward, local=call.get("local", True) and is_local)
        for trial in self.trials:
            for made in trial.made:
                text = repr(plain(made.arguments, lambda it: sorted(it._term_.sources)))
                takes = calls[self.names[made.use]]["takes"]
                takes[:] = dict.fromkeys(takes + [self.names[it.use] for it in trial.made if it.text in text])
        refusals = {
            (line, self.names[use]): looks_refused(name)
            for use, classes in self.classes.items() for name, (_, line) in classes.items() if "Timeout" not in name
        }
        for use, tests in self.refusals.items():
            refusals.update({(it.line, self.names[use]): it.is_likely for it in tests.values()})
        alike = self._lines_like_success()
        endings = {line: is_failed and line not in alike for line, is_failed in self.endings.items()}
        return {
            "calls": [{**call, **self._details(name)} for name, call in calls.items()],
            "endings": [{"line": line, "failed": it} for line, it in sorted(endings.items())],
            "refusals": [{"line": line, "call": call, "likely": it} for (line, call), it in sorted(refusals.items())],
        }
