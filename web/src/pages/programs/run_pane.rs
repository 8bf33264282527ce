//! The run of a program.

use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::{
    Store,
    broken_rule::{self, show_line},
    jobs::Jobs,
    on,
    requests::Program,
    state::{Action, Played, State, Work},
    toolbar::run_button,
};
use crate::{
    editor::{
        frame::{Player, run_pane},
        run_view::{Maps, RunView},
    },
    hooks::use_crash_map::{MapQuery, MapResult, MapSource},
    platform::runner::Monitor,
    routes,
};

/// The label of the button that starts a run in a task.
const RUN: &str = "Run without faults";

#[derive(Clone, PartialEq, Properties)]
pub(super) struct RunPaneProps {
    pub(super) state: Store,
    pub(super) player: Option<Player>,
    pub(super) jobs: Jobs,
}

/// Renders the run, or a placeholder.
#[component]
pub(super) fn RunPane(props: &RunPaneProps) -> Html {
    let RunPaneProps { state, player, jobs } = props;
    let comparison = use_memo(player.as_ref().map(|it| it.at.run.clone()), |run| {
        run.as_ref().map(|it| routes::compare::of_scenarios(&[it.scenario()]))
    });
    let is_calm_task = state.task().is_some_and(|task| !task.has_crashes);
    let maps = match use_maps(state) {
        Some(source) if !is_calm_task => Maps::Runner(source),
        _ => Maps::None,
    };
    let on_line = state.current_run().and_then(|_| state.source()).map(|_| show_line(state));

    let content = state.played.as_ref().zip(player.as_ref()).map(|(played, player)| html! {
        <>
            if !state.is_current(&played.source) {
                { stale(state, played, jobs) }
            }
            if state.slot().is_none() {
                <p class="about narrow-only">{ state.title() }</p>
            }
            <RunView player={player.clone()} {maps} {on_line} is_explained={state.hides_cause()}
                note={state.rule_of_run().map(|rule| broken_rule::of_run(state, rule))}>
                <span class="run-links">
                    if state.shows_failing_run() && played.state.run.goes_wrong() {
                        <button type="button" class="plain" aria-expanded={(!state.hides_cause()).to_string()}
                            onclick={on(state, Action::ToggleCause)}>{ "Explain this run" }</button>
                    }
                    if state.is_task() {
                        { run_button(state, jobs, RUN, "plain".into()) }
                    }
                    <a href={(*comparison).clone()} target="_blank"
                        title="Compare this run with a built-in protocol, in a new tab">{ "Compare this run" }</a>
                </span>
            </RunView>
        </>
    });

    let placeholder = if state.progress(Work::Run).is_some() {
        "Running the program…"
    } else if state.slot().is_none() {
        "This link has no run. To run the program, choose “Edit a copy” above its source."
    } else if state.is_task() {
        "Watch your program run. You can then crash a process or drop a message."
    } else {
        "Choose Run, above the editor, to watch the program without faults. \
         You can then crash a process or drop a message."
    };
    let content = content.or_else(|| {
        let button = run_button(state, jobs, RUN, Classes::new());
        state.is_task().then(|| html! { <p class="placeholder">{ placeholder }{ button }</p> })
    });
    run_pane("lab-run".into(), content, placeholder)
}

/// Returns the source of crash maps, which replays the run with the program that produced it.
#[hook]
fn use_maps(state: &State) -> Option<MapSource> {
    let running = use_mut_ref(|| None::<Monitor>);
    let language = if state.can_run() { state.slot().map(|slot| slot.language) } else { None };
    let played = state.played.as_ref().map(|it| (state.owner_of(&it.source), it.source.clone()));
    let program = language.zip(played);

    // The runner takes one request at a time, and the user's own must not wait for a map.
    let stopped = running.clone();
    use_effect_with(state.running.is_some(), move |is_busy| {
        if *is_busy && let Some(monitor) = stopped.take() {
            monitor.abort();
        }
    });

    let source = use_callback(
        (program.clone(), state.running.is_some()),
        move |(query, done): (MapQuery, Callback<MapResult>), (program, is_busy)| {
            if *is_busy {
                return;
            }
            let Some((language, (owner, source))) = program.clone() else { return };
            let monitor = Monitor::new(Callback::noop(), Callback::noop());
            running.replace(Some(monitor.clone())).inspect(Monitor::abort);
            spawn_local(async move {
                let size = query.run.trace.setup.participants;
                let program = Program { language, owner, source, size, monitor };
                let result = program.crash_map(&query).await;
                if !program.monitor.is_aborted() {
                    done.emit(result.map(Rc::new).map_err(|error| error.message));
                }
            });
        },
    );

    program.map(|_| source)
}

/// Renders the banner over a run of another source.
fn stale(state: &Store, played: &Played, jobs: &Jobs) -> Html {
    let (now, jobs, run) = (state.clone(), jobs.clone(), played.state.run.clone());
    let onclick = Callback::from(move |_: MouseEvent| jobs.run(&now, Some(run.scenario())));
    let has_faults = !played.state.run.scenario().interventions.is_empty();
    html! {
        <div class="told">
            <p>{ "The source has changed since this run." }</p>
            <button type="button" disabled={!state.can_run() || state.running.is_some()} {onclick}>
                { if has_faults { "Run with the same faults" } else { "Run again" } }
            </button>
        </div>
    }
}
