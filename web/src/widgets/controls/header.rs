//! The header that every page shares.

use yew::prelude::*;

use super::{
    brand::brand,
    help::Help,
    icon::{Icon, IconButton, icon},
};
use crate::{
    hooks::{use_keys::HELP_DIALOG, use_theme::use_theme},
    platform::{dialog, page},
    routes::{SEARCH_PAGE, theme::Theme},
};

/// Renders the logo, the screen links, the page's own `tools`, and Search, Help and the theme
/// switch.
///
/// The page must also render [`Help`].
pub(crate) fn header(screens: Html, tools: Html, theme: Theme, on_theme: &Callback<()>) -> Html {
    html! {
        <header class="top-bar">
            { brand() }
            { screens }
            <div class="page-tools">{ tools }</div>
            <div class="site-tools">{ site_tools(SEARCH_PAGE.into(), theme, on_theme) }</div>
        </header>
    }
}

/// Search, Help and the theme switch, for mounting into the `.site-tools` element of a static page.
#[component]
pub(crate) fn SiteTools() -> Html {
    let (theme, on_theme) = use_theme();
    let search = format!("{}{SEARCH_PAGE}", page::root());
    html! { <>{ site_tools(search.into(), theme, &on_theme) }<Help /></> }
}

fn site_tools(search: AttrValue, theme: Theme, on_theme: &Callback<()>) -> Html {
    html! {
        <>
            <a class="icon-button" href={search} aria-label="Search" title="Search">{ icon(Icon::Search) }</a>
            <IconButton icon={Icon::Help} name="Help" onclick={|_| dialog::open(HELP_DIALOG)} />
            <IconButton icon={Icon::Theme} name={format!("Theme: {}", theme.name())} onclick={on_theme.reform(|_| ())} />
        </>
    }
}
