"""Tests the requirements that excuse an ending, and that following each kind of advice removes its finding."""

import json
import textwrap
import unittest

from support import DEFECT, INCONCLUSIVE, PASS, check_once, program

ONE = "steps={charge: None}"
UNDONE = "steps={charge: refund}"
BOTH = "steps={reserve: release, charge: refund}"
FINAL = "steps={reserve: release, charge: None, status: None}"
ALERTS = ", handovers=[ticket]"


def guarded(call: str, *handler: str) -> str:
    return "\n".join([f"try: {call}", "except Exception:", textwrap.indent("\n".join(handler), "    "), ""])


def undo(name: str) -> str:
    return guarded(f"{name}(key)", "ticket(key)")


def check(body: str, roles: str) -> tuple[int, dict]:
    declaration = f"def declare(): return Saga(checkout, args=['o-1'], {roles})"
    source = f"def checkout(key):\n{textwrap.indent(body, '    ')}\n{declaration}"
    status, output = check_once(program(source) + "saga = declare()")
    return status, json.loads(output)["machines"][0]


def findings(body: str, roles: str) -> list[dict]:
    report = check(body, roles)[1]
    return [*report["defects"], *report["requirements"]]


def kinds(found: list[dict]) -> list[str]:
    return [finding["kind"] for finding in found]


ALERTED = guarded("charge(key)", "ticket(key)", "raise")
WRAPPED = guarded("charge(key)", "raise ValueError('not paid')")
REFUNDED = guarded("charge(key)", undo("refund"), "raise")
RESERVED = guarded("reserve(key)", undo("release"), "raise")
SOUND = RESERVED + guarded("charge(key)", undo("refund"), undo("release"), "raise")
SHIPPED = RESERVED + guarded("charge(key)", undo("release"), "ticket(key)", "raise")
RETRIED = "for attempt in range(2):\n    try: return charge(key%s)\n    except Exception: pass\n"


class LostReplies(unittest.TestCase):
    def test_the_own_error_of_a_complete_saga_is_a_caution(self):
        for body in ("charge(key)", guarded("charge(key)", "print('failed')", "raise")):
            status, report = check(body, ONE)
            self.assertEqual((status, kinds(report["cautions"])), (INCONCLUSIVE, ["lost-reply"]), report)
            self.assertIn("must-check-outcome", kinds(report["requirements"]))

    def test_any_other_lost_reply_is_a_defect(self):
        for body, roles in (
            (WRAPPED, ONE),
            (guarded("charge(key)", "return False") + "return True", f"{ONE}, succeeded=bool"),
            (guarded("charge(key)", "refund(None)", "raise"), UNDONE),
            ("charge(key)\n" + guarded("status(key)", "ticket(key)", "raise"),
             "steps={charge: None, status: None}" + ALERTS),
            (guarded("charge(key)", "reserve(key)", "raise"), "steps={charge: None, reserve: None}"),
            (guarded("charge(key)", "charge(key, 2)"), ONE),
        ):
            with self.subTest(body):
                self.assertEqual(check(body, roles)[0], DEFECT)

    def test_a_lost_reply_hides_no_defect_with_the_same_cause(self):
        wraps_timeouts = "try: charge(key)\nexcept TimeoutError: raise ValueError('not paid')"
        wraps_sometimes = guarded("charge(key)", "if status(key) == 'b': raise ValueError('not paid')", "raise")
        answers = ", no_effect=[status], errors={status: []}, results={status: one_of('a', 'b')}"
        for body, roles in (
            (wraps_timeouts, ONE),
            (wraps_sometimes, ONE + answers),
            (RESERVED + "charge(key)", "steps={reserve: release, charge: None}" + ALERTS),
        ):
            with self.subTest(body):
                status, report = check(body, roles)
                self.assertEqual(status, DEFECT)
                self.assertIn("must-check-outcome", kinds(report["requirements"]))

    def test_an_acceptance_of_a_lost_reply_or_a_failed_alert_stays_in_use(self):
        for body, roles in (("charge(key)", ONE), (ALERTED, ONE + ALERTS)):
            status, report = check(body, f"{roles}, accepted=[finding('no-compensation', charge, reason='Rare')]")
            self.assertEqual((status, len(report["accepted"]), report.get("warnings", [])), (PASS, 1, []))


class Alerts(unittest.TestCase):
    def test_the_delivery_of_an_alert_is_a_requirement(self):
        status, report = check(guarded("charge(key)", "ticket(key)", "raise ValueError"), ONE + ALERTS)
        self.assertEqual(status, PASS, report)
        self.assertIn("must-deliver-alert", kinds(report["requirements"]))

    def test_a_failed_alert_does_not_excuse_a_false_success(self):
        body = guarded("charge(key)", guarded("ticket(key)", "return"), "raise")
        self.assertIn("ignored-failure", kinds(findings(body, ONE + ALERTS)))


