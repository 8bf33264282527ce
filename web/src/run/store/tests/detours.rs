//! The user looks at a twin or a counterexample, and returns.

use coordinator_explain::story::Twins;

use super::*;
use crate::run::opening::{self, Opening};

/// Returns a run that the user has blocked, and the actions that show its twins.
fn blocked() -> (Rc<State>, [Action; 2]) {
    let crash =
        Action::Edit(Edit::InjectAt { cursor: 22, fault: Fault::Crash(ProcessId(0)), play: false });
    let state = after(open("2pc-commit"), [crash, Action::Move(Move::End)]);
    let twins = Rc::new(Twins::of(&state.run.trace).expect("the run is blocked"));

    let actions = twins.runs.each_ref().map(|twin| {
        let link = Link::parse(&twin.link).expect("it is valid").into();
        Action::Edit(Edit::Detour { link, play: false, twins: Some(twins.clone()) })
    });
    (state, actions)
}

fn example(name: &str) -> Action {
    Action::Edit(Edit::Detour { link: open(name).link().into(), play: true, twins: None })
}

#[test]
fn one_return_leads_from_twins_and_counterexamples_to_the_users_run() {
    let (own, [aborted, committed]) = blocked();
    let away = after(own.clone(), [aborted, Action::Move(Move::Home), committed]);
    assert_eq!(away.twin().unwrap().0.guess, "Abort anyway?");
    assert!(away.by_hand.is_empty() && away.lineage.before(&away.run).is_empty());

    let further = after(away, [example("2pc-lost-vote")]);
    assert!(further.twin().is_none());

    let back = after(further, [Action::Edit(Edit::Return)]);
    assert_eq!((&back.run, back.cursor, &back.by_hand), (&own.run, own.cursor, &own.by_hand));
    assert!(back.detour.is_none() && back.shows_outcome());
    assert_eq!(after(back, [Action::Edit(Edit::Undo)]).run, open("2pc-commit").run);
}

#[test]
fn editing_or_leaving_a_twin_ends_the_detour() {
    let (own, [aborted, _]) = blocked();
    let away = after(own, [aborted]);
    let other =
        Action::Edit(Edit::Open { link: open("3pc-split-brain").link().into(), play: false });

    for action in [Action::Edit(Edit::Remove(0)), Action::Edit(Edit::Undo), other] {
        let left = after(away.clone(), [action]);
        assert!(left.detour.is_none());
        assert_eq!(after(left.clone(), [Action::Edit(Edit::Return)]), left);
    }
}

fn reload(address: &str) -> Rc<State> {
    match opening::open(address, address) {
        Opening::Playground(state) => state.into(),
        Opening::Page(page) => panic!("{address} leads to {page}"),
    }
}

#[test]
fn a_reload_keeps_the_twin_its_step_and_the_way_back() {
    let (own, [_, committed]) = blocked();
    let twin = after(own.clone(), [committed]);
    assert_eq!(twin.address(), format!("{}?twin=2", own.address()));

    for action in [
        Action::Transport(Transport::Pause),
        Action::Move(Move::Seek(4)),
        Action::View(ViewChange::Go(Screen::Present)),
    ] {
        let twin = after(twin.clone(), [action]);
        let reloaded =
            after(reload(&twin.address()), [Action::Edit(Edit::Resume(twin.visit().into()))]);
        assert_eq!((&reloaded.run, reloaded.address()), (&own.run, twin.address()));

        let show = Action::show_twin(twin.twin().unwrap().1, reloaded.asked_twin.unwrap());
        let shown = after(reloaded, [show]);
        assert_eq!((shown.twin(), shown.cursor), (twin.twin(), twin.cursor));

        let back =
            after(shown, [Action::Edit(Edit::Return), Action::View(ViewChange::Go(Screen::Play))]);
        assert_eq!((back.address(), &back.by_hand), (own.address(), &own.by_hand));
        assert_eq!(after(back, [Action::Edit(Edit::Undo)]).run, open("2pc-commit").run);
    }
}

#[test]
fn an_invalid_twin_opens_the_users_run() {
    let (own, _) = blocked();
    for query in ["twin", "twin=", "twin=0", "twin=3", "twin=-1&step=4", "twin=1x"] {
        let state = reload(&format!("{}?{query}", own.address()));
        assert_eq!((state.address(), &state.problem), (own.address(), &None), "{query}");
    }
}

#[test]
fn an_edit_cancels_the_request_for_a_twin() {
    let (own, _) = blocked();
    let asked = reload(&format!("{}?twin=1", own.address()));
    assert!(asked.asked_twin.is_some());
    assert_eq!(after(asked, [Action::Edit(Edit::Remove(0))]).asked_twin, None);
}

#[test]
fn the_twins_of_a_counterexample_lead_back_through_it() {
    let (found, [aborted, _]) = blocked();
    let watch = Action::Edit(Edit::Detour { link: found.link().into(), play: false, twins: None });
    let back = after(open("2pc-lost-vote"), [watch, aborted, Action::Edit(Edit::Return)]);

    assert_eq!(back.run, found.run);
    assert_eq!(after(back, [Action::Edit(Edit::Return)]).run, open("2pc-lost-vote").run);
}
