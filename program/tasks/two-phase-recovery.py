"""Two-phase commit that recovers from crashes and lost messages."""

from __future__ import annotations

from coordinator import Body, Process, serve


class Coordinator(Process):
    states = {
        "INITIAL": "not involved, presumes abort",
        "WAIT": "undecided",
        "COMMIT": "decided commit, keeps",
        "ABORT": "decided abort, keeps",
        "END": "not involved, presumes abort",
    }
    timers = {"replies": 1}

    def on_boot(self, log: list[Body]) -> None:
        self.missing: set[str] = set()  # participants that have not replied yet
        last = log[-1]["type"] if log else None
        if last == "end":
            self.state = "END"
        elif last in ("commit", "abort"):
            self.state = last.upper()
            self.missing = set(self.participants)
            self.repeat_decision()

    def on_start(self) -> None:
        self.begin_round("WAIT", "VOTE-REQ")

    def on_message(self, src: str, body: Body) -> None:
        kind = body["type"]
        if kind == "YES" and self.state == "WAIT":
            self.missing.discard(src)
            if not self.missing:
                self.decide("COMMIT")
        elif kind == "NO" and self.state == "WAIT":
            self.decide("ABORT")
        elif kind == "ACK" and self.state in ("COMMIT", "ABORT"):
            self.missing.discard(src)
            if not self.missing:
                self.disarm("replies")
                self.append("end")
                self.state = "END"
        elif kind == "INQUIRY" and self.state != "WAIT":
            self.send(src, "COMMIT" if self.state == "COMMIT" else "ABORT")

    def on_timeout(self, timer: str, again: bool) -> None:
        if self.state == "WAIT":
            self.decide("ABORT")
        elif self.state in ("COMMIT", "ABORT"):
            self.repeat_decision()

    def awaits(self, timer: str) -> set[str]:
        return self.missing

    def decide(self, outcome: str) -> None:
        self.force(outcome.lower())
        self.begin_round(outcome, outcome)

    def begin_round(self, state: str, message: str) -> None:
        self.state = state
        self.missing = set(self.participants)
        self.send(self.participants, message)
        self.arm("replies")

    def repeat_decision(self) -> None:
        self.resend(self.missing, self.state)
        self.arm("replies", again=True)


class Participant(Process):
    states = {
        "UNKNOWN": "decided abort",  # has no work, because it has not started or has crashed
        "INITIAL": "undecided, locks",
        "READY": "in doubt, locks",
        "COMMITTED": "decided commit",
        "ABORTED": "decided abort",
    }
    timers = {"silence": 2}

    def on_boot(self, log: list[Body]) -> None:
        last = log[-1]["type"] if log else None
        if last == "commit":
            self.state = "COMMITTED"
        elif last == "abort":
            self.state = "ABORTED"
        elif last == "prepare":
            self.state = "READY"
            self.ask()

    def on_start(self) -> None:
        self.state = "INITIAL"
        self.arm("silence")

    def on_message(self, src: str, body: Body) -> None:
        kind = body["type"]
        if kind == "VOTE-REQ" and self.state == "INITIAL":
            self.perform("prepare")
        elif kind == "VOTE-REQ" and self.state in ("UNKNOWN", "ABORTED"):
            self.send(src, "NO")
        elif kind in ("COMMIT", "ABORT"):
            if self.state in ("INITIAL", "READY"):
                self.finish(kind)
            self.send(src, "ACK")

    def on_finished(self, work: str, outcome: str, step: int | None) -> None:
        if self.state != "INITIAL":
            return  # aborted while preparing
        if outcome == "yes":
            self.force("prepare")
            self.send(self.coordinator, "YES")
            self.state = "READY"
            self.arm("silence")
        else:
            self.finish("ABORT")
            self.send(self.coordinator, "NO")

    def on_timeout(self, timer: str, again: bool) -> None:
        if self.state == "INITIAL":
            self.finish("ABORT")
        elif self.state == "READY":
            self.ask()

    def awaits(self, timer: str) -> set[str]:
        return {self.coordinator}

    def ask(self) -> None:
        self.send(self.coordinator, "INQUIRY")
        self.arm("silence", again=True)

    def finish(self, outcome: str) -> None:
        self.disarm("silence")
        self.force(outcome.lower())
        self.state = "COMMITTED" if outcome == "COMMIT" else "ABORTED"


serve(
    Coordinator,
    Participant,
    name="Two-phase commit",
    judge="commit",
    messages={
        "VOTE-REQ": "voting",
        "YES": "vote yes",
        "NO": "vote no",
        "COMMIT": "decision",
        "ABORT": "decision",
        "ACK": "acknowledgement",
        "INQUIRY": "recovery",
    },
    records={"prepare": "prepare", "commit": "decision", "abort": "decision", "end": "end"},
)
