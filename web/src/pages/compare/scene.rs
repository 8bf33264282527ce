//! A comparison as a scene of a tour.

use coordinator_protocols::num::bounded;
use yew::prelude::*;

use super::{frame::Played, hooks::use_playback, shown, state::Action};
use crate::{
    run::store::Dispatch,
    widgets::{
        presentation::Progress,
        slide::{Slide, TourFrame},
    },
};

/// Renders the comparison in a URL fragment.
pub fn scene(address: String, frame: TourFrame) -> Html {
    html! { <ComparisonScene {address} {frame} /> }
}

#[derive(PartialEq, Properties)]
struct SceneProps {
    address: String,
    frame: TourFrame,
}

#[component]
fn ComparisonScene(SceneProps { address, frame }: &SceneProps) -> Html {
    let played = use_reducer(|| Played::of(address));
    let state = &played.0;
    let start = *use_memo((), |()| bounded(state.row));
    let dispatch = Dispatch::Pane(use_callback(played.dispatcher(), |action, played| {
        played.dispatch(Action::All(action));
    }));
    use_playback(state, &dispatch);

    let progress: Progress = shown::progress(state);
    // Each run has its own caption, so the scene's words stay.
    let words = if frame.text.is_empty() { state.title().into() } else { frame.text.clone() };
    html! {
        <Slide frame={frame.clone()} {words} exit={("Open in Compare", state.address().url())}
            is_at_start={progress.cursor <= start} on_move={frame.on_move(progress, start, &dispatch)}>
            <style>{ shown::STYLE }</style>
            <div class="slide-run" inert=true>{ shown::told(state) }{ shown::runs(state, None) }</div>
        </Slide>
    }
}
