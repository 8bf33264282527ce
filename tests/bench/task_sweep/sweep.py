"""Grades mutants of the tasks' Python model answers, and searches those that pass with the thorough checks.

Exits with status 1 if a mutant passes its task but fails a thorough check. `program/GRADING.md` describes the method.
"""

from __future__ import annotations

import argparse
import hashlib
import sys
import tomllib
from collections import Counter
from pathlib import Path
from typing import Any

from grader import Grader, Result
from mutants import Mutant, mutants

ROOT = Path(__file__).resolve().parents[3]

CAUGHT, MISSED, EQUIVALENT, SURVIVED, INCONCLUSIVE = "caught", "MISSED", "equivalent", "survived", "inconclusive"

COLUMNS = {
    "Tried": [CAUGHT, MISSED, EQUIVALENT, SURVIVED, INCONCLUSIVE],
    "Provably wrong": [CAUGHT, MISSED],
    "Wrong but passing": [MISSED],
    "Inconclusive": [INCONCLUSIVE],
    "Same replies": [EQUIVALENT],
    "No violation found": [SURVIVED],
}


class TaskSweep:
    def __init__(self, number: int, tasks: Path, grader: Grader) -> None:
        def read(folder: Path) -> dict[str, Any]:
            return tomllib.loads((folder / f"{number:02}.toml").read_text())

        task = read(tasks)
        self.grader = grader
        self.checks = [it for it in task["checks"] if not it.get("baseline")]
        self.hints = task.get("hints", [])
        self.thorough = read(tasks / "thorough")["checks"]
        answer = grader.source(number, "--answer")
        self.transcript = grader.transcript(answer, self.checks + self.thorough)
        # Sorting by a hash makes every prefix an unbiased sample, which a larger sample extends.
        everything = mutants(answer, grader.source(number))
        self.mutants = sorted(everything, key=lambda it: hashlib.sha256(it.source.encode()).digest())

    def judge(self, mutant: Mutant) -> tuple[str, str, Result]:
        """Returns a mutant's class, and the name and result of the check that determined it."""
        if self.grader.is_equivalent(mutant.source, self.transcript):
            return EQUIVALENT, "", Result("passed")
        name, result = self.grader.grade(mutant.source, self.checks, self.hints)
        if result.mark != "passed":
            return CAUGHT if result.mark == "failed" else INCONCLUSIVE, name, result
        name, result = self.grader.grade(mutant.source, self.thorough, [])
        return {"passed": SURVIVED, "failed": MISSED}.get(result.mark, INCONCLUSIVE), name, result


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("numbers", nargs="*", type=int, metavar="TASK", help="the tasks to sweep (default: all)")
    parser.add_argument("--cli", type=Path, default=ROOT / "target/release/coordinator", help="the CLI to run")
    parser.add_argument("--tasks", type=Path, default=ROOT / "program/tasks", help="the folder of the task files")
    parser.add_argument("--output", type=Path, default=ROOT / "target/task-sweep", help="the folder of the results")
    parser.add_argument("--sample", type=int, help="the maximum number of mutants of each task (default: all)")
    parser.add_argument("--cpu-seconds", type=int, default=120, help="the limit for one command (default: 120)")
    parsed = parser.parse_args()
    if not parsed.cli.is_file():
        parser.error(f"{parsed.cli} does not exist; run `cargo build --release -p coordinator`, or pass --cli")
    known = sorted(int(it.stem) for it in parsed.tasks.glob("thorough/*.toml"))
    if not known or not set(parsed.numbers).issubset(known):
        parser.error(f"the tasks with thorough checks in {parsed.tasks} are {known}")
    parsed.numbers = parsed.numbers or known
    return parsed


def row(*cells: object) -> None:
    print("|", " | ".join(map(str, cells)), "|", flush=True)


def counts(classes: Counter[str]) -> list[int]:
    return [sum(classes[it] for it in included) for included in COLUMNS.values()]


def main() -> int:
    options = arguments()
    grader = Grader(options.cli.resolve(), options.output, options.cpu_seconds)
    total: Counter[str] = Counter()
    row("Task", *COLUMNS)
    row(*["---"] * (1 + len(COLUMNS)))
    for number in options.numbers:
        sweep = TaskSweep(number, options.tasks, grader)
        classes: Counter[str] = Counter()
        with (options.output / f"{number:02}.tsv").open("w", buffering=1) as log:
            for index, mutant in enumerate(sweep.mutants[: options.sample]):
                kind, check, result = sweep.judge(mutant)
                classes[kind] += 1
                cells = [str(index), kind, mutant.change, check, "; ".join(result.hints), result.why]
                print(*(" ".join(it.split()) for it in cells), sep="\t", file=log)
                if kind in (MISSED, INCONCLUSIVE):
                    (options.output / f"{number:02}-{index}.py").write_text(mutant.source)
        row(number, *counts(classes))
        total += classes
    row("All", *counts(total))
    return 1 if total[MISSED] else 0


if __name__ == "__main__":
    sys.exit(main())
