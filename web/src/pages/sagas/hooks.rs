//! Connects the view's state to the worker, the URL and the editor.

use coordinator_worker::messages::request;
use gloo_timers::callback::Timeout;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::{
    Store, code, dispatching,
    state::{Action, Pane},
};
use crate::{
    editor::{code_editor, python},
    hooks::{use_hash_change::use_hash_change, use_job::LongJob, use_listener::use_listener},
    platform::{focus, page, runner::Monitor},
    routes::{self, lab::Opened, saga::Content},
};

/// The idle time after typing before the source is checked.
const REST_MS: u32 = 250;
/// The idle time for code, which takes longer to check.
const CODE_REST_MS: u32 = 600;

/// Checks every revision of the input, abandoning the previous check. Returns the callback that
/// stops a search.
#[hook]
pub(super) fn use_check(state: &Store) -> Callback<MouseEvent> {
    let revision = state.check.revision;
    let job = use_memo(revision, |_| LongJob::default());
    let (now, started) = (state.clone(), (*job).clone());
    use_effect_with(revision, move |_| {
        let rest = if now.language().is_some() { CODE_REST_MS } else { REST_MS };
        let monitor = Monitor::new(Callback::noop(), Callback::noop());
        let (rest, own) = (if now.is_typing { rest } else { 0 }, monitor.clone());
        let timer = Timeout::new(rest, move || spawn_local(check(now, started, own)));
        move || {
            drop(timer);
            monitor.abort();
        }
    });

    let language = if state.check.needs_python() { state.language() } else { None };
    let set_python = dispatching(state, Action::Python);
    python::use_engine(language, state.owner(), &state.python, set_python, ".saga-findings");

    use_callback((*job).clone(), |_, job| {
        job.stop();
    })
}

/// Records the code of one revision if it has any, and then starts the search.
async fn check(state: Store, job: LongJob, monitor: Monitor) {
    let (revision, settings) = (state.check.revision, state.settings);
    let input = match state.language() {
        Some(language) => code::record(language, &state, &monitor).await,
        None => Ok(state.input()),
    };
    match input {
        _ if monitor.is_aborted() => {}
        Ok(input) => {
            let heard = dispatching(&state, move |it| Action::Heard(revision, Box::new(it)));
            job.start(request::Saga { input, settings }, move |reply| heard.emit(reply));
        }
        Err(problem) => state.dispatch(Action::Unrecorded(revision, problem)),
    }
}

/// Opens the URLs that the user enters, and makes a reload open the user's own file once that is
/// shown.
#[hook]
pub(super) fn use_address(state: &Store) {
    let dispatcher = state.dispatcher();
    let url = use_hash_change(move |fragment| {
        if let Opened::Saga(content) = routes::lab::parse(&fragment) {
            dispatcher.dispatch(Action::Open(content));
        }
    });

    use_effect_with((state.shared.is_some(), state.check.revision), move |(is_shared, _)| {
        match (!is_shared).then(|| routes::lab::parse(&page::fragment())) {
            Some(Opened::Saga(Content::Template(_))) => url.replace(&routes::saga::home()),
            Some(Opened::Saga(Content::Run(..))) => url.push(&routes::saga::home()),
            _ => {}
        }
    });
}

/// Gives the run a history entry, so that the browser's Back button returns to the findings.
#[hook]
pub(super) fn use_run_history(state: &Store) {
    let now = (state.front == Pane::Run, state.check.revision);
    let before = use_mut_ref(|| now);
    use_effect_with(now, move |&(is_run, revision)| {
        let (was_run, old_revision) = before.replace((is_run, revision));
        // A link that opens on its run has no findings to go back to. It starts a new revision.
        if is_run && !was_run && revision == old_revision && !page::is_in_view() {
            page::push_view();
        } else if was_run && !is_run && page::is_in_view() {
            page::go_back();
        }
    });

    let watched = (state.dispatcher(), now.0, state.played.is_some());
    let moved = use_callback(watched, |_: Event, (state, is_run, has_run)| {
        match (page::is_in_view(), is_run) {
            (true, false) if *has_run => state.dispatch(Action::Front(Pane::Run)),
            (false, true) => state.dispatch(Action::Front(Pane::Findings)),
            _ => {}
        }
    });
    use_listener(|| web_sys::window().map(Into::into), "popstate", moved);
}

/// Moves the focus to the visible pane after an action that has removed the focused control.
#[hook]
pub(super) fn use_refocus(state: &Store) {
    let selector = match state.front {
        Pane::Start => "#saga-paste",
        Pane::Run => ".saga-back",
        Pane::Source | Pane::Findings | Pane::Steps => ".saga-findings",
    };
    use_effect_with(state.refocus, move |count| {
        if *count > 0 {
            focus::give_first(selector);
        }
    });
}

/// Scrolls the editor to a line. This moves the caret, so edits never do it.
#[hook]
pub(super) fn use_revealed_line(state: &Store, line: Option<u32>) {
    let line = if state.is_typing { None } else { line };
    // A hidden editor cannot scroll, so this is repeated when it appears.
    use_effect_with((line, state.front), |(line, _)| {
        line.map(code_editor::reveal);
    });

    // Declared after the effect above, so that it runs once the editor is visible and can take the
    // focus.
    use_effect_with(state.jump, |(_, line)| {
        if *line > 0 {
            code_editor::show_line(*line);
        }
    });
}
