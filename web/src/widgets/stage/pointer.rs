//! The pointer in the network view. A press freezes the picture, a tap opens a menu, and a drag
//! partitions the network.

use std::{
    cell::{Cell, RefCell},
    rc::Rc,
};

use coordinator_engine::scenario::Fault;
use coordinator_protocols::protocol::ProcessSet;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use super::{
    Arrangement, Input,
    link::segment,
    part::position,
    wires::{Status, Wire, wires},
};
use crate::{
    hooks::{
        target,
        use_gestures::{Gestures, at_element},
    },
    run::{
        diagram::{Point, links::Way, round, stroke},
        model::{at_cursor::AtCursor, fault_label::fault_label},
        store::{Action, Dispatch, Edit, MenuRequest, Selection, Transport, ViewChange},
    },
};

/// The distance after which a press is a drag, in CSS pixels.
const DRAG_DISTANCE: i32 = 12;
/// Selects the summary above the picture, unless it shows text that a drag may be selecting.
const FOLDED_SUMMARY: &str = ".scene-summary:not(:has([open]))";

/// The press that is in progress, or whose click has yet to arrive.
#[derive(Default)]
pub(super) struct Press {
    /// The menu of the pressed target. A message may have moved away by the time of the click.
    request: Option<MenuRequest>,
    /// The point from which a drag would start.
    origin: Option<Point>,
    is_drag: bool,
}

/// The data that the pointer's handlers share.
pub(super) struct Pointer {
    pub(super) root: NodeRef,
    /// The run as it is on screen.
    pub(super) at: Rc<AtCursor>,
    pub(super) arrangement: Rc<Arrangement>,
    pub(super) may_cut: bool,
    pub(super) is_pointing: Rc<Cell<bool>>,
    pub(super) gestures: Gestures,
    pub(super) press: Rc<RefCell<Press>>,
    /// The stroke that is being drawn.
    pub(super) stroke: UseStateHandle<Option<Way>>,
    pub(super) dispatch: Dispatch,
}

