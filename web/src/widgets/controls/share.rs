//! The Share dialog: a link, and tabs for downloads, embed code, a QR code and a tour.

pub(crate) mod embed;
pub(crate) mod qr;
pub(crate) mod run;
pub mod tour;

use coordinator_engine::scenario::Scenario;
use yew::prelude::*;

use super::icon::{Icon, icon};
use crate::platform::{clipboard, dialog, focus};
use qr::QrImage;
use tour::TourTab;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("share/dialog.css");
const TOUR: &str = "Tour";
const ID: &str = "share-dialog";
const SOURCE: &str = "the full source, with its comments";
/// The content of a program's recording that has no source.
const VALUES: &str = "the values of the program’s variables";

/// Renders the header's Share button.
pub(crate) fn share_button(onclick: Callback<MouseEvent>) -> Html {
    html! {
        <button type="button" class="share" aria-haspopup="dialog" {onclick}>
            { icon(Icon::Link) }<span>{ "Share" }</span>
        </button>
    }
}

/// Names the work of a user that a link to these runs contains, if any.
pub(crate) fn revealed<'a>(runs: impl IntoIterator<Item = &'a Scenario>) -> Option<&'static str> {
    let is_bare_recording = |run: &Scenario| {
        run.design().is_none()
            && run.program.as_ref().is_some_and(|it| !it.is_lab() && it.source().is_none())
    };
    let revealing = runs.into_iter().filter(|run| run.capabilities().reveals_source());
    Some(if revealing.map(is_bare_recording).min()? { VALUES } else { SOURCE })
}

/// A link to share.
#[derive(Clone, PartialEq)]
pub(crate) struct SharedLink {
    /// The absolute URL.
    pub(crate) url: String,
    /// A shorter URL for the QR code, if there is one.
    pub(crate) short_url: Option<String>,
    /// A sentence that says what the link contains.
    pub(crate) about: &'static str,
}

/// The properties of [`ShareDialog`]. A tab without content is left out.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ShareDialogProps {
    pub(crate) title: AttrValue,
    /// The link, or the reason that there is none.
    pub(crate) link: Result<SharedLink, &'static str>,
    /// The work of a user that the link [contains](revealed), which the dialog names on every tab.
    #[prop_or_default]
    pub(crate) revealed: Option<&'static str>,
    /// Fields that change what is shared, shown above the link.
    #[prop_or_default]
    pub(crate) fields: Html,
    #[prop_or_default]
    pub(crate) downloads: Option<Html>,
    #[prop_or_default]
    pub(crate) embed: Option<Html>,
    /// The URL fragment of the run or comparison, if it can be a scene of a tour.
    #[prop_or_default]
    pub(crate) scene: Option<String>,
    pub(crate) onclose: Callback<Event>,
}

/// Renders the Share dialog, which opens when mounted. Only the selected tab is mounted.
#[component]
pub(crate) fn ShareDialog(props: &ShareDialogProps) -> Html {
    let selected = use_state_eq(|| None::<&'static str>);
    use_effect_with((), |()| {
        open();
        focus::give_first(".share-link button");
    });

    let tour_url = use_state_eq(|| None::<String>);
    let on_link = use_callback(tour_url.setter(), |url, setter| setter.set(url));
    let tour = props.scene.clone().map(|scene| html! { <TourTab {scene} {on_link} /> });
    let qr_code = props.link.as_ref().ok().map(|link| {
        let url = link.short_url.as_ref().unwrap_or(&link.url).clone();
        html! { <QrImage {url} /> }
    });
    let tabs = [
        ("Download", props.downloads.clone()),
        ("Embed", props.embed.clone()),
        ("QR code", qr_code),
        (TOUR, tour),
    ];
    let tabs: Vec<_> = tabs.into_iter().filter_map(|(name, tab)| Some((name, tab?))).collect();

    let shown = tabs.iter().find(|(name, _)| Some(*name) == *selected).or_else(|| tabs.first());
    let button = |name: &'static str| {
        let setter = selected.setter();
        let pressed = shown.is_some_and(|(shown, _)| *shown == name).to_string();
        html! {
            <button type="button" aria-pressed={pressed} onclick={move |_| setter.set(Some(name))}>{ name }</button>
        }
    };

    // That tab shares another link than the rest of the dialog.
    let is_tour = shown.is_some_and(|(name, _)| *name == TOUR);
    let content = html! {
        <>
            if !is_tour { { props.fields.clone() } }
            { match &props.link {
                _ if is_tour => tour_link((*tour_url).clone()),
                Ok(link) => html! {
                    <div class="share-link">
                        <input type="text" aria-label="Link" readonly=true value={link.url.clone()} />
                        <CopyButton label="Copy link" text={link.url.clone()} about={link.about} />
                    </div>
                },
                Err(why) => html! { <p role="alert">{ *why }</p> },
            } }
            if !is_tour && let Some(content) = props.revealed {
                <p>
                    { format!("The link contains {content}. ") }
                    { if props.embed.is_some() { "So do the QR code, the embed code and the HTML file." } else { "So does the QR code." } }
                </p>
            }
            if let Some((name, tab)) = shown {
                <div class="share-tabs" role="group" aria-label="Other ways to share">
                    { for tabs.iter().map(|(name, _)| button(name)) }
                </div>
                <div class="share-tab" role="group" aria-label={*name}>{ tab.clone() }</div>
            }
        </>
    };
    shell(&props.title, props.onclose.clone(), content)
}

