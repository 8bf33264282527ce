//! The sequence diagram: one lane per process, with time running to the right.
//!
//! The layout is computed once per run and zoom level, and only visible chunks are rendered. The cursor, the shading of
//! future steps and the selection are lightweight overlays.

mod chunk;
mod highlight;
mod keys;
mod scroll;

use core::ops::Range;
use std::rc::Rc;

use coordinator_core::{num::bounded, protocol::ProcessId};
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::prelude::*;

use crate::{
    hooks::{target, use_element_size::use_element_size, use_gestures::use_gestures},
    run::{
        diagram::{
            columns::{NORMAL_ZOOM, ZOOMS},
            round,
            space_time::Picture,
        },
        model::run::Run,
        store::{Action, Dispatch, Selection},
    },
    widgets::window::diagram_room,
};
use chunk::{Chunk, Far};
pub(crate) use chunk::{arrow, mark};
use highlight::highlight;
pub(crate) use highlight::{just_now, strong_arrow};
pub(crate) use keys::OWN_KEYS;
use keys::use_zoom_keys;
use scroll::{use_filled, use_window};

/// The properties of [`SpaceTime`].
#[derive(Clone, PartialEq, Properties)]
pub struct SpaceTimeProps {
    /// The run.
    pub run: Rc<Run>,
    /// The number of steps shown.
    pub cursor: u32,
    /// The selection.
    pub selection: Selection,
    /// Renders an overlay, including any visible marks of the latest step.
    #[prop_or_default]
    pub over: Option<Callback<Sheet, Html>>,
    /// The action dispatcher.
    pub dispatch: Dispatch,
}

/// The rendered part of a diagram.
#[derive(Clone)]
pub struct Sheet {
    /// The complete layout.
    pub picture: Rc<Picture>,
    /// The chunks that are drawn.
    pub chunks: Range<i32>,
}

/// The attribute that holds the cursor just after a mark.
const SEEK: &str = "data-cursor";

/// Renders the sequence diagram.
#[component]
pub fn SpaceTime(props: &SpaceTimeProps) -> Html {
    let (root, scroller, sheet) = (use_node_ref(), use_node_ref(), use_node_ref());
    let room = use_element_size(&root, diagram_room);
    let zoom = use_state_eq(|| NORMAL_ZOOM);
    let picture = use_memo((props.run.clone(), *zoom, room.height), |(run, zoom, height)| {
        Picture::new(&run.trace, &run.timeline, ZOOMS[*zoom], *height)
    });
    let chunks = use_window(&scroller, &picture, props.cursor, room);
    let drawn = use_filled(&picture, &chunks, props.cursor);
    let gestures = use_gestures(&props.dispatch);
    let to_zoom = {
        let zoom = zoom.setter();
        Callback::from(move |place: usize| zoom.set(place.min(ZOOMS.len() - 1)))
    };
    use_zoom_keys(&root, *zoom, &to_zoom);

    let onclick = {
        let (dispatch, gestures) = (props.dispatch.clone(), gestures.clone());
        let (picture, sheet) = (picture.clone(), sheet.clone());
        Callback::from(move |event: MouseEvent| {
            if !gestures.swallows_click()
                && let Some(action) = click(&event, &picture, &sheet)
            {
                dispatch.dispatch(action);
            }
        })
    };
    let (width, height) = (picture.columns.width(), picture.lanes.height());
    let x = picture.columns.x(props.cursor);
    let last =
        props.cursor.checked_sub(1).and_then(|step| props.run.trace.steps.get(step as usize));
    let tick = last.map_or(0, |step| step.at.0);
    html! {
        <div ref={root} class="space-time" role="group" aria-label="Sequence diagram">
            <div ref={scroller} class="st-scroll" tabindex="0" role="group"
                aria-label="One lane per process, with time running to the right. In Play, the Events tab \
                        has the same information as text."
                {onclick} oncontextmenu={gestures.context_menu} onpointerdown={gestures.down}
                onpointermove={gestures.moved} onpointerup={gestures.up.clone()}
                onpointercancel={gestures.up}>
                <div class="st-whole" style={format!("height:{height}px")}>
                    <LaneNames run={props.run.clone()} picture={picture.clone()} selection={props.selection} />
                    <div ref={sheet} class="st-sheet" style={format!("width:{width}px;height:{height}px")}>
                        <Lanes picture={picture.clone()} />
                        <Far picture={picture.clone()} first={chunks.start} end={chunks.end} />
                        <div>
                            for nth in drawn {
                                <Chunk key={nth} {nth} picture={picture.clone()} />
                            }
                        </div>
                        if props.cursor < props.run.end() || props.over.is_some() {
                            <div class="st-future" style={format!("transform:translateX({x}px)")}></div>
                        }
                        { highlight(&picture, props.selection) }
                        <div class="st-cursor" data-tick={tick.to_string()} style={format!("transform:translateX({x}px)")}></div>
                        if let Some(over) = &props.over {
                            { over.emit(Sheet { picture: picture.clone(), chunks }) }
                        } else {
                            { just_now(&picture, props.cursor) }
                        }
                    </div>
                </div>
            </div>
            { zoom_buttons(*zoom, &to_zoom) }
        </div>
    }
}

