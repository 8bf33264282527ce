//! The results of a task's checks.

use coordinator_learn::{
    course::Lesson,
    program_task::{ProgramTask, TaskCheck},
};
use coordinator_program::{CheckOutcome, CheckResult as Ruling, LineStatus, WholeRuns};
use yew::prelude::*;

use super::{
    Store, broken_rule,
    check::{pending, runs},
    checklist::{opening, symbol},
    grading::TaskReport,
    requests::Checks,
    state::{Action, Of, Tab, Work},
};
use crate::{
    editor::{completion::Completion, verdict::answer},
    routes,
    run::model::labels,
    widgets::{
        controls::{
            icon::{Icon, icon},
            notices::quoting,
        },
        verdict_table::run_link,
    },
};

/// Renders text in which backticks enclose code.
pub(super) fn with_code(text: &str) -> Html {
    html! { <span>{ quoting(text) }</span> }
}

/// Renders the task's checks. They show a result only while the source is unchanged, and then those
/// that did not run are counted.
fn requirements(state: &Store, task: &ProgramTask) -> Html {
    let judged = state.current_report().and(state.judged.as_ref());
    let thorough =
        judged.into_iter().flat_map(|it| it.value.outcome.checks.iter().skip(task.checks.len()));
    let thorough: Vec<_> = thorough
        .map(|it| TaskCheck { name: it.name.clone(), say: it.say.clone(), baseline: it.baseline })
        .collect();

    let outcomes = judged.map_or(&[][..], |judged| &judged.value.outcome.checks);
    let is_skipped = |check: &TaskCheck| {
        outcomes
            .iter()
            .any(|outcome| outcome.name == check.name && outcome.result == Ruling::Skipped)
    };
    let checks = task.checks.iter().chain(&thorough).enumerate();
    let (skipped, listed): (Vec<_>, Vec<_>) = checks.partition(|(_, check)| is_skipped(check));

    html! {
        <ol class="stage-checks" aria-label="Checks">
            { for listed.into_iter().map(|(index, check)| requirement(state, task, index, check)) }
            if !skipped.is_empty() {
                <li class="open">
                    { icon(Icon::Open) }
                    { format!("{} did not run.", labels::count(skipped.len(), "other check", "other checks")) }
                </li>
            }
        </ol>
    }
}

fn requirement(state: &Store, task: &ProgramTask, index: usize, check: &TaskCheck) -> Html {
    let judged = state.current_report().and(state.judged.as_ref());
    let outcome = judged.and_then(|judged| {
        judged.value.outcome.checks.iter().find(|outcome| outcome.name == check.name)
    });
    let is_running = state.progress(Work::Check).is_some_and(|it| it.check == Some(index));
    let (class, shape, word) = match outcome.map(|outcome| outcome.result) {
        Some(Ruling::Passed) => ("holds", Icon::Check, "Passed: "),
        Some(Ruling::Failed) => ("fails", Icon::Cross, "Failed: "),
        Some(Ruling::Inconclusive) => ("fails", Icon::Warning, "Inconclusive: "),
        None if is_running => ("is-running", Icon::Play, "Checking: "),
        Some(Ruling::Skipped) | None => ("open", Icon::Open, "Not checked yet: "),
    };

    let finding = outcome.filter(|outcome| match outcome.result {
        // A task with a baseline is about what its checks find, such as the number of messages.
        Ruling::Passed => task.baseline.is_some(),
        // The open row already explains this check.
        _ => judged.and_then(|judged| judged.value.failure_without_rule()) != Some(outcome),
    });
    let finding = finding.and_then(|outcome| outcome.why.as_ref());

    let label = format!("Play the run of the check “{}”", check.name);
    let link = judged.zip(outcome.and_then(|it| it.link.as_ref())).map(|(judged, link)| {
        if check.baseline {
            // The run belongs to another program, whose source is not in the editor.
            html! { <a href={routes::of_any_run(link)} target="_blank" aria-label={label}>{ "Play the run" }</a> }
        } else {
            run_link(label, link, &runs(state, &judged.source))
        }
    });

    html! {
        <li key={index} {class}>
            { icon(shape) }<span class="visually-hidden">{ word }</span>
            <span>
                if check.baseline {
                    <em>{ "Baseline: " }</em>
                }
                { with_code(outcome.map_or(&check.say, |outcome| &outcome.say)) }{ " " }{ link }
                if let Some(why) = finding {
                    <small class="task-why">{ with_code(why) }</small>
                }
            </span>
        </li>
    }
}

