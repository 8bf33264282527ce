//! The Play screen, where the user watches a run and injects faults.

use std::rc::Rc;

use coordinator_core::protocol::Level;
use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::{
    platform::{focus, worker::WorkerHandle},
    routes::{self, Screen, theme::Theme},
    run::{
        model::{
            at_cursor::AtCursor,
            headline,
            panel::{Details, Panel},
            run::Run,
        },
        store::{Action, Dispatch, State},
    },
    widgets::{
        conclusion::{ConclusionProps, Offer},
        controls::{
            footer::footer,
            help::RunHelp,
            live_line::live_line,
            picker::Picker,
            top_bar::{screen_link, top_bar},
            transport::{beat_controls, step_controls},
        },
        crash_map::CrashMapProps,
        dashboard::dashboard,
        lazy::{Lazy, lazy},
        menu::ActionMenuProps,
        scene::{Place, scene},
    },
};

/// The length above which a subtitle may not fit on two lines of a phone.
const LONG_SUBTITLE: usize = 90;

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
    let (run, cursor) = (&state.run, state.cursor);
    let at = use_memo((run.clone(), cursor), |(run, cursor)| AtCursor::new(run, *cursor));
    let (details, range) = (state.details(), (0, run.end()));
    let has_diagram = details.diagram || state.past_of.is_some();
    let is_store = Level::of(&run.trace.setup).is_some();
    let class = classes!(
        "play",
        has_diagram.then_some("has-diagram"),
        details.panel.map(|_| "has-panel"),
        state.shows_outcome().then_some("has-outcome")
    );
    let conclusion = || {
        let (run, dispatch) = (run.clone(), dispatch.clone());
        ConclusionProps {
            run,
            dispatch,
            offer: Offer::Everything,
            folded: details.panel.is_some(),
            on_line: None,
        }
    };
    html! {
        <div class="app">
            { top_bar(state, *theme, on_theme, worker) }
            <main {class} tabindex="-1">
                <Headline run={run.clone()} />
                if is_store {
                    { lazy(Lazy::Levels(run.clone(), dispatch.clone())) }
                }
                <div class="play-start">
                    <Picker run={run.clone()} view={state.view} dispatch={dispatch.clone()} />
                    <a href={routes::learn::page("tasks", "two-phase-commit")}>{ "Start the course" }</a>
                </div>
                <div class="play-main">
                    <div class="story">
                        { scene(state, &at, &dispatch, Place::Page) }
                        <div class="transport" role="group" aria-label="Transport">
                            { beat_controls(state, range, &dispatch) }
                            <div class="crash-map">
                                { lazy(Lazy::CrashMap(CrashMapProps { run: run.clone(), source: None, dispatch: dispatch.clone() })) }
                            </div>
                            if is_store {
                                { lazy(Lazy::RunNext(run.clone(), cursor, dispatch.clone())) }
                            }
                        </div>
                    </div>
                    if has_diagram {
                        <section class="diagram-zone" aria-label="Sequence diagram">
                            { lazy(Lazy::Diagram((**state).clone().into(), dispatch.clone())) }
                        </section>
                    }
                </div>
                <div class="play-side">
                    if state.shows_outcome() {
                        { lazy(Lazy::Conclusion(conclusion())) }
                    }
                    { dashboard(&at, state.view.convention, &dispatch) }
                    <div class="side-card closer">
                        <LookCloser {details} dispatch={dispatch.clone()} />
                        { check_link(state) }
                        if has_diagram || details.panel.is_some() {
                            { step_controls(state, range, &dispatch) }
                        }
                    </div>
                    if details.panel.is_some() {
                        { lazy(Lazy::Panel((**state).clone().into(), at.clone(), dispatch.clone(), worker.clone())) }
                    }
                    { footer() }
                </div>
            </main>
            { live_line(&at, state.playing, state.notice.as_ref().map(|it| &*it.words)) }
            if let Some(request) = state.menu {
                { lazy(Lazy::Menu(ActionMenuProps { run: run.clone(), cursor, request, may: None, button: state.fault_button, past_of: state.past_of, dispatch })) }
            }
            <RunHelp run={state.run.clone()} />
        </div>
    }
}

/// Links to the page that searches every run.
fn check_link(state: &UseReducerHandle<State>) -> Html {
    if state.run.capabilities().can_search().is_err() {
        return lazy(Lazy::DesignLink(state.run.clone()));
    }
    screen_link("Check every schedule", false, Screen::Check, state)
}

#[derive(PartialEq, Properties)]
struct HeadlineProps {
    run: Rc<Run>,
}

/// Renders what the run is about.
#[component]
fn Headline(HeadlineProps { run }: &HeadlineProps) -> Html {
    let headline::Headline { title, about } = headline::Headline::of(run);
    let unfolded = use_state_eq(|| None);
    let is_folded = about.len() > LONG_SUBTITLE && *unfolded != Some(run.digest);
    let digest = run.digest;
    html! {
        <div class={classes!("play-headline", is_folded.then_some("is-shortened"))}>
            <h2>{ title }</h2>
            <p>{ about }</p>
            if is_folded {
                <button type="button" class="plain narrow-only" aria-label="More of the description"
                    onclick={move |_| unfolded.set(Some(digest))}>{ "More" }</button>
            }
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct LookCloserProps {
    details: Details,
    dispatch: Dispatch,
}

/// Renders the buttons that open and close the details.
#[component]
fn LookCloser(LookCloserProps { details, dispatch }: &LookCloserProps) -> Html {
    let button = |name: &'static str, to: Details| {
        let (dispatch, is_open) = (dispatch.clone(), !to.diagram && details.diagram);
        let panel_before = details.panel;
        let onclick = move |_| {
            dispatch.dispatch(Action::ShowPanel(to.number()));
            if to.panel == panel_before {
                Timeout::new(0, || focus::show_first(".diagram-zone")).forget();
            } else {
                // The panel replaces this button, and takes the focus from the remaining one once it is rendered.
                focus::give_first(".closer > button");
            }
        };
        let pressed =
            (to.diagram != details.diagram).then_some(if is_open { "true" } else { "false" });
        html! { <button type="button" aria-pressed={pressed} {onclick}>{ name }</button> }
    };
    let panel = |name, panel| button(name, Details { panel: Some(panel), ..*details });
    html! {
        <>
            <h3>{ "Look closer" }</h3>
            { button("Sequence diagram", Details { diagram: !details.diagram, ..*details }) }
            if details.panel.is_none() {
                { panel("Every event and log", Panel::Events) }
                { panel("Change the setup", Panel::Setup) }
            }
        </>
    }
}
