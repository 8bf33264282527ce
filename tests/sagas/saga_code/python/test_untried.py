"""Tests that a result or a failure which no run tries prevents a pass, and that its sound counterpart does not."""

import sys
import textwrap
import unittest

from support import follow, load, names, program, record

HELPERS = """
import io, logging, socket, sqlite3, tempfile
def same(value): return value
def pay(key): return charge(key)
"""


class Case(unittest.TestCase):
    def expect(self, text, *bodies, options="", setup=""):
        """Asserts that the problems of each body have `text`, and are on the lines that end in `#!`."""
        for body in bodies:
            prefix = "async " if "await " in body else ""
            function = f"{prefix}def checkout(key):\n{textwrap.indent(body, ' ')}"
            source = program(function + HELPERS + textwrap.dedent(setup), f"no_effect=[status], {options}", prefix)
            with self.subTest(body):
                module = load(source)
                problems = module.saga.recording(1, 1)["problems"]
                for it in getattr(module, "opened", ()):
                    it.close()
                marked = {line for line, it in enumerate(source.splitlines(), 1) if it.endswith("#!")}
                self.assertEqual({it["line"] for it in problems}, marked, problems)
                self.assertTrue(all(text in it["message"] for it in problems), problems)


class Results(unittest.TestCase):
    def declared(self, options, annotation="", test="True"):
        """Returns a recording by the kit itself, and its entry for the step."""
        recording = record(f"""
            import dataclasses, coordinator_saga
            Receipt = dataclasses.make_dataclass("Receipt", ["id"], frozen=True)
            class Bank:
                def pay(self, key){annotation}: os._exit(70)
            shop = type("Shop", (), dict(bank=Bank()))
            def checkout():
                first, second = shop.bank.pay("a"), shop.bank.pay("b")
                assert {test}
            pay = Bank.pay if "Bank.pay" in {options!r} else None
            saga = coordinator_saga.Saga(checkout, steps={{pay or shop.bank.pay: None}}, {options})
        """)
        return recording, recording.get("declared", [None])[0]

    def test_nothing_runs_without_a_result(self):
        # From Python 3.14, an annotation without quotes can name a type that only a type checker imports.
        undefined = " -> Undefined" if sys.version_info >= (3, 14) else " -> 'Undefined'"
        for annotation in ("", " -> bool", " -> 'str | None'", undefined):
            recording, step = self.declared("", annotation)
            self.assertEqual((recording["calls"], recording["nodes"]), ([], [{}]))
            self.assertEqual((step["missing"], step["key"]), (["results"], "shop.bank.pay"))
        for annotation in (" -> None", " -> 'None'"):
            recording, step = self.declared("", annotation, "first is None")
            self.assertEqual((step.get("missing"), step["results"]), (None, ["None"]))
            self.assertEqual(follow(recording, "Bank.pay", "Bank.pay")["end"]["kind"], "succeeded")

    def test_samples_need_refusals(self):
        enough = "None", "new_id", "{'id': new_id}", "Receipt(new_id)"
        samples = "True", "'paid'", "{}", "{'id': new_id, 'error': None}", "lambda *_: 1", "one_of(1)", "one_of(1, 1)"
        samples += "one_of('paid', 'held')", "one_of(new_id, None)"
        for result in enough + samples:
            with self.subTest(result):
                options = f"results={{Bank.pay: {result}}}, errors={{Bank.pay: [OSError]}}"
                self.assertEqual(self.declared(options)[1].get("missing"), ["refusals"] if result in samples else None)
                self.assertNotIn("missing", self.declared(options + ", refusals={Bank.pay: []}")[1])

    def test_each_request_gets_a_new_id(self):
        for result, part in (
            ("new_id", ""), ("[{'id': new_id}]", "[0]['id']"), ("Receipt(new_id)", ".id"),
            ("lambda *_: [new_id]", "[0]"),
        ):
            test = f"(first{part}, second{part}) == ('pay-1', 'pay-2')"
            recording, _ = self.declared(f"results={{Bank.pay: {result}}}", test=test)
            self.assertEqual(follow(recording, "pay", "pay")["end"]["kind"], "succeeded", result)
        recording, _ = self.declared("results={Bank.pay: f'ch-{new_id}'}")
        self.assertIn("cannot be replaced", recording["error"]["message"])

    def test_the_recording_states_the_outcomes(self):
        results = "results={Bank.pay: one_of({'id': new_id}, 'x' * 99)}"
        _, step = self.declared(results + ", refusals={Bank.pay: [returns(False), KeyError('a')]}")
        self.assertEqual(step["results"], ["{'id': new_id}", "'" + "x" * 78 + "…"])
        self.assertEqual(step["refusals"], ["returns(False)", "KeyError"])
        self.assertEqual(step["errors"], ["Exception", "TimeoutError"])

    def test_a_test_of_an_id_has_an_untried_side(self):
        for body in (
            "it = charge(key)\nif not it: raise OSError",
            "if (it := pay(key)) is None: return",
            "if await asyncio.wait_for(charge(key), 5) is None: return",
            "both = await asyncio.gather(charge(key), reserve(key))\nif None in both: return",
            "bad = charge(key) is None\nif bad: return",
            "it = {'a': [{'size': len(charge(key))}]}\nif it['a'][0]['size'] > 50: return",
            "sizes = [len(charge(key))]\nif sum(sizes) > 50: return",
            "if {'no': 1}.get(charge(key)): return",
            "try: charge(key)\nexcept Exception:\n if status(key): refund(key)",
            "match charge(key):\n case None: return",
        ):
            with self.subTest(body):
                prefix = "async " if "await " in body else ""
                function = f"{prefix}def checkout(key):\n{textwrap.indent(body, ' ')}"
                self.assertTrue(record(function + HELPERS, "no_effect=[status]", prefix)["branches"])


