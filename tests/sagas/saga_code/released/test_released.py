"""Runs the saga code of each release, both with the released kit and with the current one.

Each result must equal that of the program's released recording, which the `compatibility` test compares with the
release's own report. See docs/compatibility.md.
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from collections.abc import Hashable, Iterator
from pathlib import Path

FIXTURES = Path(__file__).resolve().parents[3] / "stored_data"
CLI = os.path.abspath(os.environ["COORDINATOR"])
ENVIRONMENT = {**os.environ, "COORDINATOR": CLI, "PYTHONDONTWRITEBYTECODE": "1"}
# The results of earlier checks, by their input. Releases often share a recording, a program or a kit.
RESULTS: dict[Hashable, list[object]] = {}


def run(folder: Path, *command: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, cwd=folder, env=ENVIRONMENT, capture_output=True, text=True)


def result(folder: Path, *command: str | Path) -> list[object]:
    """Checks a program, and returns the exit status, the kind and line of each finding, and the line of each gap."""
    done = run(folder, CLI, "saga", "check", "--json", "--exec", "--", *command)
    if done.returncode == 2:
        # The error starts with its file and line.
        return [2, done.stderr.split(": ")[1]]
    (machine,) = json.loads(done.stdout)["machines"]
    findings = [sorted((it["kind"], it["line"]) for it in machine[key]) for key in ("defects", "requirements")]
    return [done.returncode, *findings, [gap["line"] for gap in machine["gaps"]]]


def cached_result(key: Hashable, folder: Path, *command: str | Path) -> list[object]:
    """Like `result`, but checks only once for each `key`, which must hold everything that the command reads."""
    if key not in RESULTS:
        RESULTS[key] = result(folder, *command)
    return RESULTS[key]


def listed_files(release: Path) -> dict[Path, str]:
    """Returns the hash of each kit file of a release. Of all paths with the same hash, only one exists."""
    rows = (line.split("  ") for line in (release / "kits.sha256").read_text().splitlines())
    return {release / name: digest for digest, name in rows}


def assemble(kit: Path, target: Path) -> None:
    """Copies the files that a release lists below the folder `kit` into `target`."""
    listed = [row for path in FIXTURES.glob("*/kits.sha256") for row in listed_files(path.parent).items()]
    stored = {digest: path for path, digest in listed if path.exists()}

    for path, digest in listed:
        if path.is_relative_to(kit):
            copy = target / path.relative_to(kit)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(stored[digest], copy)


def kit_files(folder: Path) -> dict[Path, bytes]:
    paths = (path.relative_to(folder) for path in folder.rglob("*") if path.is_file())
    return {path: (folder / path).read_bytes() for path in paths if path.parts[0].startswith("coordinator")}


def with_each_kit(kit: str, release: Path, scratch: Path) -> Iterator[Path]:
    """Yields the released folder, and then its programs beside the current kit, unless that kit is the same."""
    released, current = scratch / "released", scratch / "current"
    assemble(release / "kits" / f"saga-{kit}", released)
    yield released

    run(released, CLI, "saga", "new", kit, "--output", current).check_returncode()
    if kit_files(current) != kit_files(released):
        shutil.copytree(released, current, ignore=shutil.ignore_patterns("coordinator*"), dirs_exist_ok=True)
        yield current


class Released(unittest.TestCase):
    def check_program(self, folder: Path, interpreter: str, recording: Path) -> None:
        expected = cached_result(recording.read_bytes(), folder, "cat", recording)

        # A recorded program imports its kit, but no other program.
        name = recording.stem
        sources = (name, (folder / name).read_bytes(), frozenset(kit_files(folder).items()))
        self.assertEqual(cached_result(sources, folder, interpreter, name), expected)

    def check(self, kit: str, interpreter: str) -> None:
        releases = [path.parents[1] for path in FIXTURES.glob(f"*/recordings/{kit}")]
        self.assertTrue(releases)
        for release in releases:
            with tempfile.TemporaryDirectory(prefix=f"{release.name}-") as scratch:
                for folder in with_each_kit(kit, release, Path(scratch)):
                    for recording in (release / "recordings" / kit).glob("*.json"):
                        with self.subTest(program=folder / recording.stem):
                            self.check_program(folder, interpreter, recording)
                    if any(folder.glob("test_*.py")):
                        done = run(folder, sys.executable, "-m", "unittest")
                        self.assertEqual(done.returncode, 0, done.stderr)

    def test_the_starters_and_copied_tests_pass_a_strict_check(self) -> None:
        for name in ("main", "pasted"):
            for recording in FIXTURES.glob(f"*/recordings/*/{name}.*"):
                with self.subTest(recording=recording):
                    done = run(FIXTURES, CLI, "saga", "check", "--strict", "--exec", "--", "cat", recording)
                    self.assertEqual(done.returncode, 0, done.stdout)

    def test_python(self) -> None:
        self.check("python", sys.executable)

    def test_javascript(self) -> None:
        self.check("javascript", "node")

    def test_temporal(self) -> None:
        self.check("temporal", sys.executable)
