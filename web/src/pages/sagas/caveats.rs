//! The caveats about a definition and its data, and the fields that a pass assumes.

use coordinator_saga::{Acceptance, Caveat, MachineReview, Verdict};
use yew::prelude::*;

use super::{
    acceptance::Accept,
    findings::{FindingsProps, prose},
    state::Action,
};

/// Renders the open caveats, the accepted ones and the assumed fields.
pub(super) fn view(props: &FindingsProps, review: &MachineReview) -> Html {
    html! {
        <>
            if !review.caveats.is_empty() || !review.accepted_caveats.is_empty() {
                <ul aria-label="Caveats">
                    { for review.caveats.iter().enumerate().map(|(index, it)| open(props, index, it)) }
                    { for review.accepted_caveats.iter().map(|it| accepted(props, it)) }
                </ul>
            }
            if review.verdict != Verdict::Defects && let Some(sentence) = &review.assumed_fields {
                <p class="saga-caveat"><span>{ prose(sentence) }</span></p>
            }
        </>
    }
}

fn open(props: &FindingsProps, index: usize, caveat: &Caveat) -> Html {
    let form = |acceptance: Acceptance| {
        let onaccept =
            props.dispatch.reform(move |reason| Action::AcceptCaveat(acceptance.clone(), reason));
        html! { <Accept id={format!("saga-caveat-{index}")} risk={caveat.message.clone()} onaccept={Some(onaccept)} /> }
    };
    let acceptance = if props.has_assumptions() { caveat.acceptance.clone() } else { None };
    html! {
        // The key closes an open form when its caveat goes, instead of handing it to the next.
        <li class="saga-card" key={format!("{}:{}", caveat.line, caveat.message)}>
            <p><span class="tag doubt">{ "Caveat" }</span>{ " " }<b>{ prose(&caveat.message) }</b></p>
            <p><b>{ "Fix: " }</b>{ prose(&caveat.fix) }</p>
            <div class="saga-actions">
                { acceptance.map(form) }
                { props.line(caveat.line) }
            </div>
        </li>
    }
}

fn accepted(props: &FindingsProps, caveat: &Caveat) -> Html {
    let Some(acceptance) = &caveat.acceptance else { return html! {} };
    html! {
        <li class="saga-card saga-accepted" key={format!("{}:{}", caveat.line, caveat.message)}>
            <p><span class="tag doubt">{ "Accepted" }</span>{ " " }<b>{ prose(&caveat.message) }</b></p>
            <p><b>{ "Reason: " }</b>{ &acceptance.reason }</p>
            <div class="saga-actions">
                if props.has_assumptions() {
                    { props.button("Withdraw", "", Action::Withdraw(acceptance.clone())) }
                }
                { props.line(caveat.line) }
            </div>
        </li>
    }
}