class Fallbacks(unittest.TestCase):
    BODY = "def checkout(key):\n %s\n try: charge(key)\n except Exception: %s"

    def fails_again(self, handler, start="pass"):
        options = "no_effect=[status], results={status: one_of(False, True)}"
        recording = record(self.BODY % (start, handler), options)
        node = follow(recording, *["status"] * ("status" in start), "charge!")
        self.assertEqual(names(recording, node), [handler.partition("(")[0]])
        return any(it["on"] == "failure" for it in node["edges"])

    def test_only_a_request_that_needs_a_failure_fails_too(self):
        self.assertTrue(self.fails_again("reserve(key)"))
        self.assertTrue(self.fails_again("charge(key, 'again')"))
        self.assertFalse(self.fails_again("reserve(key)", "if status(key): return reserve(key)"))

    def test_the_further_requests_of_only_one_step_fail(self):
        calls = "".join(f" try: {it}(key)\n except Exception: {it}(key, 'again')\n" for it in ("charge", "reserve"))
        node = follow(record(f"def checkout(key):\n{calls}"), "charge!", "charge", "reserve!")
        self.assertEqual([it["on"] for it in node["edges"]], ["result"])


class Failures(Case):
    def test_io(self):
        setup = "opened = db, file, near, far = sqlite3.connect(':memory:'), tempfile.TemporaryFile(), "
        self.expect(
            "does I/O",
            "db.execute('select 1') #!",
            "await charge(key)\ndb.commit() #!",
            "try: charge(key)\nexcept Exception: near.sendall(b'a') #!",
            "file.write(b'a') #!",
            "open(os.devnull).close() #!",
            "print(key); sys = __import__('sys'); sys.stderr.write(key); logging.error(key); io.StringIO().write(key)",
            "import colorsys, traceback\ntraceback.format_stack()",
            setup=setup + "*socket.socketpair()",
        )

    def test_a_method_of_a_declared_object(self):
        setup = """
            class Bank:
                def post(self, key): os._exit(70)
                def pay(self, key): self.post(self._path(key))
                def _path(self, key): return key
                def capture(self, key): pass
                def key_for(self, key): return f"pay-{key}".lower()
                def confirm(self, key): return str(same(key))
                async def settle(self, key): pass
            bank = Bank()
            saga = Saga(checkout, args=["o-1"], steps={%s.post: None})
        """
        bodies = "bank.pay(key)", "bank.pay(key)\nbank.capture(key) #!", "await asyncio.gather(bank.settle(key)) #!"
        self.expect("other methods", "bank.pay(bank.key_for(key)) #!", "bank.confirm(key) #!", setup=setup % "bank")
        for owner in ("bank", "Bank"):
            self.expect("other methods", *bodies, setup=setup % owner)

    def test_decorators(self):
        source = (
            "@contextlib.contextmanager\ndef quiet():\n try: yield\n except OSError: pass\n"
            "def decorate(call):\n %s\n def wrapper():\n%s\n return wrapper\n"
            "@decorate\ndef hold(): os._exit(70)\ndef checkout(): hold()\nsaga = Saga(checkout, steps={hold: None})"
        )
        retry = "for _ in range(3):\n try: return call()\n except OSError: pass"
        for body, problems in (
            ("try: return call()\nexcept OSError: return None", 1),
            ("with contextlib.suppress(OSError): return call()", 1),
            ("with quiet(): return call()", 1),
            (retry, 1),
            (retry + "\nreturn call()", 0),
            (retry.replace("pass", "\n  if _ == 3 - 1: raise\n  time.sleep(1)"), 0),
            (retry.replace("pass", "\n  if _ < 2: time.sleep(1)\n  else: raise"), 0),
            (retry.replace("pass", "\n  if _ == 3: raise"), 1),
            (retry.replace("pass", "\n  if _ < 3: continue\n  raise"), 1),
            (retry + "\nraise OSError", 0),
            ("try: return call()\nexcept OSError: print(); raise", 0),
            ("try: print()\nexcept OSError: pass\nreturn call()", 0),
        ):
            for wraps in ("@functools.wraps(call)", ""):
                self.assertEqual(len(record(source % (wraps, textwrap.indent(body, "  ")))["problems"]), problems, body)

    def test_errors_keep_a_timeout_that_the_code_sets(self):
        for arguments, kinds in (("timeout=5", ["error", "timeout"]), ("5", ["error", "timeout"]), ("", ["error"])):
            recording = record(f"""
                def hold(timeout=None): os._exit(70)
                def checkout(): hold({arguments})
                saga = Saga(checkout, steps={{hold: None}}, errors={{hold: [KeyError]}})
            """)
            self.assertEqual([it["kind"] for it in recording["calls"][0]["failures"]], kinds)
            self.assertEqual("timeout_removed" in recording["declared"][0], not arguments)
