//! The tab "Is it safe?": the answers to both preset questions, with this run's guarantees folded
//! below.

mod question;

use std::rc::Rc;

use coordinator_engine::scenario::Link;
use yew::prelude::*;

use super::verdict::verdict_panel;
use crate::{
    hooks::{use_address, use_focus_rescued::use_focus_rescued, use_safety::use_safety},
    platform::focus,
    routes::{self, Screen},
    run::{
        model::{at_cursor::AtCursor, panel::Column, run::Run, safety::Report, system::Family},
        opening,
        store::{Action, Detour, Dispatch, Edit, State, ViewChange},
    },
    widgets::{
        check_notes::check_notes,
        controls::top_bar::link_to_screen,
        design_link::DesignLink,
        verdict_table::{Counterexamples, verdict_table},
        window::is_wide,
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("safety.css");

/// Renders the tab. A run of the user's own code gets a link to its checker instead of the answers.
pub(super) fn safety_panel(state: &State, at: &AtCursor, dispatch: &Dispatch) -> Html {
    html! {
        <div class="panel safety">
            <style>{ STYLE }</style>
            if Family::of(state.run.scenario()).is_some() {
                <Answers run={state.run.clone()} detour={state.detour.clone()} dispatch={dispatch.clone()} />
                <details>
                    <summary>{ "The guarantees in this run" }</summary>
                    { verdict_panel(at, dispatch) }
                </details>
                { check_link(state, dispatch) }
            } else {
                { own_checker(&state.run) }
                { verdict_panel(at, dispatch) }
            }
        </div>
    }
}

fn check_link(state: &State, dispatch: &Dispatch) -> Html {
    // Like the answers above it, the question is about the user's run rather than a detour.
    let mut own = state.clone();
    own.run = state.detour.as_ref().map_or(&state.run, |detour| &detour.origin).clone();

    let dispatch = dispatch.clone();
    let leave = Dispatch::Pane(Callback::from(move |action| {
        dispatch.dispatch(Edit::Return);
        dispatch.dispatch(action);
        // The run that Check finds should open with its story.
        dispatch.dispatch(ViewChange::ShowPanel(Column::Story.details().number()));
    }));
    link_to_screen("Ask your own question", false, Screen::Check, &own, &leave)
}

/// Renders the link to the checker of a design, a recording or a saga, whose verdict a general
/// search could contradict.
fn own_checker(run: &Rc<Run>) -> Html {
    let scenario = run.scenario();
    let is_saga = routes::lab::is_workflow(scenario);
    let saga = if is_saga { routes::lab::of(&Link::new(scenario.clone())) } else { None };

    html! {
        <p class="search-offer">
            <span>{ "One run can show a bug, but not that there is none." }</span>
            if let Some(href) = saga {
                <a {href}>{ "Check every failure" }</a>
            } else {
                <DesignLink run={run.clone()} />
            }
        </p>
    }
}

#[derive(PartialEq, Properties)]
struct AnswersProps {
    run: Rc<Run>,
    detour: Option<Detour>,
    dispatch: Dispatch,
}

/// Asks both questions, and renders their progress, their answers and the searches behind them.
#[component]
fn Answers(AnswersProps { run, detour, dispatch }: &AnswersProps) -> Html {
    let asked = detour.as_ref().map_or(run, |detour| &detour.origin);
    let safety = use_safety(asked);
    let watch = watcher(Start::Beginning, dispatch.clone());

    let play = watcher(Start::Cursor, dispatch.clone());
    let runs = Counterexamples { url: use_address::of_link, play };
    let notes = safety.report.script_advice().map(|notes| check_notes(&notes, &runs));
    let rows =
        safety.report.rows.iter().zip(notes).zip(safety.states).map(|((row, notes), states)| {
            question::view(row, notes, states, safety.session.dispatcher(), &watch)
        });

    // The button that leads back disappears when it is pressed.
    let home = use_node_ref();
    let returns = use_state(|| 0_u32);
    use_focus_rescued(&home, *returns);
    let back = dispatch.on_click(Edit::Return).reform(move |event| {
        returns.set(returns.wrapping_add(1));
        event
    });

    html! {
        <>
            <div ref={home} class="safety-answers" tabindex="-1">
                if let Some(detour) = detour.as_ref().filter(|detour| detour.origin != *run) {
                    <p class="safety-origin">
                        <span>{ if detour.twins.is_some() { "This is another possible run." } else { "This is a counterexample." } }</span>
                        <button type="button" class="plain" onclick={back}>{ "Back to your run" }</button>
                    </p>
                }
                { for rows }
            </div>
            { evidence(&safety.report, watch) }
        </>
    }
}

/// The place at which an example opens.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Start {
    /// It plays from its beginning. Like the Play button, it also plays with reduced motion,
    /// because the example may be the run that is already shown.
    Beginning,
    /// It is paused at the cursor of its link.
    Cursor,
}

/// Returns a callback that opens the link of an example on the stage.
fn watcher(start: Start, dispatch: Dispatch) -> Callback<String> {
    Callback::from(move |link: String| {
        dispatch.dispatch(match opening::action(&link, false) {
            Action::Edit(Edit::Open { mut link, .. }) => {
                let play = start == Start::Beginning;
                if play {
                    link.cursor = None;
                }
                Action::Edit(Edit::Detour { link, play, twins: None })
            }
            failure => failure,
        });
        if !is_wide() {
            focus::show_first(".play .dashboard");
        }
    })
}

/// Renders the properties and the bounds of each search that a final answer rests on.
fn evidence(report: &Report, play: Callback<String>) -> Html {
    let runs = Counterexamples { url: use_address::of_link, play };
    let answers = report.rows.iter().filter_map(|row| row.answer.as_ref());
    let searches: Vec<_> = answers.flat_map(|answer| &answer.evidence).collect();

    html! {
        if !searches.is_empty() {
            <details class="safety-evidence">
                <summary>{ "What was searched" }</summary>
                for checked in searches {
                    <p><b>{ checked.headline() }</b>{ " " }{ &checked.report.covered }</p>
                    { verdict_table(checked, &runs) }
                }
            </details>
        }
    }
}
