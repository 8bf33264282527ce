//! A run as a scene of a tour.

use coordinator_engine::scenario::Link;
use coordinator_learn::run;
use yew::prelude::*;

use super::hotspot::{Hotspot, Request};
use crate::{
    hooks::use_playback::use_playback,
    run::{
        model::{at_cursor::AtCursor, caption::Caption, headline, labels},
        store::{Dispatch, Rules, State},
    },
    widgets::{
        presentation::Progress,
        scene::summary,
        slide::{Direction, Slide, TourFrame},
        stage::Stage,
    },
};

#[derive(PartialEq, Properties)]
pub(super) struct RunSceneProps {
    /// A library name or link code.
    pub(super) run: String,
    /// Whether the note before a fault asks the viewer to cause it.
    pub(super) asks: bool,
    pub(super) frame: TourFrame,
}

/// Renders the scene, or says why its run does not open.
#[component]
pub(super) fn RunScene(RunSceneProps { run, asks, frame }: &RunSceneProps) -> Html {
    let frame = frame.clone();
    match run::link(run) {
        Ok(link) => html! { <Played {link} asks={*asks} {frame} /> },
        Err(error) => {
            let (words, on_move) = (labels::sentence(&error.to_string()), frame.on_leave.clone());
            html! { <Slide {frame} {words} is_at_start=true {on_move}><div /></Slide> }
        }
    }
}

#[derive(PartialEq, Properties)]
struct PlayedProps {
    link: Link,
    asks: bool,
    frame: TourFrame,
}

#[component]
fn Played(PlayedProps { link, asks, frame }: &PlayedProps) -> Html {
    let state = use_reducer(|| State::new(link).with_rules(Rules::read_only()));
    let dispatch = Dispatch::from(state.dispatcher());
    use_playback(&state, &dispatch);
    let (run, cursor, is_playing) = (&state.run, state.cursor, state.is_playing());
    let at = use_memo((run.clone(), cursor), |(run, cursor)| AtCursor::new(run, *cursor));

    let start = *use_memo((), |()| cursor);
    let opening = if cursor == start { &*frame.text } else { "" };
    let note = format!("{opening} {}", run.note_at(cursor)).trim().to_owned();
    let request = (*asks && !is_playing && !note.is_empty()).then(|| Request::after(run, cursor));
    let request = request.flatten();
    let words = match cursor {
        _ if !note.is_empty() => note,
        0 => headline::setting(run),
        _ if cursor == run.end() => run.explanation().outcome.clone(),
        _ => Caption::of(&at, state.playback).text,
    };

    let on_move = frame.on_move(Progress::of(&state), start, &dispatch);
    let onclick = on_move.reform(|_| Direction::Forward);
    let forward = if request.is_some() { "Show me" } else { "Continue" };
    html! {
        <Slide frame={frame.clone()} {words} {forward} exit={("Open in Play", state.address())}
            is_at_start={cursor <= start} {is_playing} {on_move}>
            <div class="slide-run" inert=true>
                { summary(&at) }
                <div class="present-stage">
                    <div>
                        <Stage {at} playing={is_playing} speed_percent={state.speed_percent()} selection={state.selection}
                            whole=true rules={state.rules.clone()} {dispatch} />
                    </div>
                </div>
            </div>
            if let Some(request) = request {
                <Hotspot {request} {onclick} />
            }
        </Slide>
    }
}
