//! The sequence diagram: one lane per process, with time running to the right.
//!
//! The core lays out and draws the run, once per size and zoom level, and only the visible part of
//! a long run is in the document. The cursor, the shading of future steps and the selection are
//! lightweight overlays.

mod highlight;
mod keys;
mod scroll;

use core::ops::Range;
use std::rc::Rc;

use coordinator_explain::export::Diagram;
use web_sys::Element;
use yew::prelude::*;

use crate::{
    hooks::{target, use_element_size::use_element_size, use_gestures::use_gestures},
    run::{
        diagram::{
            Size,
            columns::{NORMAL_ZOOM, ZOOMS},
            round,
            space_time::{Picture, window_of},
        },
        model::run::Run,
        store::{Action, Dispatch, Move, Selection, ViewChange},
    },
};
use highlight::highlight;
pub(crate) use highlight::just_now;
pub(crate) use keys::OWN_KEYS;
use keys::use_zoom_keys;
use scroll::use_window;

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
    pub(crate) picture: Rc<Picture>,
    /// The chunks that are drawn.
    pub(crate) chunks: Range<i32>,
}

/// The attribute that holds the cursor just after a mark.
const SEEK: &str = "data-cursor";
/// The styles of the view around the drawing, bundled with this code to keep them out of the first
/// load.
const STYLE: &str = include_str!("space_time/view.css");
/// The size that is assumed until the view is measured.
const UNMEASURED: Size = Size { width: 960, height: 280 };

/// Renders the sequence diagram.
#[component]
pub fn SpaceTime(props: &SpaceTimeProps) -> Html {
    let root = use_node_ref();
    let scroller = use_node_ref();
    let sheet = use_node_ref();

    let room = use_element_size(&scroller, || UNMEASURED);
    let zoom = use_state_eq(|| NORMAL_ZOOM);
    let picture = use_memo((props.run.clone(), *zoom, room), |(run, zoom, room)| {
        Picture::new(&run.trace, *room, ZOOMS[*zoom])
    });
    let diagram = &picture.diagram;
    let chunks = use_window(&scroller, &picture, props.cursor, room);
    let gestures = use_gestures(&props.dispatch);

    // Zooming out stops once the whole run is visible.
    let fits = diagram.names_width() + diagram.width() <= room.width;
    let least = if fits { NORMAL_ZOOM.min(*zoom) } else { 0 };
    let to_zoom = use_callback((zoom.setter(), least), |place: usize, (zoom, least)| {
        zoom.set(place.clamp(*least, ZOOMS.len() - 1));
    });
    use_zoom_keys(&root, *zoom, &to_zoom);

    let onclick = {
        let (dispatch, gestures) = (props.dispatch.clone(), gestures.clone());
        let (picture, sheet) = (picture.clone(), sheet.clone());
        Callback::from(move |event: MouseEvent| {
            if !gestures.swallows_click()
                && let Some(action) = action_of_click(&event, &picture, &sheet)
            {
                dispatch.dispatch(action);
            }
        })
    };

    let (width, height) = (diagram.width(), diagram.height());
    let at_cursor = format!("transform:translateX({}px)", diagram.x(props.cursor));
    let tick = format!("tick {}", props.run.trace.at(props.cursor).0);

    html! {
        <div ref={root} class="space-time" role="group" aria-label="Sequence diagram">
            <Styles />
            <div ref={scroller} class="st-scroll" tabindex="0" role="group"
                aria-label="One lane per process, with time running to the right. In Play, the list of \
                        events has the same information as text."
                {onclick} oncontextmenu={gestures.context_menu} onpointerdown={gestures.down}
                onpointermove={gestures.moved} onpointerup={gestures.up.clone()}
                onpointercancel={gestures.up}>
                <div class="st-whole" style={format!("height:{height}px")}>
                    <Names picture={picture.clone()} />
                    <div ref={sheet} class="st-sheet" style={format!("width:{width}px;height:{height}px")}>
                        <Drawn picture={picture.clone()} chunks={chunks.clone()} />
                        if props.cursor < props.run.end() {
                            <div class="st-future" style={at_cursor.clone()}></div>
                        }
                        { highlight(&picture, props.selection) }
                        if let Some(over) = &props.over {
                            { over.emit(Sheet { picture: picture.clone(), chunks }) }
                        } else {
                            { just_now(&picture, props.cursor) }
                        }
                        <div class={classes!("st-cursor", (diagram.x(props.cursor) < width / 2).then_some("is-early"))}
                            data-tick={tick} style={at_cursor}></div>
                    </div>
                </div>
            </div>
            { zoom_buttons(*zoom, least, &to_zoom) }
        </div>
    }
}

/// Returns the action for a click.
fn action_of_click(event: &MouseEvent, picture: &Picture, sheet: &NodeRef) -> Option<Action> {
    if let Some(hit) = event.target_dyn_into::<Element>()
        && let Ok(Some(mark)) = hit.closest(&format!("[{SEEK}]"))
        && let Some(cursor) = mark.get_attribute(SEEK).and_then(|text| text.parse().ok())
    {
        return Some(Action::Move(Move::Seek(cursor)));
    }

    if let Some((hit, _)) = target::of(event) {
        return Some(Action::View(ViewChange::Select(hit)));
    }

    let left = round(sheet.cast::<Element>()?.get_bounding_client_rect().left());
    Some(Action::Move(Move::Seek(picture.diagram.cursor_at(event.client_x() - left))))
}

/// Renders markup from the core, which escapes the text in it.
pub(crate) fn drawing(class: &str, markup: &str) -> Html {
    let svg = format!(r#"<svg class="st {class}" aria-hidden="true">{markup}</svg>"#);
    Html::from_html_unchecked(svg.into())
}

/// Renders the meanings of the diagram's symbols: those that a run uses, or else all.
pub(crate) fn legend(run: Option<&Run>) -> Html {
    const WIDTH: i32 = 310;

    let (markup, height) = match run {
        Some(run) => {
            Picture::new(&run.trace, UNMEASURED, ZOOMS[NORMAL_ZOOM]).diagram.own_legend(WIDTH)
        }
        None => Diagram::legend(WIDTH),
    };
    if markup.is_empty() {
        return html! {};
    }

    let style = Diagram::STYLE;
    let svg = format!(
        r#"<svg class="st" width="{WIDTH}" height="{height}"><style>{style}</style>{markup}</svg>"#
    );
    html! { <><h3>{ "The sequence diagram" }</h3>{ Html::from_html_unchecked(svg.into()) }</> }
}

#[component]
fn Styles() -> Html {
    html! { <style>{ Diagram::STYLE }{ STYLE }</style> }
}

#[derive(PartialEq, Properties)]
struct NamesProps {
    picture: Rc<Picture>,
}

#[component]
fn Names(props: &NamesProps) -> Html {
    let diagram = &props.picture.diagram;
    html! {
        <div class="st-names" style={format!("width:{}px", diagram.names_width())}>
            { drawing("", &diagram.names()) }
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct DrawnProps {
    picture: Rc<Picture>,
    chunks: Range<i32>,
}

/// Renders the run. As a component, it is not rendered again when the cursor moves.
#[component]
fn Drawn(props: &DrawnProps) -> Html {
    drawing("st-run", &props.picture.diagram.svg(&window_of(&props.chunks)))
}

fn zoom_buttons(zoom: usize, least: usize, to_zoom: &Callback<usize>) -> Html {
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
            { button("− zoom out (-)", "−", (zoom > least).then(|| zoom - 1)) }
        </div>
    }
}
