//! Drives playback with one timer per frame.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::run::store::{Dispatch, Playback, Rewind, State, Transport};

/// The maximum wait after the user presses Play, who has already seen the current frame.
const RESUME_MS: u32 = 200;

/// Dispatches [`Transport::Tick`] while the run is playing.
#[hook]
pub(crate) fn use_playback(state: &State, dispatch: &Dispatch) {
    let dispatch = dispatch.clone();
    let paused_at = use_mut_ref(|| None);
    let watched = (state.playback, state.cursor, state.speed_percent(), state.run.clone());

    use_effect_with(watched, move |(playback, cursor, speed, run)| {
        let playing = playback.is_playing();
        let here = (run.digest, *cursor);
        let resumes = paused_at.replace((!playing).then_some(here)) == Some(here);
        let timer = playing.then(|| {
            let wait = run.timeline.step_ms(*cursor, *speed);
            let steps = run.timeline.next_frame(*cursor) - cursor;
            let wait = match playback {
                Playback::Rewound(_) => Rewind::SHOWN_MS * 100 / speed,
                // A note or a fault can stop playback within a frame.
                _ if resumes || wait == 0 => RESUME_MS,
                _ => wait,
            };
            Timeout::new(wait, move || dispatch.dispatch(Transport::Tick(steps)))
        });
        move || drop(timer)
    });
}
