"""Runs the saga programs in `tests/kits`, each with its released kit and with the current one.

Each program must have the findings of the recording that it printed in its release.
"""

from __future__ import annotations

import json
import os
import shutil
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
    def findings(self, folder: Path, *command: str | Path) -> list[object]:
        """Checks a program, and returns the kind and line of each finding, and the line of each gap."""
        done = run(folder, CLI, "saga", "check", "--json", "--exec", "--", *command)
        self.assertTrue(done.stdout, done.stderr)
        (machine,) = json.loads(done.stdout)["machines"]
        found = [sorted((it["kind"], it["line"]) for it in machine[key]) for key in ("defects", "requirements")]
        return [*found, [gap["line"] for gap in machine["gaps"]]]

    def check(self, kit: str, interpreter: str, program: str) -> None:
        released = TESTS / "kits" / program
        expected = self.findings(TESTS, "cat", RECORDINGS / kit / f"main{released.suffix}.json")
        self.assertTrue(any(expected))
        with self.subTest(kit="released"):
            self.assertEqual(self.findings(released.parent, interpreter, released.name), expected)

        with self.subTest(kit="current"), tempfile.TemporaryDirectory() as scratch:
            current = Path(scratch) / "current"
            run(TESTS, CLI, "saga", "new", kit, "--output", current).check_returncode()
            shutil.copyfile(released, current / released.name)
            self.assertEqual(self.findings(current, interpreter, released.name), expected)

    def test_python(self) -> None:
        self.check("python", sys.executable, "saga-python/main.py")

    def test_javascript(self) -> None:
        self.check("javascript", "node", "saga-javascript/main.mjs")

    def test_temporal(self) -> None:
        self.check("temporal", sys.executable, "saga-python/temporal_main.py")
