#: version starter-4 = saga-starter
#: version answer-4 = saga-in-order
#: version starter-11 = saga-timeouts-starter
#: version answer-11 = saga-timeouts
#: version starter-13 = saga-log-starter
#: version answer-13 = saga-log
#: version starter-14 = saga-idempotency-starter
#: version answer-14 = saga-idempotency
#: version starter-15 = checkout-starter
#: version answer-15 = checkout
#: before starter-11 | """A saga that runs its steps in order and undoes them after a refusal."""
#: in starter-11 answer-11 | """A saga that also undoes a step whose outcome is unknown."""
#: in starter-13 answer-13 | """A saga whose orchestrator recovers from its log."""
#: in starter-14 answer-14 | """A saga whose services receive repeated and late commands."""
"""A checkout. Inventory (s1) reserves an item, Payment (s2) charges, and Shipping (s3) ships."""  #: from starter-15

from __future__ import annotations

from coordinator import Body, Process, serve

#: from answer-15
INVENTORY = 0  # the step that reserves the item


class Orchestrator(Process):
    #: in starter-14 | """Complete. It retries step 0 and every compensation forever, and any other step once."""
    #: in starter-14 |
    states = {
        "PENDING": "undecided",
        "EXECUTING": "undecided",
        "CONFIRMING": "undecided",  #: from starter-15
        "COMPENSATING": "undecided",
        "COMPLETED": "decided commit",
        "COMPENSATED": "decided abort",
    }
    timers = {"reply": 1}  #: from starter-11

    def on_boot(self, log: list[Body]) -> None:
        self.step = 0  # the step whose reply is awaited
        #: in starter-13 | # TODO: if the log is not empty, continue from its last record.
        #: from answer-13
        if not log:
            return
        last = log[-1]
        if last["type"] == "executing":
            self.command("EXECUTING", last["step"])
        elif last["type"] == "confirming":  #: from answer-15
            self.command("CONFIRMING", INVENTORY)  #: from answer-15
        elif last["type"] == "compensating":
            self.command("COMPENSATING", last["step"])
        else:
            self.state = "COMPLETED" if last["type"] == "completed" else "COMPENSATED"

    def on_start(self) -> None:
        #: in starter-4 | self.state = "EXECUTING"
        #: in starter-4 | self.send(self.services[0], "DO", step=0)
        self.execute(0)  #: from answer-4

    def on_message(self, src: str, body: Body) -> None:
        #: in starter-4 | # TODO: the reply DONE is not handled.
        #: in starter-4 | # TODO: the replies REFUSED and UNDONE are not handled.
        #: in starter-4 | pass
        #: from answer-4
        if body["step"] != self.step:
            return  # a late reply to an earlier command
        kind = body["type"]
        if self.state == "EXECUTING" and kind == "DONE":
            self.execute(self.step + 1)
        elif self.state == "EXECUTING" and kind == "REFUSED":
            self.compensate(self.step - 1)
        elif self.state == "COMPENSATING" and kind == "UNDONE":
            self.compensate(self.step - 1)
        #: from answer-15
        elif self.state == "CONFIRMING" and kind == "CONFIRMED":
            self.force("completed")
            self.finish("COMPLETED")

    #: from starter-11
    def on_timeout(self, timer: str, again: bool) -> None:
        #: in starter-11 | # TODO: give up on a step that gets no reply, and retry a compensation.
        #: in starter-11 | pass
        #: from answer-11
        #: in starter-14 answer-14 | if self.state == "EXECUTING" and again and self.step > 0:
        if self.state == "EXECUTING" and again:  #: not starter-14 answer-14
            self.compensate(self.step)  # the step may have run even though no reply arrived
        else:
            self.resend(self.services[self.step], COMMANDS[self.state], step=self.step)
            self.arm("reply", again=True)

    #: from starter-11
    def awaits(self, timer: str) -> list[str]:
        return [self.services[self.step]]

    #: from answer-4
    def execute(self, step: int) -> None:
        #: in starter-13 | # TODO: log the saga's progress, here and in compensate.
        if step == len(self.services):
            #: before answer-11 | self.state = "COMPLETED"
            #: in starter-15 | # TODO: confirm the reservation before completing.
            #: from answer-13, before answer-15 | self.force("completed")
            #: from answer-11, before answer-15 | self.finish("COMPLETED")
            self.force("confirming")  # the point of no return  #: from answer-15
            self.command("CONFIRMING", INVENTORY)  #: from answer-15
        else:
            self.force("executing", step=step)  #: from answer-13
            self.command("EXECUTING", step)

    #: from answer-4
    def compensate(self, step: int) -> None:
        """Undoes `step`, or ends the saga if no step is left."""
        if step < 0:
            #: before answer-11 | self.state = "COMPENSATED"
            self.force("compensated")  #: from answer-13
            self.finish("COMPENSATED")  #: from answer-11
        else:
            self.force("compensating", step=step)  #: from answer-13
            self.command("COMPENSATING", step)

    #: from answer-4
    def command(self, state: str, step: int) -> None:
        self.state = state
        self.step = step
        self.send(self.services[step], COMMANDS[state], step=step)
        #: in starter-11 | # TODO: arm the timer, and disarm it when the saga ends.
        self.arm("reply")  #: from answer-11

    #: from answer-11
    def finish(self, state: str) -> None:
        self.state = state
        self.disarm("reply")


