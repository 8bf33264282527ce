//! The requirements on the services, and the assumptions and bounds of the check.

use coordinator_protocols::num::bounded;
use coordinator_saga::{MachineReview, ServiceRequirements, Settings, Verdict};
use yew::prelude::*;

use super::{
    assumptions,
    card::card,
    check::Machine,
    emit,
    findings::{FindingsProps, prose},
    state::{Action, Detail},
};
use crate::{
    editor::{files_menu::download, saved::MAX_FAILURES},
    run::model::labels,
    widgets::controls::{field::SelectField, footer::manual_link},
};

/// Renders the open detail, or else the links to both.
pub(super) fn view(props: &FindingsProps) -> Html {
    let machine = props.check.machine();
    let link = |name: &str, detail| props.button(name, "plain", Action::ShowDetail(detail));
    let Some(detail) = props.detail else {
        let count =
            machine.iter().flat_map(|it| services(it)).map(|it| it.requirements.len()).sum();
        let name = labels::count(count, "requirement", "requirements") + " on your services";
        return html! {
            <p class="saga-links">
                if count > 0 {
                    { link(&name, Some(Detail::Requirements)) }
                }
                if machine.is_some() {
                    { link("What was checked", Some(Detail::Scope)) }
                }
            </p>
        };
    };

    html! {
        <>
            <p class="saga-links">{ link("Back to the findings", None) }</p>
            { machine.map(|machine| match detail {
                Detail::Requirements => requirements(props, machine),
                Detail::Scope => scope(props, machine),
            }) }
        </>
    }
}

/// Returns the requirements of each service. Surviving a crash is not one of them.
fn services(machine: &Machine) -> impl Iterator<Item = &ServiceRequirements> {
    let crash = machine.crash().and_then(|at| at.checked_sub(machine.review.defects.len()));
    machine.review.services.iter().filter(move |it| it.requirements != crash.as_slice())
}

fn requirements(props: &FindingsProps, machine: &Machine) -> Html {
    let first = machine.review.defects.len();
    html! {
        <div class="saga-results saga-requirements" inert={props.check.is_stale()}>
            <h2>{ "Requirements on your services" }</h2>
            <p class="about">{ "The saga itself cannot guarantee these, so they do not fail the check. A pass relies on them." }</p>
            for group in services(machine) {
                <h3>{ &group.service }</h3>
                <ul aria-label={group.service.clone()}>
                    { for group.requirements.iter().map(|it| card(props, machine, &[first + it])) }
                </ul>
            }
        </div>
    }
}

fn scope(props: &FindingsProps, machine: &Machine) -> Html {
    let review = &machine.review;
    html! {
        <div class="saga-card saga-scope">
            <h2>{ "What was checked" }</h2>
            { answers(props, &review.name) }
            if !review.assumptions.is_empty() {
                <h3>{ "Assumptions" }</h3>
                if props.draft.is_some() {
                    <p>{ "The definition does not state these. Correct any row, and the saga is checked again." }</p>
                }
                { assumptions::table(&review.assumptions, props.draft.as_ref().map(|_| &props.dispatch)) }
            }
            { file(props, !review.assumptions.is_empty()) }
            <h3>{ "Bounds" }</h3>
            { settings(props.settings, &props.dispatch) }
            <ul class="saga-notes">
                for note in &review.bounds {
                    <li>{ prose(note) }</li>
                }
                if review.states > 0 {
                    <li>{ format!("The search visited {} states.", labels::grouped(review.states.into())) }</li>
                }
            </ul>
            if !machine.is_pending && !matches!(review.verdict, Verdict::Invalid | Verdict::NotASaga) {
                <div class="saga-actions">{ props.button("Watch a run without failures", "", Action::Watch(None)) }</div>
            }
        </div>
    }
}

/// Renders the results and errors on which the pass of code rests.
pub(super) fn outcomes(review: &MachineReview) -> Html {
    let heading = MachineReview::OUTCOMES_HEADING;
    html! {
        if !review.assumed_outcomes.is_empty() {
            <div class="saga-card saga-manual" role="group" aria-label={heading}>
                <h2>{ heading }</h2>
                <ul class="saga-notes">
                    for sentence in &review.assumed_outcomes {
                        <li>{ prose(sentence) }</li>
                    }
                </ul>
            </div>
        }
    }
}

