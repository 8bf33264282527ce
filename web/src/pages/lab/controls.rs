//! The bar at the top, and the menu of texts: templates, versions, files.

use std::rc::Rc;

use coordinator_core::{
    lab::{TEMPLATES, format},
    scenario::FIRST,
};
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::{
    document::Document,
    editor,
    state::Action,
    storage::Autosaved,
    versions::{Version, file_name, summary},
};
use crate::{
    hooks::{use_address, use_keys::HELP_DIALOG},
    platform::{clipboard, dialog, files},
    routes::{LAB_PAGE, theme::Theme},
    widgets::controls::{
        brand::brand,
        icon::{Icon, IconButton, icon},
        screens::screens,
    },
};

/// The id of the menu of texts.
const TEXTS: &str = "texts";

/// The bar at the top.
pub(super) fn top_bar(
    state: &UseReducerHandle<Autosaved>,
    theme: Theme,
    on_theme: &Callback<()>,
) -> Html {
    let share = {
        let state = state.clone();
        Callback::from(move |_: MouseEvent| share(&state))
    };
    html! {
        <header class="top-bar">
            { brand() }
            { screens(("Lab", LAB_PAGE), FIRST.id) }
            <nav class="tools" aria-label="Tools">
                <button type="button" class="share" onclick={share} title="Copy a link to this text and its run">
                    { icon(Icon::Link) }<span>{ "Share" }</span>
                </button>
                <IconButton icon={Icon::Theme} name={format!("Colours: {}", theme.name())}
                    onclick={on_theme.reform(|_| ())} />
                <IconButton icon={Icon::Help} name="Help" hint="?" class="wide-only"
                    onclick={|_| dialog::open(HELP_DIALOG)} />
            </nav>
        </header>
    }
}

/// Puts a link to the text and its run on the clipboard, or says why there is none.
fn share(state: &UseReducerHandle<Autosaved>) {
    let dispatch = state.dispatcher();
    match state.address() {
        Err(why) => dispatch.dispatch(Action::Say(why.into())),
        Ok(address) => {
            let told = Callback::from(move |copied: bool| {
                dispatch.dispatch(Action::Say(if copied {
                    "A link to this text and its run is on the clipboard.".into()
                } else {
                    "The browser does not let the page copy: save the text as a file.".into()
                }));
            });
            clipboard::copy(&use_address::beside(&address), told);
        }
    }
}

/// The line above the text: which it is, and the ways to another one.
pub(super) fn text_bar(state: &UseReducerHandle<Autosaved>, is_kept: bool) -> Html {
    let document = &state.document;
    let kept = match (document.is_read_only(), is_kept) {
        (true, _) => "From a link",
        (false, true) => "Kept in this browser as you type",
        (false, false) => "Not kept: this browser does not let the page. Save it as a file.",
    };
    let arrange = {
        let (text, dispatch) = (document.text.clone(), state.dispatcher());
        Callback::from(move |_: MouseEvent| match format(&text) {
            Ok(formatted) if formatted != *text => write_whole(&text, &formatted),
            Ok(_) => dispatch.dispatch(Action::Say("The text is formatted already.".into())),
            Err(_) => {
                dispatch.dispatch(Action::Say("A text with errors cannot be formatted.".into()));
            }
        })
    };
    html! {
        <div class="text-bar">
            <button type="button" popovertarget={TEXTS}>{ "Texts" }{ icon(Icon::Down) }</button>
            <strong>{ summary(&document.text) }</strong>
            <span class={classes!("kept", (!is_kept).then_some("error"))}>{ kept }</span>
            if !document.is_read_only() {
                <button type="button" onclick={arrange}>{ "Format" }</button>
            }
            { texts(state) }
        </div>
    }
}

