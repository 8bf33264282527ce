//! Applies the input of a field before a press elsewhere acts, so that neither undoes the other.
//!
//! Browsers fire `change` when a field loses the focus, which not every press takes, and some also
//! when a render removes the field. By then the field's handler knows only the previous run.
//!
//! A field that applies its input at `change` therefore has the attribute `data-typing` while it
//! holds new input, and takes its handler from `on_change`. It may get `change` twice.

use std::{cell::Cell, rc::Rc};

use gloo_events::EventListener;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::spawn_local;
use web_sys::{DomRect, Element, Event, HtmlElement, MouseEvent};
use yew::Callback;

use super::{focus, outside_press, pending_effects};

/// Selects the controls that act on a click.
const CLICKABLE: &str = "a, button, input, label, summary";

/// The control under a press that has applied input. The result of that input may move it.
struct Pressed {
    control: HtmlElement,
    /// The place of the control when the press began.
    bounds: DomRect,
}

/// Installs the listeners that apply input when a press begins, and deliver the click that ends it.
/// They must come after those of [`outside_press`], which may cancel the press.
pub fn apply_before_presses() {
    let Some(window) = web_sys::window() else { return };

    let pressed = Rc::new(Cell::new(None));
    let latest = pressed.clone();
    let begin = move |event: &Event| latest.set(apply_input(event));
    let end = move |event: &Event| {
        if let Some(pressed) = pressed.take() {
            pressed.deliver(event);
        }
    };
    EventListener::new_with_options(&window, "pointerdown", outside_press::FIRST, begin).forget();
    EventListener::new_with_options(&window, "click", outside_press::FIRST, end).forget();
}

/// Returns the handler of a field's `change`. It submits once a render that is in progress has
/// ended, unless that has removed the field.
pub(crate) fn on_change(submit: Callback<Event>) -> Callback<Event> {
    Callback::from(move |event: Event| {
        let submit = submit.clone();
        spawn_local(async move {
            if target(&event).is_some_and(|field| field.is_connected()) {
                submit.emit(event);
                pending_effects::flush();
            }
        });
    })
}

/// Applies the new input of a field other than the pressed one. Its handler runs in a microtask,
/// and so before the next listener of the press.
fn apply_input(press: &Event) -> Option<Pressed> {
    let hit = target(press)?;
    let field = focus::first("[data-typing]").filter(|field| *field != hit)?;

    let change = Event::new("change").ok()?;
    change.init_event_with_bubbles("change", true);
    field.dispatch_event(&change).ok()?;

    let control: HtmlElement = hit.closest(CLICKABLE).ok()??.dyn_into().ok()?;
    Some(Pressed { bounds: control.get_bounding_client_rect(), control })
}

impl Pressed {
    /// Redirects a click that has missed the control only because the control has moved.
    fn deliver(&self, event: &Event) {
        let (Some(click), Some(hit)) = (event.dyn_ref::<MouseEvent>(), target(event)) else {
            return;
        };
        let Self { control, bounds } = self;
        let is_in_place = (bounds.left()..=bounds.right()).contains(&click.client_x().into())
            && (bounds.top()..=bounds.bottom()).contains(&click.client_y().into());

        if is_in_place && !control.contains(Some(&hit)) {
            outside_press::cancel(event);
            // The click calls this listener again, which must have returned by then.
            let control = control.clone();
            spawn_local(async move { control.click() });
        }
    }
}

fn target(event: &Event) -> Option<Element> {
    event.target()?.dyn_into().ok()
}
