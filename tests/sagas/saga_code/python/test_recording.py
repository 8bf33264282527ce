"""Tests the trees that the kit records, without the checker."""

import sys
import time
import unittest
from unittest import mock

from support import follow, load, names, program, record, targets

ASYNC = "async "


def started(recording, *inputs):
    return [recording["calls"][it] for it in follow(recording, *inputs)["starts"]]


class Interception(unittest.TestCase):
    def test_reaches_every_reference_and_restores_the_code(self):
        module = load(program("""
            def logged(function):
                @functools.wraps(function)
                def wrapper(*args): os._exit(70)
                return wrapper
            class Client:
                def post(self, key): os._exit(70)
            def send(path, key): os._exit(70)
            @logged
            def hold(key): os._exit(70)
            stock, bank, mail = Client(), Client(), functools.partial(send, "/mail")
            def checkout(key, client, default=hold, table={"pay": bank.post}):
                default(key)
                client.post(key)
                table["pay"](key=key)
                send("/mail", key)
            saga = Saga(checkout, args=["o-1", stock], steps=dict.fromkeys([hold, stock.post, bank.post, mail]))
        """))
        before = module.hold.__code__, time.sleep, sys.gettrace()
        recording = module.saga.recording(1, 1)
        self.assertEqual(follow(recording, "hold", "stock.post", "bank.post", "mail")["end"], {"kind": "succeeded"})
        self.assertEqual((module.hold.__code__, time.sleep, sys.gettrace()), before)
        self.assertEqual(module.saga.recording(1, 1), recording)

    def test_an_undeclared_receiver_is_not_called(self):
        recording = record("""
            class Client:
                def post(self): os._exit(70)
            stock = Client()
            def checkout(): Client().post()
            saga = Saga(checkout, steps={stock.post: None})
        """)
        self.assertEqual((follow(recording)["end"]["kind"], follow(recording)["end"]["line"]), ("unsupported", 5))

    def test_an_override_in_a_subclass_is_replaced_too(self):
        recording = record("""
            class Gateway:
                def pay(self): os._exit(70)
            class Bank(Gateway):
                def pay(self): os._exit(70)
            def checkout(): Bank().pay()
            saga = Saga(checkout, steps={Gateway.pay: None})
        """)
        self.assertEqual(follow(recording, "pay")["end"], {"kind": "succeeded"})

    def test_the_notes_mention_decorators(self):
        recording = record("""
            hold = functools.wraps(os.getcwd)(lambda: os._exit(70))
            def checkout(): hold(); hold()
            saga = Saga(checkout, steps={hold: None})
        """)
        self.assertIn("decorator", " ".join(recording["notes"]))

    def test_wrong_arguments_fail_as_the_real_call_would(self):
        self.assertIn("TypeError", follow(record("def checkout(key): reserve()"))["end"]["detail"])

    def test_each_run_gets_a_copy_of_the_arguments(self):
        recording = record("""
            def hold(key): os._exit(70)
            def checkout(items): hold(items.pop())
            saga = Saga(checkout, args=[["a", "b"]], steps={hold: None})
        """)
        self.assertEqual((recording["problems"], len(recording["nodes"])), ([], 4))


class Requests(unittest.TestCase):
    def test_results_and_refusals_reach_the_function(self):
        options = "results={reserve: one_of(1, lambda key: key)}, refusals={reserve: [returns(0)]}, succeeded=bool"
        recording = record("def checkout(key): return reserve(key)", options)
        ends = [recording["nodes"][it["to"]]["end"] for it in follow(recording)["edges"]]
        self.assertEqual([it["kind"] for it in ends], ["succeeded"] * 2 + ["failed"] * 3)
        self.assertEqual(len({it["label"] for it in ends[2:]}), 3)