impl Pointer {
    /// Returns one of the methods below as an event handler.
    pub(super) fn on<E: 'static>(self: &Rc<Self>, handle: fn(&Self, &E)) -> Callback<E> {
        let pointer = self.clone();
        Callback::from(move |event| handle(&pointer, &event))
    }

    pub(super) fn down(&self, event: &PointerEvent) {
        self.is_pointing.set(true);
        self.gestures.down.emit(event.clone());
        if event.button() != 0 {
            return;
        }

        // Only a mouse can drag, because a moving finger or pen scrolls the page.
        let is_on_backdrop = !is_within(event, ".node, .flight, button, .wall-button");
        let may_drag = self.may_cut && is_on_backdrop && event.pointer_type() == "mouse";
        let origin = if may_drag { self.point(event) } else { None };
        self.press.replace(Press { request: self.request(event), origin, is_drag: false });
        self.dispatch.dispatch(Transport::Hold(self.at.cursor));
    }

    /// Takes over a drag that comes from the summary, which looks like the top of the picture.
    pub(super) fn enter(&self, event: &PointerEvent) {
        let previous = event.related_target().and_then(|target| target.dyn_into::<Element>().ok());
        let is_from_summary =
            previous.is_some_and(|element| matches!(element.closest(FOLDED_SUMMARY), Ok(Some(_))));
        let is_dragging = event.buttons() == 1 && event.pointer_type() == "mouse";

        if self.may_cut && is_from_summary && is_dragging {
            let origin = self.point(event).map(|point| Point { y: 0, ..point });
            self.press.replace(Press { request: None, origin, is_drag: true });
            self.dispatch.dispatch(Transport::Hold(self.at.cursor));
        }
    }

    pub(super) fn moved(&self, event: &PointerEvent) {
        self.gestures.moved.emit(event.clone());
        let Some(way @ Way { from, to }) = self.way(event) else { return };

        let is_far = (to.x - from.x).abs().max((to.y - from.y).abs()) > DRAG_DISTANCE;
        if is_far || self.press.borrow().is_drag {
            self.press.borrow_mut().is_drag = true;
            if let Some(root) = self.root.cast::<Element>() {
                _ = root.set_pointer_capture(event.pointer_id());
            }
            self.stroke.set(Some(way));
        }
    }

    pub(super) fn up(&self, event: &PointerEvent) {
        self.gestures.up.emit(event.clone());
        let way = self.way(event);
        // The rest of the press stays for the click that follows.
        self.press.borrow_mut().origin = None;

        let is_drag = self.press.borrow().is_drag;
        if is_drag && let Some(way) = way {
            self.stroke.set(None);
            let partition = self.sides(way).map(cut);
            self.dispatch
                .dispatch(partition.map_or(Action::Transport(Transport::Release), |it| {
                    Edit::Intervene(it).into()
                }));
        }
    }

    pub(super) fn cancel(&self, event: &PointerEvent) {
        self.gestures.up.emit(event.clone());
        self.press.take();
        self.stroke.set(None);
        self.dispatch.dispatch(Transport::Release);
    }

    /// Cancels a press that leaves the view, because no click will end it.
    pub(super) fn leave(&self, event: &PointerEvent) {
        // Yew also passes on the events of the view's children.
        let has_left = event.target_dyn_into::<Element>() == self.root.cast();
        if has_left && event.buttons() != 0 && !self.press.borrow().is_drag {
            self.cancel(event);
        }
    }

    /// Opens the menu of the pressed target, or clears the selection.
    pub(super) fn click(&self, event: &MouseEvent) {
        let press = self.press.take();
        if self.gestures.swallows_click() || is_within(event, "button, .wall-button") {
            return;
        }

        let request = match event.detail() {
            // A click from the keyboard or a screen reader has neither a press nor coordinates.
            0 => target::of(event).map(|(hit, element)| at_element(hit, &element)),
            _ if press.is_drag => return,
            _ => press.request.or_else(|| self.request(event)),
        };
        self.dispatch
            .dispatch(request.map_or(ViewChange::Select(Selection::None), ViewChange::OpenMenu));
        self.dispatch.dispatch(Transport::Release);
    }

    /// Returns the menu of the target under the pointer. A message wins over the wire on which it
    /// is in flight.
    fn request(&self, event: &MouseEvent) -> Option<MenuRequest> {
        let (hit, element) = target::of(event)?;
        let request = target::request(hit, &element, event.client_x(), event.client_y());
        let Selection::Link(a, b) = hit else { return Some(request) };

        let input = self.arrangement.input(&self.at);
        let routes = [input.route(a, b), input.route(b, a)];
        let wires = wires(&input, None);
        let wire =
            wires.iter().find(|wire| wire.status == Status::Flying && routes.contains(&wire.route));
        let Some(Wire { messages, .. }) = wire else { return Some(request) };

        let shared = (messages.len() > 1).then(|| messages[..].into());
        Some(MenuRequest { target: Selection::Message(messages[0]), shared, ..request })
    }

    /// Returns the pointer's position in the view.
    fn point(&self, event: &MouseEvent) -> Option<Point> {
        let root = self.root.cast::<Element>()?;
        let bounds = root.get_bounding_client_rect();
        // A presentation enlarges the view with a transform.
        let scale = bounds.width() / f64::from(root.client_width().max(1));
        Some(Point {
            x: round((f64::from(event.client_x()) - bounds.left()) / scale),
            y: round((f64::from(event.client_y()) - bounds.top()) / scale),
        })
    }

    /// Returns the line from the origin of a drag to the pointer.
    fn way(&self, event: &MouseEvent) -> Option<Way> {
        Some(Way { from: self.press.borrow().origin?, to: self.point(event)? })
    }

    /// Returns the two sides of the partition that a stroke would make.
    fn sides(&self, way: Way) -> Option<[ProcessSet; 2]> {
        let input = self.arrangement.input(&self.at);
        let wires: Vec<_> = self
            .arrangement
            .pairs
            .iter()
            .map(|pair| (*pair, input.route(pair.0, pair.1)))
            .collect();
        stroke::sides(&self.at.run.trace.setup, input.layout, &wires, way)
    }

    /// Renders the stroke, and the wall and the smaller side of the partition that it would make.
    pub(super) fn preview(&self, input: &Input<'_>) -> Html {
        let Some(way) = *self.stroke else { return html! {} };

        let sides = self.sides(way);
        let wall = sides.map_or_default(|sides| input.wall(&sides));
        let words = match sides {
            Some(sides) => fault_label(&self.at.run.trace, &cut(sides)),
            None => "Cross a wire to cut it".into(),
        };

        html! {
            <div class="stage-layer cut-preview">
                for id in sides.unwrap_or_default()[0] {
                    <div class="cut-side" style={position(input.layout.card(id))} />
                }
                <svg class="stage-backdrop">
                    <path class="wall" d={wall.iter().map(segment).collect::<String>()} />
                    <path class="cut-stroke" d={segment(&way)} />
                </svg>
                <p>{ words }</p>
            </div>
        }
    }
}

const fn cut([from, to]: [ProcessSet; 2]) -> Fault {
    Fault::Cut { from, to, both_ways: true }
}

fn is_within(event: &Event, selector: &str) -> bool {
    event
        .target_dyn_into::<Element>()
        .is_some_and(|hit| matches!(hit.closest(selector), Ok(Some(_))))
}
