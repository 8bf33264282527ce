//! The wires between the machines of Paxos Commit.

use coordinator_core::protocol::ProcessId;

use super::layout::{Layout, Machine};
use crate::run::diagram::{Point, Rect, route::Route};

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
    } else if is_tower && a.y == b.y {
        let y = a.y + layout.scale.leader() / 4;
        Route::straight(Point { x: a.right(), y }, Point { x: b.x, y })
    } else if is_tower {
        to_acceptor(a, layout.inlet(end))
    } else {
        arc(layout.inlet(start), layout.inlet(end))
    }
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
