"""Replays recorded paths on a Temporal development server, and compares their calls, attempts and endings.

It starts the server on a free loopback port and always stops it. It needs `temporalio`, and is not part of CI.
Paths wait on real timeouts of a few seconds, so run it on an idle machine.
"""

import argparse
import asyncio
import logging
import random
import shutil
import signal
import socket
import subprocess
import sys
import time
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "program/kits/python"))

from coordinator_saga.runtime import failed  # noqa: E402
from coordinator_saga.temporal_execution import describe  # noqa: E402
from server_sagas import ACTIVITIES, SAGAS, WITHOUT_TIMEOUTS  # noqa: E402
from temporalio import activity, worker, workflow  # noqa: E402
from temporalio.client import Client  # noqa: E402
from temporalio.exceptions import ApplicationError  # noqa: E402
from temporalio.runtime import Runtime, TelemetryConfig  # noqa: E402
from temporalio.service import RPCError  # noqa: E402

PATIENCE = 60
REPLAYS = {}


@dataclass
class Plan:
    """What the activity behind one call does. It waits for `gate`, so that the replay controls the order."""

    call: dict
    failure: dict = field(default_factory=dict)
    attempts: int = 1
    gate: asyncio.Event = field(default_factory=asyncio.Event)
    seen: int = 0
    is_scheduled: bool = False
    is_done: bool = False


def paths(nodes, index=0):
    """Yields the sequences of edges from a node to an ending."""
    if "end" in nodes[index]:
        yield []
    for edge in nodes[index].get("edges", []):
        if isinstance(edge["to"], int):
            yield from ([edge, *rest] for rest in paths(nodes, edge["to"]))


def is_timeout(recording, edge):
    return edge["on"] == "failure" and recording["calls"][edge["call"]]["failures"][edge["index"]]["kind"] == "timeout"


async def until(condition):
    while not condition():
        await asyncio.sleep(0.05)


class Replay:
    def __init__(self, saga, recording, path, number):
        self.saga, self.path, self.id = saga, path, f"{recording['name']}-{number}"
        self.nodes = [recording["nodes"][0], *(recording["nodes"][it["to"]] for it in path)]
        starts = [it for node in self.nodes for it in node.get("starts", []) if "name" in recording["calls"][it]]
        self.plans = {it: Plan(recording["calls"][it]) for it in starts}
        self.by_name = {it.call["name"]: it for it in self.plans.values()}
        assert len(self.by_name) == len(starts), "a path may call each activity only once"
        self.scheduled = []
        for edge in (it for it in path if it.get("call") in self.plans):
            plan = self.plans[edge["call"]]
            limit = plan.call.get("attempts", 1)
            if edge["on"] == "failure":
                plan.failure = plan.call["failures"][edge.get("index", 0)]
                plan.attempts = limit if plan.failure.get("retried") else 1
            elif limit != 1 and number % 2:
                # The workflow must not notice an attempt that is retried.
                plan.attempts = 2
            if plan.failure.get("name") == "ScheduleToStartTimeout":
                plan.attempts = 0

    async def attempt(self, name):
        plan = self.by_name[name]
        plan.seen += 1
        await plan.gate.wait()
        failure = plan.failure
        while failure.get("name", "").endswith("Timeout"):
            if failure["name"] != "HeartbeatTimeout" and activity.info().heartbeat_timeout:
                activity.heartbeat()
            await asyncio.sleep(1)
        if failure or plan.seen < plan.attempts:
            is_refusal = failure.get("kind") == "refusal"
            raise ApplicationError(f"{name} failed", type=failure.get("name", "Error"), non_retryable=is_refusal)

    async def drive(self, handle):
        for node, edge in zip(self.nodes, self.path, strict=False):
            started = [self.plans[it] for it in node.get("starts", []) if it in self.plans]
            await until(lambda started=started: all(it.is_scheduled and (it.seen or not it.attempts) for it in started))
            plan = self.plans.get(edge.get("call"))
            if plan:
                plan.gate.set()
                await until(lambda plan=plan: plan.is_done)
            elif edge["on"] in ("signal", "cancel"):
                if edge["on"] == "cancel":
                    await handle.cancel()
                else:
                    await handle.signal(*self.saga.signals[1 if edge["name"].endswith(" 2") else 0])
                while (await handle.describe()).raw_description.HasField("pending_workflow_task"):
                    await asyncio.sleep(0.2)
        return await self.ending(handle)

    async def ending(self, handle):
        async for event in handle.fetch_history_events(wait_new_event=True):
            kind = event.WhichOneof("attributes").removesuffix("_event_attributes")
            body = getattr(event, event.WhichOneof("attributes"))
            if kind == "workflow_execution_completed":
                return {"kind": "succeeded"}
            if kind == "workflow_execution_failed":
                return failed(Exception(describe(body.failure)), 0)
            if kind == "workflow_execution_canceled":
                return failed(Exception("cancelled"), 0)
            if kind == "workflow_task_failed" and body.failure.application_failure_info.type:
                return {"kind": "task-failure", "error": body.failure.application_failure_info.type}
        return {"kind": "unknown"}

    async def compare(self, client):
        """Returns a description of the disagreement, or None."""
        REPLAYS[self.id] = self
        handle = await client.start_workflow(self.saga.function.run, id=self.id, task_queue="sagas")
        try:
            end = await asyncio.wait_for(self.drive(handle), PATIENCE)
        except TimeoutError:
            end = {"kind": "stuck"}
        except RPCError as error:
            end = {"kind": "unknown", "error": str(error)}
        if end["kind"] in ("stuck", "task-failure"):
            # A run that has left its path may have ended already.
            with suppress(RPCError):
                await handle.terminate()
        recorded = [(name, it.attempts) for name, it in self.by_name.items()]
        actual = [(it, self.by_name[it].seen if it in self.by_name else None) for it in self.scheduled]
        for summary, ending in ((recorded, self.nodes[-1]["end"]), (actual, end)):
            summary += [ending.get(it) for it in ("kind", "detail", "error")]
        return None if recorded == actual else f"{self.id}: {self.path}\n  recorded {recorded}\n  server   {actual}"


