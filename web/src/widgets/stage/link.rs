//! The backdrop of the network view: machines, links, cuts and the wall of a partition.

use std::rc::Rc;

use coordinator_engine::scenario::Fault;
use coordinator_protocols::protocol::ProcessSet;
use web_sys::Element;
use yew::prelude::*;

use super::Input;
use crate::{
    hooks::target,
    platform::focus,
    run::{
        diagram::{
            Point, Rect, Size,
            free_space::FreeSpace,
            links::{Pair, Severed, Way},
            nodes::{Density, StageLayout},
            route::Route,
            text_width,
            wall::{sides, stroke},
        },
        store::{Dispatch, Edit, Selection},
    },
};

const WALL: &str = "Partition";
const INVITATION: &str = ": tap to heal";

/// Everything behind the cards.
#[derive(Debug, PartialEq)]
pub(super) struct BackdropModel {
    links: Vec<LinkModel>,
    wall: Vec<Way>,
    /// The box of the wall's label, and whether that has room for the invitation.
    wall_label: Option<(Rect, bool)>,
    /// Whether the wall is a button that heals the network.
    may_heal: bool,
    /// The labels of cut links, with their boxes.
    labels: Vec<(String, Rect)>,
    machines: Vec<Rect>,
}

#[derive(Debug, PartialEq)]
struct LinkModel {
    pair: Pair,
    route: Route,
    label: String,
    class: Classes,
}

impl BackdropModel {
    /// Builds the backdrop, with its labels clear of the cards, the wall and the boxes in `taken`.
    pub(super) fn new(input: &Input<'_>, pairs: &[Pair], taken: &[Rect], may_heal: bool) -> Self {
        let layout = input.layout;
        let sides = &sides(&input.at.run.trace.setup, &input.at.snapshot);
        let wall = input.wall(sides);
        let mut labels = Labels {
            layout,
            space: FreeSpace::new(layout),
            all: Vec::new(),
            cut_wires: Vec::new(),
        };
        for spot in taken {
            labels.space.take(*spot);
        }
        for way in &wall {
            labels.space.take(stroke(way));
        }

        let inviting = may_heal.then(|| labels.place_on_wall(&wall, &[WALL, INVITATION].concat()));
        // The shorter text may fit where the invitation does not.
        let wall_label = (inviting.flatten().map(|spot| (spot, true)))
            .or_else(|| Some((labels.place_on_wall(&wall, WALL)?, false)));

        let links =
            pairs.iter().map(|pair| LinkModel::new(input, *pair, sides, &mut labels)).collect();
        Self {
            links,
            wall,
            wall_label,
            may_heal,
            labels: labels.all,
            machines: layout.machines.clone(),
        }
    }
}

impl LinkModel {
    /// Builds a link, and labels it if it is cut on its own.
    fn new(input: &Input<'_>, pair: Pair, sides: &[ProcessSet], labels: &mut Labels<'_>) -> Self {
        let setup = &input.at.run.trace.setup;
        let snapshot = &input.at.snapshot;
        let Pair(a, b) = pair;
        let route = input.route(a, b);
        let (first, second) = (setup.group_name(a), setup.group_name(b));
        let ends = [a, b].map(|id| setup.replicas_of(id));

        let severed =
            if setup.share_host(a, b) { Severed::No } else { Severed::between(snapshot, ends) };
        let cut = match severed {
            Severed::No => None,
            Severed::Both => Some("cut".into()),
            Severed::Forth => Some(format!("cut from {first} to {second}")),
            Severed::Back => Some(format!("cut from {second} to {first}")),
        };

        // The wall stands for all links that cross it.
        let is_walled =
            !sides.iter().any(|side| ends.iter().all(|end| !side.intersection(*end).is_empty()));
        if let Some(text) = &cut
            && !is_walled
            && (input.layout.density <= Density::Compact || setup.is_replicated())
        {
            labels.add_cut(input, pair, text);
        }

        let is_down =
            ends.iter().any(|end| end.into_iter().all(|id| !snapshot.processes[id.index()].up));
        let label = match &cut {
            Some(cut) => format!("Link between {first} and {second}, {cut}"),
            None => format!("Link between {first} and {second}"),
        };

        Self {
            pair,
            route,
            label,
            class: classes!(
                "link",
                (cut.is_some() && !is_walled).then_some("is-cut"),
                (is_walled || is_down).then_some("is-dead"),
                route.is_curved().then_some("is-curved")
            ),
        }
    }
}

