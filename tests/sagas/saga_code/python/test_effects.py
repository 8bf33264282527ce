"""Tests how the check counts effects: by request and key, behind lookups, and on each side of a choice."""

import json
import unittest
from typing import Any

from support import DEFECT, INCONCLUSIVE, PASS, check, program

Node = dict[str, Any]
Finding = dict[str, Any]

NEW_KEY = """
def checkout(key):
    for item in ["mug", "pen"]:
        for attempt in ["try-1", "try-2"]:
            try:
                charge(item + attempt)
                break
            except Exception:
                %s
        else:
            ticket(key)
            raise RuntimeError("no attempt is left")
"""
WHOLE_RETRY = """
def checkout(key):
    for attempt in ["try-1", "try-2"]:
        charge(attempt)
        try:
            return status(attempt)
        except Exception:
            %s
    raise RuntimeError("no attempt is left")
"""
HANDLER = """
def checkout(key):
    try:
        charge(key)
    except Exception:
        %s
"""
LOOK_UP = "no_effect=[status], results={status: lookup(charge, found='yes', missing=None)}"
SUCCEEDED, FAILED = {"end": {"kind": "succeeded"}}, {"end": {"kind": "failed", "label": ""}}
ERROR = {"name": "Error", "kind": "error"}


def findings(source: str, key: str = "defects") -> list[Finding]:
    status, output = check(source)
    assert status in (PASS, DEFECT), output
    found: list[Finding] = json.loads(output)["machines"][0][key]
    return found


def kinds(body: str, options: str = "", errors: str = "", prefix: str = "") -> set[str]:
    """Returns the defects of a saga with the step `charge`, in which `refund` and `ticket` never fail."""
    errors = "".join(f"{it}: [], " for it in ("refund", "ticket") if it in body) + errors
    roles = f"steps={{charge: {'refund' if 'refund' in body else None}}}, handovers=[{'ticket' * ('ticket' in body)}]"
    saga = f"saga = Saga(checkout, args=['o-1'], {roles}, errors={{{errors}}}, {options})"
    source = program(f"{body}\n# Saga(", prefix=prefix).replace("if __name__", f"{saga}\nif __name__")
    return {it["kind"] for it in findings(source)}


def call(index: int, then: Node, *failures: Node) -> Node:
    edges = [{"on": "failure", "call": index, "index": place, "to": it} for place, it in enumerate(failures)]
    return {"starts": [index], "edges": [{"on": "result", "call": index, "to": then}, *edges]}


def choice(line: int, sides: dict[int, Node]) -> Node:
    return {"edges": [{"on": "choice", "line": line, "value": value, "to": it} for value, it in sides.items()]}


def printing(root: Node, step: Node, declared: Node, version: int = 3) -> str:
    """Returns a program that prints a recording. A query that can fail, call 0, precedes the step, call 1."""
    nodes = [dict(root)]
    for node in nodes:
        node["edges"] = [dict(it) for it in node.get("edges", [])]
        for edge in node["edges"]:
            nodes.append(dict(edge["to"]))
            edge["to"] = len(nodes) - 1
    recording = {
        "saga-code": version, "kit": "temporal", "name": "pay", "file": "main.py", "line": 1, "judged": True,
        "declared": [{"name": "query", "role": "no-effect"}, {"name": "charge", "role": "step", **declared}],
        "calls": [{"name": "query", "failures": [ERROR]}, {"name": "charge", **step}], "nodes": nodes,
    }
    return f"print({json.dumps(recording, separators=(',', ':'))!r})"


