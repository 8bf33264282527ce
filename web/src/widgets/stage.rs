//! The network view: processes, links and messages, which the user breaks by touching them.
//!
//! Nothing is rendered per frame of an animation. Each move of the cursor renders only its changes,
//! and the style sheet moves the messages.
//!
//! Adding a fault moves no process (`tests/e2e/stage-layout.test.mjs`). The layout depends only on the
//! run's setup and the available space, so everything around the picture needs a fixed height.

mod acceptors;
mod arrival;
mod flight;
mod flight_model;
mod keys;
mod link;
mod log;
mod node;
mod node_model;
mod part;
mod pointer;
mod switches;
#[cfg(test)]
mod tests;
mod waiting;
mod wires;
mod wording;

use std::rc::Rc;

use coordinator_engine::{event::MessageId, fault::FaultKind, trace::MessageView};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};
use yew::prelude::*;

use crate::{
    hooks::{use_element_size::use_element_size, use_gestures::use_gestures},
    run::{
        diagram::{
            Rect, Size,
            links::{Pair, Way, links},
            nodes::StageLayout,
            route::Route,
            wall,
        },
        model::{at_cursor::AtCursor, run::Run},
        picture::{Card, Drawing, Picture, Room},
        store::{Dispatch, Rules, Selection},
    },
    widgets::window::stage_room,
};
pub(crate) use acceptors::quorum;
use arrival::use_arrival;
use flight::{FlightPill, arrows};
use flight_model::FlightModel;
use keys::use_keys;
use link::{Backdrop, BackdropModel, link_of};
use node::NodeCard;
use node_model::NodeModel;
use pointer::{Pointer, Press};
use switches::{Switches, SwitchesModel};

/// The time in which a message travels half of its way at normal speed, in milliseconds.
const TRAVEL_MS: u32 = 400;

/// The data from which the parts of the view are built.
struct Input<'a> {
    at: &'a AtCursor,
    layout: &'a StageLayout,
    picture: Option<&'a dyn Picture>,
    /// Whether the timers show the time of the next step, in which one of them fires.
    is_expiring: bool,
}

impl<'a> Input<'a> {
    fn message(&self, id: MessageId) -> &'a MessageView {
        &self.at.run.trace.messages[id.index()]
    }

    /// Returns whether a machine is one card, so that the messages within it are not drawn.
    fn joins_machines(&self) -> bool {
        self.picture.is_some_and(Picture::joins_machines)
    }

    /// Returns the route of the link and the messages between two processes.
    fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        match self.picture {
            Some(picture) => picture.route(from, to),
            None => Route::between(self.layout, from, to),
        }
    }

    /// Returns the wall between the sides of a partition.
    fn wall(&self, sides: &[ProcessSet]) -> Vec<Way> {
        match self.picture {
            Some(picture) => picture.wall(sides),
            None => wall::wall(self.layout, sides),
        }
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
    /// The changes that the controls in the view offer.
    #[prop_or_default]
    pub rules: Rules,
    /// The processes that the observers of a twin cannot see.
    #[prop_or(ProcessSet::EMPTY)]
    pub hidden: ProcessSet,
    /// The run of which this one is a twin. The view draws the losses in which they differ.
    #[prop_or_default]
    pub twin_of: Option<Rc<Run>>,
}

