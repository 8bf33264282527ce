//! The controls that lead to the page on which an input belongs.

use coordinator_core::scenario::query::decoded;
use coordinator_learn::solution::{Language, Slot};
use coordinator_worker::input::Destination;
use yew::prelude::*;

use crate::{
    platform::{handover, page},
    routes,
};

/// Returns the root-relative URL of a destination.
pub(crate) fn url(destination: Destination) -> String {
    let program = |language| routes::program::url(Slot { task: None, language });
    match destination {
        Destination::Lab => routes::lab::home(),
        Destination::Python => program(Language::Python),
        Destination::JavaScript => program(Language::JavaScript),
        Destination::Design => routes::design::home(),
        Destination::Saga => routes::saga::home(),
        Destination::Learn => routes::LEARN_PAGE.into(),
        _ => routes::PLAY_PAGE.into(),
    }
}

/// Renders the button that goes to a destination. An editor there opens the text, whose file is called `name`.
pub(crate) fn button(destination: Destination, name: &str, text: &str) -> Html {
    let label = match destination {
        Destination::Play => "Go to Play to import it",
        Destination::Learn => "Go to Learn to import it",
        Destination::Saga => "Open it in Check my saga",
        Destination::Design => "Open it as a design",
        _ => "Open it in the Lab",
    };
    let (name, text) = (name.to_owned(), text.to_owned());
    let onclick = Callback::from(move |_: MouseEvent| {
        let url = url(destination);
        if !matches!(destination, Destination::Play | Destination::Learn) {
            handover::give(&url, &name, &text);
        }
        page::navigate(&page::absolute(&url));
    });
    html! { <button type="button" class="primary" {onclick}>{ label }</button> }
}

#[derive(PartialEq, Properties)]
pub(crate) struct LabLinkProps {
    /// The message beside the link. The URL is parsed again only when this changes.
    pub(crate) message: String,
    #[prop_or_default]
    pub(crate) target: Option<&'static str>,
}

/// Renders the link to the Lab, if the page's URL has a run of a Lab program or of a design.
#[component]
pub(crate) fn LabLink(props: &LabLinkProps) -> Html {
    html! {
        if let Some(href) = routes::lab::url_of_source(&decoded(&page::fragment())) {
            <a {href} target={props.target}>{ "Open it in the Lab" }</a>
        }
    }
}
