"""Recreates a saga in another process, and records it there.

A saga in a global variable is imported again. Any other is pickled, including its lambdas and nested functions.
"""

from __future__ import annotations

import importlib
import importlib.util
import io
import json
import marshal
import os
import pickle
import sys
from importlib.machinery import ModuleSpec
from pathlib import Path
from types import CellType, CodeType, FunctionType, ModuleType
from typing import Any

from . import loading
from .base import VERSION, BaseSaga, code_of

FOLDER = "COORDINATOR_SAGA_FOLDER"
"""The variable that names the folder of a saved saga. It is set only in a recording process."""

Location = tuple[Any, Any]
"""The file of a module and, for a package, its folders. Either may be None."""


def save(saga: BaseSaga, folder: Path) -> Finder:
    """Writes what another process needs to recreate the saga, or raises. Returns a finder for its modules."""
    data = io.BytesIO()
    pickler = _Pickler(data, saga)
    pickler.dump(saga)
    locations: dict[str, Location] = {}
    for name in pickler.modules:
        while name in sys.modules:
            module = vars(sys.modules[name])
            file, folders = module.get("__file__"), module.get("__path__")
            if name == "__main__" and not file:
                raise pickle.PicklingError("an interactive session cannot be imported")
            if str(file).endswith(".py") or (folders is not None and not file):
                locations[_import_name(name)] = (file, None if folders is None else list(folders))
            name = _import_name(name).rpartition(".")[0]
    saved = (sys.path, locations, _import_name("__main__"), _callees(saga), data.getvalue())
    (folder / "saga.pickle").write_bytes(pickle.dumps(saved))
    return Finder(locations)


def record(*, is_importing: bool) -> None:
    """Prints the recording of the saved saga, and exits.

    A module may call `check()` while it is imported, and the code after that call must not run here. The function
    therefore returns only if `is_importing` is true and the saga is not defined yet.
    """
    folder = Path(os.environ[FOLDER])
    path, locations, main, callees, data = pickle.loads((folder / "saga.pickle").read_bytes())
    if not is_importing:
        sys.path[:] = path
        sys.meta_path.insert(0, Finder(locations))
        loading.watch()
    try:
        saga = _Unpickler(data, main).load()
    except AttributeError:
        if is_importing:
            return
        raise
    replaced = [name for name, origin in _callees(saga).items() if callees.get(name, origin) != origin]
    if replaced:
        message = f"the test replaced `{replaced[0]}`, but the check would call the original; declare the original"
        error = {"file": saga.declared_file, "line": saga.declared_line, "message": message}
        recording = {"saga-code": VERSION, "error": error}
    else:
        recording = saga.recording()
    line = json.dumps(recording, separators=(",", ":"))
    (folder / f"{os.getpid()}.json").write_text(line, encoding="utf-8")
    print("\n" + line, file=sys.__stdout__, flush=True)
    # The module that is being imported could catch `SystemExit`.
    os._exit(0)


def _callees(saga: BaseSaga) -> dict[str, object]:
    """Returns the origin of each global callable that the function names, which reveals a mock or a stub."""
    code, variables = code_of(saga.function), getattr(saga.function, "__globals__", {})
    origins: dict[str, object] = {}
    for name in code.co_names if code else ():
        if callable(variables.get(name)):
            own = code_of(variables[name])
            origins[name] = (own.co_name, own.co_firstlineno) if own else type(variables[name]).__name__
    return origins


def _import_name(name: str) -> str:
    """Returns the name under which a module is imported, so that a script does not run its main block again."""
    if name != "__main__":
        return name
    spec = getattr(sys.modules[name], "__spec__", None)
    return spec.name if spec and spec.name != name else "__saga_main__"


class _Pickler(pickle.Pickler):
    def __init__(self, file: io.BytesIO, saga: BaseSaga) -> None:
        super().__init__(file)
        self.modules: set[str] = set()
        self._saga = saga

    def persistent_id(self, value: Any) -> tuple[str, str | None] | None:
        """Returns the module and the variable from which `value` is imported, if it is."""
        place: tuple[str, str | None] | None = None
        if isinstance(value, ModuleType):
            place = (value.__name__, None)
        elif type(value) is dict and _is_module(value):
            place = (value["__name__"], "__dict__")
        elif value is self._saga and _is_module(value.namespace):
            names = [name for name, it in value.namespace.items() if it is value]
            place = (value.namespace["__name__"], names[0]) if names else None
        if place:
            self.modules.add(place[0])
        return place

    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, CodeType):
            return marshal.loads, (marshal.dumps(value),)
        if isinstance(value, CellType):
            return _new_cell, (), {"cell_contents": value.cell_contents}, None, None, _set_attributes
        if isinstance(value, FunctionType) and "<" in value.__qualname__:
            parts = (value.__code__, value.__globals__, value.__name__, value.__defaults__, value.__closure__)
            names = ("__qualname__", "__module__", "__kwdefaults__", "__dict__")
            return _new_function, parts, {it: getattr(value, it) for it in names}, None, None, _set_attributes
        if isinstance(value, (FunctionType, type)):
            self.modules.add(value.__module__)
        return NotImplemented


def _is_module(variables: dict[Any, Any]) -> bool:
    name = variables.get("__name__")
    return isinstance(name, str) and getattr(sys.modules.get(name), "__dict__", None) is variables


def _new_cell() -> CellType:
    return CellType()


def _new_function(*parts: Any) -> FunctionType:
    return FunctionType(*parts)


def _set_attributes(target: object, attributes: dict[str, object]) -> None:
    for name, value in attributes.items():
        setattr(target, name, value)


class _Unpickler(pickle.Unpickler):
    def __init__(self, data: bytes, main: str) -> None:
        super().__init__(io.BytesIO(data))
        self._main = main

    def persistent_load(self, place: tuple[str, str | None]) -> Any:
        name, variable = place
        module = importlib.import_module(self._main if name == "__main__" else name)
        return module if variable is None else getattr(module, variable)

    def find_class(self, module: str, name: str) -> Any:
        return super().find_class(self._main if module == "__main__" else module, name)


class Finder:
    """Finds modules where the test found them. With pytest's `importlib` mode, they are not on `sys.path`."""

    def __init__(self, locations: dict[str, Location]) -> None:
        self._locations = locations

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        if name not in self._locations:
            return None
        file, folders = self._locations[name]
        if file:
            return importlib.util.spec_from_file_location(name, file, submodule_search_locations=folders)
        spec = ModuleSpec(name, None)
        spec.submodule_search_locations = folders
        return spec


if __name__ == "__main__":
    record(is_importing=False)