/// Renders the network view.
#[component]
pub fn Stage(props: &StageProps) -> Html {
    let StageProps { dispatch, rules, .. } = props;
    let selection = props.selection;
    let frame = use_node_ref();
    let root = use_node_ref();

    let measured = use_element_size(&frame, || props.at_first.unwrap_or_else(stage_room));
    let room = Room { size: measured, whole: props.whole };
    let arrangement =
        use_memo((props.at.run.clone(), room), |(run, room)| Arrangement::new(run, *room));
    let Arrangement { layout, least_height, pairs, .. } = &*arrangement;
    let StageLayout { font, size: Size { width, height }, .. } = **layout;

    let pace = TRAVEL_MS * 100 / props.speed_percent.max(1);
    let previous = use_arrival(&root, &props.at, pace, props.playing, dispatch);
    let at = previous.as_ref().map_or(&props.at, |interlude| &interlude.at);
    let next = previous.as_ref().map_or(at.cursor, |interlude| interlude.until);
    let is_expiring = previous.as_ref().is_some_and(|interlude| interlude.is_expiring);

    let input = Input { is_expiring, ..arrangement.input(at) };
    let Content { mut drawing, mut cards, switches } = Content::new(&input, rules);
    for id in props.hidden {
        cards[id.index()].hide(at);
    }
    let flights = flight_model::flights(&input, next, &drawing.taken, props.twin_of.as_deref());
    drawing.taken.extend(flights.labels.iter().map(|label| label.place));
    let backdrop = use_backdrop(&input, pairs, &drawing.taken, rules.allows(FaultKind::Heal));

    let keys = use_keys(&root, at, targets(at, &flights.labels, pairs), dispatch);
    let tab_stop = keys.tab_stop;
    let pointer = Rc::new(Pointer {
        root: root.clone(),
        at: at.clone(),
        arrangement: arrangement.clone(),
        may_cut: rules.allows(FaultKind::Cut),
        is_pointing: keys.is_pointing,
        gestures: use_gestures(dispatch),
        press: use_mut_ref(Press::default),
        stroke: use_state_eq(|| None),
        dispatch: dispatch.clone(),
    });

    let (own_class, sheets) = input.picture.map_or_default(Picture::style);
    let class = classes!(
        "stage",
        own_class,
        format!("stage-{}", layout.density.name()),
        props.playing.then_some("stage-playing"),
        previous.is_some().then_some("stage-landing"),
        (pairs.len() >= layout.cards.len()).then_some("stage-mesh")
    );

    html! {
        <div ref={frame} class="stage-frame">
            for sheet in sheets { <style>{ *sheet }</style> }
            <div ref={root} {class} style={format!("min-height:{least_height}px;font-size:{font}px;--pace:{pace}ms")} role="group"
                aria-label="Network view: processes, messages and links. Use the arrow keys to \
                        move between them and Enter to open a menu."
                onclick={pointer.on(Pointer::click)} oncontextmenu={pointer.gestures.context_menu.clone()}
                onpointerdown={pointer.on(Pointer::down)} onpointermove={pointer.on(Pointer::moved)}
                onpointerup={pointer.on(Pointer::up)} onpointercancel={pointer.on(Pointer::cancel)}
                onpointerover={pointer.on(Pointer::enter)} onpointerleave={pointer.on(Pointer::leave)}
                onkeydown={keys.down} onkeyup={keys.up} onfocusin={keys.focus_in} onfocusout={keys.focus_out}>
                <div class="stage-layer">{ for drawing.panels.iter().map(part::part) }</div>
                <svg class="stage-backdrop" width={width.to_string()} height={height.to_string()}
                    viewBox={format!("0 0 {width} {height}")} preserveAspectRatio="none">
                    <Backdrop model={backdrop} selected={link_of(selection)} tab_stop={link_of(tab_stop)}
                        dispatch={dispatch.clone()} />
                    <g>for (class, d) in drawing.paths { <path {class} {d} /> }</g>
                    <g>{ arrows(&flights, font) }</g>
                </svg>
                <div class="stage-layer">
                    for (key, id, model) in cards.into_iter().map(|model| (model.id.0, Selection::Process(model.id), model)) {
                        <NodeCard {key} {model} selected={selection == id} tab_stop={tab_stop == id} />
                    }
                </div>
                <div class="stage-layer">
                    for (key, model) in (0..).zip(switches) {
                        <Switches {key} {model} tab_stop={tab_stop == Selection::Process(ProcessId(key))} dispatch={dispatch.clone()} />
                    }
                </div>
                <div class="stage-layer">
                    for model in &flights.labels {
                        <FlightPill key={model.key.clone()} model={model.clone()}
                            selected={model.stands_for(selection)} tab_stop={model.stands_for(tab_stop)} />
                    }
                </div>
                { pointer.preview(&input) }
            </div>
        </div>
    }
}

