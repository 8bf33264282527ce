from coordinator_saga.pasted import Pasted

# `refund` only logs, so the recording lists it in `replaced`.
SOURCE = """def refund(order_id):
    print("not implemented")

def checkout(order):
    try:
        payments.charge(order.id)
    except Exception:
        refund(order.id)
        raise
"""

Pasted(SOURCE, function="checkout", steps={"payments.charge": "refund"}, confirmed=True).record()