/// Renders what stands above the marks: a pass with its bounds, and any caveat or warning.
pub(super) fn summary(state: &Store, check_harder: Callback<MouseEvent>) -> Html {
    let Some(report) = state.report() else { return html! {} };
    let is_current = state.current_report().is_some();
    let has_passed = is_current && report.passed();
    let lesson = state.task().and_then(|task| Lesson::numbered(task.number));

    html! {
        <>
            if has_passed && !state.shows_answer && let Some(lesson) = lesson {
                <Completion {lesson} />
            }
            for caveat in &report.caveats {
                { notice("Inconclusive", caveat) }
            }
            { for report.warning.iter().map(|rule| broken_rule::note(state, rule, true, html! {})) }
            if has_passed {
                for exclusion in &report.exclusions {
                    <p class="about">{ with_code(exclusion) }</p>
                }
                <p class="about">
                    { &report.bounds_summary }{ " " }
                    if report.selection == Checks::Usual {
                        <button type="button" class="plain" title="Adds slower checks with more participants and faults"
                            onclick={check_harder}>{ "Check harder" }</button>
                    }
                </p>
            }
            if is_current && let Some(baseline) = &report.baseline {
                <p>
                    { baseline }{ " " }
                    if let Some(url) = &report.comparison {
                        <a href={url.clone()} target="_blank">{ "Compare the two runs" }</a>
                    }
                </p>
            }
        </>
    }
}

fn notice(heading: &'static str, text: &str) -> Html {
    html! {
        <section class="broken-rule is-warning" aria-label={heading}>
            <p><strong>{ heading }{ ": " }</strong>{ with_code(text) }</p>
        </section>
    }
}

/// Renders the last row of the checklist. It is open if a check has failed without a broken rule.
pub(super) fn whole_runs(state: &Store, task: &ProgramTask, hints: Html) -> Html {
    let report = state.report();
    let result = report.map(|report| WholeRuns::of(&report.outcome.checks));
    let (class, shape, word) = match result {
        None => ("is-unchecked", Icon::Open, "Not checked yet"),
        Some(WholeRuns::Passed) => ("holds", Icon::Check, "Passed"),
        Some(WholeRuns::Failed) => ("fails", Icon::Cross, "Failed"),
        Some(WholeRuns::Inconclusive) => ("is-unsettled", Icon::Warning, "Inconclusive"),
        Some(_) => ("is-unreached", Icon::Open, "Not checked"),
    };
    let failure = report.and_then(|report| report.failure_without_rule());
    let has_rule = report.is_some_and(|report| report.broken_rule.is_some());

    html! {
        <section class="whole-runs" aria-label="Whole runs">
            <div class={classes!("task-line", class, failure.map(|_| "is-open"))}>
                <div class="line-text">
                    { symbol(shape, word, state.has_stale_marks()) }
                    <strong>{ "Whole runs " }</strong>
                    <span class="line-then">{ "Together, the processes meet the goal in every check" }
                        if result == Some(WholeRuns::NotChecked) {
                            <span class="line-waits" aria-hidden="true">{ " ·\u{a0}not\u{a0}checked" }</span>
                        }
                    </span>
                </div>
                <div class="line-reason">
                    { failure.map(|failure| unmet(state, failure, if has_rule { html! {} } else { hints })) }
                    // A task with a baseline is about its checks.
                    <details open={task.baseline.is_some()}>
                        <summary>{ "The checks" }</summary>
                        <p class="about">{ "Unless marked otherwise, a check tries every order of events and every combination of votes or refusals." }</p>
                        { requirements(state, task) }
                    </details>
                </div>
            </div>
        </section>
    }
}

