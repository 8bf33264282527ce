//! Displays the progress or the answer of a preset question.

use std::rc::Rc;

use coordinator_checker::CheckVerdict;
use coordinator_engine::scenario::Scenario;
use yew::prelude::*;

use super::{
    outcome::{answer, runs},
    witness::example,
};
use crate::{
    hooks::use_search::SearchHandle,
    run::{
        model::{
            preset::{Answer, Offer, Preset, ShortAnswer, Status, status},
            search_state::Stage,
        },
        store::Dispatch,
    },
    widgets::{
        check_notes::check_notes,
        controls::icon::Icon,
        verdict_table::{PASSED, UNSETTLED, claims, verdict_table},
    },
};

/// Runs the searches of the current preset question, and returns its status. Returns `None` if
/// there is no question, or if a search has failed.
#[hook]
pub(super) fn use_preset(search: &SearchHandle) -> Option<Rc<Status>> {
    let status =
        use_memo(search.state.preset.clone(), |preset| preset.as_ref().map(status).map(Rc::new));
    let next = match (status.as_deref(), &search.state.stage) {
        (Some(Status::Searching(next)), Stage::Idle | Stage::Done(_)) => Some(next.clone()),
        _ => None,
    };
    let has_failed = matches!(search.state.stage, Stage::Failed(_));

    let search = search.clone();
    use_effect_with(next, move |next| {
        if let Some(next) = next {
            search.continue_preset(next.link.clone(), next.settings.clone());
        }
    });
    if has_failed { None } else { (*status).clone() }
}

/// Returns the progress or the answer as text for the live region.
pub(super) fn announcement(status: &Status) -> String {
    match status {
        Status::Searching(_) => "Searching.".into(),
        Status::Answered(answer) => format!("{} {}", answer.headline(), answer.remarks.join(" ")),
    }
}

/// Renders the progress or the answer. `current` is the run that the page shows now.
pub(super) fn preset_outcome(
    handle: &SearchHandle,
    preset: &Preset,
    status: &Status,
    current: &Scenario,
    dispatch: &Dispatch,
) -> Html {
    let scenario = &preset.scenario;
    let variant = scenario.info().variant_of(&scenario.options).name;
    html! {
        <>
            <p class="asked about">{ format!("{variant}: {}", preset.question.title()) }</p>
            { match status {
                Status::Searching(search) => html! {
                    <>
                        <h2 class="answer">{ "Searching every order of events…" }</h2>
                        <p>{ format!("Now checking {}.", search.description) }</p>
                    </>
                },
                Status::Answered(answer) => {
                    let offer = answer.offer.as_ref().map(|it| offer(handle, preset, it));
                    answered(answer, applies(answer, scenario, current), offer, dispatch)
                }
            } }
        </>
    }
}

/// Returns whether an answer about `asked` is also about `current`. A pass covers only the run that
/// was checked.
fn applies(answer: &Answer, asked: &Scenario, current: &Scenario) -> bool {
    let is_example = |link: &String| {
        (asked.protocol, &asked.options, &asked.script, &asked.workload, &asked.program)
            == (
                current.protocol,
                &current.options,
                &current.script,
                &current.workload,
                &current.program,
            )
            || crate::routes::link::parse(link).is_ok_and(|link| link.scenario == *current)
    };
    asked == current || answer.link.as_ref().is_some_and(is_example)
}

/// Renders the button that asks the question again for a smaller case.
fn offer(handle: &SearchHandle, preset: &Preset, offer: &Offer) -> Html {
    let (handle, mut next) = (handle.clone(), preset.clone());
    next.accepted.push(offer.search.clone());
    html! {
        <div class="smaller-case">
            <button type="button" onclick={move |_| handle.start_preset(next.clone())}>{ Offer::ACTION }</button>
            <p class="about">{ offer.sentence() }</p>
        </div>
    }
}

fn answered(found: &Answer, is_current: bool, offer: Option<Html>, dispatch: &Dispatch) -> Html {
    let (class, shape) = match found.verdict {
        CheckVerdict::Fail if is_current && found.short == ShortAnswer::No => {
            ("wrong", Icon::Cross)
        }
        CheckVerdict::Fail if is_current => ("found", Icon::Warning),
        _ if is_current && found.is_plain_pass() && found.smaller_case.is_none() => PASSED,
        _ => UNSETTLED,
    };
    let runs = runs(dispatch);

    html! {
        <>
            { answer(class, shape, &found.headline()) }
            { claims(found.claims()) }
            if !is_current {
                <p class="scope">{ "The run has changed since this answer. Ask again to check the current one." }</p>
            }
            for remark in &found.remarks {
                <p>{ remark }</p>
            }
            { offer }
            { check_notes(&found.script_advice(), &runs) }
            if let Some(link) = &found.link {
                { example(link, dispatch) }
            }
            if !found.evidence.is_empty() {
                <details class="evidence">
                    <summary>{ "Properties and bounds" }</summary>
                    for checked in &found.evidence {
                        <p class="covered about">{ checked.report.covered.clone() }</p>
                        { verdict_table(checked, &runs) }
                    }
                </details>
            }
        </>
    }
}
