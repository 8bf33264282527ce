//! Selects the Lab, or the page for sagas, programs or designs, from the URL. They share one chunk.

use coordinator_learn::solution::Slot;
use yew::prelude::*;

use crate::{
    editor::{
        languages,
        saved::{Browser, Location},
    },
    hooks::use_hash_change::use_hash_change,
    pages::{
        designs::Designs,
        lab::{LabLanguage, choice::Choice},
        programs::{Content, Programs},
        sagas::Sagas,
    },
    platform::{focus, page},
    routes::{self, lab::Opened},
};

/// A view of the Lab. Those without data read the URL themselves.
#[derive(Clone, PartialEq)]
enum View {
    Choice,
    LabLanguage,
    Programs(Content),
    Sagas,
    Designs(routes::design::Content),
}

/// Renders the Lab page.
#[component]
pub fn Lab() -> Html {
    let view = use_state(first_view);
    let setter = view.setter();
    let url = use_hash_change(move |fragment| setter.set(view_of(&fragment)));

    let setter = view.setter();
    let on_copy = Callback::from(move |(language, shared, setup)| {
        // A reload must open the saved copy, and not replace it with the link's program again.
        url.push(&routes::program::url(Slot { task: None, language }));
        setter.set(View::Programs(Content::Copy(language, shared, setup)));
    });

    let views = use_mut_ref(|| 0_u32);
    let key = *use_memo((*view).clone(), |_| views.replace_with(|count| count.wrapping_add(1)));
    // The control that switched the view was removed with it, and so has lost the focus.
    use_effect_with(key, |key| {
        if *key > 0 && focus::is_lost() {
            let _ = focus::give_first(&format!("#{}", languages::ID)) || focus::give_first("main");
        }
    });

    html! {
        <>
            { match (*view).clone() {
                View::Choice => html! { <Choice /> },
                View::LabLanguage => html! { <LabLanguage /> },
                View::Programs(content) => html! { <Programs {key} {content} {on_copy} /> },
                View::Sagas => html! { <Sagas /> },
                View::Designs(content) => html! { <Designs {key} {content} /> },
            } }
        </>
    }
}

/// Returns the view of the page's URL. Without a fragment, it reopens the last source in the Lab's
/// language, or else offers the choice.
fn first_view() -> View {
    if page::fragment().is_empty() && !Location::last_in_lab(&Browser).is_saved(&Browser) {
        page::write_address(&routes::lab::choice());
    }
    view_of(&page::fragment())
}

fn view_of(fragment: &str) -> View {
    match routes::lab::parse(fragment) {
        Opened::Choice => View::Choice,
        Opened::Program(slot) => View::Programs(Content::Saved(slot)),
        Opened::Shared(shared, setup) => View::Programs(Content::Shared(shared, setup)),
        Opened::Saga(_) => View::Sagas,
        Opened::Design(content) => View::Designs(content),
        _ => View::LabLanguage,
    }
}
