#: version starter-12 = choreography-starter
#: version answer-12 = choreography
"""A saga without an orchestrator: each service reacts to its neighbours' events."""

from __future__ import annotations

from coordinator import Body, Process, serve

#: in answer-12
STATE_AFTER = {"did": "DONE", "refused": "REFUSED", "undid": "UNDONE"}


class Service(Process):
    states = {
        "IDLE": "not involved",
        "WORKING": "not involved",
        "DONE": "not involved",
        "REFUSED": "not involved",
        "UNDOING": "not involved",
        "UNDONE": "not involved",
    }
    timers = {"relay": 1}

    @property
    def step(self) -> int:
        return self.services.index(self.me)

    @property
    def previous(self) -> str:
        return [self.bus, *self.services][self.step]

    @property
    def next(self) -> str:
        return [*self.services, self.bus][self.step + 1]

    def subscriber(self, event: str) -> str:
        return self.next if event == "DONE" else self.previous

    def on_boot(self, log: list[Body]) -> None:
        self.outbox: str | None = None  # the event that has no receipt yet
        #: in starter-12 | # TODO: restore the state and the outbox from the log, and publish the event again.
        #: in answer-12
        for record in log:
            if record["type"] == "sent":
                self.outbox = None
            else:
                self.state = STATE_AFTER[record["type"]]
                self.outbox = record["event"]
        self.relay()

    def on_message(self, src: str, body: Body) -> None:
        #: in starter-12 | # TODO: compensate after FAILED or UNDONE.
        #: in starter-12 | # TODO: handle RECEIPT, and events that arrive twice.
        #: in starter-12 | if body["type"] in ("ORDERED", "DONE"):
        #: in starter-12 |     self.perform("step", self.step)
        #: in answer-12
        kind = body["type"]
        if kind == "RECEIPT":
            if self.outbox and src == self.subscriber(self.outbox):
                self.append("sent")  # losing this record only causes a duplicate
                self.outbox = None
                self.disarm("relay")
        elif kind in ("ORDERED", "DONE"):
            if self.state == "IDLE":
                self.state = "WORKING"
                self.perform("step", self.step)
            elif self.state != "WORKING":
                self.resend(src, "RECEIPT")
        elif self.state == "DONE":
            self.state = "UNDOING"
            self.perform("compensate", self.step)
        elif self.state == "UNDONE":
            self.resend(src, "RECEIPT")

    def on_finished(self, work: str, outcome: str, step: int | None) -> None:
        #: in starter-12 | # TODO: handle the other outcomes, and keep the event in the outbox.
        #: in starter-12 | if outcome == "done":
        #: in starter-12 |     self.force("did", step=step)
        #: in starter-12 |     self.send(self.previous, "RECEIPT")
        #: in starter-12 |     self.send(self.next, "DONE")
        #: in answer-12
        if outcome == "failed":
            self.state = "IDLE" if work == "step" else "DONE"  # the sender will retry
        elif work == "compensate":
            self.commit("undid", "UNDONE", sender=self.next)
        elif outcome == "refused":
            self.commit("refused", "FAILED", sender=self.previous)
        else:
            self.commit("did", "DONE", sender=self.previous)

    #: in answer-12
    def commit(self, record: str, event: str, sender: str) -> None:
        """Saves the result and its event in one record, then acknowledges the event that caused it."""
        self.force(record, step=self.step, event=event)
        self.send(sender, "RECEIPT")
        self.state = STATE_AFTER[record]
        self.outbox = event
        self.relay()

    #: in answer-12
    def relay(self, again: bool = False) -> None:
        if self.outbox:
            send = self.resend if again else self.send
            send(self.subscriber(self.outbox), self.outbox)
            self.arm("relay", again)

    def on_timeout(self, timer: str, again: bool) -> None:
        #: in starter-12 | # TODO: resend the event in the outbox.
        #: in starter-12 | pass
        self.relay(again=True)  #: in answer-12

    def awaits(self, timer: str) -> list[str]:
        return [self.subscriber(self.outbox)] if self.outbox else []


class Bus(Process):
    #: in starter-12 | """Complete. It publishes the order and records how the saga ends."""
    """Publishes the order and records how the saga ends."""  #: in answer-12

    states = {"OPEN": "undecided", "COMPLETED": "decided commit", "COMPENSATED": "decided abort"}
    timers = {"order": 1}

    def on_boot(self, log: list[Body]) -> None:
        self.has_receipt = False
        self.last: tuple[str, str] | None = None  # the event that ends the saga, and its sender
        if log and log[-1]["type"] == "ended":
            self.state = log[-1]["outcome"]
        elif log:
            self.on_timeout("order", again=False)

    def on_start(self) -> None:
        self.force("ordered")
        self.send(self.services[0], "ORDERED")
        self.arm("order")

    def on_message(self, src: str, body: Body) -> None:
        if body["type"] == "RECEIPT":
            self.has_receipt = True
            self.disarm("order")
        else:
            self.last = (body["type"], src)
        if self.last and (self.has_receipt or self.state != "OPEN"):
            event, sender = self.last
            outcome = "COMPLETED" if event == "DONE" else "COMPENSATED"
            if self.state != outcome:
                self.force("ended", outcome=outcome)
                self.state = outcome
            self.send(sender, "RECEIPT")
            self.last = None

    def on_timeout(self, timer: str, again: bool) -> None:
        self.resend(self.services[0], "ORDERED")
        self.arm("order", again=True)

    def awaits(self, timer: str) -> list[str]:
        return [self.services[0]]


serve(
    Bus,
    Service,
    name="Choreographed saga",
    judge="saga",
    messages={
        "ORDERED": "request",
        "DONE": "forward",
        "FAILED": "compensation",
        "UNDONE": "compensation",
        "RECEIPT": "receipt",
    },
    records={
        "did": "applies",
        "refused": "refuses",
        "undid": "compensates",
        "sent": "receipt",
        "ordered": "begin",
        "ended": "decision",
    },
)
