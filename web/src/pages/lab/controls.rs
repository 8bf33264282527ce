//! The toolbar and Files menu of the view for the Lab's language.

use std::rc::Rc;

use coordinator_lab::{TEMPLATES, format};
use coordinator_learn::course::Lesson;
use yew::prelude::*;

use super::{Store, state::Action};
use crate::{
    editor::{
        code_editor, dispatching,
        files_menu::{self, item},
        frame::{Command, banner},
        intake, languages, on,
        versions::{file_name, summary},
    },
    platform::files,
};

/// Renders the toolbar above the editor.
pub(super) fn text_bar(state: &Store, send: &Callback<Command>) -> Html {
    let document = &state.document;
    let (text, say) = (document.text().clone(), send.reform(Command::say));
    let lesson = state.stage.as_ref().and_then(|open| Lesson::of_stage(&open.name));
    let is_valid = state.parsed.program.is_some();
    let on_format = Callback::from(move |_: MouseEvent| match format(&text) {
        Ok(formatted) if formatted != *text => write_whole(&text, &formatted),
        Ok(_) => say.emit("The source is already formatted.".into()),
        Err(errors) if is_valid => {
            say.emit(errors.into_iter().map(|it| it.message).collect::<String>().into());
        }
        Err(_) => say.emit("Fix the errors before formatting the source.".into()),
    });

    html! {
        <div class="text-bar">
            { files_menu::button() }
            if !document.is_read_only() {
                { languages::selector(lesson.map_or(languages::Entry::Lab, languages::Entry::Stage)) }
            }
            <strong>{ summary(document.text()) }</strong>
            { files_menu::status((!document.is_read_only()).then_some(&document.saved)) }
            if !document.is_read_only() {
                <button type="button" onclick={on_format}>{ "Format" }</button>
            }
            { menu(state, send) }
        </div>
    }
}

fn menu(state: &Store, send: &Callback<Command>) -> Html {
    let (document, replace) = (&state.document, replace(state));
    let templates = TEMPLATES.iter().map(|template| {
        let dispatch = state.dispatcher();
        let onclick = replace.reform(move |_| {
            // A template starts a new program; it must not replace the stage's solution.
            dispatch.dispatch(Action::LeaveStage);
            template.source.into()
        });
        item(template.name, "", onclick)
    });

    let text = document.text().clone();
    let save = send.reform(move |_| files_menu::download(&file_name(&text), &text));

    let (open, say) = (replace.clone(), send.reform(Command::say));
    let on_file = files_menu::on_files(move |all| {
        for file in all {
            let (name, open, say) = (file.name(), open.clone(), say.clone());
            let done = move |read: Result<String, String>| match read {
                Ok(text) => {
                    if let Some(text) = intake::admit(&name, &text) {
                        open.emit(text.into());
                    }
                }
                Err(why) => say.emit(format!("Could not open {name}. {why}").into()),
            };
            files::read(file, Callback::from(done));
        }
    });

    files_menu::menu(
        send,
        html! {
            <>
                if !document.is_read_only() {
                    <files_menu::EarlierVersions location={document.saved.location.clone()} all={document.saved.versions.clone()}
                        name={|text: Rc<str>| summary(&text)} on_open={&replace} {send} />
                    if state.stage.is_some() {
                        <p class="about">
                            { "Opening an earlier version or a file replaces your solution to this stage. " }
                            { "To keep your solution, leave the stage first." }
                        </p>
                    }
                    <h2>{ "New from a template" }</h2>
                    <ul>{ for templates }</ul>
                }
                <h2>{ "Your computer" }</h2>
                <ul>{ item("Save as a file", "", save) }</ul>
                if !document.is_read_only() {
                    <label class="file">
                        <span>{ "Open a file" }</span>
                        <input type="file" accept=".lab,text/plain" onchange={on_file} />
                    </label>
                }
            </>
        },
    )
}

/// Returns a callback that backs up the source and replaces it, as a step that the editor can undo.
pub(super) fn replace(state: &Store) -> Callback<Rc<str>> {
    let dispatch = state.dispatcher();
    Callback::from(move |source: Rc<str>| {
        code_editor::select(&source, 0..0);
        dispatch.dispatch(Action::Replace(source, js_sys::Date::now()));
    })
}

fn write_whole(text: &str, with: &str) {
    code_editor::replace(text, 0..text.len(), with);
    code_editor::select(with, 0..0);
}

/// Renders the banner and actions for a program opened from a link.
pub(super) fn from_link(state: &Store) -> Html {
    let words = "You can run and check this program. If you edit a copy, your previous program is saved in the Files menu.";
    let adopt = dispatching(state, |_| Action::Adopt(js_sys::Date::now()));
    let actions = html! {
        <>
            <button type="button" class="primary" onclick={adopt}>{ "Edit a copy" }</button>
            <button type="button" onclick={on(state, Action::PutAway)}>{ "Back to my program" }</button>
        </>
    };
    banner(words, actions)
}
