"""Coordinator's kit for Python 3.9 and later. It implements version 1 of the wire protocol.

Subclass `Process` for each role and pass the classes to `serve`. Importing this module redirects
`print` to standard error, because standard output carries the replies.
"""

from __future__ import annotations

import ast
import json
import linecache
import os
import re
import sys
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable, Iterable, Iterator, Mapping
from enum import Enum, Flag
from functools import cached_property
from types import CodeType, FrameType, FunctionType, GeneratorType, MemberDescriptorType, SimpleNamespace
from typing import Any, ClassVar, Generic, NamedTuple, TypeVar

__all__ = ["Body", "Process", "serve"]

Body = dict[str, Any]
"""A message or a log record: its "type" and any other fields."""

host: Callable[[Callable[[str], str]], object] | None = None
"""Set by a host without standard input, such as a browser. `serve` passes it the reply function."""

_MAX_SOURCE_BYTES = 64 * 1024
_MAX_DEPTH = 16
_INTEGERS = range(-(2**63), 2**64)
_HANDLERS = ("on_boot", "on_start", "on_message", "on_finished", "on_timeout")
_SCALARS = (type(None), bool, int, str, bytes, range)
_BUILT_IN = (list, tuple, set, frozenset, dict)
_COLLECTIONS = (bytearray, deque, defaultdict, Counter, OrderedDict)
_T = TypeVar("_T")


class _Call:
    """One request, and the effects that its handler has produced so far."""

    def __init__(self, request: dict[str, Any], main: str) -> None:
        self.request = request
        self.main = main
        self.effects: list[dict[str, Any]] = []

    def emit(self, **effect: Any) -> None:
        frame: FrameType | None = sys._getframe()
        while frame and frame.f_code.co_filename != self.main:
            frame = frame.f_back
        self.effects.append({**effect, "line": frame.f_lineno} if frame else effect)

    def all(self, role: str) -> list[str]:
        return list(self.request["nodes"].get(role, ()))

    def only(self, role: str) -> str:
        if not self.all(role):
            raise LookupError(f"this program has no {role}; pass a class for that role to serve()")
        return self.all(role)[0]

    def script(self) -> dict[str, list[list[str]]]:
        return {name: [list(step) for step in steps] for name, steps in self.request.get("script", {}).items()}

    def names(self, names: str | Iterable[str]) -> list[str]:
        """Lists process names. Sets are sorted, since their order varies between interpreters."""
        if isinstance(names, str):
            return [names]
        if not isinstance(names, Iterable):
            raise TypeError(f"expected a process name or a collection of names, but got {names!r}")
        if not isinstance(names, (set, frozenset)):
            return list(names)
        cast = [name for group in self.request["nodes"].values() for name in group]
        return [name for name in cast if name in names] + sorted(names.difference(cast), key=repr)


class _Given(Generic[_T]):
    """A read-only attribute that comes from the request, and so is not part of the state."""

    def __init__(self, read: Callable[[_Call], _T]) -> None:
        self.read = read

    def __set_name__(self, owner: type, name: str) -> None:
        self.name = name

    def __get__(self, process: Process | None, owner: type) -> _T:
        if process is None:
            raise AttributeError(f"{self.name} is only available in a handler, as self.{self.name}")
        return self.read(process._call)

    def __set__(self, process: Process, value: object) -> None:
        raise AttributeError(f"self.{self.name} is read-only; give your variable another name")


class Process:
    """A role. Every instance attribute is state, which is saved after a handler and lost in a crash.

    Attributes may hold None, bool, int, str, bytes, the standard collections, enums, dataclasses and
    other plain objects. The order of a dict is preserved, and so is an object that several attributes share.
    """

    __slots__ = ("__dict__", "_call")
    _call: _Call

    role: ClassVar[str] = ""
    """The role's name. The default is the class name in lower case."""
    states: ClassVar[Mapping[str, str]] = {}
    """The meaning of each state, such as {"READY": "in doubt, locks"}."""
    timers: ClassVar[Mapping[str, int]] = {}
    """The duration of each timer, in timeouts."""
    state: str
    """The current state. It starts as the first of `states`."""

    me = _Given(lambda call: str(call.request["node"]))
    coordinator = _Given(lambda call: call.only("coordinator"))
    orchestrator = _Given(lambda call: call.only("orchestrator"))
    bus = _Given(lambda call: call.only("bus"))
    participants = _Given(lambda call: call.all("participant"))
    acceptors = _Given(lambda call: call.all("acceptor"))
    services = _Given(lambda call: call.all("service"))
    clients = _Given(lambda call: call.all("client"))
    shards = _Given(lambda call: call.all("shard"))
    script: _Given[dict[str, list[list[str]]]] = _Given(_Call.script)
    """The operations of each transaction of a store, such as {"T1": [["r", "x"], ["w", "y"]]}."""

    def on_boot(self, log: list[Body]) -> None:
        """Creates the variables and recovers from `log`. Must have no effects if `log` is empty."""

    def on_start(self) -> None:
        """Handles the start of the transaction. It is not called again after a crash."""

    def on_message(self, src: str, body: Body) -> None:
        """Handles a message from the process `src`."""

    def on_finished(self, work: str, outcome: str, step: int | None) -> None:
        """Handles the end of local work that `perform` started."""

    def on_timeout(self, timer: str, again: bool) -> None:
        """Handles a timer. `again` is the value that was passed to `arm`."""

    def awaits(self, timer: str) -> Iterable[str]:
        """Returns the processes whose messages `timer` waits for. Required if there are timers.

        It is called for every timer after each handler, but an error counts only if `timer` is running.
        """
        raise NotImplementedError

    def send(self, dest: str | Iterable[str], /, type: str, **fields: Any) -> None:
        """Sends a message to one process, or to each of several."""
        for name in self._call.names(dest):
            self._call.emit(dest=name, body=_body(type, fields))

    def resend(self, dest: str | Iterable[str], /, type: str, **fields: Any) -> None:
        """Sends a message that counts as a retransmission."""
        for name in self._call.names(dest):
            self._call.emit(dest=name, body=_body(type, fields), again=True)

    def force(self, /, type: str, **fields: Any) -> None:
        """Writes a log record. Later effects happen only once it is on disk."""
        self._call.emit(force=_body(type, fields))

    def append(self, /, type: str, **fields: Any) -> None:
        """Writes a log record that a crash may lose."""
        self._call.emit(append=_body(type, fields))

    def perform(self, work: str, step: int | None = None) -> None:
        """Starts local work: "prepare", or a saga's "step" or "compensate" with its number."""
        self._call.emit(perform=work, **({} if step is None else {"step": step}))

    def arm(self, timer: str, again: bool = False) -> None:
        """Starts a timer. Pass `again=True` for a retry, which waits longer."""
        if timer not in self.timers:
            raise ValueError(f"the timer {timer!r} is not declared; add it to {type(self).__name__}.timers")
        self._call.emit(arm=timer, **({"again": True} if again else {}))

    def disarm(self, timer: str) -> None:
        """Stops a timer if it is running."""
        self._call.emit(disarm=timer)

    def report_read(self, transaction: str, key: str, writer: str | None) -> None:
        """Reports that `transaction` read the value that `writer` wrote, or the initial value."""
        self._call.emit(read=key, transaction=transaction, writer=writer)

    def report_write(self, transaction: str, key: str) -> None:
        """Reports that `transaction` wrote `key`."""
        self._call.emit(write=key, transaction=transaction)

    def report_end(self, transaction: str, decision: str) -> None:
        """Reports that this shard ended `transaction` with "commit" or "abort"."""
        self._call.emit(end=decision, transaction=transaction)

    def report_undo(self, transaction: str) -> None:
        """Reports that this shard lost the reads and writes of `transaction` in a crash."""
        self._call.emit(undo=True, transaction=transaction)


