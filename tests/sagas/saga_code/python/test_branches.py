"""Tests which sides of which branches the kit reports. It needs no other program, so it also runs in Pyodide."""

import importlib
import re
import sys
import tempfile
import textwrap
import unittest
from pathlib import Path

from support import load, program

HELPERS = """
import dataclasses, datetime, logging, random, secrets, types, uuid
def same(*values): return values[-1]
async def later(value): await asyncio.sleep(0); return value
"""
# `status` returns each of these, so `it` has two values. `yes`, `no` and `none` have one.
OPTIONS = "no_effect=[status], results={status: one_of(1, 0), charge: 'paid'}"
START = "reserve(key); it = status(key); yes, no, none, pair = 1, 0, None, (1, 2)\n"


class Case(unittest.TestCase):
    def expect(self, *bodies, start=START, options=OPTIONS, setup="", bounds=(1, 1)):
        """Asserts that the kit reports exactly the sides that follow `#!` on the lines of each body."""
        for body in bodies:
            prefix = "async " if "await " in body or "async " in body else ""
            first = re.sub(r"(reserve|status)\(", r"await \1(", start) if prefix else start
            function = f"{prefix}def checkout(key):\n{textwrap.indent(first + body, ' ')}"
            source = program(function + HELPERS + textwrap.dedent(setup), options, prefix)
            lines = enumerate(source.splitlines(), 1)
            with self.subTest(body[:200]):
                recording = load(source).saga.recording(*bounds)
                self.assertEqual(recording["problems"], [])
                found = {(it["line"], it["text"], it["side"]) for it in recording["branches"]}
                marked = {(n, it.strip(), side) for n, it in lines for side in it.partition("#!")[2].split()}
                self.assertEqual(found, marked)


class Conditions(Case):
    # Each has the truth of X.
    TESTS = (
        "X", "not not X", "X == 1", "not X != 1", "X in pair", "not X not in pair", "0 < X < 2", "same(0 < X < 2)",
        "[none, 1][X] is not None", "not [none, 1][X] is None", "[1, none][X] is None", "(found := X)",
        "same(key, not X) is False", "any([X])", "any(map(bool, [X]))", "any(x == 1 for x in [0, X])",
        "all(x for x in [1, X])", "sum([x for x in [X]])", "await later(X)", "0 < X < await later(2)",
        "same(\n X\n)", "same(" + "key, " * 300 + "X)",
    )
    # The comment of each goes on the first line of the test.
    USES = (
        "if T: same(1)",
        "if T:\n same(1)\nelse:\n same(2)",
        "if T: return",
        "if it == 5 or T: return",
        "same(key, 1 if T else 2)",
        "same(key, T and key)",
        "[y for y in pair if T]",
        "for y in pair:\n if T: continue\n same(y)",
        "for y in pair:\n if T: break",
        "try: same(1)\nfinally:\n if T: same(2)",
        "try: 1 / 0\nexcept ArithmeticError as error:\n if T: same(2)",
        "match key:\n case _ if T: same(1)",
        "if T:\n" + " same(key)\n" * 60,
    )

    def test_each_test_in_each_place(self):
        for use in self.USES:
            functions = []
            for test in self.TESTS:
                for value, mark in (("it", ""), ("yes", " false"), ("no", " true")):
                    lines = use.replace("T", test.replace("X", value)).split("\n")
                    mark += " true" if "==" in use and "true" not in mark else ""
                    lines[use[: use.index("T")].count("\n")] += f" #!{mark}"
                    body = textwrap.indent("\n".join(lines), " ")
                    functions.append(f"async def use(key, it, yes, no, none, pair):\n{body}\n")
            self.expect("await use(key, it, yes, no, none, pair)\n".join([*functions, ""]), bounds=(0, 0))

    def test_each_operand_needs_both_outcomes(self):
        self.expect(
            "if it or no: return #! true",
            "if it and yes: return #! false",
            "if not (it and yes): return #! true",
            "if (it\n and yes #! false\n and not no): return #! false",
            "if yes and no: return #! false true",
            "if (yes if it else no): return #! false true",
            "if it and True: return",
            "same(key, it or no)",
            "same(key, yes or no) #! true",
            "same(key, no or yes) #! false",
            "same(key, not yes or no) #! false",
            "same((it and yes) or key) #! true",
            "same(not (it and yes) or key) #! false",
            "same((it or no) and key) #! true",
            "if (it or none) is None: return",
            "if (it or 5) is None: return #! true",
            "if same(it or yes): return #! false",
            "[x for x in [it, none] if x is None]",
            "[x for x in [it] if x is not None] #! false",
            "[x or 5 for x in [it]]",
            "[x or 5 for x in pair] #! true",
        )

    def test_match(self):
        self.expect(
            "match it:\n case 1: same(1)\n case _: same(2)",
            "match it:\n case 1: same(1)\n case 0: same(2) #! false",
            "match it:\n case 5 | 6: return #! true\n case 5 | 1: return\n case other: return",
            "match it:\n case None: return #! true\n case int(): return #! false",
            "match [none, 1][it]:\n case None: return",
            "match none:\n case None: return #! false",
            "match (it, none):\n case (1, None): return\n case (_, _, _): return #! true",
            "match {'a': it}:\n case {'b': _}: return #! true\n case {'a': 1}: return\n case {'a': a}: return #! false",
            "match types.SimpleNamespace(a=it):\n case types.SimpleNamespace(a=1) as x: return",
            "for x in pair:\n match x:\n  case 5: same(1) #! true\n  case None: same(2) #! true",
        )

    def test_the_body_of_a_loop_must_run_but_its_exit_is_exempt(self):
        self.expect(
            "while no: same(1) #! true",
            "while not yes: same(1) #! true",
            "while yes and none is not None:#! true\n same(1)",
            "while yes:\n break",
            "while yes < 3: yes += 1",
            "while True:\n yes += 1\n if yes > 3: break",
            "while True:\n yes += 1\n if yes < 3: continue\n break",
            "for x in []: same(x) #! true",
            "for a, b in [pair]: break",
            "for x in [1] * it: same(x)",
            "empty = []\nsame(key, [x for x in empty]) #! true",
            "{y: 1 for x in [[]] for y in x} #! true",
            "any(x for x in ()) #! true",
            "async def items():\n yield await later(1)\nasync for x in items(): same(x)",
        )

    def test_assertions_are_exempt(self):
        self.expect("assert yes", "assert yes and (no or yes), 1 if no else 2", "if no: pass")

    def test_logging_is_not_exempt(self):
        self.expect("if no: #! true\n logging.warning('odd')")

    def test_other_functions_count(self):
        self.expect(
            "def need(value):\n if not value: raise OSError #! true\nneed(yes)",
            "(lambda: yes if yes else no)() #! false",
            "class It:\n @property\n def ok(self): return yes or no #! true\nIt().ok",
            "def items():\n if (yield): yield #! true\nlist(items())",
            "dataclasses.make_dataclass('It', ['a'])(1) == 5",
        )

    def test_the_count_begins_with_the_first_step(self):
        self.expect(
            "if not key: return\nif status(key) == 5: return\ncharge(key)",
            "if not key: return\nif charge(key) != 'paid': return #! true",
            "task = asyncio.create_task(charge(key))\nif not key: return #! true\nawait task",
            "await asyncio.gather(status(key))\nif not key: return\nawait charge(key)",
            start="",
        )

    def test_the_functions_of_the_declaration_do_not_count(self):
        options = "results={charge: lambda key: key or time.time()}, succeeded=lambda it: it is None or it.ok"
        self.expect("charge(key)", start="", options=options)


