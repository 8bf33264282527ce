//! The site's footer, and other links to the manual.

use yew::prelude::*;

use crate::{platform::page, routes::learn};

/// Renders the footer. In a release build, `web/offline/page.js` appends the control for offline
/// use.
pub(crate) fn footer() -> Html {
    html! { <footer class="site-footer">{ footer_links() }</footer> }
}

/// Renders the links of the footer.
pub(super) fn footer_links() -> Html {
    html! { <>{ manual_link("index", "Manual") }{ manual_link("install", "Install") }</> }
}

/// Renders a link to the manual's page for `docs/<name>.md`.
pub(crate) fn manual_link(name: &str, text: &'static str) -> Html {
    html! { <a href={page::root() + &learn::page("manual", name)}>{ text }</a> }
}

/// Like [`manual_link`], for the section with the id `anchor`.
pub(crate) fn manual_section_link(name: &str, anchor: &str, text: &'static str) -> Html {
    html! { <a href={page::root() + &learn::page("manual", name) + "#" + anchor}>{ text }</a> }
}
