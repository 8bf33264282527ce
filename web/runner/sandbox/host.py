"""Loads a program and its kit in Pyodide, and stops the program's endless loops."""

import builtins
import contextlib
import importlib
import io
import json
import linecache
import os
import shutil
import sys
import traceback
from collections.abc import Callable
from pathlib import Path
from time import monotonic  # The saga kit replaces the attribute with a virtual clock.
from types import CodeType, ModuleType

MAIN = "main.py"
KIT = "coordinator.py"
# The working directory. Its path is fixed, so that both instances of a program see the same one.
HOME = os.getcwd()
FOLDERS = (HOME, "/tmp")
# An ID of `sys.monitoring` that is not reserved for debuggers or profilers.
TOOL = 3
# Reading the clock is slow. A handler with fewer jumps is never interrupted.
JUMPS_PER_CHECK = 4096
# The start of the line that holds the recording of a saga.
RECORDING = '{"saga-code":'
# More characters than `client.js` accepts, so that it notices the excess.
MAX_OUTPUT = 33 * 1024 * 1024


class EndlessLoop(BaseException):
    """Interrupts a program. `except Exception` does not catch it."""


class Watchdog:
    """Raises `EndlessLoop` in a loop that runs past the deadline."""

    def __init__(self) -> None:
        self.deadline = 0.0
        self.jumps = 0
        self.line: int | None = None
        sys.monitoring.use_tool_id(TOOL, "coordinator")
        sys.monitoring.register_callback(TOOL, sys.monitoring.events.JUMP, self.on_jump)

    def watch(self, code: CodeType) -> None:
        """Counts the jumps in `code` and in the functions that it defines."""
        sys.monitoring.set_local_events(TOOL, code, sys.monitoring.events.JUMP)
        for constant in code.co_consts:
            if isinstance(constant, CodeType):
                self.watch(constant)

    def restart(self, seconds: float) -> None:
        self.deadline = monotonic() + seconds
        self.jumps = 0
        self.line = None

    def on_jump(self, code: CodeType, source: int, target: int) -> None:
        self.jumps += 1
        if self.jumps < JUMPS_PER_CHECK or target > source:
            return
        if monotonic() < self.deadline:
            self.jumps = 0
            return
        # The count stays high, so a program that catches this is interrupted again.
        lines = (line for start, end, line in code.co_lines() if start <= target < end)
        self.line = self.line or next(lines, None) or code.co_firstlineno
        raise EndlessLoop


class Output(io.StringIO):
    """Collects what a program prints, up to a limit."""

    def write(self, text: str) -> int:
        super().write(text[: MAX_OUTPUT - self.tell()])
        return len(text)


