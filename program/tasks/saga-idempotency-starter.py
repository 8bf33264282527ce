"""A saga whose services receive repeated and late commands."""

from __future__ import annotations

from coordinator import Body, Process, serve


class Orchestrator(Process):
    """Complete. It retries step 0 and every compensation forever, and any other step once."""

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
        if self.state == "EXECUTING" and again and self.step > 0:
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
        # TODO: restore the state from the log.
        pass

    def on_message(self, src: str, body: Body) -> None:
        # TODO: answer a repeated command without repeating its work.
        # TODO: handle an UNDO for a step that has not run, and a DO that arrives after it.
        self.perform("step" if body["type"] == "DO" else "compensate", body["step"])

    def on_finished(self, work: str, outcome: str, step: int | None) -> None:
        # TODO: handle the outcome "failed", and keep track of the state.
        if work == "compensate":
            self.force("undid", step=step)
            self.send(self.orchestrator, "UNDONE", step=step)
        elif outcome == "refused":
            self.send(self.orchestrator, "REFUSED", step=step)
        else:
            self.force("did", step=step)
            self.send(self.orchestrator, "DONE", step=step)


COMMANDS = {"EXECUTING": "DO", "COMPENSATING": "UNDO"}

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
