//! Saves the undo history, branches and fault matrix results in session storage.

use coordinator_worker::messages::Reply;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::use_fault_matrix::FaultMatrixHandle;
use crate::{
    platform::{chunks, page, storage},
    run::{
        model::{
            fault_matrix::News,
            history::Visit,
            packed::{pack, unpack},
        },
        store::{Action, State},
    },
};

/// The storage key, which ends with the format version.
const VISIT: &str = "coordinator-visit-1";
const MATRIX: &str = "coordinator-matrix-1";

/// Saves the undo history and branches, and restores them after a reload. Returns whether restoring has finished.
#[hook]
pub fn use_kept_history(state: &UseReducerHandle<State>) -> bool {
    let is_taken_up = use_state_eq(|| false);
    let is_loading = use_mut_ref(|| false);
    let shown = (state.history.clone(), state.run.clone(), *is_taken_up);
    let (now, setter) = (state.clone(), is_taken_up.setter());
    use_effect_with(shown, move |(_, _, is_taken_up)| {
        if *is_taken_up {
            storage::keep_in_tab(VISIT, &now.visit());
            return;
        }
        if *is_loading.borrow() {
            return;
        }

        let Some(text) = storage::read_in_tab(VISIT) else { return setter.set(true) };
        let is_readable = Visit::of_text(&text).is_some();
        let resume = move || {
            now.dispatch(Action::Resume(text.into()));
            setter.set(true);
        };
        if is_readable {
            return resume();
        }

        // The history may have a design. If its code fails to load, the stored history is left for the next reload.
        is_loading.replace(true);
        spawn_local(async move {
            if chunks::load_designs().await {
                resume();
            }
        });
    });
    *is_taken_up
}

/// Saves the finished cells and restores them after a reload, unless the worker's build has changed.
#[hook]
pub fn use_kept_matrix(matrix: &FaultMatrixHandle) {
    let taken_up = use_mut_ref(|| false);
    let matrix = matrix.table.clone();
    use_effect_with(matrix.done(), move |_| {
        let build = page::worker_build();
        if taken_up.replace(true) {
            storage::keep_in_tab(MATRIX, &pack(&(build, matrix.reports())));
            return;
        }
        let kept = storage::read_in_tab(MATRIX).and_then(|text| unpack::<(String, Vec<_>)>(&text));
        for (place, report) in kept.filter(|(of, _)| *of == build).into_iter().flat_map(|it| it.1) {
            matrix.dispatch(News::Heard(place, Ok(Reply::Cell(report))));
        }
    });
}
