//! Opens the files and text that are picked, dropped or pasted.

use std::{cell::RefCell, rc::Rc};

use gloo_events::{EventListener, EventListenerOptions, EventListenerPhase};
use wasm_bindgen::JsCast as _;
use web_sys::{ClipboardEvent, DataTransfer, Element, File, HtmlTextAreaElement};
use yew::prelude::*;

use super::{start::PASTE_BOX, state::Action};
use crate::{
    hooks::use_pasted_link::follow,
    pages::lab::{files_menu::files_of, frame::Command, saved::Draft},
    platform::{files, page},
    routes,
};

/// Marks the name of an assumptions file. A browser may add a number before the extension.
const ASSUMPTIONS: &str = ".assumptions";

/// The files that were dropped on another view of the Lab, until the saga view opens them.
pub(in crate::pages::lab) type Dropped = Rc<RefCell<Vec<File>>>;

fn say(dispatch: &Callback<Action>, words: &str) {
    dispatch.emit(Command::Say(words.into()).into());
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
            Ok(text) if text.contains('\0') => {
                say(
                    &dispatch,
                    &format!(
                        "{name} is not a text file. Open a YAML, JSON, Python, JavaScript or TypeScript file."
                    ),
                );
            }
            Ok(text) => {
                read.borrow_mut().push(Draft::new(&name, &text));
                if read.borrow().len() == count {
                    dispatch.emit(opened(&read.take()));
                }
            }
            Err(why) => say(&dispatch, &format!("Could not open {name}. {why}")),
        };
        files::read(file, Callback::from(done));
    }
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
    let is_whole = is_definition(&text) || routes::is_link(text.trim());
    if text.trim().is_empty() || is_for_a_field(event) && !(is_whole && is_for_empty_box(event)) {
        return false;
    }
    match text.find('#').filter(|_| routes::is_link(text.trim())) {
        Some(start) => follow(text[start..].trim()),
        None if is_definition(&text) => dispatch.emit(Action::Replace(Draft::unnamed(&text))),
        None => {
            say(dispatch, "Ignored a single line of text. To insert it, paste it in the editor.");
        }
    }
    true
}

/// Returns whether text may be a whole definition: it has several lines, or is a definition in minified JSON.
fn is_definition(text: &str) -> bool {
    let text = text.trim();
    text.contains(['\n', '\r'])
        || (text.starts_with('{')
            && ["\"States\"", "\"steps\""].iter().any(|key| text.contains(key)))
}

fn is_yaml_or_json(name: &str) -> bool {
    let extension = name.rsplit('.').next().unwrap_or_default();
    ["yaml", "yml", "json"].iter().any(|it| extension.eq_ignore_ascii_case(it))
}

fn is_for_a_field(event: &Event) -> bool {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let fields = "input:not([type=range], [type=file]), textarea, [contenteditable]";
    target.is_some_and(|it| it.closest(fields).ok().flatten().is_some())
}

/// Returns whether an event is for the paste box, while the user has typed nothing into it.
fn is_for_empty_box(event: &Event) -> bool {
    let field = event.target_dyn_into::<HtmlTextAreaElement>();
    field.is_some_and(|it| it.id() == PASTE_BOX && it.value().trim().is_empty())
}

fn transfer_of(event: &Event) -> Option<DataTransfer> {
    match event.dyn_ref::<DragEvent>() {
        Some(event) => event.data_transfer(),
        None => event.dyn_ref::<ClipboardEvent>()?.clipboard_data(),
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct DropZoneProps {
    pub(super) dispatch: Callback<Action>,
    pub(super) dropped: Dropped,
}

/// Opens files that are dropped anywhere on the page, and text that is dropped or pasted outside a field.
#[component]
pub(super) fn DropZone(props: &DropZoneProps) -> Html {
    let is_over = use_state_eq(|| false);
    let set_over = is_over.setter();
    let dropped = props.dropped.clone();
    use_effect_with(props.dispatch.clone(), move |dispatch| {
        open_files(dropped.take(), dispatch);
        let dispatch = dispatch.clone();
        let heard = move |event: &Event| {
            let Some(transfer) = transfer_of(event).filter(|_| !event.default_prevented()) else {
                return;
            };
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

/// Switches to the saga view when a YAML or JSON file is dropped on the page, while `is_active` is set.
#[hook]
pub(in crate::pages::lab) fn use_dropped_saga(is_active: bool) -> Dropped {
    let dropped: Dropped = use_mut_ref(Vec::new);
    let kept = dropped.clone();
    use_effect_with(is_active, move |is_active| {
        let heard = move |event: &Event| {
            let Some(transfer) = transfer_of(event) else { return };
            // The names of the files are not known before the drop.
            if event.type_() == "dragover" && transfer.types().includes(&"Files".into(), 0) {
                return event.prevent_default();
            }
            let files = transfer.files().as_ref().map(files_of).unwrap_or_default();
            if files.iter().any(|file| is_yaml_or_json(&file.name())) {
                event.prevent_default();
                event.stop_propagation();
                kept.replace(files);
                page::navigate(&routes::saga::home());
            }
        };
        let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
        let listeners = web_sys::window().filter(|_| *is_active).map(|window| {
            ["dragover", "drop"]
                .map(|name| EventListener::new_with_options(&window, name, options, heard.clone()))
        });
        move || drop(listeners)
    });
    dropped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_single_line_is_no_definition_unless_it_is_minified() {
        assert!(!is_definition("retries: 2\n"));
        assert!(!is_definition(r#"{"ErrorEquals": ["States.ALL"], "Next": "Undo"}"#));
        assert!(is_definition(r#"{"StartAt":"A","States":{}}"#));
        assert!(is_definition("version: 1\nsteps: {}"));
    }

    #[test]
    fn only_yaml_and_json_files_switch_the_view() {
        assert_eq!(["a.saga.YML", "a.json", "a.lab"].map(is_yaml_or_json), [true, true, false]);
    }
}
