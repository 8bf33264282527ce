//! The lines of a task's checklist, with the marks of the last check.

use coordinator_program::{Checklist, LineStatus, MarkedLine, RuleLine};
use yew::prelude::*;

use super::{
    Store, broken_rule,
    folds::Folds,
    on,
    state::{Action, State},
    task_result::with_code,
};
use crate::{
    editor::code_editor,
    run::model::labels,
    widgets::controls::{
        icon::{Icon, icon},
        notices::quoting,
    },
};

/// Returns the mark of a line. A report that is still being marked has only its broken line.
fn mark_of<'a>(state: &'a State, line: &RuleLine) -> Option<&'a MarkedLine> {
    let report = state.report()?;
    report.line(&line.id).filter(|mark| report.is_marked || mark.status == LineStatus::Broken)
}

fn has_status(state: &State, line: &RuleLine, status: LineStatus) -> bool {
    mark_of(state, line).is_some_and(|mark| mark.status == status)
}

fn has_all_marks(state: &State) -> bool {
    state.report().is_some_and(|report| report.is_marked && !report.lines.is_empty())
}

/// Renders the number of rules, including the inherited ones, and how many of them hold.
pub(super) fn count(state: &State) -> Html {
    let Some(Checklist { lines, .. }) = state.checklist() else { return html! {} };
    let rules = labels::count(lines.len(), "rule", "rules");
    let held = lines.iter().filter(|line| has_status(state, line, LineStatus::Holds)).count();

    let is_stale = state.has_stale_marks();
    let verb = match held {
        _ if is_stale => "held",
        1 => "holds",
        _ => "hold",
    };
    html! {
        <p class={classes!("rule-count", is_stale.then_some("is-stale"))} aria-live="polite">
            { if has_all_marks(state) { format!("{held} of {rules} {verb}") } else { rules } }
        </p>
    }
}

/// Renders the lines that `task` states, the inherited ones in a fold, and the closing sentence.
pub(super) fn lines(
    state: &Store,
    task: u8,
    checklist: &Checklist,
    folds: &Folds,
    hints: &Html,
) -> Html {
    let (own, inherited): (Vec<_>, Vec<_>) =
        checklist.lines.iter().partition(|line| line.task == task);
    let is_broken = |line: &RuleLine| has_status(state, line, LineStatus::Broken);
    let closing = &checklist.closing;

    html! {
        <>
            { folds.control() }
            { by_role(state, &own, folds, hints) }
            if !inherited.is_empty() {
                <details class="inherited-lines" open={inherited.iter().copied().any(is_broken)}>
                    <summary>{ inherited_summary(state, &inherited) }</summary>
                    { by_role(state, &inherited, folds, hints) }
                </details>
            }
            if is_broken(closing) {
                <ul>{ row(state, closing, folds, hints) }</ul>
            } else {
                <p class="closing-line">{ with_code(&closing.sentence()) }</p>
            }
        </>
    }
}

fn inherited_summary(state: &State, lines: &[&RuleLine]) -> String {
    let origin = match lines {
        [first, rest @ ..] if rest.iter().all(|line| line.task == first.task) => {
            format!("task {}", first.task)
        }
        _ => "earlier tasks".into(),
    };
    let rules = format!("{} from {origin}", labels::count(lines.len(), "rule", "rules"));
    if !has_all_marks(state) || state.has_stale_marks() {
        return rules;
    }

    let statuses = [
        (LineStatus::Holds, "holds", "hold"),
        (LineStatus::Broken, "broken", "broken"),
        (LineStatus::NotReached, "not reached", "not reached"),
    ];
    let counts = statuses.into_iter().filter_map(|(status, one, many)| {
        let count = lines.iter().filter(|line| has_status(state, line, status)).count();
        (count > 0).then(|| labels::count(count, one, many))
    });
    format!("{rules}: {}", counts.collect::<Vec<_>>().join(", "))
}

fn by_role(state: &Store, lines: &[&RuleLine], folds: &Folds, hints: &Html) -> Html {
    html! {
        for group in lines.chunk_by(|first, second| first.heading == second.heading) {
            <div>
                <h3>{ &group[0].heading }</h3>
                <ul>{ for group.iter().map(|line| row(state, line, folds, hints)) }</ul>
                { obstacles(state, group) }
            </div>
        }
    }
}