class Handlers(Case):
    def test_a_handler_must_be_entered(self):
        self.expect(
            "try: charge(key)\nexcept KeyError: return #! handler\nexcept TimeoutError: pass\nexcept: raise",
            "try: charge(key)\nexcept (KeyError, OSError) as error: pass",
            "try: charge(key)\nexcept KeyError: #! handler\n logging.exception('odd')",
            "try: return charge(key)\nexcept Exception: pass\nexcept: raise #! handler",
            "try: int(yes)\nexcept Exception: return #! handler",
            "try: int(yes)\nexcept: pass #! handler",
            "try: charge(key)\nexcept* KeyError: same(1) #! handler\nexcept* OSError: same(2)",
            "try: await charge(key)\nexcept asyncio.CancelledError: raise #! handler",
            "with contextlib.suppress(KeyError): charge(key) #! handler",
            "with contextlib.suppress(OSError): charge(key)",
            "with contextlib.ExitStack() as stack:\n stack.enter_context(contextlib.suppress(KeyError)) #! handler",
            bounds=(2, 1),
        )
        self.expect("with QUIET: charge(key) #! handler", setup="QUIET = contextlib.suppress(KeyError)")

    def test_a_handler_counts_if_its_block_runs_after_the_first_step_has_started(self):
        self.expect(
            "try: int(1)\nexcept ValueError: return\ncharge(key)",
            "try: return charge(key)\nexcept ValueError: return #! handler",
            "try: await charge(key)\nexcept ValueError: return #! handler",
            start="",
        )

    def test_a_handler_is_exempt_if_only_the_bounds_keep_the_runs_out(self):
        rollback = "try: refund(key)\nexcept Exception:\n"
        self.expect(
            rollback + " try: ticket(key)\n except Exception: same(1)",
            rollback + " try: ticket(key)\n except TimeoutError: same(1)",
            rollback + " try: ticket(key)\n except KeyError: same(1) #! handler",
            rollback + " with contextlib.suppress(Exception): ticket(key)",
            rollback + " try:\n  with contextlib.suppress(Exception): ticket(key)\n except: same(1) #! handler",
            rollback + " try:\n  try: ticket(key)\n  except: ticket(key)\n except: same(1)",
        )
        options = f"{OPTIONS}, errors={{ticket: []}}"
        self.expect(rollback + " try: ticket(key)\n except Exception: same(1) #! handler", options=options)

    def test_a_run_beyond_the_bounds_settles_no_condition(self):
        self.expect(
            "def alert(is_last):\n if is_last: return #! true\n try: ticket(key)\n except Exception: alert(True)\n"
            "try: refund(key)\nexcept Exception: alert(False)"
        )


