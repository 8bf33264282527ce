//! The links to all screens.

use yew::prelude::*;

use super::icon::{Icon, icon};
use crate::routes::{LAB_PAGE, LEARN_PAGE, Screen, comparison};

/// The id of the links.
pub const MENU: &str = "screens";

/// Renders the header's links. On narrow screens they collapse into a menu labelled with the current screen.
pub fn in_bar(here: &'static str, links: Html) -> Html {
    html! {
        <>
            <button type="button" class="screens-button" popovertarget={MENU} aria-label={format!("Screen: {here}")}>
                { here }{ icon(Icon::Down) }
            </button>
            <nav id={MENU} class="screens" popover="auto" aria-label="Screens">{ links }</nav>
        </>
    }
}

/// Renders the screen links for a page outside the playground, named `here` and located at `address`. `run` is the code
/// or library name that the other screens open.
pub fn screens((here, address): (&'static str, &str), run: &str) -> Html {
    let links = [
        ("Learn", LEARN_PAGE.into()),
        (Screen::Play.name(), Screen::Play.url(run)),
        (Screen::Check.name(), Screen::Check.url(run)),
        ("Compare", comparison(run)),
        ("Lab", LAB_PAGE.into()),
    ];
    let links = links.into_iter().map(|(name, href)| {
        if name == here {
            html! { <a key={name} href={address.to_owned()} aria-current="page">{ name }</a> }
        } else {
            html! { <a key={name} {href}>{ name }</a> }
        }
    });
    in_bar(here, links.collect())
}
