#: version starter-10 = paxos-commit-starter
#: version answer-10 = paxos-commit
"""Paxos Commit with three acceptors. Each ballot covers the votes of all participants at once."""

from __future__ import annotations

from typing import TypedDict

from coordinator import Body, Process, serve

MAJORITY = 2


class Accepted(TypedDict):
    ballot: int
    vote: str  # "prepared" or "aborted"


def choose_vote(reports: list[Accepted | None]) -> str:
    """Returns the vote to propose for a participant, given what each of a majority has accepted."""
    #: in starter-10 | # TODO: a vote that one of these acceptors reports may already be chosen.
    #: in starter-10 | return "aborted"
    #: in answer-10
    found = [report for report in reports if report]
    if not found:
        return "aborted"
    return max(found, key=lambda report: report["ballot"])["vote"]


class Acceptor(Process):
    states = {"ACCEPTING": "not involved"}

    def on_boot(self, log: list[Body]) -> None:
        self.promised = 0  # lower ballots are ignored
        self.accepted: dict[str, Accepted] = {}  # by participant
        #: in starter-10 | # TODO: restore both from the log.
        for record in log:  #: in answer-10
            self.remember(record["ballot"], record.get("votes", {}))  #: in answer-10

    def on_message(self, src: str, body: Body) -> None:
        #: in starter-10 | # TODO: answer 1a with 1b.
        #: in starter-10 | # TODO: answer VOTE and 2a with 2b. The reply to VOTE goes to self.coordinator.
        #: in starter-10 | pass
        #: in answer-10
        kind, ballot = body["type"], body["ballot"]
        if kind == "1a" and ballot > self.promised:
            self.remember(ballot, {})
            self.force("promise", ballot=ballot)
            self.send(src, "1b", ballot=ballot, accepted=self.accepted)
        elif kind in ("VOTE", "2a") and ballot >= self.promised:
            votes = body["votes"]
            leader = self.coordinator if kind == "VOTE" else src
            self.remember(ballot, votes)
            self.force("accept", ballot=ballot, votes=votes)
            self.send(leader, "2b", ballot=ballot, votes=votes)

    #: in answer-10
    def remember(self, ballot: int, votes: dict[str, str]) -> None:
        self.promised = ballot
        for participant, vote in votes.items():
            self.accepted[participant] = {"ballot": ballot, "vote": vote}


#: in starter-10 | # The rest of this file is complete.
#: in starter-10 |
#: in starter-10 |
class Leader(Process):
    """Leads one ballot after a timeout. The coordinator owns ballot 1, p1 ballot 2, and so on."""

    timers = {"outcome": 1}

    def on_boot(self, log: list[Body]) -> None:
        self.begin(None)

    def begin(self, ballot: int | None) -> None:
        self.ballot = ballot
        self.promises: dict[str, dict[str, Accepted]] = {}  # the 1b replies, by acceptor
        self.stored: dict[str, set[str]] = {}  # the acceptors that sent 2b, by participant

    @property
    def leaders(self) -> list[str]:
        return [self.coordinator, *self.participants]

    @property
    def peers(self) -> list[str]:
        return [leader for leader in self.leaders if leader != self.me]

    @property
    def decided(self) -> bool:
        return self.state in ("COMMIT", "ABORT")

    def on_timeout(self, timer: str, again: bool) -> None:
        self.begin(self.leaders.index(self.me) + 1)
        self.state = "READING"
        self.send(self.acceptors, "1a", ballot=self.ballot)

    def on_message(self, src: str, body: Body) -> None:
        kind = body["type"]
        if self.decided:
            if kind == "INQUIRY":
                self.send(src, self.state)
        elif kind in ("COMMIT", "ABORT"):
            self.decide(kind)
        elif kind == "NO":
            self.announce("ABORT")
        elif kind == "1b" and body["ballot"] == self.ballot and self.state == "READING":
            self.promises[src] = body["accepted"]
            if len(self.promises) == MAJORITY:
                self.propose()
        elif kind == "2b" and body["ballot"] == self.ballot:
            for participant in body["votes"]:
                self.stored.setdefault(participant, set()).add(src)
            if all(len(self.stored.get(p, ())) >= MAJORITY for p in self.participants):
                # Ballot 0 holds only "prepared", and a later ballot's 2b holds every vote.
                self.announce("ABORT" if "aborted" in body["votes"].values() else "COMMIT")

    def propose(self) -> None:
        replies = self.promises.values()
        votes = {p: choose_vote([reply.get(p) for reply in replies]) for p in self.participants}
        self.send(sorted(self.promises), "2a", ballot=self.ballot, votes=votes)
        self.promises = {}
        self.state = "WRITING"

    def announce(self, outcome: str) -> None:
        self.decide(outcome)
        self.send(self.peers, outcome)

    def decide(self, outcome: str) -> None:
        self.begin(None)
        self.state = outcome
        self.disarm("outcome")


class Coordinator(Leader):
    """Requests the votes. It needs no log, because it never leads after a restart."""

    states = {
        "IDLE": "not involved",
        "WAIT": "undecided",
        "READING": "undecided",
        "WRITING": "undecided",
        "COMMIT": "decided commit",
        "ABORT": "decided abort",
    }

    def on_start(self) -> None:
        self.begin(0)
        self.state = "WAIT"
        self.send(self.participants, "PREPARE")
        self.arm("outcome")

    def awaits(self, timer: str) -> list[str]:
        return self.acceptors


class Participant(Leader):
    states = {
        "IDLE": "not involved",
        "WORKING": "undecided, locks",
        "READY": "in doubt, locks",
        "READING": "in doubt, locks",
        "WRITING": "in doubt, locks",
        "COMMIT": "decided commit",
        "ABORT": "decided abort",
    }

    def on_boot(self, log: list[Body]) -> None:
        super().on_boot(log)
        if log and log[-1]["type"] == "decision":
            self.state = log[-1]["outcome"]
        elif log:
            self.state = "READY"
            self.send(self.peers, "INQUIRY")
            if log[-1]["type"] != "lead":  # a ballot must never be used twice
                self.arm("outcome")

    def on_message(self, src: str, body: Body) -> None:
        if body["type"] == "PREPARE" and self.state == "IDLE":
            self.state = "WORKING"
            self.perform("prepare")
        else:
            super().on_message(src, body)

    def on_finished(self, work: str, outcome: str, step: int | None) -> None:
        if self.decided:
            return
        if outcome == "yes":
            self.force("prepare")
            self.state = "READY"
            self.send(self.acceptors[:MAJORITY], "VOTE", ballot=0, votes={self.me: "prepared"})
            self.arm("outcome")
        else:
            self.decide("ABORT")
            self.send(self.coordinator, "NO")

    def on_timeout(self, timer: str, again: bool) -> None:
        self.force("lead")
        super().on_timeout(timer, again)

    def awaits(self, timer: str) -> list[str]:
        return [self.coordinator]

    def decide(self, outcome: str) -> None:
        self.force("decision", outcome=outcome)
        super().decide(outcome)


serve(
    Coordinator,
    Participant,
    Acceptor,
    name="Paxos Commit",
    judge="commit",
    messages={
        "PREPARE": "voting",
        "VOTE": "vote yes",
        "NO": "vote no",
        "1a": "recovery",
        "1b": "recovery",
        "2a": "recovery",
        "2b": "voting",
        "COMMIT": "decision",
        "ABORT": "decision",
        "INQUIRY": "recovery",
    },
    records={
        "promise": "promise",
        "accept": "accept",
        "prepare": "prepare",
        "lead": "progress",
        "decision": "decision",
    },
)
