//! The playback bar: the beats of a run, and a slider over its steps.

use std::rc::Rc;

use coordinator_engine::analysis::narrate;
use coordinator_explain::story::{Beat, BeatKind};
use coordinator_protocols::protocol::Convention;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use crate::{
    hooks::use_element_size::use_element_size,
    run::{
        diagram::{Size, round},
        model::{
            run::Run,
            track::{LENGTH, OUTLINE_FONT, Titles, Track, percent, text_width},
        },
        store::{Action, Dispatch, Move},
    },
    widgets::counters::tally::sent_in,
};

/// The size of the bar until it is measured.
const USUAL_SIZE: Size = Size { width: 640, height: 44 };
/// The maximum number of beats to draw. A longer run shows only the current title.
const MAX_BEATS: usize = 60;
/// The number of dots for messages that fill the bar, within the limits of their size.
const DOTS_PER_BAR: u32 = 30;
/// The font size of a beat's number of messages in pixels, as in `scrubber.css`.
const COUNT_FONT: u32 = 11;
/// The distance in pixels from which a press is a drag.
const DRAG_DISTANCE: i32 = 4;

/// Returns the position of the pointer on a track that fills an element.
pub(crate) fn position_of(event: &MouseEvent, node: &NodeRef) -> Option<u32> {
    let bounds = node.cast::<Element>()?.get_bounding_client_rect();
    let part = (f64::from(event.client_x()) - bounds.left()) / bounds.width().max(1.0);
    Some(round(part.clamp(0.0, 1.0) * f64::from(LENGTH)).unsigned_abs())
}

#[derive(PartialEq, Properties)]
pub(crate) struct ScrubberProps {
    pub(crate) run: Rc<Run>,
    pub(crate) cursor: u32,
    pub(crate) range: (u32, u32),
    /// Whether the beats after the current one are left out.
    #[prop_or_default]
    pub(crate) hides_future: bool,
    /// The convention of the counters. A player without counters has no dots for its messages.
    #[prop_or_default]
    pub(crate) convention: Option<Convention>,
    pub(crate) dispatch: Dispatch,
}

/// A press goes to the stop of a beat, and a drag moves by step. Beats are not to scale, so the
/// native slider is invisible and serves only the keyboard and screen readers.
#[component]
pub(crate) fn Scrubber(props: &ScrubberProps) -> Html {
    let ScrubberProps { run, cursor, range, hides_future, dispatch, .. } = props;
    let node = use_node_ref();
    let pressed_at = use_mut_ref(|| None::<i32>);
    let track = use_memo((run.clone(), *range), |(run, range)| Track::new(&run.beats, *range));
    let pixels = use_element_size(&node, || USUAL_SIZE).width.unsigned_abs();

    let seek = dispatch.clone();
    let oninput = move |event: InputEvent| {
        if let Ok(cursor) = event.target_unchecked_into::<HtmlInputElement>().value().parse() {
            seek.dispatch(Action::Move(Move::Seek(cursor)));
        }
    };

    let on_pointer = {
        let (node, track, run, dispatch) =
            (node.clone(), track.clone(), run.clone(), dispatch.clone());
        Callback::from(move |event: PointerEvent| {
            let Some(position) = position_of(&event, &node) else { return };
            let step = track.cursor(position);

            if event.type_() == "pointerdown" && event.button() == 0 {
                pressed_at.replace(Some(event.client_x()));
                // Without the capture, a drag only ends at the edge of the bar.
                if let Some(bar) = node.cast::<Element>() {
                    _ = bar.set_pointer_capture(event.pointer_id());
                }
                let stop = run.beat_at(step).map_or(step, |beat| run.timeline.stop_of(beat));
                dispatch.dispatch(Move::Seek(stop));
            } else if event.buttons() != 1 {
                pressed_at.take();
            } else if pressed_at
                .borrow()
                .is_some_and(|x| x.abs_diff(event.client_x()) > DRAG_DISTANCE.unsigned_abs())
            {
                // No position is near this one, so every further move counts as a drag.
                pressed_at.replace(Some(i32::MIN));
                dispatch.dispatch(Move::Seek(step));
            }
        })
    };

    let spoken = match cursor.checked_sub(1) {
        None => "before the first step".to_owned(),
        Some(step) => format!("step {cursor}: {}", narrate::step(&run.trace, step)),
    };
    let beat = run.beat_at(*cursor);

    html! {
        <div ref={node} class="beats" onpointerdown={on_pointer.clone()} onpointermove={on_pointer}>
            <input type="range" min={range.0.to_string()} max={range.1.to_string()} step="1" value={cursor.to_string()}
                aria-label="Position in the run" aria-valuetext={spoken} {oninput} />
            <div class="beats-done" style={format!("width:{}", percent(track.position(*cursor)))} />
            <Beats run={run.clone()} track={track.clone()} current={beat.map(|beat| beat.first_step)} {pixels}
                hides_future={*hides_future} />
            if let Some(convention) = props.convention && run.capabilities().has_costs() && run.beats.len() <= MAX_BEATS {
                { messages(props, convention, &track, pixels) }
            }
        </div>
    }
}

