//! The gestures that open a menu: click, Enter, right click, long press.

use std::{cell::RefCell, rc::Rc};

use gloo_timers::callback::Timeout;
use web_sys::Element;
use yew::prelude::*;

use crate::{
    hooks::target,
    platform::focus,
    run::store::{Dispatch, MenuRequest, Selection, ViewChange},
};

/// The duration of a long press.
const LONG_PRESS_MS: u32 = 500;
/// The maximum movement during a long press, in CSS pixels.
const MAX_DRIFT: i32 = 9;

/// The event handlers that open menus on a drawing's elements.
#[derive(Clone)]
pub(crate) struct Gestures {
    /// For `oncontextmenu`.
    pub(crate) context_menu: Callback<MouseEvent>,
    /// For `onpointerdown`.
    pub(crate) down: Callback<PointerEvent>,
    /// For `onpointermove`.
    pub(crate) moved: Callback<PointerEvent>,
    /// For `onpointerup` and `onpointercancel`.
    pub(crate) up: Callback<PointerEvent>,
    press: Rc<RefCell<Press>>,
}

#[derive(Default)]
struct Press {
    timer: Option<Timeout>,
    at: (i32, i32),
    /// Whether the press opened a menu, so that the following click must be ignored.
    done: bool,
}

impl Gestures {
    /// Returns whether the current click ends a long press and should be ignored.
    pub(crate) fn swallows_click(&self) -> bool {
        core::mem::take(&mut self.press.borrow_mut().done)
    }
}

/// Returns handlers that open a menu on right click or long press.
#[hook]
pub(crate) fn use_gestures(dispatch: &Dispatch) -> Gestures {
    let press = use_mut_ref(Press::default);

    let context_menu = {
        let (dispatch, press) = (dispatch.clone(), press.clone());
        Callback::from(move |event: MouseEvent| {
            let Some((hit, element)) = target::of(&event) else {
                return;
            };
            event.prevent_default();
            press.borrow_mut().timer = None;

            // An event from the context-menu key has no coordinates.
            let request = match (event.client_x(), event.client_y()) {
                (0, 0) => at_element(hit, &element),
                (x, y) => target::request(hit, &element, x, y),
            };
            dispatch.dispatch(ViewChange::OpenMenu(request));
        })
    };

    let down = {
        let (dispatch, press) = (dispatch.clone(), press.clone());
        Callback::from(move |event: PointerEvent| begin_press(&event, &dispatch, &press))
    };

    let moved = {
        let press = press.clone();
        Callback::from(move |event: PointerEvent| {
            let mut press = press.borrow_mut();
            let (x, y) = press.at;
            if (event.client_x() - x).abs() > MAX_DRIFT || (event.client_y() - y).abs() > MAX_DRIFT
            {
                press.timer = None;
            }
        })
    };

    let up = {
        let press = press.clone();
        Callback::from(move |_: PointerEvent| press.borrow_mut().timer = None)
    };

    Gestures { context_menu, down, moved, up, press }
}

/// Starts timing a long press.
fn begin_press(event: &PointerEvent, dispatch: &Dispatch, press: &Rc<RefCell<Press>>) {
    press.borrow_mut().done = false;
    if event.pointer_type() == "mouse" {
        return;
    }
    let Some((hit, element)) = target::of(event) else {
        return;
    };

    let (x, y) = (event.client_x(), event.client_y());
    let dispatch = dispatch.clone();
    let later = press.clone();
    let timer = Timeout::new(LONG_PRESS_MS, move || {
        later.borrow_mut().done = true;
        dispatch.dispatch(ViewChange::OpenMenu(target::request(hit, &element, x, y)));
    });

    let mut press = press.borrow_mut();
    press.at = (x, y);
    press.timer = Some(timer);
}

/// Positions a menu next to an element, for keyboard events, which have no coordinates.
pub(crate) fn at_element(hit: Selection, element: &Element) -> MenuRequest {
    let bounds = element.get_bounding_client_rect();
    let pixels = crate::run::diagram::round;
    let x = pixels(bounds.left() + bounds.width() / 2.0);
    let y = pixels(bounds.top() + bounds.height() * 0.75);
    target::request(hit, element, x, y)
}

/// Focuses a target's element in a drawing. Returns whether it exists.
pub(crate) fn focus(drawing: &Element, hit: Selection) -> bool {
    let found =
        drawing.query_selector(&format!("[{}=\"{}\"]", target::ATTRIBUTE, target::code(hit)));
    let Ok(Some(element)) = found else {
        return false;
    };
    focus::give(&element)
}
