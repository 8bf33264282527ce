"""If the offer expires while the step runs, the function reports a failure, and undoes nothing."""

import time

from coordinator_saga import Saga


def charge(order_id) -> None: ...
def refund(order_id) -> None: ...
def alert(order_id) -> None: ...


def checkout(order_id):
    expires_at = time.time() + 600
    try:
        charge(order_id)
    except Exception:
        try:
            refund(order_id)
        except Exception:
            alert(order_id)
        raise
    return time.time() < expires_at


Saga(checkout, args=["order-1"], steps={charge: refund}, handovers=[alert], succeeded=bool).record()
