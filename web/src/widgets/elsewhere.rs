//! The controls that lead to the page on which an input belongs.

use coordinator_learn::solution::{Language, Slot};
use coordinator_worker::input::Destination;
use yew::prelude::*;

use crate::{
    platform::{handover, page},
    routes,
};

const NOT_CARRIED: &str = "The text cannot be carried to its editor, because this browser's storage is blocked or full. \
                           Go to that editor in the Lab, and open or paste the text there.";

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
        Destination::Play => routes::PLAY_PAGE.into(),
    }
}

/// Renders the button that goes to a destination. An editor there opens the text, whose file is
/// called `name`.
///
/// If the text cannot be carried there, the page stays open, and `on_failure` receives the
/// explanation.
pub(crate) fn button(
    destination: Destination,
    name: &str,
    text: &str,
    on_failure: Callback<&'static str>,
) -> Html {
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
        let has_editor = !matches!(destination, Destination::Play | Destination::Learn);
        if has_editor && !handover::give(&url, &name, &text) {
            return on_failure.emit(NOT_CARRIED);
        }
        page::navigate(&page::absolute(&url));
    });

    html! { <button type="button" class="primary" {onclick}>{ label }</button> }
}

/// Renders the link to a run that only the Lab can show, if there is one.
pub(crate) fn lab_link(url: Option<String>, target: Option<&'static str>) -> Html {
    html! {
        if let Some(href) = url {
            <a {href} {target}>{ "Open it in the Lab" }</a>
        }
    }
}
