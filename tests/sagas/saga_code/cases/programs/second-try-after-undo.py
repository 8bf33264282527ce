"""Each failed carrier is voided before the next is tried."""

from coordinator_saga import Saga


def buy(order, carrier) -> None: ...
def void(order, carrier) -> None: ...

def label(order):
    for carrier in ("north", "south"):
        try:
            return buy(order, carrier)
        except Exception:
            void(order, carrier)
    raise RuntimeError("no carrier")

if __name__ == "__main__":
    Saga(label, args=["o-1"], steps={buy: void}, errors={void: []}).record()
