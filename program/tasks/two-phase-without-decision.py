"""Two-phase commit. Complete the coordinator; the participant is finished."""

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

    def on_boot(self, log: list[Body]) -> None:
        self.missing: set[str] = set()  # participants that have not replied yet

    def on_start(self) -> None:
        self.state = "WAIT"
        self.missing = set(self.participants)
        self.send(self.participants, "VOTE-REQ")

    def on_message(self, src: str, body: Body) -> None:
        kind = body["type"]
        if kind == "YES" and self.state == "WAIT":
            pass  # Count the vote. Once every participant has voted YES, commit.
        elif kind == "NO" and self.state == "WAIT":
            pass  # Abort.
        elif kind == "ACK" and self.state in ("COMMIT", "ABORT"):
            pass  # Once every participant has acknowledged the decision, enter END.


class Participant(Process):
    states = {
        "UNKNOWN": "decided abort",  # has no work, because it has not started or has crashed
        "INITIAL": "undecided, locks",
        "READY": "in doubt, locks",
        "COMMITTED": "decided commit",
        "ABORTED": "decided abort",
    }

    def on_start(self) -> None:
        self.state = "INITIAL"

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
            self.send(self.coordinator, "YES")
            self.state = "READY"
        else:
            self.finish("ABORT")
            self.send(self.coordinator, "NO")

    def finish(self, outcome: str) -> None:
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
    },
    records={},
)
