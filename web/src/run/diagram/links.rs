//! The links between processes, and the paths that messages follow.

use coordinator_engine::{
    event::Loss,
    snapshot::Snapshot,
    trace::{Fate, Trace},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::{Point, Rect, Size, round};

/// A link between two processes, the lower one first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Pair(pub(crate) ProcessId, pub(crate) ProcessId);

impl Pair {
    /// Returns the link between two processes, given in either order.
    pub(crate) fn of(a: ProcessId, b: ProcessId) -> Self {
        Self(a.min(b), a.max(b))
    }
}

/// The directions in which a link is cut.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Severed {
    /// The link is intact.
    No,
    /// Nothing gets from the first to the second.
    Forth,
    /// Nothing gets from the second to the first.
    Back,
    /// Nothing gets through either way.
    Both,
}

impl Severed {
    /// Returns the state of a link in a snapshot.
    pub(crate) fn of(snapshot: &Snapshot, pair: Pair) -> Self {
        Self::between(snapshot, [pair.0, pair.1].map(ProcessSet::one))
    }

    /// Like [`Self::of`], for the wire between two groups, which is open as long as any link is.
    pub(crate) fn between(snapshot: &Snapshot, [one, other]: [ProcessSet; 2]) -> Self {
        let is_open = |from: ProcessSet, to: ProcessSet| {
            from.into_iter().any(|from| to.into_iter().any(|to| snapshot.connected(from, to)))
        };
        match (is_open(one, other), is_open(other, one)) {
            (true, true) => Self::No,
            (false, true) => Self::Forth,
            (true, false) => Self::Back,
            (false, false) => Self::Both,
        }
    }
}

/// The number of participants above which only the active links between them are drawn.
const MESH: usize = 12;

/// Returns the links to draw: from leaders to all processes, and between processes that
/// communicate. In large runs, standby leaders get no links of their own.
pub(crate) fn links(trace: &Trace) -> Vec<Pair> {
    let setup = &trace.setup;
    let leaders = setup.leaders();
    let few = setup.processes.len() <= MESH;
    let talks = |who| trace.messages.iter().any(|message| message.from == who || message.to == who);

    let mut pairs = Vec::new();
    let mut link = |a, b| {
        let pair = Pair::of(a, b);
        if let Err(place) = pairs.binary_search(&pair) {
            pairs.insert(place, pair);
        }
    };

    for leader in leaders.into_iter().filter(|leader| few || leaders.len() == 1 || talks(*leader)) {
        for id in setup.ids().filter(|id| *id != leader) {
            link(leader, id);
        }
    }
    if few {
        for message in &trace.messages {
            link(message.from, message.to);
        }
    }
    pairs
}

/// A line segment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Way {
    /// The start point.
    pub(crate) from: Point,
    /// The end point.
    pub(crate) to: Point,
}

impl Way {
    /// Returns the segment between the edges of two cards.
    pub(crate) fn between(from: Rect, to: Rect) -> Self {
        Self { from: from.edge_towards(to.center()), to: to.edge_towards(from.center()) }
    }

    /// Returns the segment shifted to the right of its direction of travel.
    #[must_use]
    pub(crate) fn aside(self, pixels: i32) -> Self {
        let (dx, dy) = (f64::from(self.to.x - self.from.x), f64::from(self.to.y - self.from.y));
        let length = f64::hypot(dx, dy).max(1.0);
        let shift = |part: f64| round(part / length * f64::from(pixels));
        let by = |point: Point| Point { x: point.x + shift(-dy), y: point.y + shift(dx) };
        Self { from: by(self.from), to: by(self.to) }
    }

