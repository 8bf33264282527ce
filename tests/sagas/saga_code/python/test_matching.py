"""Tests how the importer matches the requests that the kit records."""

import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from support import record

STEPS = "steps={reserve: release, charge: refund}, errors={release: [], refund: []}"
ITEMS = "steps={reserve: release}, errors={release: []}"
SHARED = "steps={reserve: release, charge: release}, errors={release: []}"
WALLET = "steps={debit: credit}, errors={credit: []}"
ALERTS = "steps={charge: None}, handovers=[ticket], errors={ticket: []}"
REPEATS = "accepted=[finding('repeated-request', reserve, reason='The items are equal')]"
ONLY_OTHER_VALUE = r"^\['caution other-value'\]$"
BODY = """
def debit(wallet, amount, key=None): ...
def credit(wallet, amount, key=None): ...
def send(*args, **options) -> None: ...
def checkout(key):
    held = paid = None; done = []; order = {"items": ["a", "b"]}
    try:
        %s
    except Exception:
        %s
        raise
"""


def recording(forward: str, rollback: str, options: str) -> str:
    body = BODY % tuple(it.replace("\n", "\n        ") for it in (forward, rollback))
    # The calls are defined after the body, so the declaration is made on first use.
    saga = f"class saga: recording = lambda *bounds: Saga(checkout, args=['o-1'], {options}).recording(*bounds)"
    return json.dumps(record(body + saga), separators=(",", ":"))


