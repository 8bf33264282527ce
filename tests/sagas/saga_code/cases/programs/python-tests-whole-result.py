"""The code branches on a result of which only one is declared, and the untried branch keeps the seat."""

from coordinator_saga import Saga


def hold(ref) -> None: ...
def free(ref) -> None: ...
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
    Saga(buy, args=["t-1"], steps={hold: free}, no_effect=[is_allowed], errors={free: []},
         results={is_allowed: True}).record()
