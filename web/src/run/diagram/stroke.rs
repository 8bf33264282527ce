//! Turns a stroke across the wires into the two sides of a partition.

use coordinator_protocols::protocol::{ProcessId, ProcessSet, Role, Setup};

use super::{
    Point,
    links::{Pair, Way},
    nodes::StageLayout,
    route::Route,
};

/// The number of chords that stand in for a curve.
const CHORDS: i32 = 5;

/// Returns the sides into which a stroke divides the machines, the smaller one first, or `None` if
/// it crosses no wire.
///
/// Around a single leader, the stroke cuts off the processes whose wires to the leader it crosses.
/// In any other network it is extended to a line through the whole picture.
pub(crate) fn sides(
    setup: &Setup,
    layout: &StageLayout,
    wires: &[(Pair, Route)],
    stroke: Way,
) -> Option<[ProcessSet; 2]> {
    let crossed: Vec<Pair> =
        wires.iter().filter(|(_, route)| crosses(stroke, *route)).map(|(pair, _)| *pair).collect();
    if crossed.is_empty() {
        return None;
    }

    let hub = setup.leaders().without(setup.with_role(Role::Bus));
    let has_hub = hub.len() == 1 && setup.acceptors().is_empty();
    if has_hub && let Some(leader) = hub.into_iter().next() {
        let cut_off = setup.ids().filter(|id| crossed.contains(&Pair::of(leader, *id)));
        if let Some(sides) = divide(setup, setup.with_replicas(cut_off.collect())) {
            return Some(sides);
        }
    }

    let beyond = setup.ids().filter(|id| is_left(stroke, layout.card(*id).center()));
    divide(setup, beyond.collect())
}

/// Returns the machines whose first process is in `chosen` and the others, unless one side would be
/// empty.
fn divide(setup: &Setup, chosen: ProcessSet) -> Option<[ProcessSet; 2]> {
    let is_chosen = |id: &ProcessId| {
        setup.on_host_of(*id).into_iter().take(1).all(|first| chosen.contains(first))
    };
    let one: ProcessSet = setup.ids().filter(is_chosen).collect();
    let other = setup.ids().collect::<ProcessSet>().without(one);

    if one.is_empty() || other.is_empty() {
        return None;
    }
    Some(if other.len() < one.len() { [other, one] } else { [one, other] })
}

fn crosses(stroke: Way, route: Route) -> bool {
    let straddles = |line: Way, other: Way| is_left(line, other.from) != is_left(line, other.to);
    let intersects = |leg: Way| straddles(stroke, leg) && straddles(leg, stroke);
    if route.is_bundled() {
        return route.legs().any(intersects);
    }

    let point = |nth: i32| route.until(nth * 100 / CHORDS).to;
    (0..CHORDS).any(|nth| intersects(Way { from: point(nth), to: point(nth + 1) }))
}

fn is_left(Way { from, to }: Way, point: Point) -> bool {
    let product = |one: i32, other: i32| i64::from(one) * i64::from(other);
    product(to.x - from.x, point.y - from.y) < product(to.y - from.y, point.x - from.x)
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{scenario::entry, simulate::simulate};

    use super::*;
    use crate::run::diagram::{Size, links::links};

    /// Returns the smaller side after a horizontal stroke just above the last row of cards.
    fn cut_off(id: &str, left: i32, right: i32) -> Vec<String> {
        let trace = simulate(&entry(id).unwrap().scenario());
        let layout = StageLayout::new(&trace.setup, Size { width: 900, height: 480 });
        let wire = |pair: Pair| (pair, Route::between(&layout, pair.0, pair.1));
        let wires: Vec<_> = links(&trace).into_iter().map(wire).collect();

        let y = layout.cards.iter().map(|card| card.y).max().unwrap() - 20;
        let stroke = Way { from: Point { x: left, y }, to: Point { x: right, y } };
        let [side, _] = sides(&trace.setup, &layout, &wires, stroke).unwrap_or_default();
        side.into_iter().map(|id| trace.setup.name(id).into()).collect()
    }

    #[test]
    fn a_stroke_cuts_the_wires_that_it_crosses() {
        assert_eq!(cut_off("2pc-commit", 520, 890), ["p3"]);
        assert_eq!(cut_off("2pc-commit", 480, 420), ["p2"]);
        assert_eq!(cut_off("2pc-commit", 10, 890), ["C"]);
        assert_eq!(cut_off("2pc-commit", 10, 40), [""; 0]);
    }

    #[test]
    fn in_a_mesh_the_stroke_is_a_line_through_the_picture() {
        assert_eq!(cut_off("paxos-commit-happy", 10, 890), ["p1", "p2", "p3"]);
    }
}
