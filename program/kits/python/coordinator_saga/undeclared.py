"""Reports the failures that no run tries: those of undeclared calls, and those that a decorator hides."""

from __future__ import annotations

import ast
import inspect
import io
import sys
from collections.abc import Callable, Iterator
from functools import cache, partial
from types import CodeType, FrameType, FunctionType, MethodType
from typing import Any

from . import branches
from .declaration import Declared, Where
from .explorer import Explorer
from .intercept import owners, resolve
from .source import is_own, syntax_tree

_EVENTS = """
    open sqlite3.connect subprocess.Popen socket.bind socket.connect socket.sendto socket.sendmsg socket.getaddrinfo
    socket.gethostbyname socket.gethostbyaddr os.system os.exec os.fork os.spawn os.posix_spawn os.kill os.remove
    os.rename os.mkdir os.rmdir os.link os.symlink os.truncate os.chmod os.chown os.listdir os.scandir
""".split()
_METHODS = {
    "execute", "executemany", "executescript", "callproc", "commit", "rollback", "__exit__", "send", "sendall",
    "recv", "recv_into", "read", "readline", "readlines", "write", "writelines",
}
# These modules log, or load code and the data that comes with it.
_HARMLESS = {
    "logging", "loguru", "structlog", "warnings", "traceback", "linecache", "importlib", "_frozen_importlib",
    "zoneinfo", "gettext", "uuid",
}
_REMEDY = "so its failure is not tried; list it, or a function that calls it, in `steps` or `no_effect`"


class Undeclared:
    """A profiler for `sys.setprofile`. `lines()` returns the running lines, innermost first, or none after a run."""

    def __init__(self, explorer: Explorer, declared: list[Declared], code: CodeType, lines: Callable[[], list[int]]):
        self._explorer, self._code, self._lines = explorer, code, lines
        self._methods = {code: (owner, name) for it in declared for code, owner, name in _siblings(it)}
        self._called: dict[CodeType, int] = {}
        self._wrappers = {code}
        """The functions from which a declared call is made."""
        self._names = {target.function.__name__ for it in declared if (target := resolve(it.target))}
        _install_audit_hook()

    def profile(self, frame: FrameType, event: str, argument: Any) -> None:
        if (argument.__name__ if event.startswith("c_") else frame.f_code.co_name) in branches.NAMES:
            self._explorer.branches.profile(frame, event, argument)
        if event == "c_call":
            if argument.__name__ in _METHODS and _is_connection(getattr(argument, "__self__", None)):
                self.on_io(frame, argument.__qualname__)
        elif event == "call":
            code = frame.f_code
            if code.co_name in _METHODS and not self._is_own(frame) and _is_database(frame.f_locals.get("self")):
                self.on_io(frame, code.co_name)
            elif self._methods and code.co_name == "stub":
                self._wrappers.update(it.f_code for it in _stack(frame))
            elif self._methods and code in self._methods and code not in self._called:
                is_method = isinstance(frame.f_locals.get("self"), (self._methods[code][0], type(None)))
                if is_method and self._caller(frame) and (lines := self._lines()):
                    self._called[code] = lines[1 if code.co_filename == self._code.co_filename else 0]

    def _is_own(self, frame: FrameType) -> bool:
        return is_own(frame.f_code.co_filename, self._code.co_filename)

    def _caller(self, frame: FrameType) -> list[FrameType]:
        """Returns the stack up to the user's code, or nothing if the kit or a harmless module is at work."""
        frames: list[FrameType] = []
        for it in _stack(frame):
            module = str(it.f_globals.get("__name__"))
            if module == f"{__package__}.execution" and it.f_code.co_name in ("_call", "_settle"):
                return frames[: next((place + 1 for place, own in enumerate(frames) if self._is_own(own)), 1)]
            if module.partition(".")[0] in _HARMLESS or it.f_globals.get("__package__") == __package__:
                break
            frames.append(it)
        return []

    def on_io(self, frame: FrameType, name: str) -> None:
        frames = self._caller(frame)
        if frames and (lines := self._lines()):
            if len(frames) > 1:
                # A nested function is usually a wrapper, whose name the user does not know.
                names = [it.f_code.co_qualname for it in frames[-2::-1]]
                name = next((it for it in names if "<" not in it), name)
            self._explorer.report(lines[0], f"`{name}` does I/O but is not declared, {_REMEDY}")

    def finish(self) -> None:
        for code, line in self._called.items():
            if code not in self._wrappers and not self._names & {*code.co_names}:
                owner, name = self._methods[code]
                message = f"`{owner.__name__}.{name}` is not declared, unlike other methods of its class, {_REMEDY}"
                self._explorer.report(line, message)


@cache
def _install_audit_hook() -> None:
    def on_event(event: str, listener: object) -> None:
        # A hook cannot be removed, so it acts only while a profiler of the kit is set.
        profiler = getattr(sys.getprofile(), "__self__", None)
        if isinstance(profiler, Undeclared):
            profiler.on_io(sys._getframe(1), event)

    # Even `id()` is audited. With a property for each event of I/O, the other events run no Python code.
    listener = type("Listener", (), {it: property(partial(on_event, it)) for it in _EVENTS})()
    sys.addaudithook(partial(getattr, listener))


def _stack(frame: FrameType | None) -> Iterator[FrameType]:
    while frame:
        yield frame
        frame = frame.f_back


