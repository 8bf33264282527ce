//! The sentence of a task's specification that a solution breaks.

use coordinator_program::BrokenRule;
use yew::prelude::*;

use super::{
    Store, on,
    state::{Action, State},
    task_result::with_code,
};
use crate::editor::{code_editor, part::Part};

/// Returns the line that the editor marks for a broken rule, and its message.
pub(super) fn mark(state: &State) -> Option<(u32, AttrValue)> {
    state.current_report()?;
    let rule = state.marked_rule()?;
    Some((rule.line?, rule.what.replace('`', "").into()))
}

/// Renders a rule outside the checklist, with its sentence.
pub(super) fn note(state: &Store, rule: &BrokenRule, is_warning: bool, hints: Html) -> Html {
    let is_own = state.task().is_none_or(|task| task.number == rule.task);
    let origin = if is_own { String::new() } else { format!(" of task {}", rule.task) };
    let heading = if is_warning { "Warning about the rule" } else { "Broken rule" };

    html! {
        <section class={classes!("broken-rule", if is_warning { "is-warning" } else { "is-open" })} aria-label={heading}>
            <p><strong>{ format!("{heading}{origin}: ") }</strong>{ with_code(&format!("“{}”", rule.sentence)) }</p>
            { reason(state, rule, hints) }
        </section>
    }
}

/// Renders how a rule is broken. Its line and its run are offered only for the current source.
pub(super) fn reason(state: &Store, rule: &BrokenRule, hints: Html) -> Html {
    let is_current = state.current_report().is_some();
    let report = state.report().filter(|report| report.broken_rule.as_ref() == Some(rule));

    html! {
        <>
            <p>
                if is_current && let Some(line) = rule.line {
                    { go_to(state, line, rule.function.as_deref()) }
                }
                { with_code(&rule.what) }
            </p>
            if report.is_some() && !rule.is_error && let Some(harm) = state.harm() {
                <p><strong>{ "In this run: " }</strong>{ harm }</p>
            }
            <div class="line-actions">
                if is_current && let Some(link) = &rule.link {
                    { watch(state, Action::ShowRule(link.clone())) }
                }
                { hints }
                { history(rule) }
            </div>
        </>
    }
}

/// Renders the rule that a run breaks, and how.
pub(super) fn of_run(state: &State, rule: &BrokenRule) -> Html {
    let when = state.report().and_then(|report| report.first_line()).map(|it| &it.line.when);
    html! {
        <p class="run-rule">
            <strong>{ "Broken rule" }{ when.map(|when| with_code(&format!(" “{when}”"))) }{ ": " }</strong>
            { with_code(&rule.what) }
        </p>
    }
}

/// Renders the earlier inputs of the process, and the variables that they left.
fn history(rule: &BrokenRule) -> Html {
    html! {
        if !rule.earlier.is_empty() || !rule.variables.is_empty() {
            <details open={rule.link.is_none()}>
                <summary>{ "What came before" }</summary>
                <ol>{ for rule.earlier.iter().map(|input| html! { <li>{ with_code(input) }</li> }) }</ol>
                if !rule.variables.is_empty() {
                    <p>{ "Variables before this reaction: " }<code>{ rule.variables.join("; ") }</code></p>
                }
            </details>
        }
    }
}

/// Renders the button whose `action` opens a run.
pub(super) fn watch(state: &Store, action: Action) -> Html {
    html! { <button type="button" onclick={on(state, action)}>{ "Watch it happen" }</button> }
}

/// Renders the button that selects a line in the editor, as the start of a sentence.
pub(super) fn go_to(state: &Store, line: u32, function: Option<&str>) -> Html {
    let function = function.map_or_default(|name| format!(", in {name}"));
    let onclick = show_line(state).reform(move |_: MouseEvent| line);
    html! { <><button type="button" class="plain" {onclick}>{ format!("Line {line}{function}") }</button>{ ": " }</> }
}

/// Returns the callback that brings the editor to the front and selects a line.
pub(super) fn show_line(state: &Store) -> Callback<u32> {
    let dispatch = state.dispatcher();
    Callback::from(move |line| {
        dispatch.dispatch(Action::Front(Part::Editor));
        code_editor::show_line_after_render(line);
    })
}
