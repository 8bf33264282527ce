//! Searches for the twins of a run, in tasks that are too short to delay input or playback.

use std::{rc::Rc, task::Poll};

use coordinator_explain::story::{TwinSearch, Twins};
use yew::prelude::*;

use super::use_sliced::{Slices, use_sliced};
use crate::run::{
    model::run::Run,
    store::{Action, State, ViewChange},
};

/// Returns the twins of a run, if it has any. The search ends when the component is removed.
#[hook]
pub(crate) fn use_twins(run: &Rc<Run>, is_wanted: bool) -> Poll<Option<Rc<Twins>>> {
    use_sliced(run, is_wanted, search)
}

/// Shows the twin that the URL has asked for. A run without twins stays on the stage.
#[hook]
pub(crate) fn use_asked_twin(state: &UseReducerHandle<State>) {
    let pair = use_twins(&state.run, state.asked_twin.is_some());
    let dispatcher = state.dispatcher();
    use_effect_with((state.asked_twin, pair), move |(place, pair)| match (place, pair) {
        (Some(place), Poll::Ready(Some(twins))) => {
            dispatcher.dispatch(Action::show_twin(twins, *place));
        }
        (Some(_), Poll::Ready(None)) => {
            dispatcher.dispatch(Action::View(ViewChange::AskTwin(None)));
        }
        _ => {}
    });
}

async fn search(run: &Run, slices: &Slices) -> Option<Twins> {
    let mut search = TwinSearch::new(&run.trace);
    while !search.has_ended() {
        slices.pause().await?;
        search.advance();
    }
    search.finish()
}
