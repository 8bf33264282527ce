"""Two equal lines take two units, and the rollback returns one."""

from coordinator_saga import Saga


def take(sku) -> None: ...
def put_back(sku) -> None: ...

def pick(skus):
    try:
        for sku in skus:
            take(sku)
    except Exception:
        for sku in set(skus):
            put_back(sku)
        raise

if __name__ == "__main__":
    Saga(pick, args=[["mug", "mug"]], steps={take: put_back}, errors={put_back: []}).record()
