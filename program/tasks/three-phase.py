#: version starter-3 = three-phase-without-round
#: version answer-3 = three-phase-round
#: version starter-6 = three-phase-without-election
#: version starter-7 = three-phase-without-decision
#: version answer-7 = three-phase-election
#: in starter-3 | """Two-phase commit with the declarations of three-phase commit. Add the PRE-COMMIT round."""
#: in answer-3 | """The three rounds of three-phase commit. Without an election, a crash can still block it."""
#: in starter-6 | """Three-phase commit without its timeout and recovery rules. Write them at the comments."""
#: in starter-7 | """Three-phase commit whose elected leader never decides. Complete `end_round`."""
"""Three-phase commit in which the participants elect a new leader if the coordinator fails."""  #: from answer-7

from __future__ import annotations

from coordinator import Body, Process, serve

#: from starter-6
# The outcome that a participant reports in each decided state.
OUTCOMES = {"UNKNOWN": "ABORT", "ABORTED": "ABORT", "COMMITTED": "COMMIT"}


class Coordinator(Process):
    states = {
        #: before starter-6 | "INITIAL": "not involved, presumes abort",
        "INITIAL": "not involved",  #: from starter-6
        "WAIT": "undecided",
        "PRECOMMIT": "undecided",
        "COMMIT": "decided commit, keeps",
        "ABORT": "decided abort, keeps",
        #: before starter-6 | "END": "not involved, presumes abort",
        "END": "not involved",  #: from starter-6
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
                #: in starter-3 | self.decide("COMMIT")  # No participant has been warned yet.
                self.begin_round("PRECOMMIT", "PRE-COMMIT")  #: from answer-3
        elif kind == "NO" and self.state == "WAIT":
            self.decide("ABORT")
        #: in starter-3 | # ACK is not handled.
        elif kind == "ACK" and self.state == "PRECOMMIT":  #: from answer-3
            self.missing.discard(src)  #: from answer-3
            if not self.missing:  #: from answer-3
                self.decide("COMMIT")  #: from answer-3
        elif kind == "DONE" and self.state in ("COMMIT", "ABORT"):
            self.missing.discard(src)
            if not self.missing:
                self.disarm("replies")
                self.append("end")
                self.state = "END"
        #: in starter-3 | elif kind == "INQUIRY" and self.state != "WAIT":
        #: in starter-3 |     # This also answers ABORT in PRECOMMIT.
        #: in answer-3 | elif kind == "INQUIRY" and self.state not in ("WAIT", "PRECOMMIT"):
        #: before starter-6 |     self.send(src, "COMMIT" if self.state == "COMMIT" else "ABORT")
        #: from starter-6
        elif kind in ("COMMIT", "ABORT") and self.state in ("WAIT", "PRECOMMIT"):
            self.decide(kind)  # an elected leader has decided
        elif kind == "INQUIRY" and self.state in ("COMMIT", "ABORT"):
            self.send(src, self.state)

    def on_timeout(self, timer: str, again: bool) -> None:
        #: in starter-3 | # A timeout in PRECOMMIT is not handled.
        #: in starter-6 | if self.state in ("WAIT", "PRECOMMIT"):
        #: in starter-6 |     pass  # A missing vote and a missing ACK are not handled.
        if self.state == "WAIT":  #: not starter-6
            self.decide("ABORT")  #: not starter-6
        elif self.state == "PRECOMMIT":  #: not starter-3 starter-6
            self.decide("COMMIT")  # the silent participants have voted YES  #: not starter-3 starter-6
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
        "COLLECTING": "in doubt, locks",  # elected, and waiting for the others' states  #: from starter-6
        "SETTLING": "in doubt, locks",  # elected, and waiting for their ACKs  #: from starter-6
        "ASKING": "in doubt, locks",  # restarted, so it stays out of elections  #: from starter-6
        "COMMITTED": "decided commit",
        "ABORTED": "decided abort",
    }
    timers = {"silence": 2}

    def on_boot(self, log: list[Body]) -> None:
        self.leader = self.coordinator  #: from starter-6
        self.committable = False  # knows that every vote was YES  #: from starter-6
        self.missing: set[str] = set()  # as leader: participants that have not replied yet  #: from starter-6
        last = log[-1]["type"] if log else None
        if last == "commit":
            self.state = "COMMITTED"
        elif last == "abort":
            self.state = "ABORTED"
        #: in starter-3 | elif last == "prepare":  # A pre-commit record is not handled.
        #: in starter-3 |     self.state = "READY"
        elif last in ("prepare", "pre-commit"):  #: from answer-3
            #: in answer-3 | self.state = "READY" if last == "prepare" else "PRECOMMITTED"
            #: in starter-6 | pass  # A restart in doubt is not handled.
            self.ask()  #: not starter-6

    def on_start(self) -> None:
        self.state = "INITIAL"
        self.arm("silence")

    def on_message(self, src: str, body: Body) -> None:
        kind = body["type"]
        if kind == "VOTE-REQ" and self.state == "INITIAL":
            self.perform("prepare")
        elif kind == "VOTE-REQ" and self.state in ("UNKNOWN", "ABORTED"):
            self.send(src, "NO")
        #: in starter-3 | # PRE-COMMIT is not handled.
        #: in answer-3 | elif kind == "PRE-COMMIT" and self.state == "READY":
        #: in answer-3 |     self.force("pre-commit")
        #: in answer-3 |     self.state = "PRECOMMITTED"
        #: in answer-3 |     self.send(src, "ACK")
        #: in answer-3 |     self.arm("silence")
        elif kind in ("COMMIT", "ABORT"):
            #: in starter-3 | if self.state in ("INITIAL", "READY"):  # This ignores the state PRECOMMITTED.
            #: in answer-3 | if self.state in ("INITIAL", "READY", "PRECOMMITTED"):
            if self.state not in OUTCOMES:  #: from starter-6
                self.finish(kind)
            #: before starter-6 | self.send(src, "DONE")
            if src == self.coordinator:  #: from starter-6
                self.send(src, "DONE")  #: from starter-6
        #: from starter-6
        elif kind in ("STATE-REQ", "INQUIRY") and self.state == "INITIAL":
            self.finish("ABORT")
            self.send(src, "ABORT")
        elif kind in ("STATE-REQ", "INQUIRY") and self.state in OUTCOMES:
            self.send(src, OUTCOMES[self.state])
        elif self.state in ("READY", "PRECOMMITTED", "COLLECTING", "SETTLING"):
            self.on_message_in_doubt(src, kind)

    #: from starter-6
    def on_message_in_doubt(self, src: str, kind: str) -> None:
        #: in starter-6 | # This trusts every sender as its leader.
        #: in starter-6 | current = True
        # The view rule: ignore a leader that has been replaced.  #: from starter-7
        current = self.rank(src) >= self.rank(self.leader)  #: from starter-7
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
            #: in starter-6 | pass  # A timeout before the vote is not handled.
            self.finish("ABORT")  #: not starter-6
        #: in starter-3 | elif self.state == "READY":  # This ignores the state PRECOMMITTED.
        elif self.state in ("READY", "PRECOMMITTED"):  #: from answer-3
            self.elect()  #: from starter-6
        elif self.state in ("COLLECTING", "SETTLING"):  #: from starter-6
            #: in starter-6 | pass  # A timeout in a leader's round is not handled.
            self.end_round()  # the silent participants have crashed  #: from starter-7
        elif self.state == "ASKING":  #: from starter-6
            self.ask()

    def awaits(self, timer: str) -> set[str]:
        #: before starter-6 | return {self.coordinator}
        #: from starter-6
        if self.state == "ASKING":
            return {self.coordinator, *self.peers()}
        return self.missing if self.leader == self.me else {self.leader}

    #: from starter-6
    def peers(self) -> list[str]:
        return [p for p in self.participants if p != self.me]

    #: from starter-6
    def rank(self, process: str) -> int:
        return [self.coordinator, *self.participants].index(process)

    #: from starter-6
    def elect(self) -> None:
        #: in starter-6 | # The leader has gone silent, and no successor is chosen.
        #: in starter-6 | pass
        #: from starter-7
        rank = self.rank(self.leader) + 1
        if rank < self.rank(self.me):
            self.follow(self.participants[rank - 1])
        else:
            self.leader = self.me
            self.begin_round("COLLECTING", "STATE-REQ")

    #: from starter-6
    def follow(self, leader: str) -> None:
        self.leader = leader
        self.missing = set()
        self.state = "PRECOMMITTED" if self.committable else "READY"
        self.arm("silence")

    #: from starter-6
    def begin_round(self, state: str, message: str) -> None:
        self.state = state
        self.missing = set(self.peers())
        self.send(self.missing, message)
        self.arm("silence")

    #: from starter-6
    def count_reply(self, src: str) -> None:
        self.missing.discard(src)
        if not self.missing:
            self.end_round()

    #: from starter-6
    def end_round(self) -> None:
        #: in starter-7 | # All have replied to this leader, or its timer has fired.
        #: before answer-7 | # Nothing follows the COLLECTING round or the SETTLING round.
        #: in starter-6 | pass
        #: in starter-7 | self.ask()  # Replace this line, which only waits for someone else to decide.
        #: from answer-7
        if self.state == "SETTLING":
            self.finish("COMMIT")
        elif self.committable:
            self.begin_round("SETTLING", "PRE-COMMIT")
        else:
            self.finish("ABORT")  # every survivor is in READY, so nobody has committed

    #: from starter-6
    def pre_commit(self) -> None:
        if not self.committable:
            self.force("pre-commit")
            self.committable = True

    def ask(self) -> None:
        #: before starter-6 | self.send(self.coordinator, "INQUIRY")
        self.state = "ASKING"  #: from starter-6
        self.send([self.coordinator, *self.peers()], "INQUIRY")  #: from starter-6
        self.arm("silence", again=True)

    def finish(self, outcome: str) -> None:
        self.disarm("silence")
        self.force(outcome.lower())
        self.state = "COMMITTED" if outcome == "COMMIT" else "ABORTED"
        #: from starter-6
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
        #: from starter-6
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
