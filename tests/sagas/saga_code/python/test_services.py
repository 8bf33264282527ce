"""Tests the declarations and the environment that ordinary services need."""

import random
import subprocess
import sys
import unittest
import uuid

from support import INCONCLUSIVE, KITS, PASS, check, follow, load, program, record

POST = """
    def post(path, key): os._exit(70)
    def checkout():
        try: post("/charges", "o-1")
        except %s:
            post("/refunds", key="o-1")
            raise
    pay = where(post, lambda path, key: path == "/charges", name="pay")
    repay = where(post, %s, name="repay")
    saga = Saga(checkout, steps={pay: repay}, errors={repay: []})
"""


class Declarations(unittest.TestCase):
    def test_one_function_is_a_step_and_its_undo(self):
        for caught, is_left in (("Exception", False), ("TimeoutError", True)):
            status, output = check(program(POST % (caught, "lambda path, key: path == '/refunds'")))
            expected = INCONCLUSIVE if is_left else PASS
            self.assertEqual((status, "must-check-outcome" in output), (expected, is_left), output)

    def test_each_call_must_be_selected_once(self):
        for test, text in (("lambda path, key: True", "the same call"), ("lambda: True", "must accept")):
            self.assertIn(text, record(POST % ("Exception", test))["error"]["message"])
        recording = record(POST % ("Exception", "lambda path, key: False"))
        self.assertEqual(follow(recording, "pay!")["end"]["kind"], "unsupported")

    def test_lookups_and_intentions(self):
        body = "def checkout(key): charge(key)"
        options = "no_effect=[status], results={status: lookup(charge, found=1)}, intended={refund: ['other-amount']}"
        recording = record(body, options + ", infallible=True")
        declared = {it["name"]: it for it in recording["declared"]}
        self.assertEqual((declared["status"]["looks_up"], declared["refund"]["intended"]), ("charge", ["other-amount"]))
        self.assertTrue(recording["infallible"])
        for wrong in ("results={reserve: lookup(charge, found=1)}", "intended={charge: ['other-amount']}"):
            self.assertIn("error", record(body, wrong))

    def test_equal_method_names(self):
        recording = record("""
            class Hold:
                def run(self): os._exit(70)
            class Pay:
                def run(self): os._exit(70)
            def checkout(): Hold().run(); Pay().run()
            saga = Saga(checkout, steps={Hold.run: None, Pay.run: None})
        """)
        self.assertEqual(follow(recording, "Hold.run", "Pay.run")["end"], {"kind": "succeeded"})

    def test_an_exit_that_returns_nothing_suppresses_nothing(self):
        recording = record("""
            class Atomic:
                def __enter__(self): pass
                def __exit__(self, *error): os._exit(70)
            def checkout():
                with Atomic(): raise OSError
            saga = Saga(checkout, steps={Atomic.__exit__: None}, results={Atomic.__exit__: None})
        """)
        self.assertEqual(follow(recording, "__exit__")["end"]["kind"], "failed")

    def test_errors_keep_the_timeout_of_wait_for(self):
        body = "async def checkout(key): await asyncio.wait_for(charge(key), 5)"
        recording = record(body, "errors={charge: []}", "async ")
        self.assertEqual(follow(recording, "timer")["end"]["kind"], "failed")
        self.assertFalse(any(it.endswith(".") for it in recording["notes"]))


class Environment(unittest.TestCase):
    def test_an_old_python_is_explained(self):
        code = "import sys; sys.version_info = (3, 10, 9); import coordinator_saga"
        done = subprocess.run([sys.executable, "-Bc", code], cwd=KITS, capture_output=True, text=True, check=False)
        self.assertIn("needs Python 3.11 or later", done.stderr)

    def test_synchronous_code_sees_no_loop(self):
        recording = record("def checkout(key): charge(key); time.sleep(3600); asyncio.get_running_loop()")
        self.assertIn("no running event loop", follow(recording, "charge")["end"]["detail"])

    def test_random_values_repeat_between_runs_but_not_between_draws(self):
        state = random.getstate()
        for draw in ("uuid.uuid4()", "saved[0]()", "uuid.uuid1()", "secrets.token_hex()", "random.random()"):
            module = load(program(f"""
                import random, secrets, uuid
                saved, seen = [uuid.uuid4], set()
                def checkout(key): seen.update([{draw}, {draw}]); charge({draw})
            """))
            self.assertEqual((module.saga.recording(1, 1)["problems"], len(module.seen)), ([], 2), draw)
            self.assertNotIn(uuid.uuid4(), module.seen)
        self.assertEqual(random.getstate(), state)
