//! Reads the numbers of tests from the output of the test runners.
use std::iter::Sum;
use std::ops::Add;

/// The numbers of tests that ran.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Counts {
    pub(super) passed: u32,
    pub(super) failed: u32,
}

impl Counts {
    /// Adds up the totals that libtest, wasm-bindgen-test, Node.js and unittest have printed.
    pub(super) fn in_output(output: &str) -> Self {
        let mut counts = Self::default();
        // unittest prints the number of tests first, and that of the failures two lines later.
        let mut unittests = 0;

        for line in output.lines() {
            let words: Vec<&str> = line.split([' ', ';', ',', '(', ')']).collect();
            match words[..] {
                ["test", "result:", _, passed, "passed", "", failed, "failed", ..] => {
                    counts.passed += number(passed);
                    counts.failed += number(failed);
                }
                ["ℹ", "pass", passed] => counts.passed += number(passed),
                ["ℹ", "fail" | "cancelled", failed] => counts.failed += number(failed),
                ["Ran", tests, "test" | "tests", "in", _] => unittests = number(tests),
                ["OK" | "FAILED", ..] if unittests > 0 => {
                    let of = |key| words.iter().filter_map(move |it| it.strip_prefix(key));
                    let failed = of("failures=").chain(of("errors=")).map(number).sum::<u32>();
                    let skipped = of("skipped=").map(number).sum::<u32>();

                    counts.passed += unittests.saturating_sub(failed + skipped);
                    counts.failed += failed;
                    unittests = 0;
                }
                _ => {}
            }
        }
        counts
    }
}

fn number(word: &str) -> u32 {
    word.parse().unwrap_or(0)
}

impl Add for Counts {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self { passed: self.passed + other.passed, failed: self.failed + other.failed }
    }
}

impl Sum for Counts {
    fn sum<I: Iterator<Item = Self>>(counts: I) -> Self {
        counts.fold(Self::default(), Self::add)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_totals_of_every_runner_are_counted() {
        for (output, passed, failed) in [
            ("test result: ok. 3 passed; 0 failed; 9 ignored; 0 measured; 0 filtered out", 3, 0),
            ("test result: FAILED. 3 passed; 2 failed; 0 ignored; 0 filtered out", 3, 2),
            ("ℹ tests 8\nℹ suites 1\nℹ pass 5\nℹ fail 1\nℹ cancelled 1\nℹ skipped 1", 5, 2),
            ("Ran 7 tests in 1.5s\n\nOK (skipped=1)\nRan 1 test in 0.1s\n\nOK", 7, 0),
            ("Ran 7 tests in 1.5s\n\nFAILED (failures=1, errors=2)", 4, 3),
            ("test a ... ok\nOK\n3 passed; 0 failed", 0, 0),
        ] {
            assert_eq!(Counts::in_output(output), Counts { passed, failed }, "{output}");
        }
    }
}