class Loops(unittest.TestCase):
    RETRY = """
        def checkout(key):
            from time import monotonic, sleep
            attempts, end = 0, monotonic() + 86400
            while %s:
                attempts += 1
                try: return reserve(key)
                except: sleep(1)
            ticket(key)
    """

    def test_a_retry_loop_without_a_limit(self):
        self.assertIn("retry", targets(record(self.RETRY % "True")))

    def test_a_long_retry_loop_is_followed_to_its_end(self):
        for condition in ("attempts < 50", "monotonic() < end"):
            recording = record(self.RETRY % condition)
            self.assertNotIn("retry", targets(recording))
            self.assertEqual(names(recording, follow(recording, *["reserve!"] * 10)), ["ticket"])

    def test_a_retry_loop_that_ends_at_a_date_is_not_taken_to_be_endless(self):
        recording = record(self.RETRY % "__import__('datetime').datetime.now().year < 9999")
        self.assertNotIn("retry", targets(recording))
        self.assertEqual(follow(recording, *["reserve!"] * 10)["end"]["kind"], "unsupported")

    def test_polling_is_followed_until_the_code_gives_up(self):
        body = "def checkout(key):\n for _ in range(%d):\n  if status(key): return\n ticket(key)"
        for limit, last in ((5, ["ticket"]), (60, ["ticket"]), (10**9, "skip")):
            recording = record(body % limit, "no_effect=[status], results={status: one_of(True, False)}")
            target = 0
            while target != "skip" and names(recording, recording["nodes"][target]) == ["status"]:
                edges = recording["nodes"][target]["edges"]
                target = next(it["to"] for it in edges if (it["on"], it["index"]) == ("result", 1))
            self.assertEqual(target if target == "skip" else names(recording, recording["nodes"][target]), last)

    def test_a_bare_except_does_not_keep_an_endless_loop_alive(self):
        for statement in ("status(key)", "while True: key += ''"):
            body = f"def checkout(key):\n while 1:\n  try:\n   try:\n    {statement}\n   except: pass\n  except: pass"
            self.assertEqual([it["line"] for it in record(body, "no_effect=[status]")["problems"]], [6])

    def test_an_endless_loop_ends_if_its_time_runs_out_before_its_lines(self):
        loop = "while key: key += ''"
        body = f"def checkout(key):\n while 1:\n  try:\n   try:\n    {loop}\n   except: pass\n  except: pass"
        with mock.patch.multiple("coordinator_saga.watchdog", MAX_SECONDS=0.5, MAX_LINES=10**12):
            self.assertIn("limit", record(body)["problems"][0]["message"])

    def test_an_endless_asynchronous_wait(self):
        recording = record("async def checkout(key):\n while True: await asyncio.sleep(0)")
        self.assertEqual([it["line"] for it in recording["problems"]], [3])

    def test_non_determinism_names_the_line(self):
        for body, text in (("reserve(os.urandom(8))", "arguments"), ("next(calls, charge)(key)", "different calls")):
            state = "global calls\n calls = globals().get('calls') or iter([reserve])"
            (problem,) = record(f"def checkout(key):\n {state}\n {body}")["problems"]
            self.assertEqual(problem["line"], 5)
            self.assertIn(text, problem["message"])


