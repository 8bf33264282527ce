//! The cards of the findings, and the next question.

use std::rc::Rc;

use coordinator_saga::{FindingReport, Fix, Question, Settings, Verdict};
use yew::prelude::*;

use super::{
    acceptance::{self, Accept},
    account, calls,
    check::{Check, Machine, Problem},
    code, details, emit,
    pasted::Pasted,
    played,
    state::{Action, Detail, Pane},
};
use crate::{
    pages::lab::{python::Python, saved::Draft},
    run::model::labels,
    widgets::controls::field::SelectField,
};

#[derive(PartialEq, Properties)]
pub(super) struct FindingsProps {
    pub(super) check: Rc<Check>,
    pub(super) settings: Settings,
    pub(super) detail: Option<Detail>,
    pub(super) python: Python,
    /// The draft that lines and fixes refer to. A link has none.
    pub(super) draft: Option<Draft>,
    /// Whether the selected run is not one of the check's.
    pub(super) has_other_run: bool,
    pub(super) dispatch: Callback<Action>,
    pub(super) on_stop: Callback<MouseEvent>,
}

impl FindingsProps {
    /// Returns whether the saga can have an assumptions file. Code declares its assumptions, and a link is read-only.
    pub(super) fn has_assumptions(&self) -> bool {
        self.draft.as_ref().is_some_and(|it| it.language().is_none())
    }

    /// Returns the survey of the source, if that is code without a declaration.
    pub(super) fn pasted(&self) -> Option<&Pasted> {
        self.check
            .pasted
            .as_deref()
            .filter(|_| self.draft.as_ref().is_some_and(Draft::is_undeclared))
    }

    /// Returns whether the page has somewhere to save an acceptance.
    pub(super) fn can_accept(&self) -> bool {
        self.has_assumptions() || self.pasted().is_some()
    }

    pub(super) fn button(&self, name: &str, class: &'static str, action: Action) -> Html {
        html! { <button type="button" {class} onclick={emit(&self.dispatch, action)}>{ name }</button> }
    }

    /// Renders the button that selects a line in the editor, or only the number if there is no source.
    pub(super) fn line(&self, line: u32) -> Html {
        let label = format!("Line {line}");
        match line {
            0 => html! {},
            _ if self.draft.is_some() => {
                self.button(&label, "plain saga-line", Action::ShowLine(line))
            }
            _ => html! { <span class="saga-line">{ label }</span> },
        }
    }
}

/// Renders the result of the check.
#[component]
pub(super) fn Findings(props: &FindingsProps) -> Html {
    let FindingsProps { check, dispatch, on_stop, .. } = props;
    let machine = check.machine().filter(|it| !it.is_pending);
    html! {
        <section class="saga-findings" aria-label="Findings" tabindex="0">
            { machines(check, dispatch) }
            { calls::functions(props) }
            if !check.is_stale() && check.is_searching() {
                <p class="saga-card saga-progress">
                    <span>{ format!("Searching: {} states", labels::grouped(check.states.into())) }</span>
                    <button type="button" onclick={on_stop}>{ "Stop" }</button>
                </p>
            }
            { problem(props) }
            { code::waiting(props) }
            if props.detail.is_none() {
                <div class="saga-results" inert={check.is_stale()}>{ machine.map(|it| results(props, it)) }</div>
            }
            { details::view(props) }
        </section>
    }
}

