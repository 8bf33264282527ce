"""A saga that retries a charge with a new key. Frozen: do not edit."""

from coordinator_saga import Saga


def charge(key): raise SystemExit(70)


def checkout(order):
    try:
        charge(f"{order}/1")
    except Exception:
        charge(f"{order}/2")


saga = Saga(checkout, args=["order-1"], steps={charge: None})

if __name__ == "__main__":
    saga.record()
