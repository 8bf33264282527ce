//! The links to all screens.

use yew::prelude::*;

use super::icon::{Icon, icon};
use crate::routes::{LAB_PAGE, LEARN_PAGE, Screen, compare, entry_url};

/// The id of the links.
pub(crate) const MENU: &str = "screens";

/// Renders the header's links. On narrow screens they collapse into a menu labelled with the
/// current screen.
pub(crate) fn in_bar(here: &'static str, links: Html) -> Html {
    html! {
        <>
            <button type="button" class="screens-button" popovertarget={MENU} aria-label={format!("Screen: {here}")}>
                { here }{ icon(Icon::Down) }
            </button>
            <nav id={MENU} class="screens" popover="auto" aria-label="Screens">{ links }</nav>
        </>
    }
}

/// Renders the four entries of the header, of which `here` is the current one. `play` is the link
/// to Play, which each page builds from its own run.
pub(crate) fn entries(here: &'static str, play: Html) -> Html {
    let link = |name: &'static str, href: String| {
        html! { <a {href} aria-current={(name == here).then_some("page")}>{ name }</a> }
    };
    let links = html! {
        <>
            { link("Learn", LEARN_PAGE.into()) }
            { play }
            { link("Compare", compare::overview()) }
            { link("Lab", LAB_PAGE.into()) }
        </>
    };
    in_bar(here, links)
}

/// Renders the entries for a page outside the playground, named `here`. Play reopens the user's
/// run.
pub(crate) fn screens(here: &'static str) -> Html {
    entries(here, html! { <a href={entry_url(Screen::Play)}>{ Screen::Play.name() }</a> })
}
