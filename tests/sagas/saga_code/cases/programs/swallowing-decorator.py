"""The decorator hides a failed payment, so the order succeeds unpaid."""

import contextlib
import functools

from coordinator_saga import Saga


def repay(ref) -> None: ...

def quiet(call):
    @functools.wraps(call)
    def wrapper(ref):
        with contextlib.suppress(Exception):
            return call(ref)
    return wrapper

@quiet
def pay(ref) -> None: ...

def order(ref):
    try:
        pay(ref)
    except Exception:
        repay(ref)
        raise

if __name__ == "__main__":
    Saga(order, args=["o-1"], steps={pay: repay}, errors={repay: []}).record()
