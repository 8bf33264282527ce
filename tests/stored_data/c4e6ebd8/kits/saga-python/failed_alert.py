"""A saga in which a failed alert skips the compensation. Frozen: do not edit."""

from coordinator_saga import Saga


def charge(order): raise SystemExit(70)
def refund(order): raise SystemExit(70)
def ticket(order): raise SystemExit(70)


def checkout(order):
    try:
        charge(order)
    except Exception:
        ticket(order)
        refund(order)
        raise


if __name__ == "__main__":
    Saga(checkout, args=["order-1"], steps={charge: refund}, handovers=[ticket]).record()