/// Renders the requirement that a solution does not meet, then the reason, then the run.
fn unmet(state: &Store, failure: &CheckOutcome, hints: Html) -> Html {
    let line = if state.open_rule().is_none() { state.failing_line() } else { None };
    let run = state.current_report().and_then(|report| report.run().cloned());

    html! {
        <>
            <p><strong>{ "Required: " }</strong>{ with_code(&failure.say) }</p>
            <p class="task-why">
                { line.map(|line| broken_rule::go_to(state, line, None)) }
                { failure.why.as_ref().map(|why| with_code(&labels::sentence(why))) }
            </p>
            <div class="line-actions">
                if let Some((source, value)) = state.source().zip(run) {
                    { broken_rule::watch(state, Action::Play(Of { source, value })) }
                }
                { hints }
            </div>
        </>
    }
}

/// Renders the line below the tabs' content: the progress of a check, or else its verdict.
pub(super) fn status(state: &Store) -> Html {
    let is_running = state.progress(Work::Check).is_some();
    if state.tab != Tab::Rules && !is_running {
        return html! {};
    }
    if let Some(report) = state.current_report() {
        return html! { <>{ headline(report, state.shows_answer, is_running) }{ failure_run(state, report) }</> };
    }

    let words = match &state.judged {
        None => "Write the code for these rules, then check your solution.",
        Some(judged) if state.is_current(&judged.source) => "The marks are from an earlier check.",
        Some(_) => "The source has changed since this check. Check it again.",
    };
    pending(state).unwrap_or_else(|| html! { <p>{ words }</p> })
}

/// Offers the run of the failure's own rule, unless that rule is open. No other rule has a run.
fn failure_run(state: &Store, report: &TaskReport) -> Option<Html> {
    let first = report.first_line().filter(|_| state.open_rule() != report.broken_rule.as_ref())?;
    let link = report.broken_rule.as_ref()?.link.clone()?;
    Some(html! {
        <div class="failure-run">
            <button type="button" class="plain" title="Open this rule and its hints" onclick={opening(state, &first.line.id)}>
                { quoting(&format!("A run breaks “{}”", first.line.when)) }
            </button>
            { broken_rule::watch(state, Action::ShowRule(link)) }
        </div>
    })
}

fn headline(report: &TaskReport, is_answer: bool, is_running: bool) -> Html {
    if report.failure().is_none() && !report.caveats.is_empty() {
        return answer(
            "limit",
            Icon::Open,
            "Inconclusive: part of the code was not checked.",
            None,
        );
    }
    if report.passed() {
        let subject = if is_answer { "the model answer" } else { "your solution" };
        let is_thorough = report.selection == Checks::Thorough;
        let checks = if is_thorough { "the harder checks too" } else { "every check" };
        return answer("none", Icon::Check, &format!("Pass: {subject} meets {checks}."), None);
    }

    let marking = match (report.is_marked, is_running) {
        (true, _) => None,
        (false, true) => Some(html! { " Marking the other rules…" }),
        (false, false) => Some(html! { " The other rules were not marked." }),
    };
    let Some(failure) = report.failure().filter(|check| check.result == Ruling::Failed) else {
        return answer("limit", Icon::Open, "A check was inconclusive.", marking);
    };

    let broken = report.lines.iter().filter(|mark| mark.status == LineStatus::Broken).count();
    let words = match broken {
        _ if failure.baseline => "A baseline check failed.".into(),
        0 => "A check failed.".into(),
        1 => "A rule is broken.".into(),
        _ => format!("{broken} rules are broken."),
    };
    answer("found", Icon::Cross, &words, marking)
}