class TimeAndChance(Case):
    def test_each_read_of_a_clock(self):
        self.expect(
            "end = time.monotonic() + 5 #! clock\ncharge(key)\nassert time.monotonic() < end #! clock",
            "from time import time as read\nif read() < 5: return #! clock true",
            "return datetime.datetime.now() < datetime.datetime.max #! clock",
            "late = datetime.date.today() > datetime.date.max #! clock",
            "time.strftime('%H') #! clock",
            "await charge(key)\nasyncio.get_running_loop().time() #! clock",
            "field = dataclasses.field(default_factory=datetime.datetime.now)\n"
            "dataclasses.make_dataclass('It', [('at', object, field)])() #! clock",
            "time.sleep(1); logging.error(key); datetime.datetime.max.time().strftime('%H')",
            "await asyncio.wait_for(charge(key), 5)",
            start="",
        )

    def test_each_random_number(self):
        self.expect(
            "if random.random() < 0.01: return #! random true",
            "random.choice([charge, reserve])(key) #! random",
            "for _ in range(random.Random(1).randint(1, 2)): reserve(key) #! random",
            "secrets.randbelow(5) #! random",
            "charge(uuid.uuid4(), secrets.token_hex())",
            "charge(uuid.uuid4().hex, str(uuid.uuid4()))",
            "[charge, reserve][int(uuid.uuid4()) % 1](key) #! random",
            "return uuid.uuid4().node > 5 #! random",
            start="",
        )

    def test_a_clock_or_a_random_number_behind_a_new_partial(self):
        self.expect(
            "return functools.partial(datetime.datetime.now)() < datetime.datetime.max #! clock",
            "read = partial(datetime.date.today)\nread() #! clock",
            "partial(random.random)() #! random",
            "assert isinstance(partial(same), partial) and isinstance(OLD, partial) and partial(len, 'a')() == 1",
            start="",
            setup="from functools import partial\nOLD = partial(same)",
        )

    def test_the_count_begins_with_an_unpredictable_value(self):
        values = "uuid.uuid4().hex", "str(uuid.uuid1())", "secrets.token_hex()", "os.urandom(8).hex()", "Draft().id.hex"
        self.expect(
            *(f"if not key: return\nif {it}.startswith('0000'): return #! true\ncharge(key)" for it in values),
            "it = uuid.uuid4()\nawait status(key)\nif it.hex < '0': return #! true\nawait charge(key)",
            "now = time.time() #! clock\nif now < 5: return #! true\ncharge(key)",
            "it = random.random() #! random\nif it > 1: return #! true\ncharge(key)",
            "logging.error(key)\nif not key: return\ncharge(key)",
            start="",
            setup="Draft = dataclasses.make_dataclass('Draft', [('id', object, dataclasses.field("
            "default_factory=uuid.uuid4))])",
        )

    def test_a_package_reads_for_its_caller_unless_it_logs(self):
        setup = """
            def package(name, result):
                variables = dict(globals(), __name__=name)
                exec(compile(f"def read(): return {result}", f"/site-packages/{name}.py", "exec"), variables)
                return variables["read"]
            is_late, pick = package("hours", "datetime.datetime.now().hour > 17"), package("lots", "random.random()")
            make_id, log = package("ids", "os.urandom(8).hex()"), package("structlog.stamps", "time.time()")
            store = package("models", "uuid.UUID(int=1).int")
        """
        self.expect(
            "return is_late() #! clock",
            "return pick() #! random",
            "if make_id() < '0': return #! true\ncharge(key)",
            "log(); store()\nif not key: return\ncharge(key)",
            start="",
            setup=setup,
        )


class Files(unittest.TestCase):
    def test_a_branch_is_named_by_its_file_its_text_and_its_number(self):
        with tempfile.TemporaryDirectory() as folder:
            body = "from shop_rules.paid import need\ndef checkout(key):\n need(charge(key))\n if not key: return"
            Path(folder, "shop_main.py").write_text(program(body, "results={charge: 'paid'}"))
            Path(folder, "shop_rules").mkdir()
            test = "    if it != 'paid':\n        raise OSError\n"
            Path(folder, "shop_rules/paid.py").write_text(f"def unused(it):\n{test}def need(it):\n{test}")
            sys.path.insert(0, folder)
            self.addCleanup(sys.path.remove, folder)
            branches = importlib.import_module("shop_main").saga.recording(1, 1)["branches"]
        self.assertEqual(branches, [
            {"line": 5, "text": "if not key: return", "nth": 1, "side": "true"},
            {"file": "shop_rules/paid.py", "line": 5, "text": "if it != 'paid':", "nth": 2, "side": "true"},
        ])

    def test_a_function_without_source_is_a_problem(self):
        variables = {"__name__": "generated"}
        exec(program("def checkout(key): charge(key)"), variables)
        self.assertIn("cannot be read", str(variables["saga"].recording(1, 1)["problems"]))
