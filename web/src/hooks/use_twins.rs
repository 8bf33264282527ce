//! Searches for the twins of a run, in tasks that are too short to delay input or playback.

use std::{cell::Cell, rc::Rc, task::Poll};

use coordinator_core::story::{TwinSearch, Twins};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{
    platform::tasks,
    run::{
        model::run::Run,
        store::{Action, State},
    },
};

/// Returns the twins of a run, if it has any. The search ends when the component is removed.
#[hook]
pub(crate) fn use_twins(run: &Rc<Run>, is_wanted: bool) -> Poll<Option<Rc<Twins>>> {
    let found = use_state(|| None::<(Rc<Run>, Option<Rc<Twins>>)>);

    let setter = found.setter();
    use_effect_with((run.clone(), is_wanted), move |(run, is_wanted)| {
        let run = run.clone();
        let is_wanted = Rc::new(Cell::new(*is_wanted));
        let goes_on = is_wanted.clone();
        spawn_local(async move {
            let twins = search(&run, &goes_on).await;
            if goes_on.get() {
                setter.set(Some((run, twins.map(Rc::new))));
            }
        });
        move || is_wanted.set(false)
    });

    match &*found {
        Some((searched, twins)) if searched == run => Poll::Ready(twins.clone()),
        _ => Poll::Pending,
    }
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
        (Some(_), Poll::Ready(None)) => dispatcher.dispatch(Action::AskTwin(None)),
        _ => {}
    });
}

async fn search(run: &Run, goes_on: &Cell<bool>) -> Option<Twins> {
    let mut search = goes_on.get().then(|| TwinSearch::new(&run.trace))?;
    while !search.has_ended() {
        tasks::next().await;
        if !goes_on.get() {
            return None;
        }
        search.advance();
    }
    search.finish()
}
