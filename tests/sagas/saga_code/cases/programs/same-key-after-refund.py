"""The second charge repeats the key of the refunded one, so it has no effect and nothing is paid."""

from coordinator_saga import Saga


def charge(order_id, key) -> None: ...
def refund(order_id) -> None: ...
def open_ticket(order_id) -> None: ...

def pay(order_id):
    try:
        charge(order_id, key=order_id)
    except Exception:
        try:
            refund(order_id)
            charge(order_id, key=order_id)
        except Exception:
            while True:
                try:
                    open_ticket(order_id)
                    break
                except Exception:
                    pass
            raise

saga = Saga(pay, args=["order-1"], steps={charge: refund}, handovers=[open_ticket], idempotent=[charge, refund])

if __name__ == "__main__":
    saga.record()
