//! Selects the Lab's view from the URL.

use std::rc::Rc;

use coordinator_core::scenario::Link;
use coordinator_learn::solution::Slot;
use yew::prelude::*;

use super::{
    LabLanguage, languages,
    programs::{Content, Programs},
};
use crate::{
    hooks::use_hash_change::use_hash_change,
    platform::{focus, page},
    routes::{self, lab::Opened},
};

/// Renders the Lab page.
#[component]
pub fn Lab() -> Html {
    let content = use_state(|| content_of(&page::fragment()));
    let setter = content.setter();
    let url = use_hash_change(move |fragment| setter.set(content_of(&fragment)));
    let setter = content.setter();
    let on_copy = Callback::from(move |(language, link): (_, Rc<Link>)| {
        // A reload must open the copy as it is by then, and not replace it again.
        url.push(&routes::program::url(Slot { task: None, language }));
        setter.set(Some(Content::Copy(language, link)));
    });
    let views = use_mut_ref(|| 0_u32);
    let key = *use_memo((*content).clone(), |_| views.replace_with(|count| count.wrapping_add(1)));
    // The control that switched the view has gone with it.
    use_effect_with(key, |key| {
        if *key > 0 && focus::is_lost() {
            let _ = focus::give_first(&format!("#{}", languages::ID)) || focus::give_first("main");
        }
    });
    html! {
        <>
            if let Some(content) = (*content).clone() {
                <Programs {key} {content} {on_copy} />
            } else {
                <LabLanguage />
            }
        </>
    }
}

/// Returns `None` for everything that the view for the Lab's language opens or reports.
fn content_of(fragment: &str) -> Option<Content> {
    match routes::lab::parse(fragment) {
        Opened::Program(slot) => Some(Content::Saved(slot)),
        Opened::Recording(link) => Some(Content::Recording(link.into())),
        _ => None,
    }
}
