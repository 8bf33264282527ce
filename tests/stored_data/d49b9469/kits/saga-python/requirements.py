"""A saga with the requirements that 0.1.6 added. Its model has version 4. Frozen: do not edit."""

from coordinator_saga import Saga


def reserve(order): raise SystemExit(70)
def release(order): raise SystemExit(70)
def charge(order): raise SystemExit(70)
def refund(order): raise SystemExit(70)
def confirm(order): raise SystemExit(70)
def ticket(order): raise SystemExit(70)


def checkout(order):
    try:
        reserve(order)
    except Exception:
        ticket(order)
        raise
    try:
        charge(order)
    except Exception:
        try:
            refund(order)
            release(order)
        except Exception:
            ticket(order)
        raise
    confirm(order)


if __name__ == "__main__":
    Saga(checkout, args=["order-1"], steps={reserve: release, charge: refund, confirm: None}, handovers=[ticket]).record()
