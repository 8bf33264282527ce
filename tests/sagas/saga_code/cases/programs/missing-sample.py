"""The result of `reserve` is not declared, so nothing runs."""

from coordinator_saga import Saga


def reserve(ref): ...
def release(ref) -> None: ...

def order(ref):
    try:
        reservation = reserve(ref)
    except Exception:
        release(ref)
        raise
    return [line.sku for line in reservation.lines]

if __name__ == "__main__":
    Saga(order, args=["o-1"], steps={reserve: release}, errors={release: []}).record()