# Saving and restoring values.


def _body(kind: str, fields: Mapping[str, Any]) -> Body:
    body = {"type": kind}
    for name, value in fields.items():
        body[name] = _Encoder(f"the field {name!r} of {kind}").encode(value)
    return body


def _order(encoded: Any) -> tuple[int, str]:
    return (encoded, "") if isinstance(encoded, int) else (0, json.dumps(encoded, sort_keys=True))


def _state_name(state: Any) -> Any:
    """Returns the declared name of a state, which may be a member of an enum."""
    if not isinstance(state, Enum):
        return state
    return state.value if isinstance(state, str) else state.name


def _is_frozen(value: Any) -> bool:
    """Returns whether the parts of a container cannot be replaced, so that an equal copy can stand for it."""
    options = vars(type(value)).get("__dataclass_params__")
    return isinstance(value, (tuple, frozenset)) or bool(options and options.frozen and options.eq)


def _attributes(value: Any) -> dict[str, Any]:
    slots = {name: getattr(value, name) for name in _slots(type(value)) if hasattr(value, name)}
    attributes = {**slots, **getattr(value, "__dict__", {})}
    attributes.pop("__orig_class__", None)  # the type hint that a call such as `Counter[str]()` leaves
    return attributes


def _parts(value: Any) -> Iterator[Any]:
    """Yields a value and everything that it holds, at any depth."""
    pending, seen = [value], set()
    while pending:
        part = pending.pop()
        if id(part) in seen:
            continue
        seen.add(id(part))
        yield part
        if isinstance(part, (*_BUILT_IN, deque)):
            pending += [*part, *part.values()] if isinstance(part, dict) else part
        elif type(part) not in _SCALARS and _definitions.is_plain(type(part)):
            pending += _attributes(part).values()


def _may_tie(value: Any) -> bool:
    """Returns whether a value holds an enum or an object, which may compare equal to a different one."""
    return any(type(part) not in _SCALARS + _BUILT_IN + _COLLECTIONS for part in _parts(value))


def _slots(kind: type) -> dict[str, MemberDescriptorType]:
    owners = [owner for owner in reversed(kind.__mro__) if "__slots__" in vars(owner)]
    members = (member for owner in owners for member in vars(owner).items())
    return {name: member for name, member in members if isinstance(member, MemberDescriptorType)}


def _instance(description: str, content: Any) -> Any:
    """Restores an enum member, a named tuple or an object, without running its constructor again."""
    class_name, _, order = description.removesuffix(")").partition("(")
    kind = _definitions.find(class_name)
    if issubclass(kind, Enum):
        return kind(content) if issubclass(kind, Flag) else kind[content]
    if issubclass(kind, tuple):
        return tuple.__new__(kind, content)
    instance = kind.__new__(kind)
    slots = _slots(kind)
    for name in order.split(", ") if order else content:
        if name in slots:
            slots[name].__set__(instance, content[name])
        else:
            vars(instance)[name] = content[name]
    return instance


