"""A saga whose orchestrator recovers from its log."""

from __future__ import annotations

from coordinator import Body, Process, serve


class Orchestrator(Process):
    states = {
        "PENDING": "undecided",
        "EXECUTING": "undecided",
        "COMPENSATING": "undecided",
        "COMPLETED": "decided commit",
        "COMPENSATED": "decided abort",
    }
    timers = {"reply": 1}

    def on_boot(self, log: list[Body]) -> None:
        self.step = 0  # the step whose reply is awaited
        if not log:
            return
        last = log[-1]
        if last["type"] == "executing":
            self.command("EXECUTING", last["step"])
        elif last["type"] == "compensating":
            self.command("COMPENSATING", last["step"])
        else:
            self.state = "COMPLETED" if last["type"] == "completed" else "COMPENSATED"

    def on_start(self) -> None:
        self.execute(0)

    def on_message(self, src: str, body: Body) -> None:
        if body["step"] != self.step:
            return  # a late reply to an earlier command
        kind = body["type"]
        if self.state == "EXECUTING" and kind == "DONE":
            self.execute(self.step + 1)
        elif self.state == "EXECUTING" and kind == "REFUSED":
            self.compensate(self.step - 1)
        elif self.state == "COMPENSATING" and kind == "UNDONE":
            self.compensate(self.step - 1)

    def on_timeout(self, timer: str, again: bool) -> None:
        if self.state == "EXECUTING" and again:
            self.compensate(self.step)  # the step may have run even though no reply arrived
        else:
            self.resend(self.services[self.step], COMMANDS[self.state], step=self.step)
            self.arm("reply", again=True)

    def awaits(self, timer: str) -> list[str]:
        return [self.services[self.step]]

    def execute(self, step: int) -> None:
        if step == len(self.services):
            self.force("completed")
            self.finish("COMPLETED")
        else:
            self.force("executing", step=step)
            self.command("EXECUTING", step)

    def compensate(self, step: int) -> None:
        """Undoes `step`, or ends the saga if no step is left."""
        if step < 0:
            self.force("compensated")
            self.finish("COMPENSATED")
        else:
            self.force("compensating", step=step)
            self.command("COMPENSATING", step)

    def command(self, state: str, step: int) -> None:
        self.state = state
        self.step = step
        self.send(self.services[step], COMMANDS[state], step=step)
        self.arm("reply")

    def finish(self, state: str) -> None:
        self.state = state
        self.disarm("reply")


class Service(Process):
    states = {
        "IDLE": "not involved",
        "WORKING": "not involved",
        "DONE": "not involved",
        "REFUSED": "not involved",
        "UNDOING": "not involved",
        "UNDONE": "not involved",
        "CANCELLED": "not involved",  # UNDO arrived before the step ran
    }

    def on_boot(self, log: list[Body]) -> None:
        if log:
            self.state = STATE_AFTER[log[-1]["type"]]

    def on_message(self, src: str, body: Body) -> None:
        # A busy service ignores commands. The orchestrator will retry.
        if body["type"] == "DO":
            self.do(body["step"])
        elif body["type"] == "UNDO":
            self.undo(body["step"])

    def do(self, step: int) -> None:
        if self.state == "IDLE":
            self.state = "WORKING"
            self.perform("step", step)
        elif self.state == "DONE":
            self.resend(self.orchestrator, "DONE", step=step)
        elif self.state in ("REFUSED", "UNDONE", "CANCELLED"):
            self.resend(self.orchestrator, "REFUSED", step=step)

    def undo(self, step: int) -> None:
        if self.state == "DONE":
            self.state = "UNDOING"
            self.perform("compensate", step)
        elif self.state == "IDLE":
            self.save_and_reply("tombstone", "UNDONE", step)  # stops a late DO
        elif self.state in ("REFUSED", "UNDONE", "CANCELLED"):
            self.resend(self.orchestrator, "UNDONE", step=step)

    def on_finished(self, work: str, outcome: str, step: int | None) -> None:
        if outcome == "failed":
            self.state = "IDLE" if work == "step" else "DONE"
        elif work == "compensate":
            self.save_and_reply("undid", "UNDONE", step)
        elif outcome == "refused":
            self.save_and_reply("refused", "REFUSED", step)
        else:
            self.save_and_reply("did", "DONE", step)

    def save_and_reply(self, record: str, reply: str, step: int | None) -> None:
        self.force(record, step=step)
        self.state = STATE_AFTER[record]
        self.send(self.orchestrator, reply, step=step)


COMMANDS = {"EXECUTING": "DO", "COMPENSATING": "UNDO"}
STATE_AFTER = {"did": "DONE", "refused": "REFUSED", "undid": "UNDONE", "tombstone": "CANCELLED"}

serve(
    Orchestrator,
    Service,
    name="Orchestrated saga",
    judge="saga",
    messages={
        "DO": "forward",
        "DONE": "forward",
        "REFUSED": "forward",
        "UNDO": "compensation",
        "UNDONE": "compensation",
    },
    records={
        "executing": "progress",
        "compensating": "progress",
        "completed": "progress",
        "compensated": "progress",
        "did": "applies",
        "refused": "refuses",
        "undid": "compensates",
        "tombstone": "settles",
    },
)
