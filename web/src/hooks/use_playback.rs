//! Drives playback with one timer per frame.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::run::store::{Action, Dispatch, State};

/// The maximum wait after the user presses Play, who has already seen the current frame.
const RESUME_MS: u32 = 200;

/// Dispatches [`Action::Tick`] while the run is playing.
#[hook]
pub fn use_playback(state: &State, dispatch: &Dispatch) {
    let dispatch = dispatch.clone();
    let paused_at = use_mut_ref(|| None);
    let watched = (state.is_playing(), state.cursor, state.speed_percent(), state.run.clone());

    use_effect_with(watched, move |(playing, cursor, speed, run)| {
        let here = (run.digest, *cursor);
        let resumes = paused_at.replace((!playing).then_some(here)) == Some(here);
        let timer = playing.then(|| {
            let wait = run.timeline.step_ms(*cursor, *speed);
            let steps = run.timeline.next_frame(*cursor) - cursor;
            // A note or a fault can stop playback within a frame.
            let wait = if resumes || wait == 0 { RESUME_MS } else { wait };
            Timeout::new(wait, move || dispatch.dispatch(Action::Tick(steps)))
        });
        move || drop(timer)
    });
}
