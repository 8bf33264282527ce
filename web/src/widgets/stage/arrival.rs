//! Keeps the previous stop on screen until its messages have visibly arrived, and a timer that
//! is about to fire has visibly run out.

use std::{cell::RefCell, rc::Rc};

use coordinator_engine::{
    event::Event::TimedOut,
    trace::{Fate, Trace},
};
use gloo_events::{EventListener, EventListenerOptions};
use gloo_timers::callback::Timeout;
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::prelude::*;

use crate::{
    platform::media::reduced_motion,
    run::{
        model::at_cursor::AtCursor,
        store::{Dispatch, Transport},
    },
};

/// The number of processes above which most messages have no label of their own to move.
const MAX_PROCESSES: usize = 12;

/// An earlier state that stays on screen for a moment after the cursor has moved on.
#[derive(Clone, PartialEq)]
pub(super) struct Interlude {
    pub(super) at: Rc<AtCursor>,
    /// The messages that arrive before this cursor are landing.
    pub(super) until: u32,
    /// Whether a timer is running out.
    pub(super) is_expiring: bool,
}

/// Returns the interludes of a move of the cursor: the arrivals, and then the wait for the first
/// timeout. Single steps and jumps take effect at once.
fn interludes(from: &Rc<AtCursor>, to: &AtCursor) -> [Option<Interlude>; 2] {
    let next = from.run.timeline.next_frame(from.cursor);
    let is_frame = to.cursor == next || (from.cursor + 2..next).contains(&to.cursor);
    if !is_frame || from.run != to.run || to.snapshot.processes.len() > MAX_PROCESSES {
        return [None, None];
    }

    let timeout = (from.cursor..to.cursor).find(|step| runs_out(&to.run.trace, *step));
    let expiry = timeout.map(|step| Interlude {
        at: Rc::new(AtCursor::new(&to.run, step)),
        until: to.cursor,
        is_expiring: true,
    });

    let until = timeout.unwrap_or(to.cursor);
    let arrives =
        |fate| matches!(fate, Fate::Received(step) if (from.cursor..until).contains(&step));
    if from.shown().any(|(_, message)| arrives(message.fate)) {
        [Some(Interlude { at: from.clone(), until, is_expiring: false }), expiry]
    } else {
        [expiry, None]
    }
}

/// Returns whether a timer that has a ring fires by itself in a step.
fn runs_out(trace: &Trace, step: u32) -> bool {
    let [TimedOut { process, .. }, ..] = trace.events_of(step) else { return false };
    trace.waiting(*process, step).timer.is_some()
        && trace.steps[step as usize].intervention.is_none()
}

/// Returns the current interlude, if any. Arrivals take `landing_ms`, and a timer half as long again.
///
/// A fault applies to what is on screen, so pressing the view meanwhile moves the cursor back. So
/// does a fault button during playback, but it does not take back a step that the user has asked for.
#[hook]
pub(super) fn use_arrival(
    root: &NodeRef,
    at: &Rc<AtCursor>,
    landing_ms: u32,
    is_playing: bool,
    dispatch: &Dispatch,
) -> Option<Interlude> {
    let last = use_mut_ref(|| at.clone());
    let previous = use_memo(at.clone(), |at| {
        let from = last.replace(at.clone());
        let all = interludes(&from, at);
        RefCell::new(if all[0].is_some() && reduced_motion() { [None, None] } else { all })
    });
    let shown = previous.borrow()[0].clone();

    let render = use_force_update();
    let root = root.clone();
    let dispatch = dispatch.clone();
    use_effect_with(shown.clone(), move |shown| {
        let pending = shown.as_ref().map(|shown| {
            let duration_ms = if shown.is_expiring { landing_ms * 3 / 2 } else { landing_ms };
            let timer = Timeout::new(duration_ms, move || {
                previous.replace_with(|[_, next]| [next.take(), None]);
                render.force_update();
            });
            (timer, hold_on_press(&root, shown.at.cursor, is_playing, &dispatch))
        });
        move || drop(pending)
    });

    shown
}

/// Returns listeners that freeze the run at `cursor`, before any handler of the page sees the
/// press.
fn hold_on_press(
    root: &NodeRef,
    cursor: u32,
    is_playing: bool,
    dispatch: &Dispatch,
) -> Option<[EventListener; 3]> {
    let view = root.cast::<Element>()?;
    let window = web_sys::window()?;

    Some(["pointerdown", "click", "keydown"].map(|name| {
        let view = view.clone();
        let dispatch = dispatch.clone();
        let options = EventListenerOptions::run_in_capture_phase();
        EventListener::new_with_options(&window, name, options, move |event| {
            if presses_control(event, &view, is_playing) {
                dispatch.dispatch(Transport::Hold(cursor));
            }
        })
    }))
}

/// Returns whether an event presses a network view or, `with_buttons`, one of its fault buttons.
fn presses_control(event: &Event, view: &Element, with_buttons: bool) -> bool {
    let key = event.dyn_ref::<KeyboardEvent>().map(KeyboardEvent::key);
    let Some(hit) = event.target_dyn_into::<Element>() else { return false };

    let player = |element: &Element| element.closest(".play, .player").ok().flatten();
    let is_button = with_buttons
        && matches!(hit.closest(":is(.fault-buttons, .player-faults) button"), Ok(Some(_)));
    matches!(key.as_deref(), None | Some("Enter" | " "))
        && (view.contains(Some(&hit)) || (is_button && player(&hit) == player(view)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::model::run::Run;

    #[test]
    fn only_a_move_to_the_next_frame_begins_with_arrivals() {
        let run = Rc::new(Run::first());
        let has = |(from, to)| {
            interludes(&Rc::new(AtCursor::new(&run, from)), &AtCursor::new(&run, to))[0].is_some()
        };

        assert_eq!([(4, 19), (35, 39)].map(has), [true; 2]);
        assert_eq!([(0, 4), (19, 4), (4, 5), (4, 39)].map(has), [false; 4]);
    }
}
