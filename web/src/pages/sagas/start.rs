//! The first screen: a paste box and the examples.

use std::rc::Rc;

use coordinator_saga::Template;
use yew::prelude::*;

use super::{
    emit,
    opening::open_text,
    state::{Action, Pane},
    toolbar,
};
use crate::{
    editor::{
        frame::Command,
        saved::{Draft, examples},
    },
    hooks::tab_memory,
    platform::storage,
    widgets::controls::text_field::{typed_name, use_typed},
};

/// The id of the paste box.
pub(super) const PASTE_BOX: &str = "saga-paste";
/// The examples that only the Files menu lists, so that this screen has two rows of them.
const IN_MENU_ONLY: [&str; 2] = ["cancellation", "pivot"];

/// The name of an entry in the tab's memory, which exists while the paste box is on the screen.
const IS_SHOWN: &str = "saga paste box";
/// The session keys in which releases up to 0.1.14 kept the text and [`IS_SHOWN`].
const RELEASED_KEYS: [&str; 2] = ["coordinator-saga-typed", "coordinator-saga-typing"];

/// Returns the names under which the tab's memory has the state of the paste box.
fn names() -> [String; 2] {
    [typed_name(PASTE_BOX, ""), IS_SHOWN.into()]
}

/// Moves the state of the paste box that an earlier release has left in this tab.
pub(super) fn migrate() {
    for (key, name) in RELEASED_KEYS.into_iter().zip(names()) {
        if let Some(text) = storage::read_in_tab(key).filter(|text| !text.is_empty()) {
            storage::keep_in_tab(key, "");
            tab_memory::set(&name, Some(text));
        }
    }
}

/// Returns whether the page was reloaded while the paste box had text.
pub(super) fn was_left_typing() -> bool {
    names().iter().all(|name| tab_memory::get(name).is_some_and(|text| !text.is_empty()))
}

#[derive(PartialEq, Properties)]
pub(super) struct StartProps {
    /// The name of the definition that is open, if there is one.
    pub(super) open: Option<Rc<str>>,
    pub(super) dispatch: Callback<Action>,
}

/// Renders the first screen. A whole definition that is pasted into the empty box opens at once.
#[component]
pub(super) fn Start(StartProps { open, dispatch }: &StartProps) -> Html {
    let typed = use_typed(PASTE_BOX, "");
    use_effect_with((), |()| {
        tab_memory::set(IS_SHOWN, Some("yes".into()));
        || tab_memory::set(IS_SHOWN, None)
    });
    let onsubmit = {
        let (typed, dispatch) = (typed.clone(), dispatch.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let text = typed.text().unwrap_or_default();
            if text.trim().is_empty() {
                let words = "Paste a saga first, or open a file or an example.";
                dispatch.emit(Command::say(words.into()).into());
            } else if open_text(&text, &dispatch) {
                typed.set(None);
            }
        })
    };

    let example = |it: &Template| {
        let onclick = emit(dispatch, Action::Replace(Draft::of_template(it)));
        html! { <li><button type="button" {onclick}><b>{ it.name }</b><small>{ it.file_name }</small></button></li> }
    };
    html! {
        <div class="saga-start">
            <form {onsubmit}>
                <label for={PASTE_BOX}>{ "Paste a Step Functions or Seata definition, or a saga file" }</label>
                <textarea id={PASTE_BOX} value={typed.text().unwrap_or_default()} oninput={typed.on_input()}
                    spellcheck="false" autocapitalize="off"
                    placeholder="Paste JSON or YAML here, or drop a file anywhere on the page." />
                <p class="about">{ "You can also paste a Python, JavaScript or TypeScript function, and then declare its steps." }</p>
                <div class="saga-actions">
                    <button class="primary">{ "Check" }</button>
                    { toolbar::file_picker("Open a file", dispatch) }
                    if let Some(name) = open {
                        <button type="button" class="plain" onclick={emit(dispatch, Action::Front(Pane::Findings))}>
                            { format!("Back to {name}") }
                        </button>
                    }
                </div>
            </form>
            <h2 id="saga-examples">{ "Or try an example" }</h2>
            <ul aria-labelledby="saga-examples">{ for examples().filter(|it| !IN_MENU_ONLY.contains(&it.id)).map(example) }</ul>
        </div>
    }
}
