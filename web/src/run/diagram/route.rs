//! The line that a link or a message follows between two cards.

use coordinator_protocols::{num::bounded, protocol::ProcessId};

use super::{
    Point, Rect,
    links::Way,
    nodes::{Density, StageLayout},
    round,
};

/// The least distance between two cards of one row at which a label fits on a straight line between
/// them.
const STRAIGHT: i32 = 110;
/// The greatest number of corners of a route.
const CORNERS: usize = 5;
/// The radius of a corner.
const RADIUS: i32 = 8;
/// The distance that a line keeps from the cards that it passes.
const CLEARANCE: i32 = 8;

/// A quadratic Bézier curve, or a line with corners.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Route {
    pub(crate) from: Point,
    /// The control point of a curve, or the last corner.
    control: Point,
    pub(crate) to: Point,
    corners: [Point; CORNERS],
    /// The number of corners in use, which is 0 for a curve.
    count: usize,
    /// The leg that a route with corners shares with the fewest others.
    own_leg: usize,
}

impl Route {
    /// Returns a curve.
    pub(crate) const fn curve(from: Point, control: Point, to: Point) -> Self {
        Self { from, control, to, corners: [from; CORNERS], count: 0, own_leg: 0 }
    }

    /// Returns a straight line.
    pub(crate) const fn straight(from: Point, to: Point) -> Self {
        Self::curve(from, from.towards(to, 50), to)
    }

    /// Returns a line through up to five corners, which may share its trunk with others. Its last
    /// leg is its own.
    pub(crate) fn through(from: Point, corners: &[Point], to: Point) -> Self {
        let mut route = Self::straight(from, to);
        for (slot, corner) in route.corners.iter_mut().zip(corners) {
            (*slot, route.control) = (*corner, *corner);
            route.count += 1;
        }
        Self { own_leg: route.count, ..route }
    }

    /// Returns a line that goes up or down to the level `y`, along it, and back. The middle leg is
    /// its own.
    pub(crate) fn bridge(from: Point, y: i32, to: Point) -> Self {
        Self { own_leg: 1, ..Self::through(from, &[Point { y, ..from }, Point { y, ..to }], to) }
    }

    /// Returns the same line in the opposite direction.
    pub(crate) fn reversed(mut self) -> Self {
        if self.is_bundled() {
            self.control = self.corners[0];
            self.corners[..self.count].reverse();
        }
        Self { from: self.to, to: self.from, own_leg: self.count - self.own_leg, ..self }
    }

    /// Returns the route between two cards. In a layout of rows it passes no other card.
    pub(crate) fn between(layout: &StageLayout, from: ProcessId, to: ProcessId) -> Self {
        let (a, b) = (layout.card(from), layout.card(to));
        let way = Way::between(a, b);
        let direct = Self::straight(way.from, way.to);

        let mut others = layout.cards.iter().filter(|card| **card != a && **card != b);
        if !layout.is_in_rows() {
            // With many processes, curves would only add clutter.
            let is_few = layout.cards.len() <= 12 && layout.density != Density::Micro;
            if is_few && let Some(control) = others.find_map(|card| way.around(*card)) {
                return Self::curve(way.from, control, way.to);
            }
            return direct;
        }

        let is_clear = others.all(|card| !way.passes(*card, CLEARANCE));
        match a.y.cmp(&b.y) {
            _ if is_clear && (a.y != b.y || (way.to.x - way.from.x).abs() >= STRAIGHT) => direct,
            std::cmp::Ordering::Equal => Self::arc(layout, a, b),
            std::cmp::Ordering::Less => Self::descent(layout, a, b, 0),
            std::cmp::Ordering::Greater => Self::descent(layout, b, a, 1).reversed(),
        }
    }

    /// Returns an arc above two cards of one row, or below them if it is the top row.
    fn arc(layout: &StageLayout, a: Rect, b: Rect) -> Self {
        let above = layout.cards.iter().map(|card| card.bottom()).filter(|y| *y < a.y).max();
        let inwards = (b.x - a.x).signum() * a.size.width / 5;
        let (y, rise) = above.map_or_else(|| (a.bottom(), -40), |above| (a.y, a.y - above));
        let from = Point { x: a.center().x + inwards, y };
        let to = Point { x: b.center().x - inwards, y };

        let rise = rise.min(40 + (to.x - from.x).abs() / 5);
        Self::curve(from, Point { x: from.x.midpoint(to.x), y: y - rise }, to)
    }

