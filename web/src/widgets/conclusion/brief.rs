//! The form of a conclusion that fits under the picture on a phone.

use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub(super) struct BriefProps {
    pub(super) tag: Html,
    pub(super) outcome: Html,
    pub(super) actions: Html,
    /// The reasons.
    pub(super) children: Html,
}

/// Renders the outcome and the primary action. *Why?* unfolds the reasons and the other actions in
/// place.
#[component]
pub(super) fn Brief(BriefProps { tag, outcome, actions, children }: &BriefProps) -> Html {
    let unfolded = use_state_eq(|| false);
    let is_unfolded = *unfolded;
    let onclick = move |_| unfolded.set(!is_unfolded);

    html! {
        <>
            <div class="conclusion-verdict">
                { tag.clone() }{ " " }
                <p class="conclusion-outcome">{ outcome.clone() }</p>{ " " }
                <button type="button" class="plain" aria-expanded={is_unfolded.to_string()} {onclick}>{ "Why?" }</button>
            </div>
            if is_unfolded {
                <div class="conclusion-reasons">{ children.clone() }</div>
            }
            { actions.clone() }
        </>
    }
}
