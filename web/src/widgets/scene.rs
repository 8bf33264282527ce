//! The story view: the network with its caption and overlays.

use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::{
    controls::notices::notice,
    outcome_line::outcome,
    rich_text::with_whole_amounts,
    stage::{Stage, quorum},
};
use crate::{
    platform::{focus, pending_effects},
    routes::Screen,
    run::{
        model::{at_cursor::AtCursor, caption::Caption, panel::Column, run::Run},
        store::{Dispatch, Playback, State, ViewChange},
    },
    widgets::lazy::{Lazy, lazy},
};

/// The number of processes above which the cards are too small for words, so that a line of tags
/// sums them up.
const MAX_WORDED_CARDS: usize = 12;
/// The caption length above which a smaller font is used.
const LONG_CAPTION: usize = 90;
/// The length of a caption with its remark above which both get smaller still, to fit four lines.
const FULL_CAPTION: usize = 180;

/// The context in which a run is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    /// The run is the page's main content, so its network view is a landmark.
    Page,
    /// The run is embedded in text.
    Text,
}

/// Renders the network view with its caption and overlays.
pub(crate) fn scene(state: &State, at: &Rc<AtCursor>, dispatch: &Dispatch, place: Place) -> Html {
    let caption = twin_caption(state).unwrap_or_else(|| {
        let mut caption = Caption::of(at, state.playback);
        // Between stops, the remark is the step count, which an audience does not need.
        if state.screen == Screen::Present && !at.run.timeline.is_stop(at.cursor) {
            caption.remark = String::new();
        }
        narration(caption, at.run.note_at(at.cursor), None)
    });
    scene_with(
        state,
        at,
        dispatch,
        place,
        summary(at),
        html! { <>{ caption }{ overlays(state, dispatch) }</> },
    )
}

/// Like [`scene`], for Play. It shows notices elsewhere, and its first run needs no summary, which
/// therefore loads later. The reason for a decision links to the Rules tab.
pub(crate) fn lean_scene(state: &State, at: &Rc<AtCursor>, dispatch: &Dispatch) -> Html {
    let summary = html! { <div class="summary-slot">{ lazy(Lazy::Summary(at.clone())) }</div> };
    let caption = twin_caption(state).unwrap_or_else(|| {
        narration(
            Caption::of(at, state.playback),
            at.run.note_at(at.cursor),
            Some(show_rules(dispatch)),
        )
    });
    scene_with(
        state,
        at,
        dispatch,
        Place::Page,
        summary,
        html! { <>{ caption }{ problem(state, dispatch) }</> },
    )
}

/// Returns the click handler that opens the Rules tab.
pub(crate) fn show_rules(dispatch: &Dispatch) -> Callback<MouseEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |_| {
        dispatch.dispatch(ViewChange::ShowPanel(Column::Rules.details().number()));

        // On a phone, the sheet is below the edge of the screen.
        spawn_local(async {
            pending_effects::flush();
            focus::show_first(".tabs");
            focus::show_first(".rule.acts");
        });
    })
}

fn scene_with(
    state: &State,
    at: &Rc<AtCursor>,
    dispatch: &Dispatch,
    place: Place,
    summary: Html,
    below: Html,
) -> Html {
    html! {
        <section class="scene" aria-label="Network view" role={(place == Place::Text).then_some("group")}
            style={format!("--summary-lines:{}", summary_lines(at))}>
            { summary }
            <div class="stage-slot">
                <Stage
                    at={at.clone()}
                    playing={state.is_playing()}
                    speed_percent={state.speed.percent()}
                    selection={state.selection}
                    whole=true
                    hidden={state.hidden()}
                    rules={state.rules.clone()}
                    twin_of={twin_origin(state)}
                    dispatch={dispatch.clone()}
                />
            </div>
            { below }
        </section>
    }
}

/// Renders the error from opening a run, and the notice about the last action.
pub(crate) fn overlays(state: &State, dispatch: &Dispatch) -> Html {
    html! {
        <>
            { problem(state, dispatch) }
            if let Some(said) = &state.notice {
                { notice(&said.words, dispatch) }
            }
        </>
    }
}

/// Renders the error from opening a run, if there is one.
fn problem(state: &State, dispatch: &Dispatch) -> Html {
    let Some(problem) = &state.problem else { return Html::default() };
    lazy(Lazy::Problem(problem.clone(), dispatch.clone()))
}

/// Renders what the cards cannot show: the quorum of the acceptors, and the states of a large run.
pub(crate) fn summary(at: &AtCursor) -> Html {
    html! {
        <div class="scene-summary">
            { quorum(at) }
            if at.snapshot.processes.len() > MAX_WORDED_CARDS { { outcome(at) } }
        </div>
    }
}

/// Returns the number of lines of [`summary`], whose room is kept until its code has loaded.
fn summary_lines(at: &AtCursor) -> u8 {
    let is_built_in = at.run.scenario().program.is_none();
    let has_quorum = is_built_in && !at.run.trace.setup.acceptors().is_empty();
    u8::from(has_quorum) + u8::from(at.snapshot.processes.len() > MAX_WORDED_CARDS)
}

/// Renders the caption. The author's note for the step takes the place of the remark.
pub(crate) fn caption(at: &AtCursor, playback: Playback) -> Html {
    narration(Caption::of(at, playback), at.run.note_at(at.cursor), None)
}

/// Renders the caption of a twin, if the cursor is at the moment of its pair.
fn twin_caption(state: &State) -> Option<Html> {
    let (twin, _) = state.twin().filter(|(twin, _)| twin.cursor() == state.cursor)?;
    let remark = "The striped parts are hidden from those who wait.";
    Some(narration(Caption::new(twin.caption(), remark), String::new(), None))
}

/// Returns the user's run while a twin of it is shown at the moment of their comparison.
fn twin_origin(state: &State) -> Option<Rc<Run>> {
    let (twin, _) = state.twin()?;
    if twin.cursor() != state.cursor {
        return None;
    }
    Some(state.detour.as_ref()?.origin.clone())
}

fn narration(
    caption: Caption,
    authors_note: String,
    on_rules: Option<Callback<MouseEvent>>,
) -> Html {
    let Caption { text, remark, cites_rule } = caption;
    let is_full = authors_note.is_empty() && text.len() + remark.len() > FULL_CAPTION;
    let has_long_note = !authors_note.is_empty() && text.len() + authors_note.len() > FULL_CAPTION;
    let class = classes!(
        "narration",
        (text.len() > LONG_CAPTION).then_some("is-long"),
        is_full.then_some("is-full"),
        has_long_note.then_some("has-long-note")
    );

    html! {
        <div {class}>
            <p class="now-words">{ with_whole_amounts(&text) }</p>
            if !authors_note.is_empty() {
                <p class="caption">{ authors_note }</p>
            } else if !remark.is_empty() {
                <p class="narration-remark">
                    { remark }
                    if cites_rule && on_rules.is_some() {
                        { " " }<button type="button" class="plain" onclick={on_rules}>{ "Rules" }</button>
                    }
                </p>
            }
        </div>
    }
}
