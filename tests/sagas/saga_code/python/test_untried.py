"""Tests that a branch or a failure which no run tries is a problem, and that its sound counterpart is not."""

import sys
import textwrap
import unittest

from support import load, program, record

HELPERS = """
import dataclasses, datetime, inspect, io, json, logging, random, re, socket, sqlite3, tempfile, types
def same(value): return value
def pay(key): return charge(key)
async def pay_later(key): return await charge(key)
def age(start): return int(time.time() - start)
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


class Results(Case):
    def test_each_kind_of_test(self):
        tests = (
            "not it", "it is None", "it is False", "not it.id", "it.error is not None", "not it.ok", "it != 0",
            "it['status'] == 'paid'", "it.get('error')", "'error' in it", "isinstance(it, dict)", "type(it) is int",
            "it.status in {'a', 'b'}", "it.status.lower() == 'no'", "it.startswith('err')", "len(it) > 50",
            "it < 'a'", "not hasattr(it, 'id')", "re.match('err', it)", "same(it) is None", "not all([it])",
            "any(x is None for x in [it])", "[x for x in [it] if x is None]", "{'no': 1}.get(it.status)",
            "f'{it.status}' == 'no'",
        )
        self.expect("`charge`", *(f"it = charge(key)\nif {it}: raise OSError #!" for it in tests))

    def test_each_way_to_the_test(self):
        self.expect(
            "tests the result",
            "if charge(key) is None: return #!",
            "if (it := pay(key)) is None: return #!",
            "if await pay_later(key) is None: return #!",
            "if await asyncio.wait_for(charge(key), 5) is None: return #!",
            "task = asyncio.create_task(charge(key))\nif await task is None: return #!",
            "both = await asyncio.gather(charge(key), reserve(key))\nif None in both: return #!",
            "state = {'a': [types.SimpleNamespace(it=charge(key))]}\nif state['a'][-1].it is None: return #!",
            "try:\n it = charge(key)\nexcept Exception: raise\nit.raise_for_status() #!",
            "class Pay:\n def __call__(self): return charge(key)\nrun = Pay()\nif run() is None: return #!",
            "class Pay:\n @property\n def id(self): return charge(key)\nif Pay().id is None: return #!",
            "run = lambda: charge(key)\nif run() is None: return #!",
            "run = functools.wraps(same)(lambda: charge(key))\nif run() is None: return #!",
            "bad = charge(key) is None #!\nif bad: return",
            "size = len(status(key))\nother = size\nif other == 0: return #!",
            "kind, _ = status(key).split('-')\nif kind == 'no': return #!",
            "def need(size):\n assert size < 50 #!\nneed(len(status(key)))",
            "def need(it):\n if it is None: raise OSError #!\nneed(charge(key))",
            "try: charge(key)\nexcept Exception:\n if status(key): refund(key) #!",
            "try: charge(key)\nexcept Exception:\n if not refund(key): ticket(key) #!",
            "it = None\ntry: it = charge(key)\nexcept Exception: release(key)\nif not it: raise OSError #!",
            "if charge(key): #!\n try: reserve(key)\n except Exception: refund(key)",
        )

    def test_a_computed_value_in_a_container(self):
        self.expect(
            "`charge`",
            "it = {'a': [{'size': len(charge(key))}]}\nif it['a'][0]['size'] > 50: return #!",
            "it = Box(state=charge(key).upper())\nif it.state == 'NO': return #!",
            "it = Box(charge(key).upper())\nif it.state == 'NO': return #!",
            "size, _ = len(charge(key)), 1\nif size > 50: return #!",
            "def run(): return dict(state=charge(key).upper())\nit = run()\nif it['state'] == 'NO': return #!",
            "it = []\nit.append(charge(key).upper())\nif it.count('NO'): return #!",
            "it = {}\nit.update({'state': charge(key).upper()})\nif it.get('state') == 'NO': return #!",
            "it = [charge(x).upper() for x in 'ab']\nif 'NO' in it: return #!",
            "it = {'size': len(charge(key)), 'gift': 0}\nif it['gift'] or not it: return",
            setup="Box = dataclasses.make_dataclass('Box', ['state'])",
        )
        self.expect("the time", "it = {'now': time.time()}\nif it['now'] < 5: return #!")

    @unittest.skipIf(sys.version_info < (3, 10), "needs match")
    def test_match(self):
        self.expect(
            "`charge`",
            "match charge(key): #!\n case None: return",
            "it = charge(key)\nmatch key:\n case str() if it is None: return #!",
            "match charge(key):\n case Exception() as error: raise error\n case _: pass",
        )

    def test_a_result_that_is_returned_to_succeeded(self):
        for test in ("bool", "lambda it: it", "lambda it: it.ok", "lambda it: it is not None"):
            self.assertEqual(len(record("def checkout(key): return charge(key)", f"succeeded={test}")["problems"]), 1)
        self.expect("", "return {'ok': True, 'id': charge(key)}", options="succeeded=lambda it: it['ok']")

    def test_asking_whether_a_step_has_returned(self):
        start = "it = done = None\ntry:\n it = charge(key)\n reserve(key)\n done = True\n"
        self.expect(
            "",
            start + "except Exception:\n if it: refund(it)",
            start + "except Exception:\n if it is None: raise\n refund(it)",
            start + "except Exception:\n if it and it.id: refund(it.id)",
            start + "finally:\n if not done: release(key)\n if it and not done: refund(it)",
            "it = None\nwhile it is None:\n with contextlib.suppress(Exception): it = charge(key)",
            "try: it = charge(key)\nexcept Exception: it = None\nif not it: refund(key)",
            "def attempt():\n try: return charge(key)\n except Exception: return None\nif not attempt(): refund(key)",
        )

    def test_other_uses(self):
        self.expect(
            "",
            "undo = [(refund, charge(key))]\nwhile undo: undo.pop()",
            "it = charge(key)\nit.raise_for_status()",
            "ids = []\nids.append(charge(key))\nif len(ids) != 1: return",
            "it = charge(key)\nif isinstance(it, (OSError, KeyError)) or inspect.isawaitable(it): return",
            "it = charge(key)\nif it is None:\n logging.warning('no id')",
            "order = types.SimpleNamespace(id=charge(key), gift=False)\nif order.gift: return",
            "if not status(charge(key)): return",
            "it = charge(key)\nif not status(key):\n if it: refund(it)",
            "a, b = await asyncio.gather(charge(key), status(key))\nif b: return",
            options="results={status: one_of(True, False)}",
        )

    def test_unreached_lines(self):
        recording = record("""
            def checkout(key):
                "A docstring."
                try: charge(key)
                except KeyError:
                    refund(
                        key)
                if key == "gift":
                    reserve(key)
        """)
        self.assertEqual(recording["unreached"], [6, 9])


class TimeAndChance(Case):
    def test_a_branch_on_the_clock(self):
        self.expect(
            "the time",
            "end = time.monotonic() + 5\ncharge(key)\nif time.monotonic() > end: return #!",
            "from time import time as read\nif read() < 5: return #!",
            "start = time.time()\ncharge(key)\nif age(start) > 5: return #!",
            "hour = datetime.datetime.now().hour\nif hour > 24: return #!",
            "late = datetime.date.today() > datetime.date.max #!",
            "await charge(key)\nif asyncio.get_running_loop().time() > 5: return #!",
            "try: charge(key)\nexcept Exception: time.sleep(9)\nif time.monotonic() > 1005: return #!",
        )

    def test_other_uses_of_the_clock(self):
        self.expect(
            "",
            "start = time.time()\ncharge(key)\nif age(start) > 5:\n print('slow')\nreturn age(start)",
            "at = None or datetime.datetime.now()\nif at is None: return",
            "start = time.time()\ncharge(key)\nif start is not None: return",
            "end = time.time() + 3\nwhile time.time() < end:\n try: return charge(key)\n except OSError: time.sleep(1)",
        )

    def test_a_seed_hides_no_branch(self):
        self.expect(
            "random",
            "if random.random() < 0.01: return #!",
            "random.choice([charge, reserve])(key) #!",
            "for _ in range(random.randint(1, 2)): charge(key) #!",
            "time.sleep(random.uniform(0, 1))\ncharge(''.join(random.choices('abc', k=9)))",
        )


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
        self.expect("other methods", "bank.pay(bank.key_for(key))", "bank.confirm(key) #!", setup=setup % "bank")
        self.expect("other methods", "bank.key_for(key) #!", setup=setup.replace("os._exit(70)", "return key") % "bank")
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