class Outbound(worker.WorkflowOutboundInterceptor):
    def start_activity(self, input):
        return self.observe(input, super().start_activity)

    def start_local_activity(self, input):
        return self.observe(input, super().start_local_activity)

    def observe(self, input, start):
        replay = REPLAYS[workflow.info().workflow_id]
        plan = replay.by_name.get(input.activity) or Plan({})
        # A failed workflow task makes the worker run the workflow again from its history.
        if not plan.is_scheduled:
            replay.scheduled.append(input.activity)
        plan.is_scheduled = True
        if not plan.attempts:
            input.task_queue = "without-workers"
        handle = start(input)
        handle.add_done_callback(lambda _: setattr(plan, "is_done", True))
        return handle


class Inbound(worker.WorkflowInboundInterceptor):
    def init(self, outbound):
        super().init(Outbound(outbound))


class Interceptor(worker.Interceptor):
    def workflow_interceptor_class(self, input):
        return Inbound


def stand_in(name):
    @activity.defn(name=name)
    async def attempt() -> None:
        await REPLAYS[activity.info().workflow_id].attempt(name)

    return attempt


@asynccontextmanager
async def server(program):
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    command = [program, "server", "start-dev", "--headless", "--ip", "127.0.0.1", "--port", str(port)]
    # The replay abandons activities and fails workflow tasks on purpose, and the SDK would warn of each.
    runtime = Runtime(telemetry=TelemetryConfig(logging=None))
    process = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        deadline = time.monotonic() + PATIENCE
        while True:
            try:
                client = await Client.connect(f"127.0.0.1:{port}", runtime=runtime)
                await client.count_workflows()
                break
            except Exception as error:
                if process.poll() is not None or time.monotonic() > deadline:
                    raise RuntimeError(f"`{' '.join(command)}` did not start a server") from error
                await asyncio.sleep(0.3)
        yield client
    finally:
        process.kill()
        process.wait()


async def main(options):
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
    replays = []
    for saga in (it for it in SAGAS if options.only in (None, it.function.__name__)):
        recording = saga.recording(1, 1)
        found = list(paths(recording["nodes"]))
        if saga.function in WITHOUT_TIMEOUTS:
            found = [path for path in found if not any(is_timeout(recording, it) for it in path)]
        chosen = random.Random(0).sample(found, min(len(found), options.paths))
        print(f"{recording['name']}: {len(chosen)} of {len(found)} paths", flush=True)
        replays += [Replay(saga, recording, path, number) for number, path in enumerate(chosen)]
    slots = asyncio.Semaphore(options.jobs)

    async def compare(replay, client):
        async with slots:
            return await replay.compare(client)

    async with server(options.program) as client, worker.Worker(
        client,
        task_queue="sagas",
        workflows=[it.function for it in SAGAS],
        activities=[stand_in(it) for it in ACTIVITIES],
        interceptors=[Interceptor()],
        workflow_runner=worker.UnsandboxedWorkflowRunner(),
        max_concurrent_activities=2000,
        max_concurrent_local_activities=2000,
        debug_mode=True,
    ):
        disagreements = [it for it in await asyncio.gather(*(compare(it, client) for it in replays)) if it]
        total = f"{len(replays) - len(disagreements)} of {len(replays)} paths agree"
        print(*disagreements, total, sep="\n", flush=True)
    return bool(disagreements)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", nargs="?", default="temporal", help="the Temporal CLI (default: from PATH)")
    parser.add_argument("--paths", type=int, default=110, help="the most paths of one workflow")
    parser.add_argument("--jobs", type=int, default=30, help="the number of concurrent paths")
    parser.add_argument("--only", help="the name of one workflow")
    arguments = parser.parse_args()
    if not shutil.which(arguments.program):
        parser.error(f"`{arguments.program}` was not found; install the Temporal CLI, or give its path")
    logging.disable()
    sys.exit(asyncio.run(main(arguments)))