def _is_database(value: object) -> bool:
    return hasattr(type(value), "fetchone") or hasattr(type(value), "rollback")


def _is_connection(value: Any) -> bool:
    if isinstance(value, io.IOBase):
        try:
            return value.fileno() not in (1, 2, sys.stdout.fileno())
        except (OSError, ValueError):
            return False
    return _is_database(value) or hasattr(type(value), "recv") or type(value).__module__ == "_ssl"


def _siblings(call: Declared) -> Iterator[tuple[CodeType, type, str]]:
    """Yields the public methods of the class that has a declared method."""
    method = call.target.call if isinstance(call.target, Where) else call.target
    method = getattr(method, "func", method)
    for receiver in [method.__self__] if isinstance(method, MethodType) else owners(method):
        owner = receiver if isinstance(receiver, type) else type(receiver)
        for base in owner.__mro__:
            for name, member in vars(base).items():
                function = member.__func__ if type(member) in (staticmethod, classmethod) else member
                if type(function) is FunctionType and not name.startswith("_"):
                    yield getattr(inspect.unwrap(function), "__code__", function.__code__), base, name


def _definition(code: CodeType) -> Any:
    return _definitions(syntax_tree(code.co_filename)).get(code.co_firstlineno)


@cache
def _definitions(tree: ast.Module | None) -> dict[int, ast.AST]:
    nodes = _within(tree.body if tree else [])
    return {[*it.decorator_list, it][0].lineno: it for it in nodes if hasattr(it, "decorator_list")}


def _last_name(node: Any) -> str:
    """Returns the name of a variable or an attribute, the text of a constant, or else an empty string."""
    return str(node.value) if isinstance(node, ast.Constant) else getattr(node, "id", getattr(node, "attr", ""))


def _within(block: list[Any]) -> list[Any]:
    return [it for statement in block for it in ast.walk(statement)]


def report_decorators(explorer: Explorer, declared: list[Declared], main: str) -> None:
    """Reports each call with a decorator that may return normally after a failure. The decorators do not run."""
    for call in declared:
        target = resolve(call.target)
        if target and call.role != "no-effect" and _swallows(target.function, main, set()):
            inner = "its `__wrapped__`" if hasattr(target.function, "__wrapped__") else "the function that it wraps"
            explorer.report(call.line, f"a decorator of `{call.name}` may hide a failure; declare {inner} instead")


def _swallows(function: Any, main: str, seen: set[object], is_helper: bool = False) -> bool:
    if type(function) is not FunctionType or function in seen:
        return False
    seen.add(function)
    code = function.__code__
    try:
        variables = inspect.getclosurevars(function)
    except ValueError:
        return False
    inner = {name: it for name, it in variables.nonlocals.items() if inspect.isfunction(it)}
    if not inner and not is_helper:
        return False
    wrapped = {*inner, *code.co_varnames[: code.co_argcount if is_helper else 0]}
    if node := _definition(code):
        numbers = {name: it for name, it in {**variables.globals, **variables.nonlocals}.items() if type(it) is int}
        for loop in node.body:
            if isinstance(loop, ast.For) and type(turns := _compute(loop.iter, numbers)) is range and turns:
                numbers[_last_name(loop.target)] = turns[-1]
        if any(_hides(it, wrapped, node.body[-1], numbers) for it in ast.walk(node)):
            return True
    helpers = [inspect.unwrap(it) for it in variables.globals.values() if inspect.isfunction(it)]
    helpers = [it for it in helpers if inspect.isfunction(it) and is_own(it.__code__.co_filename, main)]
    return any(_swallows(it, main, seen, it in helpers) for it in [*inner.values(), *helpers])


def _compute(node: ast.expr, numbers: dict[str, int]) -> Any:
    """Returns the value of an expression that needs only these numbers and `range`, or else None."""
    try:
        return eval(ast.unparse(node), {"__builtins__": {"range": range}, **numbers})
    except Exception:
        return None


def _raises(block: list[Any], numbers: dict[str, int]) -> bool:
    """Returns whether a handler certainly raises, given the numbers of the last attempt."""
    for place, it in enumerate(block):
        if isinstance(it, ast.If) and (test := _compute(it.test, numbers)) is not None:
            return _raises((it.body if test else it.orelse) + block[place + 1 :], numbers)
        if isinstance(it, (ast.Raise, ast.Continue)):
            return isinstance(it, ast.Raise)
    return False


def _hides(node: Any, wrapped: set[str], last: ast.stmt, numbers: dict[str, int]) -> bool:
    """Returns whether a statement can drop an exception of `wrapped`. `last` is the last one of its function."""
    if not hasattr(node, "handlers") and not hasattr(node, "items"):
        return False
    if not any(isinstance(it, ast.Yield) or getattr(it, "id", None) in wrapped for it in _within(node.body)):
        return False
    if hasattr(node, "items"):
        return any(_last_name(it) == "suppress" for it in _within(node.items))
    if any(isinstance(it, (ast.Return, ast.Break)) for it in _within(node.handlers + node.finalbody)):
        return True
    never_returns = isinstance(last, ast.Raise) or (isinstance(last, ast.While) and _last_name(last.test) == "True")
    result = getattr(last.value, "value", last.value) if isinstance(last, ast.Return) else None
    tries_again = isinstance(result, ast.Call) and ast.dump(result) in map(ast.dump, _within(node.body))
    return not (never_returns or tries_again) and not all(_raises(it.body, numbers) for it in node.handlers)
