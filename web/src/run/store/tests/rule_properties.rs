//! Properties of every choice in the rule sheets, after seeded faults that Play offers.
//! `COORDINATOR_CASES` sets the number of runs for each protocol.

use coordinator_engine::simulate::simulate;
use coordinator_explain::{
    compare::ModelLimit,
    rule_sheet::{RuleChoice, RuleLine, RuleSheet},
    story::Ending,
};

use super::{
    free_play::Random,
    rule_changes::{corrected, report},
    *,
};
use crate::{routes::compare::Address, run::model::system::Family};

const STARTS: [&str; 5] =
    ["2pc-commit", "3pc-commit", "paxos-commit-replicated-happy", "saga-refused", "course-19-3-2"];

/// A choice that has been made on a line.
struct Case {
    before: Rc<State>,
    line: RuleLine,
    choice: RuleChoice,
    changed: Rc<State>,
}

impl Case {
    fn name(&self) -> String {
        format!("“{}” in {}", self.choice.text.then, self.before.address())
    }
}

fn sheet(state: &State) -> RuleSheet {
    RuleSheet::of(state.run.scenario()).expect("the run has a sheet")
}

fn chosen(state: &Rc<State>, choice: &RuleChoice) -> Rc<State> {
    after(state.clone(), [Action::choose_rule(choice)])
}

/// Returns the digests of the runs in Side by side, after that page has rewritten its URL.
fn panes(report: &RuleReport) -> [u32; 2] {
    let (address, complaints) = Address::parse(report.side_by_side.as_ref().expect("it is linked"));
    assert_eq!(complaints, [""; 0]);
    let lineup = Address::parse(&address.to_string()).0.lineup;
    [0, 1].map(|place| simulate(&lineup.under(place).scenario).digest())
}

/// Makes every choice in the blocked run, and in runs of each protocol with two random faults.
fn cases() -> impl Iterator<Item = Case> {
    let count = std::env::var("COORDINATOR_CASES").ok().and_then(|cases| cases.parse().ok());
    let starts = STARTS.into_iter().cycle().take(STARTS.len() * count.unwrap_or(1));
    let disturbed = starts.zip((0..).map(Random)).map(|(name, mut random)| {
        let once = random.fault(&open(name));
        random.fault(&once)
    });

    std::iter::once(open("2pc-coordinator-crash")).chain(disturbed).flat_map(|before| {
        let mut cases = Vec::new();
        for line in sheet(&before).lines() {
            for choice in line.choices.iter().filter(|choice| !choice.is_current).cloned() {
                let changed = chosen(&before, &choice);
                cases.push(Case { before: before.clone(), line: line.clone(), choice, changed });
            }
        }
        cases
    })
}

/// Checks that a verdict names the way in which a commit protocol's run ends.
fn assert_names_ending(verdict: &str, run: &Run, case: &Case) {
    let stem = match Ending::of_run(&run.trace) {
        _ if Family::of(run.scenario()) == Some(Family::Saga) => return,
        Ending::Committed => "commit",
        Ending::Aborted => "abort",
        Ending::Blocked if ModelLimit::of(&run.trace).is_none() => "block",
        _ => return,
    };
    assert!(verdict.contains(stem), "{}: {verdict}", case.name());
}

#[test]
fn changing_a_rule_and_changing_it_back_restores_the_run() {
    let mut failures = Vec::new();
    for case in cases().filter(|case| case.choice.notice.is_none()) {
        let sheet = sheet(&case.changed);
        let menu = sheet.line(case.line.id).map_or(&[][..], |line| &line.choices);
        // A side effect can reword the old rule.
        let same = menu.iter().find(|choice| choice.text == case.line.text);
        let old = same.or_else(|| menu.iter().find(|choice| !choice.is_mistake));
        let old = old.unwrap_or_else(|| panic!("{} has no way back", case.name()));

        let first = case.before.run.digest;
        if chosen(&case.changed, old).run.digest != first {
            failures.push(case.name());
        }
        if case.choice.is_mistake && corrected(&case.changed).run.digest != first {
            failures.push(format!("the chip of {}", case.name()));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn the_outcome_that_is_quoted_for_the_old_rule_is_that_of_undo() {
    for case in cases() {
        let undone = after(case.changed.clone(), [Action::Edit(Edit::Undo)]);
        let report = report(&case.changed);
        assert_eq!(panes(&report), [undone.run.digest, case.changed.run.digest], "{}", case.name());
        if Ending::of_run(&undone.run.trace) != Ending::of_run(&case.changed.run.trace) {
            assert_names_ending(&report.headline, &undone.run, &case);
        }
    }
}

#[test]
fn rules_and_story_name_the_same_outcome() {
    for case in cases() {
        let run = &case.changed.run;
        if Ending::of_run(&run.trace) == Ending::of_run(&case.before.run.trace) {
            continue;
        }

        let RuleReport { headline, details, .. } = report(&case.changed);
        let verdict = format!("{headline} {details}");
        assert_names_ending(&verdict, run, &case);
        if run.is_violated() {
            assert!(verdict.contains(&run.explanation().outcome), "{}: {verdict}", case.name());
        }
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn after_another_fault_the_correct_rule_gives_the_run_that_is_quoted_for_it() {
    for (case, seed) in cases().filter(|case| case.choice.is_mistake).zip(0..) {
        let state = Random(seed).fault(&case.changed);
        let report = report(&state);
        if state.run != case.changed.run && report.side_by_side.is_some() {
            let expected = [corrected(&state).run.digest, state.run.digest];
            assert_eq!(panes(&report), expected, "{}", case.name());
        }
    }
}
