SOURCE = """def cancel(order):
    stock.free(order.id)


def checkout(order):
    total = pricing.total(order)
    stock.hold(order.id)
    try:
        receipt = payments.charge(order.id, total)
        if receipt.declined:
            return False
    except Exception:
        try:
            payments.refund(order.id)
        except Exception:
            operators.alert(order.id)
        raise
    try:
        loyalty.reward(order.id)
        mail.send(order.id)
    except Exception:
        pass
    return True
"""

# Everything that SOURCE does not define is a stand-in, so nothing real is called.
#   coordinator saga new python --output mine    (then save this file as mine/main.py)
#   coordinator saga check --exec -- python3 mine/main.py
from coordinator_saga.pasted import Pasted

saga = Pasted(
    SOURCE,
    function="checkout",
    steps={"stock.hold": None, "payments.charge": "payments.refund", "loyalty.reward": None},
    optional=["loyalty.reward"],
    no_effect=["mail.send"],
    handovers=["operators.alert"],
    local=["pricing.total"],
    failure_lines=[11],
    refusal_lines=[10],
    intended={"payments.refund": ["other-amount"]},
    accepted=[{"kind":"no-compensation","reason":"A hold expires","tasks":["stock.hold"]}],
    confirmed=True,
)


def test_saga():
    saga.check()


if __name__ == "__main__":
    saga.record()