class Concurrency(unittest.TestCase):
    def record(self, *body):
        return record("async def checkout(key):\n " + "\n ".join(body), prefix=ASYNC)

    def test_the_other_branch_of_a_failed_gather_keeps_running(self):
        recording = self.record("await asyncio.gather(", " reserve(key),", " charge(key))")
        self.assertEqual([it["line"] for it in started(recording)], [4, 5])
        self.assertNotIn("end", follow(recording, "reserve!"))
        self.assertEqual(follow(recording, "reserve!", "charge")["end"]["kind"], "failed")

    def test_a_task_group_abandons_the_other_call(self):
        recording = self.record(
            "async with asyncio.TaskGroup() as group:", " for it in (reserve, charge): group.create_task(it(key))"
        )
        self.assertEqual(names(recording, follow(recording, "reserve!"), "abandons"), ["charge"])

    def test_a_timeout_abandons_its_call(self):
        for body in ("await asyncio.wait_for(reserve(key), 5)", "async with asyncio.timeout(5): await reserve(key)"):
            recording = self.record(body)
            self.assertEqual(names(recording, follow(recording, "timer"), "abandons"), ["reserve"])
            self.assertEqual(follow(recording, "reserve")["end"]["kind"], "succeeded")

    def test_a_shielded_call_outlives_its_timeout(self):
        recording = self.record("await asyncio.wait_for(asyncio.shield(reserve(key)), 5)")
        self.assertEqual(follow(recording, "timer", "reserve")["end"]["kind"], "failed")

    def test_a_pause_after_a_failure_can_end_during_another_call(self):
        recording = self.record(
            "task = asyncio.create_task(charge(key))",
            "for _ in range(3):", " try: return await reserve(key)", " except Exception: await asyncio.sleep(1)",
            "await refund(key)",
        )
        self.assertEqual(names(recording, follow(recording, *["reserve!", "timer"] * 3)), ["refund"])

    def test_declared_calls_in_threads_are_concurrent(self):
        calls = "asyncio.to_thread(reserve, key), asyncio.to_thread(charge, key)"
        recording = record(f"async def checkout(key): await asyncio.gather({calls})")
        self.assertEqual(follow(recording, "charge", "reserve")["end"]["kind"], "succeeded")

    def test_a_rollback_that_outlives_the_function_is_a_problem(self):
        (problem,) = self.record("await reserve(key)", "asyncio.create_task(release(key))")["problems"]
        self.assertEqual(problem["line"], 4)
        self.assertIn("await it", problem["message"])

    def test_a_forgotten_await(self):
        (problem,) = self.record("await reserve(key)", "charge(key)")["problems"]
        self.assertEqual(problem["line"], 4)
        self.assertIn("never awaited", problem["message"])

    def test_a_stuck_run_is_unwound_without_real_calls(self):
        recording = self.record("try: await asyncio.Event().wait()", "finally: await release(key)")
        self.assertEqual(follow(recording)["end"], {"kind": "stuck", "line": 3})

    def test_what_cannot_be_followed_names_the_line(self):
        for statement in (
            "await asyncio.gather(*(reserve(it) for it in range(5)))",
            "await asyncio.to_thread(print)",
            "import threading; threading.Thread(target=print).start()",
            "asyncio.get_running_loop().add_reader(0, print)",
        ):
            end = follow(self.record(f"try: {statement}", "except BaseException: pass"))["end"]
            self.assertEqual((end["kind"], end["line"]), ("unsupported", 3), statement)


class WrongDeclarations(unittest.TestCase):
    def test_each_is_an_error_at_its_line(self):
        for arguments, text in (
            ("steps={}", "`steps` is empty"),
            ("steps=[hold]", "must be a dictionary"),
            ("steps={print: None}", "cannot be replaced"),
            ("steps={'hold': None}", "without quotes"),
            ("steps={hold: hold}", "again as a compensation"),
            ("steps={hold: None}, results={checkout: 1}", "must also be"),
            ("steps={hold: None}, refusals={hold: ValueError}", "must be a list"),
            ("steps={hold: None}, refusals={hold: ['Declined']}", "is not a failure"),
            ("steps={hold: None}, errors={hold: [UnicodeDecodeError]}", "declare an instance"),
            ("steps={hold: None}, results={hold: lambda key: 1}", "must accept the arguments"),
            ("steps={hold: None}, succeeded=lambda it: it.status", "`succeeded` raised"),
            ("steps={hold: None}, args=[1]", "does not fit"),
        ):
            body = "def hold(): os._exit(70)\ndef checkout():\n try: hold()\n except: pass"
            error = record(f"{body}\nsaga = Saga(checkout, {arguments})")["error"]
            self.assertIn(text, error["message"])
            self.assertEqual(error["line"], 6)