/// Renders a line. A broken one is a button that opens its reason, and a folded one is a button
/// that opens its reaction.
fn row(state: &Store, line: &RuleLine, folds: &Folds, hints: &Html) -> Html {
    let mark = mark_of(state, line);
    let status = mark.map(|mark| mark.status);
    let has_passed = state.report().is_some_and(|report| report.passed());
    let (class, shape, word) = match status {
        Some(LineStatus::Holds) if has_passed => ("holds", Icon::Check, "Holds"),
        Some(LineStatus::Holds) => ("holds", Icon::Check, "Holds so far"),
        Some(LineStatus::Broken) => ("fails", Icon::Cross, "Broken"),
        Some(_) => ("is-unreached", Icon::Open, "Not reached"),
        None => ("is-unchecked", Icon::Open, "Not checked yet"),
    };
    let is_this = |other: &MarkedLine| other.line.id == line.id;
    let is_open = state.open_line().is_some_and(is_this);
    let fold = folds.is_open(line);
    let is_folded = fold == Some(false) && !is_open;

    let text = html! {
        <>
            { symbol(shape, word, mark.is_some() && state.has_stale_marks()) }
            <span class="line-when">{ quoting(&line.when) }<span class="visually-hidden">{ ": " }</span></span>
            <span class="line-then">
                if is_folded {
                    <span class="line-fold">{ "Show the reaction" }</span>
                } else {
                    { quoting(&line.then) }
                }
                if let Some(needed) = mark.and_then(|mark| needed(state, mark)) {
                    <span class="line-waits">{ quoting(&format!(" ·\u{a0}right so far; needs “{needed}”")) }</span>
                } else if status == Some(LineStatus::NotReached) {
                    <span class="line-waits" aria-hidden="true">{ " ·\u{a0}not\u{a0}reached" }</span>
                }
                if !is_folded && let Some(note) = &line.note {
                    { " " }<small>{ quoting(note) }</small>
                }
            </span>
        </>
    };

    let is_first = state.report().and_then(|report| report.first_line()).is_some_and(is_this);
    html! {
        <li class={classes!("task-line", class, is_open.then_some("is-open"))}>
            if status == Some(LineStatus::Broken) {
                <button type="button" class="line-text" aria-expanded={is_open.to_string()}
                    onclick={opening(state, &line.id)}>{ text }</button>
            } else if let Some(is_shown) = fold {
                <button type="button" class="line-text" aria-expanded={is_shown.to_string()}
                    onclick={folds.toggle(line)}>{ text }</button>
            } else {
                <div class="line-text">{ text }</div>
            }
            if is_open && let Some(rule) = state.open_rule() {
                <section class="line-reason" aria-label="Broken rule">
                    { broken_rule::reason(state, rule, if is_first { hints.clone() } else { html! {} }) }
                </section>
            }
        </li>
    }
}

/// Returns the situation of the broken line that keeps a line from its tick, if it is right so far.
fn needed<'a>(state: &'a State, mark: &MarkedLine) -> Option<&'a str> {
    let id = mark.waits_for.as_ref().filter(|_| mark.is_right_so_far)?;
    Some(&state.report()?.line(id)?.line.when)
}

/// Returns the callback that opens a broken line, and scrolls the editor to its code.
pub(super) fn opening(state: &Store, id: &str) -> Callback<MouseEvent> {
    let code = state.current_report().and_then(|it| it.line(id)?.broken_rule.as_ref()?.line);
    on(state, Action::OpenLine(id.into())).reform(move |event| {
        if let Some(line) = code {
            code_editor::reveal(line);
        }
        event
    })
}

/// Renders a mark, with its word for a screen reader.
pub(super) fn symbol(shape: Icon, word: &'static str, is_stale: bool) -> Html {
    html! {
        <span class="line-mark" title={word}>
            { icon(shape) }
            <span class="visually-hidden">{ word }{ is_stale.then_some(" in the last check") }{ ": " }</span>
        </span>
    }
}

/// Names the lines that keep others of a group from being reached. Most wait for the same one.
fn obstacles(state: &State, group: &[&RuleLine]) -> Html {
    let awaited: Vec<_> = group
        .iter()
        .filter_map(|line| mark_of(state, line))
        .filter(|mark| !mark.is_right_so_far)
        .filter_map(|mark| mark.waits_for.as_ref())
        .collect();
    let lines = state.report().into_iter().flat_map(|report| &report.lines);
    let names: Vec<_> = lines
        .filter(|mark| awaited.contains(&&mark.line.id))
        .map(|mark| format!("“{}”", mark.line.when))
        .collect();

    html! {
        if !names.is_empty() {
            <p class="line-obstacles">{ quoting(&format!("A rule is “not reached” until all its cases can be tried. To reach more, fix {}.", names.join(" and "))) }</p>
        }
    }
}
