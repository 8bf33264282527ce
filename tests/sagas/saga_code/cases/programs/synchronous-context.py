"""Django's database layer refuses to work if a synchronous function sees a running event loop."""

import asyncio

from coordinator_saga import Saga


def pay(ref) -> None: ...
def repay(ref) -> None: ...

def require_synchronous_context():
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return
    raise OSError("called from an event loop")

def order(ref):
    require_synchronous_context()
    try:
        pay(ref)
    except Exception:
        repay(ref)
        raise

if __name__ == "__main__":
    Saga(order, args=["o-1"], steps={pay: repay}, errors={repay: []}).record()