    /// Returns the control point of a curve around `card` if the segment crosses it. A straight
    /// line would look like two links to that card.
    pub(crate) fn around(self, card: Rect) -> Option<Point> {
        /// The clearance between the curve and the card, in pixels.
        const MARGIN: f64 = 10.0;
        /// A curve reaches only halfway to its control point, and less away from its midpoint.
        const DRAWN: f64 = 2.5;

        let apart = |a: Point, b: Point| (f64::from(b.x - a.x), f64::from(b.y - a.y));
        let (dx, dy) = apart(self.from, self.to);
        let (cx, cy) = apart(self.from, card.center());
        let length = f64::hypot(dx, dy).max(1.0);
        let (dx, dy) = (dx / length, dy / length);
        let along = cx * dx + cy * dy;
        let beside = cy * dx - cx * dy;

        let (width, height) = (f64::from(card.size.width), f64::from(card.size.height));
        let inside = f64::midpoint(width * dy.abs(), height * dx.abs()) - beside.abs();
        if !(0.0..length).contains(&along) || inside <= 0.0 {
            return None;
        }

        let offset = (inside + MARGIN) * if beside > 0.0 { -DRAWN } else { DRAWN };
        let middle = self.middle();
        Some(Point { x: middle.x - round(dy * offset), y: middle.y + round(dx * offset) })
    }

    /// Returns whether the segment comes closer to `card` than `gap`.
    pub(crate) fn passes(self, card: Rect, gap: i32) -> bool {
        let (dx, dy) = (self.to.x - self.from.x, self.to.y - self.from.y);
        let size = Size { width: dx.abs(), height: dy.abs() };
        let bounds = Rect { x: self.from.x.min(self.to.x), y: self.from.y.min(self.to.y), size };

        // Both sides are distances from the line, multiplied by twice the segment's length.
        let x = card.x + card.right() - 2 * self.from.x;
        let y = card.y + card.bottom() - 2 * self.from.y;
        let reach =
            (card.size.width + 2 * gap) * dy.abs() + (card.size.height + 2 * gap) * dx.abs();
        bounds.closer_than(card, gap) && (y * dx - x * dy).abs() < reach
    }

    /// Returns the midpoint.
    pub(crate) const fn middle(self) -> Point {
        self.from.towards(self.to, 50)
    }
}

/// Returns the percentage of its path that a message travels.
pub(crate) const fn reach(fate: Fate) -> i32 {
    match fate {
        Fate::Received(_) => 100,
        Fate::Lost(_, Loss::ReceiverDown | Loss::Dropped) => 55,
        Fate::Lost(_, Loss::Cut) => 28,
        Fate::InFlight => 35,
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{registry::ProtocolId, scenario::Draft, simulate::simulate};

    use super::*;

    fn trace() -> Trace {
        let protocol = ProtocolId::named("2pc").expect("it is in the registry");
        simulate(&Draft::new(protocol, 3).build().expect("it is valid"))
    }

    #[test]
    fn the_coordinator_is_linked_with_everybody() {
        assert_eq!(links(&trace()).len(), 3);
    }

    #[test]
    fn among_many_a_leader_that_stands_by_has_no_links_of_its_own() {
        let protocol = ProtocolId::named("paxos-commit").expect("it is in the registry");
        let of = |participants| {
            let trace = simulate(&Draft::new(protocol, participants).build().expect("it is valid"));
            let second = trace.setup.named("L2").expect("there are two leaders");
            links(&trace).iter().filter(|it| it.0 == second || it.1 == second).count()
        };
        assert_eq!((of(2), of(32)), (6, 1));
    }

    #[test]
    fn a_way_goes_around_a_card_that_stands_in_it() {
        let size = Size { width: 100, height: 60 };
        let way = Way { from: Point { x: 0, y: 100 }, to: Point { x: 400, y: 100 } };
        let card = |x, y| Rect::around(Point { x, y }, size);
        assert_eq!(way.around(card(200, 140)), None);
        assert_eq!(way.around(card(500, 100)), None);
        let above = way.around(card(200, 110)).expect("the card stands in the way");
        let below = way.around(card(200, 90)).expect("the card stands in the way");
        // A quadratic curve deviates half as far as its control point.
        assert!(above.y < 100 - 2 * 20 && below.y > 100 + 2 * 20, "{above:?}, {below:?}");
    }

    #[test]
    fn a_way_leaves_and_enters_at_the_edges() {
        let size = Size { width: 100, height: 60 };
        let one = Rect::around(Point { x: 100, y: 100 }, size);
        let other = Rect::around(Point { x: 100, y: 400 }, size);
        let way = Way::between(one, other);
        assert_eq!(way, Way { from: Point { x: 100, y: 130 }, to: Point { x: 100, y: 370 } });
    }
}
