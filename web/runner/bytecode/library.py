"""Adds bytecode to Pyodide's standard library, which has only sources. Compiling them is most of Python's start."""

import io
import py_compile
import sys
from pathlib import Path
from types import ModuleType
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

SOURCE = Path("/tmp/module.py")
BYTECODE = Path("/tmp/module.pyc")


def with_bytecode(modules: list[ModuleType]) -> bytes:
    """Returns the library's archive with the bytecode of `modules`. The sources stay, for tracebacks."""
    folder = next(path for path in sys.path if path.endswith(".zip"))
    origins = [getattr(module.__spec__, "origin", None) or "" for module in modules]
    names = {origin.removeprefix(f"{folder}/") for origin in origins if origin.startswith(folder)}

    output = io.BytesIO(Path(folder).read_bytes())
    with ZipFile(output, "a") as archive:
        for name in sorted(names):
            bytecode = compiled(archive.read(name), f"{folder}/{name}")
            # Unlike a plain name, a `ZipInfo` has a fixed date.
            archive.writestr(ZipInfo(f"{name}c"), bytecode, ZIP_DEFLATED, compresslevel=9)
    return output.getvalue()


def compiled(source: bytes, path: str) -> bytes:
    """Returns bytecode that names `path` in tracebacks, and that an import uses without reading the source."""
    SOURCE.write_bytes(source)
    mode = py_compile.PycInvalidationMode.UNCHECKED_HASH
    py_compile.compile(str(SOURCE), str(BYTECODE), path, doraise=True, invalidation_mode=mode)
    return BYTECODE.read_bytes()
