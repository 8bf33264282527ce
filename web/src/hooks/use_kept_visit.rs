//! Saves the undo history, branches and fault matrix results in session storage.

use coordinator_worker::messages::Reply;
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
        store::{Action, Edit, State},
    },
};

/// The storage key, which ends with the format version.
const VISIT: &str = "coordinator-visit-1";
const MATRIX: &str = "coordinator-matrix-1";

/// Loads the code for programs if the stored history may need it. Returns `false` if the download
/// fails.
///
/// This must succeed before [`use_kept_history`] runs, which replaces a history that it cannot
/// read.
pub(crate) async fn load_code_for_history() -> bool {
    let is_unreadable =
        storage::read_in_tab(VISIT).is_some_and(|text| Visit::of_text(&text).is_none());
    !is_unreadable || chunks::load_programs().await
}

/// Saves the undo history and branches, and restores them after a reload. Returns whether restoring
/// has finished.
#[hook]
pub(crate) fn use_kept_history(state: &UseReducerHandle<State>) -> bool {
    let is_restored = use_state_eq(|| false);
    let shown = (state.history.clone(), state.run.clone(), state.lineage.clone(), *is_restored);
    let now = state.clone();
    let setter = is_restored.setter();

    use_effect_with(shown, move |(.., is_restored)| {
        if *is_restored {
            storage::keep_in_tab(VISIT, &now.visit());
            return;
        }

        if let Some(text) = storage::read_in_tab(VISIT) {
            now.dispatch(Action::Edit(Edit::Resume(text.into())));
        }
        setter.set(true);
    });
    *is_restored
}

/// Saves the finished cells and restores them after a reload, unless the worker's build has
/// changed.
#[hook]
pub(crate) fn use_kept_matrix(matrix: &FaultMatrixHandle) {
    let is_restored = use_mut_ref(|| false);
    let matrix = matrix.table.clone();
    use_effect_with(matrix.done(), move |_| {
        let build = page::worker_build();
        if is_restored.replace(true) {
            storage::keep_in_tab(MATRIX, &pack(&(build, matrix.reports())));
            return;
        }

        let kept = storage::read_in_tab(MATRIX).and_then(|text| unpack::<(String, Vec<_>)>(&text));
        let current = kept.filter(|(kept_build, _)| *kept_build == build);
        for (place, report) in current.into_iter().flat_map(|(_, reports)| reports) {
            matrix.dispatch(News::Heard(place, Reply::Done(report)));
        }
    });
}
