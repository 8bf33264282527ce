"""Tests that a workflow cannot pass with a branch or a failure that no run has tried."""

import json
import sys
import textwrap
import unittest
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[4]
sys.path[:0] = [str(ROOT / "program/kits/python"), str(ROOT / "tests/sagas/saga_code/python")]

from coordinator_saga.temporal_instance import RAISES_ON_LATE_CANCELLATION  # noqa: E402
from support import DEFECT, PASS, check_once, load  # noqa: E402

PROGRAM = """\
import asyncio, datetime, functools, os
from coordinator_saga.temporal import *
from temporalio import activity, common, workflow
FOREVER = dict(start_to_close_timeout=datetime.timedelta(seconds=5))
ONCE = dict(FOREVER, retry_policy=common.RetryPolicy(maximum_attempts=1))
@activity.defn
async def post(path: str, key: str) -> None: ...
@activity.defn
async def pay(key: str) -> {annotation}: ...
def call(name, *args, options=ONCE):
    return workflow.execute_activity(name, args=args, **options)
@workflow.defn(sandboxed=False)
class Flow:
    @workflow.run
    async def run(self):
{body}
charge, refund = (where(post, lambda path, key, it=it: path == it, name=it) for it in ("charge", "refund"))
def declare(steps, results={{}}, no_effect=(), **options):
    calls = [*steps, *filter(None, steps.values()), *no_effect]
    results = dict.fromkeys(it for it in calls if it is not pay) | results
    return Saga(Flow, steps=steps, results=results, no_effect=no_effect, **options)
saga = declare({options})
"""
FIRST_LINE = PROGRAM.splitlines().index("{body}") + 1
PAY = "workflow.execute_activity(pay, 'o-1', **ONCE)"
STEPS = "steps={pay: 'repay'}"


def program(body: str, annotation: str = "None", options: str = STEPS) -> str:
    body = textwrap.indent(textwrap.dedent(body).strip(), " " * 8)
    options += "" if "cancellation" in options else ", cancellation=False"
    return PROGRAM.format(body=body, annotation=annotation, options=options)


def record(*parts: str) -> Any:
    return load(program(*parts)).saga.recording(1, 1)


