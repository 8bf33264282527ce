//! The full-screen frame for presenting a run or a comparison with a keyboard, clicker or touch
//! screen.

use wasm_bindgen::JsCast;
use web_sys::{Element, Event, EventTarget, KeyboardEvent};
use yew::prelude::*;

use super::controls::{
    icon::{Icon, IconButton},
    transport::speed_word,
};
use crate::{
    hooks::{use_keys::is_for_the_page, use_listener::use_listener},
    platform::{focus, fullscreen},
    routes::Screen,
    run::store::{Action, Dispatch, Move, Pace, Speed, State, Transport, ViewChange},
};

/// The styles, bundled with this code to keep them out of the first load.
pub(crate) const STYLE: &str = include_str!("presentation.css");

/// Selects the parts in which a click has a meaning of its own.
const CONTROLS: &str = "button, a, :is(.scene, .shown) .stage-slot, .quorum-help, .conclusion, .twins, \
    .present-foot, .popover, .menu-layer, .message-menu";

/// Returns the keyboard hints, which are shown until the first key press or click.
const fn keys(has_notes: bool) -> [(&'static str, &'static str); 5] {
    [
        ("← →", "previous or next beat"),
        if has_notes {
            ("Page ↑ ↓", "previous or next note")
        } else {
            ("Shift ← →", "one step")
        },
        ("Space", "play"),
        ("[ ]", "slower, faster"),
        ("Esc", "exit"),
    ]
}

/// The playback state of a presentation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Progress {
    /// The number of steps shown.
    pub(crate) cursor: u32,
    /// The total number of steps.
    pub(crate) end: u32,
    /// Whether playback is running.
    pub(crate) playing: bool,
    /// The selected speed.
    pub(crate) speed: Speed,
    /// Whether any step has a note.
    pub(crate) has_notes: bool,
}

impl Progress {
    /// Returns the playback state of a run.
    pub(crate) fn of(state: &State) -> Self {
        let State { cursor, speed, .. } = *state;
        let end = state.run.end();
        let has_notes = !state.run.notes.is_empty();
        Self { cursor, end, playing: state.is_playing(), speed, has_notes }
    }
}

/// The properties of a [`Presentation`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PresentationProps {
    /// The title.
    pub(crate) title: AttrValue,
    /// The playback state.
    pub(crate) progress: Progress,
    /// The dispatcher for navigation. Going to [`Screen::Play`] ends the presentation.
    pub(crate) dispatch: Dispatch,
    /// The controls beside the title.
    #[prop_or_default]
    pub(crate) tools: Html,
    /// The content below the title.
    pub(crate) children: Html,
}

/// Renders the presentation frame.
#[component]
pub(crate) fn Presentation(props: &PresentationProps) -> Html {
    let PresentationProps { title, progress, dispatch, tools, children } = props;
    let knows_controls = use_state_eq(|| false);
    let document = || web_sys::window()?.document().map(EventTarget::from);

    let knows_keys = knows_controls.setter();
    let dependencies = (*progress, dispatch.clone());
    let onkey = use_callback(dependencies.clone(), move |event: Event, (progress, dispatch)| {
        let Some(event) = event.dyn_ref::<KeyboardEvent>() else { return };
        let presses_button = is_within(event, "button, summary") && event.key() == " ";
        let closes_popover =
            event.key() == "Escape" && is_within(event, ".present:has(:popover-open)");
        let has_modifier = event.ctrl_key() || event.meta_key() || event.alt_key();
        if presses_button || closes_popover || has_modifier || !is_for_the_page(event) {
            return;
        }

        if let Some(action) = action(&event.key(), progress) {
            let action = by_step(action, event.shift_key());
            event.prevent_default();
            knows_keys.set(true);
            dispatch.dispatch(action);
        }
    });
    use_listener(document, "keydown", onkey);

    let knows_taps = knows_controls.setter();
    let onclick = use_callback(dependencies, move |event: MouseEvent, (progress, dispatch)| {
        // A click from a screen reader has no coordinates.
        if event.detail() == 0 {
            return;
        }

        knows_taps.set(true);
        // Space must go on to play the run, and not press the same button again.
        if is_within(&event, "button, summary") && !is_within(&event, ".menu-layer, .message-menu")
        {
            focus::give_first("main");
        }
        if is_within(&event, CONTROLS) {
            return;
        }

        let screen = event.current_target().and_then(|target| target.dyn_into::<Element>().ok());
        let Some(width) = screen.map(|screen| screen.client_width()) else { return };
        if let Some(action) = action(key_at(event.client_x(), width), progress) {
            dispatch.dispatch(action);
        }
    });

    // The browser does not deliver the Escape key that exits full screen, so watch for the exit
    // itself.
    let on_fullscreen_change = use_callback(dispatch.clone(), |_: Event, dispatch| {
        if !fullscreen::is_on() {
            dispatch.dispatch(ViewChange::Go(Screen::Play));
        }
    });
    use_listener(document, "fullscreenchange", on_fullscreen_change);
    use_effect_with((), |()| fullscreen::leave);

    let end = dispatch.on_click(ViewChange::Go(Screen::Play));
    html! {
        <main class="present" tabindex="-1" {onclick}>
            <style>{ STYLE }</style>
            <header class="present-head">
                <h1>{ title }</h1>
                { tools.clone() }
                if progress.speed != Speed::default() {
                    <p>{ format!("speed {}", speed_word(progress.speed.percent())) }</p>
                }
                <IconButton icon={Icon::Cross} name="End the presentation" hint="Esc" onclick={end} />
            </header>
            { children.clone() }
            if !*knows_controls {
                <p class="present-keys">
                    { for keys(progress.has_notes).map(|(key, what)| html! { <span><kbd>{ key }</kbd>{ what }</span> }) }
                </p>
                <p class="present-keys of-touch">{ "Tap to continue. Tap the left side to go back." }</p>
            }
        </main>
    }
}

