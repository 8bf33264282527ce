# This checkout can keep a customer's money
# for an order that it has cancelled. Fix it.
from coordinator_saga import Saga


def checkout(order):
    undo = []
    try:
        undo.append(release)
        reserve(order)
        charge(order)
        undo.append(refund)
        undo.append(recall)
        ship(order)
    except Exception:
        for compensate in reversed(undo):
            try:
                compensate(order)
            except Exception:
                open_ticket(order)
        return "cancelled"
    return "confirmed"


# The check replaces these calls to the services.
def reserve(order) -> None: ...
def release(order) -> None: ...
def charge(order) -> None: ...
def refund(order) -> None: ...
def ship(order) -> None: ...
def recall(order) -> None: ...
def open_ticket(order) -> None: ...


saga = Saga(
    checkout,
    args=["order-42"],
    steps={
        reserve: release,
        charge: refund,
        ship: recall,
    },
    handovers=[open_ticket],
    succeeded=lambda status: status == "confirmed",
)

if __name__ == "__main__":
    saga.record()