class _Definitions:
    """Names the classes, functions and constants that a value refers to, so that another interpreter finds them."""

    def __init__(self) -> None:
        self.module: dict[str, Any] = {}
        self.by_name: dict[str, Any] = {}
        self.names: dict[int, str] = {}

    def collect(self, classes: list[type], main: FrameType) -> None:
        self.module = main.f_globals
        for kind in (bool, int, str, bytes, bytearray, list, tuple, set, frozenset, dict):
            self.add(f"builtins.{kind.__name__}" if kind.__name__ in self.module else kind.__name__, kind)
        for name, value in [*self.module.items(), *((f"role {cls.__name__}", cls) for cls in classes)]:
            self.add(name, value)
        self.add_code(main.f_code)

    def add(self, name: str, value: Any) -> None:
        value = value.__func__ if isinstance(value, (staticmethod, classmethod)) else value
        if id(value) in self.names or not (isinstance(value, (type, FunctionType)) or self.is_constant(value)):
            return
        self.by_name[name] = value
        self.names[id(value)] = name
        if isinstance(value, FunctionType) and value.__globals__ is self.module:
            self.add_code(value.__code__)
        if isinstance(value, type) and (self.is_own(value) or issubclass(value, Process)):
            for member, item in vars(value).items():
                self.add(f"{name}.{member}", item)

    def add_code(self, code: CodeType) -> None:
        for inner in code.co_consts:
            if isinstance(inner, CodeType) and id(inner) not in self.names:
                name = self.names[id(inner)] = f"{inner.co_name} #{len(self.names)}"
                self.by_name[name] = inner
                self.add_code(inner)

    def is_own(self, kind: type) -> bool:
        return kind.__module__ == str(self.module.get("__name__")) != "builtins"

    def is_plain(self, kind: Any) -> bool:
        """Returns whether an instance of a class consists only of its attributes."""
        if self.is_own(kind) or hasattr(kind, "__dataclass_fields__"):
            return kind.__new__ is object.__new__ and not issubclass(kind, Process)
        return kind is SimpleNamespace

    def is_constant(self, value: Any) -> bool:
        """Returns whether `value` is a record that can never change, and that a program may compare with `is`."""
        if type(value) in (tuple, frozenset) or not _is_frozen(value):
            return False
        return all(type(part) in _SCALARS or isinstance(part, Enum) or _is_frozen(part) for part in _parts(value))

    def name(self, value: Any) -> str | None:
        """Returns the name of a class or function, or None if it cannot be found again."""
        if id(value) in self.names:
            return self.names[id(value)]
        if isinstance(value, FunctionType) and value.__globals__ is self.module:
            captures = value.__closure__ or value.__defaults__ or value.__kwdefaults__ or vars(value)
            return None if captures else self.names.get(id(value.__code__))
        module, name = getattr(value, "__module__", ""), getattr(value, "__qualname__", "")
        return f"{module}:{name}" if getattr(sys.modules.get(module), name, None) is value else None

    def find(self, name: str) -> Any:
        if name not in self.by_name:
            module, _, member = name.partition(":")
            return getattr(__import__(module, fromlist=[member]), member)
        value = self.by_name[name]
        return FunctionType(value, self.module) if isinstance(value, CodeType) else value


_definitions = _Definitions()


class _Encoder:
    """Copies values into JSON. A subclass of a collection is rejected, since it could not be restored."""

    def __init__(self, where: str) -> None:
        self.where = where
        self.open_sets = 0

    def encode(self, value: Any, depth: int = 1, level: int = 0) -> Any:
        """`depth` counts the JSON values around `value`, and `level` the containers in its variable."""
        kind = type(value)
        if kind is str:
            if not value.isascii() and re.search("[\ud800-\udfff]", value):
                raise ValueError(f"{self.where} holds a lone surrogate, which cannot be saved; use valid Unicode")
            return value
        if value is None or kind is bool:
            return value
        if kind is int:
            if value not in _INTEGERS:
                raise OverflowError(f"{self.where} holds an integer of over 64 bits; use a smaller one")
            return value
        if kind in _BUILT_IN or kind in _COLLECTIONS or _definitions.is_plain(kind):
            return self.container(value, depth, level)
        if isinstance(value, tuple) and hasattr(kind, "_fields"):
            return self.container(value, depth, level)
        if isinstance(value, Enum):
            self.deeper(depth, 1)
            return {self.class_tag(kind): value.value if isinstance(value, Flag) else value.name}
        if kind is bytes:
            self.deeper(depth, 1)
            return {"$bytes": value.hex()}
        if kind is range:
            return {"$range": self.items((value.start, value.stop, value.step), self.deeper(depth, 2), level)}
        raise self.rejection(
            f"a value of type {kind.__name__}",
            "use None, bool, int, str, bytes, a standard collection, an enum or a dataclass",
        )

    def rejection(self, found: str, remedy: str) -> TypeError:
        return TypeError(f"{self.where} holds {found}, which cannot be saved; {remedy}")

    def class_tag(self, kind: type) -> str:
        if name := _definitions.name(kind):
            return f"$class {name}"
        raise self.rejection(f"a value of the local class {kind.__name__}", "define the class at the top level")

    def items(self, values: Iterable[Any], depth: int, level: int) -> list[Any]:
        return [self.encode(item, depth, level + 1) for item in values]

    def container(self, value: Any, depth: int, level: int) -> Any:
        kind = type(value)
        if kind is dict:
            return self.mapping(value, depth, level)
        if kind not in _BUILT_IN:
            if _definitions.is_plain(kind):
                return self.instance(value, self.deeper(depth, 1))
            return self.collection(value, self.deeper(depth, 1), level)
        depth = self.deeper(depth, 1 if kind is list else 3 if kind is frozenset else 2)
        if kind in (list, tuple):
            items = self.items(value, depth, level)
            return items if kind is list else {"$tuple": items}
        self.open_sets += 1
        members: dict[str, Any] = {"$set": sorted(self.items(value, depth, level), key=_order)}
        self.open_sets -= 1
        return members if kind is set else {"$frozen": members}

    def collection(self, value: Any, depth: int, level: int) -> Any:
        """Encodes a named tuple or one of `_COLLECTIONS`."""
        kind = type(value)
        if _attributes(value):
            raise self.rejection(f"a {kind.__name__} with attributes of its own", "move them to self")
        if kind is bytearray:
            return {"$bytearray": self.items(value, self.deeper(depth, 1), level)}
        if kind is deque:
            tag = "$deque" if value.maxlen is None else f"$deque {value.maxlen}"
            return {tag: self.items(value, self.deeper(depth, 1), level)}
        if kind is Counter:
            return {"$Counter": self.mapping(value, depth, level)}
        # The remaining values are never sorted if `==` or a method of the program may observe their order.
        if kind is OrderedDict:
            return {"$OrderedDict": self.mapping(value, depth, _MAX_DEPTH)}
        if kind is not defaultdict:
            return {self.class_tag(kind): self.items(value, self.deeper(depth, 1), _MAX_DEPTH)}
        if value.default_factory is None:
            return {"$defaultdict": self.mapping(value, depth, level)}
        if factory := _definitions.name(value.default_factory):
            return {f"$defaultdict {factory}": self.mapping(value, depth, level)}
        raise self.rejection(
            "the factory of a defaultdict",
            "use a class, a top-level function, or a lambda that uses neither self nor a local variable",
        )

    def instance(self, value: Any, depth: int) -> Any:
        kind = type(value)
        # Coordinator removes equal members from a set, but these would be distinct.
        if self.open_sets and not _is_frozen(value):
            raise self.rejection(f"a set of {kind.__name__} objects", "use a list, or @dataclass(frozen=True)")
        tag, attributes = self.class_tag(kind), _attributes(value)
        if all(map(str.isidentifier, attributes)) and list(attributes) != sorted(attributes):
            # The tag records the order, because a list of pairs would take two more levels.
            tag += f"({', '.join(attributes)})"
            attributes = dict(sorted(attributes.items()))
        return {tag: self.mapping(attributes, depth, _MAX_DEPTH)}

    def mapping(self, value: dict[Any, Any], depth: int, level: int) -> Any:
        # Coordinator sorts the keys of a JSON object, so any other order needs a list of pairs.
        if not value and depth < _MAX_DEPTH:
            return {}
        is_plain = all(type(key) is str and key[:1] != "$" and (key.isascii() or self.encode(key)) for key in value)
        if is_plain and (len(value) == 1 or list(value) == sorted(value) or self.may_sort(value, level)):
            depth = self.deeper(depth, 1)
            return {key: self.encode(item, depth, level + 1) for key, item in value.items()}
        depth = self.deeper(depth, 3)
        pairs = [[self.encode(key, depth), self.encode(item, depth, level + 1)] for key, item in value.items()]
        if len(pairs) > 1 and self.may_sort(value, level):
            pairs.sort(key=lambda pair: _order(pair[0]))
        return {"$map": pairs}

    def may_sort(self, value: dict[Any, Any], level: int) -> bool:
        return False

    def deeper(self, depth: int, steps: int) -> int:
        if depth + steps > _MAX_DEPTH:
            raise ValueError(f"{self.where} contains itself or is nested too deeply; flatten it")
        return depth + steps


