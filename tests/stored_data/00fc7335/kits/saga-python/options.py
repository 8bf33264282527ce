"""A saga that uses every option that 0.1.5 added to the Python kit. Frozen: do not edit."""

from coordinator_saga import Saga, finding, lookup, where


class Declined(Exception):
    pass


def reserve(order): raise SystemExit(70)
def post(path, order, amount): raise SystemExit(70)
def find_charge(order): raise SystemExit(70)
def ticket(order): raise SystemExit(70)


def checkout(order):
    reserve(order)
    try:
        post("/charges", order, amount=250)
    except Exception:
        try:
            if find_charge(order) is None:
                ticket(order)
            post("/refunds", order, amount=200)
        except Exception:
            ticket(order)
        raise


charge = where(post, lambda path, *_, **__: path == "/charges", name="charge")
refund = where(post, lambda path, *_, **__: path == "/refunds", name="refund")

saga = Saga(
    checkout,
    args=["order-1"],
    steps={reserve: None, charge: refund},
    no_effect=[find_charge],
    handovers=[ticket],
    results={charge: "ch-1", find_charge: lookup(charge, found="ch-1", missing=None)},
    refusals={charge: [Declined]},
    intended={charge: ["remembers-refusal"], refund: ["other-amount", "after-refusal"]},
    infallible=False,
    accepted=[finding("no-compensation", reserve, reason="A reservation expires")],
)

if __name__ == "__main__":
    saga.record()
