"""Prints the median time of the reference checker in milliseconds. Usage: speed.py ROUNDS SOURCE"""
from __future__ import annotations

import contextlib
import io
import statistics
import sys
import timeit

from check import check
from compiler import Design


def milliseconds(rounds: int, source: str) -> float:
    with contextlib.redirect_stdout(io.StringIO()):
        return 1000 * statistics.median(timeit.repeat(lambda: check(Design(source)), repeat=rounds, number=1))


if __name__ == "__main__":
    print(milliseconds(int(sys.argv[1]), sys.argv[2]))
