"""Checks each program in `programs`, and compares its verdict and the reason for it with a table."""

from __future__ import annotations

import contextlib
import importlib
import json
import os
import re
import runpy
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

PROGRAMS = Path(__file__).resolve().parent / "programs"
KITS = PROGRAMS.parents[4] / "program" / "kits"
CLI = os.path.abspath(os.environ["COORDINATOR"])
sys.path.insert(0, str(KITS / "python"))

PASS, DEFECT, INCONCLUSIVE = 0, 1, 3
REASONS = {PASS: ["requirements"], DEFECT: ["defects"], INCONCLUSIVE: ["gaps", "cautions"]}
UNDONE = "must-tolerate-nothing-to-undo"

# A program with its arguments, its status, the code on the line of a reason, and the texts that this reason contains.
CASES = [
    ("code-returns-false.py", INCONCLUSIVE, "return False", "declare `succeeded`"),
    ("code-sound.py", PASS, "release(", UNDONE),
    ("dual-write.py", DEFECT, "commit_order(", "no-compensation", "publish_event fails before its effect"),
    ("endless-retry.py", PASS, "charge(", "must-be-idempotent"),
    ("equal-items.py", DEFECT, "take(", "take[2]"),
    ("error-with-longer-name.py", DEFECT, "charge(", "no-compensation"),
    ("error-with-other-name.py", DEFECT, "charge(", "no-compensation"),
    ("javascript-tests-field.mjs", INCONCLUSIVE, "function order", "`results` lacks `shop.screen`"),
    ("lookup-then-undo.py", PASS, "charge(", "must-not-crash"),
    ("missing-id-beside-another.py", DEFECT, "charge(", "lost-input"),
    ("missing-sample.py", INCONCLUSIVE, "def order", "`results` lacks `reserve`"),
    ("new-key-charges-twice.py", DEFECT, "-second", "applied-twice", "charge fails after its effect"),
    ("new-key-charges-twice.py optional", DEFECT, "-second", "applied-twice"),
    ("one-method-for-step-and-undo.mjs", PASS, "/refunds", UNDONE),
    ("optional-duplicate.py", DEFECT, "buy(", "applied-twice"),
    ("orm-object-as-argument.py", PASS, "refund(", UNDONE),
    ("python-tests-whole-result.py", INCONCLUSIVE, "if not allowed", "untried-branch"),
    ("random-key.py", PASS, "void(", UNDONE),
    ("same-key-after-refund.py", DEFECT, "charge(", "ignored-failure", "after its effect"),
    ("step-classes-share-method-names.py", PASS, "step.undo(", UNDONE),
    ("swallowing-decorator.py", INCONCLUSIVE, "@quiet", "may hide a failure"),
    ("synchronous-context.py", PASS, "repay(", UNDONE),
    ("temporal-cancelled.py", INCONCLUSIVE, "@workflow.run", "declare `cancellation=True`"),
    ("temporal-late-attempt-then-refusal.py", DEFECT, "(pay,", "no-compensation", "StartToCloseTimeout", "Declined"),
    ("temporal-local-activity-repeats.py", PASS, "(pay,", "must-be-idempotent"),
    ("temporal-local-error.py", DEFECT, "(pay,", "skipped-compensation", "`except Exception`"),
    ("temporal-named-refusal.py", DEFECT, "(deposit,", "StartToCloseTimeout", "`remembers-refusal`"),
    ("temporal-non-retryable.py", INCONCLUSIVE, "(charge,", "no error of `charge` was tried"),
    ("temporal-nothing-can-fail.py", INCONCLUSIVE, "@workflow.run", "no failure reaches the workflow"),
    ("temporal-returns-text.py", INCONCLUSIVE, "The trip was cancelled", "declare `succeeded`"),
    ("temporal-success-after-handover.py", DEFECT, "(pay,", "ignored-failure"),
    ("temporal-tests-clock.py", INCONCLUSIVE, "> deadline", "depend on the time"),
    ("temporal-tests-result.py", INCONCLUSIVE, "@workflow.run", "`results` lacks `approve`"),
    ("typescript-tests-result.mts", INCONCLUSIVE, "debt === limit", "untried-branch"),
    ("undeclared-call.py", INCONCLUSIVE, "db.execute(", "does I/O but is not declared"),
    ("undo-has-other-amount.py", INCONCLUSIVE, "credit(", "another amount than `debit`"),
]

