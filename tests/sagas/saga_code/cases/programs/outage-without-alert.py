"""The caller gets another error if the release keeps failing, but nobody is alerted."""

from coordinator_saga import Saga


def reserve(order_id) -> None: ...
def release(order_id) -> None: ...

def checkout(order_id):
    try:
        reserve(order_id)
    except Exception:
        try:
            release(order_id)
        except Exception:
            release(order_id)
        raise

saga = Saga(checkout, args=["order-1"], steps={reserve: release})

if __name__ == "__main__":
    saga.record()
