//! A screen of a tour: a picture, a few words and one button, in the view of a presentation.

use wasm_bindgen::JsCast as _;
use web_sys::EventTarget;
use yew::prelude::*;

use super::{
    controls::icon::{Icon, IconButton},
    presentation::{self, Progress, is_within},
};
use crate::{
    hooks::{use_keys::is_for_the_page, use_listener::use_listener},
    platform::{focus, fullscreen, media::reduced_motion, page},
    run::store::{Dispatch, Move, Transport},
};

/// The styles, bundled with this code to keep them out of the first load.
pub(crate) const STYLE: &str = include_str!("slide.css");

/// The direction of a move through a tour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Direction {
    Back,
    Forward,
}

/// The parts of a slide that come from its tour.
#[derive(Clone, PartialEq)]
pub struct TourFrame {
    pub(crate) heading: AttrValue,
    /// The words with which the scene opens.
    pub(crate) text: AttrValue,
    /// The links to the scenes.
    pub(crate) dots: Html,
    pub(crate) is_first: bool,
    /// Leaves the scene.
    pub(crate) on_leave: Callback<Direction>,
}

impl TourFrame {
    /// Returns the callback that plays a scene to its next note, or returns to its previous one.
    /// It leaves the scene at its `start` and at its end.
    pub(crate) fn on_move(
        &self,
        Progress { cursor, end, playing, .. }: Progress,
        start: u32,
        dispatch: &Dispatch,
    ) -> Callback<Direction> {
        let (on_leave, dispatch) = (self.on_leave.clone(), dispatch.clone());
        Callback::from(move |direction| match direction {
            Direction::Back if cursor <= start => on_leave.emit(direction),
            Direction::Back => dispatch.dispatch(Move::PrevNote),
            Direction::Forward if cursor == end => on_leave.emit(direction),
            Direction::Forward if playing || reduced_motion() => dispatch.dispatch(Move::NextNote),
            Direction::Forward => dispatch.dispatch(Transport::Play),
        })
    }
}

/// The properties of a [`Slide`].
#[derive(PartialEq, Properties)]
pub(crate) struct SlideProps {
    pub(crate) frame: TourFrame,
    /// The words below the picture, of which the first sentence is emphasised.
    pub(crate) words: AttrValue,
    /// The label of the button that moves forward. The ending has none.
    #[prop_or(Some("Continue"))]
    pub(crate) forward: Option<&'static str>,
    /// The label and the URL of the link that opens the picture outside the tour.
    #[prop_or_default]
    pub(crate) exit: Option<(&'static str, String)>,
    /// Whether the scene has not moved yet.
    pub(crate) is_at_start: bool,
    /// Whether the words change too often for a screen reader.
    #[prop_or_default]
    pub(crate) is_playing: bool,
    pub(crate) on_move: Callback<Direction>,
    /// The picture.
    pub(crate) children: Html,
}

/// Renders a slide in place of the whole page.
#[component]
pub(crate) fn Slide(props: &SlideProps) -> Html {
    let SlideProps { frame, words, forward, exit, on_move, .. } = props;
    use_moving_keys(on_move, |event| match &*event.key() {
        " " | "Enter" if is_within(event, "button, a") => None,
        "PageDown" | "ArrowRight" | "ArrowDown" | " " | "Enter" => Some(Direction::Forward),
        "PageUp" | "ArrowLeft" | "ArrowUp" => Some(Direction::Back),
        _ => None,
    });
    let can_go_back = !(frame.is_first && props.is_at_start);
    // A move can remove the control that has made it.
    use_effect_with((*forward, can_go_back), |_| {
        if focus::is_lost() {
            focus::give_first(".slide");
        }
    });

    let (lead, rest) = words.split_at(first_sentence(words));
    let on_full_screen = |_| {
        if fullscreen::is_on() {
            fullscreen::leave();
        } else {
            fullscreen::enter();
        }
        // Space must go on to continue the tour, and not press this button again.
        focus::give_first(".slide");
    };
    let slide = html! {
        <main class="present slide" tabindex="-1">
            <style>{ presentation::STYLE }{ STYLE }</style>
            <header>
                <h1>{ &frame.heading }</h1>
                { frame.dots.clone() }
                <div>
                    if let Some((label, url)) = exit { <a href={page::root() + url}>{ *label }</a> }
                    <IconButton icon={Icon::Present} name="Full screen" onclick={on_full_screen} />
                </div>
            </header>
            <div class="slide-picture">{ props.children.clone() }</div>
            <p class="slide-words" aria-live={if props.is_playing { "off" } else { "polite" }}>
                <strong>{ lead }</strong>{ rest }
            </p>
            <div class="slide-buttons">
                <button type="button" class="plain" disabled={!can_go_back} onclick={on_move.reform(|_| Direction::Back)}>{ "Back" }</button>
                if let Some(label) = *forward {
                    <button type="button" class="primary" onclick={on_move.reform(|_| Direction::Forward)}>{ label }</button>
                }
            </div>
        </main>
    };
    focus::first("body").map_or_default(|body| create_portal(slide, body))
}

/// Moves through a tour by the keys to which `direction_of` gives a direction.
#[hook]
pub(crate) fn use_moving_keys(
    on_move: &Callback<Direction>,
    direction_of: fn(&KeyboardEvent) -> Option<Direction>,
) {
    let onkey = use_callback(on_move.clone(), move |event: Event, on_move| {
        let Some(event) = event.dyn_ref::<KeyboardEvent>() else { return };
        let has_modifier = event.ctrl_key() || event.meta_key() || event.alt_key();
        if !has_modifier
            && is_for_the_page(event)
            && let Some(direction) = direction_of(event)
        {
            event.prevent_default();
            on_move.emit(direction);
        }
    });
    use_listener(|| web_sys::window()?.document().map(EventTarget::from), "keydown", onkey);
}

/// Returns the length of a text's first sentence, in bytes.
fn first_sentence(text: &str) -> usize {
    let ends = [". ", "? ", "! ", "\n"].into_iter().filter_map(|end| text.find(end));
    ends.min().map_or(text.len(), |place| place + 1)
}
