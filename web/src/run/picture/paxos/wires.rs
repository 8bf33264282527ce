//! The wires between the machines of Paxos Commit.
//!
//! Only the wires in use are drawn. The others appear under the pointer, and can be cut too.

use coordinator_protocols::protocol::ProcessId;

use super::layout::{Layout, Machine, are_replicated};
use crate::run::diagram::{Point, Rect, nodes::Density, route::Route};

/// The height above the leaders at which a wire passes over one of them.
const OVERPASS: i32 = 21;

/// Returns the wire between the machines of two processes.
pub(super) fn route(layout: &Layout, from: ProcessId, to: ProcessId) -> Route {
    let (start, end) = (layout.machine(from), layout.machine(to));

    // Each wire is defined in one direction, so that a reply takes the same line.
    let order = |machine: Machine| (machine.place.y, machine.place.x);
    if order(start) <= order(end) {
        downwards(layout, start, end)
    } else {
        downwards(layout, end, start).reversed()
    }
}

/// Returns the wire to a machine whose top edge is not above that of the first.
fn downwards(layout: &Layout, start: Machine, end: Machine) -> Route {
    let (a, b) = (start.place, end.place);
    let is_tower = start.leader.is_some() && start.database.is_none();

    if a.bottom() <= b.y {
        Route::straight(Point { y: a.bottom(), ..a.center() }, layout.inlet(end))
    } else if is_tower && are_replicated(&layout.machines) {
        along_row(layout, a, b)
    } else if is_tower && a.y == b.y {
        let y = a.y + layout.scale.leader() / 4;
        Route::straight(Point { x: a.right(), y }, Point { x: b.x, y })
    } else if is_tower {
        to_acceptor(a, layout.inlet(end))
    } else {
        arc(layout.inlet(start), layout.inlet(end))
    }
}

/// Returns the wire from one of the leaders that stand side by side to a machine on its right.
fn along_row(layout: &Layout, a: Rect, b: Rect) -> Route {
    // Smaller cards have their power buttons where the lane would be.
    if layout.stage.density != Density::Full {
        let depth = if layout.scale.is_low { 32 } else { (32 + (b.x - a.x) / 6).min(80) };
        return bow(a, b, a.bottom(), depth);
    }

    let top = |card: Rect| Point { y: card.y, ..card.center() };
    let mut cards = layout.machines.iter().map(|machine| machine.place);
    if cards.any(|card| card.y == a.y && a.x < card.x && card.x < b.x) {
        Route::bridge(top(a), a.y - OVERPASS, top(b))
    } else if a.y == b.y {
        bow(a, b, a.y, -OVERPASS * 4 / 3)
    } else {
        to_acceptor(a, top(b))
    }
}

/// Returns a curve between the nearer halves of two cards' edges at `y`. It bends downwards by half
/// of `depth`.
fn bow(left: Rect, right: Rect, y: i32, depth: i32) -> Route {
    let from = Point { x: left.right() - left.size.width / 3, y };
    let to = Point { x: right.x + right.size.width / 3, y };
    Route::curve(from, Point { x: from.x.midpoint(to.x), y: y + depth }, to)
}

/// Returns the curve from the side of a leader's card to the top of an acceptor's.
fn to_acceptor(leader: Rect, inlet: Point) -> Route {
    let is_left = leader.x < inlet.x;
    let from = Point {
        x: if is_left { leader.right() } else { leader.x },
        y: leader.y + (inlet.y - leader.y) * 2 / 5,
    };

    // The wires of the two leaders end side by side.
    let to = Point { x: inlet.x + if is_left { -3 } else { 3 }, ..inlet };
    Route::curve(from, Point { x: to.x, y: from.y }, to)
}

/// Returns an arc above two cards of one row.
fn arc(from: Point, to: Point) -> Route {
    let rise = (40 + (to.x - from.x) / 8).min(80);
    Route::curve(from, Point { x: from.x.midpoint(to.x), y: from.y - rise }, to)
}
