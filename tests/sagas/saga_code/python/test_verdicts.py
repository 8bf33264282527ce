"""Tests the verdicts of `coordinator saga check`. With SAGA_CODE_MUTANTS=all, it checks every mutant."""

import ast
import os
import random
import unittest
from collections import Counter

from direct import try_faults
from mutants import mutants
from sound import SOUND, STACK, UNDECLARED, Sound
from support import DEFECT, INCONCLUSIVE, KITS, PASS, check, check_once, program

# A harmful mutant may be inconclusive instead of defective for one of these reasons.
EXCUSES = (
    "the run without faults does not succeed", "the same request is still in progress", "could undo several requests",
    "may undo the wrong thing", "gets another id", "its own key", '"untried-branch"',
    "always gets an empty", "an incomplete run returns another result",
)


def verdict(saga: Sound) -> tuple[int, str]:
    return check_once(program(saga.source + saga.rest, saga.options, "async " * ("async def" in saga.source)))


def sample(size: str) -> list[Sound]:
    """Returns this many mutants of each saga."""
    chosen = []
    for saga in [*SOUND, UNDECLARED]:
        found = [saga._replace(source=it) for it in mutants(saga.source) if it != ast.unparse(ast.parse(saga.source))]
        chosen += found if size == "all" else random.Random(1).sample(found, min(int(size), len(found)))
    return chosen


class Verdicts(unittest.TestCase):
    def test_the_template_passes(self):
        status, output = check((KITS / "saga.py").read_text(encoding="utf-8"))
        self.assertEqual(status, PASS, output)

    def test_the_sound_sagas_pass(self):
        for saga in [*SOUND, UNDECLARED]:
            with self.subTest(saga.source):
                self.assertIsNone(try_faults(saga.source + saga.rest, saga.behaviour))
                status, output = verdict(saga)
                self.assertEqual(status, INCONCLUSIVE if saga is UNDECLARED else PASS, output)

    def test_the_order_of_a_set_prevents_a_pass(self):
        status, output = check(program(STACK.replace("charge(key)", "charge(key, list(set('abcdefghijkl')))")))
        self.assertEqual(status, INCONCLUSIVE, output)

    def test_a_mutant_that_does_harm_does_not_pass(self):
        size = os.environ.get("SAGA_CODE_MUTANTS", "3")
        counts = Counter()
        for saga in sample(size):
            source = saga.source + saga.rest
            harm = try_faults(source, saga.behaviour) or try_faults(source, saga.behaviour, outages=True)
            status, output = verdict(saga)
            direct = harm[0] if harm else "no harm"
            counts[saga.family, direct, ("pass", "defect", "error", "inconclusive")[status]] += 1
            # An outage that the saga reports to its caller is no defect, but prevents a pass until it is accepted.
            is_required = harm and isinstance(harm[1].compensation, str) and '"must-alert"' in output
            if harm:
                with self.subTest(source=saga.source, harm=harm):
                    is_excused = is_required or any(it in output for it in EXCUSES)
                    self.assertIn(status, [DEFECT, INCONCLUSIVE] if is_excused else [DEFECT], output)
            elif status == DEFECT and not harm and size == "all":
                print(f"A defect that direct execution does not show:\n{saga.source}\n")
        print(*sorted(counts.items()), sep="\n")
        self.assertGreater(counts["rollbacks", "half done", "defect"], 0)
