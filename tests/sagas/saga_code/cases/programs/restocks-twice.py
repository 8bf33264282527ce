"""Both handlers put the stock back, so a failed label restocks twice."""

from coordinator_saga import Saga


def take(order_id) -> None: ...
def restock(order_id) -> None: ...
def get_label(order_id) -> None: ...

def checkout(order_id):
    try:
        take(order_id)
        try:
            get_label(order_id)
        except Exception:
            restock(order_id)
            raise
    except Exception:
        restock(order_id)
        raise

saga = Saga(checkout, args=["order-1"], steps={take: restock}, no_effect=[get_label], errors={restock: []})

if __name__ == "__main__":
    saga.record()
