"""A saga without an orchestrator: each service reacts to its neighbours' events."""

from __future__ import annotations

from coordinator import Body, Process, serve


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
        # TODO: restore the state and the outbox from the log, and publish the event again.

    def on_message(self, src: str, body: Body) -> None:
        # TODO: compensate after FAILED or UNDONE.
        # TODO: handle RECEIPT, and events that arrive twice.
        if body["type"] in ("ORDERED", "DONE"):
            self.perform("step", self.step)

    def on_finished(self, work: str, outcome: str, step: int | None) -> None:
        # TODO: handle the other outcomes, and keep the event in the outbox.
        if outcome == "done":
            self.force("did", step=step)
            self.send(self.previous, "RECEIPT")
            self.send(self.next, "DONE")

    def on_timeout(self, timer: str, again: bool) -> None:
        # TODO: resend the event in the outbox.
        pass

    def awaits(self, timer: str) -> list[str]:
        return [self.subscriber(self.outbox)] if self.outbox else []


class Bus(Process):
    """Complete. It publishes the order and records how the saga ends."""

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
