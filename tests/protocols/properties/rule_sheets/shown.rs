//! The rules that a run uses, the labels in the rule menus, and the state diagram.

use std::collections::BTreeSet;

use coordinator_engine::{scenario::Scenario, simulate::simulate, trace::Trace};
use coordinator_explain::rule_sheet::{RuleFirings, RuleSheet, StateDiagram};
use coordinator_tests::library;
use proptest::prelude::*;

use super::any_run;
use crate::cases;

/// The settings of some runs, each followed by the flags of choices that its menus must offer.
const MENU_CHOICES: &str = include_str!("menu_choices.txt");

fn played(lines: &str) -> Trace {
    let run = Scenario::from_text(&lines.replace(" / ", "\n")).expect("it is valid");
    simulate(&run).with_shop_names()
}

fn used(run: &Scenario) -> Vec<String> {
    let (trace, sheet) = (simulate(run), RuleSheet::of(run).expect("it has a sheet"));
    let used = RuleFirings::of(&trace).expect("it has a sheet").used(&trace);
    sheet.lines().filter(|line| used.contains(&line.id)).map(|it| it.text.when.clone()).collect()
}

fn diagram(trace: &Trace) -> Option<StateDiagram> {
    StateDiagram::of(trace, &RuleFirings::of(trace)?)
}

/// Returns the drawing at the end of a run, and its caption.
fn drawn(lines: &str) -> (String, String) {
    let trace = played(lines);
    let diagram = diagram(&trace).expect("it has a diagram");
    (diagram.svg(&trace, trace.len()..trace.len()), diagram.caption().unwrap_or_default())
}

#[test]
fn a_plain_commit_uses_five_rules_and_a_fault_adds_those_that_handle_it() {
    let start = ["At the start: An order arrives", "Waiting: All vote YES"];
    let vote = "Working: VOTE-REQ, and it can commit its changes";
    let end = "Committed or aborted: Every recipient has sent ACK";
    assert_eq!(used(&library("2pc-commit")), [start[0], start[1], end, vote, "Prepared: COMMIT"]);
    assert_eq!(
        used(&library("2pc-coordinator-crash")),
        [start[0], start[1], vote, "Prepared: The decision is overdue"]
    );
}

