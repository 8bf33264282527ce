"""Stand-ins, and what one run has decided about their values."""

from __future__ import annotations

import enum
import operator
import re
import sys
from abc import ABC, abstractmethod
from collections.abc import AsyncIterator, Generator, Iterator
from dataclasses import dataclass, field, replace
from typing import Any

from .pasted_source import FILE
from .values import digest

MAX_TEXT = 300
MAX_NESTING = 8
MARKED = re.compile("‹([^‹›]*)›")
"""A stand-in that was formatted into a string."""
ATTEMPTS = re.compile("retr[yi]|attempt|tries|backoff", re.I)
_OPPOSITES = {"NotEq": "Eq", "IsNot": "Is", "NotIn": "In", "GtE": "Lt", "LtE": "Gt"}
_OPERATORS: dict[str, Any] = {
    "Eq": operator.eq, "NotEq": operator.ne, "Is": operator.is_, "IsNot": operator.is_not, "Lt": operator.lt,
    "LtE": operator.le, "Gt": operator.gt, "GtE": operator.ge, "In": lambda a, b: a in b,
    "NotIn": lambda a, b: a not in b,
}


@dataclass(frozen=True)
class Term:
    """An unknown value. Terms with the same `text` are equal, and `name` reads like the source."""

    text: str
    name: str
    result: Any = None
    """The `Made` call whose result this is, or is a part of."""
    sources: frozenset[str] = frozenset()
    """The texts of the results and loop items that it comes from."""
    owner: Any = None
    """The stand-in of which it is an attribute."""
    module: str = ""
    is_negated: bool = False
    is_async: bool = False
    """Whether it replaces an empty `async def`."""
    equates: tuple[str, object] | None = None
    """For a comparison with a constant, its two sides."""
    size: tuple[str, int] | None = None
    """For a number, the collection whose length it is, and what was added to that."""
    call: Any = field(default=None, compare=False)
    """For the whole result of a call, local or not, the callee and the arguments."""


class StandIn:
    """Returns another stand-in for any operation, and asks its world for the outcome of a test."""

    _world_: Any
    _term_: Term

    def __init__(self, world: Any, term: Term) -> None:
        vars(self).update(_world_=world, _term_=term)

    def __getattr__(self, name: str) -> Any:
        if name.endswith("__") and name != "__name__":
            raise AttributeError(name)
        return self._world_.part(self, f".{name}", f".{name}")

    def __setattr__(self, name: str, value: object) -> None:
        self._world_.stored.setdefault(self._term_.text, {})[f".{name}"] = value

    def __getitem__(self, key: object) -> Any:
        return self._world_.part(self, _suffix(key), "[]")

    def __setitem__(self, key: object, value: object = None) -> None:
        self._world_.stored.setdefault(self._term_.text, {})[_suffix(key)] = value

    __delitem__ = __delattr__ = __setitem__

    def __call__(self, /, *args: Any, **kwargs: Any) -> Any:
        if self._term_.name.endswith(".keys") and not args:
            # `**` calls this directly. A call in the source goes through `World.callee`.
            return [str(self._term_.owner)]
        return self._world_.callee(self, 0, "", "")(*args, **kwargs)

    def __bool__(self) -> bool:
        return bool(self._world_.test(self, 0, True))

    def __eq__(self, other: object) -> Any:
        is_pattern = sys._getframe(1).f_code.co_filename == FILE
        return self._world_.compare("Eq", self, other) if is_pattern else show(self) == show(other)

    def __hash__(self) -> int:
        return hash(self._term_.text)

    def __iter__(self) -> Iterator[Any]:
        return iter(self._world_.items(self))

    def __reversed__(self) -> Iterator[Any]:
        return reversed(self._world_.items(self))

    async def __aiter__(self) -> AsyncIterator[Any]:
        for it in self:
            yield it

    def __await__(self) -> Generator[Any, None, Any]:
        yield from ()
        return self._world_.awaited(self)

    def __enter__(self) -> Any:
        return self._world_.enter(self)

    def __exit__(self, kind: object, *details: object) -> None:
        self._world_.leave(self, kind is None)

    async def __aenter__(self) -> Any:
        return self.__enter__()

    async def __aexit__(self, *details: object) -> None:
        self.__exit__(*details)

    def __mro_entries__(self, bases: object) -> tuple[type]:
        return (self._world_.base(self._term_.name),)

    def __deepcopy__(self, memo: object = None) -> StandIn:
        return self

    __copy__ = __deepcopy__

    def __repr__(self, form: str = "") -> str:
        return f"‹{'not ' * self._term_.is_negated}{self._term_.text}›"

    __format__ = __repr__


def _arithmetic(name: str) -> Any:
    def apply(self: StandIn, *others: Any) -> Any:
        if name in ("add", "radd") and isinstance(others[0], str):
            return f"{self}{others[0]}" if name == "add" else f"{others[0]}{self}"
        if name in ("add", "radd") and isinstance(others[0], list):
            return [*self, *others[0]] if name == "add" else [*others[0], *self]
        value = self._world_.derive(name, self, *others)
        if name in ("add", "sub") and type(others[0]) is int:
            text, added = self._term_.size or (self._term_.text, 0)
            return changed(value, size=(text, getattr(operator, name)(added, others[0])))
        return value

    return apply


