//! Shows a saga as a table of steps, compensations and service states.

use coordinator_engine::analysis::saga_progress::{
    Backward, Forward, Kind, Row, SagaProgress, SagaState,
};
use coordinator_protocols::{
    protocol::{Decision, ProcessId},
    vocabulary::saga::STEP_FACTS,
};
use yew::prelude::*;

use crate::{
    run::model::{at_cursor::AtCursor, labels},
    widgets::controls::{
        icon::{Icon, icon},
        term::term,
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("saga.css");

/// Renders the run's sagas at the cursor, side by side.
pub(crate) fn saga_panel(at: &AtCursor) -> Html {
    html! {
        <div class="panel sagas" tabindex="0" role="group" aria-label="Sagas">
            <style>{ STYLE }</style>
            for view in at.sagas() {
                <section key={view.leader.0}>{ table(at, view) }</section>
            }
        </div>
    }
}

fn table(at: &AtCursor, view: &SagaProgress) -> Html {
    let leader = at.run.trace.setup.display_name(view.leader);
    let (shape, class, state) = outcome_status(view, at.run.scenario().info().ended().abort);
    html! {
        <>
            <h2>
                { format!("Saga of {leader} ") }
                <span class={classes!("tag", class)}>{ icon(shape) }{ state }</span>
            </h2>
            <table class="numbers saga">
                <thead>
                    <tr>
                        <th scope="col">{ "Step" }</th>
                        <th scope="col">{ term("compensation", "Compensation") }</th>
                        <th scope="col">{ "Service" }</th>
                    </tr>
                </thead>
                <tbody>{ for view.rows.iter().map(|step| row(at, step)) }</tbody>
            </table>
        </>
    }
}

/// Returns the icon, CSS class and label for a saga's status.
fn outcome_status(
    view: &SagaProgress,
    aborted: &'static str,
) -> (Icon, &'static str, &'static str) {
    let backwards = view.rows.iter().any(|row| row.backward != Backward::Waiting);
    match view.state {
        SagaState::Ended(Decision::Commit) => (Icon::Check, "commit", "completed"),
        SagaState::Ended(Decision::Abort) => (Icon::Cross, "abort", aborted),
        SagaState::Parked => (Icon::Warning, "blocked", "parked"),
        SagaState::Open if backwards => (Icon::Open, "doubt", "compensating"),
        SagaState::Open => (Icon::Open, "", "running"),
    }
}

fn row(at: &AtCursor, row: &Row) -> Html {
    let (forward, backward) = (forward(row.forward), backward(row));
    let cell = |name: &str, (class, state): (&'static str, String)| {
        html! {
            <>
                <span class="saga-name">{ name.to_owned() }</span>
                <span class={classes!("saga-state", class)}>{ state }</span>
            </>
        }
    };

    html! {
        <tr key={row.service.0}>
            <th scope="row">
                { cell(&row.name, forward) }
                <small>{ term("pivot", row.kind.name()) }</small>
            </th>
            <td>
                if let Some(backward) = backward {
                    { cell(&row.compensation, backward) }
                } else {
                    <span class="nothing">{ "none" }</span>
                }
            </td>
            <td>{ service(at, row.service) }</td>
        </tr>
    }
}

fn forward(forward: Forward) -> (&'static str, String) {
    match forward {
        Forward::Waiting => ("", "not requested".into()),
        Forward::Asked => ("doubt", "requested".into()),
        Forward::Done(times) => ("commit", done(times)),
        Forward::Refused => ("abort", "refused".into()),
    }
}

/// Returns the status of a step's compensation, or `None` if it has none.
fn backward(row: &Row) -> Option<(&'static str, String)> {
    Some(match row.backward {
        Backward::Waiting if row.kind != Kind::Compensatable => return None,
        Backward::Waiting => ("", "not requested".into()),
        Backward::Asked => ("doubt", "requested".into()),
        Backward::Done(times) => ("abort", done(times)),
        Backward::Nothing => ("", "nothing to compensate".into()),
    })
}

fn done(times: u8) -> String {
    match times {
        1 => "done".into(),
        times => format!("done {times} times"),
    }
}

/// Renders a service's protocol state and business data.
fn service(at: &AtCursor, id: ProcessId) -> Html {
    let setup = &at.run.trace.setup;
    let Some(view) = at.snapshot.processes.get(id.index()) else {
        return html! {};
    };

    // Omit the facts about saga commands, which the other columns show, and keep the business data.
    let business = view.status.facts.iter().filter(|fact| !STEP_FACTS.contains(&&*fact.name));

    html! {
        <>
            <span class="saga-name">{ setup.display_name(id).to_owned() }</span>
            <span class="saga-state">{ if view.up { view.status.state.clone() } else { "down".into() } }</span>
            { for business.map(|fact| html! { <small>{ format!("{}: {}", fact.name, labels::fact(setup, &fact.value)) }</small> }) }
        </>
    }
}
