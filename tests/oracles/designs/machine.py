"""The states of a design, and the moves between them."""
from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from compiler import RUNNING, Design, Op
from values import DesignError, Message, Value, Values, need, ordered, show

COPIES = 2  # Of one event being handled, and of one late call.


class Frame(NamedTuple):
    message: Message
    pc: int
    env: frozenset[tuple[str, Value]]


class Task(NamedTuple):
    """A job, an event or a late (abandoned) call, followed by the calls that it is waiting for."""
    kind: str
    frames: tuple[Frame, ...]


class State(NamedTuple):
    saved: Values
    tasks: tuple[Task, ...]
    waiting: tuple[Message, ...]  # The broker's events.
    spent: frozenset[Message]  # The `once` jobs that have started.


class Step(NamedTuple):
    """One outcome of a move. Its story is only put into words if it is printed."""
    state: State
    faults: int = 0
    story: tuple[tuple[Task, int, str | Callable[[], str]], ...] = ()

    def tell(self, task: Task, line: int, text: str | Callable[[], str], faults: int = 0) -> Step:
        return Step(self.state, self.faults + faults, self.story + ((task, line, text),))

    def change(self, **parts: Any) -> Step:
        return Step(self.state._replace(**parts), self.faults, self.story)


class Machine:
    def __init__(self, design: Design) -> None:
        self.design, self.code, self.handlers = design, design.code, design.handlers
        self.elses = {op.jumps[0] for op in design.code if op.kind == "call"}
        self.ran: set[int] = set()
        self.ranks: dict[Task | Message, int] = {}  # Any fixed order makes equal states look equal.

    def rank(self, item: Task | Message) -> int:
        return self.ranks.setdefault(item, len(self.ranks))

    def role(self, message: Message) -> str:
        return self.handlers[message[0]].role

    def assumes(self, message: Message, phrase: str) -> bool:
        return phrase in self.design.assumes[self.role(message)]

    def title(self, message: Message) -> str:
        handler, args = self.handlers[message[0]], ", ".join(map(show, message[1]))
        return f"{handler.role} {handler.name}" + (f"({args})" if args else "")

    def frame(self, message: Message) -> Frame:
        handler = self.handlers[message[0]]
        return Frame(message, handler.entry, frozenset(zip(handler.params, message[1])))

    def has_memory(self, message: Message) -> bool:
        return self.role(message) in self.design.memory

    def key(self, message: Message) -> tuple[str, str]:
        return self.role(message), self.handlers[message[0]].name

    def late_copies(self, request: Message) -> int:
        """Returns the most copies of a call that can be late. A second matters only if its handler has an effect."""
        entry = self.handlers[request[0]].entry
        end = min((it.entry for it in self.handlers if it.entry > entry), default=len(self.code))
        has_effect = any(op.kind in ("store", "publish", "call") for op in self.code[entry:end])
        return COPIES if has_effect or self.key(request) in self.design.watched else 1

    def has_begun(self, frame: Frame) -> bool:
        return frame.pc != self.handlers[frame.message[0]].entry

    def arrives_separately(self, request: Message) -> bool:
        return self.has_memory(request) or self.key(request) in self.design.watched

    def needs_turn(self, message: Message, op: Op) -> bool:
        if op.kind in ("return", "fail"):
            replies = self.handlers[message[0]].kind == "on"
            return replies and self.has_memory(message) or self.key(message) in self.design.watched
        return op.kind in ("begin", "publish", "either") or op.kind == "call" and self.has_memory(message)

    def moves(self, state: State) -> Iterator[tuple[bool, list[Step]]]:
        """Yields whether each possible move is owed (it is neither a `may` nor a crash), and its outcomes."""
        for n, task in enumerate(state.tasks):
            top, others = task.frames[-1], state.tasks[:n] + state.tasks[n + 1:]
            is_arrival = not self.has_begun(top) and self.arrives_separately(top.message)
            start = Step(state).change(tasks=others)
            crashes = self.crash_before_else(start, task) if top.pc in self.elses else ()
            yield True, [*self.run(start, task, not is_arrival), *crashes]
        events = [task.frames[0].message for task in state.tasks if task.kind == "event"]
        jobs = [task.frames[0].message for task in state.tasks if task.kind == "job"]
        busy = {self.role(it) for it in events + jobs if self.assumes(it, "one worker")}
        for n, event in enumerate(state.waiting):
            ahead = events + list(state.waiting[:n])
            if self.role(event) in busy or events.count(event) >= COPIES:
                continue
            if self.assumes(event, "in order") and self.role(event) in map(self.role, ahead):
                continue
            task, line = Task("event", (self.frame(event),)), self.handlers[event[0]].line
            starts = [Step(state).change(waiting=state.waiting[:n] + state.waiting[n + 1:])]
            if not self.assumes(event, "no duplicates"):
                starts.append(Step(state).tell(task, line, "FAULT: arrives, and will arrive again", 1))
            yield True, [step for start in starts for step in self.run(start, task, True)]
        running = {self.key(it.message) for task in state.tasks for it in task.frames if self.has_begun(it)}
        for n, job in enumerate(self.handlers):
            if job.kind == "on" or job.role in busy:
                continue
            choices: list[Values] = [()]
            for members in job.ranges:
                choices = [args + (value,) for args in choices
                           for value in ordered(members(state.saved, dict(zip(job.params, args))))]
            for args in choices:
                env = {RUNNING: running, **dict(zip(job.params, args))}
                if (n, args) not in (*jobs, *state.spent) and job.guard(state.saved, env):
                    start = Step(state).change(spent=state.spent | {(n, args)}) if "once" in job.kind else Step(state)
                    yield "may" not in job.kind, list(self.run(start, Task("job", (self.frame((n, args)),)), True))
        for role in self.design.memory:
            if "no crashes" not in self.design.assumes[role]:
                yield False, list(self.restart(state, role))

    def restart(self, state: State, role: str) -> Iterator[Step]:
        """Crashes a role that has memory, unless a bound or an assumption withholds the crash."""
        slots = self.design.memory[role]
        saved = tuple(self.design.initial[n] if n in slots else value for n, value in enumerate(state.saved))
        step = Step(state).change(saved=saved, tasks=()).tell(Task(role, ()), 0, "FAULT: crashes, losing its memory", 1)
        late = [task.frames[0].message for task in state.tasks if task.kind == "late"]
        for task in state.tasks:
            pieces: list[list[Frame]] = [[]]
            for frame in task.frames:
                if self.role(frame.message) == role and self.has_begun(frame):
                    pieces[-1][-1:] = [self.answered(it, self.code[it.pc].jumps[0], None) for it in pieces[-1][-1:]]
                    pieces.append([])
                else:
                    pieces[-1].append(frame)
            if pieces[0]:
                step = self.park(step, Task(task.kind, tuple(pieces[0])))
            elif task.kind == "event":
                step = self.enqueue(step, task.frames[0].message, True)
            for piece in filter(None, pieces[1:]):
                is_full = late.count(piece[0].message) >= self.late_copies(piece[0].message)
                if is_full or "no late calls" in self.design.assumes[role]:
                    return
                step = self.park(step, Task("late", tuple(piece)))
        yield step

    def run(self, step: Step, task: Task, has_turn: bool, saved: Values | None = None) -> Iterator[Step]:
        """Runs one transaction or publish if the task has the turn, and then up to its next one."""
        message, pc, env = task.frames[-1].message, task.frames[-1].pc, dict(task.frames[-1].env)
        saved = step.state.saved if saved is None else saved

        def at(pc: int) -> Task:
            return Task(task.kind, task.frames[:-1] + (Frame(message, pc, frozenset(env.items())),))

        while True:
            op = self.code[pc]
            if not has_turn and self.needs_turn(message, op):
                yield self.park(step, at(pc))
                return
            pc += 1
            if op.kind == "block":
                self.ran.add(op.target)
            elif op.kind == "let":
                env[op.name] = op.expr(saved, env)
            elif op.kind == "store":
                value = need(op.line, op.expr(saved, env), type(saved[op.target]))
                saved = saved[:op.target] + (value,) + saved[op.target + 1:]
            elif op.kind == "jump" or op.kind == "if" and not op.expr(saved, env):
                pc = op.jumps[0]
            elif op.kind in ("commit", "publish"):
                step = self.commit(step, task, op, saved) if op.kind == "commit" else self.publish(step, task, op, env)
                has_turn = False
                yield from self.crash(step, task, op.line)
            elif op.kind in ("either", "call", "return", "fail"):
                break
        if op.kind == "either":
            for branch in op.jumps:
                yield from self.run(step, at(branch), True, saved)
        elif op.kind == "call":
            request = (op.target, op.expr(saved, env))
            yield from self.call(step, at(pc - 1), op, request)
        elif op.kind == "return":
            yield from self.reply(step, task, op.line, op.expr(saved, env))
        else:
            kept = self.design.memory.get(self.role(message), ())  # The other values are rolled back.
            saved = tuple(saved[n] if n in kept else old for n, old in enumerate(step.state.saved))
            yield from self.abort(step.change(saved=saved).tell(task, op.line, op.name), task)

    def park(self, step: Step, task: Task) -> Step:
        return step.change(tasks=tuple(sorted(step.state.tasks + (task,), key=self.rank)))

    def commit(self, step: Step, task: Task, op: Op, new: Values) -> Step:
        def text() -> str:
            old, names = step.state.saved, [name for _, name in self.design.slots]
            wrote = [f"{names[n]} {show(old[n])} -> {show(new[n])}" for n in sorted(op.slots) if old[n] != new[n]]
            saw = [f"{names[n]} = {show(old[n])}" for n in sorted(op.slots) if old[n] == new[n]]
            seen = f" (with {', '.join(saw)})" if saw else ""
            return f"{op.name} {', '.join(wrote) + seen if wrote else 'no change; reads ' + ', '.join(saw)}".strip()
        return step.tell(task, op.line, text).change(saved=new)

    def publish(self, step: Step, task: Task, op: Op, env: dict[str, Value]) -> Step:
        event = (op.target, op.expr((), env))
        return self.enqueue(step.tell(task, op.line, lambda: f"publishes to {self.title(event)}"), event, False)

    def enqueue(self, step: Step, event: Message, at_head: bool) -> Step:
        waiting, is_ordered = step.state.waiting, self.assumes(event, "in order")
        queue = [it for it in waiting if self.role(it) == self.role(event)]
        neighbours = queue if not is_ordered else queue[:1] if at_head else queue[-1:]
        if event in neighbours and not self.assumes(event, "no duplicates"):
            return step  # The waiting copy can already arrive any number of times.
        events = (event,) + waiting if at_head else waiting + (event,)
        return step.change(waiting=tuple(sorted(
            events, key=lambda it: (self.role(it), 0 if self.assumes(it, "in order") else self.rank(it)))))

    def call(self, step: Step, task: Task, op: Op, request: Message) -> Iterator[Step]:
        if any(frame.message[0] == op.target for frame in task.frames):
            raise DesignError(op.line, "calls go round in a circle; publish one of them")
        step = step.tell(task, op.line, lambda: f"calls {self.title(request)}")
        deeper = Task(task.kind, task.frames + (self.frame(request),))
        yield from [self.park(step, deeper)] if self.arrives_separately(request) else self.run(step, deeper, False)
        if op.may_time_out:
            yield from self.no_reply(step.tell(task, op.line, "FAULT: times out; the request was lost", 1), task)
        yield from self.crash(step, deeper, self.handlers[op.target].line)
        if self.assumes(task.frames[-1].message, "no late calls"):
            return
        copies = sum(it.kind == "late" and it.frames[0].message == request for it in step.state.tasks)
        if copies < self.late_copies(request):
            late = self.park(step, Task("late", (self.frame(request),)))
            if op.may_time_out:
                yield from self.no_reply(late.tell(task, op.line, "FAULT: times out; the request lives on", 1), task)
            yield from self.crash(late, task, op.line)

    def reply(self, step: Step, task: Task, line: int, value: Value) -> Iterator[Step]:
        if len(task.frames) == 1:
            yield step
            return
        step = step if value is None else step.tell(task, line, lambda: f"returns {show(value)}")
        caller, frame = Task(task.kind, task.frames[:-1]), task.frames[-2]
        op = self.code[frame.pc]
        yield from self.resume(step, caller, frame.pc + 1, value)
        if op.may_time_out:
            yield from self.no_reply(step.tell(caller, op.line, "FAULT: times out; the reply was lost", 1), caller)
        yield from self.crash(step, caller, op.line)

    def no_reply(self, step: Step, caller: Task) -> Iterator[Step]:
        return self.resume(step, caller, self.code[caller.frames[-1].pc].jumps[0], None)

    def resume(self, step: Step, caller: Task, pc: int, value: Value) -> Iterator[Step]:
        frame = self.answered(caller.frames[-1], pc, value)
        return self.run(step, Task(caller.kind, caller.frames[:-1] + (frame,)), False)

    def answered(self, frame: Frame, pc: int, value: Value) -> Frame:
        """Moves a frame from its call to `pc`, with the call's result."""
        result = self.code[frame.pc].name
        env = {**dict(frame.env), result: value} if result else dict(frame.env)
        return Frame(frame.message, pc, frozenset(it for it in env.items() if it[1] is not None))

    def crash(self, step: Step, task: Task, line: int) -> Iterator[Step]:
        message = task.frames[-1].message
        if not self.assumes(message, "no crashes") and not self.has_memory(message):
            yield from self.abort(step.tell(task, line, "FAULT: crashes", 1), task)

    def crash_before_else(self, step: Step, caller: Task) -> Iterator[Step]:
        """Crashes a caller whose callee has died. Other roles reach the same state through a late call."""
        if self.assumes(caller.frames[-1].message, "no late calls"):
            yield from self.crash(step, caller, self.code[caller.frames[-1].pc].line)

    def abort(self, step: Step, task: Task) -> Iterator[Step]:
        if len(task.frames) > 1:
            caller = Task(task.kind, task.frames[:-1])
            yield from self.no_reply(step, caller)
            yield from self.crash_before_else(step, caller)
        else:
            yield self.enqueue(step, task.frames[0].message, True) if task.kind == "event" else step

    def sentences(self, step: Step) -> Iterator[str]:
        for task, line, text in step.story:
            who = "late " * (task.kind == "late") + " > ".join(self.title(it.message) for it in task.frames)
            place = f"line {line:<3} {who}" if task.frames else f"{'':8} {task.kind}"
            yield f"  {place}: {text if isinstance(text, str) else text()}"