class Host:
    """Runs one program at a time. Failures go to `report(kind, message, line)`."""

    def __init__(
        self, kit: str, report: Callable[[str, str, int | None], None]
    ) -> None:
        self.reply_seconds = 0.0
        self.report = report
        self.respond: Callable[[str], str] | None = None
        self.watchdog = Watchdog()
        self.builtins = dict(vars(builtins))
        self.streams = sys.stdout, sys.stderr
        self.kit_source = kit
        self.kit = compile_file(KIT, kit)
        # Imports the kit's dependencies before the first run.
        self.load_kit()

    def load_kit(self) -> None:
        kit = vars(new_module("coordinator", KIT))
        exec(self.kit, kit)
        kit["host"] = self.accept

    def accept(self, respond: Callable[[str], str]) -> None:
        self.respond = respond

    def reset(self) -> None:
        """Undoes the most common changes that an earlier program may have made."""
        self.respond = None
        for name in vars(builtins).keys() - self.builtins.keys():
            delattr(builtins, name)
        vars(builtins).update(self.builtins)
        sys.stdout, sys.stderr = self.streams
        remove_files()

    def load(self, source: str, load_seconds: float, reply_seconds: float) -> bool:
        """Runs a program in new modules and an empty folder, and returns whether it called `serve`."""
        self.reset()
        self.reply_seconds = reply_seconds
        Path(KIT).write_text(self.kit_source, encoding="utf-8")
        self.load_kit()
        self.guard(load_seconds, self.run_main, source)
        return self.respond is not None

    def run_main(self, source: str) -> None:
        code = compile_file(MAIN, source)
        self.watchdog.watch(code)
        try:
            exec(code, vars(new_module("__main__", MAIN)))
        except SystemExit as error:
            # A program may end with `sys.exit(main())`.
            if error.code or self.respond is None:
                raise

    def install(self, kit_json: str) -> None:
        """Writes the files of the saga kit into an empty folder."""
        self.reset()
        for name, text in json.loads(kit_json).items():
            Path(name).parent.mkdir(exist_ok=True)
            Path(name).write_text(text, encoding="utf-8")

    def record(self, job_json: str) -> str | None:
        """Runs the program of a `SagaJob`, and returns its output if that has a recording."""
        job = json.loads(job_json)
        self.install(job["kit"])
        bounds = job["bounds"]
        os.environ["COORDINATOR_STEP_FAILURES"] = str(bounds["stepFailures"])
        os.environ["COORDINATOR_COMPENSATION_FAILURES"] = str(bounds["compensationFailures"])
        return self.guard(job["seconds"], self.run_saga, job["source"])

    def run_saga(self, source: str) -> str | None:
        sys.stdout = output = Output()
        loading = importlib.import_module("coordinator_saga.loading")
        with contextlib.suppress(SystemExit), contextlib.ExitStack() as stack:
            stack.callback(loading.finish)
            loading.watch()
            self.run_main(source)
            # A file that is written for pytest does not call `record`.
            if RECORDING not in output.getvalue():
                record_only_saga()
        printed = output.getvalue()
        return printed if RECORDING in printed else None

    def ask(self, request: str) -> str | None:
        """Returns the program's reply to one line of the wire protocol."""
        assert self.respond is not None, "the worker asks only after `serve`"
        return self.guard(self.reply_seconds, self.respond, request)

    def guard(
        self, seconds: float, action: Callable[[str], str | None], argument: str
    ) -> str | None:
        """Calls the program's code, and reports an exception or an endless loop."""
        self.watchdog.restart(seconds)
        try:
            return action(argument)
        except BaseException as error:
            if self.watchdog.line is None:
                self.report("error", *describe(error))
            return None
        finally:
            if self.watchdog.line is not None:
                self.report("loop", "", self.watchdog.line)


def record_only_saga() -> None:
    """Records the saga that the program has declared, if there is exactly one."""
    saga_class = getattr(sys.modules.get("coordinator_saga"), "Saga", None)
    sagas = [it for it in vars(sys.modules["__main__"]).values() if type(it) is saga_class]
    if len(sagas) == 1:
        sagas[0].record()


def remove_files() -> None:
    """Removes an earlier program's files, the modules that it imported from them, and `logging`."""
    for name, module in list(sys.modules.items()):
        file = getattr(module, "__dict__", {}).get("__file__")
        # `logging` would keep the earlier program's handlers and levels.
        is_logging = name.partition(".")[0] == "logging"
        if is_logging or (isinstance(file, str) and file.startswith(FOLDERS)):
            del sys.modules[name]
    # The working directory cannot be removed.
    os.chdir("/")
    for folder in FOLDERS:
        shutil.rmtree(folder, ignore_errors=True)
        os.makedirs(folder, exist_ok=True)
    os.chdir(HOME)
    importlib.invalidate_caches()


def compile_file(name: str, source: str) -> CodeType:
    """Compiles a source, and saves it so that tracebacks can quote it."""
    Path(name).write_text(source, encoding="utf-8")
    linecache.clearcache()
    # Bytes, so that a byte order mark is skipped as it is in a file.
    return compile(source.encode(), name, "exec", dont_inherit=True)


def new_module(name: str, file: str) -> ModuleType:
    module = sys.modules[name] = ModuleType(name)
    module.__file__ = file
    return module


def describe(error: BaseException) -> tuple[str, int | None]:
    """Returns the message of an exception, and its innermost line in the program."""
    name = type(error).__name__
    if isinstance(error, SyntaxError) and error.filename == MAIN:
        return f"{name}: {error.msg}", error.lineno
    frames = traceback.walk_tb(error.__traceback__)
    lines = [line for frame, line in frames if frame.f_code.co_filename == MAIN]
    message = f"{name}: {error}" if str(error) else name
    if isinstance(error, ModuleNotFoundError):
        message += ". In the browser, import only the kit and the standard library."
    return message, lines[-1] if lines else None
