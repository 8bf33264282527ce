//! Finds room for message labels in the network view, clear of the cards and of each other.

use super::{Point, Rect, Size, links::Way, nodes::StageLayout, route::Route};

/// How far a label moves sideways and vertically per attempt, and the number of attempts in each
/// direction.
const STRIDE: (i32, i32) = (14, 6);
const REACH: i32 = 12;

/// The occupied parts of the network view.
#[derive(Debug)]
pub(crate) struct FreeSpace {
    size: Size,
    taken: Vec<Rect>,
}

impl FreeSpace {
    /// Starts with only the cards occupied.
    pub(crate) fn new(layout: &StageLayout) -> Self {
        Self { size: layout.size, taken: layout.cards.clone() }
    }

    /// Reserves a box near `wanted`, on `way` if possible, and returns its centre.
    pub(crate) fn reserve(&mut self, size: Size, wanted: Point, way: Way) -> Option<Point> {
        let is_free = |at: &Point| self.is_free(Rect::around(*at, size));
        let nearest = |spots: &mut dyn Iterator<Item = Point>, to: Point| {
            spots.filter(is_free).min_by_key(|at| (at.x - to.x).abs() + (at.y - to.y).abs())
        };

        let middle = way.middle();
        let mut along = (0..=25).map(|nth| way.from.towards(way.to, nth * 4));
        let mut beside = (-REACH..=REACH).flat_map(|x| {
            (-REACH..=REACH)
                .map(move |y| Point { x: middle.x + x * STRIDE.0, y: middle.y + y * STRIDE.1 })
        });

        let at = Some(wanted)
            .filter(is_free)
            .or_else(|| nearest(&mut along, wanted))
            .or_else(|| nearest(&mut beside, middle))?;
        self.taken.push(Rect::around(at, size));
        Some(at)
    }

    /// Reserves a box near `wanted`, on `route` if possible, and returns its centre.
    ///
    /// A label never leaves a route with corners, because it would seem to belong to one of the
    /// routes beside it.
    pub(crate) fn reserve_on(&mut self, size: Size, wanted: Point, route: Route) -> Option<Point> {
        if !route.is_bundled() {
            return self.reserve(size, wanted, Way { from: route.rest(20), to: route.rest(85) });
        }

        let along =
            route.legs().flat_map(|leg| (0..=20).map(move |nth| leg.from.towards(leg.to, nth * 5)));
        self.reserve_among(size, wanted, along)
    }

    /// Reserves a box around the free one of `spots` that is nearest to `wanted`, and returns its centre.
    pub(crate) fn reserve_among(
        &mut self,
        size: Size,
        wanted: Point,
        spots: impl Iterator<Item = Point>,
    ) -> Option<Point> {
        let at = spots
            .filter(|at| self.is_free(Rect::around(*at, size)))
            .min_by_key(|at| (at.x - wanted.x).abs() + (at.y - wanted.y).abs())?;
        self.take(Rect::around(at, size));
        Some(at)
    }

    /// Marks a box as occupied.
    pub(crate) fn take(&mut self, spot: Rect) {
        self.taken.push(spot);
    }

    fn is_free(&self, spot: Rect) -> bool {
        spot.x >= 0
            && spot.y >= 0
            && spot.right() <= self.size.width
            && spot.bottom() <= self.size.height
            && !self.taken.iter().any(|other| spot.closer_than(*other, 0))
    }
}