class Service(Process):
    #: in starter-4 starter-11 starter-13 | """Complete. It runs one step, and handles repeated and late commands."""
    #: in starter-4 starter-11 starter-13 |
    states = {
        "IDLE": "not involved",
        "WORKING": "not involved",
        "RESERVED": "not involved",  #: from starter-15
        "RELEASED": "not involved",  #: from starter-15
        "DONE": "not involved",
        "REFUSED": "not involved",
        "UNDOING": "not involved",
        "UNDONE": "not involved",
        "CANCELLED": "not involved",  # UNDO arrived before the step ran
    }

    def on_boot(self, log: list[Body]) -> None:
        #: in starter-14 | # TODO: restore the state from the log.
        #: in starter-14 | pass
        if log:  #: not starter-14
            self.state = STATE_AFTER[log[-1]["type"]]  #: not starter-14

    def on_message(self, src: str, body: Body) -> None:
        #: in starter-14 | # TODO: answer a repeated command without repeating its work.
        #: in starter-14 | # TODO: handle an UNDO for a step that has not run, and a DO that arrives after it.
        #: in starter-14 | self.perform("step" if body["type"] == "DO" else "compensate", body["step"])
        #: not starter-14
        # A busy service ignores commands. The orchestrator will retry.
        if body["type"] == "DO":
            self.do(body["step"])
        elif body["type"] == "UNDO":
            self.undo(body["step"])
        #: in starter-15 | # TODO: handle CONFIRM.
        elif body["type"] == "CONFIRM":  #: from answer-15
            self.confirm(body["step"])  #: from answer-15

    #: not starter-14
    def do(self, step: int) -> None:
        if self.state == "IDLE":
            self.state = "WORKING"
            self.perform("step", step)
        #: before answer-15 | elif self.state == "DONE":
        elif self.state in ("RESERVED", "DONE"):  #: from answer-15
            self.resend(self.orchestrator, "DONE", step=step)
        #: before answer-15 | elif self.state in ("REFUSED", "UNDONE", "CANCELLED"):
        elif self.state in ("REFUSED", "RELEASED", "UNDONE", "CANCELLED"):  #: from answer-15
            self.resend(self.orchestrator, "REFUSED", step=step)

    #: not starter-14
    def undo(self, step: int) -> None:
        #: in starter-15 | # TODO: release a reservation.
        if self.state == "DONE":
            self.state = "UNDOING"
            self.perform("compensate", step)
        elif self.state == "RESERVED":  #: from answer-15
            self.save_and_reply("released", "UNDONE", step)  #: from answer-15
        elif self.state == "IDLE":
            self.save_and_reply("tombstone", "UNDONE", step)  # stops a late DO
        #: before answer-15 | elif self.state in ("REFUSED", "UNDONE", "CANCELLED"):
        elif self.state in ("REFUSED", "RELEASED", "UNDONE", "CANCELLED"):  #: from answer-15
            self.resend(self.orchestrator, "UNDONE", step=step)

    #: from answer-15
    def confirm(self, step: int) -> None:
        if self.state == "RESERVED":
            self.save_and_reply("did", "CONFIRMED", step)
        elif self.state == "DONE":
            self.resend(self.orchestrator, "CONFIRMED", step=step)

    def on_finished(self, work: str, outcome: str, step: int | None) -> None:
        #: in starter-14 | # TODO: handle the outcome "failed", track the state, and let no crash lose a refusal.
        #: in starter-14 | if work == "compensate":
        #: in starter-14 |     self.force("undid", step=step)
        #: in starter-14 |     self.send(self.orchestrator, "UNDONE", step=step)
        #: in starter-14 | elif outcome == "refused":
        #: in starter-14 |     self.send(self.orchestrator, "REFUSED", step=step)
        #: in starter-14 | else:
        #: in starter-14 |     self.force("did", step=step)
        #: in starter-14 |     self.send(self.orchestrator, "DONE", step=step)
        #: not starter-14
        if outcome == "failed":
            self.state = "IDLE" if work == "step" else "DONE"
        elif work == "compensate":
            self.save_and_reply("undid", "UNDONE", step)
        elif outcome == "refused":
            self.save_and_reply("refused", "REFUSED", step)
        elif step == INVENTORY:  #: from answer-15
            self.save_and_reply("reserved", "DONE", step)  #: from answer-15
        else:
            #: in starter-15 | # TODO: Inventory (step 0) must only reserve the item.
            self.save_and_reply("did", "DONE", step)

    #: not starter-14
    def save_and_reply(self, record: str, reply: str, step: int | None) -> None:
        self.force(record, step=step)
        self.state = STATE_AFTER[record]
        self.send(self.orchestrator, reply, step=step)


