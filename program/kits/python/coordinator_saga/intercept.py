"""Replaces the code of the declared functions, which reaches every reference to them."""

from __future__ import annotations

import functools
import inspect
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from types import CodeType, FunctionType, MethodType, ModuleType
from typing import Any

from .declaration import DeclarationError, Declared, Where
from .values import is_standard_library

MAX_ATTRIBUTES = 3
"""The length of the longest chain of attributes, as in `app.payments.client`, in which a call is sought."""

_STUB = """
def outer({cells}):
    {prefix}def stub(*args, **kwargs):
        {declaration}
        return {wait}"hook".enter(args, kwargs)
    return stub
"""


@dataclass
class Target:
    """A callable, as a plain function and the arguments that a method or a partial adds to each call."""

    function: FunctionType
    args: tuple[Any, ...]
    kwargs: Mapping[str, Any]

    def free(self, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> tuple[tuple[Any, ...], dict[str, Any]]:
        """Returns the arguments of a call that the caller has passed itself."""
        return args[len(self.args):], {name: it for name, it in kwargs.items() if name not in self.kwargs}


def resolve(value: Any) -> Target | None:
    """Returns the Python function that a callable runs, or None if there is none."""
    if isinstance(value, Where):
        return None if isinstance(value.call, Where) else resolve(value.call)
    if isinstance(value, FunctionType):
        return Target(value, (), {})
    if isinstance(value, functools.partial):
        inner, args, kwargs = resolve(value.func), value.args, value.keywords
    elif isinstance(value, MethodType):
        inner, args, kwargs = resolve(value.__func__), (value.__self__,), {}
    elif callable(value) and not isinstance(value, type) and isinstance(type(value).__call__, FunctionType):
        inner, args, kwargs = resolve(type(value).__call__), (value,), {}
    else:
        return None
    return inner and Target(inner.function, (*inner.args, *args), {**inner.kwargs, **kwargs})


def name_of(value: Any, namespace: Mapping[str, Any]) -> str:
    """Returns the name of a declared call, or raises an error if it cannot be replaced."""
    def variable(wanted: object) -> str | None:
        return next((name for name, it in namespace.items() if it is wanted), None)

    if isinstance(value, Where):
        if isinstance(value.call, Where) or not callable(value.test) or not isinstance(value.name, str):
            raise DeclarationError("`where` takes a function, a test of its arguments, and a name")
        name_of(value.call, namespace)
        return value.name
    target = resolve(value)
    if target is None:
        name = getattr(value, "__name__", None) or repr(value)
        remedy = "declare a function that calls it" if callable(value) else "name the function, without quotes or ()"
        raise DeclarationError(f"`{name}` is not a Python function, so it cannot be replaced; {remedy}")
    name = getattr(value, "__name__", "<>")
    if name.startswith("<") or "<locals>" in getattr(value, "__qualname__", ""):
        name = variable(value) or (target.function.__name__ if name == "<>" else name)
    if isinstance(value, MethodType):
        owner = value.__self__
        name = f"{variable(owner) or getattr(owner, '__name__', type(owner).__name__)}.{name}"
    inner = inspect.unwrap(target.function)
    if inspect.isgeneratorfunction(inner) or inspect.isasyncgenfunction(inner):
        raise DeclarationError(f"`{name}` is a generator or a context manager; declare the calls that it makes")
    return str(name)


def signature(function: Any, follow_wrapped: bool = True) -> inspect.Signature:
    """Returns the signature of a function, whose annotations may name types that only a type checker imports."""
    if sys.version_info >= (3, 14):
        from annotationlib import Format

        return inspect.signature(function, follow_wrapped=follow_wrapped, annotation_format=Format.FORWARDREF)
    return inspect.signature(function, follow_wrapped=follow_wrapped)


def returns_none(value: Any) -> bool:
    """Returns whether a declared call has the annotation `-> None`."""
    target = resolve(value)
    return target is not None and signature(target.function).return_annotation in (None, "None")


def spelling(value: Any, namespace: Mapping[str, Any]) -> str | None:
    """Returns an expression for a declared call that is valid in `namespace`, if there is a short one."""
    if isinstance(value, str):
        return repr(value)
    if isinstance(value, MethodType):
        owner = spelling(value.__self__, namespace)
        return owner and f"{owner}.{value.__name__}"
    level = [(name, it) for name, it in namespace.items() if not name.startswith("__")]
    for _ in range(MAX_ATTRIBUTES):
        if path := next((path for path, it in level if it is value), None):
            return path
        level = [(f"{path}.{name}", it) for path, owner in level for name, it in _attributes(owner)]
    return None


def _attributes(owner: object) -> Iterator[tuple[str, object]]:
    try:
        # `vars` would evaluate a lazy object.
        stored = object.__getattribute__(owner, "__dict__")
    except (AttributeError, TypeError):
        return
    if type(owner) is not ModuleType or not is_standard_library(stored.get("__file__") or "<frozen>"):
        for name, it in stored.items():
            yield name, it.__func__ if type(it) is staticmethod else it


def qualify(declared: list[Declared], namespace: Mapping[str, Any]) -> None:
    """Tells apart the calls that have the same name by their classes, or else their variables or modules."""
    schemes: list[Callable[[Declared], str]] = [
        lambda call: getattr(call.target, "__qualname__", call.name).rpartition("<locals>.")[2],
        lambda call: next((name for name, it in namespace.items() if it is call.target), call.name),
        lambda call: f"{call.target.__module__}.{call.name}",
    ]
    for name in dict.fromkeys(it.name for it in declared):
        calls = [it for it in declared if it.name == name]
        if len(calls) > 1:
            names = next((list(map(it, calls)) for it in schemes if len(set(map(it, calls))) == len(calls)), [])
            for call, new in zip(calls, names, strict=False):
                call.name = new


def _selects(call: Where, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> bool:
    try:
        return bool(call.test(*args, **kwargs))
    except Exception as error:
        message = f"the test that selects `{call.name}` raised {error!r}"
        raise DeclarationError(f"{message}; it must accept the arguments of every use of the function") from error


class Hook:
    """Receives the calls of one function, which several declared methods or partials may share."""

    def __init__(self, function: FunctionType, on_call: Callable[[Hook, tuple[Any, ...], dict[str, Any]], Any]) -> None:
        self.function = function
        self.targets: dict[Declared, Target] = {}
        self.signature = signature(function, follow_wrapped=False)
        self.is_async = inspect.iscoroutinefunction(inspect.unwrap(function, stop=inspect.iscoroutinefunction))
        self._on_call = on_call
        code = function.__code__
        self._positional = None if code.co_kwonlyargcount else code.co_varnames[: code.co_argcount]

    def enter(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        if self.is_async and not self.function.__code__.co_flags & inspect.CO_COROUTINE:
            # A synchronous decorator returns the coroutine of the function that it wraps.
            return self._enter_later(args, kwargs)
        return self._on_call(self, args, kwargs)

    async def _enter_later(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        return await self._on_call(self, args, kwargs)

    def match(self, args: tuple[Any, ...], kwargs: Mapping[str, Any], copies: Mapping[int, Any]) -> Declared | None:
        """Returns the most specific declared call with these arguments. `copies` is the memo of `deepcopy`."""
        def same(fixed: object, given: object) -> bool:
            is_equal = isinstance(fixed, (str, bytes, int, float)) and fixed == given
            return is_equal or given is fixed or given is copies.get(id(fixed), fixed)

        matches = [
            declared for declared, it in self.targets.items()
            if len(args) >= len(it.args) and all(map(same, it.args, args))
            and all(name in kwargs and same(fixed, kwargs[name]) for name, fixed in it.kwargs.items())
            and (not isinstance(declared.target, Where) or _selects(declared.target, *it.free(args, kwargs)))
        ]
        selected = [it for it in matches if isinstance(it.target, Where)]
        if len(selected) > 1:
            raise DeclarationError(f"`{selected[0].name}` and `{selected[1].name}` select the same call; narrow a test")
        matches = selected or matches
        return max(matches, key=lambda it: len(self.targets[it].args) + len(self.targets[it].kwargs), default=None)

    def parameters(self, target: Target, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> dict[str, Any]:
        """Names the arguments that `target` does not fix. Raises `TypeError` if the real function would."""
        if not kwargs and self._positional is not None and len(args) == len(self._positional):
            return dict(list(zip(self._positional, args, strict=False))[len(target.args):])
        named: dict[str, Any] = {}
        for name, value in self.signature.bind(*args, **kwargs).arguments.items():
            kind = self.signature.parameters[name].kind
            if kind is inspect.Parameter.VAR_POSITIONAL:
                named.update((str(place), it) for place, it in enumerate(value))
            else:
                named.update(value if kind is inspect.Parameter.VAR_KEYWORD else {name: value})
        return {name: it for name, it in list(named.items())[len(target.args):] if name not in target.kwargs}

    def stub(self) -> CodeType:
        original = self.function.__code__
        # The new code must have as many free variables as the function has cells.
        cells = ", ".join(f"cell{it}" for it in range(len(original.co_freevars)))
        prefix, wait = ("async ", "await ") if original.co_flags & inspect.CO_COROUTINE else ("", "")
        source = _STUB.format(cells=cells, declaration=cells and f"nonlocal {cells}", prefix=prefix, wait=wait)
        scope: dict[str, Any] = {}
        exec(compile(source, __file__, "exec"), scope)
        code: CodeType = scope["outer"](*original.co_freevars).__code__
        return code.replace(co_consts=tuple(self if it == "hook" else it for it in code.co_consts))


def _subclasses(base: type) -> set[type]:
    found = set(type.__subclasses__(base))
    return found.union(*map(_subclasses, found))


def owners(method: Any) -> list[type]:
    """Returns the classes that define or inherit `method`."""
    if not isinstance(method, FunctionType) or "." not in method.__qualname__.rpartition("<locals>.")[2]:
        return []
    return [it for it in _subclasses(object) if _member(it, method.__name__) is method]


def _overrides(method: Any) -> list[FunctionType]:
    """Returns the methods of subclasses that take the place of `method`."""
    members = [_member(it, method.__name__) for owner in owners(method) for it in _subclasses(owner)]
    return [it for it in members if isinstance(it, FunctionType) and it is not method]


def _member(owner: type, name: str) -> object:
    """Returns the attribute that a class defines or inherits, without running any of its code."""
    member = next((vars(it)[name] for it in owner.__mro__ if name in vars(it)), None)
    return member.__func__ if isinstance(member, staticmethod) else member


@contextmanager
def intercepting(declared: list[Declared], on_call: Any) -> Iterator[dict[FunctionType, Hook]]:
    """Sends each call of the declared functions to `on_call(hook, args, kwargs)`."""
    hooks: dict[FunctionType, Hook] = {}
    for call in declared:
        target = resolve(call.target)
        assert target is not None, "`name_of` has accepted it"
        hooks.setdefault(target.function, Hook(target.function, on_call)).targets[call] = target
    for call in declared:
        for function in _overrides(call.target.call if isinstance(call.target, Where) else call.target):
            if not any(it.target is function for it in declared):
                hooks.setdefault(function, Hook(function, on_call)).targets[call] = Target(function, (), {})
    originals = {function: function.__code__ for function in hooks}
    try:
        for function, hook in hooks.items():
            function.__code__ = hook.stub()
        yield hooks
    finally:
        for function, code in originals.items():
            function.__code__ = code