/// Renders a dot for each message that a beat has sent. If any beat of the run lacks the room for
/// that, all show their number.
fn messages(props: &ScrubberProps, convention: Convention, track: &Track, pixels: u32) -> Html {
    let ScrubberProps { run, cursor, .. } = props;
    let dot = (pixels / DOTS_PER_BAR).clamp(6, 9);
    let beats = || run.beats.iter().filter(|beat| track.width(beat) > 0);
    let has_dots = beats().all(|beat| {
        sent_in(&run.trace, beat, run.end(), convention) * dot <= track.room(beat, pixels)
    });

    let count = |beat: &Beat| {
        let sent = sent_in(&run.trace, beat, *cursor, convention);
        let width = text_width(&sent.to_string(), COUNT_FONT);
        (sent > 0 && (has_dots || width <= track.room(beat, pixels))).then_some(sent)
    };

    html! {
        <div aria-hidden="true">
            for (beat, sent) in beats().filter_map(|beat| Some((beat, count(beat)?))) {
                <div class="beat-messages" style={track.span(beat.first_step - 1, beat.last_step)}>
                    if has_dots {
                        <i class="message-dots" style={format!("--dots:{sent};--dot:{dot}px")} />
                    } else {
                        { sent }
                    }
                </div>
            }
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct BeatsProps {
    run: Rc<Run>,
    track: Rc<Track>,
    /// The first step of the current beat.
    current: Option<u32>,
    /// The width of the bar.
    pixels: u32,
    hides_future: bool,
}

/// Renders the beats and the places of the author's notes.
#[component]
fn Beats(props: &BeatsProps) -> Html {
    let BeatsProps { run, track, current, pixels, hides_future } = props;
    let mut drawn: &[Beat] = if run.beats.len() <= MAX_BEATS { &run.beats } else { &[] };
    let titles = if drawn.is_empty() { Titles::Outline } else { track.titles(drawn, *pixels) };
    if *hides_future {
        drawn = &drawn[..drawn.partition_point(|beat| Some(beat.first_step) <= *current)];
    }

    let segment = |beat: &Beat| {
        let class = classes!(
            "beat",
            (titles == Titles::Small).then_some("is-small"),
            (*current == Some(beat.first_step)).then_some("is-current"),
            (run.fault_of(beat).is_some() || beat.kind() == BeatKind::Violation)
                .then_some("is-fault")
        );
        html! {
            <div {class} style={track.span(beat.first_step - 1, beat.last_step)} title={beat.caption.clone()}>
                if titles != Titles::Outline { { &beat.title } }
            </div>
        }
    };

    html! {
        <div aria-hidden="true">
            { for drawn.iter().filter(|beat| track.width(beat) > 0).map(segment) }
            if titles == Titles::Outline {
                { outline(props, drawn) }
            }
            for (cursor, _) in &run.notes {
                <i class="mark-note" style={format!("left:{}", percent(track.position(*cursor)))} />
            }
        </div>
    }
}

/// Renders the current title, and the titles of the `drawn` beats that have room beside it.
fn outline(BeatsProps { run, track, current, pixels, .. }: &BeatsProps, drawn: &[Beat]) -> Html {
    let now = current.and_then(|step| run.beat_at(step)).map(|beat| {
        let at = percent(track.position(beat.first_step - 1));
        let width = text_width(&beat.title, OUTLINE_FONT);
        html! { <span class="beats-now" style={format!("--at:{at};--width:{width}px")}>{ &beat.title }</span> }
    });

    html! {
        <>
            for (left, title) in track.outline(drawn, *current, *pixels) {
                <span class="beats-outline" style={format!("left:{}", percent(left))}>{ title }</span>
            }
            { now }
        </>
    }
}
