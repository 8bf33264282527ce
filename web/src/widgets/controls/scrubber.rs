//! The step slider and its key-event markers.

use std::rc::Rc;

use coordinator_core::{analysis::narrate, num::bounded};
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::step_preview::StepPreviewProps;
use crate::{
    run::{
        model::{
            markers::{Marker, MarkerKind, blocked_stretches},
            run::Run,
        },
        store::{Action, Dispatch},
    },
    widgets::lazy::{Lazy, lazy},
};

/// Marks of one kind that are closer than this, in thousandths of the track, are painted once.
const RESOLUTION: u32 = 1_000 / 160;

/// Renders the slider for the cursors from `first` to `last`.
pub fn scrubber(
    run: &Rc<Run>,
    cursor: u32,
    (first, last): (u32, u32),
    dispatch: &Dispatch,
) -> Html {
    let seek = dispatch.clone();
    let oninput = Callback::from(move |event: InputEvent| {
        let input = event.target().and_then(|it| it.dyn_into::<HtmlInputElement>().ok());
        if let Some(cursor) = input.and_then(|it| it.value().parse().ok()) {
            seek.dispatch(Action::Seek(cursor));
        }
    });
    let spoken = match cursor.checked_sub(1) {
        None => "before the first step".to_owned(),
        Some(step) => format!("step {cursor}: {}", narrate::step(&run.trace, step)),
    };
    let preview = StepPreviewProps { run: run.clone(), track: (first, last) };
    html! {
        <div class="scrubber">
            <Marks run={run.clone()} track={Track { first, last }} dispatch={dispatch.clone()} />
            <input
                type="range"
                min={first.to_string()}
                max={last.to_string()}
                step="1"
                value={cursor.to_string()}
                aria-label="Position in the run"
                aria-valuetext={spoken}
                {oninput}
            />
            { lazy(Lazy::StepPreview(preview)) }
        </div>
    }
}

/// The properties of the [`Marks`].
#[derive(Clone, PartialEq, Properties)]
struct MarksProps {
    run: Rc<Run>,
    track: Track,
    dispatch: Dispatch,
}

/// The slider's cursor range.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Track {
    first: u32,
    last: u32,
}

impl Track {
    fn has(self, cursor: u32) -> bool {
        (self.first..=self.last).contains(&cursor)
    }

    fn thousandths(self, cursor: u32) -> u32 {
        let length = u64::from(self.last.saturating_sub(self.first).max(1));
        let part = cursor.clamp(self.first, self.last.max(self.first)) - self.first;
        bounded(u64::from(part) * 1_000 / length)
    }
}

/// Renders the key event markers, once per run.
#[component]
fn Marks(props: &MarksProps) -> Html {
    let MarksProps { run, track, dispatch } = props;
    let place = |marker: &Marker| track.thousandths(marker.step + 1) / RESOLUTION;
    let mut marks: Vec<&Marker> = Vec::new();
    for marker in run.markers.iter().filter(|marker| track.has(marker.step + 1)) {
        let mut near = marks.iter().rev().take_while(|other| place(other) == place(marker));
        if !near.any(|other| other.kind.word() == marker.kind.word()) {
            marks.push(marker);
        }
    }
    // A process may learn the outcome as soon as it recovers. Offset the recovery marker so that both are visible.
    let is_beside = |marker: &Marker| {
        matches!(marker.kind, MarkerKind::Recovered(_))
            && marks.iter().any(|other| other.kind != marker.kind && place(other) == place(marker))
    };
    let blocked = blocked_stretches(&run.trace).into_iter();
    let blocked = blocked.map(|(first, last)| (track.thousandths(first), track.thousandths(last)));
    html! {
        <svg class="marks" aria-hidden="true" width="100%" height="100%">
            for (first, last) in blocked.filter(|(first, last)| first < last) {
                <rect
                    key={first}
                    class="mark-blocked"
                    x={percent(first)}
                    y="62%"
                    width={percent(last - first)}
                    height="6"
                />
            }
            for marker in &marks {
                { mark(**marker, track.thousandths(marker.step + 1), is_beside(marker), dispatch) }
            }
        </svg>
    }
}

/// Renders a marker that seeks to its event when clicked. Keyboard users have the key event buttons.
fn mark(marker: Marker, thousandths: u32, is_beside: bool, dispatch: &Dispatch) -> Html {
    let dispatch = dispatch.clone();
    let onclick =
        Callback::from(move |_: MouseEvent| dispatch.dispatch(Action::Seek(marker.step + 1)));
    // A note often shares its step with another marker, so it is drawn below the slider. Its click area is smaller
    // there, so that it does not cover the slider or the buttons.
    let (y, top, height) =
        if marker.kind == MarkerKind::Noted { ("33", "2", "9") } else { ("0", "-4", "20") };
    html! {
        <svg
            key={format!("{} {}", marker.step, marker.kind.word())}
            x={percent(thousandths)}
            {y}
            overflow="visible"
            {onclick}
        >
            <g transform={is_beside.then_some("translate(-9)")}>
                <rect class="mark-room" x="-8" y={top} width="16" {height} />
                <path class={format!("mark mark-{}", marker.kind.word())} d={marker.kind.path()} />
            </g>
        </svg>
    }
}

fn percent(thousandths: u32) -> String {
    format!("{}.{}%", thousandths / 10, thousandths % 10)
}
