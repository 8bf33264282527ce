"""Tests sound programs that resemble mistakes, and the mistakes that they resemble."""

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from support import load

PROGRAM = """from support_kit import *
def checkout(order):
    paid = None
    %s
def charge(order, extra=None, **options): ...
def refund(order=None, reason=None, **options): ...
def note(order, text, **options): ...
def confirm(order): ...
def ticket(order): ...
saga = Saga(checkout, args=["o-1"], %s)
"""
UNDO = "steps={charge: refund}, no_effect=[confirm], errors={refund: []}"
REUSE = "steps={note: None}, optional=[note], no_effect=[confirm]"
ALERT = "steps={charge: None}, handovers=[ticket], errors={ticket: []}"


def record(body: str, options: str) -> dict[str, Any]:
    recording: dict[str, Any] = load(PROGRAM % (body.replace("\n", "\n    "), options)).saga.recording(1, 1)
    return recording


def review(recording: dict[str, Any], *options: str) -> dict[str, Any]:
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "recording")
        file.write_text(json.dumps(recording, separators=(",", ":")), encoding="utf-8")
        command = [os.environ["COORDINATOR"], "saga", "check", "--json", *options, "--exec", "--", "cat", str(file)]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode != 2, done.stderr
    machine: dict[str, Any] = json.loads(done.stdout)["machines"][0]
    return {**machine, "status": done.returncode}


def outcome(body: str, options: str) -> str:
    """Returns the kinds of the defects and the messages of the gaps, the lines of the cautions, or "pass"."""
    machine = review(record(body, options))
    if not machine["defects"] and not machine["gaps"]:
        lines = [f"line {caution['line']}" for caution in machine["cautions"]]
        assert machine["status"] == (3 if lines else 0), machine
        return " ".join(["caution", *lines]) if lines else "pass"
    return str([defect["kind"] for defect in machine["defects"]] + [gap["message"] for gap in machine.get("gaps", [])])


def undoing(arguments: str) -> str:
    return f"try: charge(order); confirm(order)\nexcept Exception: refund({arguments}); raise"


def alerting(handler: str, usual: str) -> str:
    return f"try: paid = charge(order)\nexcept Exception:\n    ticket(order)\n    {handler}\nreturn {usual}"


class EmptyArguments(unittest.TestCase):
    def test_an_empty_keyword_beside_the_key_is_a_caution(self):
        for arguments in ("order, reason=None", "order, note=''"):
            self.assertEqual(outcome(undoing(arguments), UNDO), "caution line 5")
        self.assertEqual(outcome(undoing("order"), UNDO), "pass")

    def test_the_caution_names_the_argument_and_no_value(self):
        machine = review(record(undoing("order, reason=None"), UNDO))
        self.assertIn("`reason`", machine["cautions"][0]["message"])
        self.assertNotIn("o-1", json.dumps(machine))

    def test_the_caution_fails_a_strict_check(self):
        self.assertEqual(review(record(undoing("order"), UNDO), "--strict")["status"], 0)
        self.assertEqual(review(record(undoing("order, reason=None"), UNDO), "--strict")["status"], 1)

    def test_an_empty_id_or_positional_argument_is_a_gap(self):
        for arguments in ("None", "charge_id=None", "key=None", "charge=None", "reason=None, payment_ref=''"):
            with self.subTest(arguments):
                self.assertIn("always gets an empty", outcome(undoing(f"order, {arguments}"), UNDO))

    def test_an_empty_keyword_needs_a_shared_key(self):
        for arguments in ("reason=None", "'card', reason=None", "order, reason=paid"):
            with self.subTest(arguments):
                body = undoing(arguments).replace("charge(", "paid = charge(")
                self.assertNotRegex(outcome(body, UNDO), "^(pass|caution)")


