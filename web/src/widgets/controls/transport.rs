//! The playback controls.

use coordinator_protocols::num::bounded;
use yew::prelude::*;

use super::{
    field::SelectField,
    icon::{Icon, IconButton, icon},
    scrubber::Scrubber,
};
use crate::run::store::{Dispatch, Move, Pace, Speed, State, Transport};

/// Renders the playback bar for the cursors in `range`, with the controls for single steps.
pub(crate) fn transport(state: &State, range: (u32, u32), dispatch: &Dispatch) -> Html {
    html! {
        <section class="transport" aria-label="Transport">
            { beat_controls(state, range, dispatch) }
            { step_controls(state, range, StepArrows::Folded, dispatch) }
        </section>
    }
}

/// Renders Play and the arrows that move by beat, given whether the cursor is at the start and at
/// the end.
pub(crate) fn buttons(
    playing: bool,
    (at_start, at_end): (bool, bool),
    dispatch: &Dispatch,
) -> Html {
    let (shape, name) = if playing { (Icon::Pause, "Pause") } else { (Icon::Play, "Play") };
    html! {
        <div class="buttons">
            <button type="button" class="play-button" title={format!("{name} (Space)")} aria-label={name}
                onclick={dispatch.on_click(Transport::Toggle)}>{ icon(shape) }</button>
            <IconButton icon={Icon::Back} name="Previous beat" hint="←"
                disabled={at_start} onclick={dispatch.on_click(Move::PrevPhase)} />
            <IconButton icon={Icon::On} name="Next beat" hint="→"
                disabled={at_end} onclick={dispatch.on_click(Move::NextPhase)} />
        </div>
    }
}

/// Renders the buttons and the bar of beats.
pub(crate) fn beat_controls(state: &State, range: (u32, u32), dispatch: &Dispatch) -> Html {
    let State { run, cursor, .. } = state;
    html! {
        <div class="transport-row">
            { buttons(state.is_playing(), (*cursor == range.0, *cursor == range.1), dispatch) }
            <Scrubber run={run.clone()} cursor={*cursor} {range} convention={state.view.convention} dispatch={dispatch.clone()} />
        </div>
    }
}

/// Renders `place` as a button that reveals the arrows for single steps, so that a player starts
/// with one pair of arrows.
pub(crate) fn stepper(place: String, ends: (bool, bool), dispatch: &Dispatch) -> Html {
    html! { <Stepper {place} {ends} dispatch={dispatch.clone()} /> }
}

#[derive(PartialEq, Properties)]
struct StepperProps {
    place: AttrValue,
    /// Whether the cursor is at the start, and at the end.
    ends: (bool, bool),
    /// Whether the arrows are shown from the beginning.
    #[prop_or_default]
    is_open: bool,
    dispatch: Dispatch,
}

#[component]
fn Stepper(StepperProps { place, ends, is_open, dispatch }: &StepperProps) -> Html {
    let shown = use_state_eq(|| *is_open);
    let is_open = *shown;
    let (at_start, at_end) = *ends;

    html! {
        <div class="stepper">
            if is_open {
                <IconButton icon={Icon::Back} name="Previous step" hint="Shift+←"
                    disabled={at_start} onclick={dispatch.on_click(Move::StepBack)} />
            }
            <button type="button" class="now-place" title="Move by single steps" aria-expanded={is_open.to_string()}
                onclick={move |_| shown.set(!is_open)}>{ place }</button>
            if is_open {
                <IconButton icon={Icon::On} name="Next step" hint="Shift+→"
                    disabled={at_end} onclick={dispatch.on_click(Move::StepOn)} />
            }
        </div>
    }
}

/// The initial state of the arrows for single steps.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum StepArrows {
    /// They appear when the user presses the step count.
    Folded,
    Shown,
}

/// Renders the controls for single steps and the speed.
pub(crate) fn step_controls(
    state: &State,
    range: (u32, u32),
    arrows: StepArrows,
    dispatch: &Dispatch,
) -> Html {
    let State { run, cursor, speed, .. } = state;
    let place = format!("step {cursor} of {}", run.end());
    let ends = (*cursor == range.0, *cursor == range.1);

    html! {
        <div class="steps">
            <Stepper {place} {ends} is_open={arrows == StepArrows::Shown} dispatch={dispatch.clone()} />
            { speed_choice(*speed, dispatch) }
        </div>
    }
}

/// Formats a speed as a multiplier.
pub(crate) fn speed_word(percent: u32) -> String {
    match percent {
        25 => "¼×".into(),
        50 => "½×".into(),
        percent => format!("{}×", percent / 100),
    }
}

fn speed_choice(speed: Speed, dispatch: &Dispatch) -> Html {
    let speeds =
        Speed::PERCENT.iter().map(|percent| speed_word(*percent).into()).collect::<Vec<_>>();
    let chosen = Speed::PERCENT.iter().position(|percent| *percent == speed.percent()).unwrap_or(2);

    let set_speed = {
        let dispatch = dispatch.clone();
        Callback::from(move |place: usize| {
            dispatch.dispatch(Pace::Set(bounded(place)));
        })
    };

    html! {
        <div class="speed">
            <label for="speed" class="visually-hidden">{ "Speed" }</label>
            <SelectField id="speed" choices={speeds} {chosen} onchange={set_speed} />
        </div>
    }
}
