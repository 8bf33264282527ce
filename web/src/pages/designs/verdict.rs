//! The verdict on a design, which covers all its runs.

use coordinator_explain::design::{Caveat, DesignReport, DesignResult, Remark, RuleReport};
use yew::prelude::*;

use super::{
    Store,
    check::{Check, Progress},
    state::{Action, State, Subject},
    toolbar,
};
use crate::{
    editor::{on, part::Part},
    run::model::labels,
    widgets::controls::{
        footer::manual_section_link,
        icon::{Icon, icon},
        notices::quoting,
    },
};

/// Returns the class, icon and word of a result. Only a final pass is green.
fn look(state: &State, result: DesignResult) -> (&'static str, Icon, &'static str) {
    match (result, state.report()) {
        (DesignResult::Holds, None) => ("pending", Icon::Check, "Holds as written: "),
        (DesignResult::Holds, Some(report)) if report.result == DesignResult::Holds => {
            ("commit", Icon::Check, "Holds: ")
        }
        (DesignResult::Holds, Some(_)) => ("doubt", Icon::Warning, "Holds as written: "),
        (DesignResult::Broken, _) => ("violation", Icon::Cross, "Broken: "),
        _ => ("doubt", Icon::Warning, "Undecided: "),
    }
}

/// Returns the class of the result, and the result in one sentence, with code in backticks.
pub(super) fn summary(state: &State) -> (&'static str, String) {
    let (class, words) = match &state.check {
        Check::Pending(Progress { as_written: None, .. }) => ("pending", "Checking…"),
        Check::Pending(_) => ("pending", "Checking overlapping jobs and other weaknesses…"),
        Check::Stopped(_) => ("pending", "The check was stopped, so there is no verdict."),
        Check::Invalid(_) | Check::Halted(..) => ("doubt", "The design has an error."),
        Check::Failed(_) => ("doubt", "The check did not finish."),
        Check::Done(report) if report.caveats.is_empty() => {
            (look(state, report.result).0, &*report.sentence)
        }
        // The sentence of a caveat does not state the verdict.
        Check::Done(report) => {
            return (
                look(state, report.result).0,
                report.verdict(false).headline(&report.sentence),
            );
        }
    };
    (class, words.into())
}

pub(super) fn view(state: &Store, on_line: &Callback<u32>) -> Html {
    let (tone, words) = summary(state);
    let error = |line, message| html! { <p>{ quoting(message) }{ place(Some(line), on_line) }</p> };
    let details = match &state.check {
        Check::Pending(progress) | Check::Stopped(progress) => unfinished(state, progress),
        Check::Invalid(all) => all.iter().map(|it| error(it.span.at.line, &it.message)).collect(),
        Check::Halted(line, message) => error(*line, message),
        Check::Failed(why) => html! {
            <p>{ labels::sentence(why) }{ " " }<button type="button" onclick={on(state, Action::Retry)}>{ "Try again" }</button></p>
        },
        Check::Done(report) => reasons(state, report, on_line),
    };

    let report = match &state.check {
        Check::Pending(progress) | Check::Stopped(progress) => progress.as_written.as_deref(),
        _ => state.report(),
    };
    let broken = match state.subject {
        Some(Subject::Rule(_)) => state.counterexample(),
        _ => None,
    };
    html! {
        <>
            <p class="visually-hidden" role="status">{ quoting(&words) }</p>
            <section class={classes!("lab-check", "design-verdict", format!("is-{tone}"))} aria-label="Verdict" tabindex="0">
                if let Some(report) = report {
                    <div class="design-rules">{ for report.rules.iter().enumerate().map(|rule| chip(state, rule)) }</div>
                }
                <h3>if let Some(found) = broken { { &found.why } } else { { quoting(&words) } }</h3>
                { details }
                { toolbar::next_step(state) }
            </section>
        </>
    }
}

/// Repeats the result above the run on narrow screens, where one good run could be taken for a
/// pass.
pub(super) fn brief(state: &Store) -> Html {
    let (tone, words) = summary(state);
    html! {
        <button type="button" class="design-brief plain" onclick={on(state, Action::Front(Part::Check))}>
            <span class={classes!("tag", tone)}>{ words.replace('`', "") }</span>{ "Details" }
        </button>
    }
}

