//! The parts of the toolbar and its Files menu that show a saved document.

use std::rc::Rc;

use web_sys::{File, HtmlInputElement};
use yew::prelude::*;

use super::{
    document::DocumentCommand,
    frame::{Command, banner},
    intake,
    saved::{BackupChange, Browser, Location, SavedDocument, Status, backup},
    versions::{Version, Versions, excerpts},
};
use crate::{
    platform::{dialog, files, keys, page, progress},
    run::model::labels,
    widgets::controls::icon::{Icon, icon},
};

/// The id of the menu.
const ID: &str = "texts";
/// The name of the file that holds all of the user's work.
pub(crate) const BACKUP_FILE: &str = "coordinator-backup.json";
const EXPORT: &str = "Export all my work";

/// Renders the button that opens the menu.
pub(crate) fn button() -> Html {
    html! { <button type="button" popovertarget={ID}>{ "Files" }{ icon(Icon::Down) }</button> }
}

/// Renders the menu, which ends with the export and the import.
pub(crate) fn menu(send: &Callback<Command>, content: Html) -> Html {
    html! {
        <div id={ID} class="popover" popover="auto">
            { content }
            <h2>{ "Backup" }</h2>
            <ul>{ item(EXPORT, "Your progress and every document, with its source", on_export(send)) }</ul>
            <label class="file">
                <span>{ "Import my work" }</span>
                <input type="file" accept=".json,application/json"
                    onchange={on_files(|all| all.into_iter().for_each(intake::import_file))} />
            </label>
        </div>
    }
}

/// Returns the file that holds all of the user's work, including what this tab has failed to save.
pub(crate) fn export() -> String {
    let mut values = backup::with_unsaved(&Browser);
    if let Ok(record) = progress::load() {
        values.insert(keys::PROGRESS.name().into(), record.text());
    }
    backup::export(values)
}

fn on_export(send: &Callback<Command>) -> Callback<MouseEvent> {
    send.reform(|_| download(BACKUP_FILE, &export()))
}

/// Renders an entry that closes the menu.
pub(crate) fn item(name: &str, about: &str, onclick: Callback<MouseEvent>) -> Html {
    html! { <li>{ item_button(name, &html! { <small>{ about }</small> }, onclick) }</li> }
}

fn item_button(name: &str, about: &Html, onclick: Callback<MouseEvent>) -> Html {
    // Closing restores the focus, so it must happen before the action can move the focus to the
    // editor.
    let onclick = Callback::from(move |event| {
        dialog::close_popover(ID);
        onclick.emit(event);
    });
    html! {
        <button type="button" {onclick}><span>{ name }</span>{ about.clone() }</button>
    }
}

#[derive(PartialEq, Properties)]
pub(crate) struct EarlierVersionsProps {
    pub(crate) location: Location,
    pub(crate) all: Rc<Versions>,
    /// Describes a version's text. It is called only when the versions change.
    pub(crate) name: Callback<Rc<str>, String>,
    /// Receives the text of the version to open.
    pub(crate) on_open: Callback<Rc<str>>,
    pub(crate) send: Callback<Command>,
}

/// Renders the backups.
#[component]
pub(crate) fn EarlierVersions(props: &EarlierVersionsProps) -> Html {
    let EarlierVersionsProps { location, all, name, on_open, send } = props;
    // Reading every version after every keystroke would slow down typing.
    let entries = use_memo(all.clone(), |all| {
        let contents: Vec<String> = all.all().iter().map(|it| location.content(&it.text)).collect();
        let entry = |(version, excerpt): (&Version, String)| {
            let text = Rc::<str>::from(&*version.text);
            let about = html! {
                <><small>{ about(version) }</small><small class="excerpt">{ excerpt }</small></>
            };
            (text.clone(), name.emit(text), about)
        };
        all.all().iter().zip(excerpts(&contents)).map(entry).collect::<Vec<_>>()
    });

    let items = entries.iter().cloned().map(|(text, name, about)| {
        let (deleted, send) = (text.clone(), send.clone());
        let question = format!("Delete “{name}”? You cannot undo this.");
        let on_delete = move |_| {
            if page::confirm(&question) {
                dialog::close_popover(ID);
                send.emit(Command::Document(DocumentCommand::Backups(BackupChange::Delete(deleted.clone()))));
            }
        };
        html! {
            <li class="version">
                { item_button(&name, &about, on_open.reform(move |_| text.clone())) }
                <button type="button" title={format!("Delete {name}")} onclick={on_delete}>{ "Delete" }</button>
            </li>
        }
    });

    html! {
        <>
            <h2>{ "Earlier versions" }</h2>
            if all.all().is_empty() {
                <p class="about">
                    { "When you replace your work, it stays here until you delete it." }
                </p>
            }
            <ul>{ for items }</ul>
        </>
    }
}

