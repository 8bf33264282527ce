"""The code branches on an undeclared result, and the untried branch keeps the seat."""

from coordinator_saga import Saga


def hold(ref): ...
def free(ref): ...
def is_allowed(ref) -> bool: ...

def buy(ref):
    try:
        hold(ref)
        allowed = is_allowed(ref)
    except Exception:
        free(ref)
        raise
    if not allowed:
        raise PermissionError(ref)

if __name__ == "__main__":
    Saga(buy, args=["t-1"], steps={hold: free}, no_effect=[is_allowed], errors={free: []}).record()
