//! The button that jumps to the first difference between compared runs.

use yew::prelude::*;

use super::controls::icon::{Icon, icon};

/// The styles, bundled with this code to keep them out of the first load.
pub(crate) const STYLE: &str = include_str!("parting.css");

/// Renders the button, with `more` as secondary text. It is highlighted once the difference is
/// reached.
pub(crate) fn button(
    what: Html,
    more: String,
    is_seen: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button type="button" class={classes!("parting", is_seen.then_some("is-seen"))} {onclick}>
            { icon(Icon::Branch) }
            <span>{ what }<small>{ more }</small></span>
        </button>
    }
}