def outcome(forward: str, rollback: str, options: str) -> str:
    """Returns "pass", or the kinds of the defects and cautions and the messages of the gaps."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "recording")
        file.write_text(recording(forward, rollback, options), encoding="utf-8")
        command = [os.environ["COORDINATOR"], "saga", "check", "--json", "--exec", "--", "cat", str(file)]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode in (0, 2):
        return done.stderr if done.returncode else "pass"
    (machine,) = json.loads(done.stdout)["machines"]
    # These sagas have a rollback whether or not a failure can reach it.
    cautions = [f"caution {it['kind']}" for it in machine["cautions"] if it["kind"] != "untried-branch"]
    found = [f"defect {it['kind']}" for it in machine["defects"]] + [it["message"] for it in machine["gaps"]]
    return str(found + cautions) if found or cautions else "pass"


class Matching(unittest.TestCase):
    def expect(self, forward, options, cases):
        for rollback, expected in cases.items():
            with self.subTest(forward=forward, rollback=rollback):
                self.assertRegex(outcome(forward, rollback, options), "^pass$" if expected == "pass" else expected)

    def test_a_compensation_is_matched_to_its_item(self):
        self.expect("for it in order['items']: reserve(order, it)", ITEMS, {
            "for it in 'ba': release({'sku': it}, order)": "pass",
            "for it in 'bb': release({'sku': it}, order)": "defect",
            "release(order)": "could undo several requests",
        })
        self.expect("for it in 'ab': reserve(key, it)", ITEMS, {"for it in 'ab': release(f'/{key}/{it}')": "pass"})

    def test_a_missing_id_is_blind_in_any_form(self):
        forms = ("paid", "{'payment': {'id': paid}}", "f'/charges/{paid}'", "paid, key", "None", "'card', paid")
        cases = {f"release(key); refund({it})": "lost-input" for it in forms}
        self.expect("paid = charge('card'); reserve(key)", STEPS, cases)
        self.expect("reserve(key)", ITEMS, {"release(key, None)": "pass"})

    def test_a_value_of_another_step_is_a_gap(self):
        cases = {f"release('bob', 100); refund({it})": "gets a value of `reserve`" for it in ("held", "'bob', 100")}
        self.expect("held = reserve('bob', 100); charge('alice', 100)", STEPS, cases)

    def test_an_unrelated_key_is_a_gap(self):
        self.expect("import uuid; held = str(uuid.uuid4()); reserve(held)", ITEMS, {
            "release(held)": "pass", "release(key)": ONLY_OTHER_VALUE, "release(str(uuid.uuid4()))": "gets another id",
        })
        self.expect("reserve({'order_id': key + ':do'})", ITEMS, {
            "release({'order_id': key + ':undo'})": ONLY_OTHER_VALUE,
            "release({'order_id': 'ann'})": "gets another id",
        })

    def test_only_ids_and_places_must_agree(self):
        select = "where(send, lambda action, *_, **__: action == {0!r}, name={0!r})"
        step, undo = select.format("hold"), select.format("free")
        options = f"steps={{{step}: (undo := {undo})}}, errors={{undo: []}}"
        for given, cases in {
            "'north'": {"'north'": "pass", "'south'": "other-value", "'south wing'": "other-value"},
            "'east'": {"'east wing'": "other-value", "'east:undo'": "pass", "'east', 'at once'": "other-value"},
            "'east wing'": {"'east'": "other-value"},
            "'north', 'box'": {"'box', 'south'": "other-value", "'box', 'north'": "pass"},
            "f'{key}:north'": {"f'{key}:south'": "other-value"},
            "'/north/hold'": {"'/south/release'": "other-value", "f'/north/{key}/release'": "pass"},
            "lager='nord'": {"lager='sued'": "other-value", "lager='nord'": "pass"},
            "lager=1": {"lager=2": "other-value"},
            "{'id': 'north'}": {"{'id': 'south'}": "other-value"},
            "{'site': 'a'}, site='a'": {"{'site': 'a'}, site='b'": "other-value"},
            "sites=['a', 'b']": {"sites=['a', 'c']": "other-value", "sites=['b', 'a']": "pass"},
            "note='a', eilig=True": {"note='b', eilig=False": "pass"},
            "'PENDING'": {"'CANCELLED'": "pass", "f'order {key} timed out'": "pass", "'payment_failed'": "pass"},
            "to='paid'": {"to='refunded'": "pass", "to='bob'": "other-value"},
            "seat='a'": {"seat='b'": "other-value"},
            "account_status='on'": {"account_status='off'": "pass"},
        }.items():
            rollbacks = {f"send('free', key, {it})": expected for it, expected in cases.items()}
            self.expect(f"send('hold', key, {given})", options, rollbacks)

    def test_a_place_or_an_item_that_only_one_call_gets_is_a_caution(self):
        options = "steps={send: (undo := where(send, lambda action, *_, **__: action == 'free', name='free'))}"
        for given, cases in {
            "warehouse='east'": {"": "other-value", "'east'": "pass", "url='/east/7'": "pass"},
            "": {"warehouse='east'": "other-value", "warehouse=None": "pass"},
            "warehouse={'id': 'east'}": {"warehouse='west'": "other-value", "warehouse='east'": "pass"},
            "city='Oslo'": {"": "other-value", "'Oslo'": "pass"},
            "amount=5, gift=True": {"": "pass"},
            "seats=['a', 'b']": {
                "seats=['a']": "other-value", "seats=[]": "other-value", "seat='b'": "other-value",
                "seats=['b', 'a']": "pass", "": "other-value",
            },
            "lines=[{'sku': 'a', 'kind': 'box'}, {'sku': 'b', 'kind': 'box'}]": {
                "skus=['a'], kind='box'": "other-value", "skus=['a', 'b'], kind='box'": "pass",
                "skus=['a', 'b']": "other-value", "kind='box'": "other-value",
            },
            "order, 'a'": {"'a'": "other-value", "order, 'a'": "pass"},
        }.items():
            rollbacks = {f"send('free', key, {it})": expected for it, expected in cases.items()}
            self.expect(f"send('hold', key, {given})", options + ", errors={undo: []}", rollbacks)

    def test_the_key_of_another_attempt_is_a_gap(self):
        self.expect("reserve(key, 'try-1')", ITEMS, {
            "release(key, 'try-2')": "gets another id", "release(key, 'undo-2')": ONLY_OTHER_VALUE,
        })

    def test_a_named_key_identifies_a_refused_request(self):
        for name, expected in {"key": "pass", "orderId": "pass", "account_key": "reversed-refusal"}.items():
            body = {name: "x-9", "amount": 5}
            self.expect(f"reserve({body})", ITEMS + ", refusals={reserve: [KeyError]}", {f"release({body})": expected})

    def test_an_equal_request_after_a_timeout_and_its_undo_is_a_gap(self):
        forward = "try: reserve(key)\nexcept Exception: release(key); reserve(key)"
        self.expect(forward, ITEMS, {"release(key)": "its own key"})
        forward = "for it in 'aa':\n try: reserve(it)\n except Exception: release(it)"
        self.expect(forward, ITEMS + f", optional=[reserve], {REPEATS}", {"pass": "pass"})

    def test_equal_items_are_separate_requests(self):
        forward = "for it in 'aa': done.append(it); reserve(it)"
        self.expect(forward, ITEMS, {"for it in done: release(it)": "repeated-request"})
        self.expect(forward, f"{ITEMS}, {REPEATS}", {"for it in done: release(it)": "pass", "release('a')": "defect"})
        self.expect(forward, ITEMS + ", idempotent=[reserve]", {"release('a')": "pass"})
        refused = "steps={reserve: release}, errors={release: [], reserve: []}, refusals={reserve: [KeyError]}"
        self.expect("for it in 'aaa': done.append(reserve(it))", f"{refused}, {REPEATS}", {
            "for it in done: release(it)": "pass",
            "for it in done: release(done[0])": "defect",
        })

    def test_a_retry_is_the_same_request(self):
        forward = "try: reserve(key); charge(key)\nexcept Exception: reserve(key); charge(key)"
        self.expect(forward, STEPS, {"release(key); refund(key)": "pass"})

    def test_a_retry_with_another_reason_can_fail_again(self):
        rollback = "for it in 'ab':\n try: release(it, 'failed')\n except Exception:\n  try: release(it, 'timed out')"
        self.expect("for it in 'ab': reserve(it)", "steps={reserve: release}, handovers=[ticket]", {
            rollback + "\n  except Exception: ticket(key)": "pass",
        })

    def test_the_undo_of_each_item_counts_as_a_failure_of_its_own(self):
        def size(first):
            forward = f"for it in 'ab': reserve({first}, it)"
            rollback = f"for it in 'ab':\n with contextlib.suppress(Exception): release({first}, it)"
            return len(json.loads(recording(forward, rollback, "steps={reserve: release}"))["nodes"])

        self.assertEqual(size("order"), size("key"))

    def test_another_amount_must_be_intended(self):
        self.expect("debit(key, 130)", WALLET, {"credit(key, 100)": "other-amount", "credit(key, -130.0)": "pass"})
        self.expect("debit(key, 130)", WALLET + ", intended={credit: ['other-amount']}", {"credit(key, 100)": "pass"})

    def test_an_amount_after_a_refusal_needs_a_key(self):
        options = WALLET + ", refusals={debit: [KeyError]}"
        self.expect("debit('w', 5, key)", options, {
            "credit('w', 5)": "reversed-refusal", "credit('w', 5, key)": "pass",
        })
        self.expect("debit('w', 50)", options + ", intended={credit: ['after-refusal']}", {"credit('w', 50)": "pass"})
        for arguments in ("'w', 1, 1", "'0f' * 16, 5"):
            self.expect(f"debit({arguments})", options, {f"credit({arguments})": "pass"})

    def test_one_compensation_serves_several_steps(self):
        self.expect("reserve(key, 'a'); reserve(key, 'b'); charge(key, 'c')", SHARED, {
            "release(key)": "pass",
            "for it in 'abc': release(key, it)": "pass",
            "for it in 'ab': release(key, it)": "defect",
            "release(key, 'other')": "could undo several requests",
        })
        self.expect("held = reserve(key); paid = charge(key)", SHARED, {"release(held); release(paid)": "defect"})

    def test_the_result_of_a_lookup_identifies_its_request(self):
        options = (
            "steps={reserve: release}, no_effect=[status], errors={reserve: [OSError], release: [], status: []},"
            "results={status: lookup(reserve, found='r-1', missing=None)}"
        )
        rollback = "for it in %r:\n held = status(it)\n if held: release(held)"
        self.expect("for it in 'ab': reserve(it)", options, {rollback % "ab": "pass", rollback % "aa": "defect"})
        self.expect("held = reserve(key)", options, {"held = status(held)\nif held: release(held)": "gets no id"})
        self.expect("reserve(key)", options, {"if status('o-2'): release(key)": "gets another id"})

    def test_doubt_about_an_empty_argument_beside_an_unused_result(self):
        forward, rollback = "charge(key); reserve(key)", "release(key); refund(key, None)"
        self.expect(forward, STEPS, {rollback: "always gets an empty"})
        self.expect(forward, STEPS + ", results={charge: None}", {rollback: "pass"})
        options = "steps={charge: credit}, no_effect=[status], errors={credit: []}"
        self.expect("charge(key); status(key)", options, {"credit(key, 1)": "pass", "credit(key, None)": "pass"})

    def test_doubt_about_a_part_of_a_key(self):
        self.expect("reserve(key + '/0')", ITEMS, {"release(key)": "only a part", "release(key + '/0')": "pass"})
        self.expect("reserve(key, 'abc-0')", ITEMS, {
            "release(key, 'abc')": "only a part", "release(key)": ONLY_OTHER_VALUE,
        })
        for arguments in ("f'/orders/{key}'", "key, key + ':hold'"):
            self.expect(f"reserve({arguments})", ITEMS, {"release(key)": "pass"})

    def test_doubt_about_a_further_request_in_a_handler(self):
        forward = "charge('first')\ntry: status(key)\nexcept Exception: %scharge('second')"
        options = ALERTS + ", no_effect=[status]"
        self.expect(forward % "", options, {"ticket(key)": "may apply twice"})
        self.expect(forward % "refund('first'); ", options.replace("None", "refund"), {"ticket(key)": "^(?!.*twice)"})

    def test_doubt_about_a_further_request_after_another_result(self):
        for call, test in (("charge", "charge(it)"), ("status", "(charge(it), status(it))[1]")):
            options = f"{ALERTS}, results={{{call}: one_of('paid', 'pending')}}"
            options += ", no_effect=[status]" if call == "status" else ", refusals={charge: []}"
            forward = f"for it in 'ab':\n if {test} == 'paid': "
            self.expect(forward + "break", options, {"ticket(key)": "may apply twice"})
            self.expect(forward + "continue", options, {"ticket(key)": "pass"})
        options = ALERTS + ", no_effect=[status], results={status: one_of(False, True)}"
        only_asks = r"^\['caution repeated-request'\]$"
        self.expect("for it in 'ab':\n if status(it): charge(it)", options, {"ticket(key)": only_asks})

    def test_doubt_about_a_new_key_before_the_later_items(self):
        forward = "for it in 'ab':\n try: charge(it, 'one')\n except Exception:\n  if it == 'a': %s\n  raise"
        self.expect(forward % "charge(it, 'two')", ALERTS, {"ticket(key)": "may apply twice"})
        self.expect(forward % "charge('b', 'two')", ALERTS, {"ticket(key)": "pass"})
        undone = forward % "refund(it, 'one'); charge(it, 'two')"
        self.expect(undone, ALERTS.replace("None", "refund"), {"ticket(key)": "pass"})
