"""Runs a task's checks on Python sources with the CLI, and caches the result of each check."""

from __future__ import annotations

import hashlib
import itertools
import json
import re
import resource
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Generator, Iterator
from contextlib import closing, contextmanager
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

Check = dict[str, Any]
"""A `[[checks]]` table of a task file."""

_TASK_HEADER = 'number = 1\npage = ""\ntitle = ""\nstarter = ""\nanswer = ""\nspecification = ""\n'
_REQUEST_ID = re.compile(r'^> \{"id":\d+')
_SOURCE_LINE = re.compile(r',"line":\d+')


@dataclass(frozen=True)
class Result:
    mark: str
    """`passed`, `failed` or `inconclusive`. A search that exceeds its CPU limit or gives an error is inconclusive."""
    why: str = ""
    hints: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Transcript:
    requests: Path
    replies: list[str]
    """The replies, without their source lines."""


class Grader:
    def __init__(self, cli: Path, folder: Path, cpu_seconds: int) -> None:
        self.cli = cli
        self.folder = folder
        self.cpu_seconds = cpu_seconds
        folder.mkdir(parents=True, exist_ok=True)
        self.journal = folder / "results.jsonl"
        lines = self.journal.read_text().splitlines() if self.journal.exists() else []
        self.cache = {key: Result(**result) for key, result in map(json.loads, lines)}

    def source(self, task: int, *flags: str) -> str:
        """Returns the Python starter of a task, or its model answer with `--answer`."""
        with tempfile.TemporaryDirectory(dir=self.folder) as folder:
            command = [self.cli, "program", "new", "--task", str(task), "--output", folder, *flags]
            subprocess.run([str(it) for it in command], check=True, stdout=subprocess.DEVNULL)
            shutil.copy(Path(folder, "coordinator.py"), self.folder)
            return Path(folder, "main.py").read_text()

    def grade(self, source: str, checks: list[Check], hints: list[Check]) -> tuple[str, Result]:
        """Returns the name and result of the first check that does not pass, or else a pass."""
        for index, check in enumerate(checks):
            if _key(source, check) not in self.cache:
                self._run(source, [it for it in checks[index:] if _key(source, it) not in self.cache], hints)
            if (result := self.cache[_key(source, check)]).mark != "passed":
                return check["name"], result
        return "", Result("passed")

    def transcript(self, answer: str, checks: list[Check]) -> Transcript:
        """Returns the requests that the checks send to the model answer, and its replies."""
        requests = self.folder / f"{_key(answer, *checks)}.requests"
        if not requests.exists():
            with self._project(answer) as main:
                done = self._check(main, checks, [], "--trace-wire")
            if done.returncode != 0:
                raise SystemExit(f"A model answer does not pass:\n{done.stdout or done.stderr[-1000:]}")
            lines = (it for it in done.stderr.splitlines(keepends=True) if it.startswith("> ") and '"input":' in it)
            requests.write_text("".join(dict.fromkeys(_REQUEST_ID.sub('{"id":0', it) for it in lines)))
        return Transcript(requests, list(self._replies(answer, requests)))

    def is_equivalent(self, source: str, transcript: Transcript) -> bool:
        """Returns whether a source gives the replies of a transcript, so that every check has the same result."""
        key = _key(source, {"requests": transcript.requests.name})
        if key not in self.cache:
            with closing(self._replies(source, transcript.requests)) as replies:
                is_same = all(a == b for a, b in itertools.zip_longest(replies, transcript.replies))
            self._save(key, Result("passed" if is_same else "failed"))
        return self.cache[key].mark == "passed"

    def _replies(self, source: str, requests: Path) -> Generator[str, None, None]:
        with (
            self._project(source) as main,
            requests.open() as stdin,
            subprocess.Popen([sys.executable, main], stdin=stdin, stdout=subprocess.PIPE, text=True) as program,
        ):
            assert program.stdout
            try:
                yield from (_SOURCE_LINE.sub("", it) for it in program.stdout)
            finally:
                program.kill()

    def _run(self, source: str, checks: list[Check], hints: list[Check]) -> None:
        """Runs checks until one does not pass, and caches their results."""
        with self._project(source) as main:
            done = self._check(main, checks, hints)
        report = json.loads(done.stdout) if done.stdout.startswith("{") else {}
        if "task" not in report:
            if len(checks) == 1:
                self._save(_key(source, *checks), Result("inconclusive", done.stderr.strip() or "CPU limit"))
            else:
                # It is unknown which check was running, so they are repeated one at a time.
                any(self.grade(source, [it], hints)[1].mark != "passed" for it in checks)
            return
        for check, outcome in zip(checks, report["task"]["checks"], strict=True):
            if outcome["result"] != "skipped":
                why = f"{outcome['because']}: {outcome['why']}" if outcome["result"] != "passed" else ""
                self._save(_key(source, check), Result(outcome["result"], why, [it["when"] for it in outcome["hints"]]))

    def _check(
        self, main: Path, checks: list[Check], hints: list[Check], *flags: str
    ) -> subprocess.CompletedProcess[str]:
        task = main.with_name("task.toml")
        task.write_text(_TASK_HEADER + _tables("checks", checks) + _tables("hints", hints))
        command = [str(self.cli), "program", "check", "--task", str(task), "--json", "--reply-timeout", "60", *flags]
        return subprocess.run(
            [*command, "--", sys.executable, str(main)],
            capture_output=True,
            text=True,
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CPU, (self.cpu_seconds, self.cpu_seconds)),
        )

    @contextmanager
    def _project(self, source: str) -> Iterator[Path]:
        with tempfile.TemporaryDirectory(dir=self.folder) as folder:
            shutil.copy(self.folder / "coordinator.py", folder)
            main = Path(folder, "main.py")
            main.write_text(source)
            yield main

    def _save(self, key: str, result: Result) -> None:
        self.cache[key] = result
        with self.journal.open("a") as journal:
            journal.write(json.dumps([key, asdict(result)]) + "\n")


def _key(source: str, *checks: Check) -> str:
    """Identifies checks by their settings alone, so that tasks with the same model answer share results."""
    settings = [{key: value for key, value in it.items() if key not in ("name", "say")} for it in checks]
    return hashlib.sha256(json.dumps([source, settings], sort_keys=True).encode()).hexdigest()[:32]


def _tables(name: str, tables: list[Check]) -> str:
    """Formats tables as TOML, whose strings, numbers, booleans and arrays are written as in JSON."""
    rows = ("".join(f"{key} = {json.dumps(value)}\n" for key, value in it.items()) for it in tables)
    return "".join(f"[[{name}]]\n{it}" for it in rows)
