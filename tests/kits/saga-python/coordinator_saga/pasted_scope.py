"""Loads pasted code for one run, with a stand-in for every name, base class and exception that it does not define."""

from __future__ import annotations

import builtins
import functools
import importlib
import inspect
import re
import sys
from abc import ABCMeta, abstractmethod
from types import FunctionType, MethodType
from typing import Any, NoReturn

from . import lines
from .pasted_source import FILE, HOOKS, REAL, Source
from .pasted_values import ATTEMPTS, StandIn, Values, changed

_REPLACED = "breakpoint compile eval exec exit globals help input open print quit __import__".split()
_CONFUSIONS = (TypeError, AttributeError, ValueError, ArithmeticError, RuntimeError, ImportError)
_EXCEPTION = re.compile(r".*(Error|Exception|Exist|Found)")
_ROUTING = re.compile(
    r"route|login|auth|permission|require|csrf|schema|api_view|passes_test|^wraps$"
    r"|(\b|_)(get|post|put|patch|delete|action|task)$", re.I)
_REPEATING = re.compile(f"{ATTEMPTS.pattern}|timeout|time_limit|acks_late", re.I)
TRANSACTION = re.compile(r"(.*\.)?(atomic|begin|transaction|in_transaction)(\(\))?")


class Scope(Values):
    def __init__(self, source: Source) -> None:
        super().__init__()
        self.source = source
        self.is_loading = True
        self.variables: dict[str, Any] = {"__name__": __name__, HOOKS: self}
        self.errors: dict[str, Any] = {}
        """For the text of each error's details, the call that has failed."""
        self._classes: dict[str, type] = {}

    @abstractmethod
    def reject(self, message: str, line: int = 0) -> NoReturn:
        """Ends the run with a problem."""

    def load(self) -> Any:
        """Runs the definitions, and returns the chosen function with its arguments."""
        known = self.variables["__builtins__"] = dict(vars(builtins))
        for name in self.source.names:
            if name in REAL and name not in self.source.modules:
                known[name] = importlib.import_module(name)
            elif name not in known or name in _REPLACED or name in self.source.modules:
                known[name] = self.named(name, self.source.modules.get(name, ""))
        for index, statement in enumerate(self.source.statements):
            try:
                exec(statement, self.variables)
            except Exception:
                self.source.note_failure(index)
        function = self._function()
        self.shared += self.variables.values()
        self.is_loading = False
        return function

    def _function(self) -> Any:
        first, *rest = str(self.source.function).split(".")
        owner, function = None, self.variables.get(first)
        for name in rest:
            owner, function = function, getattr(function, name, None)
        if function is None or isinstance(function, StandIn):
            self.reject("the function cannot be defined with stand-ins; paste it without its class or decorators")
        arguments = self.source.definition.args
        names = [it.arg for it in arguments.posonlyargs + arguments.args][isinstance(function, MethodType):]
        values = [self._self(owner) if it == "self" else self._argument(function, it) for it in names]
        named = {it.arg: self._argument(function, it.arg) for it in arguments.kwonlyargs}
        if arguments.vararg:
            values.append(self.named(arguments.vararg.arg))
        if arguments.kwarg:
            named.update({it: self.named(it) for it in self.source.keywords if it not in names})
        return functools.partial(function, *values, **named)

    def _argument(self, function: Any, name: str) -> Any:
        parameter = inspect.signature(function).parameters.get(name)
        default = parameter and parameter.default
        is_kept = (type(default) is int and ATTEMPTS.search(name)) or repr(default) == "<factory>"
        return default if is_kept else self.named(name)

    def _self(self, owner: Any) -> Any:
        if owner is None:
            functions = {name: it for name, it in self.variables.items() if isinstance(it, FunctionType)}
            methods = {name: it for name, it in functions.items() if "self" in inspect.signature(it).parameters}
            owner = type("self", (), methods)
        kind = type(owner)(owner.__name__, (owner,), {"__getattr__": lambda _, it: getattr(self.named("self"), it)})
        kind.__abstractmethods__ = frozenset()
        instance = object.__new__(kind)
        if isinstance(kind.__init__, FunctionType):
            code = kind.__init__.__code__
            names = code.co_varnames[1:code.co_argcount + code.co_kwonlyargcount]
            instance.__init__(**{it: self._argument(kind.__init__, it) for it in names})
        for name, it in vars(instance).items():
            if isinstance(it, StandIn):
                vars(instance)[name] = changed(it, name=f"self.{name}")
        for name in re.findall(r"self\.(\w+)\.append\(", "".join(self.source.text)):
            if isinstance(getattr(instance, name), StandIn) and name not in vars(instance):
                vars(instance)[name] = []
        self.shared += [*vars(instance).values(), *vars(owner).values()]
        return instance

    def base(self, name: str, is_exception: bool = False) -> type:
        """Returns the class for a stand-in that is inherited from, raised or caught."""
        def initialize(instance: Any, /, *args: object, **fields: object) -> None:
            vars(instance).update(fields)

        def attribute(instance: Any, field: str) -> Any:
            value = changed(self.derive("new", instance), name=type(instance).__name__)
            return getattr(value, field)

        is_exception = is_exception or bool(_EXCEPTION.fullmatch(name))
        key = f"{name} {is_exception}"
        if key not in self._classes:
            members = {"__init__": initialize, "__getattr__": attribute, "__init_subclass__": lambda *_, **__: None}
            kind, bases = (type, (Exception,)) if is_exception else (_Model, ())
            self._classes[key] = kind(name, bases, {**members, HOOKS: self})
        return self._classes[key]

    def inherited(self, parent: Any, name: str) -> Any:
        is_missing = name == "__init__" and not isinstance(parent.__init__, MethodType)
        if is_missing and not isinstance(parent.__self__, BaseException):
            return lambda *args, **kwargs: None
        return getattr(parent, name, self.named(f"super().{name}"))

    def stub(self, function: FunctionType) -> StandIn:
        value = self.named(function.__qualname__.rpartition("<locals>.")[2])
        return changed(value, is_async=inspect.iscoroutinefunction(function))

    def decorator(self, expression: Any, line: int = 0) -> Any:
        was_loading, self.is_loading = self.is_loading, True
        try:
            value = expression()
        except NameError:
            # The expression names a variable of the class, which it cannot see from here.
            value = self.named("decorator")
        finally:
            self.is_loading = was_loading
        if not isinstance(value, StandIn):
            return value
        callee, _, options = value._term_.call or (value, (), {})
        name = callee._term_.name
        is_routing = _ROUTING.search(name) and not _REPEATING.search(f"{name} {[*options]}")
        for module in ("contextlib", "dataclasses"):
            if name in ("contextmanager", "asynccontextmanager", "dataclass") and hasattr(sys.modules[module], name):
                return getattr(sys.modules[module], name)

        def decorate(function: Any) -> Any:
            @functools.wraps(function)
            def wrapper(*args: Any, **kwargs: Any) -> Any:
                if not TRANSACTION.fullmatch(name):
                    advice = "paste its definition too, or remove it if it does neither"
                    self.report(f"`{name}` may repeat the function or change its result; {advice}", line)
                with value:
                    return function(*args, **kwargs)

            return wrapper if not is_routing and isinstance(function, FunctionType) else function

        return decorate

    def raised(self, value: Any) -> Any:
        """Returns the exception for a `raise` statement, marked as deliberate."""
        if isinstance(value, StandIn):
            callee, args, kwargs = value._term_.call or (value, (), {})
            value = self.base(callee._term_.name, True)(*args, *kwargs.values(), **kwargs)
        value = value() if isinstance(value, type) else value
        if isinstance(value, BaseException):
            vars(value).setdefault("_made_", None)
        return value

    def exception(self, kind: Any, made: Any) -> BaseException:
        """Returns the exception with which a call fails. `kind` is a class, maybe of another run, or a name."""
        if isinstance(kind, str):
            kind = self.base(kind, True)
        elif isinstance(self.variables.get(kind.__name__), type):
            kind = self.variables[kind.__name__]
        details = changed(self.named(f"error{len(self.stored)}"), name="error")
        self.stored[details._term_.text] = {}
        self.errors[details._term_.text] = made
        members = {"__getattr__": lambda _, it: getattr(details, it), "__str__": lambda _: str(details)}
        kind = type(kind.__name__, (kind,), members)
        error: BaseException = kind.__new__(kind)
        error.args = (str(details),)
        vars(error)["_made_"] = made
        return error

    def vet(self, error: BaseException | None) -> None:
        """Ends the run if the interpreter has raised an error that real values might not cause."""
        if isinstance(error, _CONFUSIONS) and "_made_" not in vars(error) and "'NoneType'" not in str(error):
            self.confused(lines.of_exception(FILE, error))

    def confused(self, line: int = 0) -> NoReturn:
        self.reject("this line cannot run with stand-ins; move it into a function that you do not paste", line)

    def concrete(self, value: object) -> object:
        return self.confused() if isinstance(value, StandIn) else value


class _Model(ABCMeta):
    """The type of a class with a stand-in base, which may give it any attribute, such as `objects`."""

    def __getattr__(cls, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(getattr(cls, HOOKS).named(cls.__name__), name)