/// Returns whether the target of an event is in an element that matches `selector`.
pub(super) fn is_within(event: &Event, selector: &str) -> bool {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    target.is_some_and(|target| matches!(target.closest(selector), Ok(Some(_))))
}

/// Maps a click to a clicker key: back in the left third of the screen, forward elsewhere.
const fn key_at(x: i32, width: i32) -> &'static str {
    if x < width / 3 { "PageUp" } else { "PageDown" }
}

/// Returns the action for a key. Arrow keys move by beat. Clicker keys move between notes, playing
/// the steps in between, or by beat if there are no notes.
fn action(key: &str, progress: &Progress) -> Option<Action> {
    let Progress { cursor, end, playing, has_notes, .. } = *progress;
    Some(match key {
        // During playback, skip straight to the next note.
        "PageDown" if has_notes && playing => Action::Move(Move::NextNote),
        // Do not restart at the end of the run.
        "PageDown" if cursor == end => return None,
        "PageDown" if has_notes => Action::Transport(Transport::Play),
        "PageDown" | "ArrowRight" | "ArrowDown" => Action::Move(Move::NextPhase),
        "PageUp" if has_notes => Action::Move(Move::PrevNote),
        "PageUp" | "ArrowLeft" | "ArrowUp" => Action::Move(Move::PrevPhase),
        " " => Action::Transport(Transport::Toggle),
        "[" => Action::Pace(Pace::Slower),
        "]" => Action::Pace(Pace::Faster),
        "Home" => Action::Move(Move::Home),
        "End" => Action::Move(Move::End),
        "Escape" => Action::View(ViewChange::Go(Screen::Play)),
        _ => return None,
    })
}

/// Turns a move by beat into a move by step while Shift is held.
fn by_step(action: Action, shift: bool) -> Action {
    match action {
        Action::Move(Move::NextPhase) if shift => Action::Move(Move::StepOn),
        Action::Move(Move::PrevPhase) if shift => Action::Move(Move::StepBack),
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_engine::scenario::{Draft, Link, Scenario, entry};
    use yew::Reducible;

    use super::*;
    use crate::run::model::{notes::with_text_at, run::Run};

    fn presented(scenario: Scenario) -> Rc<State> {
        Rc::new(State::new(&Link::new(scenario)))
            .reduce(Action::View(ViewChange::Go(Screen::Present)))
    }

    fn press(state: Rc<State>, keys: &[&str]) -> Rc<State> {
        let pressed = |state: Rc<State>, key: &&str| match action(key, &Progress::of(&state)) {
            Some(action) => state.reduce(action),
            None => state,
        };
        keys.iter().fold(state, pressed)
    }

    #[test]
    fn a_remote_control_goes_from_note_to_note_and_plays_what_lies_between() {
        let mut scenario = entry("2pc-commit").expect("it is in the library").scenario();
        for cursor in [4, 9] {
            let notes = with_text_at(&Run::of(&scenario), cursor, "Look.");
            scenario = Draft { notes, ..scenario.draft() }.build().expect("it is valid");
        }
        let state = press(presented(scenario), &["PageDown"]);
        assert_eq!((state.cursor, state.is_playing()), (0, true));
        let state = press(state, &["PageDown"]);
        assert_eq!((state.cursor, state.is_playing()), (4, false));
        let state = press(state, &["PageDown", "PageDown"]);
        assert_eq!(state.cursor, 9);
        assert_eq!(press(state.clone(), &["PageUp"]).cursor, 4);
        assert_eq!(press(state.clone(), &["PageUp", "PageUp"]).cursor, 0);
        let end = press(state, &["PageDown", "PageDown", "PageDown"]);
        assert_eq!((end.cursor, end.is_playing()), (end.run.end(), false));
    }

    #[test]
    fn a_click_is_a_key_of_the_remote_control() {
        assert_eq!(
            [0, 129, 130, 389].map(|x| key_at(x, 390)),
            ["PageUp", "PageUp", "PageDown", "PageDown"]
        );
    }

    #[test]
    fn without_notes_it_goes_from_beat_to_beat() {
        let state = presented(entry("2pc-commit").expect("it is in the library").scenario());
        let first = state.run.timeline.stop_of(&state.run.beats[0]);
        assert_eq!(press(state.clone(), &["PageDown"]).cursor, first);
        assert_eq!(press(state.clone(), &["ArrowRight", "ArrowRight", "ArrowLeft"]).cursor, first);
        assert_eq!(press(state.clone(), &["Escape"]).screen, Screen::Play);
        assert!(Rc::ptr_eq(&press(state.clone(), &["x", "Tab"]), &state));
    }
}
