//! The backdrop of the network view: machines, links, cuts and the wall of a partition.

use std::rc::Rc;

use coordinator_core::protocol::ProcessSet;
use yew::prelude::*;

use super::Input;
use crate::{
    hooks::target,
    run::{
        diagram::{
            Point, Rect, Size,
            free_space::FreeSpace,
            links::{Pair, Severed, Way},
            nodes::{Density, StageLayout},
            route::Route,
            text_width,
        },
        store::Selection,
    },
};

/// Everything behind the cards.
#[derive(Debug, PartialEq)]
pub(super) struct BackdropModel {
    links: Vec<LinkModel>,
    wall: Vec<Way>,
    /// The labels of the wall and of cut links, with their boxes.
    pub(super) labels: Vec<(String, Rect)>,
    machines: Vec<Rect>,
}

#[derive(Debug, PartialEq)]
struct LinkModel {
    pair: Pair,
    route: Route,
    label: String,
    class: Classes,
    tab_stop: bool,
}

impl BackdropModel {
    /// Builds the backdrop, with its labels clear of the cards and of the boxes in `taken`.
    pub(super) fn new(
        input: &Input<'_>,
        pairs: &[Pair],
        sides: &[ProcessSet],
        taken: &[Rect],
    ) -> Self {
        let (setup, snapshot, layout) =
            (&input.at.run.trace.setup, &input.at.snapshot, input.layout);
        let wall = input.wall(sides);
        let mut labels = Labels { layout, space: FreeSpace::new(layout), all: Vec::new() };
        for spot in taken {
            labels.space.take(*spot);
        }
        labels.name(&wall);
        let link = |pair: &Pair| {
            let (Pair(a, b), route) = (*pair, input.route(pair.0, pair.1));
            let (first, second) = (setup.display_name(a), setup.display_name(b));
            let severed =
                if setup.share_host(a, b) { Severed::No } else { Severed::of(snapshot, *pair) };
            let cut = match severed {
                Severed::No => None,
                Severed::Both => Some("cut".into()),
                Severed::Forth => Some(format!("cut from {first} to {second}")),
                Severed::Back => Some(format!("cut from {second} to {first}")),
            };
            // The wall stands for all links that cross it.
            let is_walled = !sides.iter().any(|side| side.contains(a) && side.contains(b));
            let own_cut = cut.as_ref().filter(|_| !is_walled);
            if let Some(text) = own_cut.filter(|_| layout.density <= Density::Compact) {
                labels.add(text, route.rest(50));
            }
            let is_down = [a, b].iter().any(|id| !snapshot.processes[id.index()].up);
            let is_selected =
                matches!(input.selection, Selection::Link(a, b) if Pair::of(a, b) == *pair);
            LinkModel {
                pair: *pair,
                route,
                label: format!(
                    "Link between {first} and {second}{}",
                    cut.as_ref().map(|it| format!(", {it}")).unwrap_or_default()
                ),
                class: classes!(
                    "link",
                    own_cut.map(|_| "is-cut"),
                    (is_walled || is_down).then_some("is-dead"),
                    route.is_curved().then_some("is-curved"),
                    is_selected.then_some("is-selected")
                ),
                tab_stop: input.tab_stop == Selection::Link(a, b),
            }
        };
        let links = pairs.iter().map(link).collect();
        Self { links, wall, labels: labels.all, machines: layout.machines.clone() }
    }
}

struct Labels<'a> {
    layout: &'a StageLayout,
    space: FreeSpace,
    all: Vec<(String, Rect)>,
}

impl Labels<'_> {
    /// Labels the wall near the outer end of its longest horizontal part, away from the messages. A vertical wall is
    /// labelled at its foot.
    fn name(&mut self, wall: &[Way]) {
        let middle = self.layout.size.width / 2;
        let horizontal = wall.iter().filter(|it| it.from.y == it.to.y);
        let ends = horizontal.flat_map(|it| [it.from, it.to]);
        if let Some(end) = ends.max_by_key(|it| ((it.x - middle).abs(), it.y)) {
            self.add(
                "Partition",
                Point { x: end.x + (middle - end.x).signum() * 44, y: end.y - 13 },
            );
        } else if let Some(end) = wall.iter().map(|it| it.to).max_by_key(|it| it.y) {
            self.add("Partition", Point { y: end.y - 13, ..end });
        }
    }

    fn add(&mut self, text: &str, wanted: Point) {
        let size = Size { width: text_width(text, 14), height: 16 };
        let spot = self.space.reserve(size, wanted, Way { from: wanted, to: wanted });
        self.all.extend(spot.map(|at| (text.into(), Rect::around(at, size))));
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct BackdropProps {
    pub(super) model: Rc<BackdropModel>,
}

/// Renders the backdrop, inside an SVG element.
#[component]
pub(super) fn Backdrop(BackdropProps { model }: &BackdropProps) -> Html {
    let segment = |Way { from, to }: &Way| ["M", &point(*from), "L", &point(*to)].concat();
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
                <g class={link.class.clone()} role="button" aria-haspopup="menu" aria-label={link.label.clone()}
                    data-target={target::code(Selection::Link(link.pair.0, link.pair.1))}
                    tabindex={if link.tab_stop { "0" } else { "-1" }}>
                    <path class="link-hit" d={link.route.path()} />
                    <path class="link-line" d={link.route.path()} />
                </g>
            }
            if !model.wall.is_empty() {
                <path class="wall" d={model.wall.iter().map(segment).collect::<String>()} />
            }
            for (text, spot) in &model.labels {
                <text class="link-word" x={spot.center().x.to_string()} y={(spot.y + 13).to_string()}>{ text }</text>
            }
        </g>
    }
}

fn point(at: Point) -> String {
    format!("{} {}", at.x, at.y)
}
