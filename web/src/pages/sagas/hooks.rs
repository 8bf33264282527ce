//! Connects the view's state to the worker, the URL and the editor.

use coordinator_worker::messages::request;
use yew::prelude::*;

use super::{
    Store, code, dispatching,
    state::{Action, Pane},
};
use crate::{
    editor::{code_editor, python},
    hooks::{
        use_hash_change::use_hash_change,
        use_job::{LongJob, REST_MS, use_latest_job},
        use_listener::use_listener,
    },
    platform::{focus, page, runner::Monitor},
    routes::{self, lab::Opened, saga::Content},
};

/// The idle time for code, which takes longer to check.
const CODE_REST_MS: u32 = 600;

/// Checks every revision of the input, abandoning the previous check. Returns the callback that
/// stops a search.
#[hook]
pub(super) fn use_check(state: &Store) -> Callback<MouseEvent> {
    let rest = if state.language().is_some() { CODE_REST_MS } else { REST_MS };
    let now = state.clone();
    let rest = if state.is_typing { rest } else { 0 };
    let job = use_latest_job(state.document.revision(), rest, move |job| check(now, job));

    let language = if state.check.needs_python() { state.language() } else { None };
    let set_python = dispatching(state, Action::Python);
    python::use_engine(language, state.owner(), &state.python, set_python, ".saga-findings");

    use_callback(job, |_, job| {
        job.stop();
    })
}

/// Records the code of one revision if it has any, and then starts the search.
fn check(state: Store, job: &LongJob) {
    let (revision, settings) = (state.document.revision(), state.settings);
    let (dispatcher, searching) = (state.dispatcher(), job.clone());
    let search = move |input| match input {
        Ok(input) => searching.start(request::Saga { input, settings }, move |reply| {
            dispatcher.dispatch(Action::Heard(revision, Box::new(reply)));
        }),
        Err(problem) => dispatcher.dispatch(Action::Unrecorded(revision, problem)),
    };

    let Some(language) = state.language() else { return search(Ok(state.input())) };
    let monitor = Monitor::new(Callback::noop(), Callback::noop());
    let watched = monitor.clone();
    job.start_in_sandbox(
        monitor,
        async move { code::record(language, &state, &watched).await },
        search,
    );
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

    use_effect_with((state.shared.is_some(), state.document.revision()), move |(is_shared, _)| {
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
    let now = (state.front == Pane::Run, state.document.revision());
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
