"""One random key identifies both the step and its undo."""

import uuid

from coordinator_saga import Saga


def charge(key) -> None: ...
def void(key) -> None: ...

def pay():
    key = str(uuid.uuid4())
    try:
        charge(key)
    except Exception:
        void(key)
        raise

if __name__ == "__main__":
    Saga(pay, steps={charge: void}, errors={void: []}).record()
