//! A read-only comparison for embedding in another page.

use std::rc::Rc;

use yew::prelude::*;

use super::{
    controls::{steps, transport},
    hooks::use_playback,
    live_line::live_line,
    shown,
    state::{Action, State},
};
use crate::{
    hooks::{use_keys::use_run_keys, use_theme},
    routes::{Screen, compare::theme_of},
    run::store::{Action as RunAction, Dispatch, MenuRequest, ViewChange},
    widgets::presentation,
};

/// A comparison that allows playback but no edits.
#[derive(Clone, PartialEq)]
pub(super) struct Played(pub(super) State);

impl Played {
    /// Builds the state from a URL, ignoring presentation mode.
    pub(super) fn of(address: &str) -> Self {
        let mut state = State::of(address);
        state.walk(&RunAction::View(ViewChange::Go(Screen::Play)));
        Self(state)
    }
}

impl Reducible for Played {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut next = self.0.clone();
        // A run that could not be parsed stays missing, so its notice must survive other actions.
        let notice = next.notice.take();
        match action {
            Action::All(RunAction::View(ViewChange::Dismiss)) => {
                next.walk(&RunAction::View(ViewChange::Dismiss));
            }
            Action::All(action) => next.play(&action),
            // An embedded comparison has no fault menu, so a request for one only selects the
            // target.
            Action::In(
                place,
                RunAction::View(
                    ViewChange::OpenMenu(MenuRequest { target, .. }) | ViewChange::Select(target),
                ),
            ) => {
                next.act(place, RunAction::View(ViewChange::Select(target)));
            }
            _ => {}
        }
        next.notice = notice;
        Rc::new(Self(next))
    }
}

/// The properties of a [`Frame`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct FrameProps {
    /// The URL of the comparison.
    pub(crate) address: String,
}

/// Renders an embedded comparison.
#[component]
pub(crate) fn Frame(props: &FrameProps) -> Html {
    let played = use_reducer(|| Played::of(&props.address));
    let state = &played.0;

    let in_all = use_callback(played.dispatcher(), |action, played| {
        played.dispatch(Action::All(action));
    });
    let in_all = Dispatch::Pane(in_all);
    let on_run = use_callback(played.dispatcher(), |(place, action), played| {
        played.dispatch(Action::In(place, action));
    });

    use_playback(state, &in_all);
    use_effect_with(theme_of(&props.address), |theme| use_theme::apply(*theme));
    use_run_keys(true, &in_all);

    html! {
        <>
            <style>{ presentation::STYLE }{ shown::STYLE }</style>
            <header class="embed-head">
                <h1>{ state.title() }</h1>
                <a href={format!("./{}", state.address().url())} target="_blank" rel="noopener">
                    { "Open in Coordinator" }
                </a>
            </header>
            { shown::told(state) }
            { shown::runs(state, Some(&on_run)) }
            { transport(state, &in_all, steps(state, &in_all, html! {})) }
            { live_line(state) }
        </>
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::Fault;
    use coordinator_protocols::protocol::ProcessId;

    use super::*;
    use crate::run::store::Selection;
    use crate::run::store::{Edit, Move, Transport};

    #[test]
    fn what_cannot_be_read_stays_told() {
        let mut frame = Rc::new(Played::of("#/compare/rubbish,3pc"));
        for action in [
            RunAction::Move(Move::StepOn),
            RunAction::Transport(Transport::Play),
            RunAction::Transport(Transport::Tick(2)),
            RunAction::View(ViewChange::Dismiss),
        ] {
            frame = frame.reduce(Action::All(action));
            let notice = frame.0.notice.as_ref().expect("it is told");
            assert!(notice.words.starts_with("“rubbish” was skipped"), "{}", notice.words);
        }
    }

    #[test]
    fn a_process_is_picked_out_and_not_changed() {
        let frame = Rc::new(Played::of("#/compare/2pc-abort,3pc"));
        let target = Selection::Process(ProcessId(1));
        let request = MenuRequest::new(target, 0, 0);
        let shown =
            frame.clone().reduce(Action::In(1, RunAction::View(ViewChange::OpenMenu(request))));
        let run = &shown.0.panes[1].state;
        assert_eq!((run.selection, &run.menu), (target, &None));
        let dismissed = shown.reduce(Action::All(RunAction::View(ViewChange::Dismiss)));
        assert_eq!(dismissed.0.panes[1].state.selection, Selection::None);
        let crash = RunAction::Edit(Edit::Intervene(Fault::Crash(ProcessId(0))));
        assert_eq!(frame.clone().reduce(Action::In(0, crash)).0, frame.0);
    }

    #[test]
    fn the_address_of_a_presentation_is_that_of_the_comparison() {
        let plain = Played::of("#/compare/2pc-abort,3pc?at=3");
        let presented = Played::of("#/compare/2pc-abort,3pc?at=3&screen=present");
        assert_eq!(presented.0.address(), plain.0.address());
        assert_eq!(presented.0.next_ms(), plain.0.next_ms());
    }
}
