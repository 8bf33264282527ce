//! The network view: processes, links and messages in flight.
//!
//! Nothing is rendered per frame. Each step renders only its changes, and the browser animates the messages; see
//! `travel`.

mod flight;
mod keys;
mod layout_flights;
mod link;
mod node;
mod node_labels;
mod travel;
mod view_model;

use std::rc::Rc;

use coordinator_core::{num::bounded, protocol::ProcessId, snapshot::Snapshot};
use yew::prelude::*;

use crate::{
    hooks::{
        target,
        use_element_size::use_element_size,
        use_gestures::{at_element, use_gestures},
        use_reduced_motion::use_reduced_motion,
    },
    run::{
        diagram::{
            Size,
            links::{Pair, Severed, links},
            nodes::StageLayout,
        },
        model::{at_cursor::AtCursor, run::Run},
        store::{Action, Dispatch, MenuRequest, Selection},
    },
    widgets::window::stage_room,
};
use flight::{FlightPill, ghost};
use keys::use_keys;
use link::LinkLine;
use node::NodeCard;
use travel::{Beat, Choreography};
use view_model::{LinkModel, StageInput, StageModel};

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
    let AtCursor { run, cursor, snapshot, .. } = &**at;
    let measured = use_element_size(&frame, || props.at_first.unwrap_or_else(stage_room));
    let reduced = use_reduced_motion();
    let (layout, least) = use_layout(run, measured, props.whole);
    let pairs = use_memo(run.clone(), |run| links(&run.trace));
    let choreography = use_memo((), |()| Choreography::default());
    let keys = use_keys(&root, at, &pairs, dispatch);
    let gestures = use_gestures(dispatch);

    let beat = Beat {
        now_ms: run.timeline.at_ms(*cursor),
        playing: props.playing,
        speed_percent: props.speed_percent,
    };
    choreography.set(beat);
    {
        let choreography = choreography.clone();
        use_effect_with(beat, move |_| choreography.sync());
    }

    let onclick = {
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
    };
    let input = StageInput {
        run,
        cursor: *cursor,
        snapshot,
        layout: &layout,
        consequences: at.consequences(),
        selection: props.selection,
        tab_stop: keys.tab_stop,
        reduced,
        playing: props.playing,
    };
    let links = use_links(&input, &layout, &pairs);
    let stage = StageModel::of(&input, &links);
    let class = classes!(
        "stage",
        format!("stage-{}", layout.density.name()),
        props.playing.then_some("stage-playing"),
        (pairs.len() > 2 * layout.cards.len()).then_some("stage-mesh")
    );
    html! {
        <div ref={frame} class="stage-frame">
            <div ref={root} {class} style={format!("min-height:{least}px")} role="group"
                aria-label="Network view: processes, messages and links. Use the arrow keys to \
                        move between them and Enter to open a menu."
                {onclick} oncontextmenu={gestures.context_menu} onpointerdown={gestures.down}
                onpointermove={gestures.moved} onpointerup={gestures.up.clone()}
                onpointercancel={gestures.up} onkeydown={keys.down} onfocusin={keys.focus_in}
                onfocusout={keys.focus_out}>
                <Backdrop layout={layout.clone()} {links} />
                <div class="stage-layer">
                    for (key, model) in stage.nodes.into_iter().map(|model| (model.id.0, model)) {
                        <NodeCard {key} {model} />
                    }
                </div>
                <div class="stage-layer stage-flights">
                    for (key, model) in stage.flights.into_iter().map(|model| (model.key.clone(), model)) {
                        <FlightPill {key} {model} choreography={choreography.clone()} />
                    }
                </div>
                <div class="stage-layer stage-flights">
                    for (key, model) in stage.ghosts.into_iter().map(|model| (model.key.clone(), model)) {
                        { ghost(key, &model) }
                    }
                </div>
            </div>
        </div>
    }
}

/// Caches the links, which most steps leave unchanged.
#[hook]
fn use_links(
    input: &StageInput<'_>,
    layout: &Rc<StageLayout>,
    pairs: &[Pair],
) -> Rc<Vec<LinkModel>> {
    let cuts: Vec<_> = pairs.iter().map(|pair| Severed::of(input.snapshot, *pair)).collect();
    let key = (input.run.clone(), layout.clone(), cuts, input.selection, input.tab_stop);
    use_memo(key, |_| link::labelled(pairs.iter().map(|pair| input.link(*pair)).collect(), layout))
}

#[derive(PartialEq, Properties)]
struct BackdropProps {
    layout: Rc<StageLayout>,
    links: Rc<Vec<LinkModel>>,
}

/// Renders machines and links behind everything else.
#[component]
fn Backdrop(BackdropProps { layout, links }: &BackdropProps) -> Html {
    let Size { width, height } = layout.size;
    html! {
        <svg class="stage-backdrop" width={width.to_string()} height={height.to_string()}
            viewBox={format!("0 0 {width} {height}")} preserveAspectRatio="none">
            <g>
                for frame in &layout.machines {
                    <g key={frame.x} class="stage-machine">
                        <rect x={frame.x.to_string()} y={frame.y.to_string()} rx="10"
                            width={frame.size.width.to_string()}
                            height={frame.size.height.to_string()} />
                        <text x={(frame.x + 6).to_string()} y={(frame.y + 15).to_string()}>
                            { "one machine" }
                        </text>
                    </g>
                }
            </g>
            <g>
                for model in links.iter() {
                    <LinkLine key={model.key.clone()} model={model.clone()} />
                }
            </g>
        </svg>
    }
}

/// Returns the layout and its minimum height.
#[hook]
fn use_layout(run: &Rc<Run>, measured: Size, whole: bool) -> (Rc<StageLayout>, i32) {
    let setup = use_memo(run.clone(), |run| run.trace.setup.clone());
    let least = use_memo((setup.clone(), measured, whole), |(setup, room, whole)| {
        StageLayout::least_height_in(setup, *room, *whole)
    });
    let room = Size { width: measured.width, height: measured.height.max(*least) };
    let layout = use_memo((setup, room), |(setup, room)| StageLayout::new(setup, *room));
    (layout, *least)
}

/// Returns all targets in arrow key order.
fn targets(snapshot: &Snapshot, pairs: &[Pair]) -> Vec<Selection> {
    let processes = (0..bounded(snapshot.processes.len())).map(ProcessId).map(Selection::Process);
    let messages = snapshot.flights.iter().map(|flight| Selection::Message(flight.id));
    let links = pairs.iter().map(|pair| Selection::Link(pair.0, pair.1));
    processes.chain(messages).chain(links).collect()
}
