//! The summary of a rule change is true of the runs before and after the change, and agrees with their explanations.

use coordinator_engine::{
    scenario::{Draft, Entry, LIBRARY, Link, Scenario},
    simulate::{continued, simulate},
    trace::Trace,
};
use coordinator_explain::{
    rule_sheet::{Demonstration, RuleChange, RuleSheet},
    story::{Ending, Explanation, Fix, Safeguard},
};
use coordinator_protocols::protocol::WorkOutcome;
use coordinator_tests::library;
use proptest::{prelude::*, sample::Index};

use super::{any_run, mistakes_of, with_sheets};
use crate::{cases, repairs::HEALED};

fn played(run: &Scenario) -> Trace {
    simulate(run).with_shop_names()
}

/// Plays a scenario whose lines are separated by ` / `.
fn text(lines: &str) -> Trace {
    played(&Scenario::from_text(&lines.replace(" / ", "\n")).expect("it is valid"))
}

fn replayed(original: &Trace, settings: &Draft) -> Trace {
    played(&RuleChange::replay(original, settings).draft.build().expect("it is valid"))
}

fn told(change: &RuleChange) -> String {
    format!("{} {}", change.sentence, change.details.join(" "))
}

/// Returns the verdict on a change of a run to the settings in `lines`.
fn changed(before: &Trace, lines: &str) -> String {
    told(&RuleChange::between(before, &replayed(before, &text(lines).scenario)))
}

fn mistaken(trace: &Trace) -> String {
    told(&RuleChange::of_mistake(trace).expect("it has a mistake"))
}

#[track_caller]
fn assert_has(told: &str, wanted: &str) {
    assert!(told.contains(wanted), "{told}");
}

#[test]
fn the_summary_of_a_rule_change_compares_with_the_outcome_of_the_previous_run() {
    for (id, did) in [("2pc-coordinator-crash", "blocked"), ("2pc-coordinator-recovers", "aborted")]
    {
        let told = changed(&played(&library(id)), "protocol: 2pc / mistake: m2");
        assert_has(&told, &format!("Your run {did}. Now it "));
        assert_has(&told, "the card is charged $30");
        assert_has(&told, "Checkout sends more messages before it crashes.");
    }
}

#[test]
fn a_rule_change_keeps_the_steps_of_faults_that_precede_the_first_difference() {
    let runs = [
        ("1Is3aHwUKABoBAAICABAFAAMBAAQAAQZDT01NSVQACy0NCg6x57LpDw", "protocol: 2pc-cooperative"),
        (
            "1dRksAQgAAzNwYwECEAUBAAEABAABA0FDSwAKABgEAgoAJAUCCywNCg6938OMBg",
            "protocol: 3pc / mistake: m34",
        ),
    ];
    for (code, rules) in runs {
        let before = played(&Link::parse(code).expect("it is valid").scenario);
        let options = text(rules).scenario.options;
        let after = replayed(&before, &Draft { options, ..before.scenario.draft() });

        let faults = |run: &Trace| -> Vec<_> {
            let steps = run.steps.iter().enumerate();
            steps.filter_map(|(place, step)| Some((place, step.intervention?))).collect()
        };
        assert_eq!(faults(&after), faults(&before), "{rules}");
    }
}

#[test]
fn a_mistake_is_reported_as_harmful_if_a_restart_would_cause_the_violation() {
    let trace = text("protocol: 2pc / mistake: m1 / just before p2's 1st log write: crash p2");
    let warning = Safeguard::observed(&trace).expect("it has a mistake");
    assert_has(&warning, "if Payment restarts, this run breaks the guarantee ");

    let shown = Demonstration::of(&trace).expect("the restart breaks it");
    assert_eq!(
        shown.sentence,
        "If Payment crashes and then restarts, the item is reserved and the parcel is shipped, but the card is not charged."
    );
    assert_eq!(shown.notice, None);
    assert!(simulate(&shown.scenario).events.starts_with(&trace.events));
}

fn linked(code: &str) -> Trace {
    played(&Link::parse(code).expect("it is a link").scenario)
}

