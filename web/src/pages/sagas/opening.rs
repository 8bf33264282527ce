//! Opens the files and text that are picked, dropped or pasted.

use std::{cell::RefCell, rc::Rc};

use coordinator_input::{IgnoredLines, Kind};
use gloo_events::{EventListener, EventListenerOptions, EventListenerPhase};
use wasm_bindgen::JsCast as _;
use web_sys::{DataTransfer, File, HtmlTextAreaElement};
use yew::prelude::*;

use super::{start::PASTE_BOX, state::Action};
use crate::{
    editor::{
        files_menu::files_of,
        frame::Command,
        intake::{self, is_for_a_field, transfer_of},
        saved::Draft,
    },
    hooks::use_pasted_link::follow,
    platform::files,
    routes,
};

/// Marks the name of an assumptions file. A browser may add a number before the extension.
const ASSUMPTIONS: &str = ".assumptions";

fn say(dispatch: &Callback<Action>, words: &str) {
    dispatch.emit(Command::say(words.into()).into());
}

/// Opens a definition, its assumptions, or both.
pub(super) fn open_files(all: Vec<File>, dispatch: &Callback<Action>) {
    let (assumptions, definitions): (Vec<File>, Vec<File>) =
        all.into_iter().partition(|file| file.name().contains(ASSUMPTIONS));
    if definitions.len() > 1 || assumptions.len() > 1 {
        return say(
            dispatch,
            "Open one definition at a time, with or without its assumptions file.",
        );
    }

    let count = definitions.len() + assumptions.len();
    let read = Rc::new(RefCell::new(Vec::new()));
    for file in definitions.into_iter().chain(assumptions) {
        let (name, read, dispatch) = (file.name(), read.clone(), dispatch.clone());
        let done = move |text: Result<String, String>| match text {
            Ok(text) => {
                // The worker cleans assumptions, since no editor shows them.
                let is_assumptions = name.contains(ASSUMPTIONS);
                let text = if is_assumptions { Some(text) } else { intake::admit(&name, &text) };
                let Some(text) = text else { return };
                read.borrow_mut().push(Draft::new(&name, &text));
                if read.borrow().len() == count {
                    open_drafts(&read.take(), &dispatch);
                }
            }
            Err(why) => say(&dispatch, &format!("Could not open {name}. {why}")),
        };
        files::read(file, Callback::from(done));
    }
}

/// Opens files that have been read, and names the lines of the assumptions that the worker will
/// ignore.
fn open_drafts(files: &[Draft], dispatch: &Callback<Action>) {
    dispatch.emit(opened(files));

    for file in files.iter().filter(|file| file.name.contains(ASSUMPTIONS)) {
        if let Some(ignored) = IgnoredLines::of(&file.source) {
            say(dispatch, &format!("In {}, the check {ignored}.", file.name));
        }
    }
}

/// Returns the action that opens a clean text. `name` is that of its file, and may be empty.
pub(super) fn action(name: &str, text: &str) -> Action {
    if Kind::of(name, text) == Kind::Assumptions {
        Action::OpenFiles { definition: None, assumptions: Some(text.into()) }
    } else if name.is_empty() {
        Action::Paste(text.into())
    } else {
        opened(&[Draft::new(name, text)])
    }
}

/// Opens a whole text that has no file, unless it belongs in another view. Returns whether it was
/// opened.
pub(super) fn open_text(text: &str, dispatch: &Callback<Action>) -> bool {
    intake::admit("", text).map(|text| dispatch.emit(action("", &text))).is_some()
}

fn opened(files: &[Draft]) -> Action {
    let of_kind = |wanted: bool| files.iter().find(|it| it.name.contains(ASSUMPTIONS) == wanted);
    Action::OpenFiles {
        definition: of_kind(false).cloned(),
        assumptions: of_kind(true).map(|file| file.source.clone()),
    }
}

/// Opens what was dropped or pasted. Returns `false` if it is text for the field that received it.
fn open_transfer(event: &Event, transfer: &DataTransfer, dispatch: &Callback<Action>) -> bool {
    if let Some(list) = transfer.files().filter(|list| list.length() > 0) {
        open_files(files_of(&list), dispatch);
        return true;
    }

    let text = transfer.get_data("text/plain").unwrap_or_default();
    let link = routes::pasted_fragment(&text);
    let is_whole = is_definition(&text) || link.is_some();
    if text.trim().is_empty() || is_for_a_field(event) && !(is_whole && is_for_empty_box(event)) {
        return false;
    }

    match link {
        Some(fragment) => follow(&fragment),
        None if is_definition(&text) => _ = open_text(&text, dispatch),
        None => {
            say(dispatch, "Ignored a single line of text. To insert it, paste it in the editor.");
        }
    }
    true
}

/// Returns whether text may be a whole document: it has several lines, or is one in minified JSON.
fn is_definition(text: &str) -> bool {
    let text = text.trim();
    text.contains(['\n', '\r']) || text.starts_with('{') && Kind::of("", text) != Kind::Unknown
}

/// Returns whether an event is for the paste box, while the user has typed nothing into it.
fn is_for_empty_box(event: &Event) -> bool {
    let field = event.target_dyn_into::<HtmlTextAreaElement>();
    field.is_some_and(|it| it.id() == PASTE_BOX && it.value().trim().is_empty())
}

#[derive(PartialEq, Properties)]
pub(super) struct DropZoneProps {
    pub(super) dispatch: Callback<Action>,
}

/// Opens files that are dropped anywhere on the page, and text that is dropped or pasted outside a
/// field.
#[component]
pub(super) fn DropZone(props: &DropZoneProps) -> Html {
    let is_over = use_state_eq(|| false);
    let set_over = is_over.setter();
    use_effect_with(props.dispatch.clone(), move |dispatch| {
        let dispatch = dispatch.clone();
        let heard = move |event: &Event| {
            if event.default_prevented() {
                return;
            }
            let Some(transfer) = transfer_of(event) else { return };
            let is_ours = match &*event.type_() {
                "dragover" => {
                    transfer.types().includes(&"Files".into(), 0) || !is_for_a_field(event)
                }
                "dragleave" => false,
                _ => open_transfer(event, &transfer, &dispatch),
            };

            // While the pointer moves between two elements, it leaves one and enters the other.
            if event.dyn_ref::<DragEvent>().is_none_or(|it| it.related_target().is_none()) {
                set_over.set(is_ours && event.type_() == "dragover");
            }
            if is_ours {
                event.prevent_default();
                event.stop_propagation();
            }
        };

        // In the capture phase, because the editor would insert a dropped file into its text.
        let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
        let listeners = web_sys::window().map(|window| {
            ["dragover", "dragleave", "drop", "paste"]
                .map(|name| EventListener::new_with_options(&window, name, options, heard.clone()))
        });
        move || drop(listeners)
    });

    html! {
        if *is_over {
            <div class="saga-drop">
                { "Drop a saga or its assumptions. The file stays in your browser." }
            </div>
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg_attr(playground, ignore)]
    fn a_single_line_is_no_definition_unless_it_is_minified() {
        assert!(!is_definition("retries: 2\n"));
        assert!(!is_definition(r#"{"ErrorEquals": ["States.ALL"], "Next": "Undo"}"#));
        assert!(is_definition(r#"{"StartAt":"A","States":{}}"#));
        assert!(is_definition("version: 1\nsteps: {}"));
    }
}