#: from answer-4, before answer-15 | COMMANDS = {"EXECUTING": "DO", "COMPENSATING": "UNDO"}
COMMANDS = {"EXECUTING": "DO", "CONFIRMING": "CONFIRM", "COMPENSATING": "UNDO"}  #: from answer-15
#: not starter-14
#: before answer-15 | STATE_AFTER = {"did": "DONE", "refused": "REFUSED", "undid": "UNDONE", "tombstone": "CANCELLED"}
#: from answer-15
STATE_AFTER = {
    "reserved": "RESERVED",
    "released": "RELEASED",
    "did": "DONE",
    "refused": "REFUSED",
    "undid": "UNDONE",
    "tombstone": "CANCELLED",
}

serve(
    Orchestrator,
    Service,
    #: before starter-15 | name="Orchestrated saga",
    name="Checkout",  #: from starter-15
    judge="saga",
    messages={
        "DO": "forward",
        "DONE": "forward",
        "REFUSED": "forward",
        "CONFIRM": "forward",  #: from starter-15
        "CONFIRMED": "forward",  #: from starter-15
        "UNDO": "compensation",
        "UNDONE": "compensation",
    },
    records={
        "executing": "progress",  #: from starter-13
        "confirming": "progress",  #: from starter-15
        "compensating": "progress",  #: from starter-13
        "completed": "progress",  #: from starter-13
        "compensated": "progress",  #: from starter-13
        "reserved": "reserves",  #: from starter-15
        "released": "releases",  #: from starter-15
        "did": "applies",
        "refused": "refuses",
        "undid": "compensates",
        "tombstone": "settles",
    },
)
