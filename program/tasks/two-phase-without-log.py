"""Two-phase commit that forgets everything in a crash. Add the log and the timeouts."""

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
        # Restore the state from the log, and resend a decision that may not have arrived.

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
                # Log that the transaction is finished, and stop the timer.
                self.state = "END"
        # Answer INQUIRY, unless the votes are still being collected.

    def on_timeout(self, timer: str, again: bool) -> None:
        pass  # Abort if a vote is missing. Resend the decision if an ACK is missing.

    def awaits(self, timer: str) -> set[str]:
        return self.missing

    def decide(self, outcome: str) -> None:
        # Log the decision.
        self.begin_round(outcome, outcome)

    def begin_round(self, state: str, message: str) -> None:
        self.state = state
        self.missing = set(self.participants)
        self.send(self.participants, message)
        # Start the timer.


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
        pass  # Restore the state from the log. If it is READY, ask for the outcome.

    def on_start(self) -> None:
        self.state = "INITIAL"
        # Start the timer.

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
            # Log the vote.
            self.send(self.coordinator, "YES")
            self.state = "READY"
            # Restart the timer.
        else:
            self.finish("ABORT")
            self.send(self.coordinator, "NO")

    def on_timeout(self, timer: str, again: bool) -> None:
        pass  # Abort in INITIAL. In READY, ask for the outcome and restart the timer.

    def awaits(self, timer: str) -> set[str]:
        return {self.coordinator}

    def finish(self, outcome: str) -> None:
        # Stop the timer and log the outcome.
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
