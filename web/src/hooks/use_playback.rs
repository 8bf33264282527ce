//! Drives playback with one timer per step.

use std::rc::Rc;

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::run::{
    model::run::Run,
    store::{Action, Dispatch, State},
};

/// Steps that would be shown faster than this are shown together.
const FRAME_MS: u32 = 16;

/// Dispatches [`Action::Tick`] while the run is playing.
#[hook]
pub fn use_playback(state: &State, dispatch: &Dispatch) {
    let dispatch = dispatch.clone();
    let watched = (state.playing, state.cursor, state.speed_percent(), state.run.clone());
    use_effect_with(watched, move |(playing, cursor, speed, run)| {
        let timer = playing.then(|| {
            let (steps, wait) = next(run, *cursor, *speed);
            Timeout::new(wait, move || dispatch.dispatch(Action::Tick(steps)))
        });
        move || drop(timer)
    });
}

/// Returns the number of steps in the next frame and the delay before it, in milliseconds.
fn next(run: &Rc<Run>, cursor: u32, speed_percent: u32) -> (u32, u32) {
    let (mut steps, mut wait) = (0, 0);
    while cursor + steps < run.end() && wait < FRAME_MS {
        wait += run.timeline.step_ms(cursor + steps, speed_percent);
        steps += 1;
    }
    (steps.max(1), wait)
}