#[test]
fn the_demonstration_of_a_mistake_names_its_votes_and_faults() {
    let shown = Demonstration::of(&text("protocol: 2pc / mistake: m31")).expect("it has one");
    assert_has(&shown.sentence, "If Inventory votes NO and Checkout then crashes, ");
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_demonstration_of_a_mistake_names_each_kind_of_fault_in_its_run() {
    let defaults = with_sheets().map(|protocol| Draft::new(protocol, 3).build().unwrap());
    for run in defaults.flat_map(|run| mistakes_of(&run)) {
        let Some(Demonstration { scenario, sentence, .. }) = Demonstration::of(&played(&run))
        else {
            continue;
        };
        println!("{sentence}");
        let faults = scenario.to_text();
        for (fault, verb) in
            [(": crash ", "crashes"), (": recover ", "restarts"), (": drop ", "lost")]
        {
            assert_eq!(faults.contains(fault), sentence.contains(verb), "{sentence}\n{faults}");
        }
        let has_no = scenario.votes.contains(&WorkOutcome::Refused);
        assert!(!has_no || ["NO", "refuses"].iter().any(|it| sentence.contains(it)), "{sentence}");
    }
}

#[test]
fn the_summary_of_a_rule_change_names_an_assumption_that_the_faults_break() {
    let partitioned = linked("1wDtKowYAAzNwYwIGAhAFAAEBAAcECwEBClBSRS1DT01NSVQACz8NCg6H4dOnAg");
    assert_has(&mistaken(&partitioned), "The rules assume that the network never partitions");

    let wiped = text("protocol: 2pc / at tick 25: crash p1 / at tick 26: p1 loses its log");
    assert_has(&changed(&wiped, "protocol: 2pc-pa"), "assume that logs survive crashes");

    let crashed = text("protocol: 3pc / at tick 15: crash C");
    let cut = text("protocol: 2pc / at tick 15: cut the network between C and p1");
    for told in
        [changed(&crashed, "protocol: 3pc / mistake: m9"), changed(&cut, "protocol: 2pc-pa")]
    {
        assert!(!told.contains("assume"), "{told}");
    }
}

#[test]
fn the_summary_of_a_rule_change_mentions_a_moved_crash_although_both_runs_commit() {
    let told = mistaken(&linked("1iYk0vQUCBQIKAgABBAALJg0KDrTu4YoG"));
    assert_has(&told, "With the correct rule, it also commits.");
    assert_has(&told, "The crash moves: Checkout crashes before it logs “commit” in this run");
}

#[test]
fn a_demonstration_says_that_the_harm_is_the_same_instead_of_repeating_it() {
    let split = linked("1agCb5gYAAzNwYwIGARAFAAEBAAcIBwEBClBSRS1DT01NSVQACzMNCg6k6YzkAQ");
    let shown = Demonstration::of(&split).expect("the correct rule breaks here too");
    assert!(shown.sentence.ends_with("then heals, the harm is the same."), "{}", shown.sentence);
}

#[test]
fn the_summary_of_a_mistake_describes_the_concrete_harm_of_its_violation() {
    let reader = mistaken(&played(&library("m27-ignores-read")));
    assert_has(&reader, "Checkout waits forever for an acknowledgement.");

    let twice = played(&library("m16-key-after-effect"));
    assert_has(&mistaken(&twice), "The customer paid $60 for a $30 order.");
    assert_eq!(Demonstration::of(&twice), None);
}

#[test]
fn the_summary_of_a_rule_change_describes_the_harm_of_both_runs_if_it_differs() {
    let [before, after] =
        ["m16-key-after-effect", "m14-refunded-twice"].map(|id| played(&library(id)));
    let told = told(&RuleChange::between(&before, &after));
    assert_has(&told, "was refunded $60.");
    assert_has(&told, "With the previous rule, the customer paid $60 for a $30 order.");
}

#[test]
fn a_limit_of_the_model_or_of_the_simulation_is_not_called_blocking() {
    let limited = text(
        "protocol: e3pc / after step 31: cut the network between C and p1, p2, p3 / \
         at tick 88: crash p3 / at tick 600: heal the network",
    );
    let change = RuleChange::between(&text("protocol: 3pc-quorum"), &limited);
    assert_eq!(change.sentence, "Your run committed. Now it reaches a limit of the model.");

    let hasty = played(&Link::parse(HEALED).expect("it is a link").scenario);
    let change = RuleChange::between(&text("protocol: 2pc-pa"), &hasty);
    assert_eq!(change.sentence, "Your run committed. Now it stops early.");
}

#[test]
fn the_summary_of_a_rule_change_names_a_fault_that_no_longer_happens() {
    let ack = "the 2nd message from p1 to C";
    let before = text(&format!("protocol: 2pc / once {ack} is in flight: drop {ack}"));
    assert_has(&changed(&before, "protocol: 2pc-pc"), "This run lacks the lost message");
    assert_eq!(RuleChange::replay(&before, &text("protocol: 2pc-pc").scenario).left_out.len(), 1);
}

#[test]
fn a_rule_change_reports_a_fault_that_never_triggers_as_left_out() {
    let before = text("protocol: 2pc / just after C's 9th log write: crash C");
    assert_eq!(RuleChange::replay(&before, &text("protocol: 2pc-pc").scenario).left_out.len(), 1);
}

#[test]
fn a_mistake_gets_a_separate_demonstration_if_the_correct_rule_also_fails_in_the_run() {
    let split = played(&library("3pc-split-brain"));
    let trace = replayed(&split, &split.scenario.draft().with_option("mistake", 1));
    assert_eq!(Ending::of_run(&trace), Ending::Violated);
    assert!(Demonstration::of(&trace).is_some());
}

#[test]
fn the_summary_of_a_rule_change_mentions_a_changed_decision_although_both_runs_block() {
    let link = "#/play/1z_tluQcADHBheG9zLWNvbW1pdAICAAIDAwoIAQEHBPsBAQtTDQoOttby-gs";
    let before = played(&Link::parse(link).expect("it is a link").scenario);
    let wrong = mistakes_of(&before.scenario);
    let verdicts = wrong.iter().map(|run| told(&RuleChange::between(&before, &played(run))));
    assert_has(&verdicts.collect::<String>(), "the decision is to commit instead of to abort.");
}

#[test]
fn the_replay_after_a_rule_change_keeps_the_title_of_the_run() {
    let mut titled = library("2pc-coordinator-crash").draft();
    titled.notes.title = "Monday's outage".into();
    let after = replayed(&played(&titled.build().unwrap()), &text("protocol: 2pc-pa").scenario);
    assert_eq!(after.scenario.notes.title, "Monday's outage");
}

#[test]
fn the_summary_of_a_rule_change_reports_cost_savings_only_for_a_correct_rule() {
    let calm = text("protocol: 2pc");
    let presumed = changed(&calm, "protocol: 2pc-pc");
    assert_has(&presumed, "9 messages instead of 12, and 5 forced writes instead of 7.");
    assert!(!changed(&calm, "protocol: 2pc-pc / mistake: m6").contains("instead of"));
}

#[test]
fn the_demonstration_of_a_mistake_harms_the_customer_without_changing_the_settings() {
    for run in ["protocol: 2pc / mistake: m4", "protocol: 2pc / mistake: m3"] {
        let shown = Demonstration::of(&text(run)).expect("the order itself is whole");
        assert_has(&shown.sentence, "the card is charged $30");
        assert_has(&shown.sentence, ", but no ");
        assert_eq!(shown.notice, None);
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_demonstration_states_each_setting_that_it_changes() {
    let defaults = with_sheets().map(|protocol| Draft::new(protocol, 3).build().unwrap());
    for run in defaults.flat_map(|run| mistakes_of(&run)) {
        let trace = played(&run);
        let Some(Demonstration { scenario, notice, .. }) = Demonstration::of(&trace) else {
            assert_eq!(Ending::of_run(&trace), Ending::Violated, "{}", run.to_text());
            continue;
        };

        let notice = notice.unwrap_or_default();
        for (place, option) in run.info().options.iter().enumerate() {
            let differs = scenario.options.get(place) != run.options.get(place);
            assert_eq!(notice.contains(&format!("“{}” is", option.name)), differs, "{notice}");
        }
        assert_eq!(notice.contains("N is"), scenario.votes.len() != run.votes.len(), "{notice}");
        assert!(scenario.votes == run.votes || !notice.is_empty(), "{}", run.to_text());
    }
}

/// Returns the words of which a verdict must use one for a run with this explanation.
fn stems(trace: &Trace, story: &Explanation) -> &'static [&'static str] {
    match story.result {
        Ending::Violated => &["a guarantee"],
        _ if continued(trace).is_some() => &["early"],
        Ending::Blocked if story.model_limit().is_some() => &["limit of the model"],
        Ending::Blocked => &["block"],
        Ending::Committed => &["commit", "complete"],
        Ending::Aborted => &["abort", "back"],
        Ending::Mixed => &["mixed"],
        Ending::Parked => &["operator"],
        Ending::ReadOnly => &["no decision"],
        Ending::Undecided => &["unfinished"],
        _ => &["no known outcome"],
    }
}

/// Checks a verdict against the explanations of its runs, in the order in which it names them.
fn check_verdict(change: &RuleChange, runs: [&Trace; 2]) {
    let stories = runs.map(Explanation::of);
    let context =
        format!("{}\n{}", told(change), runs.map(|run| run.scenario.to_text()).join("\n"));
    if change.sentence.contains("no difference") {
        assert_eq!(stories[0].outcome, stories[1].outcome, "{context}");
        return;
    }

    let halves = change.sentence.split(". ").collect::<Vec<_>>();
    for ((run, story), half) in runs.iter().zip(&stories).zip(halves.iter().cycle()) {
        assert!(stems(run, story).iter().any(|stem| half.contains(stem)), "{context}");
    }
}

/// Checks all that is said about a run's mistake, if it has one.
fn check_mistake(trace: &Trace) {
    let Some(change) = RuleChange::of_mistake(trace) else { return };
    let context = trace.scenario.to_text();
    if Ending::of_run(trace) == Ending::Violated {
        assert!(change.details.contains(&Explanation::of(trace).outcome), "{context}");
    }

    if let Some(baseline) = &RuleChange::corrected(trace) {
        check_verdict(&change, [trace, &played(baseline)]);
        let fix = Fix::of(trace).filter(|fix| fix.variant().is_none());
        if let Some(fix) = fix.filter(|fix| fix.scenario().options == baseline.options) {
            assert_eq!(fix.scenario(), baseline, "{context}");
        }
    }

    let shown = Demonstration::of(trace).map(|shown| simulate(&shown.scenario));
    assert_eq!(Ending::of_run(shown.as_ref().unwrap_or(trace)), Ending::Violated, "{context}");
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_rule_change_summary_and_the_explanation_agree_on_every_mistake_in_the_library() {
    for run in LIBRARY.iter().map(Entry::scenario) {
        check_mistake(&played(&run));
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_rule_change_summary_and_the_explanation_agree_on_2pc_mistakes_with_a_crash_at_many_ticks() {
    for (mistake, victim) in [("m1", "p2"), ("m2", "C"), ("m3", "p2"), ("m4", "C")] {
        for tick in (0..50).step_by(3) {
            let crash = format!("at tick {tick}: crash {victim}");
            check_mistake(&text(&format!("protocol: 2pc / mistake: {mistake} / {crash}")));
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: cases() / 2, ..ProptestConfig::default() })]

    #[test]
    fn the_rule_change_summary_and_the_explanation_name_the_same_outcomes(
        run in any_run(), pick in any::<Index>(),
    ) {
        let mut draft = run.draft();
        draft.interventions.truncate(3);
        let before = played(&draft.build().unwrap());

        let sheet = RuleSheet::of(&before.scenario).unwrap();
        let choices = sheet.lines().flat_map(|line| &line.choices);
        let choices: Vec<_> = choices.filter(|choice| !choice.is_current).collect();
        let after = replayed(&before, &pick.get(&choices).applied_to(&before.scenario).draft);

        check_verdict(&RuleChange::between(&before, &after), [&before, &after]);
        check_mistake(&after);
        prop_assert_eq!(&replayed(&before, &before.scenario).scenario, &before.scenario);
    }
}
