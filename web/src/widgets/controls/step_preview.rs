//! The tooltip that describes the slider step under the pointer.

use std::rc::Rc;

use coordinator_core::analysis::narrate;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, EventTarget, MouseEvent};
use yew::prelude::*;

use crate::{hooks::use_listener::use_listener, run::model::run::Run};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("step_preview.css");
/// The inset of the thumb's centre from each end of the track, in CSS pixels.
const HALF_THUMB: f64 = 8.0;

/// The properties of the [`StepPreview`].
#[derive(Clone, PartialEq, Properties)]
pub struct StepPreviewProps {
    /// The run.
    pub run: Rc<Run>,
    /// The cursors at which the slider begins and ends.
    pub track: (u32, u32),
}

/// A position on the track: its cursor and its percentage offset from the left.
type Place = (u32, u32);

/// Renders the tooltip for mouse users. The slider itself describes the step to keyboard users.
#[component]
pub fn StepPreview(props: &StepPreviewProps) -> Html {
    let place = use_state_eq(|| None::<Place>);
    let track = || {
        let found = web_sys::window()?.document()?.query_selector(".scrubber").ok()?;
        found.map(EventTarget::from)
    };
    let moved = {
        let place = place.setter();
        use_callback(props.track, move |event: Event, track| place.set(place_of(&event, *track)))
    };
    use_listener(track, "mousemove", moved);
    let left = {
        let place = place.setter();
        use_callback((), move |_: Event, ()| place.set(None))
    };
    use_listener(track, "mouseleave", left);
    let Some((cursor, percent)) = *place else {
        return html! {};
    };
    let words = match cursor.checked_sub(1) {
        None => "Before the first step".to_owned(),
        Some(step) => format!("Step {cursor}: {}", narrate::step(&props.run.trace, step)),
    };
    // Position the preview from the nearer end, so that it stays on the screen.
    let at = if percent < 50 {
        format!("left: {percent}%")
    } else {
        format!("right: {}%", 100 - percent)
    };
    html! {
        <div class="step-preview" style={at} aria-hidden="true">
            <style>{ STYLE }</style>
            { words }
        </div>
    }
}

fn place_of(event: &Event, (first, last): (u32, u32)) -> Option<Place> {
    let event: &MouseEvent = event.dyn_ref()?;
    let track: Element = event.current_target()?.dyn_into().ok()?;
    let bounds = track.get_bounding_client_rect();
    let width = bounds.width() - 2.0 * HALF_THUMB;
    let part = (f64::from(event.client_x()) - bounds.left() - HALF_THUMB) / width.max(1.0);
    let part = part.clamp(0.0, 1.0);
    let steps = f64::from(last.saturating_sub(first));
    let whole = |number: f64| crate::run::diagram::round(number).unsigned_abs();
    Some((first + whole(part * steps), whole(part * 100.0)))
}
