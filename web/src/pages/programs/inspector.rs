//! The panels below the editor: the error, the printed output and the variables of a process.

use coordinator_engine::{event::Event, simulate::Variables, trace::Trace};
use coordinator_protocols::protocol::{FactValue, ProcessId, Setup};
use yew::prelude::*;

use super::state::{MAX_OUTPUT, State};
use crate::{
    editor::code_editor,
    platform::runner::Error,
    run::{
        model::{at_cursor::AtCursor, labels},
        store::Selection,
    },
    widgets::controls::icon::{Icon, icon},
};

/// Renders the current error. After an edit, the last request's error stays readable but loses its
/// line.
pub(super) fn error(state: &State, current: Option<&Error>) -> Html {
    let go_to = |line: u32| {
        let onclick = Callback::from(move |_: MouseEvent| code_editor::show_line(line));
        html! { <button type="button" class="plain" {onclick}>{ format!("Go to line {line}") }</button> }
    };
    match (current, &state.error) {
        (Some(Error { message, line, .. }), _) => html! {
            <div class="program-error" role="alert" tabindex="0">
                { icon(Icon::Warning) }<p>{ message }</p>{ if state.source().is_some() { line.map(go_to) } else { None } }
            </div>
        },
        (None, Some(earlier)) => html! {
            <div class="program-error is-stale" tabindex="0">
                <p><strong>{ "Before your last edit: " }</strong>{ &earlier.value.message }</p>
            </div>
        },
        (None, None) => html! {},
    }
}

/// Renders what the program has printed.
pub(super) fn output(lines: &[String]) -> Html {
    if lines.is_empty() {
        return html! {};
    }
    let size = if lines.len() < MAX_OUTPUT {
        labels::count(lines.len(), "line", "lines")
    } else {
        format!("first {MAX_OUTPUT} lines")
    };
    html! {
        <details class="program-output" open=true>
            <summary>
                { format!("Output ({size})") }
                <small>{ " A handler prints once for each distinct state and input, not in the order of the run." }</small>
            </summary>
            <pre role="group" aria-label="Output" tabindex="0">{ lines.join("\n") }</pre>
        </details>
    }
}

fn process_of(trace: &Trace, step: u32) -> Option<ProcessId> {
    trace.events_of(step).iter().find_map(Event::process)
}

fn acting_process(trace: &Trace, cursor: u32) -> Option<ProcessId> {
    (0..cursor).rev().find_map(|step| process_of(trace, step))
}

/// Returns the line that the acting process last executed since it started or restarted.
pub(super) fn acting_line(trace: &Trace, cursor: u32) -> Option<u32> {
    let process = acting_process(trace, cursor);
    let line = |step: u32| trace.steps[step as usize].line;
    let restarts =
        |step| trace.events_of(step).iter().any(|it| matches!(it, Event::Recovered { .. }));
    let mut steps = (0..cursor).rev().filter(|step| process_of(trace, *step) == process);
    line(steps.find(|step| line(*step).is_some() || restarts(*step))?)
}

/// Formats a value as the program sees it, which is with short names.
fn value(setup: &Setup, value: &FactValue) -> String {
    match value {
        FactValue::Processes(set) if !set.is_empty() => {
            set.into_iter().map(|id| setup.name(id)).collect::<Vec<_>>().join(", ")
        }
        other => labels::fact(setup, other),
    }
}

/// Renders the variables of the selected process, or else of the one that acted last.
pub(super) fn variables(state: &State, at: &AtCursor, all: &Variables) -> Html {
    let selection = state.played.as_ref().map(|played| played.state.selection);
    let id = if let Some(Selection::Process(id)) = selection {
        id
    } else {
        acting_process(&at.run.trace, at.cursor).unwrap_or(ProcessId(0))
    };
    let Some(process) = at.snapshot.processes.get(id.index()) else { return html! {} };

    let setup = &at.run.trace.setup;
    let log: Vec<&str> = process.log.iter().map(|record| &*record.name).collect();
    let row = |name: &str, value: String| html! { <div><dt>{ name }</dt><dd>{ value }</dd></div> };
    let moment = if process.up {
        format!(" at step {}", at.cursor)
    } else {
        format!(" is down at step {} and has lost its variables", at.cursor)
    };

    html! {
        <div class="program-variables" role="group" aria-label="Variables" tabindex="0">
            <p>
                <strong>{ labels::both_names(setup, id) }</strong>{ moment }
                if state.current_run().is_none() {
                    { ", in a run of a different version of the source" }
                }
                { format!(". Log: {}.", if log.is_empty() { "empty".into() } else { log.join(", ") }) }
            </p>
            if process.up {
                <dl>
                    { row("state", process.status.state.to_string()) }
                    for fact in all.at(at.cursor, id).iter().filter(|fact| fact.name != "state") {
                        { row(&fact.name, value(setup, &fact.value)) }
                    }
                </dl>
            }
            <small>{ "Select a process to see its variables." }</small>
        </div>
    }
}
