"""A saga that can refund only a charge that has replied. Frozen: do not edit."""

from coordinator_saga import Saga


def charge(amount): raise SystemExit(70)
def refund(payment): raise SystemExit(70)
def ship(order): raise SystemExit(70)


def checkout(order):
    payment = None
    try:
        payment = charge(250)
        ship(order)
    except Exception:
        refund(payment)
        raise


saga = Saga(checkout, args=["order-1"], steps={charge: refund, ship: None}, results={charge: "payment-1"})

if __name__ == "__main__":
    saga.record()
