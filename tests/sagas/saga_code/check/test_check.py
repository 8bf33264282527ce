"""Runs `Saga.check()` in small projects, under pytest, under unittest and in scripts."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import textwrap
import unittest
from pathlib import Path

KITS = Path(__file__).resolve().parents[4] / "program" / "kits" / "python"
SHOP = """\
from coordinator_saga import Saga
REFUNDS = True
def charge(key) -> None: raise SystemExit(70)
def refund(key) -> None: raise SystemExit(70)
def ticket(key) -> None: raise SystemExit(70)
def audit(): pass
def checkout(key):
    audit()
    try:
        charge(key)
    except Exception:
        try:
            {True: refund, False: str}[REFUNDS](key)
        except Exception:
            ticket(key)
        raise
ROLES = dict(steps={charge: refund}, handovers=[ticket])
good = Saga(checkout, args=["1"], **ROLES)
def twice(key):
    checkout(key)
    raise_late(key)
def raise_late(key) -> None: pass
late = Saga(twice, args=["1"], no_effect=[raise_late], **ROLES)
"""


def run(files: dict[str, str], *arguments: str, **variables: str) -> str:
    """Runs Python in a folder with these files and `shop.py`, and returns its output."""
    with tempfile.TemporaryDirectory() as folder:
        for name, text in {"shop.py": SHOP, **files}.items():
            Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
            Path(folder, name).write_text(textwrap.dedent(text), encoding="utf-8")
        program = os.path.abspath(os.environ["COORDINATOR"])
        environment = {**os.environ, "PYTHONPATH": str(KITS), "COORDINATOR": program, **variables}
        done = subprocess.run([sys.executable, *arguments], cwd=folder, env=environment, capture_output=True, text=True)
    return done.stdout + done.stderr


def pytest(text: str) -> str:
    return run({"test_it.py": text}, "-m", "pytest")


class Check(unittest.TestCase):
    def test_a_defect_has_its_line_and_link_but_no_frame_of_the_kit(self) -> None:
        text = """
            import shop, unittest
            class It(unittest.TestCase):
                def test_good(self): shop.good.check(step_failures=2)
                def test_late(self): shop.late.check(base_url="https://site.example/")
        """
        for runner, summary in (("pytest", "1 failed, 1 passed"), ("unittest", "FAILED (failures=1)")):
            output = run({"test_it.py": text}, "-m", runner)
            for part in (summary, "AssertionError", "shop.py:", "https://site.example/"):
                self.assertIn(part, output)
            self.assertNotIn("base.py", output)

    def test_a_saga_is_found_in_every_import_mode(self) -> None:
        files = {"tests/unit/test_it.py": SHOP + "def test_it(): good.check()", "lib/__init__.py": ""}
        files["lib/shop.py"] = SHOP
        files["lib/test_package.py"] = "from .shop import good\ndef test_it(): good.check()"
        for mode in ("prepend", "append", "importlib"):
            self.assertIn("2 passed", run(files, "-c", "import pytest; pytest.main()", f"--import-mode={mode}"))

    def test_a_saga_may_be_built_in_a_fixture(self) -> None:
        text = """
            import asyncio, pytest
            from shop import *
            @pytest.fixture
            def saga():
                expected = None
                return Saga(checkout, args=["1"], succeeded=lambda result: result is expected, **ROLES)
            def test_it(saga): saga.check()
            def test_in_a_coroutine(saga):
                async def main(): saga.check()
                asyncio.run(main())
        """
        self.assertIn("2 passed", pytest(text))

    def test_what_cannot_be_checked_fails_with_a_reason(self) -> None:
        text = """
            import pytest, shop
            from shop import *
            def fails(saga, reason, **options):
                with pytest.raises(AssertionError, match=reason): saga.check(**options)
            def test_patched_value(monkeypatch):
                monkeypatch.setattr(shop, "REFUNDS", False)
                fails(good, "behaves differently in a new process")
            def test_patched_call(monkeypatch):
                monkeypatch.setattr(shop, "audit", lambda: None)
                fails(good, "the test replaced `audit`")
            def test_local_class():
                class Key: pass
                fails(Saga(checkout, args=[Key()], **ROLES), "assign it to a global variable")
            def test_inconclusive():
                fails(Saga(checkout, args=["1"], no_effect=[raise_late], **ROLES), "raise_late")
            def test_bad_option(): fails(good, "--base-url", base_url="site")
            def test_missing_program(monkeypatch):
                monkeypatch.setenv("COORDINATOR", "absent")
                fails(good, "cannot run `absent`")
        """
        self.assertIn("6 passed", pytest(text))

    def test_a_module_may_check_while_it_is_imported(self) -> None:
        script = """
            good.check()
            Saga(checkout, args=["2"], **ROLES).check()
            other = Saga(checkout, args=["3"], **ROLES)
            other.check()
            with open("log", "a") as log: log.write("end")
            print(open("log").read())
        """
        self.assertEqual(run({"main.py": SHOP + textwrap.dedent(script)}, "main.py"), "end\n")

    def test_a_workflow_is_checked_although_the_sandbox_imports_it_again(self) -> None:
        text = (KITS / "temporal_saga.py").read_text(encoding="utf-8") + "order.check()\ndef test_it(): pass\n"
        self.assertIn("1 passed", run({"tests/unit/test_it.py": text}, "-m", "pytest", "--import-mode=importlib"))