#[test]
fn a_rule_at_which_a_process_only_waits_counts_as_used() {
    let trace = played("protocol: 2pc / termination: nobody / at tick 15: crash C");
    assert!(used(&trace.scenario).contains(&"Prepared: The decision is overdue".into()));
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_listed_rule_choice_is_in_a_menu() {
    for row in MENU_CHOICES.lines() {
        let (settings, listed) = row.split_once(" => ").expect("a row has an arrow");
        let sheet = RuleSheet::of(&played(settings).scenario).expect("it has a sheet");
        let choices = sheet.lines().flat_map(|line| &line.choices);
        let offered: BTreeSet<_> = choices.map(|choice| choice.with.join(", ")).collect();

        for choice in listed.split(" | ") {
            assert!(offered.contains(choice), "{settings} lacks `{choice}`");
        }
    }
}

#[test]
fn the_state_diagram_of_a_plain_commit_highlights_only_textbook_transitions() {
    for protocol in ["2pc", "3pc"] {
        let (svg, caption) = drawn(&format!("protocol: {protocol}"));
        assert!(svg.contains("All three databases are in Committed."), "{svg}");
        assert!(svg.contains("to Committed on COMMIT."), "{svg}");
        assert_eq!((svg.matches("is-lit").count(), svg.contains("is-dashed")), (1, false));
        assert_eq!(caption, "");
    }
}

#[test]
fn the_state_diagram_draws_a_unilateral_abort_as_a_separate_dashed_transition() {
    let (svg, caption) = drawn("protocol: 2pc / mistake: m4 / at tick 15: crash C");
    assert!(caption.starts_with("Dashed: Prepared to Aborted on a timeout."), "{caption}");
    assert_eq!(svg.matches("is-lit").count(), 1, "{svg}");
    assert!(svg.contains("arrow is-dashed is-lit"), "{svg}");
}

#[test]
fn the_state_diagram_shows_the_non_textbook_transitions_of_a_restarted_database() {
    let skips = "protocol: 3pc / at tick 20: crash p1 / at tick 200: recover p1";
    assert!(drawn(skips).1.contains("Prepared to Committed on COMMIT"));

    let turns = "protocol: 3pc / just after C's 4th message: crash C / at tick 45: crash p3 / \
                 at tick 400: recover p3";
    assert!(drawn(turns).1.contains("Pre-committed to Aborted on ABORT"));
}

#[test]
fn the_state_diagram_shows_both_transitions_of_a_leader_that_logs_twice_in_one_reaction() {
    let (_, caption) = drawn("protocol: 3pc / just after C's 5th message: crash C");
    let moves = "Prepared to Pre-committed as leader; Pre-committed to Committed as leader.";
    assert!(caption.contains(moves), "{caption}");
}

#[test]
fn the_state_diagram_lists_a_restarted_database_without_a_record_separately() {
    let reader = "protocol: 2pc / votes: yes, yes, read / at tick 20: crash p3";
    assert!(drawn(reader).0.contains("Shipping crashed in Finished."));
    let (svg, _) = drawn(&format!("{reader} / at tick 60: recover p3"));
    assert!(svg.contains(r#">No record: <tspan class="is-up">Ship.<"#), "{svg}");
}

#[test]
fn the_state_diagram_shows_counts_for_many_databases_and_is_absent_for_other_protocols() {
    let (svg, _) = drawn("protocol: 2pc / participants: 32 / at tick 20: crash p7");
    assert!(svg.contains(">×31<") && svg.contains(">×1 crashed<"), "{svg}");

    for protocol in ["3pc-quorum", "paxos-commit", "saga-orchestrated", "saga-choreographed"] {
        assert_eq!(diagram(&played(&format!("protocol: {protocol}"))), None);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: cases() / 2, ..ProptestConfig::default() })]

    #[test]
    fn no_step_highlights_a_rule_that_is_not_listed_as_used_by_the_run(run in any_run()) {
        let trace = simulate(&run);
        let firings = RuleFirings::of(&trace).unwrap();
        let used = firings.used(&trace);
        for step in 0..trace.len().min(300) {
            for mark in firings.marks(&trace, step..step + 1) {
                prop_assert!(used.contains(&mark.line), "{mark:?}\n{}", run.to_text());
            }
        }
    }

    #[test]
    fn the_labels_of_a_rule_menu_are_short_and_distinct(run in any_run()) {
        for line in RuleSheet::of(&run).unwrap().lines() {
            let labels: BTreeSet<_> = line.choices.iter().map(|choice| &choice.label).collect();
            prop_assert_eq!(labels.len(), line.choices.len(), "{:?}", labels);
            prop_assert!(labels.iter().all(|label| label.split(' ').count() <= 11), "{labels:?}");
        }
    }

    #[test]
    fn the_state_diagram_matches_the_final_logs_and_captions_every_dashed_transition(
        run in any_run(),
    ) {
        let trace = simulate(&run);
        let Some(diagram) = diagram(&trace) else { return Ok(()) };
        let svg = diagram.svg(&trace, 0..trace.len());
        let has_caption = diagram.caption().is_some();
        prop_assert_eq!(svg.contains("is-dashed"), has_caption, "{}", run.to_text());

        // The diagram shows a replicated database as its leader has it.
        let trace = trace.of_groups();
        let last = trace.snapshot(trace.len());
        let databases = trace.setup.workers().into_iter().map(|id| &last.processes[id.index()]);
        for record in databases.filter(|view| view.up).filter_map(|view| view.log.last()) {
            let state = match &*record.name {
                "commit" => "in Committed.",
                "abort" => "in Aborted.",
                "pre-commit" => "in Pre-committed.",
                _ => "in Prepared.",
            };
            prop_assert!(svg.contains(state), "{state}\n{svg}\n{}", run.to_text());
        }
    }
}