/// The labels of the backdrop, and the space that is still free for more.
struct Labels<'a> {
    layout: &'a StageLayout,
    space: FreeSpace,
    all: Vec<(String, Rect)>,
    /// The ends of the wires that have a label.
    cut_wires: Vec<[ProcessSet; 2]>,
}

impl Labels<'_> {
    /// Labels the wall near the outer end of its longest horizontal part, away from the messages. A
    /// vertical wall is labelled at its foot. The label stays beside the wall, because it would
    /// otherwise seem to belong to a wire.
    fn place_on_wall(&mut self, wall: &[Way], text: &str) -> Option<Rect> {
        let middle = self.layout.size.width / 2;
        let horizontal = wall.iter().filter(|way| way.from.y == way.to.y);
        let ends = horizontal.flat_map(|way| [way.from, way.to]);

        let wanted = if let Some(end) = ends.max_by_key(|end| ((end.x - middle).abs(), end.y)) {
            let inset = text_width(text, 14) / 2 + 12;
            Point { x: end.x + (middle - end.x).signum() * inset, ..end }
        } else {
            wall.iter().map(|way| way.to).max_by_key(|end| end.y)?
        };

        let size = label_size(text);
        let (aside, above) = (size.width / 2 + 6, 13);
        let beside = wall.iter().flat_map(|way| {
            let (x, y) = if way.from.y == way.to.y { (0, above) } else { (aside, 0) };
            let along = (0..=20).map(|nth| way.from.towards(way.to, nth * 5));
            along.flat_map(move |at| {
                [-1, 1].map(|side| Point { x: at.x + side * x, y: at.y + side * y })
            })
        });
        let wanted = Point { y: wanted.y - above, ..wanted };
        let spot = self.space.reserve_among(size, wanted, beside.chain([wanted]))?;
        Some(Rect::around(spot, size))
    }

    /// Labels a cut link. A wire that carries several links has one label, which says whether some
    /// of them still work.
    fn add_cut(&mut self, input: &Input<'_>, Pair(a, b): Pair, text: &str) {
        let setup = &input.at.run.trace.setup;
        let ends = [a, b].map(|id| {
            if input.joins_machines() { setup.on_host_of(id) } else { ProcessSet::one(id) }
        });
        if self.cut_wires.contains(&ends) || self.cut_wires.contains(&[ends[1], ends[0]]) {
            return;
        }
        self.cut_wires.push(ends);

        let state = |a, b| Severed::of(&input.at.snapshot, Pair(a, b));
        let is_same = |from| ends[1].into_iter().all(|to| state(from, to) == state(a, b));
        let text = if ends[0].into_iter().all(is_same) { text } else { "partly cut" };

        let label = self.place(text, input.route(a, b).rest(50));
        self.all.extend(label);
    }

    fn place(&mut self, text: &str, wanted: Point) -> Option<(String, Rect)> {
        let size = label_size(text);
        let spot = self.space.reserve(size, wanted, Way { from: wanted, to: wanted })?;
        Some((text.into(), Rect::around(spot, size)))
    }
}

fn label_size(text: &str) -> Size {
    Size { width: text_width(text, 14), height: 16 }
}

