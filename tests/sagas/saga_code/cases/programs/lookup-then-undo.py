"""The lookup finds the charge exactly if it exists."""

from coordinator_saga import Saga, lookup


def charge(order): ...
def find_charge(order): ...
def refund(charge_id) -> None: ...

def pay(order):
    try:
        charge(order)
    except Exception:
        charge_id = find_charge(order)
        if charge_id:
            refund(charge_id)
        raise

if __name__ == "__main__":
    Saga(pay, args=["o-1"], steps={charge: refund}, no_effect=[find_charge],
         results={charge: "ch-1", find_charge: lookup(charge, found="ch-1", missing=None)},
         refusals={charge: []}, errors={charge: [OSError], find_charge: [], refund: []}).record()
