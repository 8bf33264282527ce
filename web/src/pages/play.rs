//! The Play screen, where the user watches a run and injects faults.

mod story;
mod tabs;

use std::rc::Rc;

use yew::prelude::*;

use crate::{
    platform::{focus, worker::WorkerHandle},
    routes::theme::Theme,
    run::{
        model::{
            at_cursor::AtCursor,
            panel::{Column, Details, Panel},
            system::Family,
        },
        store::{Dispatch, Edit, Notice, State, ViewChange},
    },
    widgets::{
        controls::{
            help::RunHelp, live_line::live_line, notices::notice_with, picker::Picker,
            top_bar::top_bar, transport::beat_controls,
        },
        counters::{MessageCount, StageCounters},
        dashboard::{dashboard, focus_fault_buttons},
        lazy::{Lazy, lazy},
        menu::ActionMenuProps,
        scene::lean_scene,
        system_row::SystemRow,
        window::use_is_wide,
    },
};
use story::{Headline, challenges, conclusion, start_tour, story};
use tabs::Tabs;

/// The properties of [`Play`].
#[derive(Clone, PartialEq, Properties)]
pub struct PlayProps {
    /// The application state.
    pub state: UseReducerHandle<State>,
    /// The colour theme.
    pub theme: Theme,
    /// Selects the next theme.
    pub on_theme: Callback<()>,
    /// Reads and writes files.
    pub worker: WorkerHandle,
}

/// Renders the Play screen.
#[component]
pub fn Play(props: &PlayProps) -> Html {
    let PlayProps { state, theme, on_theme, worker } = props;
    let dispatch = Dispatch::from(state.dispatcher());
    let State { run, cursor, .. } = &**state;
    let at = use_memo((run.clone(), *cursor), |(run, cursor)| AtCursor::new(run, *cursor));
    let is_wide = use_is_wide();

    let column = state.column();
    let class = classes!(
        "play",
        column.class(),
        state.details().diagram.then_some("has-diagram"),
        state.shows_outcome().then_some("has-outcome"),
        state.is_quiet().then_some("is-quiet"),
        state.awaits_play().then_some("awaits-play"),
        (!run.scenario().is_undisturbed()).then_some("is-disturbed")
    );
    let skip_to_faults = |_| focus_fault_buttons();

    html! {
        <div class="app">
            <nav class="skip" aria-label="Shortcuts">
                <button type="button" onclick={skip_to_faults}>{ "Skip to the fault buttons" }</button>
                if column == Column::Rules {
                    <button type="button" onclick={|_| _ = focus::give_first(".rule-button")}>{ "Skip to the rules" }</button>
                }
            </nav>
            { top_bar(state, *theme, on_theme, worker) }
            <main {class} tabindex="-1">
                <div class="system-row">
                    <SystemRow run={run.clone()} acts={state.acts} playing={state.is_playing() && state.playback.goes_on()} dispatch={dispatch.clone()} />
                    if is_wide {
                        { run_tools(state, &dispatch) }
                    }
                </div>
                { stage(state, &at, is_wide, &dispatch) }
                if !is_wide {
                    { run_tools(state, &dispatch) }
                }
                <div class="play-side">
                    { side_column(state, &at, is_wide, &dispatch, worker) }
                    if let Some(shown) = &state.notice {
                        { notice(shown, &dispatch) }
                    }
                </div>
            </main>
            { live_line(&at, state.playback, state.notice.as_ref().map(|notice| &*notice.words)) }
            if let Some(request) = state.menu.clone() {
                { lazy(Lazy::Menu(ActionMenuProps { run: run.clone(), cursor: *cursor, request, may: None, lacks_panels: false, button: state.fault_button, past_of: state.past_of, dispatch })) }
            }
            if state.twin().is_some() {
                { lazy(Lazy::TwinStyles) }
            }
            <RunHelp run={run.clone()} />
        </div>
    }
}

/// Renders a notice, with Undo if it offers that.
fn notice(notice: &Notice, dispatch: &Dispatch) -> Html {
    let onclick = dispatch.on_click(Edit::Undo).reform(|event| {
        // The button is about to disappear.
        focus::give_first(".play-button");
        event
    });
    let undo = html! {
        if notice.offers_undo { <button type="button" class="plain" {onclick}>{ "Undo" }</button> }
    };
    notice_with(&notice.words, undo, dispatch)
}

