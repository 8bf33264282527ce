//! Places labels so that none overlaps another or crosses the end of a row.

use alloc::vec;
use core::fmt::Write;

use super::{Drawing, Escaped, GAP, LINE, TOP, column, width};
use crate::protocol::ProcessId;

/// The width of a bucket in the index of occupied boxes.
const BUCKET: u32 = 128;

/// The side of a lane that a label prefers.
#[derive(Clone, Copy)]
pub(super) enum Side {
    Above,
    Below,
}

impl Drawing<'_> {
    /// Labels an event on a lane.
    pub(super) fn label_lane(
        &mut self,
        process: ProcessId,
        step: u32,
        side: Side,
        class: &str,
        text: &str,
    ) {
        let (x, y) = (column(step + 1), self.lane(process));
        let (above, below) = (y + 4 - LINE, y + 4 + LINE);
        let lines = match side {
            Side::Above => [above, below, above - LINE, below + LINE],
            Side::Below => [below, above, below + LINE, above - LINE],
        };
        let lefts = [width(text) / 2, 4, width(text) - GAP].map(|by| x.saturating_sub(by));
        let mut spots = lines.into_iter().flat_map(|y| lefts.map(|left| (left, y)));
        let is_placed = spots.any(|spot| self.try_label(x, spot, class, text));
        self.is_crowded |= !is_placed;
    }

    /// Labels an arrow, as close to its middle as possible.
    pub(super) fn label_arrow(&mut self, [from, to]: [(u32, u32); 2], text: &str) {
        let spots = (0..15).flat_map(|nth| [50 - 3 * nth, 53 + 3 * nth]).map(|percent| {
            let between = |a: u32, b: u32| (a * (100 - percent) + b * percent) / 100;
            (between(from.0, to.0), between(from.1, to.1) + 4)
        });
        // A label on a lane seems to belong to that process, so those spots are the last resort.
        let pitch = self.pitch;
        let off_lanes = spots.clone().filter(|(_, y)| (y + 6).saturating_sub(TOP) % pitch > 20);
        let is_placed = off_lanes.chain(spots).any(|(x, y)| {
            let lefts = [x.saturating_sub(width(text) / 2), x + 3, x.saturating_sub(width(text))];
            lefts.into_iter().any(|left| self.try_label(x, (left, y), " sent", text))
        });
        self.is_crowded |= !is_placed;
    }

    /// Draws a label at a spot, shifted into the row that contains `anchor`. Returns false if the spot is occupied.
    pub(super) fn try_label(
        &mut self,
        anchor: u32,
        (x, y): (u32, u32),
        class: &str,
        text: &str,
    ) -> bool {
        let (from, to) = self.rows.containing(anchor);
        let width = width(text).min(to - from - 2);
        let x = x.clamp(from + 2, to - width);
        let end = x + width;
        let buckets = self.taken.iter().take((end / BUCKET) as usize + 1);
        let mut near = buckets.skip((x / BUCKET) as usize).flatten();
        if near.any(|(from, to, line)| *from < end && x < *to && line.abs_diff(y) < LINE) {
            return false;
        }
        self.take(x, end, y);
        // `textLength` makes the layout independent of the viewer's fonts.
        let _ = writeln!(
            self.labels,
            "<text class=\"label{class}\" x=\"{x}\" y=\"{y}\" textLength=\"{}\" \
             lengthAdjust=\"spacingAndGlyphs\">{}</text>",
            width - GAP,
            Escaped(text)
        );
        true
    }

    /// Marks a box one line high as occupied.
    pub(super) fn take(&mut self, x: u32, end: u32, baseline: u32) {
        let last = (end / BUCKET) as usize;
        if self.taken.len() <= last {
            self.taken.resize(last + 1, vec![]);
        }
        for bucket in &mut self.taken[(x / BUCKET) as usize..=last] {
            bucket.push((x, end, baseline));
        }
    }
}