/// Returns the action for a click.
fn click(event: &MouseEvent, picture: &Picture, sheet: &NodeRef) -> Option<Action> {
    let hit = event.target().and_then(|hit| hit.dyn_into::<Element>().ok());
    let mark = hit.and_then(|hit| hit.closest(&format!("[{SEEK}]")).ok().flatten());
    let cursor = mark.and_then(|mark| mark.get_attribute(SEEK)?.parse().ok());
    if let Some(cursor) = cursor {
        return Some(Action::Seek(cursor));
    }
    if let Some((hit, _)) = target::of(event) {
        return Some(Action::Select(hit));
    }
    let left = round(sheet.cast::<Element>()?.get_bounding_client_rect().left());
    Some(Action::Seek(picture.columns.cursor_at(event.client_x() - left)))
}

#[derive(PartialEq, Properties)]
struct LaneNamesProps {
    run: Rc<Run>,
    picture: Rc<Picture>,
    selection: Selection,
}

/// The process names. As a component, they are not rendered again when the cursor moves.
#[component]
fn LaneNames(props: &LaneNamesProps) -> Html {
    let picture = &props.picture;
    let setup = &props.run.trace.setup;
    let top = picture.lanes.y(ProcessId(0)) - picture.lanes.pitch / 2;
    let name = |id: ProcessId| {
        let class = classes!(
            "st-name",
            (props.selection == Selection::Process(id)).then_some("is-selected")
        );
        html! {
            <button key={id.0} type="button" {class} tabindex="-1"
                style={format!("height:{}px", picture.lanes.pitch)}
                data-target={target::code(Selection::Process(id))}>{ setup.display_name(id) }</button>
        }
    };
    html! {
        <div class="st-names" style={format!("padding-top:{top}px")}>
            { for setup.ids().map(name) }
        </div>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct LanesProps {
    picture: Rc<Picture>,
}

/// Renders the lane lines.
#[component]
fn Lanes(props: &LanesProps) -> Html {
    let lanes = props.picture.lanes;
    let line = |nth: i32| {
        let y = lanes.y(ProcessId(bounded(nth)));
        html! { <div key={nth} class="st-lane" style={format!("top:{y}px")}></div> }
    };
    html! { <div class="st-lanes">{ for (0..lanes.count).map(line) }</div> }
}

fn zoom_buttons(zoom: usize, to_zoom: &Callback<usize>) -> Html {
    let button = |label: &'static str, sign: &'static str, to: Option<usize>| {
        let to_zoom = to_zoom.clone();
        let onclick = Callback::from(move |_: MouseEvent| {
            if let Some(to) = to {
                to_zoom.emit(to);
            }
        });
        html! {
            <button type="button" class="st-zoom-button" aria-label={label} title={label}
                disabled={to.is_none()} {onclick}>{ sign }</button>
        }
    };
    html! {
        <div class="st-zoom" role="group" aria-label="Zoom">
            { button("+ zoom in", "+", (zoom + 1 < ZOOMS.len()).then_some(zoom + 1)) }
            { button("0: normal zoom", "0", (zoom != NORMAL_ZOOM).then_some(NORMAL_ZOOM)) }
            { button("− zoom out (-)", "−", zoom.checked_sub(1)) }
        </div>
    }
}
