//! Connects the Lab's state to the URL, stage downloads and the editor.

use std::rc::Rc;

use coordinator_lab::Diagnostic;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::{
    Store,
    guidance::{WarningFilter, line_to_edit},
    state::{Action, State},
};
use crate::{
    editor::{code_editor, task::fetch},
    hooks::{
        use_hash_change::use_hash_change,
        use_job::{REST_MS, use_latest_job},
        use_pasted_link::{follow, use_pasted_link},
    },
    platform::page,
    routes::{
        self,
        lab::{self, Opened},
    },
};

/// Opens URLs entered in the address bar, and makes the URL name the user's document, so that a
/// reload opens it whatever other tabs have saved.
#[hook]
pub(super) fn use_address(state: &Store) {
    let dispatcher = state.dispatcher();
    let url =
        use_hash_change(move |fragment| dispatcher.dispatch(Action::Open(lab::parse(&fragment))));

    let dispatcher = state.dispatcher();
    use_pasted_link(move |link| match lab::url_of(link).map(|_| lab::parse(link)) {
        None
        | Some(
            Opened::Choice
            | Opened::Program(_)
            | Opened::Shared(..)
            | Opened::Saga(_)
            | Opened::Design(_),
        ) => {
            follow(link);
        }
        Some(opened) => dispatcher.dispatch(Action::Open(opened)),
    });

    use_effect_with((state.own_address(), page::fragment()), move |(address, _)| {
        let Some(address) = address else { return };
        match lab::parse(&page::fragment()) {
            Opened::Nothing | Opened::Own | Opened::Stage(_) => url.replace(address),
            // The link stays in the history.
            Opened::Text(..) | Opened::Run(..) => url.push(address),
            _ => {}
        }
    });
}

/// Simulates the program after a pause in typing.
#[hook]
pub(super) fn use_replay(state: &Store) {
    let dispatcher = state.dispatcher();
    use_latest_job(state.document.revision(), REST_MS, move |_| {
        dispatcher.dispatch(Action::Replay);
    });
}

/// Fetches the definition of the open stage.
#[hook]
pub(super) fn use_stage(state: &Store) {
    let name = state.stage.as_ref().map(|open| open.name.clone());
    let dispatcher = state.dispatcher();
    use_effect_with(name, move |name| {
        if let Some(name) = name.clone() {
            spawn_local(async move {
                let stage =
                    fetch(&routes::learn::stage_data(&name), &format!("the stage “{name}”")).await;
                dispatcher.dispatch(Action::Begin(name, stage, js_sys::Date::now()));
            });
        }
    });
}

/// Shows a run that was found, once.
#[hook]
pub(super) fn use_found(state: &Store, found: Option<String>) {
    let dispatcher = state.dispatcher();
    use_effect_with(found, move |found| {
        if let Some(link) = found.clone() {
            dispatcher.dispatch(Action::ShowFound(link));
        }
    });
}

/// Returns the problems without the warnings that are irrelevant to the open stage.
#[hook]
pub(super) fn use_filtered_problems(state: &State) -> Rc<[Diagnostic]> {
    let filter =
        use_memo(state.open_stage().cloned(), |stage| stage.as_deref().map(WarningFilter::new));
    let all = &state.parsed.problems;
    filter.as_ref().as_ref().map_or_else(|| all.clone(), |filter| filter.apply(all))
}

/// Scrolls to the line to edit when a stage opens. Returns that line while the starter code is
/// unchanged.
#[hook]
pub(super) fn use_line_to_edit(state: &State) -> Option<u32> {
    let (stage, source) = (state.open_stage().cloned(), state.document.text().clone());
    let is_starter = stage.as_ref().is_some_and(|stage| *stage.start == *source);
    let line =
        *use_memo((stage.clone(), is_starter), |(stage, _)| line_to_edit(stage.as_ref()?, &source));

    let revealed = use_mut_ref(|| None);
    // On a phone, the editor cannot scroll until its tab is selected.
    use_effect_with((stage, state.front), move |(stage, _)| {
        if *revealed.borrow() != *stage && line.is_none_or(code_editor::reveal) {
            revealed.borrow_mut().clone_from(stage);
        }
    });

    if is_starter { line } else { None }
}
