//! Lays out a run as a sequence diagram, with one lane per process and time running from left to
//! right.
//!
//! `content` lists what there is to draw, `spacing` gives each event the room that its label needs,
//! `labels` places the text between the lanes, and `markup` writes SVG. The diagram is one long
//! strip, which a figure cuts into rows.
//!
//! Lesson figures, picture exports and the live view all use it. The live view adds only overlays.

mod content;
mod labels;
mod lanes;
mod legend;
mod markup;
mod results;
mod spacing;
mod spans;
pub(super) mod text;

use alloc::{string::String, vec::Vec};
use core::ops::Range;

use coordinator_engine::trace::{Fate, MessageView, Trace};
use coordinator_protocols::protocol::{ProcessId, ProtocolFamily};

use crate::story::BeatKind;
pub(super) use content::MarkKind;
use content::{Content, Mark};
use labels::Label;
use lanes::Lanes;
use results::Tone;
use spacing::{Detail, Spacing};
use spans::{Span, SpanKind, Wall};

/// The limit for a requested width or height, in pixels.
const MAX_SIZE: i32 = 16_384;
/// The minimum width of the lanes, which is enough for any single label.
const MIN_WIDTH: i32 = 200;
/// The distance from the end of an undelivered message to its receiver's lane.
const SHORT: i32 = 15;

/// The layout of a run as an interactive sequence diagram. Pictures use the same layout and style.
///
/// Coordinates are CSS pixels from the top left corner of the lanes, which are to the right of the
/// names. The markup is SVG for an element of class `st`, on a page that has [`Self::STYLE`] and
/// defines the colours that it uses. The attribute `data-target` identifies a process (`p0`) or a
/// message (`m0`), and `data-cursor` is the cursor after an event.
///
/// ```
/// use coordinator_explain::export::Diagram;
/// use coordinator_engine::{scenario, simulate::simulate};
///
/// let diagram = Diagram::new(&simulate(&scenario::first_run()), 1_000, 300, 100);
/// assert_eq!(diagram.names_width() + diagram.width(), 1_000);
/// assert_eq!(diagram.svg(&(0..diagram.width())).matches(">VOTE-REQ</text>").count(), 1);
/// ```
#[derive(Clone, Debug)]
pub struct Diagram {
    lanes: Lanes,
    row_width: i32,
    rows: i32,
    is_interactive: bool,
    is_design: bool,
    /// The x coordinate of each cursor.
    cursors: Vec<i32>,
    /// The title, extent and kind of each beat. The title is empty if it does not fit.
    beats: Vec<(String, Range<i32>, BeatKind)>,
    /// The arrow of each message.
    arrows: Vec<Arrow>,
    marks: Vec<Mark>,
    spans: Vec<Span>,
    walls: Vec<Wall>,
    labels: Vec<Label>,
    /// The result of each lane, and the x coordinate at which they start.
    results: (Vec<Option<(Tone, String)>>, i32),
}

/// A line of a diagram without its text, for drawing a thumbnail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stroke {
    /// What the line shows, such as `lane`, `message`, `lost`, `blocked`, `crash` or `cut`.
    pub kind: &'static str,
    /// The start, as x and y.
    pub from: (i32, i32),
    /// The end, which equals the start for an event.
    pub to: (i32, i32),
}

#[derive(Clone, Debug)]
struct Arrow {
    from: (i32, i32),
    to: (i32, i32),
    step: u32,
    fate: Fate,
    is_repeat: bool,
    is_uncounted: bool,
    name: String,
}

impl Arrow {
    /// Returns the x coordinate at which the line crosses `y`, or that of its nearer end.
    fn x_at(&self, y: i32) -> i32 {
        let ((x1, y1), (x2, y2)) = (self.from, self.to);
        let y = y.clamp(y1.min(y2), y1.max(y2));
        x1 + scaled(x2 - x1, (y - y1).abs(), (y2 - y1).abs())
    }

    const fn kind(&self) -> &'static str {
        if matches!(self.fate, Fate::Lost(..)) { "lost" } else { "message" }
    }
}