/// Returns the time, the size and the kind of a version, and what has replaced it.
fn about(version: &Version) -> String {
    let date = js_sys::Date::new(&version.at.into());
    let time = String::from(date.to_locale_string("default", &wasm_bindgen::JsValue::UNDEFINED));
    let kind = match (version.passes.is_empty(), version.automatic) {
        (false, _) => " · last passing solution",
        (true, true) => " · automatic snapshot",
        (true, false) => "",
    };
    let cause = version.cause.map_or_default(|cause| format!(" · {}", cause.describe()));
    format!("{time} · {}{kind}{cause}", labels::count(version.text.len(), "byte", "bytes"))
}

/// Returns the handler of a file input, which closes the menu and calls `open` with the chosen
/// files.
pub(crate) fn on_files(open: impl Fn(Vec<File>) + 'static) -> Callback<Event> {
    Callback::from(move |event: Event| {
        let Some(input) = event.target_dyn_into::<HtmlInputElement>() else { return };
        dialog::close_popover(ID);
        open(input.files().as_ref().map_or_default(files_of));
        // Clear the input, so that the same file can be selected again.
        input.set_value("");
    })
}

pub(crate) fn files_of(list: &web_sys::FileList) -> Vec<File> {
    (0..list.length()).filter_map(|index| list.get(index)).collect()
}

/// Downloads text, and returns the command that reports the result.
pub(crate) fn download(name: &str, text: &str) -> Command {
    // With a text type, a browser may append `.txt` to the name.
    let is_saved = files::download(name, "application/octet-stream", text);
    let words = if is_saved { "Saved" } else { "The browser could not save" };
    Command::say(format!("{words} {name}.").into())
}

/// Explains why a document is not saved. Returns `None` if it is.
pub(crate) const fn failure(saved: &SavedDocument) -> Option<&'static str> {
    match saved.status {
        Status::Saved => None,
        Status::Refused => Some("Autosave failed. Use Files to save a copy."),
        Status::TooLarge => Some("Not saved: the limit is 64 KiB."),
        Status::Unreadable(_) => Some("Not saved"),
    }
}

/// Renders the status of the document in the editor, which is `None` if the editor is read-only.
pub(crate) fn status(saved: Option<&SavedDocument>) -> Html {
    let failure = saved.and_then(failure);
    let words = saved.map_or("Read-only", |_| failure.unwrap_or("Saved locally"));
    html! { <span class={classes!("kept", failure.map(|_| "error"))}>{ words }</span> }
}

/// Renders the banner for a refused replacement or for unreadable saved data, if there is either.
pub(crate) fn trouble(saved: &SavedDocument, send: &Callback<Command>) -> Html {
    if saved.has_refused {
        return banner(
            "Browser storage has no room to keep your current text, so it was not replaced. \
             Export your work, then delete earlier versions under Files.",
            html! { <button type="button" onclick={on_export(send)}>{ EXPORT }</button> },
        );
    }
    let Status::Unreadable(data) = saved.status.clone() else { return html! {} };
    let saved = saved.clone();
    let on_download = send.reform(move |_| download("unreadable-data.txt", &data));
    let on_delete = send.reform(move |_| {
        saved.delete_unreadable();
        Command::Document(DocumentCommand::Refresh)
    });

    let actions = html! {
        <>
            <button type="button" onclick={on_download}>{ "Download the data" }</button>
            <button type="button" onclick={on_delete}>{ "Delete the data" }</button>
        </>
    };
    banner(
        "Some of your saved work cannot be read. To avoid overwriting it, your changes are not saved.",
        actions,
    )
}
