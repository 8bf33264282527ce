//! The network view: processes, links and the messages of the current beat.
//!
//! Nothing is rendered per frame of an animation. Each move of the cursor renders only its changes, and the style sheet
//! moves the messages.

mod acceptors;
mod arrival;
mod flight;
mod flight_model;
mod keys;
mod link;
mod node;
mod node_model;
mod part;

use std::rc::Rc;

use coordinator_core::protocol::{ProcessId, ProcessSet};
use yew::prelude::*;

use crate::{
    hooks::{
        target,
        use_element_size::use_element_size,
        use_gestures::{Gestures, at_element, use_gestures},
    },
    run::{
        diagram::{
            Size,
            free_space::FreeSpace,
            links::{Pair, Way, links},
            nodes::StageLayout,
            route::Route,
            wall,
        },
        model::{at_cursor::AtCursor, run::Run},
        picture::{Card, Drawing, Picture, Room},
        store::{Action, Dispatch, MenuRequest, Selection},
    },
    widgets::window::stage_room,
};
pub(crate) use acceptors::quorum;
use arrival::{Arrival, use_arrival};
use flight::{FlightPill, arrows};
use keys::use_keys;
use link::{Backdrop, BackdropModel};
use node::NodeCard;
use node_model::NodeModel;

/// The time in which a message travels at normal speed, in milliseconds.
const TRAVEL_MS: u32 = 800;

/// The data from which the parts of the view are built.
struct Input<'a> {
    at: &'a AtCursor,
    layout: &'a StageLayout,
    picture: Option<&'a dyn Picture>,
    selection: Selection,
    /// The view's only tab stop.
    tab_stop: Selection,
}

#[cfg(test)]
impl<'a> Input<'a> {
    /// Returns the input of a view without a selection or a picture.
    const fn plain(at: &'a AtCursor, layout: &'a StageLayout) -> Self {
        Self { at, layout, picture: None, selection: Selection::None, tab_stop: Selection::None }
    }
}

impl Input<'_> {
    /// Returns the route of the link and the messages between two processes.
    fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        self.picture.map_or_else(|| Route::between(self.layout, from, to), |it| it.route(from, to))
    }

    /// Returns the wall between the sides of a partition.
    fn wall(&self, sides: &[ProcessSet]) -> Vec<Way> {
        self.picture.map_or_else(|| wall::wall(self.layout, sides), |it| it.wall(sides))
    }
}

/// The properties of [`Stage`].
#[derive(Clone, PartialEq, Properties)]
pub struct StageProps {
    /// The run at the cursor.
    pub at: Rc<AtCursor>,
    /// Whether playback is running.
    pub playing: bool,
    /// The playback speed, in percent.
    pub speed_percent: u32,
    /// The selection.
    pub selection: Selection,
    /// The action dispatcher.
    pub dispatch: Dispatch,
    /// The size to use until the view is measured. Defaults to an estimate from the window size.
    #[prop_or_default]
    pub at_first: Option<Size>,
    /// Whether the whole view must be visible, even if that requires smaller cards.
    #[prop_or_default]
    pub whole: bool,
}

/// Renders the network view.
#[component]
pub fn Stage(props: &StageProps) -> Html {
    let (frame, root) = (use_node_ref(), use_node_ref());
    let StageProps { at, dispatch, .. } = props;
    let AtCursor { run, snapshot, .. } = &**at;
    let measured = use_element_size(&frame, || props.at_first.unwrap_or_else(stage_room));
    let arrangement = use_arrangement(run, Room { size: measured, whole: props.whole });
    let Arrangement { layout, least_height, picture } = &*arrangement;
    let picture = picture.as_deref();
    let (own_class, sheets) = picture.map(Picture::style).unwrap_or_default();
    let pairs = use_memo(run.clone(), |run| links(&run.trace));
    let keys = use_keys(&root, at, &pairs, dispatch);
    let gestures = use_gestures(dispatch);
    let onclick = on_click(&gestures, dispatch);
    let input = Input { at, layout, picture, selection: props.selection, tab_stop: keys.tab_stop };
    let (font, pace) = (layout.font, TRAVEL_MS * 100 / props.speed_percent.max(1));
    let arrival = use_arrival(at, pace);
    let (drawing, cards) = draw(&input, picture, arrival.as_deref());
    let sides =
        use_memo((run.clone(), snapshot.cuts.clone()), |_| wall::sides(&run.trace.setup, snapshot));
    let up: Vec<_> = snapshot.processes.iter().map(|it| it.up).collect();
    let shown =
        (run.clone(), layout.clone(), snapshot.cuts.clone(), up, input.selection, input.tab_stop);
    let backdrop = use_memo(shown, |_| BackdropModel::new(&input, &pairs, &sides, &drawing.taken));
    let mut space = FreeSpace::new(layout);
    for spot in backdrop.labels.iter().map(|(_, spot)| spot).chain(&drawing.taken) {
        space.take(*spot);
    }
    let flights = flight_model::flights(&input, &mut space);
    let class = classes!(
        "stage",
        own_class,
        format!("stage-{}", layout.density.name()),
        props.playing.then_some("stage-playing"),
        (pairs.len() >= layout.cards.len()).then_some("stage-mesh")
    );
    let Size { width, height } = layout.size;
    html! {
        <div ref={frame} class="stage-frame">
            for sheet in sheets { <style>{ *sheet }</style> }
            <div ref={root} {class} style={format!("min-height:{least_height}px;font-size:{font}px;--pace:{pace}ms")} role="group"
                aria-label="Network view: processes, messages and links. Use the arrow keys to \
                        move between them and Enter to open a menu."
                {onclick} oncontextmenu={gestures.context_menu} onpointerdown={gestures.down}
                onpointermove={gestures.moved} onpointerup={gestures.up.clone()}
                onpointercancel={gestures.up} onkeydown={keys.down} onfocusin={keys.focus_in}
                onfocusout={keys.focus_out}>
                <div class="stage-layer">{ for drawing.panels.iter().map(part::part) }</div>
                <svg class="stage-backdrop" width={width.to_string()} height={height.to_string()}
                    viewBox={format!("0 0 {width} {height}")} preserveAspectRatio="none">
                    <Backdrop model={backdrop} />
                    <g>for (class, d) in drawing.paths { <path {class} {d} /> }</g>
                    <g>{ arrows(&flights, font) }</g>
                </svg>
                <div class="stage-layer">
                    for (key, model) in cards.into_iter().enumerate() {
                        <NodeCard {key} {model} />
                    }
                </div>
                <div class="stage-layer">
                    for (key, model) in flights.into_iter().map(|model| (model.key.clone(), model)) {
                        <FlightPill {key} {model} {font} />
                    }
                </div>
            </div>
        </div>
    }
}