/// Returns the link that a target is, if it is one.
pub(super) fn link_of(target: Selection) -> Option<Pair> {
    match target {
        Selection::Link(a, b) => Some(Pair::of(a, b)),
        Selection::None | Selection::Process(_) | Selection::Message(_) => None,
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct BackdropProps {
    pub(super) model: Rc<BackdropModel>,
    pub(super) selected: Option<Pair>,
    pub(super) tab_stop: Option<Pair>,
    pub(super) dispatch: Dispatch,
}

/// Renders the backdrop, inside an SVG element.
#[component]
pub(super) fn Backdrop(
    BackdropProps { model, selected, tab_stop, dispatch }: &BackdropProps,
) -> Html {
    html! {
        <g>
            for frame in &model.machines {
                <g class="stage-machine">
                    <rect x={frame.x.to_string()} y={frame.y.to_string()} rx="12"
                        width={frame.size.width.to_string()} height={frame.size.height.to_string()} />
                    <text x={(frame.x + 8).to_string()} y={(frame.y + 14).to_string()}>{ "one machine" }</text>
                </g>
            }
            for link in &model.links {
                <g class={classes!(link.class.clone(), (*selected == Some(link.pair)).then_some("is-selected"))}
                    role="button" aria-haspopup="menu" aria-label={link.label.clone()}
                    data-target={target::code(Selection::Link(link.pair.0, link.pair.1))}
                    tabindex={if *tab_stop == Some(link.pair) { "0" } else { "-1" }}>
                    <path class="link-hit" d={link.route.path()} />
                    <path class="link-line" d={link.route.path()} />
                </g>
            }
            if !model.wall.is_empty() {
                { wall(model, dispatch) }
            }
            { for model.labels.iter().map(label) }
        </g>
    }
}

/// Renders the wall of a partition, as a button if the user may heal it.
fn wall(model: &BackdropModel, dispatch: &Dispatch) -> Html {
    let d: String = model.wall.iter().map(segment).collect();
    let words = model.wall_label.map(|(spot, invites)| {
        label_of(
            spot,
            html! { <>{ WALL }if invites { <tspan class="invitation">{ INVITATION }</tspan> }</> },
        )
    });
    let drawing = html! { <><path class="wall" d={d.clone()} />{ words }</> };
    if !model.may_heal {
        return drawing;
    }

    let onclick = dispatch.on_click(Edit::Intervene(Fault::Heal));
    let dispatch = dispatch.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if matches!(&*event.key(), "Enter" | " ") {
            event.prevent_default();
            // The wall is about to disappear, and the focus with it.
            if let Some(card) = first_card(&event) {
                focus::give(&card);
            }
            dispatch.dispatch(Edit::Intervene(Fault::Heal));
        }
    };

    html! {
        <g class="wall-button" role="button" aria-label="Partition: tap to heal" tabindex="0" {onclick} {onkeydown}>
            <path class="wall-hit" {d} />
            { drawing }
        </g>
    }
}

/// Returns the first card of the view in which an event occurred.
fn first_card(event: &Event) -> Option<Element> {
    let view = event.target_dyn_into::<Element>()?.closest(".stage").ok()??;
    view.query_selector(".node").ok()?
}

fn label((text, spot): &(String, Rect)) -> Html {
    label_of(*spot, text.as_str().into())
}

fn label_of(spot: Rect, text: Html) -> Html {
    html! { <text class="link-word" x={spot.center().x.to_string()} y={(spot.y + 13).to_string()}>{ text }</text> }
}

/// Returns a line as an SVG path.
pub(super) fn segment(Way { from, to }: &Way) -> String {
    format!("M{} {}L{} {}", from.x, from.y, to.x, to.y)
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::Scenario;

    use super::{super::Arrangement, *};
    use crate::run::{
        model::{at_cursor::AtCursor, run::Run},
        picture::Room,
    };

    fn backdrop(protocol: &str, sides: &str, (width, height): (i32, i32)) -> BackdropModel {
        let text = format!("protocol: {protocol}\nafter step 1: cut the network between {sides}");
        let run = Rc::new(Run::of(&Scenario::from_text(&text).unwrap()));
        let arrangement =
            Arrangement::new(&run, Room { size: Size { width, height }, whole: true });
        let at = AtCursor::new(&run, run.end());
        BackdropModel::new(&arrangement.input(&at), &arrangement.pairs, &[], true)
    }

    fn labels_after(cut: &str) -> Vec<String> {
        let labels = backdrop("paxos-commit", cut, (1_000, 500)).labels;
        labels.into_iter().map(|(text, _)| text).collect()
    }

    #[test]
    fn the_label_of_a_wall_touches_it() {
        for sides in
            ["p1 and C, p2, p3", "p2 and C, p1, p3", "C and p1, p2, p3", "C, p1 and p2, p3"]
        {
            for room in [(372, 300), (372, 420), (1_000, 500)] {
                let BackdropModel { wall, wall_label, .. } = backdrop("3pc", sides, room);
                let (spot, _) = wall_label.expect("the wall has a label");
                let is_near = wall.iter().any(|way| spot.closer_than(stroke(way), 12));
                assert!(is_near, "{sides} in {room:?}");
            }
        }
    }

    #[test]
    fn a_wire_with_several_links_has_one_label_for_their_cuts() {
        assert_eq!(labels_after("p2 and L, a1"), ["cut"]);
        assert_eq!(labels_after("p2 and a1"), ["partly cut"]);
    }
}
