//! The verdict of a check, its bounds, and the selector of state machines.

use std::rc::Rc;

use coordinator_core::{num::bounded, workflow::Bounds};
use coordinator_saga::Verdict;
use yew::prelude::*;

use super::{
    check::{Check, Machine, Problem},
    emit,
    findings::{FindingsProps, line_button, prose},
    state::Action,
};
use crate::{
    pages::lab::{saved::MAX_FAILURES, verdict},
    run::model::labels,
    widgets::controls::{field::SelectField, icon::Icon},
};

/// Renders the selector of state machines, if the file has several.
pub(super) fn machines(check: &Check, dispatch: &Callback<Action>) -> Html {
    if check.machines.len() < 2 {
        return html! {};
    }
    let label = |it: &Rc<Machine>| {
        let result = match it.report.verdict {
            _ if it.is_pending || check.is_stale() => "checking".into(),
            Verdict::Passed => "passed".into(),
            Verdict::Defects => labels::count(it.report.defects.len(), "defect", "defects"),
            Verdict::Inconclusive => "inconclusive".into(),
            Verdict::NotASaga => "not a saga".into(),
            Verdict::Invalid => "error".into(),
        };
        AttrValue::from(format!("{}: {result}", it.report.name))
    };
    let choices: Vec<AttrValue> = check.machines.iter().map(label).collect();
    let chosen = check.machines.iter().position(|it| Some(it) == check.machine()).unwrap_or(0);
    let passed = check.machines.iter().filter(|it| it.report.verdict == Verdict::Passed).count();
    html! {
        <div class="asked saga-machines">
            <label for="saga-machine">
                { "State machine" }
                if !check.is_stale() {
                    { format!(" ({passed} of {} passed)", choices.len()) }
                }
            </label>
            <SelectField id="saga-machine" {choices} {chosen} onchange={dispatch.reform(Action::SelectMachine)} />
        </div>
    }
}

/// Renders the verdict. It is green only for a complete search of the current input.
pub(super) fn headline(props: &FindingsProps) -> Html {
    let FindingsProps { check, dispatch, .. } = props;
    let button = |name: &'static str, action: Action| {
        html! { <button type="button" onclick={emit(dispatch, action)}>{ name }</button> }
    };
    let answer = |class, shape, title: &str| verdict::answer(class, shape, title, None);
    let error = |title: &str, message: &str, action: Html| {
        html! { <>{ answer("found", Icon::Warning, title) }<p>{ prose(message) }</p>{ action }</> }
    };
    let line = |line: u32| line_button(props, line);
    let report = match (&check.problem, check.machine()) {
        _ if check.is_stale() => return answer("pending", Icon::Open, "Checking…"),
        (Some(Problem::Definition(it)), _) => {
            return error("The file cannot be checked", &it.message, line(it.line));
        }
        (Some(Problem::Assumptions(it)), _) => {
            let place = if it.line > 0 { format!("Line {}: ", it.line) } else { String::new() };
            let discard = button("Discard these assumptions", Action::ResetAssumptions);
            return error("The assumptions file cannot be read", &(place + &it.message), discard);
        }
        (Some(Problem::Worker(why)), _) => {
            return error("The check failed", why, button("Check again", Action::Retry));
        }
        (None, Some(machine)) if !machine.is_pending => &machine.report,
        (None, _) => return answer("pending", Icon::Open, "Checking…"),
    };
    let (class, shape, title, action) = match report.verdict {
        Verdict::Defects => return answer("found", Icon::Cross, &report.summary),
        Verdict::Invalid => {
            return error("The definition has an error", &report.summary, line(report.line));
        }
        Verdict::Passed => ("none", Icon::Check, "No defect found", scope(props)),
        Verdict::Inconclusive => {
            ("limit", Icon::Warning, "No verdict", button("Check again", Action::Retry))
        }
        Verdict::NotASaga => (
            "limit",
            Icon::Dash,
            "No verdict",
            button("Edit the assumptions", Action::ShowAssumptions(true)),
        ),
    };
    html! { <>{ answer(class, shape, title) }<p>{ prose(&report.summary) }</p>{ action }</> }
}

