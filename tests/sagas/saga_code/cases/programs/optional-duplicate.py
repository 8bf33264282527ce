"""A carrier that times out keeps its label, so two are bought although the step is optional."""

from coordinator_saga import Saga


def buy(order, carrier) -> None: ...

def label(order):
    for carrier in ("north", "south"):
        try:
            return buy(order, carrier)
        except Exception:
            continue
    raise RuntimeError("no carrier")

if __name__ == "__main__":
    Saga(label, args=["o-1"], steps={buy: None}, optional=[buy]).record()
