//! The links to all screens.

use yew::prelude::*;

use super::icon::{Icon, icon};
use crate::routes::{LAB_PAGE, LEARN_PAGE, Screen, comparison};

/// The id of the links.
pub const MENU: &str = "screens";

/// The links in the bar at the top. Where there is little room they are a menu, which the name of this screen opens.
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

/// The same for a page that lies beside the playground. `here` is the name of this page's with its address, `run` the run that
/// the others open: its code, or its name in the library.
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
