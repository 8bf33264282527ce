//! The playback controls.

use coordinator_core::num::bounded;
use yew::prelude::*;

use super::{
    field::SelectField,
    icon::{Icon, IconButton, icon},
    scrubber::scrubber,
};
use crate::run::store::{Action, Dispatch, Speed, State};

/// Renders the playback bar for the cursors in `range`, with the controls for single steps.
pub fn transport(state: &State, range: (u32, u32), dispatch: &Dispatch) -> Html {
    html! {
        <section class="transport" aria-label="Transport">
            { beat_controls(state, range, dispatch) }
            { step_controls(state, range, dispatch) }
        </section>
    }
}

fn act(dispatch: &Dispatch, action: Action) -> Callback<MouseEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |_| dispatch.dispatch(action.clone()))
}

/// Renders Play and the arrows that move by beat, given whether the cursor is at the start and at the end.
pub(crate) fn buttons(
    playing: bool,
    (at_start, at_end): (bool, bool),
    dispatch: &Dispatch,
) -> Html {
    let (shape, name) = if playing { (Icon::Pause, "Pause") } else { (Icon::Play, "Play") };
    html! {
        <div class="buttons">
            <button type="button" class="play-button" title={format!("{name} (Space)")} aria-label={name}
                onclick={act(dispatch, Action::TogglePlay)}>{ icon(shape) }</button>
            <IconButton icon={Icon::Back} name="Previous beat" hint="←"
                disabled={at_start} onclick={act(dispatch, Action::PrevPhase)} />
            <IconButton icon={Icon::On} name="Next beat" hint="→"
                disabled={at_end} onclick={act(dispatch, Action::NextPhase)} />
        </div>
    }
}

/// Renders the buttons and the bar of beats.
pub(crate) fn beat_controls(state: &State, range: (u32, u32), dispatch: &Dispatch) -> Html {
    let State { run, cursor, playing, .. } = state;
    html! {
        <div class="transport-row">
            { buttons(*playing, (*cursor == range.0, *cursor == range.1), dispatch) }
            { scrubber(run, *cursor, range, dispatch) }
        </div>
    }
}

/// Renders the buttons that move by one step, around `place`.
pub(crate) fn stepper(
    place: String,
    (at_start, at_end): (bool, bool),
    dispatch: &Dispatch,
) -> Html {
    html! {
        <div class="stepper">
            <IconButton icon={Icon::Back} name="Previous step" hint="Shift+←"
                disabled={at_start} onclick={act(dispatch, Action::StepBack)} />
            <span class="now-place">{ place }</span>
            <IconButton icon={Icon::On} name="Next step" hint="Shift+→"
                disabled={at_end} onclick={act(dispatch, Action::StepOn)} />
        </div>
    }
}

/// Renders the controls for single steps and the speed.
pub(crate) fn step_controls(state: &State, range: (u32, u32), dispatch: &Dispatch) -> Html {
    let State { run, cursor, speed, .. } = state;
    html! {
        <div class="steps">
            { stepper(format!("step {cursor} of {}", run.end()), (*cursor == range.0, *cursor == range.1), dispatch) }
            { speed_choice(*speed, dispatch) }
        </div>
    }
}

/// Formats a speed as a multiplier.
pub fn speed_word(percent: u32) -> String {
    match percent {
        25 => "¼×".into(),
        50 => "½×".into(),
        percent => format!("{}×", percent / 100),
    }
}

fn speed_choice(speed: Speed, dispatch: &Dispatch) -> Html {
    let speeds =
        Speed::PERCENT.iter().map(|percent| speed_word(*percent).into()).collect::<Vec<_>>();
    let chosen = Speed::PERCENT.iter().position(|it| *it == speed.percent()).unwrap_or(2);
    let set_speed = {
        let dispatch = dispatch.clone();
        Callback::from(move |place: usize| {
            dispatch.dispatch(Action::SetSpeed(bounded(place)));
        })
    };
    html! {
        <div class="speed">
            <label for="speed" class="visually-hidden">{ "Speed" }</label>
            <SelectField id="speed" choices={speeds} {chosen} onchange={set_speed} />
        </div>
    }
}
