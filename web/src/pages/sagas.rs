//! The page Check my saga: the source of a definition or a function, its findings, the step graph
//! and a run.

mod acceptance;
mod annotations;
mod assumptions;
mod card;
mod caveats;
mod check;
mod code;
mod declaration;
mod details;
mod findings;
mod graph;
mod headline;
mod hooks;
mod keys;
mod languages;
mod manual_checks;
mod opening;
mod played;
mod repair;
mod run_pane;
mod snippet;
mod start;
mod state;
mod table;
mod toolbar;

use coordinator_learn::solution::Language as Code;
use coordinator_saga::Format;
use coordinator_worker::input::Destination;
use yew::prelude::*;

use crate::{
    editor::{
        code_editor::{CodeEditor, Language},
        dispatching, files_menu,
        frame::{self, Command, Frame, use_frame},
        intake::Intake,
        on,
        saved::Browser,
    },
    platform::page,
    routes::{self, lab::Opened},
};
use annotations::Annotations;
use findings::Findings;
use opening::DropZone;
use played::Played;
use start::Start;
use state::{Action, Pane, State};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("sagas/sagas.css");

/// The handle of the view's state.
type Store = UseReducerHandle<State>;

/// Renders the view.
#[component]
pub(crate) fn Sagas() -> Html {
    let state: Store = use_reducer(|| {
        let mut state = State::load(&Browser);
        start::migrate();
        if start::was_left_typing() {
            state.front = Pane::Start;
        }
        if let Opened::Saga(content) = routes::lab::parse(&page::fragment()) {
            state.open(content);
        }
        state.refocus = 0;
        state
    });

    let (is_starting, has_source) = (state.front == Pane::Start, state.shared.is_none());
    let watched = if state.front == Pane::Run { state.played.as_ref() } else { None };
    let (send, player) = use_frame(&state, watched.map(|it| &it.state));
    let on_stop = hooks::use_check(&state);
    let annotations = use_memo(state.check.clone(), |check| Annotations::new(check));

    hooks::use_address(&state);
    hooks::use_run_history(&state);
    hooks::use_refocus(&state);
    hooks::use_revealed_line(&state, annotations.focus);

    let dispatch = use_callback(state.dispatcher(), |action, state| state.dispatch(action));
    let on_change = use_callback(dispatch.clone(), |text, to| to.emit(Action::Type(text)));
    let on_select = use_callback(dispatch.clone(), |id, to| to.emit(Action::ShowState(id)));

    let layout = classes!(
        "saga-parts",
        (!has_source).then_some("is-shared"),
        state.language().is_some().then_some("is-code"),
        state.check.is_stale().then_some("is-stale"),
    );
    let title = if is_starting { "Check my saga".into() } else { state.title() };
    let exported = if is_starting { None } else { state.played.as_ref().map(Played::exported) };
    let shared = state.clone();

    html! {
        <Frame view={frame::SAGA_VIEW} style={STYLE} {title} {layout} front={state.front.name()}
            player={player.clone()} {exported} link={move |()| shared.share()} send={send.clone()}>
            <div class="saga-bar">
                { toolbar::view(&state, &dispatch) }
                { intake(&state, &send) }
                { files_menu::trouble(&state.document.saved, &send) }
                { frame::notice(state.document.notice.as_deref(), toolbar::remedy(&state), &send) }
                if !is_starting && state.front != Pane::Run {
                    { frame::pane_tabs(&tabs(&state)) }
                }
            </div>
            if is_starting {
                <Start open={(!state.draft.is_blank()).then(|| state.draft.name.clone())} dispatch={dispatch.clone()} />
            } else {
                <Findings check={state.check.clone()} settings={state.settings} detail={state.detail} python={state.python.clone()}
                    draft={has_source.then(|| state.draft.clone())} dispatch={dispatch.clone()} {on_stop}
                    has_other_run={state.played.as_ref().is_some_and(|it| it.path().is_none())} />
                if has_source {
                    { source_pane(&state, &annotations, on_change) }
                }
                if state.front == Pane::Run {
                    { run_pane::run(&state, player.as_ref()) }
                }
                { run_pane::steps(&state, player.as_ref().map(|it| &*it.at), on_select, &send) }
            }
            <DropZone {dispatch} />
        </Frame>
    }
}

/// Renders the notices about input, and opens the text that another page hands over.
fn intake(state: &Store, send: &Callback<Command>) -> Html {
    let is_shown = state.shared.is_none() && state.front != Pane::Start;
    let invalid = (is_shown && state.check.problem.is_some()).then(|| state.draft.source.clone());
    let on_open =
        dispatching(state, |(name, text): (String, String)| opening::action(&name, &text));
    html! { <Intake home={Some(Destination::Saga)} {invalid} {on_open} {send} /> }
}

/// Returns the tabs of a narrow screen.
fn tabs(state: &Store) -> Vec<(&'static str, bool, Callback<MouseEvent>)> {
    let source = state.shared.is_none().then_some(Pane::Source);
    let panes = [Some(Pane::Findings), source, Some(Pane::Steps)];
    let tab = |it: Pane| (it.name(), it == state.front, on(state, Action::Front(it)));
    panes.into_iter().flatten().map(tab).collect()
}

/// Renders the editor. It stays mounted while another pane is in front, so that it keeps its undo
/// history.
fn source_pane(state: &State, annotations: &Annotations, on_change: Callback<String>) -> Html {
    let error = if let Some(error) = state.check.error()
        && !languages::is_beside_the_point(&state.draft)
    {
        Some((error.line, AttrValue::from(error.message.to_owned())))
    } else {
        None
    };

    let language = match state.language() {
        Some(Code::Python) => Language::Python,
        Some(Code::JavaScript) => Language::TypeScript,
        None => Language::Yaml,
    };
    let is_saga_file = language == Language::Yaml
        && state.check.review.as_ref().is_none_or(|it| it.format == Format::Saga);

    html! {
        <section class="saga-source" aria-label="Editor">
            <CodeEditor key={state.opened} {language} text={state.draft.source.clone()}
                label="Saga definition" lines={annotations.lines.clone()} keeps_history=true {error} {on_change} />
            if is_saga_file {
                { keys::view() }
            }
        </section>
    }
}

/// Like [`on`], for the components that have no [`Store`] because they do not follow playback.
fn emit<E: 'static>(dispatch: &Callback<Action>, action: Action) -> Callback<E> {
    dispatch.reform(move |_| action.clone())
}
