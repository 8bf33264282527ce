"""A debit that was certainly refused is credited, which creates money."""

from coordinator_saga import Saga


def debit(wallet, amount) -> None: ...
def credit(wallet, amount) -> None: ...

class NoFunds(Exception): ...

def spend(wallet):
    try:
        debit(wallet, 50)
    except NoFunds:
        credit(wallet, 50)
        raise

if __name__ == "__main__":
    Saga(spend, args=["w-1"], steps={debit: credit}, refusals={debit: [NoFunds]},
         errors={debit: [], credit: []}).record()