    /// Returns a line from the bottom of one card to the top of a lower one. It crosses a row
    /// between them in the nearest gap, where each direction and each of two neighbouring upper
    /// cards has a lane.
    fn descent(layout: &StageLayout, upper: Rect, lower: Rect, direction: i32) -> Self {
        let from = Point { x: upper.center().x, y: upper.bottom() };
        let to = Point { x: lower.center().x, y: lower.y };
        let row = layout.cards.iter().filter(|card| card.y > upper.y && card.y < lower.y);
        let Some(first) = row.clone().next() else { return Self::straight(from, to) };

        let after = |card: &Rect| {
            let next = row.clone().map(|other| other.x).filter(|x| *x > card.x).min();
            (card.right(), next.unwrap_or(layout.size.width))
        };
        let gaps = row.clone().map(after);
        let gaps = gaps.chain(row.clone().map(|card| card.x).min().map(|x| (0, x)));

        let lane = |(left, right): (i32, i32)| {
            let before = layout.cards.iter().filter(|card| card.y == upper.y && card.x < upper.x);
            let nth = direction + if before.count() % 2 == 0 { 0 } else { 2 };
            let margin = ((right - left) / 5).min(2 * CLEARANCE);
            let step = margin.min(6);
            let last = right - margin - 3 * step;
            from.x.midpoint(to.x).min(last).max(left + margin) + nth * step
        };

        let detour = |x: &i32| (x - from.x).abs() + (x - to.x).abs();
        let x = gaps.map(lane).min_by_key(detour).unwrap_or(to.x);
        let corners = [first.y - CLEARANCE, first.bottom() + CLEARANCE].map(|y| Point { x, y });
        Self::through(from, &corners, to)
    }

    /// Returns the route shifted to the right of its direction of travel. One with corners already
    /// has its own lane.
    pub(crate) fn aside(self, pixels: i32) -> Self {
        if self.is_bundled() {
            return self;
        }

        let moved = Way { from: self.from, to: self.to }.aside(pixels).from;
        let shift = |point: Point| Point {
            x: point.x + moved.x - self.from.x,
            y: point.y + moved.y - self.from.y,
        };
        Self::curve(moved, shift(self.control), shift(self.to))
    }

    pub(crate) fn is_curved(self) -> bool {
        let middle = self.from.towards(self.to, 50);
        self.is_bundled()
            || (self.control.x - middle.x).abs() + (self.control.y - middle.y).abs() > 2
    }

    /// Returns whether the route has corners, and so may share a trunk with others.
    pub(crate) const fn is_bundled(self) -> bool {
        self.count > 0
    }

    /// Returns the first `percent` of the route. A route with corners loses only a part of its last
    /// leg, because a line that ended on a shared trunk would not show its receiver. A bridge shares
    /// no trunk, and ends on its middle leg.
    pub(crate) const fn until(self, percent: i32) -> Self {
        if percent < 100 && self.own_leg == 1 && self.count == 2 {
            let [control, corner, ..] = self.corners;
            return Self { control, to: control.towards(corner, percent), count: 1, ..self };
        }
        if self.is_bundled() {
            return Self { to: self.control.towards(self.to, percent), ..self };
        }
        let control = self.from.towards(self.control, percent);
        let to = control.towards(self.control.towards(self.to, percent), percent);
        Self::curve(self.from, control, to)
    }

    /// Returns the route up to [`Self::point`], even if that is on a shared trunk.
    pub(crate) fn cut_at(self, percent: i32) -> Self {
        if !self.is_bundled() {
            return self.until(percent);
        }
        let passed = bounded::<usize>(percent) * (self.count + 1) / 100;
        Self::through(self.from, &self.corners[..passed.min(self.count)], self.point(percent))
    }

    /// Returns the percentage of the way after which the route first enters one of the boxes.
    pub(crate) fn meets(self, boxes: &[Rect]) -> Option<i32> {
        if boxes.is_empty() {
            return None;
        }
        (0..100).find(|percent| {
            let step = Way { from: self.point(*percent), to: self.point(percent + 1) };
            boxes.iter().any(|obstacle| step.passes(*obstacle, 0))
        })
    }

    /// Returns the point `percent` of the way, of which each leg is an equal part.
    pub(crate) fn point(self, percent: i32) -> Point {
        let along = percent * bounded::<i32>(self.count + 1);
        match self.legs().nth(bounded(along / 100)) {
            Some(leg) if self.is_bundled() => leg.from.towards(leg.to, along % 100),
            _ => self.until(percent).to,
        }
    }

    /// Returns the percentage of the way at which a label rests: `percent`, or the middle of its own
    /// leg if the route has corners.
    pub(crate) fn resting(self, percent: i32) -> i32 {
        if self.is_bundled() {
            bounded((100 * self.own_leg + 50) / (self.count + 1))
        } else {
            percent
        }
    }