# A program with one caution, its kind, the code on its line, and a part of its message.
CAUTIONS = [
    ("alert-before-rollback.py", "unguarded-alert", "alert(", "skips `recall` and `refund`"),
    ("code-alert-before-undo.py", "unguarded-alert", "alert(", "skips `release`"),
    ("code-empty-argument.py", "empty-argument", "receipt=None", "without `receipt`"),
    ("code-lost-reply.py", "lost-reply", "charge(", "`charge` can stay applied"),
    ("code-reused-step.py", "reused-step", "south", "`book` can be applied twice"),
    ("code-special-result.py", "special-result", "pending review", "as a failure"),
    ("lost-reply-strict.py", "lost-reply", "charge(", "`charge` can stay applied"),
    ("restocks-twice.py", "repeated-compensation", "restock(", "`restock` is called again"),
    ("second-carrier.py", "reused-step", "book(", "`book` can be applied twice"),
    ("second-try-after-undo.py", "other-purpose", "buy(", "in place of a failed one"),
    ("temporal-errors-keep-timeouts.py", "lost-reply", "(pay,", "`pay` can stay applied"),
    ("undo-adds-money.py", "reversed-refusal", "credit(", "after `debit` was refused"),
]

# A program, the options that answer its questions, and the status and the kinds of the defects that follow.
NEVER_CANCELLED = "cancellation=False"
TRIP = 'succeeded=lambda text: "cancelled" not in text'
ANSWERS = [
    ("code-returns-false.py", "succeeded=bool", PASS, set()),
    ("outage-without-alert.py", "", INCONCLUSIVE, set()),
    ("restocks-twice.py", "idempotent=[restock]", PASS, set()),
    ("temporal-cancelled.py", NEVER_CANCELLED, PASS, set()),
    ("temporal-cancelled.py", "cancellation=True", DEFECT, {"cancellation"}),
    ("temporal-non-retryable.py", NEVER_CANCELLED, INCONCLUSIVE, set()),
    ("temporal-non-retryable.py", NEVER_CANCELLED + ", refusals={charge: []}", PASS, set()),
    ("temporal-non-retryable.py", 'refusals={charge: ["Declined"]}', DEFECT,
     {"skipped-compensation", "no-compensation"}),
    ("temporal-named-refusal.py", 'intended=dict.fromkeys([withdraw, deposit], ["remembers-refusal"])', DEFECT,
     {"failed-compensation"}),
    ("temporal-returns-text.py", f"{NEVER_CANCELLED}, {TRIP}", INCONCLUSIVE, set()),
    ("temporal-returns-text.py", f"{NEVER_CANCELLED}, {TRIP}, errors=dict.fromkeys([book_car, book_hotel, book_flight],"
     ' ["Exception"])', PASS, set()),
]


