"""Watches a program while it loads, because a clock or a random number may select the code that its saga runs."""

from __future__ import annotations

import importlib
import os
import subprocess
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path
from types import FrameType
from typing import Any

from .patches import exposed
from .reads import NAMES, Call, call_of

_RESTARTED = "COORDINATOR_SAGA_RESTARTED"
_STARTUP = "sitecustomize"
# The program may change its working directory while it loads.
_FOLDER = os.getcwd()

_calls: set[Call] = set()
_watch: ExitStack | None = None


def watch() -> None:
    """Notes the reads from now until `finish`. Call it before any code of the user's runs."""
    global _watch
    _calls.clear()
    _watch = ExitStack()
    _watch.enter_context(exposed({}))
    _watch.callback(sys.setprofile, sys.getprofile())
    sys.setprofile(_profile)


def _profile(frame: FrameType, event: str, argument: Any) -> None:
    name = argument.__name__ if event == "c_call" else frame.f_code.co_name
    if name in NAMES and (call := call_of(frame, event, argument)) and call.side:
        _calls.add(call)


def is_watched() -> bool:
    return _watch is not None


def finish() -> set[Call]:
    """Ends the watch, and returns the reads that it has seen."""
    if _watch:
        _watch.close()
    return _calls


def can_restart() -> bool:
    """Returns whether a new process would run the same program, and might be watched."""
    return _RESTARTED not in os.environ and sys.argv[0] not in ("", "-")


def restart() -> int:
    """Runs the program again, watched from its first line, and returns its exit status."""
    assert __package__
    kits = str(Path(__file__).absolute().parents[__package__.count(".") + 1])
    script = getattr(sys.modules["__main__"], "__file__", sys.argv[0])
    command = [sys.executable, *(script if it == sys.argv[0] else it for it in sys.orig_argv[1:])]
    with tempfile.TemporaryDirectory(prefix="coordinator-saga-") as folder:
        # Python imports this module before it runs a program, however that is started.
        Path(folder, f"{_STARTUP}.py").write_text(
            f"import sys\nsys.path.remove({folder!r})\nsys.path.append({kits!r})\n"
            f"from {__name__} import start_up\nsys.path.pop()\nstart_up()\n",
            encoding="utf-8",
        )
        path = os.pathsep.join([folder, *filter(None, [os.environ.get("PYTHONPATH")])])
        environment = {**os.environ, "PYTHONPATH": path, _RESTARTED: "1"}
        return subprocess.run(command, cwd=_FOLDER, env=environment, check=False).returncode


def start_up() -> None:
    """Starts the watch in a restarted process, after the module that `restart` has hidden, if there is one."""
    os.environ["PYTHONPATH"] = os.environ["PYTHONPATH"].partition(os.pathsep)[2]
    own = sys.modules.pop(_STARTUP)
    try:
        importlib.import_module(_STARTUP)
    except ModuleNotFoundError:
        sys.modules[_STARTUP] = own
    watch()
