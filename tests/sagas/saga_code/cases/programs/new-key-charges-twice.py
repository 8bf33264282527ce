"""The retry has a new key, so a lost reply charges twice. The argument `optional` must not hide that."""

import sys

from coordinator_saga import Saga


def charge(order_id, key) -> None: ...

def pay(order_id):
    try:
        charge(order_id, key=order_id + "-first")
    except Exception:
        charge(order_id, key=order_id + "-second")

saga = Saga(pay, args=["order-1"], steps={charge: None}, idempotent=[charge],
            optional=[charge] if "optional" in sys.argv else [])
if __name__ == "__main__":
    saga.record()
