"""A checkout that undoes its steps when one fails.

Check it with: coordinator saga check --exec -- python3 main.py
"""

import json
import logging
from dataclasses import dataclass
from urllib.request import Request, urlopen

from coordinator_saga import Saga


@dataclass
class Order:
    id: str
    amount: int


def checkout(order: Order) -> None:
    undo = []
    try:
        # A call that fails may still have taken effect, so its compensation is registered first.
        undo.append(release)
        reserve(order)
        undo.append(refund)
        charge(order)
        undo.append(cancel_shipment)
        ship(order)
    except Exception:
        for compensate in reversed(undo):
            try:
                compensate(order)
            except Exception:
                alert(order)
        raise


def alert(order: Order) -> None:
    # A failed alert must not stop the remaining compensations.
    try:
        open_ticket(order)
    except Exception:
        logging.error("Order %s needs an operator, but has no ticket", order.id)


# The check replaces the calls that are declared below, so their bodies never run.
def reserve(order: Order) -> None:
    post("reservations", order=order.id)


def release(order: Order) -> None:
    post("releases", order=order.id)


def charge(order: Order) -> None:
    post("charges", order=order.id, amount=order.amount)


def refund(order: Order) -> None:
    post("refunds", order=order.id)


def ship(order: Order) -> None:
    post("shipments", order=order.id)


def cancel_shipment(order: Order) -> None:
    post("cancellations", order=order.id)


def open_ticket(order: Order) -> None:
    post("tickets", order=order.id)


def post(path: str, **body: object) -> None:
    request = Request(f"https://shop.example/{path}", json.dumps(body).encode())
    urlopen(request, timeout=10).close()


saga = Saga(
    checkout,
    args=[Order(id="order-1", amount=250)],
    steps={reserve: release, charge: refund, ship: cancel_shipment},
    handovers=[open_ticket],
)

if __name__ == "__main__":
    saga.record()