class _AttributeEncoder(_Encoder):
    """Also rejects an object that must stay identical to a global or class attribute, but would become a copy."""

    def __init__(self, program: _Program, where: str = "") -> None:
        super().__init__(where)
        self.program = program

    def container(self, value: Any, depth: int, level: int) -> Any:
        if untracked := self.program.statics.untracked.get(id(value)):
            found = f"the {type(value).__name__} that it shares with {untracked}"
            raise self.rejection(found, "copy it, or create it in on_boot")
        return super().container(value, depth, level)


class _StateEncoder(_AttributeEncoder):
    """Also labels shared objects, and sorts a dict if the program cannot observe its order."""

    def __init__(self, program: _Program) -> None:
        super().__init__(program)
        self.name = ""
        self.seen: set[int] = set()
        self.shared: dict[int, str] = {}
        self.is_labelling = False

    def variables(self, values: Mapping[str, Any]) -> dict[str, Any]:
        state = {}
        for name in sorted(values):
            self.name, self.where = name, f"self.{name}" if name.isidentifier() else name
            state[name] = self.encode(values[name])
        if self.shared and not self.is_labelling:
            # An object is known to be shared only at its second reference, so the first has no label yet.
            self.is_labelling = True
            return self.variables(values)
        return state

    def container(self, value: Any, depth: int, level: int) -> Any:
        key = id(value)
        static = self.program.statics.by_id.get(key)
        if static:
            self.program.statics.aliased.add(static.name)
            encoder = _AttributeEncoder(self.program, self.where)
            return {_SHARED + static.label: encoder.container(value, depth + 1, level)}
        if constant := _definitions.names.get(key):
            return {f"$constant {constant}": _Encoder(self.where).container(value, depth + 1, level)}
        if self.is_labelling:
            if key in self.shared:
                return {_SHARED + self.shared[key]: super().container(value, depth + 1, _MAX_DEPTH)}
        elif not _is_frozen(value):
            if key in self.seen:
                return self.shared.setdefault(key, f"#{len(self.shared) + 1}")
            self.seen.add(key)
        return super().container(value, depth, level)

    def may_sort(self, value: dict[Any, Any], level: int) -> bool:
        is_unordered = self.name.isidentifier() and level < self.program.usage.unordered_levels(self.name)
        return is_unordered and not _may_tie(value)


_SHARED = "$shared "
_TAGS: dict[str, Callable[[Any], Any]] = {
    "$set": set,
    "$frozen": frozenset,
    "$tuple": tuple,
    "$map": dict,
    "$bytes": bytes.fromhex,
    "$bytearray": bytearray,
    "$range": lambda bounds: range(*bounds),
    "$deque": deque,
    "$Counter": Counter,
    "$OrderedDict": OrderedDict,
    "$defaultdict": lambda items: defaultdict(None, items),
}
_TAGS_WITH_ARGUMENT: dict[str, Callable[[str, Any], Any]] = {
    "$deque": lambda maxlen, items: deque(items, int(maxlen)),
    "$defaultdict": lambda factory, items: defaultdict(_definitions.find(factory), items),
    "$class": _instance,
    "$constant": lambda name, _: _definitions.find(name),
}
_format = json.JSONEncoder(separators=(",", ":"), default=repr).encode


class _Static(NamedTuple):
    """A list, set or dict that exists before any handler runs."""

    label: str
    name: str
    """The class attribute, parameter or global through which the program reaches it."""
    value: Any
    initial: Any


def _refill(container: Any, content: Any) -> None:
    container.clear()
    (container.extend if isinstance(container, list) else container.update)(content)


