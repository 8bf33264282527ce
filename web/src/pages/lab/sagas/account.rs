//! The reason for a defect of code, and what becomes of each step.

use coordinator_saga::{Account, Fate};
use yew::prelude::*;

use super::findings::prose;

/// Renders the part of a card between its headline and its fix.
pub(super) fn view(account: &Account) -> Html {
    let step = |(name, fate): &(String, Fate)| {
        let class = match fate {
            Fate::Applied => Some("is-applied"),
            Fate::NeverRan => Some("is-missing"),
            _ => None,
        };
        html! { <div {class}><dt>{ name }</dt><dd>{ fate.label() }</dd></div> }
    };
    html! {
        <>
            if !account.reason.is_empty() {
                <p>{ prose(&account.reason) }</p>
            }
            if !account.steps.is_empty() {
                <dl class="saga-fates">{ for account.steps.iter().map(step) }</dl>
            }
        </>
    }
}
