"""Calls `check()` with every argument. Frozen: do not edit."""

import unittest

import defect
import main


class Check(unittest.TestCase):
    def test_a_sound_saga_passes(self):
        main.saga.check(step_failures=1, compensation_failures=0, outage=False, strict=True, exec_timeout=600)

    def test_a_defect_fails_with_its_link(self):
        with self.assertRaisesRegex(AssertionError, "http://127.0.0.1:8080/"):
            defect.saga.check(base_url="http://127.0.0.1:8080/")