class Keys(unittest.TestCase):
    def test_nothing_excuses_a_new_key_without_an_undo(self):
        self.assertEqual(kinds(NEW_KEY % "pass"), {"applied-twice"})
        self.assertEqual(kinds(NEW_KEY % "ticket(key)", "optional=[charge]"), {"applied-twice"})
        self.assertIn("applied-twice", kinds(WHOLE_RETRY % "pass", "no_effect=[status]", "charge: []"))

    def test_a_new_key_after_an_undo_is_sound(self):
        self.assertEqual(kinds(NEW_KEY % "refund(item + attempt)"), set())
        self.assertEqual(kinds(WHOLE_RETRY % "refund(attempt)", "no_effect=[status]", "charge: []"), set())

    def test_the_last_new_key_can_fail_too(self):
        body = (NEW_KEY % "refund(item + attempt)").partition("        else:")[0]
        self.assertEqual(kinds(body), {"ignored-failure"})

    def test_the_next_item_does_not_replace_one_that_failed(self):
        self.assertEqual(kinds(NEW_KEY % "refund(item + attempt); break"), {"ignored-failure"})

    def test_a_key_applies_nothing_after_its_undo(self):
        body = HANDLER % "refund(key)\n        try: charge(key)\n        except Exception: ticket(key); raise"
        self.assertEqual(kinds(body, errors="charge: [OSError]"), set())
        self.assertEqual(kinds(body, "idempotent=[charge]"), {"ignored-failure"})

    def test_a_handover_excuses_only_a_reported_failure(self):
        self.assertEqual(kinds(HANDLER % "ticket(key); raise"), set())
        self.assertEqual(kinds(HANDLER % "ticket(key)"), {"ignored-failure"})

    def test_a_wait_for_a_person_excuses_no_duplicate(self):
        body = "async " + HANDLER.strip().replace("charge", "await charge")
        body %= "try: await charge(%s)\n        finally: await ticket(key); await asyncio.Event().wait()"
        self.assertEqual(kinds(body % "key", prefix="async "), set())
        self.assertEqual(kinds(body % "'new'", prefix="async "), {"applied-twice"})

    def test_another_result_excuses_no_duplicate(self):
        body = NEW_KEY.replace("charge(item + attempt)", "if not charge(item + attempt): continue")
        options = "optional=[charge], results={charge: one_of(True, False)}"
        refuses = "optional=[charge], results={charge: True}, refusals={charge: [returns(False)]}"
        self.assertEqual(kinds(body % "refund(item + attempt)", refuses), set())
        self.assertEqual(kinds(body.replace(', "pen"', "") % "pass", options), {"applied-twice"})

    def test_a_handover_does_not_excuse_a_step_beside_its_fallback(self):
        source = program(HANDLER % "ticket(key); reserve(key)", "fallbacks={charge: reserve}, errors={ticket: []}")
        (defect,) = findings(source.replace(": release", ": None").replace(": refund", ": None"))
        self.assertIn("fallback", defect["fix"])


class Lookups(unittest.TestCase):
    def test_a_lookup_finds_every_effect_but_a_late_one(self):
        body = HANDLER % "if status(key): refund(key)\n        raise"
        self.assertEqual(kinds(body, LOOK_UP, "status: [], charge: [OSError]"), set())
        self.assertEqual(kinds(body, LOOK_UP, "status: []"), {"skipped-compensation"})

    def test_a_late_request_can_arrive_between_two_lookups(self):
        body = HANDLER % "if status(key) or not status(key): refund(key)\n        raise"
        self.assertEqual(kinds(body, LOOK_UP, "status: [], charge: [OSError]"), set())
        self.assertEqual(kinds(body, LOOK_UP, "status: []"), {"skipped-compensation"})


class Attempts(unittest.TestCase):
    def test_an_attempt_can_take_effect_after_a_later_one_is_refused(self):
        failures = [{"name": "Declined", "kind": "refusal"}, {"name": "Timeout", "kind": "timeout", "retried": True}]
        root, step = call(0, call(1, SUCCEEDED, FAILED), FAILED), {"attempts": None, "failures": failures}
        self.assertTrue(findings(printing(root, step, {"idempotent": True})))
        self.assertFalse(findings(printing(root, step, {"intended": ["remembers-refusal"]})))
        status, output = check(printing(root, step, {"idempotent": True}, version=1))
        self.assertEqual((status, json.loads(output)["machines"][0]["defects"]), (INCONCLUSIVE, []))

    def test_a_call_that_the_engine_repeats_must_be_idempotent(self):
        source = printing(call(0, call(1, SUCCEEDED), FAILED), {"repeats": True}, {})
        self.assertEqual([it["kind"] for it in findings(source, "requirements")], ["must-be-idempotent"])


class Choices(unittest.TestCase):
    def test_a_choice_may_skip_a_step_but_a_fault_may_not(self):
        test = choice(7, {True: call(1, SUCCEEDED), False: SUCCEEDED})
        self.assertFalse(findings(printing(call(0, test, test), {}, {})))
        (defect,) = findings(printing(call(0, test, SUCCEEDED), {}, {}))
        self.assertEqual(defect["kind"], "ignored-failure")

    def test_a_run_names_only_the_choices_that_matter(self):
        node = choice(4, {1: SUCCEEDED, 2: call(1, choice(7, {True: SUCCEEDED, False: FAILED}))})
        for line in range(10, 18):
            node = choice(line, {True: node, False: node})
        (defect,) = findings(printing(call(0, node, FAILED), {}, {}))
        self.assertEqual(defect["failures"], ["the loop on line 4 has 2 items", "the test on line 7 is false"])
