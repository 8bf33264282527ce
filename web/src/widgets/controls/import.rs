//! Imports a run from a selected, dropped or pasted file or link.

use coordinator_worker::{
    input::{Destination, Imported},
    messages::request,
};
use wasm_bindgen::JsCast;
use web_sys::{ClipboardEvent, DataTransfer, DragEvent, Element, Event, EventTarget, File};
use yew::prelude::*;

use crate::{
    hooks::use_listener::use_listener,
    platform::{chunks, files, page, worker::WorkerHandle},
    routes,
    run::{
        opening,
        store::{Action, Dispatch, Edit, Problem, ViewChange},
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("import.css");

/// Opens a file, or explains why it cannot be opened.
pub(crate) fn open_file(file: File, dispatch: &Dispatch, worker: &WorkerHandle) {
    let name = file.name();
    let place = format!("In the file {name}");
    let (dispatch, worker) = (dispatch.clone(), worker.clone());

    let done = move |read: Result<String, String>| match read {
        Ok(text) => open_text(name.clone(), text, place.clone(), &dispatch, &worker),
        Err(why) => dispatch.dispatch(refusal(String::new(), &place, &why, None)),
    };
    files::read(file, Callback::from(done));
}

/// Opens a text, whose file is called `name` if it has one. `place` says where it comes from.
fn open_text(
    name: String,
    text: String,
    place: String,
    dispatch: &Dispatch,
    worker: &WorkerHandle,
) {
    let dispatch = dispatch.clone();
    let received = text.clone();

    worker.fetch(request::Read { name, text }, move |read| {
        let (why, destination) = match read {
            Ok(Imported::Run(link)) => return open_link(&link, &dispatch),
            Ok(Imported::Misplaced { why, destination }) => (why, Some(destination)),
            Err(why) => (why, None),
        };
        dispatch.dispatch(refusal(received.clone(), &place, &why, destination));
    });
}

/// Opens a link here, or on the page that it belongs to, such as the Lab.
fn open_link(link: &str, dispatch: &Dispatch) {
    let dispatch = dispatch.clone();
    let text = link.to_owned();
    chunks::with_code_for(link, move || {
        if let Some(url) = routes::other_page(&text) {
            return page::navigate(&url);
        }

        let action = opening::action(&text, false);
        let is_opened = matches!(action, Action::Edit(Edit::Open { .. }));
        dispatch.dispatch(action);
        if is_opened {
            dispatch.dispatch(ViewChange::AskTwin(opening::route(&text).twin()));
        }
    });
}

fn refusal(received: String, place: &str, why: &str, destination: Option<Destination>) -> Action {
    let why = format!("{place}: {why}");
    Action::View(ViewChange::CannotOpen(Problem { received, why, suggestion: None, destination }))
}

/// Returns whether an event targets a text field.
fn targets_text_field(event: &Event) -> bool {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let texts = "input, textarea, [contenteditable]";
    target.is_some_and(|target| target.closest(texts).ok().flatten().is_some())
}

/// Opens what was dropped or pasted.
fn open_transfer(transfer: &DataTransfer, how: &str, dispatch: &Dispatch, worker: &WorkerHandle) {
    if let Some(file) = transfer.files().and_then(|files| files.get(0)) {
        return open_file(file, dispatch, worker);
    }

    let text = transfer.get_data("text/plain").unwrap_or_default();
    let text = text.trim();
    if let Some(fragment) = routes::pasted_fragment(text) {
        open_link(&fragment, dispatch);
    } else if text.starts_with('{') || text.contains('\n') {
        open_text(String::new(), text.to_owned(), format!("In the {how} text"), dispatch, worker);
    } else {
        let words = format!("The {how} text is neither a link to a run nor a run in JSON format.");
        dispatch.dispatch(ViewChange::Complain(words.into()));
    }
}

/// The properties of the [`DropTarget`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct DropTargetProps {
    /// The action dispatcher.
    pub(crate) dispatch: Dispatch,
    /// Reads files.
    pub(crate) worker: WorkerHandle,
}

/// Opens files and links that are dropped on the page or pasted outside a text field.
#[component]
pub(crate) fn DropTarget(props: &DropTargetProps) -> Html {
    let is_over = use_state_eq(|| false);
    let window = || web_sys::window().map(EventTarget::from);

    let on_drag_over = {
        let is_over = is_over.setter();
        use_callback((), move |event: Event, ()| {
            let is_ours = !targets_text_field(&event);
            if is_ours {
                // Otherwise the browser would navigate to the dropped file.
                event.prevent_default();
            }
            is_over.set(is_ours);
        })
    };
    use_listener(window, "dragover", on_drag_over);

    let on_drag_leave = {
        let is_over = is_over.setter();
        use_callback((), move |event: Event, ()| {
            // `dragleave` also fires between elements of the page, but then it has a related
            // target.
            let entered = event.dyn_ref::<DragEvent>().and_then(|event| event.related_target());
            is_over.set(entered.is_some());
        })
    };
    use_listener(window, "dragleave", on_drag_leave);

    let on_drop = {
        let is_over = is_over.setter();
        use_callback(props.clone(), move |event: Event, props| {
            is_over.set(false);
            if targets_text_field(&event) {
                return;
            }

            event.prevent_default();
            if let Some(transfer) = event.dyn_ref::<DragEvent>().and_then(DragEvent::data_transfer)
            {
                open_transfer(&transfer, "dropped", &props.dispatch, &props.worker);
            }
        })
    };
    use_listener(window, "drop", on_drop);

    let on_paste = use_callback(props.clone(), |event: Event, props| {
        if targets_text_field(&event) {
            return;
        }
        if let Some(transfer) =
            event.dyn_ref::<ClipboardEvent>().and_then(ClipboardEvent::clipboard_data)
        {
            open_transfer(&transfer, "pasted", &props.dispatch, &props.worker);
        }
    });
    use_listener(window, "paste", on_paste);

    html! {
        if *is_over {
            <style>{ STYLE }</style>
            <div class="drop-target">{ "Drop a link or a JSON file to open the run" }</div>
        }
    }
}
