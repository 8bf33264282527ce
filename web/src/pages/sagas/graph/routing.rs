//! Routes edges through the gaps of the grid, so that none crosses a node.
//!
//! Each gap has as many parallel tracks as it needs. Edges of one kind share a track if they have
//! the same target.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    grid::{Cell, Grid},
    outline::{Edge, EdgeKind, Node},
};

/// The space before a row or a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Gap {
    Above(usize),
    LeftOf(usize),
}

/// The course of an edge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Route {
    /// Straight along a row.
    Across,
    /// Straight up or down a column.
    Along,
    /// Down the source's column, then along the gap above the target.
    Down,
    /// From the side of the source along the gap left of this column, and into the side of the
    /// target.
    Beside(usize),
    /// Like `Beside`, but continues along the gap above the target.
    Around(usize),
}

/// The routes of some edges, and their tracks.
pub(super) struct Routing {
    pub(super) routes: Vec<Route>,
    tracks: BTreeMap<(Gap, Node, EdgeKind), usize>,
    counts: BTreeMap<Gap, usize>,
}

impl Routing {
    pub(super) fn new(grid: &Grid, edges: &[&Edge]) -> Self {
        let (mut routes, mut joined) = (vec![], BTreeSet::new());
        let mut spans: BTreeMap<_, (usize, usize)> = BTreeMap::new();
        for edge in edges {
            let (from, to) = (grid.cells[&edge.from], grid.cells[&edge.to]);
            // A second edge between two nodes would hide the first.
            let is_first = from != to && joined.insert((from.min(to), from.max(to)));
            let route = is_first.then(|| direct(grid, from, to, edge.kind)).flatten();
            let route = route.unwrap_or_else(|| detour(from, to));
            for (gap, one, other) in stretches(route, from, to) {
                let span = spans.entry((gap, edge.to, edge.kind)).or_insert((one, one));
                *span = (span.0.min(one).min(other), span.1.max(one).max(other));
            }
            routes.push(route);
        }

        // Give each span the first track of its gap that is free where the span starts.
        let mut spans = Vec::from_iter(spans);
        spans.sort_by_key(|(_, span)| *span);
        let (mut tracks, mut ends) = (BTreeMap::new(), BTreeMap::<Gap, Vec<usize>>::new());
        for (key, (start, end)) in spans {
            let ends = ends.entry(key.0).or_default();
            let track = ends.iter().position(|last| *last < start).unwrap_or(ends.len());
            ends.resize(ends.len().max(track + 1), end);
            ends[track] = end;
            tracks.insert(key, track);
        }

        let counts = ends.into_iter().map(|(gap, ends)| (gap, ends.len())).collect();
        Self { routes, tracks, counts }
    }

    /// Returns the number of tracks in a gap.
    pub(super) fn count(&self, gap: Gap) -> usize {
        self.counts.get(&gap).copied().unwrap_or(0)
    }

    /// Returns the track of an edge in a gap on its route.
    pub(super) fn track(&self, gap: Gap, edge: &Edge) -> usize {
        self.tracks[&(gap, edge.to, edge.kind)]
    }
}

/// Returns a route that starts towards the target, unless a node is in the way.
fn direct(grid: &Grid, from: Cell, to: Cell, kind: EdgeKind) -> Option<Route> {
    let between = |one: usize, other: usize| one.min(other) + 1..one.max(other);
    if from.row == to.row {
        let is_clear = between(from.column, to.column).all(|it| grid.is_free(from.row, it));
        return is_clear.then_some(Route::Across);
    }

    // From the bottom of a footer, an error edge would seem to belong to the compensation.
    if kind == EdgeKind::Error && grid.footers.contains_key(&grid.nodes[&from]) {
        return None;
    }

    let is_clear = between(from.row, to.row).all(|it| grid.is_free(it, from.column));
    if from.column == to.column {
        is_clear.then_some(Route::Along)
    } else {
        (is_clear && from.row < to.row && kind == EdgeKind::Next).then_some(Route::Down)
    }
}

fn detour(from: Cell, to: Cell) -> Route {
    let goes_left = to.column < from.column || to.column == 0;
    let gap = from.column + usize::from(!goes_left);
    if from.column.abs_diff(to.column) <= 1 { Route::Beside(gap) } else { Route::Around(gap) }
}

/// Returns the gaps that a route follows, with its two ends in each. Even positions are gaps, and
/// odd ones are cells.
fn stretches(route: Route, from: Cell, to: Cell) -> Vec<(Gap, usize, usize)> {
    let middle = |index: usize| 2 * index + 1;
    match route {
        Route::Across | Route::Along => vec![],
        Route::Down => vec![(Gap::Above(to.row), middle(from.column), middle(to.column))],
        Route::Beside(gap) => vec![(Gap::LeftOf(gap), middle(from.row), middle(to.row))],
        Route::Around(gap) => vec![
            (Gap::LeftOf(gap), middle(from.row), 2 * to.row),
            (Gap::Above(to.row), 2 * gap, middle(to.column)),
        ],
    }
}