class ReusedSteps(unittest.TestCase):
    HANDLER = "try: note(order, 'paid')\nexcept Exception: return\ntry: confirm(order)\nexcept Exception: %s"

    def test_a_step_may_be_reused_after_another_call_fails(self):
        handler = "\n    try: note(order, 'no receipt')\n    except Exception: pass"
        self.assertEqual(outcome(self.HANDLER % handler, REUSE), "caution line 8")
        self.assertEqual(outcome(self.HANDLER % "note(order, 'no receipt')", REUSE), "['no-compensation']")

    def test_a_reuse_that_is_undone_needs_no_caution(self):
        handler = "note(order, 'no receipt'); refund(order, 'paid'); refund(order, 'no receipt'); raise"
        roles = "steps={note: refund}, no_effect=[confirm], errors={note: [], refund: []}"
        body = self.HANDLER.replace("try: note(order, 'paid')\nexcept Exception: return", "note(order, 'paid')")
        self.assertEqual(outcome(body % handler, roles), "pass")

    def test_the_reuse_may_come_from_the_same_line(self):
        body = "def add(text):\n    try: note(order, text)\n    except Exception: pass\nadd('paid')\n"
        body += "try: confirm(order)\nexcept Exception: add('no receipt')"
        self.assertEqual(outcome(body, REUSE), "caution line 5")

    def test_a_request_that_looks_like_a_replacement_does_not_pass(self):
        for handler in (
            "note(order, 'try-2')", "note(order, 'paid', key='again')", "note(order, 'again', amount=250)",
            "note('other', 'no receipt')", "note(order, 'again'); confirm(order)",
        ):
            with self.subTest(handler):
                body = self.HANDLER % f"\n    try: {handler}\n    except Exception: pass"
                self.assertIn("twice", outcome(body, REUSE))

    def test_a_request_after_the_failure_of_its_own_step_is_a_replacement(self):
        body = "try: note(order, 'paid')\nexcept Exception: note(order, 'again')\n"
        body += "try: confirm(order)\nexcept Exception: pass"
        self.assertIn("applied-twice", outcome(body, REUSE))

    def test_a_loop_around_both_calls_is_a_retry(self):
        body = "for text in ('ups', 'dhl'):\n    try: note(order, text)\n    except Exception: return\n"
        body += "    try: return confirm(order)\n    except Exception: pass"
        self.assertIn("applied-twice", outcome(body, REUSE))


class Acceptances(unittest.TestCase):
    def review(self, arguments: str, *entries: str) -> dict[str, Any]:
        accepted = ", ".join(f"finding({it}, reason='Private')" for it in entries)
        return review(record(undoing(arguments), f"{UNDO}, accepted=[{accepted}]"))

    def test_an_accepted_caution_is_listed_without_its_reason(self):
        machine = self.review("order, reason=None", "'empty-argument', refund, 'reason'")
        self.assertEqual(machine["status"], 0)
        self.assertIn('accepts a caution with `finding("empty-argument", "refund", "reason"', str(machine["bounds"]))
        self.assertNotIn("Private", str(machine))

    def test_an_entry_covers_only_its_kind_and_names(self):
        for entry in ("'empty-argument', refund, 'note'", "'reused-step', refund, 'reason'", "'empty-argument'"):
            with self.subTest(entry):
                machine = self.review("order, reason=None", entry)
                self.assertEqual((machine["status"], len(machine["cautions"])), (3, 1))
                self.assertIn("matches no caution", machine["warnings"][0])

    def test_accepted_cautions_do_not_crowd_out_an_open_one(self):
        names = [f"note_{letter}" for letter in "abcdefghijklmnopqrstuvwxyz"]
        arguments = ", ".join(["order", *(f"{name}=None" for name in names)])
        machine = self.review(arguments, *(f"'empty-argument', refund, '{name}'" for name in names[:-1]))
        self.assertEqual(machine["status"], 3)
        self.assertIn("`note_z`", machine["cautions"][0]["message"])

    def test_an_unknown_kind_is_an_error(self):
        with self.assertRaisesRegex(AssertionError, 'invalid entry of the kind "empty-arguments"'):
            self.review("order", "'empty-arguments', refund")


