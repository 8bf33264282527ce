"""A saga with both cautions that 0.1.6 added. Frozen: do not edit."""

from coordinator_saga import Saga


def charge(order): raise SystemExit(70)
def refund(order, reason): raise SystemExit(70)
def confirm(order): raise SystemExit(70)
def ticket(order): raise SystemExit(70)


def checkout(order):
    try:
        charge(order)
        confirm(order)
    except Exception:
        try:
            refund(order, reason=None)
        except Exception:
            ticket(order)
            return "pending review"
        raise
    return "paid"


if __name__ == "__main__":
    Saga(checkout, args=["order-1"], steps={charge: refund}, no_effect=[confirm], handovers=[ticket]).record()
