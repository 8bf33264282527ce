//! The network view: processes, links and messages, which the user breaks by touching them.
//!
//! Nothing is rendered per frame of an animation. Each move of the cursor renders only its changes,
//! and the style sheet moves the messages.

mod acceptors;
mod arrival;
mod flight;
mod flight_model;
mod keys;
mod link;
mod node;
mod node_model;
mod part;
mod pointer;
mod switches;

use std::rc::Rc;

use coordinator_core::{
    fault::FaultKind,
    protocol::{ProcessId, ProcessSet},
};
use yew::prelude::*;

use crate::{
    hooks::{use_element_size::use_element_size, use_gestures::use_gestures},
    run::{
        diagram::{
            Rect, Size,
            free_space::FreeSpace,
            links::{Pair, Way, links},
            nodes::StageLayout,
            route::Route,
            wall,
        },
        model::{at_cursor::AtCursor, run::Run},
        picture::{Card, Picture, Room},
        store::{Dispatch, Rules, Selection},
    },
    widgets::window::stage_room,
};
pub(crate) use acceptors::quorum;
use arrival::use_arrival;
use flight::{FlightPill, arrows};
use keys::use_keys;
use link::{Backdrop, BackdropModel};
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
    selection: Selection,
    /// The view's only tab stop.
    tab_stop: Selection,
}

impl<'a> Input<'a> {
    /// Returns the input of a view without a selection or a picture.
    const fn plain(at: &'a AtCursor, layout: &'a StageLayout) -> Self {
        Self { at, layout, picture: None, selection: Selection::None, tab_stop: Selection::None }
    }

    /// Returns the route of the link and the messages between two processes.
    fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        self.picture.map_or_else(
            || Route::between(self.layout, from, to),
            |picture| picture.route(from, to),
        )
    }

    /// Returns the wall between the sides of a partition.
    fn wall(&self, sides: &[ProcessSet]) -> Vec<Way> {
        self.picture.map_or_else(|| wall::wall(self.layout, sides), |picture| picture.wall(sides))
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
}

/// Renders the network view.
#[component]
pub fn Stage(props: &StageProps) -> Html {
    let StageProps { dispatch, rules, .. } = props;
    let run = &props.at.run;
    let frame = use_node_ref();
    let root = use_node_ref();

    let measured = use_element_size(&frame, || props.at_first.unwrap_or_else(stage_room));
    let arrangement = use_arrangement(run, Room { size: measured, whole: props.whole });
    let Arrangement { layout, least_height, picture, pairs } = &*arrangement;
    let StageLayout { font, size: Size { width, height }, .. } = **layout;

    let pace = TRAVEL_MS * 100 / props.speed_percent.max(1);
    let previous = use_arrival(&root, &props.at, pace, dispatch);
    let at = previous.as_ref().unwrap_or(&props.at);

    let keys = use_keys(&root, at, pairs, dispatch);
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

    let input =
        Input { selection: props.selection, tab_stop: keys.tab_stop, ..arrangement.input(at) };
    let mut drawing = picture.as_ref().map(|picture| picture.draw(at)).unwrap_or_default();
    let switches: Vec<_> =
        run.trace.setup.ids().map(|id| SwitchesModel::new(&input, rules, id)).collect();
    drawing.taken.extend(switches.iter().flat_map(SwitchesModel::places));

    let backdrop = use_backdrop(&input, pairs, &drawing.taken, rules.allows(FaultKind::Heal));
    let mut space = FreeSpace::new(layout);
    for spot in backdrop.spots().chain(drawing.taken) {
        space.take(spot);
    }
    let flights = flight_model::flights(&input, props.at.cursor, &mut space);

    let (own_class, sheets) = input.picture.map(Picture::style).unwrap_or_default();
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
                onpointerleave={pointer.on(Pointer::leave)}
                onkeydown={keys.down} onkeyup={keys.up} onfocusin={keys.focus_in} onfocusout={keys.focus_out}>
                <div class="stage-layer">{ for drawing.panels.iter().map(part::part) }</div>
                <svg class="stage-backdrop" width={width.to_string()} height={height.to_string()}
                    viewBox={format!("0 0 {width} {height}")} preserveAspectRatio="none">
                    <Backdrop model={backdrop} dispatch={dispatch.clone()} />
                    <g>for (class, d) in drawing.paths { <path {class} {d} /> }</g>
                    <g>{ arrows(&flights, font) }</g>
                </svg>
                <div class="stage-layer">
                    for (key, model) in cards(&input, drawing.cards).into_iter().enumerate() {
                        <NodeCard {key} {model} />
                    }
                </div>
                <div class="stage-layer">
                    for (key, model) in switches.into_iter().enumerate() {
                        <Switches {key} {model} dispatch={dispatch.clone()} />
                    }
                </div>
                <div class="stage-layer">
                    for (key, model) in flights.into_iter().map(|model| (model.key.clone(), model)) {
                        <FlightPill {key} {model} {font} />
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
    let dependencies = (
        run.clone(),
        input.layout.clone(),
        snapshot.cuts.clone(),
        up,
        input.selection,
        input.tab_stop,
    );

    use_memo(dependencies, |_| {
        BackdropModel::new(input, pairs, &wall::sides(&run.trace.setup, snapshot), taken, may_heal)
    })
}

/// The positions of everything in the view.
struct Arrangement {
    layout: Rc<StageLayout>,
    least_height: i32,
    /// The protocol's own picture, if it has one that suits the room.
    picture: Option<Box<dyn Picture>>,
    /// The links to draw.
    pairs: Rc<Vec<Pair>>,
}

impl Arrangement {
    /// Returns the input of a view without a selection.
    fn input<'a>(&'a self, at: &'a AtCursor) -> Input<'a> {
        Input { picture: self.picture.as_deref(), ..Input::plain(at, &self.layout) }
    }
}

#[hook]
fn use_arrangement(run: &Rc<Run>, room: Room) -> Rc<Arrangement> {
    use_memo((run.clone(), room), |(run, room)| {
        if let Some(picture) = run.picture.and_then(|arrange| arrange(run, *room)) {
            let layout = Rc::new(picture.layout().clone());
            return Arrangement {
                least_height: layout.size.height,
                layout,
                pairs: picture.links(&run.trace).into(),
                picture: Some(picture),
            };
        }

        let setup = &run.trace.setup;
        let least_height = StageLayout::least_height_in(setup, room.size, room.whole);
        let size = Size { height: room.size.height.max(least_height), ..room.size };
        Arrangement {
            layout: Rc::new(StageLayout::new(setup, size)),
            least_height,
            picture: None,
            pairs: links(&run.trace).into(),
        }
    })
}

/// Returns the card of every process, with the content that the picture gives it.
fn cards(input: &Input<'_>, mut picture_cards: Vec<(ProcessId, Card)>) -> Vec<NodeModel> {
    let card = |id| {
        let model = NodeModel::new(input, id);
        match picture_cards.iter().position(|(process, _)| *process == id) {
            Some(place) => model.showing(picture_cards.swap_remove(place).1),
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