class _Statics:
    """Gives each process its own class attributes and default arguments, as if it ran alone.

    A change is saved with the variables, and undone after the request. The same applies to a global
    while an attribute refers to it. Other globals may be caches, so they are left to the determinism check.
    """

    def __init__(self, classes: list[type], module: Mapping[str, Any]) -> None:
        self.by_id: dict[int, _Static] = {}
        self.by_label: dict[str, _Static] = {}
        self.untracked: dict[int, str] = {}
        self.visited: dict[int, Any] = {}  # holds each value, so that its id is not reused
        self.classes = [(cls, vars(cls), dict(vars(cls))) for cls in classes]
        self.aliased: set[str] = set()
        self.reported: set[str] = set()
        for cls in classes:
            self.add_members(f"{cls.__name__}.", "", vars(cls))
        self.add_members("global ", "", module)

    def add_members(self, prefix: str, root: str, members: Mapping[str, Any]) -> None:
        for name, value in members.items():
            member = value.__func__ if isinstance(value, (staticmethod, classmethod)) else value
            if isinstance(member, FunctionType) or not (name.startswith("__") and name.endswith("__")):
                self.add(prefix + name, root or name, member)

    def add(self, label: str, name: str, value: Any) -> None:
        kind = type(value)
        if kind in _SCALARS or id(value) in self.visited:
            return
        self.visited[id(value)] = value
        if kind in (list, set, dict):
            while label in self.by_label:
                label += "'"
            self.by_id[id(value)] = self.by_label[label] = _Static(label, name, value, value.copy())
        else:
            self.forbid(label, value)

        if isinstance(value, (set, frozenset, dict)):
            # A member or key has no label that is the same in every interpreter.
            for part in _parts(tuple(value)):
                self.forbid(label, part)
        if isinstance(value, (list, tuple, deque, dict)):
            for index, (key, item) in enumerate(value.items() if isinstance(value, dict) else enumerate(value)):
                self.add(f"{label}[{key if isinstance(key, (str, int)) else index!r}]", name, item)

        if isinstance(value, FunctionType):
            parameters = value.__code__.co_varnames[: value.__code__.co_argcount]
            defaults = dict(zip(reversed(parameters), reversed(value.__defaults__ or ())))
            for parameter, default in {**defaults, **(value.__kwdefaults__ or {})}.items():
                self.add(f"{value.__qualname__}({parameter})", parameter, default)
        elif isinstance(value, type):
            if _definitions.is_own(value) or _definitions.is_plain(value):
                self.add_members(f"{label}.", name, vars(value))
        elif _definitions.is_own(kind) or _definitions.is_plain(kind):
            self.add_members(f"{label}.", name, _attributes(value))

    def forbid(self, label: str, value: Any) -> None:
        """Notes a mutable object whose changes are not tracked, so that no attribute may refer to it."""
        # Even a lookup changes a defaultdict, so changes to these are left to the determinism check.
        is_mutable = type(value) in (list, set, dict, *_COLLECTIONS) or _definitions.is_plain(type(value))
        if is_mutable and not _definitions.is_constant(value):
            self.untracked.setdefault(id(value), label)

    def restore(self, label: str, value: Any) -> bool:
        """Applies a saved change. Returns False if `label` is the name of an instance attribute."""
        if label in self.by_label:
            self.aliased.add(self.by_label[label].name)
            _refill(self.by_label[label].value, value)
            return True
        owner, _, name = label.partition(".")
        for cls, _, _ in self.classes:
            if owner == f"class {cls.__name__}":
                setattr(cls, name, value)
                return True
        return False

    def have_changed(self) -> bool:
        for _, _, value, initial in self.by_id.values():
            if value != initial:
                return True
        for _, members, initial in self.classes:
            if members != initial:
                return True
        return False

    def changes(self, usage: _Usage, place: str) -> dict[str, Any]:
        """Returns the changes to save. Other changes become the new initial values."""
        saved = {}
        for label, name, value, initial in self.by_id.values():
            if value == initial:
                continue
            if name in self.aliased or (usage.reads(name) and not label.startswith("global ")):
                saved[label] = value.copy()
                continue
            _refill(initial, value)
            if usage.reads(name) and name not in self.reported:
                self.reported.add(name)
                print(f"{place} changed the global {name}, which is not saved. If it is state, move it to self.")
        for cls, members, initial in self.classes:
            for name, value in members.items():
                if name in initial and value is initial[name]:
                    continue
                if usage.reads(name) and not name.endswith("__"):
                    saved[f"class {cls.__name__}.{name}"] = value
                else:
                    initial[name] = value
        return saved

    def reset(self) -> None:
        for _, _, value, initial in self.by_id.values():
            if value != initial:
                _refill(value, initial)
        for cls, members, initial in self.classes:
            for name in members.keys() - initial.keys():
                delattr(cls, name)
            for name, value in initial.items():
                if members.get(name) is not value:
                    setattr(cls, name, value)


# Reading the program's source.

_LOOKUPS = ("get", "pop", "setdefault")
_UPDATES = ("add", "append", "clear", "discard", "extend", "remove", "update")
_OUTPUT = re.compile(r"print|sys\.std(err|out)\.write|(logging|logger)\.(debug|info|warning|error)")
_VIEWS = ("keys", "values", "items")
_AGGREGATES = ("all", "any", "frozenset", "len", "max", "min", "set", "sorted", "sum")