/// Renders the limits of a passed check.
fn scope(props: &FindingsProps) -> Html {
    let Bounds { steps, compensations, .. } = props.bounds;
    let steps = labels::count(usize::from(steps), "failing step", "failing steps");
    let attempts = labels::count(
        usize::from(compensations),
        "failed compensation attempt",
        "failed compensation attempts",
    );
    html! {
        <>
            if props.is_run_outside {
                <p class="saga-outside">
                    { "The run on screen violates a property, but is outside the bounds of this check." }
                </p>
            }
            <p>
                { format!("This holds for at most {steps} and {attempts}: ") }
                { "a longer outage can still break a saga whose compensations have limited retries and no handover." }
            </p>
        </>
    }
}

/// Renders the progress of a long search.
pub(super) fn progress(check: &Check, on_stop: &Callback<MouseEvent>) -> Html {
    html! {
        if !check.is_stale() && check.machines.iter().any(|it| it.is_pending) {
            <p class="saga-progress">
                <span>{ format!("Searching: {} states", labels::grouped(check.states.into())) }</span>
                <button type="button" onclick={on_stop}>{ "Stop" }</button>
            </p>
        }
    }
}

/// Renders the controls for the failure bounds.
pub(super) fn bounds(bounds: Bounds, dispatch: &Callback<Action>) -> Html {
    let field = |id: &'static str,
                 name: &'static str,
                 value: u8,
                 with: fn(Bounds, u8) -> Bounds| {
        let choices: Vec<AttrValue> = (0..=MAX_FAILURES).map(|it| it.to_string().into()).collect();
        let chosen = usize::from(value);
        let onchange =
            dispatch.reform(move |index: usize| Action::SetBounds(with(bounds, bounded(index))));
        html! {
            <div><label for={id}>{ name }</label><SelectField {id} {choices} {chosen} {onchange} /></div>
        }
    };
    html! {
        <div class="saga-bounds">
            { field("saga-steps", "Failing steps", bounds.steps, |it, steps| Bounds { steps, ..it }) }
            { field("saga-compensations", "Failing compensations", bounds.compensations,
                |it, compensations| Bounds { compensations, ..it }) }
        </div>
    }
}

/// Renders the reminder that the verdict depends on assumptions.
pub(super) fn assumptions(check: &Check, dispatch: &Callback<Action>) -> Html {
    let Some(Machine { report, .. }) = check.machine().map(Rc::as_ref) else { return html! {} };
    let tasks = labels::count(report.assumptions.len(), "task", "tasks");
    let inferred = report.assumptions.iter().filter(|row| row.is_inferred).count();
    let onclick = emit(dispatch, Action::ShowAssumptions(true));
    html! {
        if !report.assumptions.is_empty() && report.verdict != Verdict::NotASaga {
            <p class="saga-inferred">
                { format!("This result relies on assumptions about {tasks} ({inferred} inferred). ") }
                <button type="button" class="plain" {onclick}>{ "Review them" }</button>
            </p>
        }
    }
}

/// Renders the bounds and readings that the verdict depends on. They are expanded unless there are defects to read.
pub(super) fn notes(check: &Check) -> Html {
    let Some(Machine { report, .. }) = check.machine().map(Rc::as_ref) else { return html! {} };
    html! {
        if !report.bounds.is_empty() {
            <details class="saga-notes" open={report.defects.is_empty()}>
                <summary>{ format!("Bounds and notes ({})", report.bounds.len()) }</summary>
                <ul>
                    for note in &report.bounds {
                        <li>{ prose(note) }</li>
                    }
                    if report.states > 0 {
                        <li>
                            { format!("The search visited {} states", labels::grouped(report.states.into())) }
                            { check.format.map(|it| format!(" (format: {})", it.name())) }{ "." }
                        </li>
                    }
                </ul>
            </details>
        }
    }
}