/// The positions of everything in the view.
struct Arrangement {
    layout: Rc<StageLayout>,
    least_height: i32,
    /// The protocol's own picture, if it has one that suits the room.
    picture: Option<Box<dyn Picture>>,
}

#[hook]
fn use_arrangement(run: &Rc<Run>, room: Room) -> Rc<Arrangement> {
    use_memo((run.clone(), room), |(run, room)| {
        if let Some(picture) = run.picture.and_then(|arrange| arrange(run, *room)) {
            let layout = Rc::new(picture.layout().clone());
            return Arrangement {
                least_height: layout.size.height,
                layout,
                picture: Some(picture),
            };
        }
        let setup = &run.trace.setup;
        let least_height = StageLayout::least_height_in(setup, room.size, room.whole);
        let size = Size { height: room.size.height.max(least_height), ..room.size };
        Arrangement { layout: Rc::new(StageLayout::new(setup, size)), least_height, picture: None }
    })
}

/// Returns the handler that opens the menu of a clicked target, or clears the selection.
fn on_click(gestures: &Gestures, dispatch: &Dispatch) -> Callback<MouseEvent> {
    let (gestures, dispatch) = (gestures.clone(), dispatch.clone());
    Callback::from(move |event: MouseEvent| {
        if gestures.swallows_click() {
            return;
        }
        let (x, y) = (event.client_x(), event.client_y());
        dispatch.dispatch(match target::of(&event) {
            // A click from the keyboard or a screen reader has no coordinates.
            Some((hit, element)) if event.detail() == 0 => {
                Action::OpenMenu(at_element(hit, &element))
            }
            Some((target, _)) => Action::OpenMenu(MenuRequest { target, x, y }),
            None => Action::Select(Selection::None),
        });
    })
}

/// Draws the picture and the cards. Until an arrival is over, its receivers and the panels do not change.
fn draw(
    input: &Input<'_>,
    picture: Option<&dyn Picture>,
    arrival: Option<&Arrival>,
) -> (Drawing, Vec<NodeModel>) {
    let draw_at = |at| {
        let mut drawing = picture.map(|it| it.draw(at)).unwrap_or_default();
        let cards = cards(&Input { at, ..*input }, std::mem::take(&mut drawing.cards));
        (drawing, cards)
    };
    let (now, mut cards) = draw_at(input.at);
    let Some(arrival) = arrival else { return (now, cards) };
    let (before, mut earlier) = draw_at(&arrival.before);
    for id in arrival.receivers {
        std::mem::swap(&mut cards[id.index()], &mut earlier[id.index()]);
    }
    (Drawing { taken: now.taken, ..before }, cards)
}

/// Returns the card of every process, with the content that the picture gives it.
fn cards(input: &Input<'_>, mut own: Vec<(ProcessId, Card)>) -> Vec<NodeModel> {
    let card = |id| {
        let model = NodeModel::new(input, id);
        match own.iter().position(|(it, _)| *it == id) {
            Some(place) => model.showing(own.swap_remove(place).1),
            None => model,
        }
    };
    input.at.run.trace.setup.ids().map(card).collect()
}

/// Returns all targets in arrow key order.
fn targets(at: &AtCursor, pairs: &[Pair]) -> Vec<Selection> {
    let processes = at.run.trace.setup.ids().map(Selection::Process);
    let messages = at.messages().iter().map(|(id, _)| Selection::Message(*id));
    let links = pairs.iter().map(|pair| Selection::Link(pair.0, pair.1));
    processes.chain(messages).chain(links).collect()
}