/// Returns the backdrop, which changes far less often than the cursor.
#[hook]
fn use_backdrop(
    input: &Input<'_>,
    pairs: &[Pair],
    taken: &[Rect],
    may_heal: bool,
) -> Rc<BackdropModel> {
    let AtCursor { run, snapshot, .. } = input.at;
    let up: Vec<_> = snapshot.processes.iter().map(|process| process.up).collect();
    // Only a cut has a label that must avoid other things.
    let taken = if snapshot.cuts.is_empty() { &[] } else { taken };
    let dependencies =
        (run.clone(), input.layout.clone(), snapshot.cuts.clone(), up, taken.to_vec());

    use_memo(dependencies, |_| BackdropModel::new(input, pairs, taken, may_heal))
}

/// The positions of everything in the view.
struct Arrangement {
    layout: Rc<StageLayout>,
    least_height: i32,
    /// The protocol's own picture, if it has one that suits the room.
    picture: Option<Box<dyn Picture>>,
    /// The links to draw.
    pairs: Vec<Pair>,
}

impl Arrangement {
    fn new(run: &Run, room: Room) -> Self {
        if let Some(picture) = run.picture.and_then(|arrange| arrange(run, room)) {
            let layout = Rc::new(picture.layout().clone());
            return Self {
                least_height: layout.size.height,
                layout,
                pairs: picture.links(&run.trace),
                picture: Some(picture),
            };
        }

        let setup = &run.trace.setup;
        let least_height = StageLayout::least_height_in(setup, room.size, room.whole);
        let size = Size { height: room.size.height.max(least_height), ..room.size };
        Self {
            layout: Rc::new(StageLayout::new(setup, size)),
            least_height,
            picture: None,
            pairs: links(&run.trace),
        }
    }

    fn input<'a>(&'a self, at: &'a AtCursor) -> Input<'a> {
        Input { at, layout: &self.layout, picture: self.picture.as_deref(), is_expiring: false }
    }
}

/// The parts of the view that have fixed places, around which the labels find theirs.
struct Content {
    /// The picture's own parts. Its `taken` also has the controls and the cards' notes.
    drawing: Drawing,
    cards: Vec<NodeModel>,
    switches: Vec<SwitchesModel>,
}

impl Content {
    fn new(input: &Input<'_>, rules: &Rules) -> Self {
        let mut drawing = input.picture.map_or_default(|picture| picture.draw(input.at));
        let cards = cards(input, std::mem::take(&mut drawing.cards));
        let switches: Vec<_> =
            cards.iter().map(|card| SwitchesModel::new(input, rules, card.id)).collect();

        drawing.taken.extend(switches.iter().flat_map(SwitchesModel::places));
        drawing.taken.extend(cards.iter().filter_map(|card| card.note_place(input.layout.font)));
        drawing.taken.extend(cards.iter().filter_map(NodeModel::badge_place));
        Self { drawing, cards, switches }
    }
}

/// Returns the card of every process, with the content that the picture gives it.
fn cards(input: &Input<'_>, mut picture_cards: Vec<(ProcessId, Card)>) -> Vec<NodeModel> {
    let mut cards = Vec::new();
    for id in input.at.run.trace.setup.ids() {
        let mut model = NodeModel::new(input, id);
        if let Some(place) = picture_cards.iter().position(|(process, _)| *process == id) {
            let (_, content) = picture_cards.swap_remove(place);
            model = model.showing(content);
        }
        cards.push(model.with_waiting(input));
    }
    cards
}

/// Returns all targets in arrow key order.
fn targets(at: &AtCursor, labels: &[FlightModel], pairs: &[Pair]) -> Vec<Selection> {
    let processes = at.run.trace.setup.ids().map(Selection::Process);
    let messages = labels.iter().map(|label| Selection::Message(label.messages[0]));
    let links = pairs.iter().map(|pair| Selection::Link(pair.0, pair.1));
    processes.chain(messages).chain(links).collect()
}