/// Returns `length * part / whole` without an intermediate overflow.
fn scaled(length: i32, part: i32, whole: i32) -> i32 {
    let exact = i64::from(length) * i64::from(part) / i64::from(whole.max(1));
    // No run is long enough to reach the limit.
    exact.try_into().unwrap_or(i32::MAX)
}

impl Diagram {
    /// The style sheet of the markup.
    pub const STYLE: &str = include_str!("diagram/style.css");

    /// Lays out a run to fill an area, including the names, and magnifies its time axis by
    /// `zoom_percent`.
    ///
    /// Labels are left out as needed to fit the whole run. A run that would still be illegible
    /// exceeds the area.
    pub fn new(trace: &Trace, width: i32, height: i32, zoom_percent: u16) -> Self {
        let width = width.clamp(0, MAX_SIZE);
        let lanes = Lanes::new(trace, width, Some(height.clamp(0, MAX_SIZE)));
        let room = (width - lanes.names_width).max(MIN_WIDTH);
        let content = Content::new(trace, room);

        let natural = |detail| Spacing::natural_width(trace, &content, &lanes, detail);
        let least = natural(Detail::Least);
        let normal = if least <= room { room } else { natural(Detail::Medium) };
        let width = scaled(normal, zoom_percent.min(1_000).into(), 100).max(room).max(least);

        let mut details = [Detail::Full, Detail::Medium, Detail::Low].into_iter();
        let detail = details.find(|it| natural(*it) <= width).unwrap_or(Detail::Least);
        let spacing = Spacing::new(trace, &content, &lanes, detail, width);
        Self { is_interactive: true, ..Self::assemble(trace, content, lanes, &spacing) }
    }

    /// Lays out a run in as many rows of `width` as it needs.
    ///
    /// If the rows are higher than `max_height` together, marks become symbols. Messages are always
    /// labelled.
    pub(super) fn wrapped(trace: &Trace, width: i32, max_height: i32) -> Self {
        let width = width.clamp(0, MAX_SIZE);
        let lanes = Lanes::new(trace, width, None);
        let room = (width - lanes.names_width).max(MIN_WIDTH);
        let content = Content::new(trace, room);

        let spaced = |detail| Spacing::new(trace, &content, &lanes, detail, room);
        let mut detailed = [Detail::Full, Detail::Medium].into_iter().map(spaced);
        let fitting = detailed.find(|it| it.rows == 1 || it.rows <= max_height / lanes.height);
        let spacing = fitting.unwrap_or_else(|| spaced(Detail::Low));

        let mut this = Self::assemble(trace, content, lanes, &spacing);
        // Locks are the subject of a figure only if transactions compete for them.
        if trace.scenario.info().family != ProtocolFamily::Transactions {
            this.spans.retain(|it| it.kind != SpanKind::Locks);
        }
        this
    }

    fn assemble(trace: &Trace, mut content: Content, lanes: Lanes, spacing: &Spacing) -> Self {
        let end = spacing.rows * spacing.row_width - content.results_width();

        // Place the marks from right to left, because a joined mark ends where the next one starts.
        let mut next = 0;
        for (mark, right) in content.marks.iter_mut().zip(&spacing.marks).rev() {
            let right = if mark.is_joined { next - 2 } else { *right };
            next = right - mark.width(spacing.detail);
            mark.extent = next..right;
            mark.has_text = mark.shows_text(spacing.detail);
        }

        let arrow = |(nth, it): (usize, &MessageView)| {
            let (y1, y2) = (lanes.y(lanes.of(it.from)), lanes.y(lanes.of(it.to)));
            let is_received = matches!(it.fate, Fate::Received(_));
            Arrow {
                from: (spacing.sent[nth], y1),
                to: (
                    if it.fate == Fate::InFlight { end } else { spacing.arrived[nth] },
                    if is_received { y2 } else { y2 + SHORT * (y1 - y2).signum() },
                ),
                step: it.sent_in,
                fate: it.fate,
                is_repeat: it.again || it.copy > 0,
                is_uncounted: it.is_uncounted(),
                name: it.name.as_ref().into(),
            }
        };

        let mut this = Self {
            row_width: spacing.row_width,
            rows: spacing.rows,
            is_interactive: false,
            is_design: trace.design_run().is_some(),
            cursors: spacing.cursors.clone(),
            beats: spacing.beats(&content),
            arrows: trace.messages.iter().enumerate().map(arrow).collect(),
            spans: spans::spans(trace, &content.marks, &spacing.cursors, end),
            walls: spans::walls(trace, &spacing.cursors, end),
            marks: content.marks,
            labels: Vec::new(),
            results: (content.results, end),
            lanes,
        };
        this.labels = labels::place(&this, &content.groups, &spacing.gaps);
        this
    }

