"""The charge is retried until it succeeds. The bounds include rules that have several sentences."""

from coordinator_saga import Saga


def charge(order_id) -> None: ...

def pay(order_id):
    while True:
        try:
            return charge(order_id)
        except Exception:
            pass

if __name__ == "__main__":
    Saga(pay, args=["order-1"], steps={charge: None}).record()
