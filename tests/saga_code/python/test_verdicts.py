"""Tests the verdicts of `coordinator saga check`. With SAGA_CODE_MUTANTS=all, it checks every mutant."""

import os
import random
import unittest
from collections import Counter

from direct import try_faults
from mutants import mutants
from sound import SOUND
from support import DEFECT, INCONCLUSIVE, KITS, PASS, check, program

# A mutant may be inconclusive instead of defective if it cannot succeed, or if the kit gives one of these reasons.
UNSUPPORTED = ("the same request is still in progress", "could undo several requests", "may undo the wrong thing")


class Verdicts(unittest.TestCase):
    def test_the_template_passes(self):
        status, output = check((KITS / "saga.py").read_text(encoding="utf-8"))
        self.assertEqual(status, PASS, output)

    def test_the_sound_sagas_pass(self):
        for source, prefix in SOUND.items():
            with self.subTest(source):
                self.assertEqual(try_faults(source, bool(prefix)), (True, None))
                status, output = check(program(source, prefix=prefix))
                self.assertEqual(status, PASS, output)

    def test_the_order_of_a_set_prevents_a_pass(self):
        source, prefix = next(iter(SOUND.items()))
        source = source.replace("charge(key)", "charge(key, list(set('abcdefghijkl')))")
        status, output = check(program(source, prefix=prefix))
        self.assertEqual(status, INCONCLUSIVE, output)

    def test_a_mutant_that_ends_half_done_has_a_defect(self):
        cases = [(mutant, prefix) for source, prefix in SOUND.items() for mutant in mutants(source)]
        size = os.environ.get("SAGA_CODE_MUTANTS", "20")
        counts = Counter()
        for source, prefix in cases if size == "all" else random.Random(1).sample(cases, int(size)):
            succeeds, faults = try_faults(source, bool(prefix))
            status, output = check(program(source, prefix=prefix))
            outage = None if faults else try_faults(source, bool(prefix), outages=True)[1]
            direct = "half done" if faults else "half done in an outage" if outage else "sound"
            counts[direct, ("pass", "defect", "error", "inconclusive")[status]] += 1
            if faults:
                with self.subTest(source=source, faults=faults):
                    is_excused = not succeeds or any(it in output for it in UNSUPPORTED)
                    self.assertIn(status, [DEFECT, INCONCLUSIVE] if is_excused else [DEFECT], output)
            elif status == DEFECT and not outage and size == "all":
                print(f"A defect that direct execution does not show:\n{source}\n")
        print(dict(counts))
        self.assertGreater(counts["half done", "defect"], 0)
