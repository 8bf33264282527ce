"""A module selects the rollback by the clock while it loads, and the function has no branch on that."""

from loading_rules import alert, charge, refund, undo  # noqa: I001 (it must load before the kit)

from coordinator_saga import Saga


def checkout(order_id):
    try:
        charge(order_id)
    except Exception:
        try:
            undo(order_id)
        except Exception:
            alert(order_id)
        raise


Saga(checkout, args=["order-1"], steps={charge: refund}, handovers=[alert]).record()
