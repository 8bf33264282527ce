#![cfg(not(playground))]

use coordinator_explain::design::check;
use coordinator_worker::{
    design,
    messages::{Figures, Json},
};
use serde_json::{Value, json};

use super::*;
use crate::{editor::saved::Memory, pages::designs::verdict::summary};

const SHOP: &str = r#"design 1 "Shop"
role Shop {
  saved stock = 1
  may "buy" { if stock > 0 { stock -= 1 } }
}
always "Never oversold": Shop.stock >= 0
"#;

fn open(content: &Content) -> Rc<State> {
    Rc::new(State::open(Memory::new(), content, false))
}

fn shop() -> Rc<State> {
    open(&Content::Saved).reduce(Action::Type(SHOP.into()))
}

fn hear(state: Rc<State>, reply: Reply<request::Design>) -> Rc<State> {
    let heard = Action::Heard(state.document.revision(), reply.into());
    state.reduce(heard)
}

/// Returns the worker's replies, with a clock that stands still.
fn replies(source: &str) -> Vec<Reply<request::Design>> {
    let mut all = Vec::new();
    let last = design::answer(source, || 0.0, |reply| all.push(reply));
    all.push(last);
    all
}

/// Delivers the final report, after `edit` has changed its JSON.
fn finish(state: Rc<State>, edit: impl FnOnce(&mut Value)) -> Rc<State> {
    let mut report = json!(check(state.document.text()).unwrap());
    edit(&mut report);
    hear(state, Reply::Done(Json(Ok(serde_json::from_value(report).unwrap()))))
}

/// Gives [`SHOP`] an undecided caveat, and one with a run.
fn with_caveats(state: Rc<State>) -> Rc<State> {
    let weakened = check(&SHOP.replace(r#""buy""#, r#""buy" for copy in {1, 2}"#)).unwrap();
    let caveat = |found: Option<&Counterexample>| {
        json!({
            "kind": "overlap", "undecided": found.is_none(), "sentence": "", "advice": "", "line": 4,
            "counterexample": found,
        })
    };
    let caveats = json!([caveat(None), caveat(weakened.rules[0].counterexample.as_ref())]);
    finish(state, |report| report["caveats"] = caveats)
}

fn with_diagnosis(state: Rc<State>, words: &str) -> Rc<State> {
    finish(state, |report| report["rules"][1]["counterexample"]["diagnosis"] = words.into())
}

#[test]
fn a_verdict_belongs_to_one_text() {
    let state = open(&Content::Saved);
    let heard =
        Action::Heard(state.document.revision(), replies(state.document.text()).remove(0).into());
    let checked = state.reduce(heard.clone());
    assert!(checked.counterexample().is_some() && checked.share().is_ok());

    let lasts = Action::Lasts(checked.document.revision());
    let edit = Action::Type(format!("{}// Mine\n", checked.document.text()));
    let edited = checked.reduce(edit).reduce(heard).reduce(lasts);
    assert_eq!(edited.check, Check::Pending(Progress::default()));
    assert_eq!(edited.share().unwrap().1, SHARED_SOURCE);
}

#[test]
fn a_pass_is_final_only_after_the_search_for_caveats() {
    let state = open(&Content::Pattern("inbox".into()));
    let [as_written, last] = <[_; 2]>::try_from(replies(state.document.text())).unwrap();
    assert!(matches!(as_written, Reply::Partial(_)));

    let waiting = hear(state, as_written);
    assert_eq!(
        summary(&waiting),
        ("pending", "Checking overlapping jobs and other weaknesses…".into())
    );
    assert!(waiting.check.is_pending() && !waiting.passes());
    assert!(hear(waiting.clone(), last.clone()).passes());

    let stopped = hear(waiting.reduce(Action::Stop), last);
    assert_eq!(summary(&stopped).0, "pending");
    assert!(!stopped.check.is_pending() && !stopped.passes());
}

#[test]
fn a_stopped_check_keeps_its_size_and_can_start_again() {
    let progress = |states| Reply::Progress(Figures::of_states(states));
    let stopped = hear(hear(shop(), progress(7)).reduce(Action::Stop), progress(9));
    assert_eq!(stopped.check, Check::Stopped(Progress { states: 7, ..Progress::default() }));
    assert!(stopped.clone().reduce(Action::Retry).check.is_pending());
    assert!(stopped.reduce(Action::Type(format!("{SHOP}\n"))).check.is_pending());
}

#[test]
fn a_caveat_plays_a_weakened_design_and_leaves_the_text() {
    let state = with_caveats(shop());
    assert_eq!(state.subject, Some(Subject::Caveat(1)));
    let headline = "Fail. “Never oversold” breaks if two runs of “buy” overlap.";
    assert_eq!(summary(&state), ("violation", headline.into()));
    assert!(state.weakened().is_some() && !state.has_other_run() && !state.passes());
    assert_eq!([&**state.document.text(), &**state.document.saved.text()], [SHOP; 2]);

    let edited = state.reduce(Action::Type(format!("{SHOP}\n")));
    assert!(edited.current_run().is_none());
    let undone = with_caveats(edited.reduce(Action::Type(SHOP.into())));
    assert!(undone.weakened().is_some());
}

#[test]
fn a_rule_that_cannot_break_is_inconclusive() {
    let source = SHOP.replace("Shop.stock >= 0", "Shop.stock != 0 or Shop.stock != 1");
    let state = finish(shop().reduce(Action::Type(source)), |_| {});
    let (tone, words) = summary(&state);
    assert!(
        tone == "doubt" && words.starts_with("Inconclusive. No value") && !state.passes(),
        "{words}"
    );
}

#[test]
fn sharing_a_caveat_links_to_the_design_as_written() {
    let (url, _) = with_caveats(shop()).share().unwrap();
    let link = Link::parse(url.rsplit('/').next().unwrap()).unwrap();
    let opened = with_caveats(open(&Content::Run(link.clone().into())));
    assert_eq!(&**opened.document.text(), SHOP);
    assert!(opened.weakened().is_some());

    let midway = with_caveats(open(&Content::Run(Link { cursor: Some(1), ..link }.into())));
    assert!(midway.weakened().is_none() && !midway.has_other_run());
}

#[test]
fn hints_end_with_the_fix_and_follow_the_current_mistake() {
    let diagnosis = |words: &str| Hint::Diagnosis(words.into());
    let mut state = with_diagnosis(open(&Content::Pattern("outbox-dual-write".into())), "Old");
    assert_eq!(state.hints.shown, None);
    for hint in [Hint::Rung(0), diagnosis("Old")] {
        state = state.reduce(Action::NextHint);
        assert_eq!(state.hints.shown, Some(hint));
    }

    let edit = Action::Type(format!("{}\n", state.document.text()));
    state = state.reduce(edit);
    assert_eq!(state.hints.shown, Some(diagnosis("Old")));
    state = with_diagnosis(state, "New");
    assert_eq!(state.hints.shown, Some(Hint::Rung(0)));
    for hint in [diagnosis("New"), Hint::Rung(1), Hint::Rung(2), Hint::Rung(3), Hint::Rung(0)] {
        state = state.reduce(Action::NextHint);
        assert_eq!(state.hints.shown, Some(hint));
    }
}

#[test]
fn an_edited_exercise_offers_its_diagnosis_first() {
    let state = open(&Content::Pattern("outbox-dual-write".into()));
    let edit = Action::Type(format!("{}\n", state.document.text()));
    let state = with_diagnosis(state.reduce(edit), "Cause");
    assert_eq!(state.next_hint(), Some(Hint::Diagnosis("Cause".into())));
}
