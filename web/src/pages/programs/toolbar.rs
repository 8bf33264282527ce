//! The toolbar above the editor, its Files menu and its banners.

use std::rc::Rc;

use coordinator_input::Kind;
use coordinator_learn::solution::{Language, MAX_SOURCE, Slot};
use yew::prelude::*;

use super::{
    Store, dispatching,
    jobs::Jobs,
    material::Material,
    on,
    state::{Action, Work},
};
use crate::{
    editor::{
        files_menu::{self, item},
        frame::{self, Command},
        intake, languages,
        saved::SavedDocument,
    },
    platform::{files, worker::WorkerHandle},
    routes::{self, lab::CheckSetup, program::Shared},
    run::model::labels,
    widgets::controls::footer::manual_link,
};

/// Renders the toolbar of a program that belongs to no task. `menu` is the Files menu.
pub(super) fn text_bar(state: &Store, jobs: &Jobs, menu: Html) -> Html {
    let editable = state.document.editable();
    html! {
        <div class="text-bar">
            { files_menu::button() }
            { state.slot().map(|slot| languages::selector(languages::Entry::Program(slot))) }
            <strong>{ if state.slot().is_some() { file_name(state) } else { state.title() } }</strong>
            { files_menu::status(editable) }
            if state.slot().is_some() {
                { run_button(state, jobs, "Run", classes!("run-button", state.progress(Work::Run).is_none().then_some("primary"))) }
            }
            { menu }
        </div>
    }
}

/// Renders the button that starts a run without faults, or stops the one that is being computed.
pub(super) fn run_button(state: &Store, jobs: &Jobs, label: &'static str, class: Classes) -> Html {
    let is_running = state.progress(Work::Run).is_some();
    let onclick = {
        let (state, jobs) = (state.clone(), jobs.clone());
        Callback::from(
            move |_: MouseEvent| if is_running { jobs.stop() } else { jobs.run(&state, None) },
        )
    };
    let is_enabled = state.can_run() && state.progress(Work::Check).is_none();
    html! {
        <button type="button" {class} disabled={!is_enabled} {onclick}>{ if is_running { "Stop" } else { label } }</button>
    }
}

fn file_name(state: &Store) -> String {
    match (state.slot(), state.recorded_source()) {
        (Some(slot), _) => slot.language.file_name().into(),
        (None, Some(source)) => source.name.clone(),
        (None, None) => state.language().map_or("", Language::file_name).into(),
    }
}

/// Renders the Files menu, which begins with the entries of the task.
pub(super) fn menu(
    state: &Store,
    of_task: Html,
    worker: &WorkerHandle,
    send: &Callback<Command>,
) -> Html {
    let save = state.source().map(|source| {
        let name = file_name(state);
        let label = format!("Save as {name}");
        item(&label, "", send.reform(move |_| files_menu::download(&name, &source)))
    });
    let open = if state.slot().is_some() {
        "Open a program or a recorded run"
    } else {
        "Open a recorded run"
    };

    files_menu::menu(
        send,
        html! {
            <>
                { of_task }
                { state.own().map(|document| versions(state, document, send)) }
                <h2>{ "Your computer" }</h2>
                if let Some(save) = save {
                    <ul>{ save }</ul>
                }
                <label class="file">
                    <span>{ open }</span>
                    <input type="file" accept=".py,.mjs,.js,.json" onchange={on_file(state, worker)} />
                </label>
                <p class="about">
                    { "The same file runs in a terminal, in a folder created by " }
                    <code>{ "coordinator program new" }</code>{ ". See " }{ manual_link("programs", "Checking a program") }{ "." }
                </p>
            </>
        },
    )
}

/// Renders the entries that replace the source.
fn versions(state: &Store, document: &SavedDocument, send: &Callback<Command>) -> Html {
    let name = |text: Rc<str>| {
        format!("Version with {}", labels::count(text.lines().count(), "line", "lines"))
    };
    html! {
        <>
            <files_menu::EarlierVersions location={document.location.clone()} all={document.versions.clone()} {name}
                on_open={dispatching(state, Action::Replace)} {send} />
            if let Some(Ok(Material::Example(_))) = &state.material {
                <h2>{ "New from a template" }</h2>
                <ul>{ item("Two-phase commit", "", on(state, Action::Replace(document.starter.clone()))) }</ul>
            }
        </>
    }
}

