//! Finds the sides of a network partition, and the wall between them.

use coordinator_engine::snapshot::Snapshot;
use coordinator_protocols::protocol::{ProcessId, ProcessSet, Setup};

use super::{Point, Rect, Size, links::Way, nodes::StageLayout};

/// Returns the groups of processes between which no message passes in either direction.
pub(crate) fn sides(setup: &Setup, snapshot: &Snapshot) -> Vec<ProcessSet> {
    if snapshot.cuts.is_empty() {
        return vec![setup.ids().collect()];
    }

    let mut sides: Vec<ProcessSet> = Vec::new();
    for id in setup.ids() {
        let reaches = |other| {
            setup.share_host(id, other)
                || snapshot.connected(id, other)
                || snapshot.connected(other, id)
        };
        let mut joined = ProcessSet::one(id);
        sides.retain(|side| {
            let is_reached = side.into_iter().any(reaches);
            if is_reached {
                joined = joined.union(*side);
            }
            !is_reached
        });
        sides.push(joined);
    }
    sides
}

/// Returns the segments of the wall between the sides.
///
/// In a layout of rows, each card has a cell, and the wall runs between the cells of different
/// sides. In any other layout it encloses each card that is not on the largest side.
pub(crate) fn wall(layout: &StageLayout, sides: &[ProcessSet]) -> Vec<Way> {
    if layout.is_in_rows() {
        return between_cells(layout, sides);
    }
    outlines(layout, sides)
}

/// Returns a wall around each card that is not on the largest side.
pub(crate) fn outlines(layout: &StageLayout, sides: &[ProcessSet]) -> Vec<Way> {
    let largest = sides.iter().max_by_key(|side| side.len()).copied().unwrap_or_default();
    let mut walls = Vec::new();
    for (_, card) in (0..).zip(&layout.cards).filter(|(id, _)| !largest.contains(ProcessId(*id))) {
        let (x, y, right, bottom) = (card.x - 3, card.y - 3, card.right() + 3, card.bottom() + 3);
        walls.extend([y, bottom].map(|y| line(x, y, right, y)));
        walls.extend([x, right].map(|x| line(x, y, x, bottom)));
    }
    walls
}

/// Returns the box that a segment of a wall covers.
pub(crate) const fn stroke(way: &Way) -> Rect {
    let size = Size { width: way.to.x - way.from.x + 6, height: way.to.y - way.from.y + 6 };
    Rect { x: way.from.x - 3, y: way.from.y - 3, size }
}

const fn line(x: i32, y: i32, to_x: i32, to_y: i32) -> Way {
    Way { from: Point { x, y }, to: Point { x: to_x, y: to_y } }
}

/// Returns the wall between the cells of different sides, in a layout with any number of rows.
pub(crate) fn between_cells(layout: &StageLayout, sides: &[ProcessSet]) -> Vec<Way> {
    let side = |id: ProcessId| sides.iter().position(|side| side.contains(id));
    let cards = || (0..).map(ProcessId).zip(layout.cards.iter().copied());

    let mut walls = Vec::new();
    for (a, [left, top, right, bottom]) in cards().map(|(id, card)| (id, cell(layout, card))) {
        for (_, card) in cards().filter(|(b, _)| side(a) != side(*b)) {
            let [other_left, other_top, other_right, _] = cell(layout, card);
            let (from, to) = (left.max(other_left), right.min(other_right));
            if other_top == top && other_left == right {
                walls.push(line(right, top, right, bottom));
            } else if other_top == bottom && from < to {
                walls.push(line(from, bottom, to, bottom));
            }
        }
    }
    walls
}

/// Returns the left, top, right and bottom edges of the area that is nearer to a card than to its
/// neighbours.
fn cell(layout: &StageLayout, card: Rect) -> [i32; 4] {
    let size = layout.size;
    let all = layout.cards.iter();
    let row = all.clone().filter(|other| other.y == card.y);
    let left = row.clone().map(|other| other.right()).filter(|x| *x <= card.x).max();
    let right = row.map(|other| other.x).filter(|x| *x >= card.right()).min();
    let above = all.clone().map(|other| other.bottom()).filter(|y| *y <= card.y).max();
    let below = all.map(|other| other.y).filter(|y| *y >= card.bottom()).min();

    // Below the middle of the gap, a corner of the wall is clear of the links that fan out from the
    // leader.
    let between = |upper: i32, lower: i32| upper + (lower - upper) * 5 / 8;
    [
        left.map_or(8, |x| x.midpoint(card.x)),
        above.map_or(4, |y| between(y, card.y)),
        right.map_or(size.width - 8, |x| card.right().midpoint(x)),
        below.map_or(size.height - 4, |y| between(card.bottom(), y)),
    ]
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{scenario::LIBRARY, simulate::simulate};

    use super::*;

    #[test]
    #[cfg_attr(playground, ignore)]
    fn every_partition_has_a_wall_that_crosses_no_card() {
        let mut partitions = 0;
        for trace in LIBRARY.iter().map(|entry| simulate(&entry.scenario())) {
            let layout = StageLayout::new(&trace.setup, Size { width: 1_000, height: 500 });
            for cursor in 0..=trace.len() {
                let sides = sides(&trace.setup, &trace.snapshot(cursor));
                let walls = wall(&layout, &sides);
                assert_eq!(walls.is_empty(), sides.len() == 1);
                partitions += usize::from(sides.len() > 1);
                for Way { from, to } in walls {
                    let size = Size { width: to.x - from.x, height: to.y - from.y };
                    let wall = Rect { x: from.x, y: from.y, size };
                    assert!(layout.cards.iter().all(|it| !it.closer_than(wall, 0)), "{wall:?}");
                }
            }
        }
        assert!(partitions > 0);
    }
}