class _Usage:
    """How the program's source uses each name. A use that is not recognised may observe anything.

    Each order of a dict is another state to search, so it is saved only if some use may depend on it.
    """

    def __init__(self, sources: Iterable[str]) -> None:
        self.parents: dict[ast.AST, ast.AST] = {}
        self.uses: dict[str, list[ast.Name | ast.Attribute]] = {}
        self.strings: set[str] = set()
        self.levels: dict[str, int] = {}
        self.is_complete = True
        self.defines_order = False
        for source in sources:
            try:
                nodes = list(ast.walk(ast.parse(source)))
            except SyntaxError:
                nodes = []
            self.is_complete &= len(nodes) > 1
            self.defines_order |= bool(re.search(r"__[lg]t__|\border\s*=\s*True", source))
            for node in nodes:
                self.parents.update(dict.fromkeys(ast.iter_child_nodes(node), node))
                if isinstance(node, (ast.Name, ast.Attribute)):
                    self.uses.setdefault(node.id if isinstance(node, ast.Name) else node.attr, []).append(node)
                elif isinstance(node, ast.Constant) and isinstance(node.value, str):
                    self.strings.add(node.value)
                elif isinstance(node, ast.FunctionDef) and node.decorator_list:
                    self.uses.setdefault(node.name, [])  # the decorator may register it
        parents = [self.parents[node] for node in self.uses.get("self", ())]
        leaks = any(not isinstance(parent, ast.Attribute) and _callee(parent) != "type" for parent in parents)
        self.is_reflective = leaks or not self.is_complete or bool(self.uses.keys() & {"getattr", "vars", "__dict__"})

    def unordered_levels(self, name: str) -> int:
        """Returns how many of an attribute's outer containers are used without regard to their order."""
        if name not in self.levels:
            uses = [self.levels_of(node) for node in self.uses.get(name, ()) if isinstance(node, ast.Attribute)]
            self.levels[name] = 0 if self.is_reflective else min(uses, default=0)
        return self.levels[name]

    def levels_of(self, node: ast.AST) -> int:
        parent = self.parents[node]
        method, call = self.method_call(node)
        if not isinstance(getattr(node, "ctx", ast.Load()), ast.Load) or method in _UPDATES:
            return _MAX_DEPTH
        if isinstance(parent, ast.Subscript) and parent.value is node and not isinstance(parent.slice, ast.Slice):
            return min(1 + self.levels_of(parent), _MAX_DEPTH)
        if method in _LOOKUPS:
            return min(1 + self.levels_of(call), _MAX_DEPTH)
        if method in _VIEWS:
            return int(isinstance(self.parents[call], (ast.Compare, ast.BinOp)) or self.is_aggregated(call))
        if isinstance(parent, ast.BoolOp):
            return self.levels_of(parent)
        is_negated = isinstance(getattr(parent, "op", None), ast.Not)
        is_tested = is_negated or isinstance(parent, (ast.Compare, ast.Expr)) or getattr(parent, "test", None) is node
        return _MAX_DEPTH if is_tested or _callee(parent) in ("len", "bool", "print") else int(self.is_aggregated(node))

    def is_aggregated(self, node: ast.AST) -> bool:
        """Returns whether the items of `node` are combined into a result that ignores their order."""
        parent = self.parents[node]
        if self.defines_order and _callee(parent) in ("max", "min", "sorted"):
            return False  # the items may select objects that tie
        if isinstance(parent, ast.Call):
            return _callee(parent) in _AGGREGATES and parent.args == [node] and not parent.keywords
        if not isinstance(parent, ast.comprehension):
            return False
        loop = self.parents[parent]
        for part in ast.walk(loop):
            is_pure = not isinstance(part, (ast.Call, ast.NamedExpr)) or _callee(part) in _AGGREGATES
            if not is_pure and getattr(getattr(part, "func", None), "attr", "") not in ("get", *_VIEWS):
                return False
        return isinstance(loop, ast.SetComp) or self.is_aggregated(loop)

    def method_call(self, node: ast.AST) -> tuple[str, ast.AST]:
        """Returns the name and the call of the method that is called on `node`, or else "" and `node`."""
        parent = self.parents[node]
        if isinstance(parent, ast.Attribute) and getattr(self.parents[parent], "func", None) is parent:
            return parent.attr, self.parents[parent]
        return "", node

    def reads(self, name: str) -> bool:
        """Returns False if `name` is only updated and printed, as a counter for debugging is."""
        return not self.is_complete or name in self.strings or any(map(self.is_read, self.uses.get(name, ())))

    def is_read(self, node: ast.AST) -> bool:
        if isinstance(getattr(node, "ctx", None), ast.Store) or self.method_call(node)[0] in ("add", "append"):
            return False
        path = _root(node)
        while node in self.parents and not _is_output(node):
            node = self.parents[node]
            if not isinstance(node, (ast.Assign, ast.AugAssign)):
                continue
            if all(_root(it) == path for it in (node.targets if isinstance(node, ast.Assign) else [node.target])):
                # The value only updates itself, unless a call passes it on.
                parts = (it for it in ast.walk(node) if isinstance(it, (ast.Call, ast.NamedExpr)))
                return any(not isinstance(it, ast.Call) or getattr(it.func, "attr", "") != "get" for it in parts)
        return node not in self.parents

    def may_call(self, method: str) -> bool:
        words = {_letters(string).removeprefix("on") for string in self.strings}
        is_dispatched = self.is_reflective and _letters(method).removeprefix("on") in words
        return not self.is_complete or method in self.uses or is_dispatched

    def lost_update(self) -> tuple[str, int] | None:
        """Finds a change to a read-only attribute, which affects only a copy, and returns its name and line."""
        for name in (name for name, value in vars(Process).items() if isinstance(value, _Given)):
            uses = self.uses.get(name, [])
            if any(isinstance(use.ctx, ast.Store) for use in uses):
                continue  # the program has its own variable with this name
            for use in uses:
                if not (isinstance(use, ast.Attribute) and getattr(use.value, "id", "") == "self"):
                    continue
                node: ast.AST = use
                while isinstance(item := self.parents[node], ast.Subscript) and item.value is node:
                    if isinstance(item.slice, ast.Slice):
                        break
                    node = item
                method, call = self.method_call(node)
                is_popped = method == "pop" and (name == "script" or isinstance(self.parents[call], ast.Expr))
                is_stored = node is not use and not isinstance(getattr(node, "ctx", None), ast.Load)
                if is_popped or is_stored or method in (*_UPDATES, "insert", "reverse"):
                    return name, use.lineno
        return None


