"""Two-phase commit, presumed nothing.

The coordinator logs its decision and resends it until every participant has acknowledged it.
"""

from __future__ import annotations

from collections.abc import Iterable

from coordinator import Body, Process, serve


class Coordinator(Process):
    states = {
        "INITIAL": "not involved, presumes abort",
        "WAIT": "undecided",
        "COMMIT": "decided commit, keeps",
        "ABORT": "decided abort, keeps",
        "END": "not involved, presumes abort",
    }
    timers = {"votes": 1, "acknowledgements": 1}

    def on_boot(self, log: list[Body]) -> None:
        self.yes: set[str] = set()
        self.no: set[str] = set()
        self.silent: set[str] = set()  # participants that have not acknowledged the decision

        # After a crash, resume from the last log record.
        logged = {record["type"] for record in log}
        if "end" in logged:
            self.state = "END"
        elif logged:
            self.state = "COMMIT" if "commit" in logged else "ABORT"
            self.silent = set(self.participants)
            self.resend(self.silent, self.state)
            self.arm("acknowledgements")

    def on_start(self) -> None:
        self.state = "WAIT"
        self.send(self.participants, "VOTE-REQ")
        self.arm("votes")

    def on_message(self, src: str, body: Body) -> None:
        kind = body["type"]
        if kind in ("YES", "NO") and self.state == "WAIT":
            (self.yes if kind == "YES" else self.no).add(src)
            if self.yes | self.no == set(self.participants):
                self.decide()
        elif kind == "ACK" and self.state in ("COMMIT", "ABORT"):
            self.silent.discard(src)
            if not self.silent:
                self.end()
        elif kind == "INQUIRY" and self.state != "WAIT":
            self.send(src, "COMMIT" if self.state == "COMMIT" else "ABORT")

    def on_timeout(self, timer: str, again: bool) -> None:
        if timer == "votes" and self.state == "WAIT":
            self.decide()
        elif timer == "acknowledgements" and self.state in ("COMMIT", "ABORT"):
            self.resend(self.silent, self.state)
            self.arm("acknowledgements", again=True)

    def awaits(self, timer: str) -> Iterable[str]:
        if timer == "votes":
            return set(self.participants) - self.yes - self.no
        return self.silent

    def decide(self) -> None:
        self.disarm("votes")
        self.silent = set(self.participants) - self.no  # NO voters have already aborted
        if self.yes == set(self.participants):
            self.force("commit")
            self.state = "COMMIT"
        else:
            self.force("abort")
            self.state = "ABORT"
        self.send(self.silent, self.state)
        if self.silent:
            self.arm("acknowledgements")
        else:
            self.end()

    def end(self) -> None:
        self.disarm("acknowledgements")
        self.append("end")
        self.state = "END"


class Participant(Process):
    states = {
        "UNKNOWN": "decided abort",  # has not voted YES, so its work is rolled back
        "INITIAL": "undecided, locks",
        "PREPARING": "undecided, locks",
        "READY": "in doubt, locks",
        "COMMITTED": "decided commit",
        "ABORTED": "decided abort",
    }
    timers = {"request": 1, "decision": 1}

    def on_boot(self, log: list[Body]) -> None:
        logged = {record["type"] for record in log}
        if "commit" in logged:
            self.state = "COMMITTED"
        elif "abort" in logged:
            self.state = "ABORTED"
        elif "prepare" in logged:
            self.state = "READY"
            self.inquire(again=False)

    def on_start(self) -> None:
        self.state = "INITIAL"
        self.arm("request")

    def on_message(self, src: str, body: Body) -> None:
        if body["type"] == "VOTE-REQ":
            self.on_vote_request()
        elif body["type"] == "COMMIT":
            self.on_commit()
        elif body["type"] == "ABORT":
            self.on_abort()

    def on_vote_request(self) -> None:
        if self.state == "INITIAL":
            self.disarm("request")
            self.state = "PREPARING"
            self.perform("prepare")
        elif self.state == "UNKNOWN":
            self.send(self.coordinator, "NO")
        elif self.state in ("READY", "ABORTED"):  # the first vote may have been lost
            self.resend(self.coordinator, "YES" if self.state == "READY" else "NO")

    def on_finished(self, work: str, outcome: str, step: int | None) -> None:
        if self.state != "PREPARING":
            return
        if outcome == "yes":
            self.force("prepare")
            self.send(self.coordinator, "YES")
            self.state = "READY"
            self.arm("decision")
        else:
            self.abort()
            self.send(self.coordinator, "NO")

    def on_commit(self) -> None:
        if self.state == "READY":
            self.disarm("decision")
            self.force("commit")
            self.state = "COMMITTED"
            self.send(self.coordinator, "ACK")
        elif self.state == "COMMITTED":
            self.resend(self.coordinator, "ACK")

    def on_abort(self) -> None:
        if self.state in ("INITIAL", "PREPARING", "READY"):
            self.abort()
            self.send(self.coordinator, "ACK")
        elif self.state == "UNKNOWN":
            self.send(self.coordinator, "ACK")
        elif self.state == "ABORTED":
            self.resend(self.coordinator, "ACK")

    def on_timeout(self, timer: str, again: bool) -> None:
        if timer == "request" and self.state == "INITIAL":
            self.abort()
        elif timer == "decision" and self.state == "READY":
            self.inquire(again)

    def awaits(self, timer: str) -> Iterable[str]:
        return [self.coordinator]

    def abort(self) -> None:
        self.disarm("request")
        self.disarm("decision")
        self.force("abort")
        self.state = "ABORTED"

    def inquire(self, again: bool) -> None:
        if again:
            self.resend(self.coordinator, "INQUIRY")
        else:
            self.send(self.coordinator, "INQUIRY")
        self.arm("decision", again=True)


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