for _name in "add sub mul truediv floordiv mod pow and or xor lshift rshift neg pos invert lt gt le ge".split():
    setattr(StandIn, f"__{_name}__", _arithmetic(_name))
    setattr(StandIn, f"__r{_name}__", _arithmetic(f"r{_name}"))


def changed(value: StandIn, **fields: Any) -> StandIn:
    return StandIn(value._world_, replace(value._term_, **fields))


def _suffix(key: object) -> str:
    return f".{key}" if isinstance(key, str) and key.isidentifier() else f"[{show(key)}]"


def plain(value: Any, leaf: Any = repr, depth: int = 0) -> Any:
    """Returns a value as lists, dictionaries and scalars, with `leaf(it)` for each stand-in."""
    if isinstance(value, StandIn):
        return leaf(value)
    if value is None or isinstance(value, (str, bytes, int, float, range, slice, enum.Enum)):
        return value
    if depth == MAX_NESTING or callable(value):
        return type(value).__name__
    if isinstance(value, dict):
        return {str(plain(key)): plain(it, leaf, depth + 1) for key, it in value.items()}
    if isinstance(value, (list, tuple, set, frozenset)):
        items = [plain(it, leaf, depth + 1) for it in value]
        return items if isinstance(value, (list, tuple)) else sorted(items, key=repr)
    fields = value.args if isinstance(value, BaseException) else getattr(value, "__dict__", None)
    return {type(value).__name__: plain(fields or True, leaf, depth + 1)}


def show(value: object) -> str:
    return re.sub("[‹›]", "", repr(value if isinstance(value, StandIn) else plain(value)))


def refusing(question: str) -> bool | None:
    """Returns the outcome that seems to report a refusal, for a test in which `$` is the result of a call."""
    if re.search(r"error|fail|declin|reject|denied|^(Eq|In|Gt)\(.*\b([45]\d\d|[23]99)\b", question, re.I):
        return not question.endswith(", None)")
    if re.search(r"^\$$|\b(ok|(is_)?succe\w+|approved|paid|20[01]|[34]00)\b", question, re.I):
        return False
    return True if question == "Eq($, None)" else None


def is_unknown(value: object) -> bool:
    return isinstance(value, StandIn) or (isinstance(value, str) and "‹" in value)


def _are_siblings(first: object, second: object) -> bool:
    """Returns whether two values are the same part of a list's items or a call's results, which are taken to differ."""
    return len({re.sub(r"[-#[]\d+", "", show(it)) for it in (first, second)}) == 1


def literal_of(value: object) -> str:
    """Returns the constant text that a value is or was built from, without any number but a port."""
    if isinstance(value, StandIn) and value._term_.call:
        term, (callee, args, _) = value._term_, value._term_.call
        if not term.result or term.result.text != term.text:
            own = "select" if callee._term_.name == "select" else literal_of(next(iter(args), None))
            return literal_of(callee._term_.owner) or own
    return re.sub(r"(:\d{4,5}/)|\d", r"\1", MARKED.sub("", value)) if isinstance(value, str) else ""


