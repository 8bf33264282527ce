"""Tests the recordings of Temporal workflows, and the verdicts for the template and its mutants."""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
KITS = HERE.parents[3] / "program/kits/python"
sys.path[:0] = [str(KITS), str(HERE)]

import workflows  # noqa: E402
from coordinator_saga.temporal import Saga, finding, new_id  # noqa: E402
from coordinator_saga.temporal_instance import RAISES_ON_LATE_CANCELLATION, Instance, Worker  # noqa: E402
from temporalio import workflow  # noqa: E402
from temporalio.worker import UnsandboxedWorkflowRunner  # noqa: E402
from workflows import Cases, Counting, Handlers, Options, Receipt, charge  # noqa: E402


def record(function, *args, **options):
    options = {"cancellation": False, "results": {charge: Receipt(new_id, [1])}, "refusals": {charge: []}, **options}
    return Saga(function, args=args, steps={charge: None}, **options).recording(1, 1)


def first_ending(recording):
    return next(it["end"] for it in recording["nodes"] if "end" in it)


def marked(case):
    lines = Path(workflows.__file__).read_text().splitlines()
    return next(number for number, it in enumerate(lines, 1) if it.endswith(f"# {case}"))


class Policies(unittest.TestCase):
    def failures(self, seconds, policy, **options):
        call = record(Options, seconds, policy, **options)["calls"][0]
        return call["attempts"], {it["name"]: it["retried"] for it in call["failures"]}

    def test_the_default_policy_hides_every_failure(self):
        self.assertEqual(self.failures({"start_to_close": 5}, {}), (None, {"Error": True, "StartToCloseTimeout": True}))
        self.assertEqual(len(record(Options, {"start_to_close": 5}, {})["nodes"]), 2)

    def test_a_deadline_limits_the_attempts(self):
        found = self.failures({"start_to_close": 5, "schedule_to_close": 5}, {})
        self.assertEqual(found, (3, {"Error": True, "ScheduleToCloseTimeout": False}))

    def test_non_retryable_types_and_timeouts_reach_the_workflow(self):
        policy = {"non_retryable_error_types": ["Invalid", "TemporalTimeout:Heartbeat"]}
        _, failures = self.failures({"start_to_close": 5, "heartbeat": 1, "schedule_to_start": 1}, policy)
        final = {name for name, is_retried in failures.items() if not is_retried}
        self.assertEqual(final, {"Invalid", "HeartbeatTimeout", "ScheduleToStartTimeout"})

    def test_a_refusal_that_is_retried_forever_prevents_a_pass(self):
        recording = record(Options, {"start_to_close": 5}, {}, refusals={charge: [KeyError]})
        self.assertIn("forever after `KeyError`", recording["problems"][0]["message"])