/// Renders the saved answers about a state machine.
fn answers(props: &FindingsProps, machine: &str) -> Html {
    const ANSWERS: [(Option<bool>, &str); 3] =
        [(Some(true), "Yes"), (Some(false), "No"), (None, "Ask again")];
    let all: Vec<_> = props.check.saved.iter().flat_map(|it| it.answers(machine)).collect();
    let row = |(index, (claim, answer)): (usize, &(&str, bool))| {
        let (id, chosen) = (format!("saga-answer-{index}"), usize::from(!answer));
        let own = (*claim).to_owned();
        let onchange = props.dispatch.reform(move |index: usize| {
            Action::Answer(own.clone(), ANSWERS.get(index).and_then(|it| it.0))
        });
        let choices: Vec<AttrValue> = ANSWERS.iter().map(|it| it.1.into()).collect();
        html! {
            <div class="saga-setting" key={*claim}>
                if props.draft.is_some() {
                    <label for={id.clone()}>{ *claim }</label><SelectField {id} {choices} {chosen} {onchange} />
                } else {
                    <span>{ *claim }</span><b>{ ANSWERS[chosen].1 }</b>
                }
            </div>
        }
    };

    html! {
        if !all.is_empty() {
            <h3>{ "Answers" }</h3>
            <div>{ for all.iter().enumerate().map(row) }</div>
        }
    }
}

/// Renders the buttons that download and discard the saved assumptions.
fn file(props: &FindingsProps, has_rows: bool) -> Html {
    let draft = props.draft.as_ref().filter(|it| has_rows || !it.assumptions.is_empty());
    let Some(draft) = draft else { return html! {} };
    let (name, check) = (draft.assumptions_name(), props.check.clone());
    let onclick = props.dispatch.reform(move |_: MouseEvent| {
        download(&name, &check.assumptions_file().unwrap_or_default()).into()
    });
    html! {
        <>
            <div class="saga-actions">
                <button type="button" {onclick}>{ "Save the assumptions" }</button>
                if !draft.assumptions.is_empty() {
                    <button type="button" onclick={emit(&props.dispatch, Action::ResetAssumptions)}>{ "Reset to inferred" }</button>
                }
            </div>
            <p class="about">
                { "The file has your answers and corrections. Put " }<code>{ draft.assumptions_name() }</code>
                { " beside your definition, where the " }{ manual_link("sagas", "command line") }
                { " reads it. To load it here, drop it on the page." }
            </p>
        </>
    }
}

fn settings(settings: Settings, dispatch: &Callback<Action>) -> Html {
    let bound = |id: &'static str, name: &'static str, value: u8, set: fn(&mut Settings, u8)| {
        let choices: Vec<AttrValue> = (0..=MAX_FAILURES).map(|it| it.to_string().into()).collect();
        let onchange = dispatch.reform(move |index: usize| {
            let mut changed = settings;
            set(&mut changed, bounded(index));
            Action::Configure(changed)
        });
        html! {
            <div class="saga-setting">
                <label for={id}>{ name }</label><SelectField {id} {choices} chosen={usize::from(value)} {onchange} />
            </div>
        }
    };

    let switch = |name: &'static str, checked: bool, toggle: fn(&mut Settings)| {
        let mut changed = settings;
        toggle(&mut changed);
        let onchange = emit(dispatch, Action::Configure(changed));
        html! { <label class="saga-switch"><input type="checkbox" {checked} {onchange} />{ name }</label> }
    };

    html! {
        <div>
            { bound("saga-steps", "Failing steps", settings.bounds.steps, |it, to| it.bounds.steps = to) }
            { bound("saga-compensations", "Failing compensations", settings.bounds.compensations, |it, to| it.bounds.compensations = to) }
            { switch("Outage: a compensation may fail on every attempt", settings.outage, |it| it.outage ^= true) }
            { switch("Strict: an outage that alerts nobody is a defect", settings.strict, |it| it.strict ^= true) }
        </div>
    }
}

/// Summarises the bounds of a pass.
pub(super) fn bounds(Settings { bounds, outage, .. }: Settings) -> String {
    let steps = labels::count(usize::from(bounds.steps), "failing step", "failing steps");
    let attempts =
        labels::count(usize::from(bounds.compensations), "failed attempt", "failed attempts");
    let outage = if outage && bounds.compensations > 0 {
        "One of those may be an outage that outlasts every retry"
    } else {
        "The outage of a compensation was not tried"
    };
    format!("The bounds are {steps}, and {attempts} during the recovery. {outage}")
}
