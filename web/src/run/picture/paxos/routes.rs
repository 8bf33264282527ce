//! Routes the messages of Paxos Commit around the table of votes.
//!
//! Each leader has its own side of the table, with a lane for each direction and each role that it
//! talks to. Lines that share a lane therefore have the same sender or the same receiver. A vote
//! rises from its participant's card to its cell.

use coordinator_core::protocol::{ProcessId, Role, Setup};

use super::layout::Layout;
use crate::run::diagram::{Point, Rect, route::Route};

/// The part of a wide card's top edge that its vote switch takes, with room for an arrowhead.
const VOTE_SWITCH: i32 = 98;

/// Returns the route from one process to another.
pub(super) fn route(layout: &Layout, setup: &Setup, from: ProcessId, to: ProcessId) -> Route {
    let role = |id: ProcessId| setup.processes[id.index()].role;
    let outward = |from, to, is_reply: bool| {
        let (start, end) = (layout.stage.card(from), layout.stage.card(to));
        let direction = i32::from(is_reply);
        match (role(from), role(to)) {
            (Role::Coordinator, Role::Acceptor) => Some(to_acceptor(layout, start, end, direction)),
            (Role::Coordinator, Role::Participant) => {
                Some(to_participant(layout, start, end, direction))
            }
            (Role::Participant, Role::Acceptor) => to_cell(layout, from, end, direction),
            _ => None,
        }
    };

    let reply = || outward(to, from, true).map(Route::reversed);
    outward(from, to, false).or_else(reply).unwrap_or_else(|| {
        let (start, end) = (layout.stage.card(from), layout.stage.card(to));
        Route::straight(start.edge_towards(end.center()), end.edge_towards(start.center()))
    })
}

const fn at(x: i32, y: i32) -> Point {
    Point { x, y }
}

/// Returns -1 for the leader on the left, and 1 for the other.
const fn side(layout: &Layout, leader: Rect) -> i32 {
    if leader.center().x < layout.table.center().x { -1 } else { 1 }
}

/// Returns the start of a leader's lane, and its two corners above the table. Lane 0 is the
/// outermost of four.
const fn trunk(layout: &Layout, leader: Rect, lane: i32) -> [Point; 3] {
    let table = layout.table;
    let side = side(layout, leader);
    let step = layout.scale.lane;
    let x = leader.center().x + side * (3 - 2 * lane) * step;
    let y = i32::midpoint(leader.bottom(), table.y) + (2 * lane - 3) * step / 2;
    let edge = if side < 0 { table.x } else { table.right() };
    let beside = edge + side * (layout.scale.side - step * (lane + 1) + 1);
    [at(x, leader.bottom()), at(x, y), at(beside, y)]
}

fn to_acceptor(layout: &Layout, leader: Rect, row: Rect, direction: i32) -> Route {
    let [from, first, second] = trunk(layout, leader, 2 + direction);
    let y = row.center().y + (1 - 2 * direction) * row.size.height / 6;
    // The arrow enters the table's padding, so that its head has room on a narrow screen.
    let x = if side(layout, leader) < 0 { layout.table.x + 3 } else { layout.table.right() - 3 };
    Route::through(from, &[first, second, at(second.x, y)], at(x, y))
}

fn to_participant(layout: &Layout, leader: Rect, card: Rect, direction: i32) -> Route {
    let [from, first, second] = trunk(layout, leader, direction);
    let side = side(layout, leader);
    let step = layout.scale.lane;
    let lane = side + 1 + direction;
    let y = layout.table.bottom() + step * (4 - lane) + 1;

    if is_in_first_line(layout, card) {
        let x = if card.size.width > VOTE_SWITCH + 14 * step {
            card.x + VOTE_SWITCH + 2 * lane * step
        } else {
            card.center().x + (2 * lane - 3) * card.size.width / 14
        };
        return Route::through(from, &[first, second, at(second.x, y), at(x, y)], at(x, card.y));
    }

    let (x, end) = (card.x - layout.scale.gutter / 2, card.center().y);
    Route::through(from, &[first, second, at(second.x, y), at(x, y), at(x, end)], at(card.x, end))
}

fn to_cell(layout: &Layout, participant: ProcessId, row: Rect, direction: i32) -> Option<Route> {
    let column = *layout.columns.iter().find(|column| column.participants.contains(participant))?;
    let card = layout.stage.card(participant);
    let scale = layout.scale;
    let x = column.x - scale.inset * 2 / 3 + direction * scale.lane;
    let y = row.center().y + direction * row.size.height / 5;
    let (last, to) = (at(x, y), at(column.x, y));

    if column.participants.len() == 1 {
        // It starts inside the card, whose corner is round.
        return Some(Route::through(at(x, card.y + 4), &[last], to));
    }

    let bus = layout.table.bottom() + scale.lane * (5 + direction) + 1;
    if is_in_first_line(layout, card) {
        let start = at(card.x + 6, card.y);
        return Some(Route::through(start, &[at(start.x, bus), at(x, bus), last], to));
    }
    let start = at(card.x, card.y + 8);
    let gutter = card.x - scale.gutter / 2;
    Some(Route::through(start, &[at(gutter, start.y), at(gutter, bus), at(x, bus), last], to))
}

/// Returns whether no other card is between a participant's card and the table.
fn is_in_first_line(layout: &Layout, card: Rect) -> bool {
    !layout.stage.cards.iter().any(|other| (layout.table.bottom()..card.y).contains(&other.y))
}
