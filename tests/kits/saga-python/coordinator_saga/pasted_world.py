"""One run of pasted code: its tests and its calls. The survey and the recording decide their outcomes."""

from __future__ import annotations

import asyncio
import builtins
import contextlib
import functools
import inspect
import re
import sys
from abc import abstractmethod
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from types import FunctionType, MethodType
from typing import Any, NamedTuple

from .pasted_scope import TRANSACTION, Scope
from .pasted_source import CHANGING, COMPUTING, FILE, LOGGING, Source
from .pasted_values import ATTEMPTS, StandIn, Term, changed, is_unknown, literal_of, plain, refusing, show

MAX_ITERATIONS = 10_000
ENDLESS = "this loop does not end with stand-ins; give it a limit"
IN_TRANSACTION = " in a transaction"
UNAWAITED = "is not awaited here, so it does not run; add `await`"
_ERROR = re.compile(r"\berror\d+")
_READING = re.compile(
    r"(is|has|to|as)_\w+|json|dict|text|model_dump\w*|items|keys|values|copy|[lr]?strip|lower|upper|title|split|join"
    r"|format|encode|decode|(starts|ends)with|is(digit|alpha|alnum|oformat)|strftime|quantize|getlist|get_json|getenv"
)
_LOCAL = re.compile(
    r"_|now|utcnow|today|jsonify|render|render_template|redirect|reverse|url_for|flash|make_response|sleep|cursor"
    r"|filter|filter_by|exclude|where|order_by|select|select_related|select_for_update|with_for_update"
    r"|fetch(one|all)"
)
_DATABASE = re.compile(r".*\.objects\..*|.*\.save|(.*\.)?(session|db|conn|connection|cur|cursor|tx)\.[\w ]+")
_COMPUTATIONS = "abs bool bytes divmod float format hasattr hash int len max min pow round sum type".split()

Place = tuple[int, ...]
"""The number of a test or a call in the source, followed by the lines on the stack."""


class Use(NamedTuple):
    """A call at one place. `literal` is the constant text of its first argument."""

    name: str
    literal: str
    place: Place


@dataclass(eq=False)
class Made:
    """A call of a stand-in in one run."""

    use: Use
    callee: StandIn
    arguments: dict[str, Any]
    looks_local: bool
    text: str = ""
    has_failed: bool = False
    answers: dict[str, bool] = field(default_factory=dict)
    """The outcomes of the tests of its result or its error so far, by `question`."""

    def question(self, text: str) -> str:
        return _ERROR.sub("!", text.replace(self.text, "$"))


class _Undecided(BaseException):
    """Interrupts `is_open`. Its argument is the answer."""


