//! Receives the text that is pasted, dropped or opened in a view of the Lab. It cleans the text
//! that belongs there, and offers the right view for any other, which therefore replaces nothing.

mod sorting;

use std::{cell::RefCell, rc::Rc};

use coordinator_input::FenceError;
use coordinator_worker::{
    input::{Destination, Imported},
    messages::request,
};
use gloo_events::{EventListener, EventListenerOptions, EventListenerPhase};
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::spawn_local;
use web_sys::{ClipboardEvent, DataTransfer, Element, File};
use yew::prelude::*;

use super::{
    code_editor,
    document::DocumentCommand,
    frame::{Command, banner},
    saved::{BackupChange, Browser},
    transfer::{self, Report},
};
use crate::{
    hooks::{use_pasted_link::follow, use_worker::use_worker},
    platform::{files, handover, worker::WorkerHandle},
    routes,
    run::model::labels,
    widgets::elsewhere,
};
use sorting::{Extent, Misplaced, cleaned, ignored_lines, misplaced, repaired};

thread_local! {
    /// The mounted [`Intake`], for the controls that are outside it.
    static MOUNTED: RefCell<Option<Receiver>> = const { RefCell::new(None) };
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct IntakeProps {
    /// The view, or `None` if it has no editor.
    pub(crate) home: Option<Destination>,
    /// The editor's text, while it can be edited and has an error.
    #[prop_or_default]
    pub(crate) invalid: Option<Rc<str>>,
    /// Opens a file name, which may be empty, and a clean text. Only the first render's callback is
    /// used.
    pub(crate) on_open: Callback<(String, String)>,
    /// Announces that a paste is about to replace the editor's whole text.
    #[prop_or_default]
    pub(crate) on_paste_over: Callback<()>,
    pub(crate) send: Callback<Command>,
}

/// Listens for pasted and dropped text, opens what another page has handed over, and renders the
/// notices about both.
#[component]
pub(crate) fn Intake(props: &IntakeProps) -> Html {
    let (found, worker) = (use_state(|| None), use_worker());
    let ignored = use_state_eq(|| None);
    let report = use_state(|| None);
    let receiver = Receiver {
        home: props.home,
        on_open: props.on_open.clone(),
        on_paste_over: props.on_paste_over.clone(),
        send: props.send.clone(),
        set_found: found.setter(),
        set_ignored: ignored.setter(),
        set_report: report.setter(),
    };
    let mounted = receiver.clone();
    use_effect_with((), move |()| mounted.mount());
    let repair = use_memo((props.home, props.invalid.clone()), |(home, text)| {
        let text = text.clone()?;
        let clean = repaired(*home, &text);
        let set_ignored = ignored.setter();
        (clean != *text).then(|| {
            Callback::from(move |_: MouseEvent| {
                set_ignored.set(ignored_lines("", &text, &clean));
                code_editor::replace(&text, 0..text.len(), &clean);
            })
        })
    });

    let (set_found, set_ignored) = (found.setter(), ignored.setter());
    html! {
        <>
            { (*report).as_ref().map(|report| receiver.notice(report)) }
            if let Some(words) = (*ignored).clone() {
                <div class="told lab-intake" role="alert">
                    <p>{ words }</p>
                    <button type="button" onclick={move |_| set_ignored.set(None)}>{ "Close" }</button>
                </div>
            }
            if let Some(found) = &*found {
                <div class="told lab-intake" role="alert">
                    <p>{ sentence(found) }</p>
                    { button(found, &worker, &receiver) }
                    if props.home.is_some() {
                        <button type="button" onclick={receiver.keeping(found.clone())}>{ "Use it here anyway" }</button>
                    }
                    <button type="button" onclick={move |_| set_found.set(None)}>{ "Close" }</button>
                </div>
            } else if let Some(error) = props.invalid.as_deref().and_then(FenceError::of) {
                { banner(&labels::sentence(&error.to_string()), Html::default()) }
            } else if let Some(onclick) = (*repair).clone() {
                { banner(
                    "The text has a Markdown fence or invisible characters, which may be the cause of the error.",
                    html! { <button type="button" {onclick}>{ "Remove them" }</button> },
                ) }
            }
        </>
    }
}

fn sentence(found: &Misplaced) -> String {
    let subject = if found.name.is_empty() { "This" } else { &found.name };
    let effect = match found.destination {
        Destination::Play | Destination::Learn | Destination::Lab => "",
        _ => {
            " If you open it, your work in that editor is kept under Files, in “Earlier versions”."
        }
    };
    format!("{subject} is {}.{effect}", found.kind)
}

fn button(found: &Misplaced, worker: &WorkerHandle, receiver: &Receiver) -> Html {
    let Misplaced { destination, name, text, .. } = found.clone();
    if destination == Destination::Learn {
        let receiver = receiver.clone();
        let onclick = move |_| receiver.clone().import(name.clone(), text.clone());
        return html! { <button type="button" class="primary" {onclick}>{ "Import it" }</button> };
    }

    let send = &receiver.send;
    if destination != Destination::Play {
        let on_failure = send.reform(|why: &str| Command::say(why.into()));
        return elsewhere::button(destination, &name, &text, on_failure);
    }
    let (worker, send) = (worker.clone(), send.clone());
    let onclick = move |_| open_run(&name, &text, &worker, &send);
    html! { <button type="button" class="primary" {onclick}>{ "Open it" }</button> }
}

/// Opens a link or a scenario file on the page that plays it.
pub(crate) fn open_run(name: &str, text: &str, worker: &WorkerHandle, send: &Callback<Command>) {
    let subject = if name.is_empty() { "The run" } else { name }.to_owned();
    let send = send.clone();
    worker.fetch(request::Read { name: name.into(), text: text.into() }, move |read| match read {
        Ok(Imported::Run(link)) => follow(&routes::fragment_of(&link)),
        Ok(Imported::Misplaced { why, .. }) | Err(why) => {
            let words = labels::sentence(&format!("{subject} cannot be opened: {why}"));
            send.emit(Command::say(words.into()));
        }
    });
}

/// Returns a whole text in its clean form. If it belongs in another view, shows the notice and
/// returns `None`.
pub(crate) fn admit(name: &str, text: &str) -> Option<String> {
    MOUNTED.with_borrow(Clone::clone)?.admit_whole(name, text)
}

/// Reads a file, and opens it if it belongs in the view.
pub(crate) fn open_file(file: File) {
    let Some(receiver) = MOUNTED.with_borrow(Clone::clone) else { return };
    let name = file.name();
    let done = move |read: Result<String, String>| match read {
        Ok(text) => receiver.open(&name, &text),
        Err(why) => receiver.say(&format!("Could not open {name}. {why}")),
    };
    files::read(file, Callback::from(done));
}

/// Reads an export of all work, and merges it into the saved work.
pub(crate) fn import_file(file: File) {
    let Some(receiver) = MOUNTED.with_borrow(Clone::clone) else { return };
    let name = file.name();
    let done = move |read: Result<String, String>| match read {
        Ok(text) => receiver.clone().import(name.clone(), text),
        Err(why) => receiver.report(Report::badly(format!("Nothing was imported. {why}"))),
    };
    files::read_exactly(file, transfer::MAX_MEGABYTES, Callback::from(done));
}

/// The view that receives input.
#[derive(Clone)]
struct Receiver {
    home: Option<Destination>,
    on_open: Callback<(String, String)>,
    on_paste_over: Callback<()>,
    send: Callback<Command>,
    set_found: UseStateSetter<Option<Misplaced>>,
    /// Sets the notice about the lines that cleaning has removed from the last text.
    set_ignored: UseStateSetter<Option<String>>,
    /// Sets the notice about the last import.
    set_report: UseStateSetter<Option<Report>>,
}

impl Receiver {
    /// Starts to receive input, and returns the function that stops it.
    fn mount(self) -> impl FnOnce() {
        MOUNTED.set(Some(self.clone()));
        let url = self.home.map_or_default(elsewhere::url);
        if let Some((name, text)) = handover::take(&url) {
            self.open(&name, &text);
        }

        // In the capture phase, because the editor inserts the text before the event bubbles.
        let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
        let listeners = web_sys::window().map(|window| {
            ["dragover", "drop", "paste"].map(|name| {
                let receiver = self.clone();
                EventListener::new_with_options(&window, name, options, move |event| {
                    if !event.default_prevented() && receiver.takes(event) {
                        event.prevent_default();
                    }
                })
            })
        });
        move || {
            drop(listeners);
            // The next view may already be mounted.
            MOUNTED.with_borrow_mut(|mounted| {
                mounted.take_if(|mounted| mounted.set_found == self.set_found);
            });
        }
    }

    fn say(&self, words: &str) {
        self.send.emit(Command::say(words.into()));
    }

    /// Imports the text of an export. `name` is that of its file, and may be empty.
    fn import(self, name: String, text: String) {
        self.set_found.set(None);
        spawn_local(async move {
            let backup = transfer::parse(&text).await;
            let from = if name.is_empty() { "the pasted text" } else { &name };
            self.report(transfer::import(&Browser, from, backup));
        });
    }

    /// Shows the result of an import or of its undo, and the document as it is now.
    fn report(&self, report: Report) {
        self.set_report.set(Some(report.announced()));
        self.send.emit(Command::Document(DocumentCommand::Refresh));
    }

    fn notice(&self, report: &Report) -> Html {
        let (receiver, set_report) = (self.clone(), self.set_report.clone());
        html! {
            <div class="told lab-intake" role="alert">
                <p>{ &report.words }</p>
                if report.can_undo {
                    <button type="button" onclick={move |_| receiver.report(transfer::undo(&Browser))}>{ "Undo" }</button>
                }
                <button type="button" onclick={move |_| set_report.set(None)}>{ "Close" }</button>
            </div>
        }
    }

    fn admit(&self, name: &str, text: &str, extent: Extent) -> Option<String> {
        let found = misplaced(self.home, name, text, extent);
        let clean = found.is_none().then(|| cleaned(self.home, name, text));
        self.set_found.set(found);
        clean
    }

    /// Like [`Self::admit`], for a text whose clean form replaces the document.
    fn admit_whole(&self, name: &str, text: &str) -> Option<String> {
        let clean = self.admit(name, text, Extent::Whole)?;
        if clean.trim().is_empty() {
            let subject = if name.is_empty() { "The text" } else { name };
            self.say(&format!("{subject} is empty, so nothing was opened."));
            return None;
        }
        self.set_ignored.set(ignored_lines(name, text, &clean));
        Some(clean)
    }

    fn open(&self, name: &str, text: &str) {
        if let Some(clean) = self.admit_whole(name, text) {
            self.on_open.emit((name.into(), clean));
        }
    }

    /// Returns the callback that accepts a text in this view after all, since its kind is only a
    /// guess.
    fn keeping(self, found: Misplaced) -> Callback<MouseEvent> {
        Callback::from(move |_| {
            self.set_found.set(None);
            let clean = cleaned(self.home, &found.name, &found.text);
            self.set_ignored.set(ignored_lines(&found.name, &found.text, &clean));
            match found.extent {
                Extent::Whole => self.on_open.emit((found.name.clone(), clean)),
                Extent::Fragment => code_editor::replace_selection(&clean),
            }
        })
    }

    /// Handles a paste, a drag or a drop. Returns whether the browser and the editor must ignore
    /// it.
    fn takes(&self, event: &Event) -> bool {
        let Some(transfer) = transfer_of(event) else { return false };
        // The editor also contains its search field.
        let is_for_editor = is_inside(event, ".cm-content");
        let has_files = transfer.types().includes(&"Files".into(), 0);
        // Check my saga has a drop zone of its own, which takes several files and calls `admit`.
        if self.home == Some(Destination::Saga) && (has_files || !is_for_editor) {
            return false;
        }
        if event.type_() == "dragover" {
            return has_files || !is_for_a_field(event);
        }

        let file = transfer.files().and_then(|files| files.get(0));
        let text = transfer.get_data("text/plain").unwrap_or_default();
        let is_drop = event.type_() == "drop";
        // A word processor adds a picture of the text that it copies.
        if let Some(file) = file
            && (is_drop || text.is_empty())
        {
            open_file(file);
            return true;
        }
        if is_for_editor {
            self.takes_for_editor(&text, is_drop)
        } else if is_for_a_field(event) || !is_drop && routes::pasted_fragment(&text).is_some() {
            false
        } else {
            self.admit("", &text, Extent::Whole).is_none() || is_drop
        }
    }

    fn takes_for_editor(&self, text: &str, is_drop: bool) -> bool {
        // `use_pasted_link` opens these at once.
        let is_lab_link =
            routes::pasted_fragment(text).is_some_and(|it| routes::lab::url_of(&it).is_some());
        if is_lab_link && !is_drop && self.home != Some(Destination::Saga) {
            return false;
        }

        let is_whole = !is_drop && code_editor::is_all_selected();
        // A saga's name, answers and bounds must not pass to the one that is pasted over it.
        if is_whole && self.home == Some(Destination::Saga) {
            self.open("", text);
            return true;
        }

        let extent = if is_whole { Extent::Whole } else { Extent::Fragment };
        let Some(clean) = self.admit("", text, extent) else { return true };
        if is_whole {
            self.send.emit(Command::Document(DocumentCommand::Backups(BackupChange::Keep)));
            self.on_paste_over.emit(());
        }
        // A single line may be pasted into a string, where every character counts.
        let is_cleaned = !is_drop && clean != text && (is_whole || text.contains('\n'));
        if is_cleaned || is_whole {
            self.set_ignored.set(ignored_lines("", text, &clean));
        }
        if is_cleaned {
            code_editor::replace_selection(&clean);
        }
        is_cleaned
    }
}

pub(crate) fn transfer_of(event: &Event) -> Option<DataTransfer> {
    match event.dyn_ref::<DragEvent>() {
        Some(event) => event.data_transfer(),
        None => event.dyn_ref::<ClipboardEvent>()?.clipboard_data(),
    }
}

pub(crate) fn is_for_a_field(event: &Event) -> bool {
    is_inside(event, "input:not([type=range], [type=file]), textarea, [contenteditable]")
}

fn is_inside(event: &Event, selector: &str) -> bool {
    let target = event.target_dyn_into::<Element>();
    target.is_some_and(|target| target.closest(selector).ok().flatten().is_some())
}
