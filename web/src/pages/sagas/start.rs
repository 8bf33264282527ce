//! The first screen: a paste box and the examples.

use std::rc::Rc;

use coordinator_saga::Template;
use web_sys::HtmlTextAreaElement;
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
    platform::storage,
};

/// The id of the paste box.
pub(super) const PASTE_BOX: &str = "saga-paste";
/// The examples that only the Files menu lists, so that this screen has two rows of them.
const IN_MENU_ONLY: [&str; 2] = ["cancellation", "pivot"];

/// The key of the text in the paste box, which the tab keeps until it is checked.
const TYPED: &str = "coordinator-saga-typed";
/// The key that is not empty while the paste box is on the screen.
const IS_SHOWN: &str = "coordinator-saga-typing";

/// Returns whether the page was reloaded while the paste box had text.
pub(super) fn was_left_typing() -> bool {
    [IS_SHOWN, TYPED]
        .iter()
        .all(|key| storage::read_in_tab(key).is_some_and(|text| !text.is_empty()))
}

/// Restores the text of the paste box, and returns the callback that keeps it.
#[hook]
fn use_typed_text(field: &NodeRef) -> Callback<InputEvent> {
    use_effect_with(field.clone(), |field| {
        if let Some((field, text)) =
            field.cast::<HtmlTextAreaElement>().zip(storage::read_in_tab(TYPED))
        {
            field.set_value(&text);
        }
        storage::keep_in_tab(IS_SHOWN, "yes");
        || storage::keep_in_tab(IS_SHOWN, "")
    });
    use_callback(field.clone(), |_, field| {
        if let Some(field) = field.cast::<HtmlTextAreaElement>() {
            storage::keep_in_tab(TYPED, &field.value());
        }
    })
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
    let field = use_node_ref();
    let oninput = use_typed_text(&field);
    let onsubmit = {
        let (field, dispatch) = (field.clone(), dispatch.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let text = field.cast::<HtmlTextAreaElement>().map(|it| it.value()).unwrap_or_default();
            if text.trim().is_empty() {
                let words = "Paste a saga first, or open a file or an example.";
                dispatch.emit(Command::Say(words.into()).into());
            } else if open_text(&text, &dispatch) {
                storage::keep_in_tab(TYPED, "");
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
                <textarea id={PASTE_BOX} ref={field} {oninput} spellcheck="false" autocapitalize="off"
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
