"""After a timeout of the first carrier, the function books the second, and never cancels the first."""

from coordinator_saga import Saga


def book_air(order_id) -> None: ...
def cancel_air(order_id) -> None: ...
def book_rail(order_id) -> None: ...
def cancel_rail(order_id) -> None: ...
def alert(order_id) -> None: ...


def cancel(order_id, *compensations):
    try:
        for compensate in compensations:
            compensate(order_id)
    except Exception:
        alert(order_id)
        raise


def ship(order_id):
    try:
        book_air(order_id)
    except Exception:
        try:
            book_rail(order_id)
        except Exception:
            cancel(order_id, cancel_air, cancel_rail)
            raise


Saga(ship, args=["order-1"], steps={book_air: cancel_air, book_rail: cancel_rail}, handovers=[alert]).record()
