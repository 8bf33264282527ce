SOURCE = """def checkout(db, order):
    try:
        stock.reserve(order.id)
    except Exception:
        stock.release(order.id)
        order.state = "cancelled"
        db.commit()
        raise
    order.state = "reserved"
    db.commit()
"""

# Everything that SOURCE does not define is a stand-in, so nothing real is called.
#   coordinator saga new python --output mine    (then save this file as mine/main.py)
#   coordinator saga check --exec -- python3 mine/main.py
from coordinator_saga.pasted import Pasted

saga = Pasted(
    SOURCE,
    function="checkout",
    steps={"stock.reserve": "stock.release", "db.commit": "db.commit 2"},
    confirmed=True,
)


def test_saga():
    saga.check()


if __name__ == "__main__":
    saga.record()
