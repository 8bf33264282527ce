//! The header of Play and Check, with the run picker, Undo, Share and a menu.

use yew::prelude::*;

use super::{
    branches::BranchesProps,
    brand::{brand, brand_at_home},
    exports::Exports,
    icon::{Icon, IconButton},
    picker::Picker,
    screens::{MENU, entries},
    share::{run::DialogProps, share_button},
};
use crate::{
    platform::{dialog, worker::WorkerHandle},
    routes::{Screen, theme::Theme},
    run::store::{Dialog, Dispatch, Edit, State, ViewChange},
    widgets::lazy::{Lazy, lazy},
};

/// Renders the header.
pub(crate) fn top_bar(
    state: &UseReducerHandle<State>,
    theme: Theme,
    on_theme: &Callback<()>,
    worker: &WorkerHandle,
) -> Html {
    let dispatch = Dispatch::from(state.dispatcher());

    let tools = html! {
        <>
            // Play has the picker in the row that chooses the system.
            if state.screen != Screen::Play {
                <Picker run={state.run.clone()} view={state.view} dispatch={dispatch.clone()} />
            }
            <nav class="tools" aria-label="Tools">
                if state.history.can_undo() || state.history.can_redo() {
                    <IconButton icon={Icon::Undo} name="Undo" hint="Ctrl+Z"
                        disabled={!state.history.can_undo()} onclick={dispatch.on_click(Edit::Undo)} />
                    <IconButton icon={Icon::Redo} name="Redo" hint="Shift+Ctrl+Z" class="wide-only"
                        disabled={!state.history.can_redo()} onclick={dispatch.on_click(Edit::Redo)} />
                }
                if state.history.branches().len() > 1 {
                    { branches(state, &dispatch) }
                }
                { share_button(dispatch.on_click(ViewChange::ShowDialog(Some(Dialog::Share)))) }
                <Exports
                    run={state.run.clone()}
                    branched={state.history.branches().len() > 1}
                    worker={worker.clone()}
                    dispatch={dispatch.clone()}
                    {theme}
                    on_theme={on_theme.clone()}
                    has_footer={state.screen == Screen::Play}
                />
            </nav>
            if state.dialog.is_some() {
                { lazy(Lazy::Share(DialogProps { state: state.clone(), worker: worker.clone() })) }
            }
        </>
    };

    let play = screen_link(Screen::Play.name(), state.screen.plays(), Screen::Play, state);
    let is_home = state.screen == Screen::Play && state.run.is_home();
    html! {
        <header class="top-bar">
            { if is_home { brand_at_home() } else { brand() } }
            { entries(state.screen.section().name(), play) }
            <div class="page-tools">{ tools }</div>
        </header>
    }
}

/// Renders the Branches button if there are several branches.
fn branches(state: &State, dispatch: &Dispatch) -> Html {
    let State { history, run, .. } = state;
    let props =
        BranchesProps { history: history.clone(), run: run.clone(), dispatch: dispatch.clone() };
    lazy(Lazy::Branches(props))
}

/// Renders a link to a screen. Following it preserves the current state; opening it in a new tab
/// starts the run from the beginning.
pub(crate) fn screen_link(
    name: &'static str,
    here: bool,
    to: Screen,
    state: &UseReducerHandle<State>,
) -> Html {
    link_to_screen(name, here, to, state, &state.dispatcher().into())
}

/// Like [`screen_link`], for a view that has no handle of the reducer.
pub(crate) fn link_to_screen(
    name: &'static str,
    here: bool,
    to: Screen,
    state: &State,
    dispatch: &Dispatch,
) -> Html {
    let dispatch = dispatch.clone();
    let onclick = Callback::from(move |event: MouseEvent| {
        if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
            event.prevent_default();
            dialog::close_popover(MENU);
            dispatch.dispatch(ViewChange::Go(to));
        }
    });
    let href = to.url(&state.code());
    html! { <a key={to.name()} data-screen={to.name()} {href} aria-current={here.then_some("page")} {onclick}>{ name }</a> }
}