class World(Scope):
    def __init__(self, source: Source, awaited: set[Use]) -> None:
        super().__init__(source)
        self.made: list[Made] = []
        self.computed: Counter[tuple[str, str]] = Counter()
        """The names and texts of the local calls that may give a new value each time."""
        self.last_line = 0
        self.is_negated = False
        """Whether the source tests the opposite of what is being decided."""
        self.committed: list[Made] = []
        self._awaited = awaited
        self._counts: Counter[object] = Counter()
        self._equals: dict[str, object] = {}
        self._is_probing = False
        self._transactions: list[tuple[int, list[Any]]] = []

    @abstractmethod
    def stack(self) -> list[int]:
        """Returns the lines that are being executed, innermost first."""

    @abstractmethod
    def decide(self, place: Place, options: tuple[Any, ...]) -> Any:
        """Returns one of the options of a test or a loop."""

    @abstractmethod
    def answer(self, made: Made, question: str, site: int, usual: bool) -> bool:
        """Returns the outcome of a test of a call's result or error."""

    @abstractmethod
    def is_refusal(self, made: Made, question: str) -> bool:
        """Returns whether a test that changes nothing must still be answered, because it detects a refusal."""

    @abstractmethod
    def is_local(self, made: Made) -> bool:
        """Returns whether a call only computes."""

    @abstractmethod
    def perform(self, made: Made, is_async: bool) -> Any:
        """Makes a call, which may raise. Returns an awaitable if it has not finished."""

    def expect(self, made: Made, kind: Any) -> None:
        """Notes that the code asks whether a call has failed with this class."""

    def count(self, key: object) -> int:
        self._counts[key] += 1
        return self._counts[key]

    async def main(self) -> Any:
        try:
            result = self.load()()
            if not isinstance(result, StandIn) and inspect.isawaitable(result):
                result = await result
        except Exception as error:
            self.vet(error)
            raise
        if inspect.isgenerator(result) or inspect.isasyncgen(result):
            self.reject("the function is a generator, which its caller drives; paste that caller too, and choose it")
        return result

    def reach(self, line: int, can_end: bool) -> None:
        self.last_line = line if can_end else self.last_line

    def choose(self, site: int, options: tuple[Any, ...]) -> Any:
        if self._is_probing:
            raise _Undecided(True)
        return self.decide((site, *self.stack()), options)

    def is_open(self, test: Any) -> bool:
        """Returns whether a test needs a choice, and makes no call that matters."""
        self._is_probing = True
        try:
            test()
        except _Undecided as interruption:
            return bool(interruption.args[0])
        finally:
            self._is_probing = False
        return False

    def test(self, value: Any, site: int, usual: bool, is_loop: bool = False, is_negated: bool = False) -> bool:
        if is_loop and self.count(site) > MAX_ITERATIONS:
            self.reject(ENDLESS)
        if not isinstance(value, StandIn):
            return bool(value)
        term = value._term_
        if is_loop or term.text not in self.facts:
            outcome = None if is_loop else self._implied(term)
            usual ^= term.is_negated
            self.is_negated = is_negated != term.is_negated
            made = term.result or next(filter(None, map(self.errors.get, _ERROR.findall(term.text))), None)
            if outcome is None and made:
                question = made.question(term.text)
                if self._is_probing:
                    is_known = term.result and refusing(question) is not None
                    raise _Undecided(not (is_known or self.is_refusal(made, question)))
                outcome = made.answers[question] = self.answer(made, question, site, usual)
            self.facts[term.text] = self.choose(site, (usual, not usual)) if outcome is None else outcome
            if term.equates and self.facts[term.text]:
                self._equals.update([term.equates])
        return self.facts[term.text] != term.is_negated

    def _implied(self, term: Term) -> bool | None:
        if term.equates:
            left, right = term.equates
            if self._equals.get(left, right) != right or (right == "None" and self.facts.get(left)):
                return False
        return False if self._equals.get(term.text) == "None" else None

    def caught(self, kinds: Any, error: BaseException | None = None) -> Any:
        """Returns the real classes for an `except` clause or for `isinstance`."""
        error = error or sys.exc_info()[1]
        self.vet(error)
        if isinstance(kinds, tuple):
            return tuple(self.caught(it, error) for it in kinds)
        made = vars(error).get("_made_")
        name = kinds._term_.name if isinstance(kinds, StandIn) else ""
        if type(error).__name__ == "HTTPError" and re.search("HTTP(Status)?Error|RequestException", name):
            return type(error)
        for library, root in (("requests", "RequestException"), ("stripe", "StripeError")):
            if made and made.use.name.startswith(f"{library}.") and name.endswith(root):
                return type(error)
        if made and (name or not isinstance(error, kinds)):
            self.expect(made, name or kinds)
        return self.base(name, True) if name else kinds

    @contextlib.contextmanager
    def _suppress(self, kinds: tuple[Any, ...]) -> Iterator[None]:
        try:
            yield
        except self.caught(kinds):
            pass

    def callee(self, function: Any, site: int, variable: str, use: str) -> Any:
        """Returns what to call in place of `function`. `use` is the kind of syntax that takes the result."""
        is_stand_in = isinstance(function, StandIn)
        if use == "Expr" and (function._term_.is_async if is_stand_in else inspect.iscoroutinefunction(function)):
            self.report(f"`{function._term_.name if is_stand_in else getattr(function, '__name__', '')}` {UNAWAITED}")
        if is_stand_in:
            return lambda *args, **kwargs: self._call(function, args, kwargs, site, variable, use)
        if self._is_probing and getattr(function, "__name__", "") not in (*_COMPUTATIONS, "isinstance", "str", "get"):
            raise _Undecided(False)
        if getattr(getattr(function, "__code__", None), "co_filename", "") == FILE:
            return function
        return functools.partial(self._call_real, function)

    def _call_real(self, function: Any, /, *args: Any, **kwargs: Any) -> Any:
        name, owner = getattr(function, "__name__", ""), getattr(function, "__self__", None)
        if name in (*_COMPUTATIONS, "join"):
            args = tuple(list(it) if inspect.isgenerator(it) else it for it in args)
        if name in ("to_thread", "run_in_executor"):
            return self._in_thread(*args[name != "to_thread":], **kwargs)
        if "asyncio" in str(getattr(function, "__module__", "")) or name == "create_task":
            timed = {"sleep": 0, "timeout": 0, "wait_for": 1, "Semaphore": 0}.get(name)
            args = tuple(it if not is_unknown(it) else 2 if n == timed else _wait(it) for n, it in enumerate(args))
            kwargs = {key: 2 if is_unknown(it) else it for key, it in kwargs.items()}
        elif function is contextlib.suppress:
            return self._suppress(args)
        elif name in ("asdict", "astuple", "replace") and owner is None and is_unknown(args[0]):
            return self.derive(name, *args, *kwargs.values())
        elif function is isinstance and isinstance(args[0], BaseException):
            return isinstance(args[0], self.caught(args[1], args[0]))
        elif isinstance(owner, dict) and name == "get":
            return self.item(owner, *(*args, None)[:2])
        elif isinstance(owner, str) and name != "format" and "‹" in repr(plain([owner, args])):
            return self.derive(name, owner, *args)
        elif args and function is vars(builtins).get(name):
            value = self._builtin(name, args)
            if value is not None:
                return value
        try:
            return function(*args, **kwargs)
        except Exception as error:
            if hasattr(function, "__members__") and any(map(is_unknown, args)):
                return self.derive(name, owner, *args)
            self.vet(error)
            raise

    def _builtin(self, name: str, args: tuple[Any, ...]) -> Any:
        """Returns the result of a built-in function, or None if the real one can compute it."""
        first = args[0]
        if name == "isinstance" and "‹" in repr(plain([isinstance(first, StandIn) and first, args[1]])):
            is_failure = first is None or re.search("Error|Exception", repr(args[1]))
            return False if is_failure else self.derive(name, first, repr(args[1]))
        if name == "range" and any(map(is_unknown, args)):
            return range(*map(self._limit, args))
        if isinstance(first, StandIn) and name in "bool dict float int list set sorted str tuple vars".split():
            return first
        if name == "getattr" and is_unknown(args[1]):
            return first[args[1]] if isinstance(first, StandIn) else self.confused()
        if name == "setattr" and is_unknown(args[1]):
            return False
        if name == "len" and isinstance(first, StandIn):
            return changed(self.derive(name, first), size=(first._term_.text, 0))
        is_total = name in ("sum", "min", "max") and "‹" in repr(plain(args))
        if is_total or (name in _COMPUTATIONS and any(map(is_unknown, args))):
            return self.derive(name, *args)
        return self.derive(name, first) if name == "next" and is_unknown(first) else None

    def _limit(self, value: Any) -> Any:
        if not isinstance(value, StandIn):
            return value
        text, added = value._term_.size or (value._term_.text, 0)
        return self.size(text, (2, 1) if ATTEMPTS.search(text) else (1, 0, 2)) + added

    async def _in_thread(self, function: Any, /, *args: Any, **kwargs: Any) -> Any:
        if isinstance(function, StandIn):
            return await self._call(function, args, kwargs, 0, "", "Await")
        if len(asyncio.all_tasks()) > 1:
            self.report("a pasted function runs in a thread beside other tasks; make it async, or do not paste it")
        return function(*args, **kwargs)

    def _call(self, callee: StandIn, args: Any, kwargs: Any, site: int, variable: str, use: str) -> Any:
        term = callee._term_
        method = term.name.rpartition(".")[2]
        value = self._convention(callee, method, args, kwargs, site)
        if value is not NotImplemented:
            return value
        if self.is_loading and use == "Assign" and args and isinstance(args[0], FunctionType):
            return self.decorator(lambda: callee, sys._getframe(2).f_lineno)(args[0])
        value = self.derive("", callee, *args, *([kwargs] if kwargs else []))
        is_silent = term.module in COMPUTING or (use == "Raise" and method[:1].isupper())
        is_new = not args and not kwargs and not _READING.fullmatch(method) and not method.startswith("get_")
        text = value._term_.text
        if is_new or term.module in CHANGING or re.search("rand|uuid|generate|new_", method):
            text += f"#{self.count(text)}"
        module = term.module if is_silent else ""
        value = changed(value, text=text, name=variable or f"{term.name}()", module=module, call=(callee, args, kwargs))
        if self.is_loading or is_silent or (use == "withitem" and TRANSACTION.fullmatch(term.name)):
            return value
        made = self._describe(callee, args, kwargs, site, use)
        is_field = method == "get" and term.owner is not None and args and re.fullmatch(r"'[\w-]+'", repr(args[0]))
        if is_field and use not in ("Await", "Expr"):
            made.looks_local, made.use = True, made.use._replace(literal="")
        if self.is_local(made):
            self.computed[term.name, text] += not made.looks_local and not self._is_probing
            return term.owner[args[0]] if is_field else value
        if self._is_probing:
            raise _Undecided(False)
        if method.startswith(("refresh", "reload")):
            stale = tuple(show(it) + "." for it in (term.owner, *args))
            self.facts = {key: it for key, it in self.facts.items() if not any(old in key for old in stale)}
            self._equals = {key: it for key, it in self._equals.items() if not key.startswith(stale)}
        made.text = f"{term.name}-{self.count(term.name)}"
        value = changed(value, text=made.text, result=made, sources=frozenset([made.text]))
        if use == "Await" or made.use in self._awaited:
            return self._finish(made, value)
        self.made.append(made)
        self.perform(made, False)
        return value

    async def _finish(self, made: Made, value: StandIn) -> StandIn:
        self._awaited.add(made.use)
        self.made.append(made)
        await (self.perform(made, True) or asyncio.sleep(0))
        return value

    def awaited(self, value: StandIn) -> StandIn:
        """Notes that a call is asynchronous, for the following runs."""
        if value._term_.result and value._term_.result.text == value._term_.text:
            self._awaited.add(value._term_.result.use)
        return value

    def _convention(self, callee: StandIn, method: str, args: Any, kwargs: Any, site: int) -> Any:
        """Follows a well-known function that affects the control flow, or returns `NotImplemented`."""
        owner = callee._term_.owner
        if callee._term_.name in ("abort", "flask.abort", "sys.exit", "exit") and not any(map(is_unknown, args[:1])):
            raise self.raised(self.base("HTTPException")(*args))
        if method == "raise_for_status" and owner is not None:
            if not self.test(owner.ok, site, True):
                raise self.raised(self.base("HTTPError")())
            return owner
        if method == "on_commit" and args:
            return self._transactions[-1][1].append(args[0]) if self._transactions else args[0]()
        if method == "sync_to_async" and args:
            return functools.partial(self._in_thread, args[0])
        if method.startswith("execute_activity") and args and isinstance(args[0], StandIn):
            self.report("Temporal's retries are not tried in pasted code; use `coordinator_saga.temporal`")
            return self._in_thread(*args, *kwargs.get("args", ()))
        if method == "run_in_threadpool":
            return self._in_thread(*args, **kwargs)
        for it in (*args, *(it for key, it in kwargs.items() if key not in ("key", "default"))):
            if isinstance(it, (FunctionType, MethodType, functools.partial)) or inspect.iscoroutine(it):
                if not self.is_loading and method not in ("add_task", "enqueue"):
                    self.report(f"`{callee._term_.name}` is a stand-in, so the function that it gets never runs; "
                                "paste its definition too, or call that function directly")
        return NotImplemented

    def _describe(self, callee: StandIn, args: Any, kwargs: Any, site: int, use: str) -> Made:
        name, owner = callee._term_.name, callee._term_.owner
        receiver, _, method = name.rpartition(".")
        is_class = method[:1].isupper() and use not in ("Await", "Expr") and not re.search("stub|client", receiver)
        is_reading = _READING.fullmatch(method) and use != "Expr"
        is_local = bool(is_class or is_reading or _LOCAL.fullmatch(method) or LOGGING.fullmatch(name))
        is_local |= receiver == "messages" and method in ("error", "info", "success", "warning")
        is_local |= kwargs.get("commit") is False or (method.startswith("scalar") and not args)
        is_local |= use == "Builder" or (method.endswith("_") and use == "Call")
        is_local |= receiver.endswith(("execute()", "scalars()")) and not args and use != "Expr"
        arguments = {**{str(place): it for place, it in enumerate(args)}, **kwargs}
        literal = "" if is_local else literal_of(next(iter(arguments.values()), method == "execute" and owner))
        name += " SELECT" * bool(method.startswith("exec") and re.match(r"\s*select(\s|$)", literal, re.I))
        if owner is not None:
            fields = self.stored.get(owner._term_.text)
            if fields or not arguments or owner._term_.sources or owner._term_.name.endswith(("()", "[]")):
                arguments["self"] = [owner, dict(fields)] if fields else owner
        if self._transactions and not is_local and (_DATABASE.fullmatch(name) or (method == "delete" and not args)):
            name += IN_TRANSACTION * (method != "commit")
        return Made(Use(name, literal, (site, *self.stack())), callee, arguments, is_local)

    def enter(self, manager: StandIn) -> StandIn:
        if _transaction(manager):
            self._transactions.append((len(self.made), []))
        return manager

    def leave(self, manager: StandIn, is_normal: bool) -> None:
        """Commits the outermost transaction, which is when its writes take effect."""
        if not _transaction(manager):
            return
        start, callbacks = self._transactions.pop()
        if is_normal and self._transactions:
            self._transactions[-1][1].extend(callbacks)
        elif is_normal:
            writes = [it for it in self.made[start:] if it.use.name.endswith(IN_TRANSACTION)]
            self.committed += [it for it in writes if not it.has_failed]
            if writes:
                rows = [Term(it.text, "", sources=frozenset([it.text])) for it in writes]
                self.named("transaction.commit")([StandIn(self, it) for it in rows])
            for callback in callbacks:
                callback()


def _transaction(manager: StandIn) -> bool:
    return bool(TRANSACTION.fullmatch((manager._term_.call or [manager])[0]._term_.name))


async def _wait(value: StandIn) -> Any:
    return await value