def _callee(node: ast.AST) -> str:
    return node.func.id if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) else ""


def _root(node: ast.AST) -> str:
    """Returns the source of a variable without its subscripts, such as `self.stats` for `self.stats[key]`."""
    return _root(node.value) if isinstance(node, ast.Subscript) else ast.unparse(node)


def _is_output(node: ast.AST) -> bool:
    return isinstance(node, ast.Call) and _OUTPUT.fullmatch(ast.unparse(node.func)) is not None


def _letters(name: str) -> str:
    return name.replace("_", "").replace("-", "").lower()


_SYNONYMS = {"onmsg": "onmessage", "onreceive": "onmessage", "ontimer": "ontimeout", "onrecover": "onboot"}


def _is_near(one: str, other: str, edits: int = 2) -> bool:
    """Returns whether at most `edits` insertions, deletions and replacements turn one word into the other."""
    common = len(os.path.commonprefix([one, other]))
    one, other = one[common:], other[common:]
    if one == other or not edits:
        return one == other
    rests = ((one[1:], other), (one, other[1:]), (one[1:], other[1:]))
    return any(_is_near(*rest, edits - 1) for rest in rests)


# Handling requests.


def _select(event: dict[str, Any]) -> tuple[str, tuple[Any, ...]]:
    if "boot" in event:
        return "on_boot", (event["boot"],)
    if "start" in event:
        return "on_start", ()
    if "finished" in event:
        return "on_finished", (event["finished"], event["outcome"], event.get("step"))
    if "timeout" in event:
        return "on_timeout", (event["timeout"], event.get("again", False))
    return "on_message", (event["src"], event["body"])


class _Program:
    """Replies to the requests for the roles of one program."""

    def __init__(self, roles: Mapping[str, type[Process]], main: FrameType) -> None:
        self.roles = roles
        self.main = main.f_code.co_filename
        classes = [cls for role in roles.values() for cls in role.__mro__ if cls not in (Process, object)]
        classes = list(dict.fromkeys(classes))
        _definitions.collect(classes, main)
        self.statics = _Statics(classes, main.f_globals)
        methods = [it for cls in classes for it in vars(cls).values() if isinstance(it, FunctionType)]
        files = dict.fromkeys([self.main, *(method.__code__.co_filename for method in methods)])
        self.sources = ["".join(linecache.getlines(file)) for file in files]
        self.shared: dict[str, Any] = {}
        self.parse = json.JSONDecoder(object_hook=self.decode).decode
        self.mistakes: dict[tuple[type, str], tuple[str, int] | None] = {}

    @cached_property
    def usage(self) -> _Usage:
        """Most programs never need this, and it is slow to compute in a browser."""
        return _Usage(self.sources)

    def decode(self, fields: dict[str, Any]) -> Any:
        if len(fields) == 1:
            ((tag, content),) = fields.items()
            if tag in _TAGS:
                return _TAGS[tag](content)
            kind, _, argument = tag.partition(" ")
            if kind in _TAGS_WITH_ARGUMENT:
                return _TAGS_WITH_ARGUMENT[kind](argument, content)
            if tag.startswith(_SHARED):
                static = self.statics.by_label.get(tag.removeprefix(_SHARED))
                if not static:
                    return self.shared.setdefault(tag, content)
                self.statics.aliased.add(static.name)
                return static.value
        return fields

    def handle(self, request: dict[str, Any]) -> dict[str, Any]:
        role, call, reply = self.roles[request["role"]], _Call(request, self.main), {"id": request["id"]}
        process = role.__new__(role)
        process._call = call
        is_clean = False
        try:
            name, arguments = _select(request["input"])
            handler = getattr(process, name)
            code = getattr(handler, "__code__", None)
            if code and code.co_filename == self.main:
                reply["line"] = code.co_firstlineno
            if (role, name) not in self.mistakes:
                self.mistakes[role, name] = self.find_mistake(role, name)
            if mistake := self.mistakes[role, name]:
                return {**reply, "error": mistake[0], "line": mistake[1]}
            self.restore(process, request["state"])
            if request.get("calls"):
                return {**reply, "calls": self.calls(handler, arguments)}
            result = handler(*arguments)
            if hasattr(result, "__await__") or isinstance(result, GeneratorType):
                raise TypeError(f"{name} is async or a generator; make it a plain method, and wait in a state instead")
            effects = len(call.effects)
            awaits = {timer: self.awaited(process, timer) for timer in role.timers}
            if len(call.effects) > effects:
                reply["line"] = call.effects[effects].get("line")
                raise TypeError("awaits must only return process names; move this effect to a handler")
            state = _StateEncoder(self).variables(vars(process))
            is_clean = not self.statics.have_changed()
            if not is_clean:
                changes = self.statics.changes(self.usage, f"{role.__name__}.{name} (line {reply.get('line', '?')})")
                state = _StateEncoder(self).variables({**vars(process), **changes})
            current = _state_name(process.state) if isinstance(process.state, Enum) else state["state"]
            return {**reply, "is": current, "state": state, "awaits": awaits, "do": call.effects}
        except (Exception, SystemExit) as error:
            return {**reply, **self.failure(error)}
        finally:
            self.shared.clear()
            self.statics.aliased.clear()
            if not is_clean:
                self.statics.reset()

    def failure(self, error: BaseException) -> dict[str, Any]:
        """Describes an exception, with the innermost line of the main file if there is one."""
        failure: dict[str, Any] = {"error": f"{type(error).__name__}: {error}".removesuffix(": ")}
        trace = error.__traceback__
        while trace:
            if trace.tb_frame.f_code.co_filename == self.main:
                failure["line"] = trace.tb_lineno
            trace = trace.tb_next
        return failure

    def awaited(self, process: Process, timer: str) -> list[str] | dict[str, Any]:
        """Returns the names from `awaits`, or else its error. Only Coordinator knows whether the timer is running."""
        try:
            return _awaited(process, timer)
        except Exception as error:
            code = getattr(process.awaits, "__code__", None)
            definition = {"line": code.co_firstlineno} if code and code.co_filename == self.main else {}
            return {**definition, **self.failure(error)}

    def calls(self, handler: Callable[..., object], arguments: tuple[Any, ...]) -> list[str]:
        """Runs a handler, and returns the names of the program's functions in the order of their calls."""
        names: list[str] = []

        def note(frame: FrameType, event: str, _: object) -> None:
            if event == "call" and frame.f_code.co_filename == self.main:
                names.append(frame.f_code.co_name)

        sys.setprofile(note)
        try:
            handler(*arguments)
        finally:
            sys.setprofile(None)
        return list(dict.fromkeys(names))

    def restore(self, process: Process, state: dict[str, Any] | None) -> None:
        if state is None:
            process.state = next(iter(process.states))
            type(process).__init__(process)
            return
        variables = vars(process)
        for name, value in state.items():
            if name.isidentifier() or not self.statics.restore(name, value):
                variables[name] = value

    def find_mistake(self, role: type[Process], handler: str) -> tuple[str, int] | None:
        """Returns the message and line of code that would silently have no effect."""
        for cls in role.__mro__:
            if handler in vars(cls):
                break
            for name, method in vars(cls).items():
                word = _SYNONYMS.get(_letters(name), _letters(name))
                is_similar = name not in _HANDLERS and _is_near(word, _letters(handler))
                if is_similar and isinstance(method, FunctionType) and not self.usage.may_call(name):
                    message = f"{cls.__name__}.{name} is never called; rename it to {handler}, or remove it"
                    return message, method.__code__.co_firstlineno
        # The pattern only saves parsing the source.
        pattern = r"self\.(participants|acceptors|services|clients|shards|script)(\.|\[.*\](\.|\s*\S?=[^=]|$))"
        if handler == "on_boot" and any(re.search(pattern, source, re.MULTILINE) for source in self.sources):
            if update := self.usage.lost_update():
                return f"self.{update[0]} is read-only; copy it to an attribute of your own, and change that", update[1]
        return None