class Values(ABC):
    """The operations on the stand-ins of one run."""

    def __init__(self) -> None:
        self.stored: dict[str, dict[str, Any]] = {}
        self.facts: dict[str, bool] = {}
        self.members: dict[str, tuple[str, set[str]]] = {}
        """For each test with `in` or `==`, its subject and the values that pass it."""
        self.sizes: dict[str, int] = {}
        self.shared: list[object] = []
        """The values that outlive a call of the function, so that an empty collection may have items."""

    @abstractmethod
    def choose(self, site: int, options: tuple[Any, ...]) -> Any:
        """Returns the option that this run takes."""

    @abstractmethod
    def report(self, message: str, line: int = 0) -> None:
        """Adds a problem, by default at the current line."""

    def named(self, name: str, module: str = "") -> StandIn:
        return StandIn(self, Term(name, name, module=module))

    def part(self, whole: StandIn, suffix: str, name: str) -> Any:
        term = whole._term_
        if suffix in self.stored.get(term.text, ()):
            return self.stored[term.text][suffix]
        return StandIn(self, Term(term.text + suffix, term.name + name, term.result, term.sources, whole, term.module))

    def derive(self, operation: str, *values: object) -> StandIn:
        terms: list[Term] = []
        plain(values, lambda it: terms.append(it._term_))
        text = f"{operation}({', '.join(map(show, values))})"
        result = next((it.result for it in terms if it.result), None)
        sources = frozenset(source for it in terms for source in it.sources)
        name = terms[0].name if terms else "value"
        return StandIn(self, Term(text if len(text) < MAX_TEXT else digest(text), name, result, sources))

    def default(self, value: Any, other: object) -> Any:
        if isinstance(value, StandIn):
            return self.derive("or", value, other) if other else value
        return value or other

    def modulo(self, left: Any, right: Any) -> Any:
        if isinstance(left, str) and "‹" in repr(plain(right)):
            left = re.sub(r"%%|(%(?:\(\w+\))?)[-+.\d]*[a-z]", lambda it: f"{it[1]}s" if it[1] else it[0], left)
        return left % right

    def compare(self, operators: str, *values: Any) -> Any:
        outcome: Any = True
        for name, left, right in zip(operators.split(), values, values[1:]):
            outcome = outcome and self._compare(name, self._number(left, right), self._number(right, left))
        return outcome

    def _number(self, value: Any, other: object) -> Any:
        """Returns the length of a loop for a comparison with its counter. A larger limit is tried both ways."""
        if isinstance(value, StandIn) and type(other) is int:
            text, added = value._term_.size or (value._term_.text, 0)
            if other <= self.sizes.get(text, other - 1):
                return self.sizes[text] + added
        return value

    def _compare(self, name: str, left: Any, right: Any) -> Any:
        base = _OPPOSITES.get(name, name)
        is_negated = base != name
        if base == "In" and not is_unknown(right):
            items = [right] if isinstance(right, (str, range)) else list(right)
            if not is_unknown(left) and (isinstance(right, (str, range)) or not any(map(is_unknown, items))):
                return _OPERATORS[name](left, right if isinstance(right, (str, range)) else items)
            is_present = show(left) in map(show, items)
            is_own = all(isinstance(it, StandIn) and it._term_.sources and _are_siblings(it, left) for it in items)
            if is_present or (is_own and not any(right is it for it in self.shared)):
                return is_present != is_negated
        elif not isinstance(left, StandIn) and not isinstance(right, StandIn):
            is_empty = not left or not right
            if base == "Is" or is_empty or "‹" not in repr(plain([left, right])):
                return _OPERATORS[name](left, right)
        if base in ("Eq", "Is") and show(left) == show(right):
            return not is_negated
        if isinstance(left, StandIn):
            size = left._term_.size
            if size and not size[1] and (base, show(right)) in (("Eq", "0"), ("Gt", "0"), ("Lt", "1")):
                return changed(left, text=size[0], size=None, is_negated=is_negated == (base == "Gt"))
            if base in ("Eq", "Is") and isinstance(right, bool):
                return changed(left, is_negated=left._term_.is_negated ^ (is_negated == right))
        is_constant = base in ("Eq", "Is") and (not is_unknown(right) or show(right).rpartition(".")[2].isupper())
        outcome = self.derive("Eq" if base == "Is" else base, left, right)
        if is_constant or (base == "In" and not is_unknown(right)):
            self.members[outcome._term_.text] = (show(left), {*map(show, [right] if is_constant else items)})
        return changed(outcome, is_negated=is_negated, equates=(show(left), show(right)) if is_constant else None)

    def size(self, text: str, options: tuple[int, ...] = (1, 0, 2)) -> int:
        if text not in self.sizes:
            possible = tuple(it for it in options if self.facts.get(text, it > 0) == (it > 0))
            self.sizes[text] = self.choose(-1, possible) if len(possible) > 1 else 0
            self.facts[text] = self.sizes[text] > 0
        return self.sizes[text]

    def items(self, value: StandIn) -> list[StandIn]:
        items = [value[it] for it in range(self.size(value._term_.text))]
        return [changed(it, sources=it._term_.sources | {show(it)}) if isinstance(it, StandIn) else it for it in items]

    def each(self, values: Any, shape: Any) -> Iterator[Any]:
        if isinstance(values, set):
            values = sorted(values, key=show)
        return (self.unpack(it, shape) for it in values)

    def unpack(self, value: Any, shape: Any) -> Any:
        """Gives a stand-in the shape of an assignment's target, and names the items after their variables."""
        if isinstance(shape, str):
            is_item = isinstance(value, StandIn) and value._term_.name.endswith("[]")
            return changed(value, name=shape) if is_item and shape else value
        if isinstance(value, StandIn) or (isinstance(value, tuple) and len(value) == len(shape)):
            return tuple(self.unpack(value[place], it) for place, it in enumerate(shape))
        return value

    def item(self, whole: Any, key: Any, *default: object) -> Any:
        """Returns `whole[key]`, or `whole.get(key, default)`."""
        if isinstance(whole, list) and isinstance(key, slice) and self.sizes:
            if any(type(it) is int and abs(it) > max(len(whole), 1) for it in (key.start, key.stop)):
                self.report("no list was long enough to be cut here; use the whole list, or declare the saga")
        if isinstance(whole, StandIn) or (isinstance(whole, dict) and key in whole):
            return whole[key]
        if isinstance(whole, dict) and is_unknown(key):
            if any(map(callable, whole.values())) and not any(map(is_unknown, whole)):
                keys = list(whole) if default else list(whole)[:-1]
                last = default[0] if default else whole[list(whole)[-1]]
                return next((whole[it] for it in keys if self.compare("Eq", key, it)), last)
            if not all(_are_siblings(it, key) for it in whole) or any(whole is it for it in self.shared):
                return self.derive("item", key, whole)
        elif is_unknown(whole) or "‹" in repr(key):
            return self.derive("item", whole, key)
        return default[0] if default else whole[key]
