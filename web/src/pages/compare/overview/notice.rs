//! The notice about a setting in a link that one of Compare's tables cannot follow.

use yew::prelude::*;

use crate::{
    hooks::use_hash_change::use_hash_change, platform::page,
    routes::compare::unfollowed::Unfollowed, run::store::Dispatch,
    widgets::controls::notices::notice,
};

/// Renders a notice for the setting that `check` finds in the fragment, until the user closes it or
/// opens another link.
#[hook]
pub(crate) fn use_link_notice(check: impl Fn(&str) -> Option<Unfollowed> + 'static) -> Html {
    let found = use_state_eq(|| check(&page::fragment()));
    let setter = found.setter();
    use_hash_change(move |fragment| setter.set(check(&fragment)));

    let words = found.as_ref().map(Unfollowed::notice);
    let dismiss = Dispatch::Pane(Callback::from(move |_| found.set(None)));
    html! {
        if let Some(words) = words {
            <div role="alert">{ notice(&words, &dismiss) }</div>
        }
    }
}
