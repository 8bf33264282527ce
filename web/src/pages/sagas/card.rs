//! The card of a finding, with its cause and its fix.

use coordinator_saga::{FindingReport, Fix};
use yew::prelude::*;

use super::{
    acceptance::Accept,
    check::Machine,
    emit,
    findings::{FindingsProps, prose},
    played,
    state::Action,
};
use crate::run::model::labels;

/// Renders the findings that one edit fixes, or the missing timeouts, of which all but one are
/// folded. Only the selected finding shows its run and its fix.
pub(super) fn card(props: &FindingsProps, machine: &Machine, findings: &[usize]) -> Html {
    let selected = props.check.finding.filter(|it| findings.contains(it));
    let is_omission = findings.len() > 1 && machine.review.missing_timeouts() == findings;
    let title = |(place, index): (usize, &usize)| {
        let finding = machine.findings().nth(*index)?;
        let onclick = emit(&props.dispatch, Action::SelectFinding(*index));
        let is_selected = selected == Some(*index);
        Some(html! {
            <>
                if place == 1 && !is_omission {
                    <p class="about">{ "The same edit also fixes:" }</p>
                }
                <button type="button" class="saga-message" aria-pressed={is_selected.to_string()} {onclick}>
                    { format!("{}.", finding.message) }
                </button>
                if is_selected {
                    { cause(machine, finding) }
                }
            </>
        })
    };

    let class = classes!(
        "saga-card",
        "saga-finding",
        findings.iter().any(|it| machine.is_defect(*it)).then_some("is-defect"),
        selected.map(|_| "is-selected"),
    );
    let mut titles: Vec<Html> = findings.iter().enumerate().filter_map(title).collect();
    let folded = if is_omission { titles.split_off(1) } else { Vec::new() };
    let more = labels::count(folded.len(), "more task has", "more tasks have");
    let finding = selected.zip(props.check.selected_finding());
    html! {
        <li {class}>
            { for titles }
            if is_omission {
                <details open={selected.is_some_and(|index| index != findings[0])}>
                    <summary>{ format!("{more} no timeout") }</summary>
                    { for folded }
                </details>
            }
            { finding.map(|(index, finding)| remedy(props, index, finding, machine.fix(index))) }
        </li>
    }
}

fn cause(machine: &Machine, finding: &FindingReport) -> Html {
    let failures = machine.workflow.as_ref().and_then(|it| played::failures(it, &finding.run));
    html! {
        if let Some(failures) = failures {
            <p><b>{ "When: " }</b>{ failures }</p>
        }
    }
}

/// Renders the edit or the advice for a finding, and its buttons.
fn remedy(props: &FindingsProps, index: usize, finding: &FindingReport, fix: Option<&Fix>) -> Html {
    let can_accept = props.has_assumptions()
        && props.check.machine().is_some_and(|it| it.review.acceptance(index, "").is_some());
    let accept = can_accept.then(|| {
        html! { <Accept key={finding.message.as_str()} id="saga-reason" risk={finding.message.clone()} onaccept={props.on_accept(index)} /> }
    });
    html! {
        <>
            <p><b>{ "Fix: " }</b>{ prose(fix.map_or(&finding.fix, |it| &it.title)) }</p>
            if let Some(remaining) = fix.and_then(|it| it.remaining.as_ref()) {
                <p><b>{ "Left for you to do: " }</b>{ prose(remaining) }</p>
            }
            <div class="saga-actions">
                if fix.is_some() {
                    { props.button("Apply fix", "primary", Action::ApplyFix(index)) }
                } else if props.check.is_fixing {
                    <button type="button" disabled=true>{ "Looking for an edit…" }</button>
                }
                { props.button("Watch this run", "", Action::Watch(Some(index))) }
                { props.line(finding.line) }
            </div>
            <div class="saga-more">
                // Each block keeps its position, so an open form outlasts the arrival of the fix.
                if let Some(fix) = fix {
                    { diff(&fix.diff) }
                }
                if let Some(accept) = accept {
                    { accept }
                }
            </div>
        </>
    }
}

/// Renders a diff as text, for screen readers and for screens that do not show the editor beside
/// it.
fn diff(hunks: &str) -> Html {
    let line = |text: &str| match text.chars().next() {
        Some('+') => html! { <ins>{ text }</ins> },
        Some('-') => html! { <del>{ text }</del> },
        _ => html! { <span>{ text }</span> },
    };
    html! { <details class="saga-diff"><summary>{ "Show the diff" }</summary><pre>{ for hunks.lines().map(line) }</pre></details> }
}
