"""A program that saves the types that 0.1.6 added, and whose `awaits` fails for a stopped timer. Frozen: do not edit."""

from collections import Counter, OrderedDict, defaultdict, deque, namedtuple
from dataclasses import dataclass
from enum import Enum

from coordinator import Process, serve

State = Enum("State", ["INITIAL", "STARTED"])
Pair = namedtuple("Pair", ["left", "right"])


@dataclass
class Tally:
    count: int


def samples():
    return [Counter("aa"), OrderedDict(a=1), defaultdict(list, a=[1]), deque([1]), b"a", Pair(1, 2), Tally(1), State.INITIAL]


class Coordinator(Process):
    states = {"INITIAL": "undecided", "STARTED": "undecided"}
    timers = {"stopped": 1}

    def on_boot(self, log):
        self.values = samples()

    def on_start(self):
        assert self.values == samples()
        self.state = State.STARTED

    def awaits(self, timer):
        raise KeyError(timer)


class Participant(Coordinator):
    pass


serve(Coordinator, Participant, name="Saved values", judge="commit")
