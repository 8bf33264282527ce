"""The run without faults raises only because a sample is missing, which is no defect."""

from coordinator_saga import Saga


def reserve(ref): ...
def release(ref): ...

def order(ref):
    try:
        reservation = reserve(ref)
    except Exception:
        release(ref)
        raise
    return [line.sku for line in reservation.lines]

if __name__ == "__main__":
    Saga(order, args=["o-1"], steps={reserve: release}, errors={release: []}).record()
