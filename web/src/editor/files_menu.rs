//! The parts of the toolbar and its Files menu that show a saved document.

use std::rc::Rc;

use web_sys::{File, HtmlInputElement};
use yew::prelude::*;

use super::{
    frame::{Command, banner},
    saved::{SavedDocument, Status},
    versions::Versions,
};
use crate::{
    platform::{dialog, files},
    widgets::controls::icon::{Icon, icon},
};

/// The id of the menu.
const ID: &str = "texts";

/// Renders the button that opens the menu.
pub(crate) fn button() -> Html {
    html! { <button type="button" popovertarget={ID}>{ "Files" }{ icon(Icon::Down) }</button> }
}

pub(crate) fn menu(content: Html) -> Html {
    html! { <div id={ID} class="popover" popover="auto">{ content }</div> }
}

/// Renders an entry that closes the menu.
pub(crate) fn item(name: &str, about: &str, onclick: Callback<MouseEvent>) -> Html {
    // Closing restores the focus, so it must happen before the action can move the focus to the
    // editor.
    let onclick = Callback::from(move |event| {
        dialog::close_popover(ID);
        onclick.emit(event);
    });
    html! {
        <li><button type="button" {onclick}><span>{ name }</span><small>{ about }</small></button></li>
    }
}

/// Renders the backups. `name` describes a backup's text, and `on_open` receives it.
pub(crate) fn versions(
    all: &Versions,
    name: fn(&str) -> String,
    on_open: &Callback<Rc<str>>,
) -> Html {
    let items = all.all().iter().map(|version| {
        let (text, date) = (Rc::<str>::from(&*version.text), js_sys::Date::new(&version.at.into()));
        let time =
            String::from(date.to_locale_string("default", &wasm_bindgen::JsValue::UNDEFINED));
        item(&name(&version.text), &time, on_open.reform(move |_| text.clone()))
    });

    html! {
        <>
            <h2>{ "Earlier versions" }</h2>
            if all.all().is_empty() {
                <p class="about">
                    { "When you replace or delete your work, a backup appears here. The ten most recent are saved." }
                </p>
            }
            <ul>{ for items }</ul>
        </>
    }
}

/// Returns the handler of a file input, which closes the menu and calls `open` with the chosen
/// files.
pub(crate) fn on_files(open: impl Fn(Vec<File>) + 'static) -> Callback<Event> {
    Callback::from(move |event: Event| {
        let Some(input) = event.target_dyn_into::<HtmlInputElement>() else { return };
        dialog::close_popover(ID);
        open(input.files().as_ref().map(files_of).unwrap_or_default());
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
    Command::Say(format!("{words} {name}.").into())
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

/// Renders the banner for unreadable saved data, if there is any.
pub(crate) fn unreadable(saved: &SavedDocument, send: &Callback<Command>) -> Html {
    let Status::Unreadable(data) = saved.status.clone() else { return html! {} };
    let saved = saved.clone();
    let on_download = send.reform(move |_| download("unreadable-data.txt", &data));
    let on_delete = send.reform(move |_| {
        saved.delete_unreadable();
        Command::Refresh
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
