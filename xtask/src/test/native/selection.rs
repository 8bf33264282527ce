//! Decides which step runs each native test.
use anyhow::{Result, ensure};

use super::target::Test;

/// Targets, each with parts of the names of some of its tests. An empty part matches every test.
pub(super) type List = [(&'static str, &'static [&'static str])];

/// The tests that run Python or Node.js.
pub(super) const INTERPRETED: &List = &[
    ("cli --test=terminal", &["program::", "kits::", "saga::code::", "manual::sessions::"]),
    ("program --lib", &["rules::lines::tests::", "rules::probe::tests::"]),
    ("tests --test=mutation", &["live::", "programs::", "python"]),
    ("tests --test=workflows", &["designs::"]),
    ("design --test=oracles", &["reference::"]),
    ("saga --test=mutants", &["executed::"]),
    ("saga --test=differential", &[""]),
];

/// The long tests that the gate runs nevertheless: the released programs, and wrong inputs that must not pass.
pub(super) const REGRESSION: &List = &[
    (
        "cli --test=terminal",
        &[
            "kits::answers::",
            "kits::collections::",
            "finds_the_bugs_of_commit_protocols",
            "correct_stores_pass_the_full_check",
            "kits::released::",
            "kits::replies::",
            "a_livelock_fails",
            "an_effect_that_the_specification_forbids_fails",
            "cheating_solutions",
            "the_other_tasks_reject_faulty_variants",
            "an_added_field_neither",
            "replaying_only_the_end_of_the_log_fails",
            "paxos_commit_keeps_to_its_budget",
            "no_wrong_protocol_passes",
        ],
    ),
    ("program --lib", &["the_required_cases_are_those_of_the_model_answers"]),
    ("tests --test=conformance", &["every_planted_bug", "verdict_table::", "passes_no_mistake"]),
    ("saga --test=mutants", &["get_true_verdicts"]),
    ("saga --test=step_functions", &["saving_the_assumptions"]),
];

/// The property tests, which a sweep repeats with more cases.
pub(super) const PROPERTIES: &List =
    &[("tests --test=properties", &[""]), ("lab --test=lab", &["properties::"])];

/// The tests that one step runs. Each test is in exactly one group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Group {
    Quick,
    QuickInterpreted,
    Regression,
    Slow,
    SlowInterpreted,
    Go,
    Sweep,
}

impl Group {
    pub(super) fn of(test: &Test<'_>) -> Self {
        match (test.is_ignored, test.is_in(INTERPRETED)) {
            _ if test.name.contains("large_sweep") => Self::Sweep,
            _ if test.name.contains("::go::") => Self::Go,
            (false, false) => Self::Quick,
            (false, true) => Self::QuickInterpreted,
            (true, _) if test.is_in(REGRESSION) => Self::Regression,
            (true, false) => Self::Slow,
            (true, true) => Self::SlowInterpreted,
        }
    }
}

impl Test<'_> {
    pub(super) fn is_in(&self, list: &List) -> bool {
        list.iter().any(|(target, parts)| parts.iter().any(|part| self.matches(target, part)))
    }

    fn matches(&self, target: &str, part: &str) -> bool {
        self.target == target && self.name.contains(part)
    }
}

/// Fails if an entry matches no test. Otherwise a renamed test would silently move to another level.
pub(super) fn require_matches(list: &List, tests: &[Test<'_>]) -> Result<()> {
    for (target, parts) in list {
        for part in *parts {
            let has_match = tests.iter().any(|test| test.matches(target, part));
            ensure!(has_match, "`{part}` selects no test of {target}: correct it in {}", file!());
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const TARGET: &str = "cli --test=terminal";

    fn test(name: &str, is_ignored: bool) -> Test<'static> {
        Test { target: TARGET, name: name.to_owned(), is_ignored }
    }

    #[test]
    fn a_part_must_select_a_test() {
        let selects = |list: &List| require_matches(list, &[test("run::a", false)]).is_ok();

        assert!(selects(&[(TARGET, &["", "run::"])]));
        assert!(
            !selects(&[(TARGET, &["run::", "renamed::"])]) && !selects(&[("core --lib", &[""])])
        );
    }

    #[test]
    fn the_groups_divide_the_tests_of_a_target() {
        let groups = |name| [false, true].map(|is_ignored| Group::of(&test(name, is_ignored)));

        assert_eq!(groups("run::a"), [Group::Quick, Group::Slow]);
        assert_eq!(groups("kits::a"), [Group::QuickInterpreted, Group::SlowInterpreted]);
        assert_eq!(groups("kits::answers::a"), [Group::QuickInterpreted, Group::Regression]);
    }

    #[test]
    fn sweeps_and_go_take_precedence_over_python() {
        let names = ["kits::go::a", "program::large_sweep_of_a"];
        assert_eq!(names.map(|name| Group::of(&test(name, true))), [Group::Go, Group::Sweep]);
    }
}
