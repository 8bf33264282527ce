//! The button that jumps to the first difference between compared runs.

use yew::prelude::*;

use super::controls::icon::{Icon, icon};

/// They come with the pages that compare runs, and weigh nothing elsewhere.
pub const STYLE: &str = include_str!("parting.css");

/// What happens, with more about it in small letters, and the way there. It stands out once it is seen.
pub fn button(what: Html, more: String, is_seen: bool, onclick: Callback<MouseEvent>) -> Html {
    html! {
        <button type="button" class={classes!("parting", is_seen.then_some("is-seen"))} {onclick}>
            { icon(Icon::Branch) }
            <span>{ what }<small>{ more }</small></span>
        </button>
    }
}
