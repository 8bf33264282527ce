"""The publication can fail after the commit has succeeded."""

from coordinator_saga import Saga


def commit_order(order_id) -> None: ...
def publish_event(order_id) -> None: ...

def place_order(order_id):
    commit_order(order_id)
    publish_event(order_id)

saga = Saga(place_order, args=["order-1"], steps={commit_order: None, publish_event: None})
if __name__ == "__main__":
    saga.record()