class Recordings(unittest.TestCase):
    def test_an_accepted_finding_names_its_activity(self) -> None:
        accepted = [finding("no-compensation", charge, reason="Rare")]
        recording = record(Options, {"start_to_close": 5}, {}, accepted=accepted)
        self.assertEqual(recording["accepted"], [{"kind": "no-compensation", "tasks": ["charge"], "reason": "Rare"}])

    def test_the_own_error_of_a_step_has_the_detail_that_identifies_it_in_older_recordings(self):
        end = record(Options, {"start_to_close": 5}, {"maximum_attempts": 1})["nodes"][-1]["end"]
        self.assertTrue(end["own_error"])
        self.assertRegex(end["detail"], r"^raised Exception\('charge: Activity task ")

    def test_endings_have_their_lines(self):
        kinds = dict.fromkeys(["undeclared", "child", "continue", "loop", "timers"], "unsupported")
        for case, kind in {**kinds, "raise": "task-failure", "random": "task-failure", "stuck": "stuck"}.items():
            with self.subTest(case):
                end = first_ending(record(Cases, case))
                self.assertEqual((end["kind"], end["line"]), (kind, marked(case)))

    def test_waiting_for_a_cancelled_activity_is_unsupported(self):
        ends = [it["end"] for it in record(Cases, "wait")["nodes"] if "end" in it]
        self.assertIn(("unsupported", marked("wait")), [(it["kind"], it.get("line")) for it in ends])

    def test_only_a_remote_error_is_wrapped(self):
        details = {it["end"].get("detail") for it in record(Cases, "local")["nodes"] if "end" in it}
        self.assertIn("raised Exception('charge: Activity task failed, caused by Error: charge failed')", details)
        self.assertIn("raised Exception('Error: charge failed')", details)

    def test_a_result_passes_through_the_converter(self):
        # Without an annotation, the workflow's result arrives as plain data.
        recording = record(Cases, "", succeeded=lambda it: Receipt(**it) == Receipt("charge-1", [1]))
        self.assertEqual(first_ending(recording), {"kind": "succeeded"})

    def test_module_state_is_shared_only_without_the_sandbox(self):
        self.assertEqual(record(Counting)["problems"], [])
        problems = record(Counting, workflow_runner=UnsandboxedWorkflowRunner())["problems"]
        self.assertIn("different arguments", problems[0]["message"])

    def test_every_handler_must_be_declared(self):
        messages = [it["message"].split(";")[0] for it in record(Handlers)["problems"]]
        self.assertEqual(messages, ["the signal `approve` is not declared", "updates are not supported"])
        self.assertEqual(first_ending(record(Handlers, None))["kind"], "unsupported")
        self.assertEqual(first_ending(record(Handlers, None, unsent=["approve", "change"]))["kind"], "stuck")

    @unittest.skipUnless(RAISES_ON_LATE_CANCELLATION, "this SDK drops such a cancellation")
    def test_a_cancellation_can_arrive_with_a_result(self):
        self.assertEqual([it["line"] for it in record(Cases, "late", cancellation=True)["problems"]], [marked("late")])
        self.assertEqual(record(Cases, "", cancellation=True)["problems"], [])

        # The SDK reacts to both jobs in one activation as the kit assumes: `except Exception` does not catch it.
        instance = Instance(Worker(workflow._Definition.must_from_class(Cases), workflows.__file__, None, None, None))
        self.addCleanup(instance.close)
        result = {"completed": {"result": instance.worker.encode([Receipt("id", [])])[0]}}
        instance.activate([instance.start(["late"])])
        instance.activate([{"resolve_activity": {"seq": 1, "result": result}}])
        last = instance.activate([{"resolve_activity": {"seq": 2, "result": result}}, {"cancel_workflow": {}}])
        self.assertEqual([it.WhichOneof("variant") for it in last.successful.commands], ["cancel_workflow_execution"])

    def test_a_signal_races_with_a_timer(self):
        recording = record(Handlers, signals=[(Handlers.approve, True)], unsent=[Handlers.change])
        self.assertEqual(recording["problems"], [])
        self.assertEqual([it["on"] for it in recording["nodes"][0]["edges"]], ["signal", "result"])
        self.assertEqual(first_ending(recording), {"kind": "succeeded"})

    def test_wrong_declarations_are_errors(self):
        self.assertIn("@workflow.defn", record(Receipt)["error"]["message"])
        self.assertIn("not an activity", record(Cases, "", no_effect=[print])["error"]["message"])
        self.assertIn("no handler", record(Cases, "", signals=["approve"])["error"]["message"])

    def test_a_missing_sdk_is_explained(self):
        result = subprocess.run([sys.executable, "-ESB", KITS / "temporal_saga.py"], capture_output=True, text=True)
        self.assertIn("pip install temporalio", result.stderr)


class Verdicts(unittest.TestCase):
    def check(self, old="", new=""):
        source = (KITS / "temporal_saga.py").read_text()
        self.assertIn(old, source)
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "main.py").write_text(source.replace(old, new))
            command = [os.environ["COORDINATOR"], "saga", "check", "--json", "--exec", "--", sys.executable, "main.py"]
            environment = {**os.environ, "PYTHONPATH": str(KITS), "PYTHONDONTWRITEBYTECODE": "1"}
            result = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)
        self.assertIn(result.returncode, (0, 1), result.stdout + result.stderr)
        json.loads(result.stdout)
        return result.returncode

    def test_the_template_passes(self):
        self.assertEqual(self.check(), 0)

    def test_mutants_of_the_template_fail(self):
        for old, new in [
            ("compensations.append(refund)", "pass"),
            ("await rollback", "pass"),
            ("asyncio.shield(rollback)", "rollback"),
            ("            raise\n", "            raise ValueError\n"),
        ]:
            with self.subTest(old):
                self.assertEqual(self.check(old, new), 1)
