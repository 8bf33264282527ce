"""If the payment fails, the function cancels the flight, although it may have booked a train or a bus instead."""

from coordinator_saga import Saga


class Refused(Exception): ...


def book_air(order_id) -> None: ...
def cancel_air(order_id) -> None: ...
def book_rail(order_id) -> None: ...
def cancel_rail(order_id) -> None: ...
def book_bus(order_id) -> None: ...
def cancel_bus(order_id) -> None: ...
def charge(order_id) -> None: ...
def refund(order_id) -> None: ...
def invoice(order_id) -> None: ...
def void(order_id) -> None: ...
def alert(order_id) -> None: ...


def cancel(order_id, *compensations):
    try:
        for compensate in compensations:
            compensate(order_id)
    except Exception:
        alert(order_id)
        raise


def first(order_id, *steps):
    for step in steps[:-1]:
        try:
            return step(order_id)
        except Refused:
            pass
    return steps[-1](order_id)


def travel(order_id):
    try:
        first(order_id, book_air, book_rail, book_bus)
    except Exception:
        cancel(order_id, cancel_bus, cancel_rail, cancel_air)
        raise
    try:
        first(order_id, charge)
    except Exception:
        cancel(order_id, refund, cancel_air)
        raise


Saga(
    travel,
    args=["order-1"],
    steps={book_air: cancel_air, book_rail: cancel_rail, book_bus: cancel_bus, charge: refund},
    fallbacks={book_air: book_rail, book_rail: book_bus},
    refusals={book_air: [Refused], book_rail: [Refused], charge: [Refused]},
    handovers=[alert],
).record()
