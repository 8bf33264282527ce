//! Searches for the twins of a run, in tasks that are too short to delay input or playback.

use std::{cell::Cell, rc::Rc};

use coordinator_core::story::{TwinSearch, Twins};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{platform::tasks, run::model::run::Run};

/// Returns the twins of a run once they are found. The search ends when the component is removed.
#[hook]
pub(crate) fn use_twins(run: &Rc<Run>, is_wanted: bool) -> Option<Rc<Twins>> {
    let found = use_state(|| None::<(Rc<Run>, Rc<Twins>)>);

    let setter = found.setter();
    use_effect_with((run.clone(), is_wanted), move |(run, is_wanted)| {
        let run = run.clone();
        let is_wanted = Rc::new(Cell::new(*is_wanted));
        let goes_on = is_wanted.clone();
        spawn_local(async move {
            if let Some(twins) = search(&run, &goes_on).await {
                setter.set(Some((run, twins.into())));
            }
        });
        move || is_wanted.set(false)
    });

    found.as_ref().filter(|(searched, _)| searched == run).map(|(_, twins)| twins.clone())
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
