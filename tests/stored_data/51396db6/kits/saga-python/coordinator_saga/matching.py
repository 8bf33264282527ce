"""Numbers the requests of one run, and finds the request that a compensation undoes."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field

from .declaration import Declared
from .runtime import Call
from .values import Snapshot

MAX_REQUESTS = 100
# A compensation cannot find its step by a parameter with such a name.
_MEASURE = re.compile(r"(\w+_)?(amount|cents|count|currency|price|qty|quantity|total)")
_ID = re.compile(r"(\w+_)?(id|ref|reference)")


class Unsupported(Exception):
    """The run cannot be followed beyond a call."""

    def __init__(self, call: Call, message: str) -> None:
        super().__init__(message)
        self.line = call.line


@dataclass(eq=False)
class Request:
    """The calls of one run that have the same name and arguments."""

    instance: int
    text: str
    arguments: Mapping[str, Snapshot]
    results: set[str] = field(default_factory=set)
    has_returned: bool = False


class Requests:
    """The requests of one run. `expected` has those of the first run, which has no faults."""

    def __init__(self, given_results: set[Declared]) -> None:
        self._given_results = given_results
        """The steps whose compensation has received their result in any run so far."""
        self.made: dict[Declared, dict[str, Request]] = {}
        self.expected: Mapping[Declared, Mapping[str, Request]] = {}

    def number(self, declared: Declared, text: str, arguments: Mapping[str, Snapshot]) -> Request:
        made = self.made.setdefault(declared, {})
        if text not in made:
            made[text] = Request(len(made) + 1, text, arguments)
        return made[text]

    def undone_by(self, call: Call, step: Declared) -> tuple[int, bool]:
        """Returns the number of the request that a compensation undoes, and whether the compensation is blind."""
        made = self.made.get(step, {})
        expected = self.expected.get(step, {})
        candidates = list(made.values())
        if len(expected) > 1 or not made:
            # A rollback may also cover the items that this run has not reached.
            candidates += [Request(0, text, it.arguments) for text, it in expected.items() if text not in made]
        if not candidates:
            return 1, self._is_blind(call, step, Request(1, "", {}))
        matches = candidates if len(candidates) == 1 else _matches(call, candidates)
        if not matches:
            has_gap = any(it.has_gap for it in _own_arguments(call).values())
            matches = [it for it in made.values() if has_gap and not it.has_returned][-1:]
        if not matches and len(made) <= 1 and not _identifiers(call.arguments) - _shared(candidates):
            matches = candidates[:1]
        if len(matches) != 1:
            raise Unsupported(call, (
                f"`{step.name}` is called with different arguments, and this compensation shares a value with "
                f"{'several' if matches else 'none'} of those calls alone; pass it the item or the result of one call"
            ))
        request = self.number(step, matches[0].text, matches[0].arguments)
        is_blind = self._is_blind(call, step, request)
        other = None if is_blind or matches[0].instance == 0 else self._confused_with(call, step, request)
        if other:
            raise Unsupported(call, (
                f"the compensation of `{step.name}` gets a value of `{other.name}`, so it may undo the wrong thing; "
                f"pass it the arguments or the result of `{step.name}`"
            ))
        return request.instance, is_blind

    def _all(self) -> list[tuple[Declared, Request]]:
        tables = (self.made, self.expected)
        return [(call, it) for table in tables for call, requests in table.items() for it in requests.values()]

    def _is_blind(self, call: Call, step: Declared, request: Request) -> bool:
        """Returns whether a compensation has an empty value in place of the one that identifies its request."""
        arguments = _own_arguments(call)
        values = _identifiers(arguments)
        own = _identifiers(request.arguments)
        if _mentions(values, request.results - own):
            self._given_results.add(step)
        gaps = [name for name, it in arguments.items() if it.has_gap]
        if not gaps or _mentions(values, own | request.results):
            return False
        if any(_ID.fullmatch(it) for it in gaps):
            return True
        if request.has_returned:
            # Any other value may be derived from the result.
            return all("None" in it for it in values)
        # A value that another call has too, such as the id of the order, may be enough to find the request.
        return step in self._given_results or not any(values & _identifiers(it.arguments) for _, it in self._all())

    def _confused_with(self, call: Call, step: Declared, request: Request) -> Declared | None:
        """Returns another step if a compensation has a value of that step in place of one of its own."""
        arguments = _own_arguments(call)
        values, own = _identifiers(arguments), _identifiers(request.arguments)
        if _mentions(values, request.results - own):
            return None
        for other, its in self._all():
            if other is step or other.role != "step":
                continue
            foreign = _identifiers(its.arguments)
            if not _mentions(values, own) and values & (its.results - foreign):
                return other
            is_swapped = len(call.arguments) == len(request.arguments) and bool(own - foreign - values)
            is_complete = not any(it.has_gap for it in arguments.values())
            if is_complete and values & (foreign - own) and (is_swapped or not _mentions(values, own)):
                return other
        return None


def _matches(call: Call, requests: list[Request]) -> list[Request]:
    """Returns the requests that have a value of the compensation's arguments which no other request has."""
    texts = [[it.text for it in request.arguments.values()] for request in requests]
    own = [it.text for it in call.arguments.values()]
    if texts.count(own) == 1:
        return [requests[texts.index(own)]]
    # An argument of every request, such as the whole order, contains the values of all items.
    common = set(texts[0]).intersection(*texts)

    def scalars(arguments: Mapping[str, Snapshot]) -> set[str]:
        return {scalar for it in arguments.values() if it.text not in common for scalar in it.scalars}

    values = [scalars(it.arguments) | it.results for it in requests]
    unique = {it for it in scalars(call.arguments) if sum(it in others for others in values) == 1}
    return [request for request, held in zip(requests, values) if held & unique]


def _shared(requests: list[Request]) -> set[str]:
    return set.intersection(*(_identifiers(it.arguments) for it in requests))


def _identifiers(arguments: Mapping[str, Snapshot]) -> set[str]:
    return {scalar for name, it in arguments.items() if not _MEASURE.fullmatch(name) for scalar in it.scalars}


def _own_arguments(call: Call) -> Mapping[str, Snapshot]:
    # The receiver of a method is usually a client, unless it is the only argument.
    return {name: it for name, it in call.arguments.items() if name != "self"} or call.arguments


def _mentions(values: set[str], wanted: set[str]) -> bool:
    """Returns whether one of `values` is one of `wanted`, or contains it as a URL contains an id."""
    return bool(values & wanted) or any(len(it) > 2 and it in value for it in wanted for value in values)