class Cases(unittest.TestCase):
    def folder(self) -> str:
        """Returns a temporary folder with the kits, and the modules that the programs import."""
        folder = tempfile.mkdtemp()
        self.addCleanup(shutil.rmtree, folder)
        for source in (KITS / "python", KITS / "javascript", PROGRAMS / "modules"):
            shutil.copytree(source, folder, dirs_exist_ok=True)
        return folder

    def check(
        self, folder: str, name: str, *args: str, flags: tuple[str, ...] = (), options: str = "",
    ) -> tuple[int, Any]:
        """Checks a program. `options` are added to a declaration in Python."""
        path = shutil.copy(PROGRAMS / name, folder)
        if options:
            source = Path(path).read_text(encoding="utf-8").replace("steps={", f"{options}, steps={{")
            path = str(Path(path).with_stem(f"{Path(path).stem}-{abs(hash(options))}"))
            Path(path).write_text(source.replace("import Saga", "import Saga, finding"), encoding="utf-8")
        command = ["node" if name.endswith((".mjs", ".mts")) else sys.executable, Path(path).name, *args]
        if name.startswith("temporal"):
            # Importing the SDK takes longer than a check, so these programs share this process.
            with open(f"{path}.json", "w", encoding="utf-8") as file, contextlib.redirect_stdout(file):
                importlib.import_module("coordinator_saga.loading").watch()
                runpy.run_path(path, run_name="__main__")
            command = ["cat", file.name]
        # The programs share the compiled kit in the temporary folder.
        environment = {**os.environ, "PYTHONDONTWRITEBYTECODE": ""}
        command = [CLI, "saga", "check", "--json", *flags, "--exec", "--", *command]
        done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)
        self.assertIn(done.returncode, REASONS, done.stderr)
        return done.returncode, json.loads(done.stdout)["machines"][0]

    def test_every_program_is_in_the_table(self) -> None:
        listed = {it[0].split()[0] for it in (*CASES, *CAUTIONS, *ANSWERS)}
        self.assertEqual({it.name for it in PROGRAMS.glob("*.*")}, listed)

    def accepting(self, fix: str) -> str:
        """Returns the option with the entry that a fix names."""
        (entry,) = re.findall(r"`(finding\(.*\))`", fix)
        return "accepted=[" + entry.replace('reason=""', 'reason="Known"') + "]"

    def test_a_caution_prevents_a_pass_until_its_entry_is_accepted(self) -> None:
        folder = self.folder()
        for name, kind, code, text in CAUTIONS:
            with self.subTest(name):
                status, machine = self.check(folder, name)
                (caution,) = machine["cautions"]
                self.assertEqual((status, caution["kind"], machine["gaps"]), (INCONCLUSIVE, kind, []))
                self.assertIn(code, (PROGRAMS / name).read_text(encoding="utf-8").splitlines()[caution["line"] - 1])
                self.assertIn(text, caution["message"])
                self.assertEqual(self.check(folder, name, flags=("--strict",))[0], DEFECT)

                status, machine = self.check(folder, name, options=self.accepting(caution["fix"]))
                self.assertEqual((status, machine["cautions"], machine["warnings"]), (PASS, [], []))

    def test_an_outage_without_an_alert_passes_once_its_entry_is_accepted(self) -> None:
        folder, name = self.folder(), "outage-without-alert.py"
        (alert,) = (it for it in self.check(folder, name)[1]["requirements"] if it["kind"] == "must-alert")
        for flags in ((), ("--strict",)):
            status, machine = self.check(folder, name, flags=flags, options=self.accepting(alert["fix"]))
            self.assertEqual((status, machine["warnings"]), (PASS, []))

    def test_an_answer_decides_the_verdict(self) -> None:
        folder = self.folder()
        for name, options, expected, kinds in ANSWERS:
            with self.subTest(name, options=options):
                status, machine = self.check(folder, name, options=options)
                self.assertEqual((status, {it["kind"] for it in machine["defects"]}), (expected, kinds))

    def test_a_type_that_only_the_retry_policy_names_is_a_question(self) -> None:
        _, machine = self.check(self.folder(), "temporal-named-refusal.py")
        self.assertIn("the retry policy of `deposit` names `InvalidAccountError`", str(machine["gaps"]))
        self.assertNotIn("fails after its effect (InvalidAccountError)", str(machine["defects"]))

    def test_the_starters_guard_their_alerts(self) -> None:
        folder = self.folder()
        for starter in ([sys.executable, "saga.py"], ["node", "saga.mjs"]):
            command = [CLI, "saga", "check", "--strict", "--compensation-failures", "2", "--exec", "--", *starter]
            done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
            self.assertEqual((done.returncode, done.stderr), (PASS, ""), done.stdout)

    def test_each_verdict_has_its_reason(self) -> None:
        folder = self.folder()
        for command, expected, code, *texts in CASES:
            with self.subTest(command):
                status, machine = self.check(folder, *command.split())
                lines = ["", *(PROGRAMS / command.split()[0]).read_text(encoding="utf-8").splitlines()]
                reasons = [(lines[it["line"]], str([it.get(key) for key in ("kind", "message", "failures", "fix")]))
                           for group in REASONS[status] for it in machine[group]]
                self.assertEqual(status, expected, reasons)
                on_line = [reason for line, reason in reasons if code in line]
                self.assertTrue(any(all(it in reason for it in texts) for reason in on_line), reasons)
                # The terminal adds a full stop to each bound.
                self.assertEqual([it for it in machine["bounds"] if it.endswith(".")], [])
