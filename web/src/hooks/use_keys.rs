//! Global keyboard shortcuts. They are disabled while the user types in a field.

use wasm_bindgen::JsCast;
use web_sys::{Event, EventTarget, HtmlInputElement, KeyboardEvent};
use yew::prelude::*;

use super::use_listener::use_listener;
use crate::{
    platform::dialog,
    routes::Screen,
    run::store::{Action, Dispatch, Edit, Move, Pace, Transport, ViewChange},
};

/// The id of the dialog that lists the keys.
pub(crate) const HELP_DIALOG: &str = "help";

/// Installs the page's keyboard shortcuts.
#[hook]
pub(crate) fn use_keys(screen: Screen, dispatch: &Dispatch) {
    let dispatch = dispatch.clone();
    let on_key = use_callback(screen, move |event: Event, screen| {
        let Some(event) = event.dyn_ref::<KeyboardEvent>() else {
            return;
        };
        let focus = Focus::of(event);
        // Presentation mode has its own key bindings, except for Undo and Redo.
        if !is_ours(event, focus) || (*screen == Screen::Present && !is_command(event)) {
            return;
        }

        if event.key() == "?" {
            event.prevent_default();
            dialog::open(HELP_DIALOG);
        } else if let Some(action) =
            action(event, focus).filter(|action| *screen == Screen::Play || is_everywhere(action))
        {
            event.prevent_default();
            dispatch.dispatch(action);
        }
    });

    let document = || web_sys::window().and_then(|window| window.document()).map(EventTarget::from);
    use_listener(document, "keydown", on_key);
}

/// Installs page-wide playback shortcuts, which are active while `heeded` is true.
#[hook]
pub(crate) fn use_run_keys(heeded: bool, dispatch: &Dispatch) {
    let dependencies = (heeded, dispatch.clone());
    let on_key = use_callback(dependencies, |event: Event, (heeded, dispatch)| {
        if *heeded
            && let Some(event) = event.dyn_ref::<KeyboardEvent>()
            && let Some(action) = action_of(event)
        {
            event.prevent_default();
            dispatch.dispatch(action);
        }
    });
    use_listener(|| web_sys::window()?.document().map(EventTarget::from), "keydown", on_key);
}

/// Returns the action for a key, unless the focused element handles that key.
pub(crate) fn action_of(event: &KeyboardEvent) -> Option<Action> {
    let focus = Focus::of(event);
    if is_ours(event, focus) { action(event, focus) } else { None }
}

/// Returns whether the page, rather than the focused element, should handle a key.
pub(crate) fn is_for_the_page(event: &KeyboardEvent) -> bool {
    is_ours(event, Focus::of(event))
}

fn is_ours(event: &KeyboardEvent, focus: Focus) -> bool {
    let taken = match focus {
        Focus::Typing => true,
        // In a list of choices, typing a letter selects a matching one.
        Focus::Choosing => event.key() != "Escape" && !is_command(event),
        Focus::Control | Focus::Arrows | Focus::Page => false,
    };
    !taken && !event.default_prevented() && !dialog::is_open()
}

/// Returns whether a command modifier key is held.
pub(crate) fn is_command(event: &KeyboardEvent) -> bool {
    event.ctrl_key() || event.meta_key()
}

/// The kind of focused element, which determines the keys that it consumes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Focus {
    /// A text field.
    Typing,
    /// A control that Space activates.
    Control,
    /// A list of choices, which consumes letters and arrow keys.
    Choosing,
    /// A control that consumes arrow keys, such as a slider.
    Arrows,
    /// Any other element.
    Page,
}

impl Focus {
    fn of(event: &KeyboardEvent) -> Self {
        let element = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        let Some(element) = element else {
            return Self::Page;
        };
        if let Some(input) = element.dyn_ref::<HtmlInputElement>() {
            return match input.type_().as_str() {
                "range" | "radio" => Self::Arrows,
                "checkbox" | "button" | "file" => Self::Control,
                _ => Self::Typing,
            };
        }

        let is = |selector: &str| element.closest(selector).ok().flatten().is_some();
        if is("textarea, [contenteditable]") {
            Self::Typing
        } else if is("select, [role=menu]") {
            Self::Choosing
        } else if is("[role=tablist]") {
            Self::Arrows
        } else if is("button, a[href], summary, label, [role=button]") {
            Self::Control
        } else {
            Self::Page
        }
    }
}

/// Returns whether a shortcut works on every screen, including those that show no run.
const fn is_everywhere(action: &Action) -> bool {
    matches!(action, Action::Edit(Edit::Undo | Edit::Redo) | Action::View(ViewChange::Dismiss))
}

fn action(event: &KeyboardEvent, focus: Focus) -> Option<Action> {
    let command = is_command(event);
    let key = event.key();
    if command || event.alt_key() {
        let undo = command && !event.alt_key() && key.eq_ignore_ascii_case("z");
        return undo.then(|| {
            if event.shift_key() { Action::Edit(Edit::Redo) } else { Action::Edit(Edit::Undo) }
        });
    }

    let has_arrows = focus != Focus::Arrows;
    Some(match (key.as_str(), event.shift_key()) {
        (" ", _) if focus == Focus::Page => Action::Transport(Transport::Toggle),
        (".", _) => Action::Transport(Transport::Toggle),
        ("ArrowLeft", true) if has_arrows => Action::Move(Move::StepBack),
        ("ArrowRight", true) if has_arrows => Action::Move(Move::StepOn),
        ("ArrowLeft", false) if has_arrows => Action::Move(Move::PrevPhase),
        ("ArrowRight", false) if has_arrows => Action::Move(Move::NextPhase),
        ("m", false) => Action::Move(Move::NextMarker),
        ("M", true) => Action::Move(Move::PrevMarker),
        ("Home", _) if has_arrows => Action::Move(Move::Home),
        ("End", _) if has_arrows => Action::Move(Move::End),
        ("[", _) => Action::Pace(Pace::Slower),
        ("]", _) => Action::Pace(Pace::Faster),
        ("p", false) => Action::Move(Move::NextPhase),
        ("P", true) => Action::Move(Move::PrevPhase),
        ("r" | "R", _) => Action::Move(Move::Restart),
        ("f" | "F", _) => Action::Move(Move::Follow),
        ("k" | "K", _) => Action::View(ViewChange::TogglePast),
        ("Escape", _) => Action::View(ViewChange::Dismiss),
        _ => return None,
    })
}
