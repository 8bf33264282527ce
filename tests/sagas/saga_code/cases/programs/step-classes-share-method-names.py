"""The steps are methods of different classes, and have the same name."""

from coordinator_saga import Saga


class Hold:
    def run(self, ref) -> None: ...
    def undo(self, ref) -> None: ...

class Pay:
    def run(self, ref) -> None: ...
    def undo(self, ref) -> None: ...

def order(ref):
    started = []
    try:
        for step in (Hold(), Pay()):
            started.insert(0, step)
            step.run(ref)
    except Exception:
        for step in started:
            step.undo(ref)
        raise

hold, free, pay, repay = Hold.run, Hold.undo, Pay.run, Pay.undo

if __name__ == "__main__":
    Saga(order, args=["o-1"], steps={hold: free, pay: repay}, errors={free: [], repay: []}).record()
