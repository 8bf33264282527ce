//! The result of a check: the failure table or the cards of the findings, and the next question.

use std::rc::Rc;

use coordinator_saga::{FindingReport, MachineReview, Question, Settings, Verdict};
use yew::prelude::*;

use super::{
    acceptance,
    card::card,
    caveats,
    check::{Check, Machine, Problem},
    code, details, emit, languages, manual_checks, snippet,
    state::{Action, Detail, Pane},
    table,
};
use crate::{
    editor::{python::Python, saved::Draft},
    platform::focus,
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
    /// Returns whether the saga can have an assumptions file. Code declares its assumptions, and a
    /// link is read-only.
    pub(super) fn has_assumptions(&self) -> bool {
        self.draft.as_ref().is_some_and(|it| it.language().is_none())
    }

    /// Returns the callback that accepts the defect at a position, for a reason, unless the result
    /// is out of date.
    pub(super) fn on_accept(&self, finding: usize) -> Option<Callback<String>> {
        self.check.current()?;
        Some(self.dispatch.reform(move |reason| Action::Accept(finding, reason)))
    }

    pub(super) fn button(&self, name: &str, class: &'static str, action: Action) -> Html {
        html! { <button type="button" {class} onclick={emit(&self.dispatch, action)}>{ name }</button> }
    }

    /// Renders the button that selects a line in the editor, or only the number if there is no
    /// source.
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

    // The pane may still be scrolled to the card of an earlier result.
    let asked = check.current().and_then(|it| it.review.questions.first());
    use_effect_with((asked.map(|it| it.claim.clone()), props.detail), |(claim, _)| {
        if claim.is_some() {
            focus::show_first(".saga-question");
        }
    });

    html! {
        <section class="saga-findings" aria-label="Findings" tabindex="0">
            { machines(check, dispatch) }
            if !check.is_stale() && check.is_searching() {
                <p class="saga-card saga-progress">
                    <span>{ format!("Searching: {} states", labels::grouped(check.states.into())) }</span>
                    <button type="button" onclick={on_stop}>{ "Stop" }</button>
                </p>
            }
            { problem(props) }
            { unread_definition(props) }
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
        let result = match it.review.verdict {
            _ if it.is_pending || check.is_stale() => "checking".into(),
            Verdict::Passed if !it.review.accepted.is_empty() => {
                labels::count(it.review.accepted.len(), "accepted defect", "accepted defects")
            }
            Verdict::Passed => "passed".into(),
            Verdict::Defects if it.review.has_caveats() => "fails on caveats".into(),
            Verdict::Defects => labels::count(it.review.defects.len(), "defect", "defects"),
            Verdict::Inconclusive => "inconclusive".into(),
            Verdict::NotASaga => "not a saga".into(),
            Verdict::Invalid => "error".into(),
        };
        AttrValue::from(format!("{}: {result}", it.review.name))
    };

    let choices: Vec<AttrValue> = check.machines.iter().map(label).collect();
    let chosen = check.machines.iter().position(|it| Some(it) == check.machine()).unwrap_or(0);
    let passed = check.machines.iter().filter(|it| it.review.verdict == Verdict::Passed).count();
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

/// Renders the note about a Step Functions definition inside code, which no verdict covers.
fn unread_definition(props: &FindingsProps) -> Option<Html> {
    let code = props.draft.as_ref().filter(|it| it.language().is_some() || it.is_foreign())?;
    let note = coordinator_saga::embedded_definition(&code.source)?;
    // A format such as Terraform has its own advice.
    let is_advised = code.is_foreign() && coordinator_saga::is_unsupported_format(&code.source);
    (!is_advised).then(|| message("", &labels::capitalized(&note.message), &props.line(note.line)))
}

/// Renders the reason why there is no result.
fn problem(props: &FindingsProps) -> Html {
    match &props.check.problem {
        None => html! {},
        Some(Problem::Definition(error)) => html! {
            <>
                if props.draft.as_ref().is_none_or(|draft| !languages::is_beside_the_point(draft)) {
                    { message("is-error", &error.message, &props.line(error.line)) }
                }
                { languages::offer(props) }
            </>
        },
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

/// Renders the reason why a plain function needs more than a pass, with the button that plays its
/// crash.
fn crash(props: &FindingsProps, index: usize, finding: &FindingReport) -> Html {
    html! {
        <div class="saga-card">
            <p><b>{ prose(&finding.message) }</b></p>
            <p>{ prose(&finding.fix) }</p>
            <div class="saga-actions">{ props.button("Watch the crash", "", Action::Watch(Some(index))) }</div>
        </div>
    }
}

/// Renders the run that the last fix has repaired.
fn repaired(props: &FindingsProps, has_findings: bool) -> Option<Html> {
    if props.has_other_run {
        return None;
    }

    let repaired = props.check.repaired.as_ref()?;
    Some(html! {
        <div class="saga-card saga-repaired" role="group" aria-label="Repaired run">
            <h2>{ repaired.ending }</h2>
            <p><b>{ "When: " }</b>{ repaired.failures.clone() }</p>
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

/// Renders the explanation of the verdict that the headline omits.
fn summary(props: &FindingsProps, machine: &Machine) -> Html {
    let review = &machine.review;
    match review.verdict {
        // The caveats follow, and the headline says what settles them.
        _ if machine.review.has_caveats() => html! {},
        Verdict::Invalid => message("is-error", &review.summary, &props.line(review.line)),
        Verdict::NotASaga => {
            let edit =
                props.button("Edit the assumptions", "", Action::ShowDetail(Some(Detail::Scope)));
            message("", &review.summary, &edit)
        }
        // The summary repeats the first gap.
        Verdict::Inconclusive if !machine.review.gaps.is_empty() => html! {},
        Verdict::Inconclusive if props.settings.bounds.steps == 0 => {
            let scope = Action::ShowDetail(Some(Detail::Scope));
            message("", &review.summary, &props.button("Change the bounds", "", scope))
        }
        Verdict::Inconclusive if machine.review.questions.is_empty() => {
            message("", &review.summary, &props.button("Check again", "", Action::Retry))
        }
        Verdict::Passed if !machine.rows().is_empty() => {
            html! { <p class="about">{ prose(&details::bounds(props.settings)) }</p> }
        }
        Verdict::Passed if machine.cards().is_empty() => {
            let summary = &review.summary;
            let calm = props.button("Watch a run without failures", "", Action::Watch(None));
            message("", &format!("{summary}. {}", details::bounds(props.settings)), &calm)
        }
        // The summary says more than the headline only if the search was incomplete.
        Verdict::Defects if machine.review.stopped_early || !machine.review.gaps.is_empty() => {
            message("", &review.summary, &html! {})
        }
        Verdict::Passed | Verdict::Inconclusive | Verdict::Defects => html! {},
    }
}

fn results(props: &FindingsProps, machine: &Machine) -> Html {
    let review @ MachineReview { questions, gaps, .. } = &machine.review;
    let cards = machine.shown_cards();
    let has_findings = !machine.cards().is_empty();

    let gaps: Html =
        gaps.iter().map(|gap| message("is-gap", &gap.message, &props.line(gap.line))).collect();

    let is_sound = review.verdict == Verdict::Passed || machine.review.has_caveats();
    let crashed = if is_sound { machine.crash() } else { None };
    let checks = manual_checks::view(props, machine, crashed);
    // Without a defect, the verdict rests on these, so they come first.
    let caveats = html! { <>{ gaps }{ caveats::view(props, review) }{ checks }{ snippet::all(props, review) }</> };
    let is_secondary = has_findings || !questions.is_empty();
    let (above, below) = if is_secondary { (None, Some(caveats)) } else { (Some(caveats), None) };

    let table = machine.review.table.as_ref().filter(|table| !table.rows.is_empty());
    html! {
        <>
            { props.has_other_run.then(|| other_run(props)) }
            { repaired(props, has_findings) }
            { machine.review.table.as_ref().and_then(table::guessed_roles) }
            { summary(props, machine) }
            { questions.first().map(|first| question(props, first, questions.len())) }
            { above }
            { table.map(|table| table::view(props, machine, table)) }
            if !cards.is_empty() {
                <ol aria-label="Findings">{ for cards.iter().map(|findings| card(props, machine, findings)) }</ol>
            }
            { below }
            { crashed.and_then(|index| Some(crash(props, index, machine.findings().nth(index)?))) }
            { is_sound.then(|| details::outcomes(review)) }
            { acceptance::list(props, machine) }
            { acceptance::warnings(props, machine) }
        </>
    }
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
            if !question.defects.is_empty() {
                <ul class="saga-notes">{ for question.defects.iter().map(|it| html! { <li>{ prose(it) }</li> }) }</ul>
            }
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
    let starts_with_word = text
        .split(' ')
        .next()
        .is_some_and(|word| word.bytes().all(|byte| byte.is_ascii_lowercase()));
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
