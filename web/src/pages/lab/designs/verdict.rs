//! The verdict on a design, which covers all its runs.

use coordinator_core::design::{DesignReport, DesignResult, Remark, RuleReport};
use yew::prelude::*;

use super::{
    Store,
    state::{Action, Check, State},
    toolbar,
};
use crate::{
    pages::lab::{on, state::Part},
    run::model::labels,
    widgets::controls::{
        icon::{Icon, icon},
        notices::quoting,
    },
};

/// Returns the class, icon and word of a result.
const fn look(result: DesignResult) -> (&'static str, Icon, &'static str) {
    match result {
        DesignResult::Holds => ("commit", Icon::Check, "Holds: "),
        DesignResult::Broken => ("violation", Icon::Cross, "Broken: "),
        _ => ("doubt", Icon::Warning, "Undecided: "),
    }
}

/// Returns the class of the result, and the result in one sentence.
pub(super) fn summary(state: &State) -> (&'static str, &str) {
    match &state.check {
        Check::Pending => ("pending", "Checking…"),
        Check::Invalid(_) | Check::Halted(..) => ("doubt", "The design has an error."),
        Check::Failed(_) => ("doubt", "The check did not finish."),
        Check::Done(report) => (look(report.result).0, &report.sentence),
    }
}

pub(super) fn view(state: &Store, on_line: &Callback<u32>) -> Html {
    let (tone, words) = summary(state);
    let error = |line, message| html! { <p>{ quoting(message) }{ place(Some(line), on_line) }</p> };
    let details = match &state.check {
        Check::Pending => html! {},
        Check::Invalid(all) => all.iter().map(|it| error(it.span.at.line, &it.message)).collect(),
        Check::Halted(line, message) => error(*line, message),
        Check::Failed(why) => html! {
            <p>{ labels::sentence(why) }{ " " }<button type="button" onclick={on(state, Action::Retry)}>{ "Try again" }</button></p>
        },
        Check::Done(report) => reasons(state, report, on_line),
    };
    html! {
        <>
            <p class="visually-hidden" role="status">{ words }</p>
            <section class={classes!("lab-check", "design-verdict", format!("is-{tone}"))} aria-label="Verdict" tabindex="0">
                if let Some(report) = state.report() {
                    <div class="design-rules">{ for report.rules.iter().enumerate().map(|it| chip(state, it)) }</div>
                }
                <h3>{ state.counterexample().map_or(words, |it| &it.why) }</h3>
                { details }
                { toolbar::next_step(state) }
            </section>
        </>
    }
}

/// Repeats the result above the run on narrow screens, where one good run could be taken for a pass.
pub(super) fn brief(state: &Store) -> Html {
    let (tone, words) = summary(state);
    html! {
        <button type="button" class="design-brief plain" onclick={on(state, Action::Front(Part::Check))}>
            <span class={classes!("tag", tone)}>{ words }</span>{ "Details" }
        </button>
    }
}

fn chip(state: &Store, (nth, rule): (usize, &RuleReport)) -> Html {
    let (tone, shape, word) = look(rule.result);
    let (class, pressed) = (classes!("tag", tone), state.rule == Some(nth));
    let label =
        html! { <>{ icon(shape) }<span class="visually-hidden">{ word }</span>{ &rule.name }</> };
    html! {
        if rule.counterexample.is_some() {
            <button type="button" {class} aria-pressed={pressed.to_string()} onclick={on(state, Action::Select(Some(nth)))}>{ label }</button>
        } else {
            <span {class}>{ label }</span>
        }
    }
}

fn reasons(state: &State, report: &DesignReport, on_line: &Callback<u32>) -> Html {
    let remarks = |class: &'static str, all: &[Remark]| {
        html! {
            for it in all { <p {class}>{ quoting(&it.sentence) }{ place(it.line, on_line) }</p> }
        }
    };
    html! {
        <>
            if let Some(found) = state.counterexample() {
                <ol>
                    for step in &found.story {
                        <li>
                            if step.fault { <b>{ &step.sentence }</b> } else { { &step.sentence } }
                            { place(step.line, on_line) }
                        </li>
                    }
                </ol>
            }
            { remarks("design-note", &report.doubts) }
            if report.result == DesignResult::Holds {
                <p>{ quoting(&report.scope) }</p>
            } else if report.rules.iter().any(|it| it.result == DesignResult::Holds) {
                <details><summary>{ "Scope of the rules that hold" }</summary>{ quoting(&report.scope) }</details>
            }
            { remarks("design-note", &report.notes) }
            if !report.reminders.is_empty() {
                <details>
                    <summary>{ labels::count(report.reminders.len(), "thing", "things") }{ " to compare with your real system" }</summary>
                    { remarks("", &report.reminders) }
                </details>
            }
        </>
    }
}

fn place(line: Option<u32>, on_line: &Callback<u32>) -> Option<Html> {
    let line = line?;
    Some(
        html! { <>{ " " }<button type="button" class="plain" onclick={on_line.reform(move |_| line)}>{ format!("Line {line}") }</button></> },
    )
}
