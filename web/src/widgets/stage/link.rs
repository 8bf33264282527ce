//! A link between two processes.

use yew::prelude::*;

use super::view_model::LinkModel;
use crate::{
    hooks::target,
    run::{
        diagram::{
            Point, Rect, Size,
            free_space::FreeSpace,
            links::{Severed, Way},
            nodes::{Density, StageLayout},
            round, text_width,
        },
        store::Selection,
    },
};

#[derive(Clone, PartialEq, Properties)]
pub(super) struct LinkLineProps {
    pub(super) model: LinkModel,
}

/// Renders a link as a line, with a labelled gap if it is cut.
#[component]
pub(super) fn LinkLine(props: &LinkLineProps) -> Html {
    let model = &props.model;
    let (a, b) = (&model.names.0, &model.names.1);
    let state = match model.severed {
        Severed::No => String::new(),
        Severed::Both => ", cut".into(),
        Severed::Forth => format!(", cut from {a} to {b}"),
        Severed::Back => format!(", cut from {b} to {a}"),
    };
    let class = classes!(
        "link",
        (model.severed != Severed::No).then_some("is-cut"),
        model.selected.then_some("is-selected"),
    );
    html! {
        <g {class} role="button" aria-haspopup="menu"
            aria-label={format!("Link between {a} and {b}{state}")}
            data-target={target::code(Selection::Link(model.pair.0, model.pair.1))}
            tabindex={if model.tab_stop { "0" } else { "-1" }}>
            { line("link-hit", model.way, model.around) }
            if model.severed == Severed::No {
                { line("link-line", model.way, model.around) }
            } else {
                { severed(model) }
            }
        </g>
    }
}

/// Labels the cut links, clear of the cards. Views with small cards have no room for labels.
pub(super) fn labelled(mut links: Vec<LinkModel>, layout: &StageLayout) -> Vec<LinkModel> {
    if layout.density > Density::Compact {
        return links;
    }
    let mut space = FreeSpace::new(layout);
    for link in &mut links {
        let text = match link.severed {
            Severed::No => continue,
            Severed::Both => "cut".into(),
            Severed::Forth => format!("cut {}→{}", link.names.0, link.names.1),
            Severed::Back => format!("cut {}→{}", link.names.1, link.names.0),
        };
        let (size, gap) = (Size { width: text_width(&text, 13), height: 14 }, middle(link));
        let wanted = Point { x: gap.x + 12 + size.width / 2, y: gap.y - 12 };
        let spot = space.reserve(size, wanted, Way { from: wanted, to: wanted });
        link.label = spot.map(|at| (text, Rect::around(at, size)));
    }
    links
}

/// Returns the midpoint of a straight or curved link.
fn middle(model: &LinkModel) -> Point {
    model.around.map_or_else(|| model.way.middle(), |it| model.way.middle().towards(it, 50))
}

fn severed(model: &LinkModel) -> Html {
    let Way { from, to } = model.way;
    let middle = middle(model);
    // Two short strokes across the line, on either side of the gap.
    let (dx, dy) = (f64::from(to.x - from.x), f64::from(to.y - from.y));
    let whole = f64::hypot(dx, dy).max(1.0);
    // Integer thousandths avoid linking in the code that formats floats.
    let (u, v) = (round(dx / whole * 1_000.0), round(dy / whole * 1_000.0));
    let turned = format!("scale(.001) matrix({u} {v} {} {u} 0 0)", -v);
    html! {
        <>
            if model.around.is_some() {
                { line("link-line", model.way, model.around) }
            } else {
                { line("link-line", Way { from, to: from.towards(to, 44) }, None) }
                { line("link-line", Way { from: to, to: to.towards(from, 44) }, None) }
            }
            <path class="link-gap" d="M-6 -8L-2 8M2 -8L6 8"
                transform={format!("translate({} {}) {turned}", middle.x, middle.y)} />
            if let Some((words, spot)) = &model.label {
                <text class="link-word" x={spot.x.to_string()} y={(spot.y + 11).to_string()}>
                    { words }
                </text>
            }
        </>
    }
}

/// Renders a line, curved if `around` is given.
fn line(class: &'static str, way: Way, around: Option<Point>) -> Html {
    let Way { from, to } = way;
    let aside = around.map_or(String::new(), |it| format!("Q{} {} ", it.x, it.y));
    html! { <path {class} d={format!("M{} {} {aside}{} {}", from.x, from.y, to.x, to.y)} /> }
}