/// Renders the buttons that choose an example and open the settings. The narrow layout has them
/// after the first screen.
fn run_tools(state: &State, dispatch: &Dispatch) -> Html {
    let run = &state.run;
    let is_open = state.column() == Column::Settings;
    let details = if is_open { Details::default() } else { Column::Settings.details() };

    // The settings take the focus from the button that opens them, which Safari does not focus
    // itself.
    let toggle_settings =
        dispatch.on_click(ViewChange::ShowPanel(details.number())).reform(|event| {
            focus::give_first(".more-settings");
            event
        });
    let edit_transactions =
        dispatch.on_click(ViewChange::ShowPanel(Panel::Setup.number())).reform(|event| {
            _ = focus::give_first("#script") || focus::give_first(".edit-transactions");
            event
        });

    html! {
        <div class="run-tools">
            if Family::of(run.scenario()) == Some(Family::Isolation) {
                <button type="button" class="edit-transactions" onclick={edit_transactions}>{ "Edit transactions" }</button>
            }
            <Picker run={run.clone()} view={state.view} dispatch={dispatch.clone()} />
            <button type="button" class="more-settings" aria-expanded={is_open.to_string()} onclick={toggle_settings}>
                { "More settings" }
            </button>
        </div>
    }
}

/// Renders the picture between the faults and the counters. The narrow layout has the conclusion
/// under the picture.
fn stage(state: &State, at: &Rc<AtCursor>, is_wide: bool, dispatch: &Dispatch) -> Html {
    let run = &state.run;
    let is_store = Family::of(run.scenario()) == Some(Family::Isolation);
    let is_at_end = state.cursor == run.end();
    let run_next =
        is_store.then(|| lazy(Lazy::RunNext(run.clone(), state.cursor, dispatch.clone())));

    html! {
        <div class={classes!("story", is_at_end.then_some("is-at-end"), is_store.then_some("is-store"))}>
            { dashboard(at, dispatch) }
            { lean_scene(state, at, dispatch) }
            if !is_wide {
                { run_next.clone() }
                { conclusion(state, is_wide, dispatch) }
            }
            <div class="transport" role="group" aria-label="Transport">
                if !is_wide {
                    { challenges(state, is_wide, dispatch) }
                    if state.is_quiet() { { start_tour(run) } }
                }
                { beat_controls(state, (0, run.end()), dispatch) }
                if !is_wide && run.capabilities().has_costs() {
                    <MessageCount at={at.clone()} convention={state.view.convention} />
                }
                { lazy(Lazy::CrashMap(run.clone(), dispatch.clone())) }
                if is_wide {
                    { run_next }
                }
            </div>
            if run.capabilities().has_costs() {
                <div class="cost-row">
                    <StageCounters at={at.clone()} convention={state.view.convention} acts={state.acts} />
                </div>
            }
        </div>
    }
}

/// Renders the tabs and the chosen one, or else the settings.
fn side_column(
    state: &State,
    at: &Rc<AtCursor>,
    is_wide: bool,
    dispatch: &Dispatch,
    worker: &WorkerHandle,
) -> Html {
    let column = state.column();
    let details =
        || lazy(Lazy::Panel(state.clone().into(), at.clone(), dispatch.clone(), worker.clone()));

    html! {
        <div class="side-column">
            if column != Column::Settings {
                <Tabs chosen={column} has_rules={state.run.has_rule_sheet()} dispatch={dispatch.clone()} />
            }
            <Headline run={state.run.clone()} />
            if column == Column::Settings {
                { details() }
            } else {
                <div id="panel" class="side-panel" role="tabpanel" aria-labelledby={column.id()}>
                    { if column == Column::Story { story(state, is_wide, dispatch) } else { details() } }
                </div>
            }
            if is_wide {
                { challenges(state, is_wide, dispatch) }
            }
            if column != Column::Settings && (is_wide || !state.is_quiet()) {
                { start_tour(&state.run) }
            }
        </div>
    }
}

#[cfg(test)]
mod walk_tests;
