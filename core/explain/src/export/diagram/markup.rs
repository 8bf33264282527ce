//! Writes a diagram as SVG elements.

use alloc::string::String;
use core::ops::Range;

use coordinator_engine::{event::MessageId, trace::Fate};
use coordinator_protocols::{num::bounded, protocol::Decision};

use super::{
    Arrow, Diagram,
    content::{Mark, MarkKind, PADDING},
    labels::{Anchor, Label},
    lanes::AXIS,
    scaled,
    spans::SpanKind,
    text::{Escaped, put, width},
};
use crate::story::BeatKind;

/// Half the height of a box or band on a lane.
const HALF: i32 = 9;
/// The distance from the middle of a line of text to its baseline.
const BASELINE: i32 = 4;

const fn overlaps(window: &Range<i32>, extent: &Range<i32>) -> bool {
    extent.start < window.end && window.start < extent.end
}

impl Diagram {
    /// Returns the markup of the names of the lanes.
    pub fn names(&self) -> String {
        let mut out = String::new();
        for (lane, (name, short)) in self.lanes.names.iter().enumerate() {
            let name = Escaped(name);
            let y = self.lanes.y(lane) + BASELINE;

            out += "<g class=\"st-name\"";
            if self.is_interactive {
                put!(&mut out, " data-target=\"p{}\">", self.lanes.processes[lane].0);
                let extent = self.lanes.extent(lane);
                let top = extent.start;
                let height = extent.len();
                let width = self.names_width();
                put!(
                    &mut out,
                    r#"<rect class="st-hit" y="{top}" width="{width}" height="{height}"/"#
                );
            }

            // Each arm starts with the `>` of the tag that is still open.
            match short.as_deref().map(Escaped) {
                None => put!(&mut out, r#"><text x="8" y="{y}">{name}</text>"#),
                Some(short) if self.lanes.is_compact() => put!(
                    &mut out,
                    r#"><text x="8" y="{y}">{name} <tspan class="st-short">{short}</tspan></text>"#
                ),
                Some(short) => put!(
                    &mut out,
                    r#"><text x="8" y="{}">{name}</text><text class="st-short" x="8" y="{}">{short}</text>"#,
                    y - 5,
                    y + 9,
                ),
            }
            out += "</g>\n";
        }
        out
    }

    /// Returns the markup of everything that overlaps a range of x coordinates.
    pub fn svg(&self, window: &Range<i32>) -> String {
        let mut out = String::new();
        self.background(&mut out, window);

        let many = if self.lanes.is_compact() { " class=\"st-many\"" } else { "" };
        put!(&mut out, "<g{many}>{}</g>", self.arrows(window, |_| true));

        for mark in self.marks.iter().filter(|mark| overlaps(window, &mark.extent)) {
            self.mark(&mut out, mark);
        }
        for label in self.labels.iter().filter(|label| overlaps(window, &label.extent)) {
            self.label(&mut out, label);
        }

        let (results, x) = &self.results;
        if *x >= window.end {
            return out;
        }
        for (lane, result) in results.iter().enumerate() {
            if let Some((tone, text)) = result {
                put!(&mut out, r#"<g class="st-result st-{}">"#, tone.class());
                let extent = *x..x + width(text) + 4 * PADDING;
                boxed(&mut out, &extent, self.lanes.y(lane), HALF + 1, text);
                out += "</g>\n";
            }
        }
        out
    }

    /// Returns the markup of the arrows and labels of the wanted messages that overlap a range of x
    /// coordinates.
    pub fn messages(&self, window: &Range<i32>, is_wanted: impl Fn(MessageId) -> bool) -> String {
        let mut out = self.arrows(window, &is_wanted);
        for label in self.labels.iter().filter(|label| overlaps(window, &label.extent)) {
            if label.messages.iter().any(|id| is_wanted(MessageId(bounded(*id)))) {
                self.label(&mut out, label);
            }
        }
        out
    }

    fn arrows(&self, window: &Range<i32>, is_wanted: impl Fn(MessageId) -> bool) -> String {
        let mut out = String::new();
        for (id, message) in (0..).zip(&self.arrows) {
            if !overlaps(window, &(message.from.0 - 3..message.to.0 + 5))
                || !is_wanted(MessageId(id))
            {
                continue;
            }

            let again = if message.is_repeat { " st-again" } else { "" };
            let uncounted = if message.is_uncounted { " st-uncounted" } else { "" };
            put!(&mut out, r#"<g class="st-arrow st-{}{again}{uncounted}""#, message.kind());
            if self.is_interactive {
                let name = Escaped(&message.name);
                let (x1, y1) = message.from;
                let (x2, y2) = message.to;
                let remark = if message.is_uncounted { " (not counted)" } else { "" };
                put!(&mut out, r#" data-target="m{id}"><title>{name}{remark}</title>"#);
                put!(&mut out, r#"<path class="st-hit" d="M{x1} {y1} {x2} {y2}"/"#);
            }
            out.push('>');

            arrow(&mut out, message);
            out += "</g>\n";
        }
        out
    }

    /// Returns a path that covers the parts of later events that are to the left of a cursor.
    pub fn pending(&self, cursor: u32) -> String {
        let x = self.x(cursor);
        let marks = self.near(cursor).map(|mark| (&mark.extent, self.lanes.y(mark.lane)));
        let is_unsent = |label: &&Label| {
            label.messages.first().is_some_and(|id| self.arrows[*id].step >= cursor)
        };
        let labels = self.labels.iter().filter(is_unsent).map(|label| (&label.extent, label.y));

        let mut out = String::new();
        for (extent, y) in marks.chain(labels).filter(|(extent, _)| extent.start < x) {
            let left = extent.start - 1;
            let right = x.min(extent.end) + 1;
            let top = y - HALF - 1;
            put!(&mut out, "M{left} {top}H{right}v{}H{left}z", 2 * HALF + 2);
        }
        out
    }

    /// Draws the axis, the lanes, their spans and the partitions.
    fn background(&self, out: &mut String, window: &Range<i32>) {
        for (title, extent, kind) in
            self.beats.iter().filter(|(_, extent, _)| overlaps(window, extent))
        {
            let wrong = if *kind == BeatKind::Violation { " st-wrong" } else { "" };
            let x = extent.start;
            let end = (extent.end - 3).max(extent.start);
            put!(out, r#"<g class="st-beat{wrong}"><path d="M{x} {}H{end}"/>"#, AXIS - 2);
            put!(out, "<text x=\"{x}\" y=\"{}\">{}</text></g>\n", AXIS - 9, Escaped(title));
        }

        let clipped = |extent: &Range<i32>| {
            (extent.start.max(window.start - 8), extent.end.min(window.end + 8))
        };
        let (left, right) = clipped(&(0..self.results.1));
        *out += "<path class=\"st-lane\" d=\"";
        (0..self.lanes.len()).for_each(|lane| put!(out, "M{left} {}H{right}", self.lanes.y(lane)));
        *out += "\"/>\n";

        for span in self.spans.iter().filter(|span| overlaps(window, &span.extent)) {
            let (x, end) = clipped(&span.extent);
            let y = self.lanes.y(span.lane);
            // A span that outlasts the run continues under the rounded end of the result.
            let has_result =
                span.extent.end == self.results.1 && self.results.0[span.lane].is_some();
            band(out, span.kind, &(x..end + if has_result { HALF } else { 0 }), y);
        }

        for partition in self.walls.iter().filter(|wall| overlaps(window, &wall.extent)) {
            let (x, end) = clipped(&partition.extent);
            let y = self.lanes.gap_y(partition.gap);
            let half = (y - self.lanes.y(partition.gap) - HALF - 1).clamp(1, HALF);
            wall(out, &(x..end), y, half, &partition.sides);
        }
    }

    fn mark(&self, out: &mut String, mark: &Mark) {
        put!(out, r#"<g class="st-mark st-mark-{}""#, mark.kind.class());
        if self.is_interactive {
            put!(out, r#" data-cursor="{}"><title>{}</title"#, mark.step + 1, Escaped(&mark.text));
        }
        out.push('>');

        let y = self.lanes.y(mark.lane);
        if mark.has_text {
            boxed(out, &mark.extent, y, HALF, &mark.text);
        } else {
            symbol(out, mark.kind, mark.extent.start.midpoint(mark.extent.end), y);
        }
        *out += "</g>\n";
    }

    fn label(&self, out: &mut String, label: &Label) {
        let Range { start, end } = label.extent;
        let (x, anchor) = match label.anchor {
            Anchor::Start => (start, "start"),
            Anchor::Middle => (start.midpoint(end), "middle"),
            Anchor::End => (end, "end"),
        };
        let class = label.class;
        let y = label.y + BASELINE;

        if label.is_crossed && label.anchor == Anchor::Middle {
            let top = label.y - HALF + 1;
            let width = end - start;
            put!(
                out,
                r#"<rect class="st-paper" x="{start}" y="{top}" width="{width}" height="16"/>"#
            );
        }

        let halo = if label.is_crossed { " st-halo" } else { "" };
        put!(out, r#"<text class="st-label st-{class}{halo}" x="{x}" y="{y}""#);
        put!(out, r#" text-anchor="{anchor}""#);
        if self.is_interactive
            && let Some(message) = label.messages.first()
        {
            put!(out, r#" data-target="m{message}""#);
        }

        put!(out, ">{}", Escaped(&label.text));
        if !label.lost.is_empty() {
            put!(out, r#"<tspan class="st-lost">{}</tspan>"#, label.lost);
        }
        *out += "</text>\n";
    }
}

fn boxed(out: &mut String, extent: &Range<i32>, y: i32, half: i32, text: &str) {
    let x = extent.start;
    let top = y - half;
    let width = extent.len();
    let height = 2 * half;
    put!(out, r#"<rect x="{x}" y="{top}" width="{width}" height="{height}" rx="4"/>"#);

    let x = extent.start.midpoint(extent.end);
    let y = y + BASELINE;
    put!(out, r#"<text x="{x}" y="{y}">{}</text>"#, Escaped(text));
}

pub(super) fn band(out: &mut String, kind: SpanKind, extent: &Range<i32>, y: i32) {
    let class = kind.class();
    let x = extent.start;
    let width = extent.len();
    if kind == SpanKind::Locks {
        return put!(out, "<path class=\"st-locks\" d=\"M{x} {}h{width}\"/>\n", y + HALF + 1);
    }

    let top = y - HALF + 1;
    let height = 2 * HALF - 2;
    put!(
        out,
        r#"<rect class="st-band st-{class}" x="{x}" y="{top}" width="{width}" height="{height}"/>"#
    );
    out.push('\n');
}

pub(super) fn wall(out: &mut String, extent: &Range<i32>, y: i32, half: i32, sides: &str) {
    let x = extent.start;
    let top = y - half;
    let width = extent.len();
    let height = 2 * half;
    put!(out, r#"<rect class="st-wall" x="{x}" y="{top}" width="{width}" height="{height}">"#);
    put!(out, "<title>{}</title></rect>\n", Escaped(sides));
}

/// Draws a mark without text, centred on a point.
pub(super) fn symbol(out: &mut String, kind: MarkKind, x: i32, y: i32) {
    let sign = match kind {
        MarkKind::Forced | MarkKind::Lazy => {
            return put!(
                out,
                r#"<rect x="{}" y="{}" width="8" height="14" rx="2"/>"#,
                x - 4,
                y - 7
            );
        }
        MarkKind::Decided(Decision::Commit) => "m-3.5 0 2.5 3 4.5-5.5",
        MarkKind::Decided(Decision::Abort) => "m-3.5 0h7",
        MarkKind::Crash => "m-3-3 6 6m0-6-6 6",
        MarkKind::Timeout => "m0-4v4h3",
        MarkKind::Restart => "m-2-3 5 3-5 3z",
        MarkKind::Other => "m0-4v4.5m0 3v.1",
    };
    put!(out, r#"<circle cx="{x}" cy="{y}" r="7"/><path d="M{x} {y}{sign}"/>"#);
}

pub(super) fn arrow(out: &mut String, arrow: &Arrow) {
    let (x1, y1) = arrow.from;
    let (x2, y2) = arrow.to;

    // A message from a process to itself is an arc below its lane.
    let bend = if y1 == y2 { (x1.midpoint(x2), y1 + 28) } else { (x1, y1) };
    put!(out, r#"<path class="st-line" d="M{x1} {y1}Q{} {} {x2} {y2}"/>"#, bend.0, bend.1);

    put!(out, r#"<path class="st-end" d="M{x1} {y1}m-1 0a1 1 0 1 0 2 0 1 1 0 1 0-2 0M{x2} {y2}"#);
    match arrow.fate {
        Fate::InFlight => {}
        Fate::Lost(..) => *out += "m-3.5-3.5 7 7m0-7-7 7",
        Fate::Received(_) => {
            let dx = x2 - bend.0;
            let dy = y2 - bend.1;
            let length = (i64::from(dx).pow(2) + i64::from(dy).pow(2)).isqrt();
            // The length only scales the head, so an approximation at the limit is harmless.
            let length = length.try_into().unwrap_or(i32::MAX);

            // The head is measured in tenths of a pixel, because the core has no floating point.
            let [back_x, back_y, side_x, side_y] = [(dx, -65), (dy, -65), (dy, -22), (dx, 22)]
                .map(|(delta, size)| scaled(delta, size, length));
            let x = back_x + side_x;
            let y = back_y + side_y;
            put!(out, "l{x}e-1 {y}e-1 {}e-1 {}e-1z", -2 * side_x, -2 * side_y);
        }
    }
    *out += "\"/>";
}
