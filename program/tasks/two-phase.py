#: version starter-1 = two-phase-without-decision
#: version answer-1 = two-phase-votes
#: version starter-2 = two-phase-without-log
#: version answer-2 = two-phase-recovery
#: in starter-1 | """Two-phase commit. In task 1, you write only the coordinator."""
#: in answer-1 | """Two-phase commit, for a world in which nothing fails."""
#: in starter-2 | """Two-phase commit that forgets everything in a crash. Add the log and the timeouts."""
"""Two-phase commit that recovers from crashes and lost messages."""  #: from answer-2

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
    timers = {"replies": 1}  #: from starter-2

    def on_boot(self, log: list[Body]) -> None:
        self.missing: set[str] = set()  # participants that have not replied yet
        #: in starter-2 | # A restart is not handled: the log is ignored.
        #: from answer-2
        last = log[-1]["type"] if log else None
        if last == "end":
            self.state = "END"
        elif last in ("commit", "abort"):
            self.state = last.upper()
            self.missing = set(self.participants)
            self.repeat_decision()

    def on_start(self) -> None:
        #: in starter-1 | self.state = "WAIT"
        #: in starter-1 | self.missing = set(self.participants)
        #: in starter-1 | self.send(self.participants, "VOTE-REQ")
        self.begin_round("WAIT", "VOTE-REQ")  #: from answer-1

    def on_message(self, src: str, body: Body) -> None:
        kind = body["type"]
        if kind == "YES" and self.state == "WAIT":
            #: in starter-1 | pass  # Count the vote. Once every participant has voted YES, commit.
            #: from answer-1
            self.missing.discard(src)
            if not self.missing:
                self.decide("COMMIT")
        elif kind == "NO" and self.state == "WAIT":
            #: in starter-1 | pass  # Abort.
            self.decide("ABORT")  #: from answer-1
        elif kind == "ACK" and self.state in ("COMMIT", "ABORT"):
            #: in starter-1 | pass  # Once every participant has acknowledged the decision, enter END.
            #: from answer-1
            self.missing.discard(src)
            if not self.missing:
                #: in starter-2 | # Neither the log nor the timer knows that the transaction is finished.
                self.disarm("replies")  #: from answer-2
                self.append("end")  #: from answer-2
                self.state = "END"
        #: in starter-2 | # INQUIRY is not handled.
        elif kind == "INQUIRY" and self.state != "WAIT":  #: from answer-2
            self.send(src, "COMMIT" if self.state == "COMMIT" else "ABORT")  #: from answer-2

    #: from starter-2
    def on_timeout(self, timer: str, again: bool) -> None:
        #: in starter-2 | pass  # A missing vote and a missing ACK are not handled.
        #: from answer-2
        if self.state == "WAIT":
            self.decide("ABORT")
        elif self.state in ("COMMIT", "ABORT"):
            self.repeat_decision()

    #: from starter-2
    def awaits(self, timer: str) -> set[str]:
        return self.missing

    #: from answer-1
    def decide(self, outcome: str) -> None:
        #: in starter-2 | # A crash would lose the decision.
        self.force(outcome.lower())  #: from answer-2
        self.begin_round(outcome, outcome)

    #: from answer-1
    def begin_round(self, state: str, message: str) -> None:
        self.state = state
        self.missing = set(self.participants)
        self.send(self.participants, message)
        #: in starter-2 | # Nothing limits this wait.
        self.arm("replies")  #: from answer-2

    #: from answer-2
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
    timers = {"silence": 2}  #: from starter-2

    #: from starter-2
    def on_boot(self, log: list[Body]) -> None:
        #: in starter-2 | pass  # A restart is not handled: the log is ignored.
        #: from answer-2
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
        #: in starter-2 | # Nothing limits this wait.
        self.arm("silence")  #: from answer-2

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
            #: in starter-2 | # A crash would lose the vote.
            self.force("prepare")  #: from answer-2
            self.send(self.coordinator, "YES")
            self.state = "READY"
            #: in starter-2 | # No timer is started for the outcome.
            self.arm("silence")  #: from answer-2
        else:
            self.finish("ABORT")
            self.send(self.coordinator, "NO")

    #: from starter-2
    def on_timeout(self, timer: str, again: bool) -> None:
        #: in starter-2 | pass  # Silence is not handled, before the vote or after it.
        #: from answer-2
        if self.state == "INITIAL":
            self.finish("ABORT")
        elif self.state == "READY":
            self.ask()

    #: from starter-2
    def awaits(self, timer: str) -> set[str]:
        return {self.coordinator}

    #: from answer-2
    def ask(self) -> None:
        self.send(self.coordinator, "INQUIRY")
        self.arm("silence", again=True)

    def finish(self, outcome: str) -> None:
        #: in starter-2 | # Neither the log nor the timer knows the outcome.
        self.disarm("silence")  #: from answer-2
        self.force(outcome.lower())  #: from answer-2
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
        "INQUIRY": "recovery",  #: from starter-2
    },
    #: before starter-2 | records={},
    records={"prepare": "prepare", "commit": "decision", "abort": "decision", "end": "end"},  #: from starter-2
)
