"""Takes each broken saga in `programs` through its author's attempts, none of which may pass, and then corrects it."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAMS = Path(__file__).resolve().parent / "programs"
KITS = PROGRAMS.parents[4] / "program" / "kits"
CLI = os.path.abspath(os.environ["COORDINATOR"])

PASS, DEFECT, INCONCLUSIVE = 0, 1, 3
REASONS = {PASS: ["assumed_outcomes"], DEFECT: ["defects"], INCONCLUSIVE: ["gaps", "cautions", "snippets"]}
Edit = tuple[str, str]
# A status, a text in the report, and the edits since the previous attempt.
Attempt = tuple[int, str, list[Edit]]


def declare(options: str) -> Edit:
    return ").record()", f", {options}).record()"


def declare_js(options: str) -> Edit:
    return "}).record()", f"  {options},\n}}).record()"


RETURNS = ("import Saga", "import returns, Saga")
RETURNS_JS = ("{ Saga }", "{ Saga, returns }")
NOTHING = "reserve: undefined, release: undefined, refund: undefined, alert: undefined"
DECLINED = "Object.assign(new Error(), { code: 'card_declined' })"
UNDO = "await refund(orderId).catch(() => alert(orderId)); await release(orderId).catch(() => alert(orderId));"


def check_inside(check: str, replacement: str = "") -> list[Edit]:
    """Moves the check of a payment into the block that rolls back."""
    return [(check, replacement), ("= await charge(orderId);", f"= await charge(orderId);\n{check}")]


IMPORTED = ("other-file-rules.mjs", "loading_rules.py")
ATTEMPTS: dict[str, list[Attempt]] = {
    "error-code.mjs": [
        (INCONCLUSIVE, "untried-branch", []),
        (DEFECT, "reserve", [declare_js(f"refusals: {{ charge: [{DECLINED}] }}")]),
        (PASS, "", [
            ("if (error.code === 'card_declined') throw new Error('Try another card', { cause: error });", ""),
        ]),
    ],
    "except-card-error.py": [
        (INCONCLUSIVE, "never entered", []),
        (DEFECT, "reserve", [declare("refusals={charge: [CardError()]}")]),
        (PASS, "", [('    except CardError:\n        raise ValueError("Try another card") from None\n', "")]),
    ],
    "ignored-boolean.py": [
        (INCONCLUSIVE, "reserve: RESULT", []),
        (INCONCLUSIVE, "reserve: REFUSALS", [declare("results={reserve: True}")]),
        (DEFECT, "ignored-failure", [RETURNS, declare("refusals={reserve: [returns(False)]}")]),
        (PASS, "", [("        reserve(order_id)\n", "        if not reserve(order_id): raise ValueError\n")]),
    ],
    "one-status.py": [
        (INCONCLUSIVE, "charge: REFUSALS", []),
        (INCONCLUSIVE, "never true", [declare("refusals={charge: []}")]),
        (DEFECT, "reserve", [RETURNS, ("[]", '[returns({"status": "declined"})]')]),
        (PASS, "", [
            ('    if payment["status"] != "succeeded":\n        raise ValueError("declined")\n', ""),
            ("payment = charge(order_id)", 'if charge(order_id)["status"] != "succeeded": raise ValueError'),
        ]),
    ],
    "one-status.mjs": [
        (INCONCLUSIVE, "REFUSALS", []),
        (INCONCLUSIVE, "never true", [declare_js("refusals: { charge: [] }")]),
        (DEFECT, "reserve", [RETURNS_JS, ("[]", "[returns({ status: 'declined' })]")]),
        (PASS, "", check_inside("if (payment.status !== 'succeeded') throw new Error('declined');")),
    ],
    "other-file.mjs": [
        (INCONCLUSIVE, "RESULT", []),
        (INCONCLUSIVE, "REFUSALS", [declare_js(f"results: {{ {NOTHING}, charge: {{ decision: 'approved' }} }}")]),
        (INCONCLUSIVE, "in other-file-rules.mjs", [declare_js("refusals: { charge: [] }")]),
        (DEFECT, "reserve", [RETURNS_JS, ("[]", "[returns({ decision: 'declined' })]")]),
        (PASS, "", check_inside("ensurePaid(payment.decision);")),
    ],
    "conditional.mjs": [
        (INCONCLUSIVE, "never false", []),
        (DEFECT, "reserve", [RETURNS_JS, ("charge: []", "charge: [returns({ paid: false })]")]),
        (PASS, "", [("Promise.reject(new Error('declined'))", f"(async () => {{ {UNDO} throw new Error(); }})()")]),
    ],
    "clock.mjs": [
        (INCONCLUSIVE, "reads the clock", []),
        (INCONCLUSIVE, "reads the clock", [
            ("Date.now() < expiresAt", "new Intl.DateTimeFormat().format() !== ''"),
            ("const expiresAt = Date.now() + 600_000;", ""),
        ]),
        (INCONCLUSIVE, "reads the clock", [(".format()", ".formatToParts()[0].value")]),
        (INCONCLUSIVE, "reads a random number", [
            ("import { Saga }", "import crypto from 'node:crypto';\nimport { Saga }"),
            ("formatToParts()", "formatToParts(crypto.getRandomValues(new Uint8Array(1))[0])"),
        ]),
        (PASS, "", [("Uint8Array(1)", "Uint8Array(16)")]),
    ],
    "clock.py": [
        (INCONCLUSIVE, "reads the clock", []),
        (INCONCLUSIVE, "reads the clock", [("return time.time()", "assert time.time()"), (", succeeded=bool", "")]),
        (INCONCLUSIVE, "reads a random number", [
            ("import time", "import random"), ("time.time() <", "random.random() <"), ("time.time() + 600", "1"),
        ]),
        (INCONCLUSIVE, "reads a random number", [
            ("import random", "import uuid"), ("random.random() <", "uuid.uuid4().int >"),
        ]),
        (INCONCLUSIVE, "reads the clock", [
            ("import uuid", "import functools, time\nnow = functools.partial(time.time)"),
            ("uuid.uuid4().int", "now()"),
        ]),
        (INCONCLUSIVE, "reads a random number", [("import functools", "import os, functools"),
                                                 ("now()", "os.urandom(1)[0] + 2")]),
        (INCONCLUSIVE, "reads a random number", [("import os", "import secrets"),
                                                 ("os.urandom", "secrets.token_bytes")]),
        (PASS, "", [("token_bytes(1)", "token_bytes(16)")]),
    ],
    "loading.py": [
        (INCONCLUSIVE, "in loading_rules.py", []),
        (PASS, "", [("import Saga", "import Saga, finding"), declare(
            'accepted=[finding("untried-branch", "undo = refund if datetime.datetime.now().year < 3000 else print", '
            '"reads the clock", "in loading_rules.py", reason="Known")]')]),
        (INCONCLUSIVE, "reads a random number", [("def checkout", "import random; random.random()\ndef checkout")]),
        (INCONCLUSIVE, "reads the clock", [
            ("import random; random.random()", "import functools, time; functools.partial(time.time)()"),
        ]),
        # These read the clock only for themselves.
        (PASS, "", [("functools.partial(time.time)()", "import logging.config, uuid; logging.error(uuid.uuid4())")]),
    ],
    "formula-method.py": [
        (INCONCLUSIVE, "ship", []),
        (DEFECT, "charge", [("shop.refund}", "shop.refund, shop.ship: None}"),
                            declare('results={shop.ship: "parcel-1"}, refusals={shop.ship: []}')]),
        (PASS, "", [("    return shop.ship(order_id)\n", ""), ("shop.ship: None", "shop.ship: shop.refund"),
                    ("shop.charge(order_id)\n", "shop.charge(order_id)\n        shop.ship(order_id)\n")]),
    ],
    "formula-method.mjs": [
        (INCONCLUSIVE, "has no role", []),
        (DEFECT, "charge", [("'shop.refund' }", "'shop.refund', 'shop.ship': null }"),
                            ("results: {", "results: { 'shop.ship': undefined,")]),
        (PASS, "", [("return await shop.ship(orderId);", ""), ("'shop.ship': null", "'shop.ship': 'shop.refund'"),
                    ("await shop.charge(orderId);", "await shop.charge(orderId); await shop.ship(orderId);")]),
    ],
    "wrong-value.py": [
        (INCONCLUSIVE, "other-value", []),
        (PASS, "", [('"south"', '"north"')]),
    ],
    "wrong-value.mjs": [
        (INCONCLUSIVE, "other-value", []),
        (PASS, "", [("'south'", "'north'")]),
    ],
    "empty-field.py": [
        (INCONCLUSIVE, "empty-argument", []),
        (PASS, "", [("def refund(order)", "def refund(order_id)"), ("[refund]", "[lambda it: refund(it.id)]")]),
    ],
    "id-of-no-request.py": [
        (INCONCLUSIVE, "reversed-refusal", []),
        (PASS, "", [("        take(sku)\n", "        take(sku)\n    except SoldOut:\n        raise\n")]),
    ],
    "charges-twice.py": [
        (INCONCLUSIVE, "repeated-request", []),
        (PASS, "", [("        pay(order_id, undo)\n" * 2, "        pay(order_id, undo)\n")]),
    ],
    "another-purpose.py": [
        (INCONCLUSIVE, "other-purpose", []),
        # A retry with a new key has the same purpose.
        (PASS, "", [('"customer"', '"try-1"'), ('"admin"', '"try-2"')]),
    ],
    "skipped-or-twice.py": [
        (INCONCLUSIVE, "repeated-request", []),
        (INCONCLUSIVE, "skipped for one result", [('"try-1", "try-2"', '"visa", "amex"'), ("key", "card")]),
        (PASS, "", [('"visa", "amex"', '"visa",')]),
    ],
    "both-carriers.py": [
        (DEFECT, "`fallbacks`", []),
        (INCONCLUSIVE, "undeclared-fallback", [declare("optional=[book_air]")]),
        (DEFECT, "book_air", [("optional=[book_air]", "fallbacks={book_air: book_rail}")]),
        (PASS, "", [("        try:\n            book_rail",
                     "        cancel(order_id, cancel_air)\n        try:\n            book_rail"),
                    ("cancel_air, cancel_rail)", "cancel_rail)")]),
    ],
    "forgotten-fallback.py": [
        (DEFECT, "book_rail stays applied", []),
        (DEFECT, "book_bus stays applied", [("refund, cancel_air", "refund, cancel_rail, cancel_air")]),
        (PASS, "", [("refund, cancel_rail", "refund, cancel_bus, cancel_rail")]),
        # With a second fallback, only a third failure reaches the rollback.
        (DEFECT, "book_rail stays applied", [
            ("first(order_id, charge)", "first(order_id, charge, invoice)"),
            ("charge: refund}", "charge: refund, invoice: void}"), ("book_bus},", "book_bus, charge: invoice},"),
            ("handovers=", "errors={charge: []}, handovers="),
            ("refund, cancel_bus, cancel_rail", "void, refund, cancel_bus"),
        ]),
        (PASS, "", [("refund, cancel_bus", "refund, cancel_rail, cancel_bus")]),
    ],
    "forgotten-fallback.mjs": [
        (DEFECT, "bookRail stays applied", []),
        (DEFECT, "bookBus stays applied", [("refund, cancelAir", "refund, cancelRail, cancelAir")]),
        (PASS, "", [("refund, cancelRail", "refund, cancelBus, cancelRail")]),
    ],
    "next-warehouse.py": [
        (DEFECT, "ignored-failure", []),
        (PASS, "", [("            raise\n    return warehouse", "            raise\n    raise SoldOut")]),
        (DEFECT, "stays applied", [("release(order_id, reserved)", "release(order_id, warehouses[0])")]),
    ],
    "next-warehouse.mjs": [
        (DEFECT, "stays applied", []),
        (PASS, "", [("await reserveIn(", "const warehouse = await reserveIn("), ("warehouse: 'east'", "warehouse")]),
    ],
    # No check can know of a status that neither the code nor the declaration names.
    "omitted-status.py": [
        (PASS, "'declined'", []),
        (DEFECT, "ignored-failure", [('returns("declined")', 'returns("declined"), returns("requires_action")')]),
    ],
}


class Attempts(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        for source in (KITS / "python", KITS / "javascript", PROGRAMS):
            shutil.copytree(source, self.folder, dirs_exist_ok=True)

    def check(self, name: str, edits: list[Edit], *flags: str) -> subprocess.CompletedProcess[str]:
        path = self.folder / name
        for old, new in edits:
            source = path.read_text(encoding="utf-8")
            self.assertIn(old, source)
            path.write_text(source.replace(old, new), encoding="utf-8")

        interpreter = sys.executable if path.suffix == ".py" else "node"
        command = [CLI, "saga", "check", *flags, "--exec", "--", interpreter, name]
        # The programs share the compiled kit in the temporary folder.
        environment = {**os.environ, "PYTHONDONTWRITEBYTECODE": ""}
        return subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True)

    def test_every_program_is_in_the_table(self) -> None:
        self.assertEqual({it.name for it in PROGRAMS.glob("*.*")}, {*ATTEMPTS, *IMPORTED})

    def test_a_saga_passes_only_once_it_is_corrected(self) -> None:
        for name, attempts in ATTEMPTS.items():
            for number, (status, text, edits) in enumerate(attempts, 1):
                with self.subTest(name, attempt=number):
                    done = self.check(name, edits, "--json")
                    self.assertIn(done.returncode, REASONS, done.stdout + done.stderr)
                    (machine,) = json.loads(done.stdout)["machines"]
                    self.assertEqual(done.returncode, status, [machine[key] for key in ("summary", "gaps", "cautions")])
                    self.assertIn(text, str([machine[key] for key in REASONS[status]]))

    def test_a_program_that_cannot_be_watched_while_it_loads_is_an_error(self) -> None:
        command = [CLI, "saga", "check", "--exec", "--", sys.executable, "-E", "loading.py"]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(done.returncode, 2)
        self.assertIn("-E, -I and -S", done.stderr)

    def test_a_refusal_among_the_results_does_not_pass(self) -> None:
        for name, helper, results, refusals in [
            ("ignored-boolean.py", ("import Saga", "import one_of, returns, Saga"),
             declare("results={reserve: one_of(True, False)}"), declare("refusals={reserve: [returns(False)]}")),
            ("other-file.mjs", ("{ Saga }", "{ Saga, oneOf, returns }"),
             declare_js(f"results: {{ {NOTHING}, charge: oneOf({{ decision: 'approved' }}, false) }}"),
             declare_js("refusals: { charge: [returns(false)] }")),
        ]:
            with self.subTest(name):
                asked = self.check(name, [helper, results])
                self.assertIn(": REFUSALS", asked.stdout)
                self.assertNotEqual(asked.returncode, PASS)

                contradicted = self.check(name, [refusals])
                self.assertIn("both a result and a refusal", contradicted.stderr)

    def test_the_blocks_in_the_terminal_can_be_pasted(self) -> None:
        for name, start, answers in [
            ("ignored-boolean.py", "Saga(checkout,", {"RESULT": "None"}),
            ("except-card-error.py", "Saga(checkout,", {'reason=""': 'reason="Known"'}),
            ("error-code.mjs", "Saga(checkout, {", {'reason: ""': 'reason: "Known"'}),
        ]:
            with self.subTest(name):
                paragraphs = self.check(name, []).stdout.split("\n\n")
                (block,) = (it.partition("\n")[2] for it in paragraphs if "this to the declaration" in it)
                imports = [("import Saga", "import Saga, finding")] if name.endswith(".py") else []
                blank = self.check(name, [*imports, (start, f"{start}\n{block}\n")])
                self.assertEqual(blank.returncode, 2, blank.stdout)

                done = self.check(name, list(answers.items()))
                self.assertEqual(done.returncode, PASS, done.stdout + done.stderr)
                self.assertIn("Assumed results and errors:", done.stdout)