/// Renders the selector of state machines, if the file has several.
fn machines(check: &Check, dispatch: &Callback<Action>) -> Html {
    if check.machines.len() < 2 {
        return html! {};
    }
    let label = |it: &Rc<Machine>| {
        let result = match it.report().verdict {
            _ if it.is_pending || check.is_stale() => "checking".into(),
            Verdict::Passed if !it.review.accepted.is_empty() => {
                labels::count(it.review.accepted.len(), "accepted defect", "accepted defects")
            }
            Verdict::Passed => "passed".into(),
            Verdict::Defects => labels::count(it.report().defects.len(), "defect", "defects"),
            Verdict::Inconclusive => "inconclusive".into(),
            Verdict::NotASaga => "not a saga".into(),
            Verdict::Invalid => "error".into(),
        };
        AttrValue::from(format!("{}: {result}", it.report().name))
    };
    let choices: Vec<AttrValue> = check.machines.iter().map(label).collect();
    let chosen = check.machines.iter().position(|it| Some(it) == check.machine()).unwrap_or(0);
    let passed = check.machines.iter().filter(|it| it.report().verdict == Verdict::Passed).count();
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

fn message(class: &'static str, text: &str, actions: &Html) -> Html {
    html! { <div class={classes!("saga-card", class)}><p>{ prose(text) }</p><div class="saga-actions">{ actions.clone() }</div></div> }
}

/// Renders the reason why there is no result.
fn problem(props: &FindingsProps) -> Html {
    match &props.check.problem {
        None => html! {},
        Some(Problem::Definition(it)) => message("is-error", &it.message, &props.line(it.line)),
        Some(Problem::Assumptions(it)) => {
            let place = if it.line > 0 { format!("Line {}: ", it.line) } else { String::new() };
            let discard = props.button("Discard these assumptions", "", Action::ResetAssumptions);
            message("is-error", &(place + &it.message), &discard)
        }
        Some(Problem::Worker(why)) => {
            message("is-error", why, &props.button("Check again", "", Action::Retry))
        }
        Some(Problem::Obstacle(obstacle)) => code::instructions(props, *obstacle),
    }
}

/// Renders the reason why a plain function needs more than a pass, with the button that plays its crash.
fn crash(props: &FindingsProps, machine: &Machine) -> Option<Html> {
    let (index, finding) = machine.crash()?;
    Some(html! {
        <div class="saga-card">
            <p><b>{ prose(&finding.message) }</b></p>
            <p>{ prose(&finding.fix) }</p>
            <div class="saga-actions">{ props.button("Watch the crash", "", Action::Watch(Some(index))) }</div>
        </div>
    })
}

/// Renders the run that the last fix has repaired.
fn repaired(props: &FindingsProps, has_findings: bool) -> Option<Html> {
    let repaired = props.check.repaired.as_ref().filter(|_| !props.has_other_run)?;
    Some(html! {
        <div class="saga-card saga-repaired" role="group" aria-label="Repaired run">
            <h2>{ repaired.ending }</h2>
            <p><b>{ "When: " }</b>{ played::failures(&repaired.failures) }</p>
            <div class="saga-actions">
                { props.button("Watch the repaired run", "primary", Action::Front(Pane::Run)) }
                if has_findings {
                    { props.button("Next finding", "", Action::NextFinding) }
                }
            </div>
        </div>
    })
}

fn other_run(props: &FindingsProps) -> Html {
    let whose = if props.draft.is_some() {
        "The run that you have changed"
    } else {
        "The run in this link"
    };
    let text =
        format!("{whose} is not among the findings, and may be outside the bounds of the check");
    message("", &text, &props.button("Watch that run", "", Action::Front(Pane::Run)))
}

fn results(props: &FindingsProps, machine: &Machine) -> Html {
    let (report, questions, cards) = (machine.report(), &machine.review.questions, machine.cards());
    let gaps = &machine.review.gaps;
    let caveat = calls::caveat(props);
    // The last gap repeats the caveat, so it appears only if there is nothing else to say.
    let is_repeated = caveat.is_some() && gaps.last().is_some_and(|it| it.line == 0);
    let shown = gaps.len() - usize::from(is_repeated && !cards.is_empty());
    let calm = || props.button("Watch a run without failures", "", Action::Watch(None));
    let summary = match report.verdict {
        Verdict::Invalid => message("is-error", &report.summary, &props.line(report.line)),
        Verdict::NotASaga => {
            let edit =
                props.button("Edit the assumptions", "", Action::ShowDetail(Some(Detail::Scope)));
            message("", &report.summary, &edit)
        }
        // The summary repeats the first gap.
        Verdict::Inconclusive if !gaps.is_empty() => html! {},
        Verdict::Inconclusive if questions.is_empty() => {
            message("", &report.summary, &props.button("Check again", "", Action::Retry))
        }
        Verdict::Passed if cards.is_empty() => {
            // The last sentence is about the crash, which has its own card.
            let rest = machine.crash().and_then(|_| report.summary.rsplit_once(". "));
            let summary = rest.map_or(&*report.summary, |it| it.0);
            message("", &format!("{summary}. {}", details::bounds(props.settings)), &calm())
        }
        Verdict::Defects if is_repeated && shown == 0 => html! {},
        // The summary says more than the headline only if the search was incomplete.
        Verdict::Defects if report.summary.contains(';') => message("", &report.summary, &html! {}),
        Verdict::Passed | Verdict::Inconclusive | Verdict::Defects => html! {},
    };
    html! {
        <>
            { props.has_other_run.then(|| other_run(props)) }
            { repaired(props, !cards.is_empty()) }
            { caveat }
            { summary }
            if !cards.is_empty() {
                <ol aria-label="Findings">{ for cards.iter().map(|it| card(props, machine, it)) }</ol>
            }
            { for gaps.iter().take(shown).map(|it| message("is-gap", &it.message, &props.line(it.line))) }
            if report.verdict == Verdict::Passed {
                { crash(props, machine) }
            }
            { questions.first().map(|it| question(props, it, questions.len())) }
            { acceptance::list(props, machine) }
            { acceptance::warnings(props, machine) }
        </>
    }
}

/// Renders the findings that one edit fixes. Only the selected one shows its run and its fix.
pub(super) fn card(props: &FindingsProps, machine: &Machine, findings: &[usize]) -> Html {
    let selected = props.check.finding.filter(|it| findings.contains(it));
    let title = |(place, index): (usize, &usize)| {
        let finding = machine.findings().nth(*index)?;
        let onclick = emit(&props.dispatch, Action::SelectFinding(*index));
        let account = machine.account(*index);
        // An account explains a short run, which then needs no list of its failures.
        let is_told = account.is_some_and(|it| !it.reason.is_empty()) && finding.failures.len() < 3;
        let is_selected = selected == Some(*index);
        Some(html! {
            <>
                if place == 1 {
                    <p class="about">{ "The same edit also fixes:" }</p>
                }
                <button type="button" class="saga-message" aria-pressed={is_selected.to_string()} {onclick}>
                    { format!("{}.", finding.message) }
                </button>
                if is_selected {
                    { (!is_told).then(|| cause(finding)) }
                    { account.map(account::view) }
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
    let finding = selected.zip(props.check.selected_finding());
    html! {
        <li {class}>
            { for findings.iter().enumerate().filter_map(title) }
            { finding.map(|(index, finding)| remedy(props, index, finding, machine.fix(index))) }
        </li>
    }
}

fn cause(finding: &FindingReport) -> Html {
    let choices = finding.depends_on.join(", ");
    html! {
        <>
            if !finding.failures.is_empty() {
                <p><b>{ "When: " }</b>{ played::failures(&finding.failures) }</p>
            }
            if !choices.is_empty() {
                <p class="about">
                    { format!("The conditions of {choices} were not evaluated. The run is possible only if your data can take this path.") }
                </p>
            }
        </>
    }
}

/// Renders the edit or the advice for a finding, and its buttons.
fn remedy(props: &FindingsProps, index: usize, finding: &FindingReport, fix: Option<&Fix>) -> Html {
    let can_accept = props.can_accept()
        && props.check.machine().is_some_and(|it| it.review.acceptance(index, "").is_some());
    let accept = can_accept.then(|| {
        html! { <Accept key={finding.message.as_str()} finding={index} dispatch={&props.dispatch} /> }
    });
    // Code has no edit to apply, which leaves room in the first row.
    let account = props.check.machine().and_then(|it| it.account(index));
    let (watch, beside, below) =
        if account.is_some() { ("primary", accept, None) } else { ("", None, accept) };
    let line = account.and_then(|it| it.mark.as_ref()).map_or(finding.line, |it| it.0);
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
                { props.button("Watch this run", watch, Action::Watch(Some(index))) }
                { beside }
                { props.line(line) }
            </div>
            <div class="saga-more">
                // Each block keeps its position, so an open form outlasts the arrival of the fix.
                if let Some(fix) = fix {
                    { diff(&fix.diff) }
                }
                if let Some(accept) = below {
                    { accept }
                }
            </div>
        </>
    }
}

/// Renders a diff as text, for screen readers and for screens that do not show the editor beside it.
fn diff(hunks: &str) -> Html {
    let line = |text: &str| match text.chars().next() {
        Some('+') => html! { <ins>{ text }</ins> },
        Some('-') => html! { <del>{ text }</del> },
        _ => html! { <span>{ text }</span> },
    };
    html! { <details class="saga-diff"><summary>{ "Show the diff" }</summary><pre>{ for hunks.lines().map(line) }</pre></details> }
}

fn question(props: &FindingsProps, question: &Question, count: usize) -> Html {
    let answer =
        |name, answer| props.button(name, "", Action::Answer(question.claim.clone(), Some(answer)));
    let title =
        if count == 1 { "One question".into() } else { format!("The first of {count} questions") };
    html! {
        <div class="saga-card saga-question" role="group" aria-label="Question">
            <h2>{ title }</h2>
            <p class="saga-asked">{ &question.text }</p>
            <p>
                if !question.reason.is_empty() {
                    { prose(&question.reason) }{ " " }
                }
                { question.consequence.as_deref().map(prose) }
            </p>
            <div class="saga-actions">
                if props.draft.is_some() {
                    { answer("Yes", true) }{ answer("No", false) }
                } else {
                    <p>{ "An answer needs the definition, which the link does not have." }</p>
                }
                { props.line(question.line) }
            </div>
        </div>
    }
}

/// Renders a message as a sentence, with the parts in backticks as code.
pub(super) fn prose(text: &str) -> Html {
    // A message may start with the name of a step, whose case must be kept.
    let starts_with_word =
        text.split(' ').next().is_some_and(|it| it.bytes().all(|it| it.is_ascii_lowercase()));
    let text = if starts_with_word { labels::capitalized(text) } else { text.into() };
    let text = if text.ends_with(['.', '?']) { text } else { text + "." };
    if text.matches('`').count() % 2 == 1 {
        return html! { text };
    }
    let part = |(index, part): (usize, &str)| {
        if index % 2 == 1 {
            html! { <code>{ part }</code> }
        } else {
            html! { part }
        }
    };
    text.split('`').enumerate().map(part).collect()
}