/// Renders the progress of a long or stopped check. One button stops and restarts it, so that it
/// keeps the focus.
fn unfinished(state: &Store, progress: &Progress) -> Html {
    let is_pending = state.check.is_pending();
    if is_pending && !progress.is_long {
        return html! {};
    }

    let states = labels::grouped(progress.states.into());
    let words = match (is_pending, progress.states) {
        (true, 0) => String::new(),
        (true, _) => format!("{states} states so far"),
        (false, _) if progress.as_written.is_some() => {
            "The rules hold as written, but a weakened design may break one.".into()
        }
        (false, 0) => "A rule may still be broken.".into(),
        (false, _) => format!("The search had found {states} states. A rule may still be broken."),
    };
    let (label, action) =
        if is_pending { ("Stop", Action::Stop) } else { ("Check again", Action::Retry) };
    html! {
        <p class="design-progress"><button type="button" onclick={on(state, action)}>{ label }</button><span>{ words }</span></p>
    }
}

fn chip(state: &Store, (nth, rule): (usize, &RuleReport)) -> Html {
    let (tone, shape, word) = look(state, rule.result);
    let class = classes!("tag", tone);
    let subject = Some(Subject::Rule(nth));
    let label =
        html! { <>{ icon(shape) }<span class="visually-hidden">{ word }</span>{ &rule.name }</> };
    html! {
        if rule.counterexample.is_some() {
            <button type="button" {class} aria-pressed={(state.subject == subject).to_string()}
                onclick={on(state, Action::Select(subject))}>{ label }</button>
        } else {
            <span {class}>{ label }</span>
        }
    }
}

fn reasons(state: &Store, report: &DesignReport, on_line: &Callback<u32>) -> Html {
    let remarks = |class: &'static str, all: &[Remark]| {
        html! {
            for it in all { <p {class}>{ quoting(&it.sentence) }{ place(it.line, on_line) }</p> }
        }
    };
    // An exercise keeps the diagnosis among its hints.
    let diagnosis = if state.bug().is_some() { None } else { state.diagnosis() };
    html! {
        <>
            { for report.caveats.iter().enumerate().map(|entry| caveat(state, entry, on_line)) }
            if let Some(diagnosis) = diagnosis {
                <p class="design-fix"><b>{ "Cause and fix: " }</b>{ quoting(diagnosis) }</p>
            }
            { story(state, on_line) }
            { remarks("design-note", &report.doubts) }
            if report.result == DesignResult::Holds {
                <p>{ scope(report) }</p>
            } else if report.rules.iter().any(|it| it.result == DesignResult::Holds) {
                <details><summary>{ "Scope of the rules that hold" }</summary>{ scope(report) }</details>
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

fn scope(report: &DesignReport) -> Html {
    let link = manual_section_link("designs", "passing-by-mistake", "the ways to pass by mistake");
    html! { <>{ quoting(&report.scope) }{ " See " }{ link }{ "." }</> }
}

fn caveat(state: &Store, (nth, caveat): (usize, &Caveat), on_line: &Callback<u32>) -> Html {
    let subject = Some(Subject::Caveat(nth));
    let is_selected = state.subject == subject;
    html! {
        <div class={classes!("design-caveat", is_selected.then_some("is-selected"))}>
            <div>
                <p>
                    <b>{ if caveat.counterexample.is_some() { "Broken: " } else { "Undecided: " } }</b>
                    { quoting(&caveat.sentence) }{ place(Some(caveat.line), on_line) }
                </p>
                if is_selected && let Some(explanation) = &caveat.explanation {
                    <p>{ quoting(explanation) }</p>
                }
                if !caveat.advice.is_empty() {
                    <p><b>{ if caveat.undecided { "Next: " } else { "Fix: " } }</b>{ quoting(&caveat.advice) }</p>
                }
            </div>
            if caveat.counterexample.is_some() {
                <button type="button" aria-pressed={is_selected.to_string()} onclick={on(state, Action::Select(subject))}>
                    { "Show run" }<span class="visually-hidden">{ format!(" of problem {}", nth + 1) }</span>
                </button>
            }
        </div>
    }
}

fn story(state: &State, on_line: &Callback<u32>) -> Option<Html> {
    let found = state.counterexample()?;
    Some(html! {
        <>
            if matches!(state.subject, Some(Subject::Caveat(_))) {
                <p><b>{ "In the weakened design: " }</b>{ &found.why }</p>
            }
            <ol>
                for step in &found.story {
                    <li>
                        if step.fault { <b>{ &step.sentence }</b> } else { { &step.sentence } }
                        { place(step.line, on_line) }
                    </li>
                }
            </ol>
        </>
    })
}

fn place(line: Option<u32>, on_line: &Callback<u32>) -> Option<Html> {
    let line = line?;
    Some(
        html! { <>{ " " }<button type="button" class="plain" onclick={on_line.reform(move |_| line)}>{ format!("Line {line}") }</button></> },
    )
}
