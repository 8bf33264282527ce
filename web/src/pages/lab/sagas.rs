//! The Lab's view for saga definitions: the source, its findings, the step graph and a run.

mod assumptions;
mod check;
mod findings;
mod graph;
mod hooks;
mod keys;
mod opening;
mod played;
mod run_pane;
mod state;
mod toolbar;
mod verdict;

use yew::prelude::*;

use super::{
    code_editor::{CodeEditor, Language},
    dispatching, files_menu,
    frame::{self, Frame, use_frame},
    on,
    saved::Browser,
};
use crate::{
    platform::page,
    routes::{self, lab::Opened},
};
use assumptions::AssumptionTable;
use findings::Findings;
pub(super) use opening::use_dropped_saga;
use opening::{DropZone, Dropped};
use played::Played;
use state::{Action, Pane, State};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("sagas/sagas.css");

/// The handle of the view's state.
type Store = UseReducerHandle<State>;

#[derive(PartialEq, Properties)]
pub(super) struct SagasProps {
    pub(super) dropped: Dropped,
}

/// Renders the view.
#[component]
pub(super) fn Sagas(props: &SagasProps) -> Html {
    let state: Store = use_reducer(|| {
        let mut state = State::load(&Browser);
        if let Opened::Saga(content) = routes::lab::parse(&page::fragment()) {
            state.open(content);
        }
        state
    });
    let (send, player) = use_frame(&state, state.played.as_ref().map(|it| &it.state));
    let on_stop = hooks::use_check(&state);
    hooks::use_address(&state);
    hooks::use_revealed_line(&state);
    let dispatch = use_callback(state.dispatcher(), |action, state| state.dispatch(action));
    let on_change = use_callback(dispatch.clone(), |text, to| to.emit(Action::Type(text)));
    let on_select = use_callback(dispatch.clone(), |id, to| to.emit(Action::ShowState(id)));
    let layout = classes!(
        "saga-parts",
        state.shared.is_some().then_some("is-shared"),
        state.check.is_stale().then_some("is-stale"),
    );
    let panes = Pane::ALL.into_iter().filter(|it| *it != Pane::Source || state.shared.is_none());
    let tabs: Vec<_> =
        panes.map(|it| (it.name(), it == state.front, on(&state, Action::Front(it)))).collect();
    let shared = state.clone();
    html! {
        <Frame view="saga-view" style={STYLE} title={state.title()} {layout} front={state.front.name()}
            player={player.clone()} exported={state.played.as_ref().map(Played::exported)}
            link={move |()| shared.share()} send={send.clone()}>
            <div class="saga-bar">
                { toolbar::text_bar(&state, &dispatch) }
                { files_menu::unreadable(&state.saved, &send) }
                { frame::notice(state.notice.as_deref(), toolbar::remedy(&state), &send) }
                { frame::pane_tabs(&tabs) }
            </div>
            if state.shared.is_none() {
                { source_pane(&state, &dispatch, on_change) }
            }
            <Findings check={state.check.clone()} bounds={state.bounds} has_source={state.shared.is_none()}
                is_run_outside={state.played.as_ref().is_some_and(Played::is_unreported_violation)}
                dispatch={dispatch.clone()} {on_stop} />
            { run_pane::steps(&state, player.as_ref().map(|it| &*it.at), on_select) }
            { run_pane::run(&state, player.as_ref()) }
            <DropZone {dispatch} dropped={props.dropped.clone()} />
        </Frame>
    }
}

/// Renders the editor and the assumptions. The editor stays mounted, so that it keeps its undo history.
fn source_pane(state: &Store, dispatch: &Callback<Action>, on_change: Callback<String>) -> Html {
    let tab = |name, shows| {
        (name, state.shows_assumptions == shows, on(state, Action::ShowAssumptions(shows)))
    };
    let draft = &state.draft;
    let error =
        state.check.error().map(|(line, message)| (line, AttrValue::from(message.to_owned())));
    let machine = state.check.machine().filter(|_| !state.check.is_stale());
    let remarks: Vec<u32> =
        machine.iter().flat_map(|it| &it.report.defects).map(|it| it.line).collect();
    html! {
        <section class="saga-source" aria-label="Editor">
            { frame::tabs("Input", &[tab("Definition", false), tab("Assumptions", true)]) }
            <div class="saga-editor" hidden={state.shows_assumptions}>
                <CodeEditor key={state.opened} language={Language::Yaml} text={draft.source.clone()}
                    label="Saga definition" to_edit={state.marked_line()} {error} {on_change}
                    remarks={remarks.into_iter().filter(|line| *line > 0).collect::<Vec<_>>()} />
                { keys::view() }
            </div>
            if state.shows_assumptions {
                <AssumptionTable check={state.check.clone()} file={draft.assumptions_name()}
                    has_saved={!draft.assumptions.is_empty()} dispatch={dispatch.clone()} />
            }
        </section>
    }
}

/// Like [`on`], for the components that do not follow playback and so have no [`Store`].
fn emit<E: 'static>(dispatch: &Callback<Action>, action: Action) -> Callback<E> {
    dispatch.reform(move |_| action.clone())
}
