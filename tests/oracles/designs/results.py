"""Prints the reference's result for each seed and mutant, as a line of JSON.

Usage: results.py MUTANTS SEED_STATES MUTANT_STATES CACHE

The two numbers of states limit each search. The folder CACHE keeps the results until the reference changes.
"""
from __future__ import annotations

import hashlib
import itertools
import json
import sys
from pathlib import Path

from check import Verdict
from compiler import Design
from mutate import HERE, mutants, seeds
from values import DesignError

REFERENCE = [(HERE / f"{name}.py").read_bytes() for name in "check compiler machine results search values".split()]


def result(source: str, max_states: int) -> dict[str, object]:
    design = Design(source)
    try:
        verdict = Verdict(design, max_states)
    except DesignError as error:
        return {"Err": {"line": error.line, "text": str(error)}}
    search = verdict.search
    faults = {r: search.best[n][0][0] for r, (n, _) in verdict.broken.items()}
    return {"Ok": {
        "faults": [faults.get(r) for r in range(len(design.rules))],
        "has_doubt": bool(verdict.doubt),
        "has_limit": bool(search.limit),
        "states": len(search.states),
        "dead_lines": verdict.dead_lines,
        "never_false": sum(it.kind == "eventually" and r not in verdict.was_false for r, it in enumerate(design.rules)),
        "was_crowded": search.was_crowded,
    }}


def report(name: str, source: str, max_states: int, cache: Path) -> None:
    path = cache / hashlib.sha256(b"".join(REFERENCE) + f"{max_states} {source}".encode()).hexdigest()
    try:
        expected = json.loads(path.read_text())
    except (OSError, ValueError):
        expected = result(source, max_states)
        path.write_text(json.dumps(expected))
    print(json.dumps({"name": name, "source": source, "max_states": max_states, "expected": expected}))


def main(count: str, seed_states: str, mutant_states: str, cache: str) -> None:
    Path(cache).mkdir(parents=True, exist_ok=True)
    for name, source in seeds():
        report(name, source, int(seed_states), Path(cache))
    for name, source in itertools.islice(mutants(), int(count)):
        report(name, source, int(mutant_states), Path(cache))


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    main(*sys.argv[1:])