def _awaited(process: Process, timer: str) -> list[str]:
    names = process.awaits(timer)
    if names is None:
        raise TypeError(f"awaits({timer!r}) returned None; return a list of process names, which may be empty")
    listed = process._call.names(names)
    for name in listed:
        if not any(name in group for group in process._call.request["nodes"].values()):
            raise ValueError(f"awaits({timer!r}) returned {name!r}, which is not the name of a process")
    return listed


def _declare(classes: Iterable[type[Process]]) -> tuple[dict[str, type[Process]], dict[str, int]]:
    roles: dict[str, type[Process]] = {}
    timers: dict[str, int] = {}
    for cls in classes:
        if not (isinstance(cls, type) and issubclass(cls, Process)):
            raise TypeError(f"serve() takes subclasses of Process, but got {cls!r}")
        if not cls.states:
            raise TypeError(f'{cls.__name__} has no states; add some, as in states = {{"INITIAL": "undecided"}}')
        if cls.timers and cls.awaits is Process.awaits:
            raise TypeError(
                f"{cls.__name__} has timers but no awaits(self, timer) method; "
                "add one that returns the processes whose messages the timer waits for"
            )
        if cls.__slots__ is not Process.__slots__:
            raise TypeError(f"{cls.__name__} has __slots__, which cannot be saved; use plain attributes")
        role = cls.role or cls.__name__.lower()
        if roles.setdefault(role, cls) is not cls:
            raise TypeError(f"two classes have the role {role!r}; pass only one of them to serve()")
        for timer, duration in cls.timers.items():
            if timers.setdefault(timer, duration) != duration:
                raise ValueError(f"the timer {timer!r} has two durations; rename it in {cls.__name__}")
    return roles, timers


def _source(path: str) -> dict[str, Any]:
    try:
        with open(path, encoding="utf-8") as file:
            text = file.read()
    except (OSError, UnicodeError):
        return {}
    source = {"name": os.path.basename(path), "language": "python", "text": text}
    return {"source": source} if len(text.encode()) <= _MAX_SOURCE_BYTES else {}


def serve(
    *classes: type[Process],
    name: str,
    judge: str,
    messages: Mapping[str, str] | None = None,
    records: Mapping[str, str] | None = None,
    ignores_repeats: bool = False,
) -> None:
    """Replies to Coordinator's requests until standard input closes.

    `judge` is "commit", "saga" or "store". `messages` gives the phase of each message type, and
    `records` gives the purpose of each log record type. `ignores_repeats` declares that `on_boot`
    gives the same result if a record that equals a later one is left out.
    """
    roles, timers = _declare(classes)
    program = _Program(roles, sys._getframe(1))
    states = {role: {_state_name(state): cls.states[state] for state in cls.states} for role, cls in roles.items()}
    greeting = {"wire": 1, "name": name, "judge": judge, "roles": states, "timers": timers}
    greeting.update(messages=dict(messages or {}), records=dict(records or {}))
    greeting.update(log="ignores-repeats" if ignores_repeats else "full", **({} if host else _source(program.main)))

    def respond(line: str) -> str:
        request = program.parse(line)
        return _format(greeting if "hello" in request else program.handle(request))

    if host:
        host(respond)
        return
    with open(_replies, "wb") as replies:
        for line in sys.stdin.buffer:
            replies.write(respond(line.decode()).encode() + b"\n")
            replies.flush()


_replies = 1
if sys.platform != "emscripten":
    # Redirecting the descriptor also catches text that was printed before this import and is still buffered.
    _replies = os.dup(1)
    os.dup2(2, 1)
    sys.stdout.flush()
sys.stdout = sys.stderr
