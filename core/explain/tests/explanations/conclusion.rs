//! The conclusion of every library run is short enough for the page, and agrees with the run.

use coordinator_engine::{
    analysis::{
        script_warning::ScriptWarning,
        stored_votes::{Activity, StoredVotes},
    },
    scenario::{LIBRARY, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::story::{Explanation, Fix};
use coordinator_tests::library;

/// The room in Play's side column in a window of 1440 × 900, in characters.
const MAX_OUTCOME: usize = 100;
const MAX_FIX: usize = 230;
/// The size of the longest cause, which scrolls between the outcome and the buttons.
const MAX_CAUSE: usize = 1000;
const MAX_STATEMENTS: usize = 10;

fn in_shop(id: &str) -> Trace {
    simulate(&library(id)).with_shop_names()
}

fn length<'a>(texts: impl IntoIterator<Item = &'a String>) -> usize {
    texts.into_iter().map(|text| text.chars().count()).sum()
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_conclusion_of_every_library_run_is_within_its_length_limits() {
    let mut failures = Vec::new();
    for entry in LIBRARY {
        let trace = in_shop(entry.id);
        let explanation = Explanation::of(&trace);
        let sentences = explanation.cause.iter().map(|cause| &cause.sentence);
        let fix = Fix::of(&trace).map_or(0, |fix| length([&fix.wrong, &fix.right, &fix.sentence]));

        let sizes = [
            (length([&explanation.outcome]), MAX_OUTCOME),
            (length(sentences.chain(&explanation.allowed)), MAX_CAUSE),
            (explanation.cause.len(), MAX_STATEMENTS),
            (fix, MAX_FIX),
        ];
        if sizes.iter().any(|(size, limit)| size > limit) {
            failures.push(format!("{}: {sizes:?}\n{}", entry.id, explanation.summary()));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_cause_names_every_ballot_in_which_a_leader_decided() {
    for entry in LIBRARY {
        let trace = in_shop(entry.id);
        let Some(votes) = StoredVotes::at(&trace, trace.len()) else { continue };
        let summary = Explanation::of(&trace).summary();

        let decided =
            votes.leaders().iter().filter(|leader| matches!(leader.activity, Activity::Decided(_)));
        for ballot in decided.filter_map(|leader| leader.ballot).filter(|ballot| *ballot > 0) {
            assert!(summary.contains(&format!("ballot {ballot}")), "{}\n{summary}", entry.id);
        }
    }
}

#[test]
fn no_library_run_has_a_warning_about_its_script() {
    for entry in LIBRARY {
        let trace = in_shop(entry.id);
        assert_eq!(ScriptWarning::of_run(&trace, trace.len()), [], "{}", entry.id);
    }
}

/// Returns the outcome of a library run with more interventions.
fn outcome_with(id: &str, lines: &str) -> String {
    let scenario = Scenario::from_text(&(library(id).to_text() + lines)).expect("it is valid");
    Explanation::of(&simulate(&scenario).with_shop_names()).outcome
}

#[test]
fn a_blocked_outcome_names_the_transactions_that_wait() {
    assert_eq!(
        outcome_with("kv-coordinator-crash", ""),
        "Shard 1 and Shard 2 are blocked, and Client 1 waits for x until the outcome is known."
    );
    assert_eq!(
        outcome_with("checkout-2pc-queue", ""),
        "Inventory, Payment and Shipping are blocked, and Customers 2, 3 and 4 gave up waiting for stock."
    );
    assert_eq!(
        outcome_with(
            "2pc-coordinator-crash",
            "at tick 60: another transaction requests the rows of p2"
        ),
        "All three databases are blocked, and another transaction waits for rows at Payment until the outcome is known."
    );
}

#[test]
fn an_outcome_does_not_say_that_a_crashed_client_waits() {
    let outcome = outcome_with("kv-coordinator-crash", "at tick 100: crash T1");
    assert!(!outcome.contains("wait"), "{outcome}");
    let outcome = outcome_with("checkout-2pc-queue", "at tick 100: crash T3");
    assert!(outcome.contains("Customers 2 and 4 gave up"), "{outcome}");
}
