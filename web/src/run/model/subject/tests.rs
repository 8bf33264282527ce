use coordinator_engine::scenario::{LIBRARY, Link};
use coordinator_explain::story::Alternatives;

use super::*;
use crate::run::model::{headline::Headline, next_actions::in_another_protocol};

fn library(id: &str) -> Run {
    Run::of(&entry(id).expect("it is in the library").scenario())
}

/// Returns the run that the link to a scenario opens.
fn reloaded(scenario: &Scenario) -> Run {
    let address = Link::new(scenario.clone()).address();
    Run::of(&link::parse(&address).expect("it is a link").scenario)
}

fn alternatives(run: &Run) -> Vec<Scenario> {
    let rows = Alternatives::of(&run.trace).map_or_default(|all| all.rows);
    rows.iter().map(|row| row.scenario().clone()).collect()
}

fn fixed(id: &str) -> Run {
    reloaded(Fix::of(&library(id).trace).expect("it has a fix").scenario())
}

#[test]
fn locking_the_reads_keeps_the_title_and_the_checked_total() {
    let run = reloaded(&alternatives(&library("kv-write-skew"))[0]);
    let Headline { title, about, .. } = Headline::of(&run);

    assert_eq!(title, "Two withdrawals at once");
    assert!(about.contains("FOR UPDATE"), "{about}");
    assert_eq!(
        run.beats.last().and_then(Beat::consequence),
        Some(
            "Client 2 was refused. Without a retry, the total is $50, with checking = −$50 and savings = $100."
        )
    );
}

#[test]
fn the_same_crash_in_another_protocol_keeps_its_moment_but_not_its_outcome() {
    let Headline { title, problem, .. } = Headline::of(&fixed("2pc-coordinator-crash"));

    assert_eq!(title, "Checkout crashes before it decides");
    assert!(problem.is_some_and(|problem| problem.contains("acceptors")));
}

#[test]
fn the_title_of_a_fix_does_not_outlive_an_edit() {
    let run = fixed("m16-key-after-effect");
    assert_eq!(run.title(), "The key is stored together with the effect");

    let mut draft = run.scenario().draft();
    draft.interventions.pop();
    assert_eq!(Run::of(&draft.build().expect("it is valid")).heading(), "Payment crashes");
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_variation_of_a_library_run_has_a_title_that_claims_no_outcome() {
    let claims =
        ["block", "inconsistent", "disagree", "lost update", "dirty", "deadlock", "no fault"];
    let mut wrong = Vec::new();

    for entry in LIBRARY {
        let origin = library(entry.id);
        let fixed = Fix::of(&origin.trace).map(|fix| fix.scenario().clone());
        let other = in_another_protocol(&origin).map(|(_, scenario)| scenario);

        for scenario in fixed.into_iter().chain(other).chain(alternatives(&origin)) {
            let run = reloaded(&scenario);
            let title = Headline::of(&run).title;
            let is_story = run.subject.is_some()
                && title.contains(' ')
                && !claims.iter().any(|claim| title.contains(claim));
            if title != Run::of(&scenario).heading() || !(is_story || run.entry.is_some()) {
                wrong.push((entry.id, title));
            }
        }
    }
    assert_eq!(wrong, []);
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_fix_of_every_mistake_has_a_title_and_no_title_is_unused() {
    let mut unused: Vec<_> = titles::FIXES.iter().flat_map(|(_, fixes)| *fixes).collect();
    let mut untitled = Vec::new();

    for entry in LIBRARY {
        let fix = Fix::of(&library(entry.id).trace).filter(|fix| fix.variant().is_none());
        let Some(run) = fix.map(|fix| reloaded(fix.scenario())) else { continue };

        let title = run.title();
        unused.retain(|(_, listed)| *listed != title);
        if run.entry.is_none() && !run.subject.is_some_and(|subject| subject.is_name) {
            untitled.push(entry.id);
        }
    }
    assert_eq!((untitled, unused), (vec![], vec![]), "update subject/titles.rs");
}

#[test]
fn a_store_is_never_named_by_its_participants() {
    let text = "protocol: kv\nparticipants: 1\nscript: T1: r(x) w(y); T2: w(x)";
    let run = Run::of(&Scenario::from_text(text).expect("it is valid"));

    assert_eq!(run.title(), "2 transactions on x and y");
}

#[test]
fn a_title_names_the_second_fault_and_says_that_more_follow() {
    let title = |faults: &str| {
        let scenario =
            Scenario::from_text(&format!("protocol: 2pc\n{faults}")).expect("it is valid");
        Headline::of(&Run::of(&scenario)).title
    };

    let two = "at tick 20: crash p1\nat tick 20: crash C";
    assert_eq!(title(two), "Inventory crashes, then Checkout crashes");
    assert_eq!(title(&format!("{two}\nat tick 21: crash p2")), title(two) + ", and more");
    assert_eq!(title("at tick 20: crash p1\nat tick 90: recover p1"), "Inventory crashes");
}

#[test]
fn the_first_common_mistake_has_its_symptom_as_a_title_until_its_fault_is_removed() {
    let page = include_str!("../../../../../learn/course/reference/common-mistakes.md");
    let (symptom, card) = page.split_once("### ").unwrap().1.split_once('\n').unwrap();
    let code = card.split_once("#/play/").unwrap().1.split('>').next().unwrap();
    let scenario = Link::parse(code).unwrap().scenario;
    assert_eq!(Run::of(&scenario).heading(), symptom.trim());

    let mut calm = scenario.draft();
    calm.interventions.clear();
    assert_ne!(Run::of(&calm.build().unwrap()).heading(), symptom.trim());
}
