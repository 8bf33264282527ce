"""The function tries one warehouse after another, and takes the payment even if all of them refuse."""

from coordinator_saga import Saga, finding


class SoldOut(Exception): ...


def reserve(order_id, warehouse) -> None: ...
def release(order_id, warehouse) -> None: ...
def charge(order_id) -> None: ...
def refund(order_id) -> None: ...


def reserve_somewhere(order_id, warehouses):
    for warehouse in warehouses:
        try:
            reserve(order_id, warehouse)
            return warehouse
        except SoldOut:
            continue
        except Exception:
            release(order_id, warehouse)
            raise
    return warehouse


def checkout(order_id, warehouses):
    reserved = reserve_somewhere(order_id, warehouses)
    try:
        charge(order_id)
    except Exception:
        refund(order_id)
        release(order_id, reserved)
        raise


Saga(
    checkout,
    args=["order-1", ["east", "west", "north"]],
    steps={reserve: release, charge: refund},
    refusals={reserve: [SoldOut]},
    errors={release: [], refund: []},
    accepted=[finding("other-purpose", reserve, reason="Any warehouse will do")],
).record()
