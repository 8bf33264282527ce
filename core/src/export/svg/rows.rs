//! Wraps a long run into rows that fit a page, a phone or a slide.

use super::{Drawing, Escaped, Form, MARGIN, PITCHES, START, STEP, TOP, texts::widest};
use crate::{num::bounded, trace::Trace};

/// The maximum width of a figure on a phone.
pub(super) const PHONE: u32 = 360;
/// The width of a figure on a page, and the height beyond which it grows wider instead.
const PAGE: (u32, u32) = (760, 1_900);
/// The aspect ratio of a slide.
const SLIDE: (u32, u32) = (16, 9);
/// The fewest steps in a row, so that a long label fits.
const MIN_STEPS: u32 = 10;
/// The space below the last lane.
const BOTTOM: u32 = 38;
/// The space between rows, for the "continued" mark.
const BETWEEN: u32 = 24;

/// The division of a run into rows of equal width.
#[derive(Clone, Copy)]
pub(super) struct Rows {
    /// The width of the column of process names.
    pub(super) gutter: u32,
    /// The width of a row, without the gutter.
    pub(super) width: u32,
    pub(super) count: u32,
}

impl Rows {
    pub(super) fn new(trace: &Trace, form: Form) -> Self {
        let names = trace.setup.ids().map(|id| widest(trace.setup.display_name(id)));
        let gutter = MARGIN + names.max().unwrap_or(0);
        let (steps, height) = (trace.len() + 2, height(trace, PITCHES[1]) + BETWEEN);
        let within = |width: u32| steps.div_ceil((width.saturating_sub(gutter) / STEP).max(1));
        let slide_size = |count: &u32| {
            (SLIDE.1 * (gutter + steps * STEP / count)).max(count.saturating_mul(SLIDE.0 * height))
        };
        let on_slide = (1..=within(PAGE.0)).min_by_key(slide_size).unwrap_or(1);
        let count = match form {
            Form::Narrow => within(PHONE),
            Form::Figure => within(PAGE.0).min(on_slide.max(PAGE.1 / height)),
            Form::Told | Form::Animated => on_slide,
        };
        let per_row = steps.div_ceil(count).max(MIN_STEPS);
        Self { gutter, width: per_row * STEP, count: steps.div_ceil(per_row) }
    }

    pub(super) const fn picture_width(self) -> u32 {
        self.gutter + self.width
    }

    /// Returns the part of the strip that a row shows.
    pub(super) const fn bounds(self, nth: u32) -> (u32, u32) {
        (START + nth * self.width, START + (nth + 1) * self.width)
    }

    /// Returns the bounds of the row that shows `x`.
    pub(super) const fn containing(self, x: u32) -> (u32, u32) {
        self.bounds(x.saturating_sub(START) / self.width)
    }
}

fn height(trace: &Trace, pitch: u32) -> u32 {
    TOP + bounded::<u32>(trace.setup.processes.len().saturating_sub(1)) * pitch + BOTTOM
}

impl Drawing<'_> {
    /// Returns the height of a row.
    pub(super) fn height(&self) -> u32 {
        height(self.trace, self.pitch)
    }

    /// Returns the distance of a row from the first.
    pub(super) fn row_offset(&self, nth: u32) -> u32 {
        nth * (self.height() + BETWEEN)
    }

    /// Draws the rows from `top` down, and returns their bottom edge.
    pub(super) fn draw_rows(&mut self, top: u32) -> u32 {
        let (trace, height, Rows { gutter, width, count }) = (self.trace, self.height(), self.rows);
        for nth in 0..count {
            let (top, (from, _)) = (top + self.row_offset(nth), self.rows.bounds(nth));
            if nth > 0 {
                self.put(format_args!(
                    "<path class=\"rule\" d=\"M{MARGIN} {}H{}\"/>\
                     <text class=\"aside\" x=\"{MARGIN}\" y=\"{}\">… continued from above</text>",
                    top + 2 - BETWEEN,
                    gutter + width,
                    top - 6,
                ));
            }
            for id in trace.setup.ids() {
                let (name, y) = (Escaped(trace.setup.display_name(id)), top + self.lane(id) + 4);
                self.put(format_args!(
                    "<text class=\"name\" x=\"{MARGIN}\" y=\"{y}\">{name}</text>"
                ));
            }
            self.put(format_args!(
                "<svg x=\"{gutter}\" y=\"{top}\" width=\"{width}\" height=\"{height}\" \
                 viewBox=\"{from} 0 {width} {height}\"><use href=\"#run\"/></svg>"
            ));
        }
        top + self.row_offset(count) - BETWEEN
    }
}
