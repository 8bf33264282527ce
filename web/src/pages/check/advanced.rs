//! The folded part of the form.

use coordinator_engine::explore::SearchSettings;
use web_sys::Element;
use yew::prelude::*;

/// Returns whether the advanced settings are shown. They open when a URL or the user changes one of
/// them.
#[hook]
pub(super) fn use_advanced_open(settings: &SearchSettings) -> UseStateHandle<bool> {
    let mut usual = SearchSettings::default();
    // The votes depend only on whether the URL names a protocol or a run.
    usual.budget.all_votes = settings.budget.all_votes;
    let is_changed = *settings != usual;
    let open = use_state_eq(|| is_changed);
    let setter = open.setter();
    use_effect_with(is_changed, move |is_changed| {
        // The form must not close when the user sets a field back to its default.
        if *is_changed {
            setter.set(true);
        }
    });
    open
}

#[derive(Clone, PartialEq, Properties)]
pub(super) struct AdvancedProps {
    pub(super) open: UseStateHandle<bool>,
    pub(super) children: Html,
}

/// Renders its children in a disclosure, and updates `open` when the user toggles it.
#[component]
pub(super) fn Advanced(AdvancedProps { open, children }: &AdvancedProps) -> Html {
    let node = use_node_ref();
    let (details, setter) = (node.clone(), open.setter());
    let ontoggle = move |_: Event| {
        setter.set(details.cast::<Element>().is_some_and(|it| it.has_attribute("open")));
    };
    html! {
        <details ref={node} class="advanced" open={**open} {ontoggle}>
            <summary>{ "Advanced" }</summary>
            <div class="setup">{ children.clone() }</div>
        </details>
    }
}
