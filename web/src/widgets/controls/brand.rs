//! The logo, which links to the home page.

use yew::prelude::*;

use crate::routes::PLAY_PAGE;

/// Renders the logo and the name, as a link to the home page.
pub(crate) fn brand() -> Html {
    html! { <h1 class="brand"><a href={PLAY_PAGE}>{ logo() }</a></h1> }
}

/// Like [`brand`], for the home page, to which no link is needed.
pub(super) fn brand_at_home() -> Html {
    html! { <h1 class="brand">{ logo() }</h1> }
}

/// Renders a coordinator with two participants, and the name.
fn logo() -> Html {
    html! {
        <>
            <svg class="brand-mark" viewBox="0 0 24 24" width="22" height="22" aria-hidden="true">
                <path d="M12 5v6M12 11l-6 6M12 11l6 6" />
                <circle cx="12" cy="5" r="2.6" />
                <circle cx="6" cy="18" r="2.6" />
                <circle cx="18" cy="18" r="2.6" />
            </svg>
            <span>{ "Coordinator" }</span>
        </>
    }
}
