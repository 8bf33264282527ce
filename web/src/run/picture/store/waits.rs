//! Draws each wait as an arrow above the clients, from the one that waits to the one that it waits
//! for.

use coordinator_engine::analysis::history::Wait;
use coordinator_protocols::protocol::ProcessSet;

use super::{facts::Facts, layout::Layout};
use crate::run::{
    diagram::{Point, Rect, Size, route::Route, text_width},
    picture::{Drawing, Part},
};

/// Returns the clients that wait for another.
pub(super) fn waiters(waits: &[Wait]) -> ProcessSet {
    waits.iter().map(|wait| wait.waiter).collect()
}

/// Adds the arrows and their labels. Each client that waits has a lane.
pub(super) fn draw(drawing: &mut Drawing, facts: &Facts<'_>, layout: &Layout) {
    let waits = facts.history.waits();
    let font = layout.scale.font;

    for (lane, waiter) in (0..).zip(waiters(&waits)) {
        let y = layout.top - layout.scale.lift() - (lane + 1) * layout.scale.lane() + font / 3;
        // The layout may have no lane for a wait that a fault has caused. The cards also name it.
        if y < layout.scale.lane() / 2 - 1 {
            break;
        }

        for (nth, wait) in waits.iter().filter(|wait| wait.waiter == waiter).enumerate() {
            let (from, to) = (layout.stage.card(waiter), layout.stage.card(wait.blocker));
            // A higher arrow encloses the lower ones.
            let outwards = (from.x - to.x).signum() * lane * from.size.width / 10;
            let (start, end) = (from.center().x + outwards, to.center().x - outwards);
            let corners = [Point { x: start, y }, Point { x: end, y }];
            let (from, to) = (Point { x: start, y: from.y }, Point { x: end, y: to.y });

            let line = Route::through(from, &corners, Point { y: to.y - font / 2, ..to });
            let head = Route::straight(corners[1], to).head(font * 3 / 4);
            drawing.paths.extend([("store-wait", line.path()), ("store-wait-head", head)]);

            if nth == 0 {
                let size = Size { width: (end - start).abs(), height: layout.scale.lane() - 2 };
                let place = Rect::around(corners[0].towards(corners[1], 50), size);
                let label = Part::text("", words(facts, *wait, size.width - font, font));
                drawing.panels.push(Part::group("store-wait-label", [label]).at(place));
                drawing.taken.push(place);
            }
        }
    }
}

/// Returns the longest description of a wait that fits in `width`.
fn words(facts: &Facts<'_>, wait: Wait, width: i32, font: i32) -> String {
    let waiter = facts.name(wait.waiter);
    let key = facts.key(wait.key);
    let (prefix, shortest) =
        if facts.is_deadlocked(wait.waiter) { ("Deadlock: ", "Deadlock") } else { ("", "waits") };
    let longer = [
        format!("{prefix}{waiter} waits for {}’s lock on {key}", facts.name(wait.blocker)),
        format!("{prefix}{waiter} waits for {key}"),
        format!("{prefix}waits for {key}"),
    ];
    longer
        .into_iter()
        .find(|text| text_width(text, font) <= width)
        .unwrap_or_else(|| shortest.into())
}
