//! Draws a workflow as a graph of its steps, and highlights the path of a run.

pub(super) mod export;
#[cfg(not(playground))]
#[cfg(test)]
mod fixtures;
mod grid;
mod label;
mod layout;
mod outline;
mod path;
mod routing;
#[cfg(test)]
mod tests;

use std::{fmt::Write, rc::Rc};

use coordinator_protocols::num::bounded;
use coordinator_workflow::{Outcome, Run, StateId, Workflow};
use web_sys::Element;
use yew::prelude::*;

use label::{Shape, Style};
use layout::{Arrow, Figure, LINE_HEIGHT, Layout, PADDING, Point, Rect};
use outline::{EdgeKind, Node};
use path::Tone;

const STYLE: &str = include_str!("graph.css");

/// The properties of [`Graph`]. The outcome, the run and the current state must belong to the
/// workflow.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) workflow: Rc<Workflow>,
    /// The result of the run. It is computed if only the run is given.
    pub(super) outcome: Option<Rc<Outcome>>,
    /// The run to highlight.
    pub(super) run: Option<Rc<Run>>,
    /// The state to mark and keep in view.
    pub(super) current: Option<StateId>,
    /// Called with the state whose node the user has activated.
    pub(super) on_select: Callback<StateId>,
}

/// The step graph. It shrinks a little to fit its pane, and then scrolls.
#[component]
pub(super) fn Graph(props: &Props) -> Html {
    let inputs = (props.workflow.clone(), props.run.clone(), props.outcome.clone());
    let layout = use_memo(inputs, |(workflow, run, outcome)| {
        Layout::new(workflow, run.as_deref(), outcome.as_deref())
    });

    let current = props.current.map(Node::State);
    let pane = use_node_ref();
    let first_failure = || layout.figures.iter().find(|it| is_failing(it));
    let focus = layout.figures.iter().find(|it| Some(it.node) == current).or_else(first_failure);
    use_effect_with(
        (pane.clone(), focus.map(|it| it.rect), layout.width),
        |(pane, rect, width)| {
            if let (Some(pane), Some(rect)) = (pane.cast::<Element>(), rect) {
                reveal(&pane, *rect, *width);
            }
        },
    );

    let has_run = layout.figures.iter().any(|it| it.is_visited);
    let (width, height) = (layout.width.to_string(), layout.height.to_string());
    let figure = |it: &Figure| figure(it, Some(it.node) == current, &props.on_select);
    html! {
        <div class={classes!("step-graph", has_run.then_some("has-run"))}>
            <style>{ STYLE }</style>
            <div class="step-graph-pane" ref={pane}>
                <svg role="group" aria-label={format!("Steps of {}", props.workflow.definition().name)}
                    viewBox={format!("0 0 {width} {height}")} style={format!("min-width:{}px", layout.width * 4 / 5)} {width} {height}>
                    <g aria-hidden="true">{ for layout.arrows.iter().map(arrow) }</g>
                    { for layout.figures.iter().map(figure) }
                </svg>
            </div>
            { legend(&layout, has_run) }
        </div>
    }
}

fn is_failing(figure: &Figure) -> bool {
    figure.label.lines.iter().any(|line| line.0 == Style::Note(Tone::Failed))
}

/// Centres a rectangle in the pane unless it is in view. `scrollIntoView` would also scroll the
/// page.
fn reveal(pane: &Element, rect: Rect, width: usize) {
    let drawn = pane.first_element_child().and_then(|it| usize::try_from(it.client_width()).ok());
    let scroll = |start: usize, size: usize, scrolled: i32, room: i32| {
        let [start, size]: [i32; 2] =
            [start, size].map(|it| bounded(it * drawn.unwrap_or(width) / width.max(1)));
        let is_in_view = scrolled <= start && start + size <= scrolled + room;
        if is_in_view { scrolled } else { start - (room - size) / 2 }
    };

    pane.set_scroll_left(scroll(rect.x, rect.width, pane.scroll_left(), pane.client_width()));
    pane.set_scroll_top(scroll(rect.y, rect.height, pane.scroll_top(), pane.client_height()));
}

fn figure(figure: &Figure, is_current: bool, on_select: &Callback<StateId>) -> Html {
    let Figure { node, rect, label, is_visited, tone } = figure;
    let class = classes!(
        "step-node",
        shape_class(label.shape),
        tone.map(tone_class),
        is_visited.then_some("is-visited"),
        is_current.then_some("is-current"),
    );

    let line = |(index, (style, text)): (usize, &(Style, String))| {
        let class = match style {
            Style::Name => classes!("step-name"),
            Style::Caption => classes!("step-caption"),
            Style::Note(tone) => classes!("step-note", tone_class(*tone)),
        };
        let y = PADDING + LINE_HEIGHT * index + 12;
        html! { <text {class} x="50%" y={y.to_string()}>{ text }</text> }
    };

    let [x, y, width, height] = [rect.x, rect.y, rect.width, rect.height].map(|it| it.to_string());
    let content = html! {
        <>
            <path class="step-ring" d={border(*rect, Shape::Step, 3)} />
            <path class="step-box" d={border(*rect, label.shape, 0)} />
            if label.shape == Shape::Pivot {
                <path class="step-bar" d={format!("M{} {}h{}", rect.x + 3, rect.y + 3, rect.width - 6)} />
            }
            // The inner element clips the text if a font is wider than estimated.
            <svg {x} {y} {width} {height}>{ for label.lines.iter().enumerate().map(line) }</svg>
        </>
    };

    let Node::State(id) = *node else {
        return html! { <g {class} role="img" aria-label={label.description.clone()}>{ content }</g> };
    };

    let select = on_select.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            select.emit(id);
        }
    };
    html! {
        <g {class} role="button" tabindex="0"
            aria-current={is_current.then_some("step")} onclick={on_select.reform(move |_| id)} {onkeydown}>
            <title>{ &label.description }</title>
            { content }
        </g>
    }
}

