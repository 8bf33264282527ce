"""Tests the failure table of pasted code, and the facts of the survey that keep harmless calls out of it."""

import json
import unittest

from support import check_once
from test_pasted import calls, function, problems, program, record, survey

CANCELLING = """def abandon(db, loan):
    copies.release(loan.id)
    loan.state = "abandoned"
    db.commit()

def checkout(db, loan):
    try:
        copies.hold(loan.id)
        loan.state = "open"
        db.commit()
    except Exception:
        abandon(db, loan)
        raise
"""
LOGGING_UNDO = """def restore(order_id):
    log.warning("cannot restore the links")

class Audit:
    def add(self, text): ...

def broken(limit=1 / 0):
    return limit

def checkout(order_id):
    try:
        links.remove(order_id)
    except Exception:
        restore(order_id)
        raise
"""
SHIPPED = """from coordinator_saga import Saga

def charge(order_id): ...
def ship(order_id): ...
def get_tracking(order_id): ...
def save(order_id): ...

def checkout(order_id):
    charge(order_id)
    ship(order_id)
    get_tracking(order_id)
    save(order_id)

saga = Saga(checkout, args=["order-1"], steps={charge: None, ship: None, save: None}, no_effect=[get_tracking])
"""


def rows(source, **roles):
    output = check_once(program(source, **roles).replace("saga.record()", ""))[1]
    return json.loads(output)["machines"][0]["table"]["rows"]


def details(body, key):
    return [call.get(key) for call in survey(function(body))["calls"]]


class Replaced(unittest.TestCase):
    def test_a_function_that_only_logs_is_named_because_its_stand_in_is_taken_to_work(self):
        source = program(LOGGING_UNDO, function="checkout", steps={"links.remove": "restore"})
        output = check_once(source.replace("saga.record()", ""))[1]
        self.assertEqual(json.loads(output)["machines"][0]["table"]["replaced"], ["restore", "Audit.add", "broken"])


class Commits(unittest.TestCase):
    def test_a_commit_that_can_run_without_the_forward_one_has_its_own_role(self):
        table = rows(CANCELLING, steps={"copies.hold": "copies.release", "db.commit": "db.commit 2"})
        self.assertEqual([row["harm"] for row in table if "copies.hold raises an error" in row["failures"]], ["clean"])
        refused = "if not lend(order).ok:\n db.commit()\n raise Stopped\ndb.commit()"
        self.assertIn("db.commit 2", calls(function(refused)))

    def test_a_copied_test_may_have_one_role_for_both(self):
        self.assertEqual(problems(record(CANCELLING, steps={"copies.hold": "copies.release", "db.commit": None},
                                         no_effect=[])), [])

    def test_a_commit_that_redoes_the_work_keeps_its_role(self):
        body = "try:\n db.add(order)\n db.commit()\nexcept Exception:\n db.add(order)\n db.commit()"
        self.assertEqual(calls(function(body)), ["db.add", "db.commit"])

    def test_a_commit_that_saves_a_forward_write_remains_the_step(self):
        for first, is_separate in (("pass", False), ("db.rollback()", True)):
            body = f"try:\n db.add(order)\n lend(order)\nexcept Exception:\n {first}\n db.commit()\n raise\ndb.commit()"
            self.assertEqual("db.commit 2" in calls(function(body)), is_separate, first)


class Details(unittest.TestCase):
    def test_a_select_is_recognised_unless_it_may_write(self):
        for sql, context in (
            ("SELECT a FROM b WHERE c IN (%(c)s)", "select"), ("SELECT take(a) FROM b", None),
            ("SELECT a INTO c FROM b", None), ("SELECT a FROM b; DELETE FROM b", None),
        ):
            self.assertEqual(details(f"db.one({sql!r})", "context"), [context], sql)

    def test_a_call_in_finally_is_marked(self):
        self.assertEqual(details("try: upload(order)\nfinally: spool.close()", "context"), [None, "finally"])

    def test_a_request_has_its_path(self):
        body = "requests.post(f'{API}/v1/orders/{order.id}/pay')\nrequests.post(url='https://example.com/ship?key=1')"
        self.assertEqual(details(body, "path"), ["/v1/orders/*/pay", "/ship"])

    def test_rows_that_differ_only_in_the_length_of_a_loop_are_merged(self):
        table = rows(function("for item in order.items: reserve(item)\ncharge(order)"))
        self.assertEqual(sum("charge raises an error" in str(row["failures"]) for row in table
                             if row["harm"] == "harmful"), 1)


class Advice(unittest.TestCase):
    def test_a_step_that_cannot_be_undone_is_followed_by_a_retry(self):
        steps = dict.fromkeys(["charge", "pack", "ship", "save"])
        pasted = rows(function("charge(order)\npack(order)\nship(order)\nfind(order)\nsave(order)"), steps=steps)
        declared = json.loads(check_once(SHIPPED)[1])["machines"][0]["table"]["rows"]
        for table in (declared, pasted):
            advice = next(row["advice"] for row in table if row["title"].startswith("save"))
            self.assertIn("so keep the steps before it. Retry save", advice)