    /// Returns the point at which a label rests.
    pub(crate) fn rest(self, percent: i32) -> Point {
        self.point(self.resting(percent))
    }

    /// Returns the straight parts of a route with corners, or the chord of a curve.
    pub(crate) fn legs(self) -> impl Iterator<Item = Way> {
        let ends = self.corners.into_iter().take(self.count).chain([self.to]);
        ends.scan(self.from, |from, to| Some(Way { from: std::mem::replace(from, to), to }))
    }

    /// Returns the route as an SVG path.
    pub(crate) fn path(self) -> String {
        let curve =
            |control: Point, to: Point| format!("Q{} {} {} {}", control.x, control.y, to.x, to.y);

        let mut path = format!("M{} {}", self.from.x, self.from.y);
        for (before, after) in self.legs().zip(self.legs().skip(1)) {
            let near = |end: Point| {
                let length = (end.x - before.to.x).abs().max((end.y - before.to.y).abs());
                before.to.towards(end, (100 * RADIUS / length.max(1)).min(50))
            };
            let start = near(before.from);
            path.extend([format!("L{} {}", start.x, start.y), curve(before.to, near(after.to))]);
        }
        path + &curve(if self.is_bundled() { self.to } else { self.control }, self.to)
    }

    /// Returns an arrowhead of this length at the end of the route, as an SVG path.
    pub(crate) fn head(self, length: i32) -> String {
        let dx = f64::from(self.to.x - self.control.x);
        let dy = f64::from(self.to.y - self.control.y);
        let scale = f64::from(length) / f64::hypot(dx, dy).max(1.0);
        let (x, y) = (round(dx * scale), round(dy * scale));
        format!("M{} {}l{} {} {} {}z", self.to.x, self.to.y, -x - y / 2, x / 2 - y, y, -x)
    }

    /// Returns a card, other than those at its ends, that the route passes under.
    #[cfg(test)]
    pub(crate) fn passes_under(self, others: impl IntoIterator<Item = Rect>) -> Option<Rect> {
        others.into_iter().find(|card| {
            if self.is_bundled() {
                return self.legs().any(|leg| leg.passes(*card, 0));
            }
            let at = |part: i32| self.until(part * 5).to;
            (0..20).any(|part| Way { from: at(part), to: at(part + 1) }.passes(*card, 0))
        })
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{Draft, LIBRARY};
    use coordinator_protocols::protocol::Setup;

    use super::*;
    use crate::run::diagram::Size;

    /// Returns the setups of the library, and those of its protocols with other numbers of
    /// participants.
    fn setups() -> Vec<Setup> {
        let mut setups: Vec<Setup> = Vec::new();
        for scenario in LIBRARY.iter().map(coordinator_engine::scenario::Entry::scenario) {
            let resized = [1, 2, 5, 8].map(|count| Draft::new(scenario.protocol, count).build());
            for setup in resized.iter().flatten().chain([&scenario]).map(|it| it.setup()) {
                if setups.iter().all(|it| it.processes != setup.processes) {
                    setups.push(setup);
                }
            }
        }
        setups
    }

    #[test]
    fn in_a_layout_of_rows_no_route_passes_under_a_card() {
        let mut detours = 0;
        for setup in setups() {
            for (width, height) in [(1_030, 560), (900, 400), (480, 260), (372, 300), (400, 200)] {
                let layout = StageLayout::new(&setup, Size { width, height });
                let pairs = setup.ids().flat_map(|a| setup.ids().map(move |b| (a, b)));
                for (from, to) in pairs.filter(|(a, b)| a != b && layout.is_in_rows()) {
                    let route = Route::between(&layout, from, to);
                    let others = || setup.ids().filter(|id| ![from, to].contains(id));
                    let which = || format!("{from:?} to {to:?} in {layout:?}: {route:?}");
                    let under = route.passes_under(others().map(|id| layout.card(id)));
                    assert_eq!(under, None, "{}", which());
                    let start = Rect::around(route.from, Size::default());
                    assert!(layout.card(from).closer_than(start, 2), "{}", which());
                    detours += usize::from(route.is_bundled());
                }
            }
        }
        assert!(detours > 0);
    }

    #[test]
    fn a_route_with_corners_keeps_its_own_leg_in_both_directions() {
        let at = |x, y| Point { x, y };
        let route = Route::through(at(100, 0), &[at(0, 0), at(0, 80)], at(40, 80));
        assert_eq!([route.rest(50), route.reversed().rest(50)], [at(19, 80), at(21, 80)]);
        assert_eq!(route.until(25).to, at(10, 80));
        assert_eq!(route.reversed().until(25).to, at(25, 0));
        assert_eq!(route.reversed().reversed(), route);
    }
}