class Untried(unittest.TestCase):
    def assert_problem(self, recording: Any, offset: int, text: str) -> None:
        self.assertEqual([it["line"] - FIRST_LINE for it in recording["problems"]], [offset], recording["problems"])
        self.assertIn(text, recording["problems"][0]["message"])

    def assert_branches(self, recording: Any, *expected: tuple[int, str]) -> None:
        self.assertEqual([(it["line"] - FIRST_LINE, it["side"]) for it in recording["branches"]], [*expected])

    def test_no_result_is_derived_from_an_annotation(self) -> None:
        for annotation in ("bool", "str", "dict", "str | None"):
            recording = record(f"await {PAY}", annotation)
            self.assertEqual((recording["calls"], recording["declared"][0]["missing"]), ([], ["results"]))

    def test_a_branch_on_a_single_result_has_an_untried_side(self) -> None:
        forms = [
            (f"it = await {PAY}", "it"), ("pass", f"(await {PAY})"), (f"it, = await asyncio.gather({PAY})", "it"),
            ("self.it = await call(pay, 'a')", "self.it"), (f"it = {PAY.replace('execute', 'start')}", "(await it)"),
        ]
        for before, value in forms:
            for results, expected in (("True", [(1, "true")]), ("one_of(True, False)", [])):
                with self.subTest(before, results=results):
                    body = f"{before}\nif not {value}:\n    return 1"
                    self.assert_branches(record(body, "bool", f"{STEPS}, results={{pay: {results}}}"), *expected)

    def test_a_branch_counts_once_the_first_step_is_launched(self) -> None:
        guard = "if not self: return"
        body = f"{guard}\nit = {PAY.replace('execute', 'start')}\n{guard}\nawait it"
        self.assert_branches(record(body), (2, "true"))

    def test_a_branch_counts_once_a_uuid_is_made(self) -> None:
        body = f"if not self: return\nif workflow.uuid4().hex < '0': return\nawait {PAY}"
        self.assert_branches(record(body), (1, "true"))

    def test_a_handler_must_be_entered_unless_the_bounds_prevent_it(self) -> None:
        body = f"""
            try: await {PAY}
            except asyncio.CancelledError: return
            except Exception:
                try: await call('repay', 'o-1')
                except Exception:
                    try: await call('alert', 'o-1')
                    except Exception: pass
        """
        self.assert_branches(record(body, "None", f"{STEPS}, no_effect=['alert']"), (1, "handler"))

    def test_a_request_can_be_repeated_with_another_policy(self) -> None:
        body = f"try: await {PAY}\nexcept Exception:\n %s\n await call(pay, 'o-1', options=FOREVER)"
        options = "steps={pay: None}, errors={pay: ['Error']}"
        self.assertEqual(check_once(program(body % "pass", options=options))[0], PASS)
        body %= "await call('repay', 'o-1', options=FOREVER)"
        self.assertEqual(check_once(program(body, options=STEPS + ", idempotent=[pay]"))[0], DEFECT)

    def test_each_read_of_the_clock_or_of_chance_is_reported(self) -> None:
        for read, side in (
            ("workflow.now().timestamp()", "clock"), ("workflow.time()", "clock"), ("workflow.time_ns()", "clock"),
            ("workflow.random().random()", "random"), ("workflow.random().randint(0, 5)", "random"),
            ("workflow.uuid4().int", "random"), ("functools.partial(datetime.datetime.now)().year", "clock"),
        ):
            with self.subTest(read):
                self.assert_branches(record(f"start = {read}\nawait {PAY}\nreturn start > 3"), (0, side))
        self.assert_branches(record(f"workflow.uuid4()\nawait asyncio.sleep(1)\nawait {PAY}\nworkflow.logger.info('')"))

    @unittest.skipUnless(RAISES_ON_LATE_CANCELLATION, "this SDK drops such a cancellation")
    def test_both_forms_of_a_cancellation_must_undo_the_same_request(self) -> None:
        body = """
            await call(pay, 'a', options=FOREVER)
            try:
                await call(pay, 'b', options=FOREVER)
            except BaseException as error:
                await call('repay', 'b' if isinstance(error, Exception) else %r, repr(error), options=FOREVER)
                raise
        """
        options = f"{STEPS}, refusals={{pay: []}}, cancellation=True"
        self.assertEqual(record(body % "b", "None", options)["problems"], [])
        self.assert_problem(record(body % "a", "None", options), 4, "together with an activity's result")

    def test_a_key_from_the_clock_charges_twice(self) -> None:
        body = """
            key = str(int(workflow.time()))
            try:
                await call(pay, key)
            except Exception:
                await call(pay, %s)
        """
        options = "steps={pay: None}"
        self.assertNotIn("applied-twice", check_once(program(body % "key", options=options))[1])
        self.assertIn("applied-twice", check_once(program(body % "str(int(workflow.time()))", options=options))[1])

    def test_an_activity_that_cannot_fail_after_an_effect_is_a_question(self) -> None:
        first, second = "call('hold', 'o-1', options=FOREVER)", "call(pay, 'o-1', options=FOREVER)"
        steps = "steps={'hold': None, pay: None}"
        self.assert_problem(record(f"await {first}\nawait {second}", "None", steps), 1, "no error of `pay`")
        for answer in ("refusals={pay: []}", "errors={pay: ['Busy']}", "infallible=True"):
            self.assertEqual(record(f"await {first}\nawait {second}", "None", f"{steps}, {answer}")["problems"], [])

        both = record(f"await asyncio.gather({first}, {second})", "None", f"{steps}, refusals={{pay: []}}")
        self.assertIn("no error of `hold`", str(both["problems"]))

    def test_io_in_the_workflow_is_a_problem(self) -> None:
        self.assert_problem(record(f"await {PAY}\nopen(os.devnull).close()"), 1, "does I/O")

    def test_the_bounds_name_what_is_excluded(self) -> None:
        notes = " ".join(record("await call(pay, 'o-1', options=FOREVER)")["notes"])
        for text in ("not cancelled", "non-retryable", "server with the defaults", "itself is not retried"):
            self.assertIn(text, notes)
        self.assertNotIn("not cancelled", str(record(f"await {PAY}", "None", f"{STEPS}, cancellation=True")["notes"]))

    def test_a_call_that_no_test_selects_is_unsupported(self) -> None:
        recording = record("await call('post', 'ship', 'o-1')", "None", "steps={charge: refund}")
        self.assertIn("no `where` selects", recording["nodes"][0]["end"]["message"])

    def test_a_lookup_misses_an_activity_that_takes_effect_late(self) -> None:
        body = """
            try:
                await call('post', 'charge', 'o-1', options=%s)
                await call('verify', 'o-1')
            except Exception:
                if await call('find', 'o-1', options=FOREVER):
                    await call('post', 'refund', 'o-1', options=FOREVER)
                raise
        """
        options = "steps={charge: refund}, no_effect=['find', 'verify'], results={'find': lookup(charge, found=True)}"
        options += ", refusals={'find': []}"
        status, output = check_once(program(body % "FOREVER", options=options))
        self.assertEqual(status, PASS, output)
        status, output = check_once(program(body % "ONCE", options=options))
        self.assertEqual(status, DEFECT, output)
        self.assertIn("Timeout", str(json.loads(output)["machines"][0]["defects"][0]["failures"]))
