//! The state of a read-only run, limited to a range of steps.

use std::rc::Rc;

use yew::Reducible;

use crate::{
    routes::embed::Embedding,
    run::store::{Action, Move, Rules, State, Transport, ViewChange},
};

/// A run with a restricted cursor range.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ReadOnly {
    /// The run and the cursor.
    pub(crate) state: Rc<State>,
    /// The first and the last cursor.
    pub(crate) track: (u32, u32),
}

impl ReadOnly {
    /// Builds the state for an embed URL, clamping steps to the end of the run.
    pub(crate) fn of(embedding: &Embedding) -> Self {
        let mut state = State { rules: Rules::read_only(), ..State::new(&embedding.link) };
        let end = state.run.end();
        let last = embedding.to.unwrap_or(end).min(end);
        let first = embedding.from.min(last);
        state.cursor = state.cursor.clamp(first, last);
        Self { state: state.into(), track: (first, last) }
    }

    /// Translates an action for the read-only player, dropping any that would edit the run.
    fn allowed(&self, action: Action) -> Vec<Action> {
        let (first, last) = self.track;
        let plays_again = self.state.cursor >= last && !self.state.is_playing();
        match action {
            Action::Transport(Transport::Play | Transport::Toggle) if plays_again => {
                vec![Move::Seek(first).into(), Transport::Play.into()]
            }
            Action::Move(Move::Restart) => vec![Move::Seek(first).into()],
            // An embedded run has no fault menu, so a request for one only selects the target.
            Action::View(ViewChange::OpenMenu(request)) => {
                vec![ViewChange::Select(request.target).into()]
            }
            Action::View(ViewChange::Select(_) | ViewChange::Dismiss) => vec![action],
            Action::Move(Move::NextNote | Move::PrevNote)
            | Action::Transport(Transport::Hold(_) | Transport::Release)
            | Action::Edit(_)
            | Action::View(_) => vec![],
            Action::Move(_) | Action::Transport(_) | Action::Pace(_) => vec![action],
        }
    }
}

impl Reducible for ReadOnly {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let allowed = self.allowed(action);
        let mut state = allowed.into_iter().fold(self.state.clone(), Reducible::reduce);

        let (first, last) = self.track;
        let within = state.cursor.clamp(first, last);
        if within != state.cursor || (state.is_playing() && within == last) {
            state = state.reduce(Action::Move(Move::Seek(within)));
        }
        if Rc::ptr_eq(&state, &self.state) { self } else { Rc::new(Self { state, ..*self }) }
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::Fault;
    use coordinator_protocols::protocol::ProcessId;

    use super::*;
    use crate::run::store::Edit;
    use crate::run::store::{MenuRequest, Selection};

    fn opened(address: &str) -> Rc<ReadOnly> {
        ReadOnly::of(&Embedding::parse(address).expect("it is an address")).into()
    }

    fn after(run: Rc<ReadOnly>, actions: impl IntoIterator<Item = Action>) -> Rc<ReadOnly> {
        actions.into_iter().fold(run, Reducible::reduce)
    }

    #[test]
    fn nobody_leaves_the_chosen_steps() {
        let run = opened("#/embed/2pc-commit?from=3&to=9");
        assert_eq!(run.state.cursor, 3);
        let cursor = |actions: &[Action]| after(run.clone(), actions.to_vec()).state.cursor;
        assert_eq!(cursor(&[Action::Move(Move::StepBack)]), 3);
        assert_eq!(cursor(&[Action::Move(Move::Home)]), 3);
        assert_eq!(cursor(&[Action::Move(Move::End)]), 9);
        assert_eq!(cursor(&[Action::Move(Move::Seek(7)), Action::Move(Move::Restart)]), 3);
        let played = after(
            run.clone(),
            [
                Action::Transport(Transport::Play),
                Action::Transport(Transport::Tick(4)),
                Action::Transport(Transport::Tick(4)),
            ],
        );
        assert_eq!((played.state.cursor, played.state.is_playing()), (9, false));
        let again = after(played, [Action::Transport(Transport::Toggle)]);
        assert_eq!((again.state.cursor, again.state.is_playing()), (3, true));
        let beyond = opened("#/embed/2pc-commit?from=900&to=901");
        assert_eq!(beyond.track, (beyond.state.run.end(), beyond.state.run.end()));
    }

    #[test]
    fn nothing_changes_the_run() {
        let run = opened("#/embed/2pc-commit@5");
        let target = Selection::Process(ProcessId(1));
        let request = MenuRequest::new(target, 0, 0);
        let same = after(
            run.clone(),
            [Action::Edit(Edit::Intervene(Fault::Crash(ProcessId(1)))), Action::Edit(Edit::Undo)],
        );
        assert!(Rc::ptr_eq(&run, &same));
        let shown = after(run, [Action::View(ViewChange::OpenMenu(request))]);
        assert_eq!((&shown.state.menu, shown.state.selection), (&None, target));
    }
}
