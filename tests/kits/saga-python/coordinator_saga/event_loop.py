"""An event loop with virtual time and no I/O, whose timers fire only when the runtime says so."""

from __future__ import annotations

import asyncio
import sys
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Any, NoReturn

from . import lines
from .runtime import Call
from .watchdog import Stop

# The number of times that a coroutine may ignore a request to close.
MAX_CLOSES = 100


@dataclass(eq=False)
class Timer:
    """`epoch` is the number of inputs before it started."""

    handle: asyncio.TimerHandle
    call: Call
    epoch: int


class Loop(asyncio.AbstractEventLoop):
    is_hidden = False
    """Whether a synchronous function is running, for which there is no running loop."""

    def __init__(self, file: str, reject: Callable[[str], NoReturn], in_thread: Callable[..., Any]) -> None:
        self.reject = reject
        self.now = 0.0
        self.epoch = 0
        self.draws = 0
        self.is_stopped = False
        self.ready: deque[asyncio.Handle] = deque()
        self._file = file
        self._in_thread = in_thread
        self._timers: list[Timer] = []
        self._tasks: dict[asyncio.Task[Any] | None, list[int]] = {}
        self._outer_lines = len(lines.on_stack(file))

    def stack(self) -> list[int]:
        """Returns the lines that are being executed, followed by those that have created the current task."""
        own = lines.on_stack(self._file)
        return own[: len(own) - self._outer_lines] + self._tasks.get(asyncio.current_task(self), [])

    def timers(self) -> list[Timer]:
        """Returns the timers that have neither fired nor been cancelled, earliest first."""
        self._timers = [it for it in self._timers if not it.handle.cancelled()]
        return sorted(self._timers, key=lambda it: it.handle.when())

    def next_timers(self) -> list[Timer]:
        """Returns the timers that can fire next. A call takes any time, so an older timer can overtake a newer one."""
        timers = self.timers()
        return [it for place, it in enumerate(timers) if all(other.epoch > it.epoch for other in timers[:place])]

    def fire(self, timer: Timer) -> None:
        self._timers.remove(timer)
        self.now = max(self.now, timer.handle.when())
        self.ready.append(timer.handle)

    def sleep(self, seconds: float) -> None:
        if self.is_stopped:
            raise Stop
        if seconds < 0:
            raise ValueError("sleep length must be non-negative")
        self.now += seconds

    @contextmanager
    def running(self) -> Iterator[None]:
        """Makes this the running loop, in place of any other, such as Pyodide's."""
        outer = asyncio._get_running_loop()
        task = asyncio.current_task(outer) if outer else None
        hooks = sys.get_asyncgen_hooks()
        if outer and task:
            asyncio._leave_task(outer, task)
        asyncio._set_running_loop(self)
        sys.set_asyncgen_hooks(None, self._close_generator)
        try:
            yield
        finally:
            self._close_tasks()
            sys.set_asyncgen_hooks(*hooks)
            asyncio._set_running_loop(outer)
            if outer and task:
                asyncio._enter_task(outer, task)

    @contextmanager
    def hidden(self) -> Iterator[None]:
        """Hides the loop, because libraries such as Django refuse to block one."""
        asyncio._set_running_loop(None)
        Loop.is_hidden = True
        try:
            yield
        finally:
            Loop.is_hidden = False
            asyncio._set_running_loop(self)

    def _close_generator(self, generator: Any) -> None:
        if not self.is_stopped:
            self.create_task(generator.aclose())

    def _close_tasks(self) -> None:
        """Unwinds the unfinished tasks now. The garbage collector would run their `finally` blocks with real steps."""
        self.is_stopped = True
        for task in list(self._tasks):
            coroutine: Any = task and task.get_coro()
            for _ in range(MAX_CLOSES):
                if getattr(coroutine, "cr_frame", None) is None:
                    break
                with suppress(BaseException):
                    coroutine.close()

    def time(self) -> float:
        return self.now

    def call_soon(self, callback: Any, *args: Any, context: Any = None) -> asyncio.Handle:  # type: ignore[override]
        self.ready.append(asyncio.Handle(callback, args, self, context))
        return self.ready[-1]

    call_soon_threadsafe = call_soon  # type: ignore[assignment]

    def call_later(self, delay: float, callback: Any, *args: Any, context: Any = None) -> Any:  # type: ignore[override]
        return self.call_at(self.now + delay, callback, *args, context=context)

    def call_at(self, when: float, callback: Any, *args: Any, context: Any = None) -> Any:  # type: ignore[override]
        handle = asyncio.TimerHandle(when, callback, args, self, context)
        self._timers.append(Timer(handle, Call(None, lines.of_call(self._file, self.stack())), self.epoch))
        return handle

    def create_future(self) -> asyncio.Future[Any]:
        return asyncio.Future(loop=self)

    def create_task(self, coro: Any, **options: Any) -> asyncio.Task[Any]:
        if self.is_stopped:
            raise Stop
        origin = [line for file, line, _ in getattr(coro, "cr_origin", None) or () if file == self._file]
        stack = origin + self.stack()
        task = asyncio.Task(coro, loop=self, **{name: it for name, it in options.items() if it is not None})
        self._tasks[task] = stack
        return task

    def run_in_executor(self, executor: Any, func: Any, *args: Any) -> Any:  # type: ignore[override]
        return self._in_thread(func, args)

    def get_debug(self) -> bool:
        return False

    def is_running(self) -> bool:
        return True

    def is_closed(self) -> bool:
        return False

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        """Ignores an exception that nobody has retrieved, which a real loop only logs."""

    def _timer_handle_cancelled(self, handle: asyncio.TimerHandle) -> None:
        """Does nothing, because `timers` leaves out the cancelled ones."""


def _rejection(name: str) -> Callable[..., None]:
    message = f"the function uses the event loop's `{name}`, which is not simulated; declare the call that needs it"
    return lambda loop, *args, **kwargs: loop.reject(message)


# The inherited methods raise NotImplementedError, which the user's code would handle as a failure.
for _name in vars(asyncio.AbstractEventLoop).keys() - vars(Loop).keys():
    if not _name.startswith("_"):
        setattr(Loop, _name, _rejection(_name))
