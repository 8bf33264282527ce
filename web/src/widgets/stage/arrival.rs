//! Keeps the previous stop on screen until its messages have visibly arrived.

use std::{cell::RefCell, rc::Rc};

use coordinator_core::trace::Fate;
use gloo_events::{EventListener, EventListenerOptions};
use gloo_timers::callback::Timeout;
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::prelude::*;

use crate::{
    platform::media::reduced_motion,
    run::{
        model::at_cursor::AtCursor,
        store::{Action, Dispatch},
    },
};

/// The number of processes above which most messages have no label of their own to move.
const MAX_PROCESSES: usize = 12;

/// Returns whether a move of the cursor begins with arrivals. Single steps and jumps take effect at
/// once.
fn has_arrivals(from: &AtCursor, to: &AtCursor) -> bool {
    let next = from.run.timeline.next_frame(from.cursor);
    let is_frame = to.cursor == next || (from.cursor + 2..next).contains(&to.cursor);
    let arrives =
        |fate| matches!(fate, Fate::Received(step) if (from.cursor..to.cursor).contains(&step));

    is_frame
        && from.run == to.run
        && to.snapshot.processes.len() <= MAX_PROCESSES
        && from.shown().any(|(_, message)| arrives(message.fate))
}

/// Returns the previous stop for `landing_ms` after a move that begins with arrivals.
///
/// A fault applies to what is on screen, so pressing the view or a fault button meanwhile moves the
/// cursor back.
#[hook]
pub(super) fn use_arrival(
    root: &NodeRef,
    at: &Rc<AtCursor>,
    landing_ms: u32,
    dispatch: &Dispatch,
) -> Option<Rc<AtCursor>> {
    let last = use_mut_ref(|| at.clone());
    let previous = use_memo(at.clone(), |at| {
        let from = last.replace(at.clone());
        RefCell::new(Some(from).filter(|from| has_arrivals(from, at) && !reduced_motion()))
    });
    let shown = previous.borrow().clone();

    let render = use_force_update();
    let root = root.clone();
    let dispatch = dispatch.clone();
    use_effect_with(shown.clone(), move |shown| {
        let pending = shown.as_ref().map(|shown| {
            let timer = Timeout::new(landing_ms, move || {
                previous.take();
                render.force_update();
            });
            (timer, hold_on_press(&root, shown.cursor, &dispatch))
        });
        move || drop(pending)
    });

    shown
}

/// Returns listeners that freeze the run at `cursor`, before any handler of the page sees the
/// press.
fn hold_on_press(root: &NodeRef, cursor: u32, dispatch: &Dispatch) -> Option<[EventListener; 3]> {
    let view = root.cast::<Element>()?;
    let window = web_sys::window()?;

    Some(["pointerdown", "click", "keydown"].map(|name| {
        let view = view.clone();
        let dispatch = dispatch.clone();
        let options = EventListenerOptions::run_in_capture_phase();
        EventListener::new_with_options(&window, name, options, move |event| {
            if presses_control(event, &view) {
                dispatch.dispatch(Action::Hold(cursor));
            }
        })
    }))
}

/// Returns whether an event presses a network view or one of its fault buttons.
fn presses_control(event: &Event, view: &Element) -> bool {
    let key = event.dyn_ref::<KeyboardEvent>().map(KeyboardEvent::key);
    let Some(hit) = event.target_dyn_into::<Element>() else { return false };

    let player = |element: &Element| element.closest(".play, .player").ok().flatten();
    let is_button =
        matches!(hit.closest(":is(.fault-buttons, .player-faults) button"), Ok(Some(_)));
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
        let has = |(from, to)| has_arrivals(&AtCursor::new(&run, from), &AtCursor::new(&run, to));

        assert_eq!([(4, 19), (35, 39)].map(has), [true; 2]);
        assert_eq!([(0, 4), (19, 4), (4, 5), (4, 39)].map(has), [false; 4]);
    }
}
