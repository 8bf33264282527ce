"""Three-phase commit whose elected leader never decides. Complete `end_round`."""

from __future__ import annotations

from coordinator import Body, Process, serve

# The outcome that a participant reports in each decided state.
OUTCOMES = {"UNKNOWN": "ABORT", "ABORTED": "ABORT", "COMMITTED": "COMMIT"}


class Coordinator(Process):
    states = {
        "INITIAL": "not involved",
        "WAIT": "undecided",
        "PRECOMMIT": "undecided",
        "COMMIT": "decided commit, keeps",
        "ABORT": "decided abort, keeps",
        "END": "not involved",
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
                self.begin_round("PRECOMMIT", "PRE-COMMIT")
        elif kind == "NO" and self.state == "WAIT":
            self.decide("ABORT")
        elif kind == "ACK" and self.state == "PRECOMMIT":
            self.missing.discard(src)
            if not self.missing:
                self.decide("COMMIT")
        elif kind == "DONE" and self.state in ("COMMIT", "ABORT"):
            self.missing.discard(src)
            if not self.missing:
                self.disarm("replies")
                self.append("end")
                self.state = "END"
        elif kind in ("COMMIT", "ABORT") and self.state in ("WAIT", "PRECOMMIT"):
            self.decide(kind)  # an elected leader has decided
        elif kind == "INQUIRY" and self.state in ("COMMIT", "ABORT"):
            self.send(src, self.state)

    def on_timeout(self, timer: str, again: bool) -> None:
        if self.state == "WAIT":
            self.decide("ABORT")
        elif self.state == "PRECOMMIT":
            self.decide("COMMIT")  # the silent participants have voted YES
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
        "PRECOMMITTED": "in doubt, locks",
        "COLLECTING": "in doubt, locks",  # elected, and waiting for the others' states
        "SETTLING": "in doubt, locks",  # elected, and waiting for their ACKs
        "ASKING": "in doubt, locks",  # restarted, so it stays out of elections
        "COMMITTED": "decided commit",
        "ABORTED": "decided abort",
    }
    timers = {"silence": 2}

    def on_boot(self, log: list[Body]) -> None:
        self.leader = self.coordinator
        self.committable = False  # knows that every vote was YES
        self.missing: set[str] = set()  # as leader: participants that have not replied yet
        last = log[-1]["type"] if log else None
        if last == "commit":
            self.state = "COMMITTED"
        elif last == "abort":
            self.state = "ABORTED"
        elif last in ("prepare", "pre-commit"):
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
            if self.state not in OUTCOMES:
                self.finish(kind)
            if src == self.coordinator:
                self.send(src, "DONE")
        elif kind in ("STATE-REQ", "INQUIRY") and self.state == "INITIAL":
            self.finish("ABORT")
            self.send(src, "ABORT")
        elif kind in ("STATE-REQ", "INQUIRY") and self.state in OUTCOMES:
            self.send(src, OUTCOMES[self.state])
        elif self.state in ("READY", "PRECOMMITTED", "COLLECTING", "SETTLING"):
            self.on_message_in_doubt(src, kind)

    def on_message_in_doubt(self, src: str, kind: str) -> None:
        # The view rule: ignore a leader that has been replaced.
        current = self.rank(src) >= self.rank(self.leader)
        if kind == "PRE-COMMIT" and current:
            self.pre_commit()
            self.follow(src)
            self.send(src, "ACK")
        elif kind == "STATE-REQ" and current:
            self.follow(src)
            self.send(src, "COMMITTABLE" if self.committable else "UNCERTAIN")
        elif kind in ("UNCERTAIN", "COMMITTABLE") and self.state == "COLLECTING":
            if kind == "COMMITTABLE":
                self.pre_commit()
            self.count_reply(src)
        elif kind == "ACK" and self.state == "SETTLING":
            self.count_reply(src)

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
        elif self.state in ("READY", "PRECOMMITTED"):
            self.elect()
        elif self.state in ("COLLECTING", "SETTLING"):
            self.end_round()  # the silent participants have crashed
        elif self.state == "ASKING":
            self.ask()

    def awaits(self, timer: str) -> set[str]:
        if self.state == "ASKING":
            return {self.coordinator, *self.peers()}
        return self.missing if self.leader == self.me else {self.leader}

    def peers(self) -> list[str]:
        return [p for p in self.participants if p != self.me]

    def rank(self, process: str) -> int:
        return [self.coordinator, *self.participants].index(process)

    def elect(self) -> None:
        rank = self.rank(self.leader) + 1
        if rank < self.rank(self.me):
            self.follow(self.participants[rank - 1])
        else:
            self.leader = self.me
            self.begin_round("COLLECTING", "STATE-REQ")

    def follow(self, leader: str) -> None:
        self.leader = leader
        self.missing = set()
        self.state = "PRECOMMITTED" if self.committable else "READY"
        self.arm("silence")

    def begin_round(self, state: str, message: str) -> None:
        self.state = state
        self.missing = set(self.peers())
        self.send(self.missing, message)
        self.arm("silence")

    def count_reply(self, src: str) -> None:
        self.missing.discard(src)
        if not self.missing:
            self.end_round()

    def end_round(self) -> None:
        # Every running participant has replied to this leader.
        # In COLLECTING, begin the SETTLING round if `self.committable`, and abort otherwise.
        # In SETTLING, commit.
        self.ask()  # Replace this line, which only waits for someone else to decide.

    def pre_commit(self) -> None:
        if not self.committable:
            self.force("pre-commit")
            self.committable = True

    def ask(self) -> None:
        self.state = "ASKING"
        self.send([self.coordinator, *self.peers()], "INQUIRY")
        self.arm("silence", again=True)

    def finish(self, outcome: str) -> None:
        self.disarm("silence")
        self.force(outcome.lower())
        self.state = "COMMITTED" if outcome == "COMMIT" else "ABORTED"
        if self.leader == self.me:
            self.send([self.coordinator, *self.peers()], outcome)
        # Clearing the variables leaves the checker fewer states to search.
        self.leader, self.committable, self.missing = self.coordinator, False, set()


serve(
    Coordinator,
    Participant,
    name="Three-phase commit",
    judge="commit",
    messages={
        "VOTE-REQ": "voting",
        "YES": "vote yes",
        "NO": "vote no",
        "PRE-COMMIT": "pre-commit",
        "ACK": "pre-commit",
        "COMMIT": "decision",
        "ABORT": "decision",
        "DONE": "acknowledgement",
        "INQUIRY": "recovery",
        "STATE-REQ": "recovery",
        "UNCERTAIN": "recovery",
        "COMMITTABLE": "recovery",
    },
    records={
        "prepare": "prepare",
        "pre-commit": "pre-commit",
        "commit": "decision",
        "abort": "decision",
        "end": "end",
    },
)
