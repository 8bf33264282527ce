"""Runs the saga programs in `tests/kits`, with the current kits.

Each program must have the findings of the recording that it printed in its release.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[3]
RECORDINGS = TESTS / "stored_data" / "4eb60bd6" / "recordings"
CLI = os.path.abspath(os.environ["COORDINATOR"])
ENVIRONMENT = {**os.environ, "PYTHONDONTWRITEBYTECODE": "1"}


def run(folder: Path, *command: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, cwd=folder, env=ENVIRONMENT, capture_output=True, text=True)


class Released(unittest.TestCase):
    def findings(self, folder: Path, *command: str | Path) -> tuple[int, list[object]]:
        """Checks a program, and returns its status, and the kind and line of each finding."""
        done = run(folder, CLI, "saga", "check", "--json", "--exec", "--", *command)
        self.assertTrue(done.stdout, done.stderr)
        (machine,) = json.loads(done.stdout)["machines"]
        found = [sorted((it["kind"], it["line"]) for it in machine[key]) for key in ("defects", "requirements")]
        return done.returncode, [*found]

    def check(self, kit: str, interpreter: str, program: str, upgrade: tuple[str, str] = ("", "")) -> None:
        """`upgrade` is the replacement that carries out the changelog's steps, without moving a line."""
        released = TESTS / "kits" / program
        expected = self.findings(TESTS, "cat", RECORDINGS / kit / f"main{released.suffix}.json")[1]
        self.assertTrue(any(expected))

        with tempfile.TemporaryDirectory() as scratch:
            current = Path(scratch) / "current"
            run(TESTS, CLI, "saga", "new", kit, "--output", current).check_returncode()
            source = released.read_text(encoding="utf-8").replace(*upgrade)
            (current / released.name).write_text(source, encoding="utf-8")
            self.assertEqual(self.findings(current, interpreter, released.name), (0, expected))

    def test_python(self) -> None:
        self.check("python", sys.executable, "saga-python/main.py")

    def test_javascript(self) -> None:
        calls = ["reserve", "release", "charge", "refund", "ship", "cancelShipment", "openTicket"]
        results = ", ".join(f"{call}: undefined" for call in calls)
        upgrade = ("handovers:", f"results: {{ {results} }}, handovers:")
        self.check("javascript", "node", "saga-javascript/main.mjs", upgrade)

    def test_temporal(self) -> None:
        self.check("temporal", sys.executable, "saga-python/temporal_main.py")
