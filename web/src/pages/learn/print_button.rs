//! The button that prints a sheet.

use yew::prelude::*;

/// Renders a button that opens the browser's print dialog.
#[component]
pub(super) fn PrintButton() -> Html {
    // A browser that refuses to print says so itself.
    let onclick = |_: MouseEvent| drop(web_sys::window().map(|window| window.print()));
    html! { <button type="button" {onclick}>{ "Print this sheet" }</button> }
}
