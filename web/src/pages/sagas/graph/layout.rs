//! Computes the geometry of the graph, in CSS pixels.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_workflow::{Outcome, Run, Workflow};

use super::{
    grid::Grid,
    label::{Label, Shape},
    outline::{Edge, EdgeKind, Node, Outline},
    path::{Path, Tone},
    routing::{Gap, Route, Routing},
};

pub(super) const LINE_HEIGHT: usize = 16;
/// The space around the text of a node.
pub(super) const PADDING: usize = 7;
const MIN_WIDTH: usize = 64;
/// The widths at which text wraps. Two wide columns or three narrow ones fit in a pane of 400
/// pixels.
const WIDE_TEXT: usize = 140;
const NARROW_TEXT: usize = 96;
const MARGIN: usize = 6;
/// The size of a gap without tracks, which leaves room for an arrowhead.
const GAP: usize = 20;
const TRACK: usize = 7;
/// The distance from the top of a node to the straight edges at its sides.
const SIDE: usize = 15;

/// A position, as x and y.
pub(super) type Point = (usize, usize);

/// A rectangle.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Rect {
    pub(super) x: usize,
    pub(super) y: usize,
    pub(super) width: usize,
    pub(super) height: usize,
}

impl Rect {
    pub(super) const fn right(self) -> usize {
        self.x + self.width
    }

    pub(super) const fn bottom(self) -> usize {
        self.y + self.height
    }

    pub(super) const fn centre(self) -> usize {
        self.x + self.width / 2
    }
}

/// A node with its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Figure {
    pub(super) node: Node,
    pub(super) rect: Rect,
    pub(super) label: Label,
    pub(super) is_visited: bool,
    /// The most serious of its notes.
    pub(super) tone: Option<Tone>,
}

/// An edge with its corners.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Arrow {
    pub(super) edge: Edge,
    pub(super) points: Vec<Point>,
    pub(super) is_taken: bool,
}

/// The drawing of a workflow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Layout {
    pub(super) width: usize,
    pub(super) height: usize,
    /// The nodes, in reading order.
    pub(super) figures: Vec<Figure>,
    /// The edges, with those that the run takes last, so that they are painted over the others.
    pub(super) arrows: Vec<Arrow>,
}

/// The positions of the rows or the columns.
struct Axis {
    /// The position of the first track in each gap.
    tracks: Vec<usize>,
    starts: Vec<usize>,
    sizes: Vec<usize>,
    length: usize,
}

impl Axis {
    fn new(sizes: Vec<usize>, count: impl Fn(usize) -> usize) -> Self {
        let (mut tracks, mut starts, mut position) = (vec![], vec![], 0);
        for gap in 0..=sizes.len() {
            let half = |is_outer| if is_outer { MARGIN } else { GAP / 2 + 2 * count(gap).min(1) };
            let (before, after) = (half(gap == 0), half(gap == sizes.len()));
            let is_bare_margin = count(gap) == 0 && (gap == 0 || gap == sizes.len());
            tracks.push(position + before);
            position += TRACK * count(gap).saturating_sub(1);
            position += if is_bare_margin { MARGIN } else { before + after };
            starts.push(position);
            position += sizes.get(gap).unwrap_or(&0);
        }
        Self { tracks, starts, sizes, length: position }
    }
}

impl Layout {
    pub(super) fn new(workflow: &Workflow, run: Option<&Run>, outcome: Option<&Outcome>) -> Self {
        let outline = Outline::new(workflow);
        let path = Path::new(workflow, &outline, run, outcome);
        let grid = Grid::new(workflow, &outline);
        let wrap = if grid.size().1 > 2 { NARROW_TEXT } else { WIDE_TEXT };
        let label = |node: &Node| (*node, Label::new(workflow, &outline, &path, *node, wrap));
        let labels = outline.nodes.iter().map(label).collect();

        let is_shown = |(index, edge): &(usize, &Edge)| {
            (!edge.is_implied || path.taken.contains(index))
                && grid.footers.get(&edge.from) != Some(&edge.to)
        };
        let mut shown: Vec<_> =
            outline.edges.iter().chain(&path.extra).enumerate().filter(is_shown).collect();
        // Earlier edges get the straighter routes.
        shown.sort_by_key(|(_, edge)| (edge.kind, grid.cells[&edge.from]));
        let edges: Vec<&Edge> = shown.iter().map(|it| it.1).collect();
        let canvas = Canvas::new(&grid, labels, &edges);

        let arrow = |(&(index, edge), route): (&(usize, &Edge), &Route)| Arrow {
            edge: edge.clone(),
            points: canvas.points(edge, *route),
            is_taken: path.taken.contains(&index),
        };
        let mut arrows: Vec<_> = shown.iter().zip(&canvas.routing.routes).map(arrow).collect();
        arrows.sort_by_key(|arrow| arrow.is_taken);

        let figure = |node: Node| Figure {
            node,
            rect: canvas.rect(node),
            label: canvas.labels[&node].clone(),
            is_visited: path.visited.contains(&node),
            tone: path.notes.get(&node).and_then(|notes| notes.iter().map(|it| it.tone).max()),
        };
        let nodes = grid.nodes.values().flat_map(|node| [Some(node), grid.footers.get(node)]);
        let figures = nodes.flatten().copied().map(figure).collect();
        Self { width: canvas.columns.length, height: canvas.rows.length, figures, arrows }
    }
}