/// Renders the link to the tour. Without one, the row keeps its size, so that the form below
/// does not move.
fn tour_link(url: Option<String>) -> Html {
    let label = "Copy tour link";
    html! {
        <div class="share-link">
            <input type="text" aria-label="Tour link" readonly=true value={url.clone().unwrap_or_default()} />
            if let Some(text) = url {
                <CopyButton {label} {text} about="The link contains the whole tour." />
            } else {
                <button type="button" class="primary" disabled=true>{ label }</button>
                <p class="about">{ "Your tour has no link yet." }</p>
            }
        </div>
    }
}

/// Renders the dialog around `content`. The caller must show it with [`open`].
pub(crate) fn shell(title: &str, onclose: Callback<Event>, content: Html) -> Html {
    html! {
        <dialog id={ID} class="help share-dialog" aria-labelledby="share-title" {onclose}>
            <style>{ STYLE }</style>
            <form method="dialog">
                <button class="icon-button" aria-label="Close">{ "✕" }</button>
            </form>
            <h2 id="share-title">{ title.to_owned() }</h2>
            { content }
        </dialog>
    }
}

/// Opens the dialog.
pub(crate) fn open() {
    dialog::open(ID);
}

/// Renders download buttons. Each closes the dialog, which would cover the notice about the result.
pub(crate) fn downloads(
    all: impl IntoIterator<Item = (&'static str, Callback<MouseEvent>)>,
) -> Html {
    html! {
        <form class="downloads" method="dialog">
            for (name, onclick) in all {
                <button {onclick}>{ icon(Icon::Save) }{ name }</button>
            }
        </form>
    }
}

/// The properties of [`CopyButton`].
#[derive(PartialEq, Properties)]
pub(crate) struct CopyButtonProps {
    pub(crate) label: &'static str,
    pub(crate) text: String,
    /// A sentence about the text, shown after the result of copying it.
    #[prop_or_default]
    pub(crate) about: &'static str,
}

/// Renders a button that copies text, and a status line with the result.
#[component]
pub(crate) fn CopyButton(CopyButtonProps { label, text, about }: &CopyButtonProps) -> Html {
    // The text that the user last tried to copy, and whether copying succeeded.
    let copied = use_state_eq(|| None::<(String, bool)>);
    let onclick = {
        let (text, copied) = (text.clone(), copied.setter());
        move |_: MouseEvent| {
            let (tried, copied) = (text.clone(), copied.clone());
            let report = move |done: bool| copied.set(Some((tried.clone(), done)));
            clipboard::copy(&text, Callback::from(report));
        }
    };

    let result = match copied.as_ref().filter(|(tried, _)| tried == text) {
        None => "",
        Some((_, true)) => "Copied. ",
        Some((_, false)) => "The browser blocked clipboard access. Select the text and copy it. ",
    };

    html! {
        <>
            <button type="button" class="primary" {onclick}>{ *label }</button>
            <p class="about" role="status"><strong>{ result }</strong>{ *about }</p>
        </>
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{
        program::Program,
        scenario::{Draft, entry},
    };
    use coordinator_lab::TEMPLATES;

    use super::*;

    #[test]
    fn only_a_run_with_a_users_code_has_source() {
        let run = |id| entry(id).expect("it is in the library").scenario();
        assert_eq!(revealed([&run("2pc-commit"), &run("kv-lost-update")]), None);
        let program = Program::parse(TEMPLATES[0].source).expect("a template has no errors");
        let own = Draft::of_program(&program, 2).build().expect("it is valid");
        assert_eq!(revealed([&run("2pc-commit"), &own]), Some(SOURCE));
    }
}