fn on_file(state: &Store, worker: &WorkerHandle) -> Callback<Event> {
    let (slot, dispatch, worker) =
        (state.slot(), dispatching(state, |action| action), worker.clone());
    files_menu::on_files(move |mut all| {
        let Some(file) = all.pop() else { return };
        let (name, dispatch, worker) = (file.name(), dispatch.clone(), worker.clone());
        let done = move |read: Result<String, String>| match read {
            Ok(text) if is_run(&name, &text) => {
                intake::open_run(&name, &text, &worker, &dispatch.reform(Action::Frame));
            }
            Ok(text) => {
                if let Some(text) = intake::admit(&name, &text) {
                    dispatch.emit(opened(slot, &name, &text));
                }
            }
            Err(why) => {
                dispatch.emit(Command::say(format!("Could not open {name}. {why}").into()).into());
            }
        };
        files::read(file, Callback::from(done));
    })
}

/// Returns whether a file is a scenario, or JSON whose error the reader of scenarios should
/// explain.
fn is_run(name: &str, text: &str) -> bool {
    let kind = Kind::of(name, text);
    kind == Kind::Scenario || kind == Kind::Unknown && text.trim_start().starts_with('{')
}

/// Returns the action that replaces the open program with a text, or says why it cannot.
pub(super) fn opened(slot: Option<Slot>, name: &str, text: &str) -> Action {
    let name = if name.is_empty() { "The text" } else { name };
    let why = if slot.is_none() {
        format!(
            "{name} is not a recorded run. To open a program, choose “Back to my program” first."
        )
    } else if text.len() > MAX_SOURCE {
        format!("{name} is larger than 64 KiB, the limit for a program.")
    } else {
        return Action::Replace(text.into());
    };
    Command::say(why.into()).into()
}

/// Renders the banner of a link, the model answer or unreadable saved data.
pub(super) fn banner(
    state: &Store,
    on_copy: &Callback<(Language, Shared, CheckSetup)>,
    send: &Callback<Command>,
) -> Html {
    match state.own() {
        None => from_link(state, on_copy),
        Some(_) if state.shows_answer => frame::banner(
            "This is the model answer. You can run and check it. Your own code is unchanged.",
            html! {
                <button type="button" onclick={on(state, Action::ShowAnswer(false))}>{ "Back to my solution" }</button>
            },
        ),
        Some(document) => files_menu::trouble(document, send),
    }
}

fn from_link(state: &Store, on_copy: &Callback<(Language, Shared, CheckSetup)>) -> Html {
    let about = if state.played.is_some() {
        "This is a recorded run. It plays without running any code."
    } else {
        "This program comes from a link, and has not been run."
    };
    let Some((language, source)) = state.language().zip(state.source()) else {
        return frame::banner(
            about,
            html! { <a href={routes::lab::home()}>{ "Back to my program" }</a> },
        );
    };

    let words = format!(
        "{about} To run its code in a sandbox, edit a copy. The copy replaces your {} program, \
         which is backed up in the Files menu.",
        language.name()
    );
    let (played, setup) = (state.played.clone(), state.setup());
    let onclick = on_copy.reform(move |_: MouseEvent| {
        let recording = played.as_ref().map(|it| Shared::Recording(it.state.link().into()));
        (
            language,
            recording.unwrap_or_else(|| Shared::Source(language, source.clone())),
            setup.clone(),
        )
    });
    let actions = html! {
        <>
            <button type="button" class="primary" {onclick}>{ "Edit a copy" }</button>
            <a href={routes::program::url(Slot { task: None, language })}>{ "Back to my program" }</a>
        </>
    };
    frame::banner(&words, actions)
}