/// A grid whose rows and columns have sizes.
struct Canvas<'a> {
    grid: &'a Grid,
    labels: BTreeMap<Node, Label>,
    routing: Routing,
    rows: Axis,
    columns: Axis,
    /// The nodes that an edge leaves through the middle of the top.
    climbing: BTreeSet<Node>,
}

fn height(label: &Label) -> usize {
    label.lines.len() * LINE_HEIGHT + 2 * PADDING
}

/// Returns an even width, so that the nodes of a column have the same centre.
fn width(label: &Label) -> usize {
    (label.width() + 2 * PADDING).max(MIN_WIDTH).next_multiple_of(2)
}

impl<'a> Canvas<'a> {
    fn new(grid: &'a Grid, labels: BTreeMap<Node, Label>, edges: &[&Edge]) -> Self {
        let (rows, columns) = grid.size();
        let (mut heights, mut widths) = (vec![0; rows], vec![0; columns]);
        for (node, cell) in &grid.cells {
            let footer = grid.footers.get(node).map_or(0, |it| height(&labels[it]));
            heights[cell.row] = heights[cell.row].max(height(&labels[node]) + footer);
            widths[cell.column] = widths[cell.column].max(width(&labels[node]));
        }

        let routing = Routing::new(grid, edges);
        let climbing = edges.iter().zip(&routing.routes).filter(|(edge, route)| {
            **route == Route::Along && grid.cells[&edge.to] < grid.cells[&edge.from]
        });

        Self {
            climbing: climbing.map(|it| it.0.from).collect(),
            rows: Axis::new(heights, |row| routing.count(Gap::Above(row))),
            columns: Axis::new(widths, |column| routing.count(Gap::LeftOf(column))),
            grid,
            labels,
            routing,
        }
    }

    fn rect(&self, node: Node) -> Rect {
        let (cell, label) = (self.grid.cells[&node], &self.labels[&node]);
        let (owner, full) = (self.grid.nodes[&cell], self.columns.sizes[cell.column]);
        let width = if label.shape == Shape::Terminal { width(label) } else { full };
        let above = if owner == node { 0 } else { height(&self.labels[&owner]) };
        let x = self.columns.starts[cell.column] + (full - width) / 2;
        Rect { x, y: self.rows.starts[cell.row] + above, width, height: height(label) }
    }

    /// Returns the rectangle of a node together with its footer.
    fn card(&self, node: Node) -> Rect {
        let rect = self.rect(node);
        let footer = self.grid.footers.get(&node).map_or(0, |it| height(&self.labels[it]));
        Rect { height: rect.height + footer, ..rect }
    }

    fn track(&self, gap: Gap, edge: &Edge) -> usize {
        let first = match gap {
            Gap::Above(row) => self.rows.tracks[row],
            Gap::LeftOf(column) => self.columns.tracks[column],
        };
        first + TRACK * self.routing.track(gap, edge)
    }

    /// Returns the corners of an edge. Edges that bend meet a node off centre, each kind at its own
    /// offset, so that unrelated edges never run along the same line.
    fn points(&self, edge: &Edge, route: Route) -> Vec<Point> {
        let (from, to) = (self.card(edge.from), self.card(edge.to));
        let exit = |x| {
            if x < from.x { (from.x, from.y + SIDE + 4) } else { (from.right(), from.y + SIDE + 8) }
        };
        let over_target = |start: Point| {
            let y = self.track(Gap::Above(self.grid.cells[&edge.to].row), edge);
            let is_centred = edge.kind == EdgeKind::Next && !self.climbing.contains(&edge.to);
            let x = to.centre() - if is_centred { 0 } else { 20 };
            [start, (start.0, y), (x, y), (x, to.y)]
        };

        match route {
            Route::Across if from.x < to.x => {
                vec![(from.right(), from.y + SIDE), (to.x, to.y + SIDE)]
            }
            Route::Across => vec![(from.x, from.y + SIDE), (to.right(), to.y + SIDE)],
            Route::Along if from.y < to.y => {
                vec![(from.centre(), from.bottom()), (to.centre(), to.y)]
            }
            Route::Along => vec![(from.centre(), from.y), (to.centre(), to.bottom())],
            Route::Down => {
                let x = if from.x < to.x { from.centre() + 12 } else { from.centre() - 12 };
                over_target((x, from.bottom())).into()
            }
            Route::Beside(gap) => {
                let x = self.track(Gap::LeftOf(gap), edge);
                let end =
                    if x < to.x { (to.x, to.y + SIDE - 8) } else { (to.right(), to.y + SIDE - 4) };
                vec![exit(x), (x, exit(x).1), (x, end.1), end]
            }
            Route::Around(gap) => {
                let x = self.track(Gap::LeftOf(gap), edge);
                [exit(x)].into_iter().chain(over_target((x, exit(x).1))).collect()
            }
        }
    }
}