/// The menu of texts.
fn texts(state: &UseReducerHandle<Autosaved>) -> Html {
    let Document { text, versions, .. } = &state.document;
    let item = |name: String, about: String, source: Rc<str>| {
        let (text, dispatch) = (text.clone(), state.dispatcher());
        let onclick = Callback::from(move |_: MouseEvent| {
            dialog::close_popover(TEXTS);
            replace(&dispatch, &text, &source);
        });
        html! {
            <li><button type="button" {onclick}><span>{ name }</span><small>{ about }</small></button></li>
        }
    };
    let version = |it: &Version| item(summary(&it.text), when(it.at), it.text.as_str().into());
    let save = {
        let (text, dispatch) = (text.clone(), state.dispatcher());
        Callback::from(move |_: MouseEvent| {
            let name = file_name(&text);
            let saved = files::download(&name, "text/plain", &text);
            let words = if saved { "The text is saved as" } else { "The browser did not save" };
            dispatch.dispatch(Action::Say(format!("{words} {name}.").into()));
        })
    };
    let open = {
        let (text, dispatch) = (text.clone(), state.dispatcher());
        Callback::from(move |event: Event| {
            let input = event.target().and_then(|it| it.dyn_into::<HtmlInputElement>().ok());
            if let Some(input) = input {
                open(&input, &text, &dispatch);
            }
        })
    };
    html! {
        <div id={TEXTS} class="popover" popover="auto">
            if !state.document.is_read_only() {
                <h2>{ "Begin with" }</h2>
                <ul>{ for TEMPLATES.iter().map(|it| item(it.name.into(), String::new(), it.source.into())) }</ul>
                <h2>{ "Earlier versions" }</h2>
                if versions.all().is_empty() {
                    <p class="about">{ "What you replace or delete is kept here: the last ten." }</p>
                }
                <ul>{ for versions.all().iter().map(version) }</ul>
            }
            <h2>{ "Files" }</h2>
            <ul>
                <li><button type="button" popovertarget={TEXTS} popovertargetaction="hide" onclick={save}>{ "Save as a file" }</button></li>
            </ul>
            if !state.document.is_read_only() {
                <label class="file">
                    <span>{ "Open a file" }</span>
                    <input type="file" accept=".lab,text/plain" onchange={open} />
                </label>
            }
        </div>
    }
}

/// When something was, as the reader's own place and language have it.
fn when(at: f64) -> String {
    let date = js_sys::Date::new(&at.into());
    date.to_locale_string("default", &wasm_bindgen::JsValue::UNDEFINED).into()
}

/// Reads a file into the editor, or says why it cannot be read.
fn open(input: &HtmlInputElement, text: &Rc<str>, dispatch: &UseReducerDispatcher<Autosaved>) {
    let Some(file) = input.files().and_then(|files| files.get(0)) else { return };
    let (text, dispatch) = (text.clone(), dispatch.clone());
    dialog::close_popover(TEXTS);
    let done = move |read: Result<String, String>| match read {
        Ok(source) => replace(&dispatch, &text, &source),
        Err(why) => dispatch.dispatch(Action::Say(why.into())),
    };
    files::read(file, Callback::from(done));
    // The same file can be picked again.
    input.set_value("");
}

/// Puts another text into the editor. The one that was there stays as a version.
pub(super) fn replace(dispatch: &UseReducerDispatcher<Autosaved>, text: &Rc<str>, with: &str) {
    dispatch.dispatch(Action::Keep(text.clone(), js_sys::Date::now()));
    write_whole(text, with);
}

fn write_whole(text: &str, with: &str) {
    editor::write_over(text, 0..text.len(), with);
    editor::show(with, 0..0, 1);
}

/// What is said of a text that came by a link, and what can be done with it.
pub(super) fn from_link(state: &UseReducerHandle<Autosaved>) -> Html {
    let adopt = {
        let dispatch = state.dispatcher();
        Callback::from(move |_: MouseEvent| {
            dispatch.dispatch(Action::Adopt(js_sys::Date::now()));
        })
    };
    let back = {
        let dispatch = state.dispatcher();
        Callback::from(move |_: MouseEvent| dispatch.dispatch(Action::PutAway))
    };
    html! {
        <div class="told">
            <p>
                { "This text came by a link. Play, break and check it here; to change it, make it yours. \
                   Your own text stays as a version." }
            </p>
            <div class="actions">
                <button type="button" class="primary" onclick={adopt}>{ "Make it mine" }</button>
                <button type="button" onclick={back}>{ "Back to my text" }</button>
            </div>
        </div>
    }
}
