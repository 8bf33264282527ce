//! The picture of a protocol whose databases talk to each other: the plain cards, above a lane for
//! those messages.

use coordinator_engine::{analysis::pre_commits, trace::Trace};
use coordinator_protocols::protocol::ProcessId;

use super::{Drawing, Picture, Room};
use crate::run::{
    diagram::{Point, Size, nodes::StageLayout, route::Route},
    model::{at_cursor::AtCursor, run::Run},
};

/// The value of the option `termination` with which a database in doubt also asks the others.
const COOPERATIVE: u8 = 1;
/// The space below the lowest point of a wire, for half of its label.
const FOOT: i32 = 14;

struct Peers {
    layout: StageLayout,
}

/// Returns whether the databases may talk to each other. The answer does not depend on the faults,
/// because adding one must not move a card.
pub(super) fn applies(trace: &Trace) -> bool {
    let termination = trace.scenario.info().option("termination");
    let cooperates = termination.is_some_and(|place| trace.setup.options.get(place) == COOPERATIVE);
    trace.setup.participants > 1 && (cooperates || pre_commits::applies(trace))
}

/// Arranges the picture, if the cards form rows and leave room for the lane.
pub(super) fn arrange(run: &Run, Room { size, whole }: Room) -> Option<Box<dyn Picture>> {
    let setup = &run.trace.setup;
    let lane = (size.height / 9).clamp(24, 52);
    let above = Size { height: size.height - lane, ..size };
    let height = above.height.max(StageLayout::least_height_in(setup, above, whole));
    let mut layout = StageLayout::new(setup, Size { height, ..size });
    layout.size.height += lane;

    if !layout.is_in_rows() || (whole && layout.size.height > size.height) {
        return None;
    }
    Some(Box::new(Peers { layout }))
}

impl Picture for Peers {
    fn style(&self) -> (&'static str, &'static [&'static str]) {
        ("", &[])
    }

    fn layout(&self) -> &StageLayout {
        &self.layout
    }

    fn draw(&self, _: &AtCursor) -> Drawing {
        Drawing::default()
    }

    fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        let (a, b) = (self.layout.card(from), self.layout.card(to));
        if a.y != b.y {
            return Route::between(&self.layout, from, to);
        }

        // The wire between neighbours lies within the longer ones.
        let are_neighbours = (b.x - a.x).abs() < 2 * a.size.width;
        let inwards = if are_neighbours { (b.x - a.x).signum() * a.size.width / 5 } else { 0 };
        let y = a.bottom();
        let start = Point { x: a.center().x + inwards, y };
        let end = Point { x: b.center().x - inwards, y };

        // A curve reaches only halfway to its control point.
        let sag = (end.x - start.x).abs() / if are_neighbours { 32 } else { 8 };
        let depth = (FOOT + sag).min(self.layout.size.height - y - FOOT);
        Route::curve(start, Point { x: start.x.midpoint(end.x), y: y + 2 * depth }, end)
    }
}