class RepeatedCompensations(unittest.TestCase):
    def test_only_a_repeat_after_a_success_is_a_caution(self):
        twice = undoing("order); refund(order")
        self.assertEqual(outcome(twice, UNDO), "caution line 5")
        self.assertEqual(outcome(twice, UNDO + ", idempotent=[refund]"), "pass")

        retry = "try: charge(order); confirm(order)\nexcept Exception:\n    while True:\n"
        retry += "        try: refund(order); break\n        except Exception: pass\n    raise"
        self.assertEqual(outcome(retry, "steps={charge: refund}, no_effect=[confirm]"), "pass")

    def test_each_request_may_be_undone_once(self):
        body = "try: charge(order, 'a'); charge(order, 'b'); confirm(order)\n"
        body += "except Exception: refund(order, 'b'); refund(order, 'a'); %s raise"
        self.assertEqual(outcome(body % "", UNDO), "pass")
        self.assertEqual(outcome(body % "refund(order, 'b');", UNDO), "caution line 5")


class ResultsWithoutAlerts(unittest.TestCase):
    BODY = "try: charge(order); confirm(order)\nexcept Exception: %s\nreturn True"
    QUESTION = r"^\['an incomplete run returns another result[^']*'\]$"

    def test_another_result_after_a_rollback_is_a_question(self):
        body = self.BODY % "refund(order); return False"
        self.assertRegex(outcome(body, UNDO), self.QUESTION)
        self.assertEqual(outcome(body, UNDO + ", succeeded=bool"), "pass")

    def test_an_early_return_does_not_make_it_a_success(self):
        body = "if not ticket(order): return False\n" + self.BODY % "refund(order); return False"
        roles = UNDO.replace("[confirm]", "[confirm, ticket]") + ", results={ticket: one_of(True, False)}"
        self.assertRegex(outcome(body, roles), self.QUESTION)

    def test_the_result_of_any_success_stays_a_defect(self):
        self.assertIn("ignored-failure", outcome(self.BODY % "refund(order)", UNDO))
        body = "try: charge(order)\nexcept Exception: refund(order); return 'no mail'\n"
        body += "try: confirm(order)\nexcept Exception: return 'no mail'\nreturn 'ok'"
        self.assertIn("ignored-failure", outcome(body, UNDO))

    def test_a_missing_rollback_is_a_defect_whatever_the_result_means(self):
        body = "try: charge(order)\nexcept Exception: return False\nreturn True"
        self.assertIn("no-compensation", outcome(body, "steps={charge: None}"))


class FailedAlerts(unittest.TestCase):
    def outcome(self, *handler: str) -> str:
        body = "\n    ".join(["try: charge(order); confirm(order)\nexcept Exception:", *handler, "raise"])
        return outcome(body, UNDO + ", handovers=[ticket]")

    def test_the_alert_whose_failure_skips_a_compensation_has_a_caution(self):
        for handler, line in (
            (["ticket(order)", "refund(order)"], 6),
            (["try: ticket(order)", "except TimeoutError: pass", "refund(order)"], 6),
            (["try: ticket(order)", "except Exception: ticket(order)", "refund(order)"], 7),
        ):
            with self.subTest(handler):
                self.assertEqual(self.outcome(*handler), f"caution line {line}")

    def test_a_guarded_or_final_alert_has_none(self):
        for handler in (
            ["try: ticket(order)", "except Exception: pass", "refund(order)"],
            ["try: ticket(order)", "finally: refund(order)"],
            ["refund(order)", "ticket(order)"],
        ):
            with self.subTest(handler):
                self.assertEqual(self.outcome(*handler), "pass")


