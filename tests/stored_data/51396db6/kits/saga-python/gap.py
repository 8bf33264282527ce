"""A saga with a declared call that no run reaches. Frozen: do not edit."""

from coordinator_saga import Saga


def quote(order): raise SystemExit(70)
def charge(order): raise SystemExit(70)


def checkout(order):
    quote(order)


Saga(checkout, args=["order-1"], steps={charge: None}, no_effect=[quote]).record()
