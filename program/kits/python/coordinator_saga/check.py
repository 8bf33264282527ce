"""Runs `coordinator saga check` for `Saga.check`."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from importlib import metadata
from pathlib import Path
from typing import Any

from . import transfer
from .base import BaseSaga

_PASSED, _DEFECTS = 0, 1


def failure(saga: BaseSaga, bounds: tuple[int, int], flags: Mapping[str, object]) -> str | None:
    """Returns the reason why the saga does not pass, or None. A flag that is None or False is left out."""
    if transfer.FOLDER in os.environ:
        transfer.record(is_importing=True)
        return None
    program = _program()
    if program is None:
        return "cannot find the program `coordinator`; install its wheel, add it to the PATH, or set COORDINATOR"
    command = [program, "saga", "check", f"--step-failures={bounds[0]}", f"--compensation-failures={bounds[1]}"]
    for flag, value in flags.items():
        if value is not None and value is not False:
            command.append(flag if value is True else f"{flag}={value}")
    command += ["--exec", "--", sys.executable, "-m", transfer.__name__]
    place = f"{saga.declared_file}:{saga.declared_line}"
    with tempfile.TemporaryDirectory(prefix="coordinator-saga-") as folder:
        try:
            finder = transfer.save(saga, Path(folder))
        except Exception as error:
            return f"{place}: cannot copy the saga to another process ({error}); assign it to a global variable"
        try:
            status, report = _run(command, folder)
        except OSError as error:
            return f"cannot run `{program}`: {error.strerror}"
        if status in (_PASSED, _DEFECTS):
            copies = [json.loads(it.read_bytes()) for it in Path(folder).glob("*.json")]
            if not copies:
                return f"`{program}` did not record the saga\n\n{report}"
            # The verdict is about the copy, which lacks any change that the test has made since the import.
            if _behaviour(copies[0]) != _behaviour(_record_here(saga, bounds, finder)):
                return (
                    f"{place}: the saga behaves differently in a new process, so the check is inconclusive; "
                    "pass what the test changes in `args`, instead of patching it"
                )
    return None if status == _PASSED else f"the saga did not pass its check\n\n{report}"


def _program() -> str | None:
    """Returns the program that COORDINATOR names, or else that of the wheel, or else the one on the PATH."""
    if os.environ.get("COORDINATOR"):
        return os.environ["COORDINATOR"]
    # The wheel's program is not on the PATH unless its environment is activated.
    for wheel in metadata.distributions(name="coordinator"):
        for file in wheel.files or ():
            if file.name in ("coordinator", "coordinator.exe"):
                return os.path.normpath(str(file.locate()))
    return shutil.which("coordinator")


def _run(command: list[str], folder: str) -> tuple[int, str]:
    kits = str(Path(__file__).parent.parent)
    path = os.pathsep.join([os.environ["PYTHONPATH"], kits]) if os.environ.get("PYTHONPATH") else kits
    with subprocess.Popen(
        command,
        env={**os.environ, "PYTHONPATH": path, transfer.FOLDER: folder},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
    ) as process:
        try:
            report = process.communicate()[0]
        finally:
            # If the test is interrupted, this lets the program stop its own children, which killing it would not.
            process.terminate()
    return process.returncode, report.rstrip()


def _record_here(saga: BaseSaga, bounds: tuple[int, int], finder: transfer.Finder) -> Any:
    # Temporal's sandbox imports the workflow's module again.
    sys.meta_path.insert(0, finder)
    try:
        return json.loads(json.dumps(saga.recording(*bounds)))
    finally:
        sys.meta_path.remove(finder)


def _behaviour(recording: dict[str, Any]) -> dict[str, Any]:
    """Removes the digests, which depend on the name of a script's module and on pytest's rewriting of `assert`."""
    labels: dict[str, int] = {}
    # Only the new process was watched while it loaded.
    recording["branches"] = [it for it in recording.get("branches", ()) if it["side"] not in ("clock", "random")]
    for call in recording.get("calls", ()):
        call.pop("arguments", None)
    for node in recording.get("nodes", ()):
        node.pop("returned", None)
        ending = node.get("end", {})
        ending.pop("detail", None)
        if "label" in ending:
            ending["label"] = labels.setdefault(ending["label"], len(labels))
    return recording