/// Returns the path around a node, at a distance of `outset`.
fn border(rect: Rect, shape: Shape, outset: usize) -> String {
    let (left, top) = (rect.x - outset, rect.y - outset);
    let (right, bottom) = (rect.right() + outset, rect.bottom() + outset);
    let radius = match shape {
        Shape::Terminal => 14,
        Shape::Choice => 10,
        Shape::Handover | Shape::Pivot => 0,
        Shape::Step | Shape::Compensation | Shape::Plain => 5 + outset,
    };

    let turn =
        if shape == Shape::Choice { "L".into() } else { format!("A{radius} {radius} 0 0 1 ") };
    let [x1, x2, y1, y2] = [left + radius, right - radius, top + radius, bottom - radius];
    format!(
        "M{x1} {top}H{x2}{turn}{right} {y1}V{y2}{turn}{x2} {bottom}H{x1}{turn}{left} {y2}V{y1}{turn}{x1} {top}Z"
    )
}

fn arrow(arrow: &Arrow) -> Html {
    let Arrow { edge, points, is_taken } = arrow;
    html! {
        <g class={classes!("step-edge", edge_class(edge.kind), is_taken.then_some("is-taken"))}>
            if edge.kind == EdgeKind::Error {
                <title>{ format!("On {}", edge.errors) }</title>
            }
            <path class="step-line" d={rounded(points)} />
            if let [.., before, tip] = points[..] && edge.kind != EdgeKind::Undo {
                <path class="step-head" d={head(before, tip)} />
            }
        </g>
    }
}

/// Returns the point at most `distance` from `from` on a horizontal or vertical line, and no
/// further than halfway.
fn towards(from: Point, to: Point, distance: usize) -> Point {
    let step = |from: usize, to: usize| {
        let distance = distance.min(from.abs_diff(to) / 2);
        if from < to { from + distance } else { from - distance }
    };
    (step(from.0, to.0), step(from.1, to.1))
}

/// Returns a path through the points. Its round corners show which way an edge turns where it joins
/// another.
fn rounded(points: &[Point]) -> String {
    let [first, .., last] = points else { return String::new() };
    let mut path = format!("M{} {}", first.0, first.1);
    for corner in points.windows(3) {
        let (x, y) = corner[1];
        let [from, to] = [corner[0], corner[2]].map(|it| towards(corner[1], it, 5));
        _ = write!(path, "L{} {}Q{x} {y} {} {}", from.0, from.1, to.0, to.1);
    }

    // The line stops inside the arrowhead, so that a thick one does not blunt its tip.
    let end = towards(*last, points[points.len() - 2], 2);
    path + &format!("L{} {}", end.0, end.1)
}

fn head(before: Point, (x, y): Point) -> String {
    let sides = match (before.0 == x, before < (x, y)) {
        (true, true) => "l-4 -7h8",
        (true, false) => "l-4 7h8",
        (false, true) => "l-7 -4v8",
        (false, false) => "l7 -4v8",
    };
    format!("M{x} {y}{sides}z")
}

/// Explains the kinds of line that the graph contains.
fn legend(layout: &Layout, has_run: bool) -> Html {
    let kinds = [
        (EdgeKind::Next, "next"),
        (EdgeKind::Error, "on an error"),
        (EdgeKind::Undo, "compensation"),
    ];
    let kinds = kinds.into_iter().filter(|it| layout.arrows.iter().any(|a| a.edge.kind == it.0));
    let entries = kinds.map(|(kind, text)| (edge_class(kind), text));

    let entry = |(class, text): (&'static str, &'static str)| {
        html! {
            <li>
                <svg class={classes!("step-edge", class)} width="22" height="8"><path class="step-line" d="M0 4h22" /></svg>
                { text }
            </li>
        }
    };

    html! {
        <ul class="step-legend" aria-hidden="true">
            { for entries.chain(has_run.then_some(("is-taken", "this run"))).map(entry) }
        </ul>
    }
}

const fn shape_class(shape: Shape) -> &'static str {
    match shape {
        Shape::Step => "is-step",
        Shape::Pivot => "is-pivot",
        Shape::Compensation => "is-compensation",
        Shape::Handover => "is-handover",
        Shape::Choice => "is-choice",
        Shape::Terminal => "is-terminal",
        Shape::Plain => "is-plain",
    }
}

const fn tone_class(tone: Tone) -> &'static str {
    match tone {
        Tone::Undone => "is-undone",
        Tone::Applied => "is-applied",
        Tone::Failed => "is-failed",
        Tone::HalfDone => "is-half-done",
    }
}

const fn edge_class(kind: EdgeKind) -> &'static str {
    match kind {
        EdgeKind::Next => "is-next",
        EdgeKind::Error => "is-error",
        EdgeKind::Undo => "is-undo",
    }
}