    /// Returns the width of the lanes.
    pub const fn width(&self) -> i32 {
        self.rows * self.row_width
    }

    /// Returns the width of the names.
    pub const fn names_width(&self) -> i32 {
        self.lanes.names_width
    }

    /// Returns the height.
    pub const fn height(&self) -> i32 {
        self.lanes.height
    }

    /// Returns the part of the strip that each row shows.
    pub(super) fn rows(&self) -> impl ExactSizeIterator<Item = Range<i32>> {
        (0..self.rows).map(|row| row * self.row_width..(row + 1) * self.row_width)
    }

    /// Returns the x coordinate of a cursor. The sends of a broadcast share one.
    pub fn x(&self, cursor: u32) -> i32 {
        self.cursors[(cursor as usize).min(self.cursors.len() - 1)]
    }

    /// Returns the last of the cursors that are nearest to `x`.
    pub fn cursor_at(&self, x: i32) -> u32 {
        let nearest = (0..).zip(&self.cursors).min_by_key(|(nth, it)| (it.abs_diff(x), !*nth));
        nearest.map_or(0, |(cursor, _)| cursor)
    }

    /// Returns the vertical extent of a process's lane. Neighbouring lanes touch.
    pub fn lane(&self, process: ProcessId) -> Range<i32> {
        self.lanes.extent(self.lanes.of(process))
    }

    /// Returns the x coordinate at which a process's future begins.
    ///
    /// This can be to the left of the cursor, because the label of an event ends where the event
    /// happens.
    pub fn front(&self, process: ProcessId, cursor: u32) -> i32 {
        let x = self.x(cursor);
        let next = self.near(cursor).find(|it| it.lane == self.lanes.of(process));
        next.map_or(x, |it| it.extent.start.min(x))
    }

    /// Returns the marks after a cursor that may start before it.
    fn near(&self, cursor: u32) -> impl Iterator<Item = &Mark> {
        let later = &self.marks[self.marks.partition_point(|it| it.step < cursor)..];
        let limit = self.x(cursor) + 2 * text::MAX_LABEL;
        later.iter().take_while(move |it| it.extent.end < limit)
    }

    /// Returns the lines of the diagram, from back to front.
    pub fn strokes(&self) -> Vec<Stroke> {
        let flat = |kind, x: &Range<i32>, y| Stroke { kind, from: (x.start, y), to: (x.end, y) };
        let y = |lane| self.lanes.y(lane);
        let lanes = (0..self.lanes.len()).map(|it| flat("lane", &(0..self.results.1), y(it)));
        let spans = self.spans.iter().map(|it| flat(it.kind.class(), &it.extent, y(it.lane)));
        let walls = self.walls.iter().map(|it| flat("cut", &it.extent, self.lanes.gap_y(it.gap)));
        let arrows =
            self.arrows.iter().map(|it| Stroke { kind: it.kind(), from: it.from, to: it.to });
        let marks = self.marks.iter().map(|it| {
            let x = it.extent.start.midpoint(it.extent.end);
            flat(it.kind.class(), &(x..x), y(it.lane))
        });

        lanes.chain(spans).chain(walls).chain(arrows).chain(marks).collect()
    }
}

#[cfg(test)]
mod tests;
