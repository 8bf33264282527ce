"""A saga that replaces the message of its last step's exception. Frozen: do not edit."""

from coordinator_saga import Saga


def charge(order): raise SystemExit(70)


def checkout(order):
    try:
        charge(order)
    except Exception as error:
        error.args = ("You were not charged",)
        raise


if __name__ == "__main__":
    Saga(checkout, args=["order-1"], steps={charge: None}).record()
