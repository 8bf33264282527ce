"""A saga that passes its last step's exception through a retry helper, and accepts the caution. Frozen: do not edit."""

from coordinator_saga import Saga, finding


def charge(order): raise SystemExit(70)


def retry(call, order):
    for _ in range(2):
        try:
            return call(order)
        except TimeoutError as error:
            last = error
    raise last


def checkout(order):
    retry(charge, order)


if __name__ == "__main__":
    accepted = [finding("no-compensation", charge, reason="The caller looks up the charge")]
    Saga(checkout, args=["order-1"], steps={charge: None}, errors={charge: [TimeoutError]}, accepted=accepted).record()
