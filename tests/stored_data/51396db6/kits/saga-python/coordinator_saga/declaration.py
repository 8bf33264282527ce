"""Validates the roles, results and failures that the user declares."""

from __future__ import annotations

import functools
import inspect
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .values import fresh

_ROLES = {"step": "a step", "compensation": "a compensation", "no-effect": "without effect", "handover": "a handover"}


class DeclarationError(Exception):
    """The saga cannot be recorded as declared. The error is reported at the line of the declaration."""


@dataclass(frozen=True)
class OneOf:
    values: tuple[object, ...]


@dataclass(frozen=True)
class Returns:
    value: object


def one_of(first: object, *others: object) -> OneOf:
    """Declares several results of a call. The first must let the saga succeed, and end any polling."""
    return OneOf((first, *others))


def returns(value: object) -> Returns:
    """Declares a refusal that the call reports with this result instead of an exception."""
    return Returns(value)


@dataclass(eq=False)
class Declared:
    """A declared call. `target` is the object by which the user named it."""

    target: Any
    name: str
    role: str
    compensation: Declared | None = None
    undoes: Declared | None = None
    fallback: Declared | None = None
    optional: bool = False
    idempotent: bool = False
    results: tuple[object, ...] = ()
    refusals: tuple[object, ...] = ()
    errors: tuple[object, ...] | None = None
    """None stands for the default errors of the runtime."""
    line: int = 0

    def to_json(self) -> dict[str, object]:
        fields = {
            "name": self.name,
            "role": self.role,
            "compensation": self.compensation and self.compensation.name,
            "fallback": self.fallback and self.fallback.name,
            "optional": self.optional,
            "idempotent": self.idempotent,
            "line": self.line,
        }
        return {key: value for key, value in fields.items() if value}

    def sample(self, value: Any, args: Sequence[object], kwargs: Mapping[str, object]) -> object:
        """Returns a copy of a declared result, or calls it with the arguments if it is a function."""
        if not inspect.isroutine(value) and not isinstance(value, functools.partial):
            return fresh(value)
        try:
            return value(*args, **kwargs)
        except Exception as error:
            message = f"the function that gives the result of `{self.name}` raised {error!r}"
            raise DeclarationError(f"{message}; it must accept the arguments of the call") from error

    def exception(self, cause: object) -> BaseException:
        """Returns the exception for a declared class or instance. The message of a new one names the call."""
        if isinstance(cause, BaseException):
            cause.__context__ = cause.__cause__ = None
            return cause.with_traceback(None)
        if not isinstance(cause, type) or not issubclass(cause, BaseException):
            message = f"{cause!r} is not a failure of `{self.name}`"
            raise DeclarationError(f"{message}; use an exception, its class or, for a refusal, `returns(value)`")
        for args in ([f"{self.name} failed"], []):
            try:
                return cause(*args)
            except Exception:
                continue
        raise DeclarationError(f"`{cause.__name__}` cannot be created from a message; declare an instance of it")


def declare(options: Mapping[str, Any], name_of: Any) -> list[Declared]:
    """Returns the calls that the options of `Saga` declare. `name_of(target)` names one, or rejects it."""
    calls: list[Declared] = []

    def add(target: object, role: str) -> Declared:
        for other in calls:
            if other.target == target:
                roles = f"as {_ROLES[other.role]} and again as {_ROLES[role]}"
                raise DeclarationError(f"`{other.name}` is declared {roles}; give each use a function of its own")
        calls.append(Declared(target, name_of(target), role))
        return calls[-1]

    def find(target: object, option: str, role: str | None = None) -> Declared:
        for call in calls:
            if call.target == target and role in (None, call.role):
                return call
        remedy = "a key of `steps`" if role else "in `steps`, `no_effect` or `handovers`"
        raise DeclarationError(f"`{option}` names `{name_of(target)}`, which must also be {remedy}")

    for target, compensation in _pairs(options, "steps"):
        step = add(target, "step")
        if compensation is not None:
            step.compensation = add(compensation, "compensation")
            step.compensation.undoes = step
    if not calls:
        raise DeclarationError("`steps` is empty; map each step to its compensation, or to None if it has none")
    for option, role in (("no_effect", "no-effect"), ("handovers", "handover")):
        for target in _list(options[option], option):
            add(target, role)
    for target, value in _pairs(options, "results"):
        find(target, "results").results = value.values if isinstance(value, OneOf) else (value,)
        if any(isinstance(it, (Returns, OneOf)) for it in find(target, "results").results):
            raise DeclarationError("`returns` belongs in `refusals`, and `one_of` cannot be nested")
    for option in ("refusals", "errors"):
        for target, causes in _pairs(options, option):
            setattr(find(target, option), option, _list(causes, f"{option}[{name_of(target)}]"))
    for target, other in _pairs(options, "fallbacks"):
        if target == other:
            raise DeclarationError(f"`{name_of(target)}` cannot be its own fallback")
        find(target, "fallbacks", "step").fallback = find(other, "fallbacks", "step")
    for target in _list(options["optional"], "optional"):
        find(target, "optional", "step").optional = True
    for target in _list(options["idempotent"], "idempotent"):
        find(target, "idempotent").idempotent = True
    return calls


def _pairs(options: Mapping[str, Any], option: str) -> Iterable[tuple[Any, Any]]:
    value = options[option]
    if value is not None and not isinstance(value, Mapping):
        raise DeclarationError(f"`{option}` must be a dictionary whose keys are calls")
    return (value or {}).items()


def _list(value: object, option: str) -> tuple[object, ...]:
    if not isinstance(value, (list, tuple)):
        raise DeclarationError(f"`{option}` must be a list")
    return tuple(value)