# The kind of finding, a part of its advice, and the code with its roles before and after following the advice.
ADVICE = [
    ("no-compensation", "Undo charge when it fails", (WRAPPED, ONE), (REFUNDED, UNDONE + ALERTS)),
    ("no-compensation", "When charge has used up its attempts", (RETRIED % "" + "raise ValueError", ONE),
     (RETRIED % "" + "ticket(key)\nraise ValueError", ONE + ALERTS)),
    ("no-compensation", "Undo reserve when charge fails",
     ("reserve(key)\n" + REFUNDED, "steps={reserve: None, charge: refund}" + ALERTS), (SOUND, BOTH + ALERTS)),
    ("skipped-compensation", "Call release too", (RESERVED + REFUNDED, BOTH + ALERTS), (SOUND, BOTH + ALERTS)),
    ("skipped-compensation", "Handle this failure of charge",
     (RESERVED + "charge(key)", "steps={reserve: release, charge: None}" + ALERTS),
     (SHIPPED, "steps={reserve: release, charge: None}" + ALERTS)),
    ("skipped-compensation", "Call release when reserve itself fails",
     (SOUND.replace(RESERVED, "reserve(key)\n"), BOTH + ALERTS), (SOUND, BOTH + ALERTS)),
    ("skipped-compensation", "keep the steps before it. Retry status", (SHIPPED + "status(key)", FINAL + ALERTS),
     (SHIPPED + guarded("status(key)", guarded("status(key)", "ticket(key)", "raise")), FINAL + ALERTS)),
    ("skipped-compensation", "catch its error and go on",
     (REFUNDED + "status(key)", f"{UNDONE}{ALERTS}, no_effect=[status]"),
     (REFUNDED + guarded("status(key)", "pass"), f"{UNDONE}{ALERTS}, no_effect=[status]")),
    ("failed-compensation", "Retry refund", (guarded("charge(key)", "refund(key)", "raise"), UNDONE),
     (REFUNDED, UNDONE + ALERTS)),
    ("silent-outage", "When refund has used up its attempts",
     (guarded("charge(key)", guarded("refund(key)", guarded("refund(key)", "pass")), "raise"), UNDONE),
     (guarded("charge(key)", guarded("refund(key)", undo("refund")), "raise"), UNDONE + ALERTS)),
    ("lost-input", "If the compensation needs that result, alert a person",
     ("paid = None\n" + guarded("paid = charge(key)", "refund(paid)", "raise"), UNDONE), (ALERTED, ONE + ALERTS)),
    ("ignored-failure", "Roll back and report a failure", (guarded("charge(key)", "pass"), ONE),
     (REFUNDED, UNDONE + ALERTS)),
    ("ignored-failure", "Report a failure after the alert", (guarded("charge(key)", "ticket(key)"), ONE + ALERTS),
     (ALERTED, ONE + ALERTS)),
    ("applied-twice", "Repeat charge with the same arguments",
     (RETRIED % ", attempt" + "ticket(key)\nraise ValueError", ONE + ALERTS),
     (RETRIED % "" + "ticket(key)\nraise ValueError", ONE + ALERTS)),
    ("must-be-idempotent", "list it in `idempotent`", (RETRIED % "" + "ticket(key)\nraise ValueError", ONE + ALERTS),
     (RETRIED % "" + "ticket(key)\nraise ValueError", f"{ONE}{ALERTS}, idempotent=[charge]")),
    ("must-finish-rollback", "Call release on this path too",
     (RESERVED + guarded("charge(key)", guarded("refund(key)", "ticket(key)", "raise"), undo("release"), "raise"),
      BOTH + ALERTS), (SOUND, BOTH + ALERTS)),
]


class Advice(unittest.TestCase):
    def test_following_the_advice_removes_the_finding(self):
        for kind, text, before, after in ADVICE:
            with self.subTest(text):
                advice = [finding["fix"] for finding in findings(*before) if finding["kind"] == kind]
                self.assertTrue(any(text in fix for fix in advice), findings(*before))
                status, report = check(*after)
                self.assertEqual(status, PASS, report["summary"])
                self.assertNotIn(kind, kinds(report["requirements"]))

    def test_no_advice_rolls_back_past_a_step_without_a_compensation(self):
        for last in ("status(key)", guarded("status(key)", "pass"), guarded("status(key)", "raise ValueError")):
            for defect in check(SHIPPED + last, FINAL + ALERTS)[1]["defects"]:
                self.assertNotRegex(defect["fix"], "release|Roll back and")

    def test_a_plain_failure_comes_first(self):
        defects = check(SOUND.replace(RESERVED, "reserve(key)\n") + "status(key)",
                        f"{BOTH}{ALERTS}, no_effect=[status]")[1]["defects"]
        self.assertEqual([defect["message"].split()[1] for defect in defects], ["status", "reserve"])
