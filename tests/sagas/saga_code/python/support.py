"""Runs the kit on a source text, either in this process or through the command line."""

from __future__ import annotations

import json
import linecache
import os
import subprocess
import sys
import tempfile
import textwrap
import types
from pathlib import Path
from typing import Any

KITS = Path(__file__).resolve().parents[4] / "program" / "kits" / "python"
sys.path.insert(0, str(KITS))
PATH = os.pathsep.join([str(KITS), str(Path(__file__).resolve().parent)])

PASS, DEFECT, ERROR, INCONCLUSIVE = range(4)
CALLS = ("reserve", "release", "charge", "refund", "ticket", "status")
DECLARATION = "saga = Saga(checkout, args=['o-1'], steps={reserve: release, charge: refund}, handovers=[ticket], %s)"


def program(body: str, options: str = "", prefix: str = "") -> str:
    """Returns `body` from line 2 on, followed by the calls, which exit if they ever run, and a declaration."""
    imports = "import asyncio, contextlib, functools, os, time; from support_kit import *"
    calls = [f"{prefix}def {it}(item, extra=1): os._exit(70)" for it in CALLS]
    declaration = [] if "Saga(" in body else [DECLARATION % options]
    main = "if __name__ == '__main__': saga.record()"
    return "\n".join([imports, textwrap.dedent(body).strip(), *calls, *declaration, main, ""])


def load(source: str) -> types.ModuleType:
    module = types.ModuleType("sample")
    module.__file__ = "sample.py"
    sys.modules["sample"] = module
    name = f"sample{abs(hash(source))}.py"
    linecache.cache[name] = (len(source), None, source.splitlines(keepends=True), name)
    exec(compile(source, name, "exec", dont_inherit=True), vars(module))
    return module


def record(body: str, options: str = "", prefix: str = "") -> dict[str, Any]:
    recording: dict[str, Any] = load(program(body, options, prefix)).saga.recording(1, 1)
    return recording


def check(source: str) -> tuple[int, str]:
    """Returns the exit status and the output of `coordinator saga check`."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "main.py").write_text(source, encoding="utf-8")
        program = os.path.abspath(os.environ["COORDINATOR"])
        done = subprocess.run(
            [program, "saga", "check", "--json", "--exec", "--", sys.executable, "main.py"],
            cwd=folder, env={**os.environ, "PYTHONPATH": PATH}, capture_output=True, text=True, check=False,
        )
    return done.returncode, done.stdout + done.stderr


def check_once(source: str) -> tuple[int, str]:
    """Like `check`, but records only once and in this process, which is several times faster."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "recording.json")
        file.write_text(json.dumps(load(source).saga.recording(1, 1)), encoding="utf-8")
        command = [os.environ["COORDINATOR"], "saga", "check", "--json", "--exec", "--", "cat", str(file)]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout + done.stderr


def follow(recording: dict[str, Any], *inputs: str) -> dict[str, Any]:
    """Returns the node after these inputs: `name` for a result, `name!` for a failure, or `timer`."""
    node: dict[str, Any] = recording["nodes"][0]
    for text in inputs:
        on, name = "failure" if text.endswith("!") else "result", text.rstrip("!")
        edges = [it for it in node["edges"] if it["on"] == on and isinstance(it["to"], int)]
        node = recording["nodes"][next(it for it in edges if name_of(recording, it["call"]) == name)["to"]]
    return node


def name_of(recording: dict[str, Any], call: int) -> str:
    return str(recording["calls"][call].get("name", "timer"))


def names(recording: dict[str, Any], node: dict[str, Any], field: str = "starts") -> list[str]:
    return [name_of(recording, it) for it in node.get(field, [])]


def targets(recording: dict[str, Any]) -> set[object]:
    return {edge["to"] for node in recording["nodes"] for edge in node.get("edges", [])}
