"""The debit includes the fee, and the credit does not."""

from coordinator_saga import Saga


def debit(wallet, amount) -> None: ...
def credit(wallet, amount) -> None: ...

def withdraw(wallet, amount):
    try:
        debit(wallet, amount + 30)
    except Exception:
        credit(wallet, amount)
        raise

if __name__ == "__main__":
    Saga(withdraw, args=["w-1", 1000], steps={debit: credit}, errors={credit: []}).record()
