//! The form that accepts a defect or a caveat, and the list of accepted defects.

use coordinator_saga::AcceptedFinding;
use yew::prelude::*;

use super::{
    check::Machine,
    findings::{FindingsProps, prose},
    state::Action,
};
use crate::{platform::focus, widgets::controls::text_field::use_typed};

/// The maximum length of a reason, in characters.
const MAX_REASON: usize = 300;

#[derive(PartialEq, Properties)]
pub(super) struct AcceptProps {
    /// The name of the form, which is unique in the page.
    pub(super) id: AttrValue,
    /// The message of the defect or the caveat, to which a typed reason belongs.
    pub(super) risk: String,
    /// Takes the reason. It is `None` while the result is out of date.
    pub(super) onaccept: Option<Callback<String>>,
}

/// Renders a button that opens the form for the reason. The tab keeps a reason until it is accepted
/// or cancelled.
#[component]
pub(super) fn Accept(props: &AcceptProps) -> Html {
    let id = &props.id;
    let typed = use_typed(&format!("reason {}", props.risk), "");
    let value = typed.text().unwrap_or_default();
    let is_open = use_state(|| !value.is_empty());

    // A form that opens by itself, to show a kept reason, does not take the focus.
    let (field, is_first) = (format!("#{id}"), use_mut_ref(|| true));
    use_effect_with(*is_open, move |is_open| {
        if !is_first.replace(false) && *is_open {
            focus::give_first(&field);
        }
    });

    let (open, button) = (is_open.clone(), format!("#{id}-button"));
    let toggle = Callback::from(move |()| {
        focus::give_first(&button);
        open.set(!*open);
    });
    let onclick = toggle.reform(|_: MouseEvent| ());
    let forget = typed.forget();
    let oncancel = toggle.reform(move |event: MouseEvent| forget.emit(event));
    let onkeydown = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            toggle.emit(());
        }
    };

    let (reason, forget, onaccept) = (value.clone(), typed.forget(), props.onaccept.clone());
    let onsubmit = move |event: SubmitEvent| {
        event.prevent_default();
        if let Some(onaccept) = &onaccept {
            forget.emit(());
            onaccept.emit(reason.clone());
        }
    };

    html! {
        <>
            <button type="button" id={format!("{id}-button")} class="plain saga-accept" aria-expanded={is_open.to_string()} {onclick}>
                { "Accept this risk…" }
            </button>
            if *is_open {
                <form class="saga-reason" {onsubmit} {onkeydown}>
                    <label for={id}>{ "Why is this risk acceptable?" }</label>
                    <input {id} {value} oninput={typed.on_input()} type="text" required=true pattern={r".*\S.*"}
                        maxlength={MAX_REASON.to_string()} autocomplete="off" />
                    <p class="about">{ "It stays listed, but no longer fails the check. The reason is saved with your file, and links omit it." }</p>
                    <div class="saga-actions">
                        <button type="submit" disabled={props.onaccept.is_none()}>{ "Accept" }</button>
                        <button type="button" onclick={oncancel}>{ "Cancel" }</button>
                    </div>
                </form>
            }
        </>
    }
}

/// Renders the accepted defects.
pub(super) fn list(props: &FindingsProps, machine: &Machine) -> Html {
    let card = |(index, accepted): (usize, &AcceptedFinding)| {
        let AcceptedFinding { finding, acceptance } = accepted;
        html! {
            <li class="saga-card saga-accepted">
                <p><span class="tag doubt">{ "Accepted" }</span>{ " " }<b>{ format!("{}.", finding.message) }</b></p>
                if props.draft.is_some() {
                    <p><b>{ "Reason: " }</b>{ &acceptance.reason }</p>
                }
                <div class="saga-actions">
                    { props.button("Watch the accepted run", "", Action::Watch(Some(index))) }
                    if props.has_assumptions() {
                        { props.button("Withdraw", "", Action::Withdraw(acceptance.clone())) }
                    }
                    { props.line(finding.line) }
                </div>
            </li>
        }
    };

    html! {
        if !machine.review.accepted.is_empty() {
            <ul aria-label="Accepted defects">{ for (machine.first_accepted()..).zip(&machine.review.accepted).map(card) }</ul>
        }
    }
}

/// Renders the warnings about saved answers and acceptances, and a button that withdraws each
/// unmatched acceptance.
pub(super) fn warnings(props: &FindingsProps, machine: &Machine) -> Html {
    let review = &machine.review;
    let saved = if props.has_assumptions() { props.check.saved.as_ref() } else { None };
    let saved = saved.into_iter().flat_map(|it| it.acceptances(&review.name));
    let caveats = review.accepted_caveats.iter().filter_map(|it| it.acceptance.as_ref());
    let used: Vec<_> = review.accepted.iter().map(|it| &it.acceptance).chain(caveats).collect();
    let unmatched = saved.filter(|it| !used.contains(it));
    let buttons = unmatched.map(|it| {
        let name = format!("Withdraw “{}”", it.reason);
        props.button(&name, "", Action::Withdraw(it.clone()))
    });

    html! {
        if !review.warnings.is_empty() || !review.source_warnings.is_empty() {
            <div class="saga-card is-gap" role="group" aria-label="Warnings">
                for warning in &review.source_warnings {
                    <p><b>{ format!("Warning for line {}: ", warning.line) }</b>{ prose(&warning.message) }</p>
                }
                for warning in &review.warnings {
                    <p><b>{ "Warning: " }</b>{ prose(warning) }</p>
                }
                <div class="saga-actions">{ for buttons }</div>
            </div>
        }
    }
}