class LostReplies(unittest.TestCase):
    def test_the_acceptance_that_the_caution_names_removes_it(self):
        for body, roles in (
            ("charge(order)", "steps={charge: None}"),
            ("try: charge(order)\nexcept Exception: charge(order)", "steps={charge: None}"),
            ("charge(order)\ntry: confirm(order)\nexcept Exception: refund(order); raise", UNDO),
            ("try: charge(order); confirm(order)\nexcept TimeoutError: refund(order); raise",
             UNDO.replace("[]", "[], confirm: [TimeoutError]")),
        ):
            with self.subTest(body):
                recording = record(body, roles)
                machine = review(recording, "--strict")
                self.assertEqual((machine["status"], machine["defects"]), (1, []))

                (caution,) = machine["cautions"]
                ((kind, tasks),) = re.findall(r'`finding\("(.+?)", (.+), reason', caution["fix"])
                recording["accepted"] = [{"kind": kind, "tasks": json.loads(f"[{tasks}]"), "reason": "Reconciled"}]
                machine = review(recording, "--strict")
                self.assertEqual((machine["status"], len(machine["accepted"])), (0, 1))

    def test_another_acceptance_leaves_the_caution(self):
        roles = "steps={confirm: None, charge: None}, accepted=[finding('no-compensation', confirm, reason='Free')]"
        self.assertEqual(outcome("confirm(order)\ncharge(order)", roles), "caution line 5")

    def test_only_the_unchanged_exception_is_the_own_error_of_a_step(self):
        for handler, expected in (
            ("raise error", "caution line 4"),
            ("raise type(error)(*error.args)", "['no-compensation']"),
            ("error.args = ('not charged',); raise", "['no-compensation']"),
        ):
            with self.subTest(handler):
                body = f"try: charge(order)\nexcept Exception as error: {handler}"
                self.assertEqual(outcome(body, "steps={charge: None}"), expected)

    def test_an_older_recording_needs_the_whole_name_of_the_error(self):
        for name, status in (("KeyError", 3), ("KeyErrorNotCharged", 1)):
            recording = record("charge(order)", "steps={charge: None}, errors={charge: [KeyError]}")
            end = recording["nodes"][-1]["end"]
            del end["own_error"]
            end["detail"] = end["detail"].replace("KeyError", name)
            self.assertEqual(review(recording)["status"], status)


class ResultsAfterAlerts(unittest.TestCase):
    def test_another_result_is_a_caution(self):
        for own, usual in (
            ("'pending review'", "None"), ("'pending review'", "paid"), ("False", "True"), ("None", "'ok'"),
            ("202", "200"), ("{'state': 'pending'}", "{'state': 'ok', 'receipt': paid}"), ("False, None", "True, paid"),
        ):
            with self.subTest(own=own, usual=usual):
                self.assertEqual(outcome(alerting(f"return {own}", usual), ALERT), "caution line 7")

    def test_the_caution_fails_a_strict_check(self):
        self.assertEqual(review(record(alerting("raise", "'ok'"), ALERT), "--strict")["status"], 0)
        self.assertEqual(review(record(alerting("return 'pending'", "'ok'"), ALERT), "--strict")["status"], 1)

    def test_no_value_is_reported(self):
        self.assertNotIn("pending review", json.dumps(review(record(alerting("return 'pending review'", "1"), ALERT))))

    def test_a_result_that_differs_only_by_the_value_of_the_step_is_a_defect(self):
        for handler, usual in (
            ("pass", "'ok'"), ("pass", "paid"), ("paid = 'unknown'", "paid"), ("return None", "paid"),
            ("pass", "f'ok {paid}'"), ("pass", "True, paid"), ("pass", "{'state': 'ok', 'receipt': paid}"),
            ("return {'state': 'ok'}", "{'state': 'ok', 'receipt': paid}"),
            ("return {'receipt': 'none'}", "{'receipt': paid}"), ("pass", "[paid] if paid else []"),
            ("pass", "{'state': 'ok', 'count': len([paid] if paid else [])}"), ("pass", "paid and paid.upper()"),
        ):
            with self.subTest(handler=handler, usual=usual):
                self.assertIn("ignored-failure", outcome(alerting(handler, usual), ALERT))

    def test_a_declared_test_of_success_decides(self):
        body = alerting("return 'pending'", "'ok'")
        self.assertIn("ignored-failure", outcome(body, ALERT + ", succeeded=bool"))
        self.assertEqual(outcome(body, ALERT + ", succeeded=lambda result: result == 'ok'"), "pass")

    def test_another_result_needs_an_alert(self):
        body = "try: charge(order)\nexcept TimeoutError: ticket(order); raise\nexcept Exception: return 'pending'"
        self.assertRegex(outcome(body, ALERT), "no-compensation.*declare `succeeded`")

    def test_another_result_excuses_no_duplicate(self):
        body = alerting("try: charge(order, 'try-2')\n    finally: return 'pending'", "'ok'")
        self.assertIn("applied-twice", outcome(body, ALERT))

    def test_an_older_recording_is_a_defect_that_names_the_remedy(self):
        recording = record(alerting("return 'pending'", "'ok'"), ALERT)
        for node in recording["nodes"]:
            node.pop("differs", None)
        self.assertRegex(review(recording)["defects"][0]["fix"], "declare `succeeded`")
