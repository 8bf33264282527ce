//! The parts that the Lab and the pages for sagas, programs and designs share: the frame, the code
//! editor, the saved document, the intake of text and the run view.

pub(crate) mod check_form;
pub(crate) mod code_editor;
pub(crate) mod completion;
pub(crate) mod defaults;
pub(crate) mod document;
pub(crate) mod files_menu;
pub(crate) mod frame;
mod header;
pub(crate) mod intake;
pub(crate) mod languages;
pub(crate) mod part;
pub(crate) mod problems;
pub(crate) mod python;
pub(crate) mod run_view;
pub(crate) mod saved;
pub(crate) mod shown_at;
mod starters;
pub(crate) mod stored_setup;
pub(crate) mod task;
pub(crate) mod transfer;
pub(crate) mod verdict;
pub(crate) mod versions;

use yew::prelude::*;

/// Returns a callback that dispatches the action made from its argument.
pub(crate) fn dispatching<T: 'static, R: Reducible + 'static>(
    state: &UseReducerHandle<R>,
    action: impl Fn(T) -> R::Action + 'static,
) -> Callback<T> {
    let dispatch = state.dispatcher();
    Callback::from(move |value| dispatch.dispatch(action(value)))
}

/// Returns a callback that dispatches a fixed action.
pub(crate) fn on<E: 'static, R: Reducible<Action: Clone> + 'static>(
    state: &UseReducerHandle<R>,
    action: R::Action,
) -> Callback<E> {
    dispatching(state, move |_| action.clone())
}
