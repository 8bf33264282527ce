//! Places events on the time axis, and breaks it into rows.
//!
//! Events keep their order, but the distance between them depends on the room that they need rather
//! than on ticks. A label ends where its event happens, so concurrent events on different lanes
//! line up instead of following each other.

use alloc::{string::String, vec, vec::Vec};
use core::ops::Range;

use coordinator_engine::trace::Trace;
use coordinator_protocols::num::bounded;

use super::{
    content::{Content, Item},
    lanes::Lanes,
    scaled,
    text::width,
};
use crate::story::BeatKind;

/// The space at each end of a row.
const MARGIN: i32 = 8;
/// The minimum horizontal extent of an arrow.
const SLANT: i32 = 14;
/// The space between a label and its arrow, and the space on its other side.
pub(super) const BESIDE: (i32, i32) = (4, 10);
/// The minimum width of a beat whose title has no reserved room.
const MIN_BEAT: i32 = 12;

/// The text that a diagram reserves room for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Detail {
    /// None. Messages and beats are labelled only where there happens to be room.
    Least,
    /// The names of messages.
    Low,
    /// Also the titles of beats, crashes and restarts.
    Medium,
    /// Also log records, timeouts and the other marks.
    Full,
}

/// The x coordinates of everything in a run.
pub(super) struct Spacing {
    pub(super) detail: Detail,
    pub(super) rows: i32,
    pub(super) row_width: i32,
    pub(super) cursors: Vec<i32>,
    pub(super) sent: Vec<i32>,
    pub(super) arrived: Vec<i32>,
    /// The right edge of each mark.
    pub(super) marks: Vec<i32>,
    /// The gap in which each group has room for its label, just before its first message.
    pub(super) gaps: Vec<Option<usize>>,
    /// The first step of each row.
    starts: Vec<u32>,
}

/// The state of a row that is being filled.
struct Row<'a> {
    trace: &'a Trace,
    content: &'a Content,
    lanes: &'a Lanes,
    first_step: u32,
    now: i32,
    beat_start: i32,
    /// The x coordinate from which each lane, and each gap below a lane, is free.
    free_lanes: Vec<i32>,
    free_gaps: Vec<i32>,
}

impl Spacing {
    fn empty(trace: &Trace, content: &Content, detail: Detail) -> Self {
        Self {
            detail,
            rows: 0,
            row_width: 0,
            cursors: vec![MARGIN / 2; trace.steps.len() + 1],
            sent: vec![0; trace.messages.len()],
            arrived: vec![0; trace.messages.len()],
            marks: vec![0; content.marks.len()],
            gaps: vec![None; content.groups.len()],
            starts: Vec::new(),
        }
    }

    /// Returns the width that a run needs in a single row.
    pub(super) fn natural_width(
        trace: &Trace,
        content: &Content,
        lanes: &Lanes,
        detail: Detail,
    ) -> i32 {
        let mut this = Self::empty(trace, content, detail);
        this.fill(trace, content, lanes, i32::MAX);
        this.cursors[trace.steps.len()] + MARGIN + content.results_width()
    }

    /// Places a run in the fewest rows of width `row_width`, and stretches each row to fill it.
    pub(super) fn new(
        trace: &Trace,
        content: &Content,
        lanes: &Lanes,
        detail: Detail,
        row_width: i32,
    ) -> Self {
        let mut this = Self::empty(trace, content, detail);
        let rows = this.fill(trace, content, lanes, row_width);
        if rows > 1 {
            // Balance the rows: bisect for the lowest limit that needs no additional row.
            let (mut low, mut high) = (row_width / 2, row_width);
            while high - low > MARGIN {
                let limit = low.midpoint(high);
                *(if this.fill(trace, content, lanes, limit) > rows {
                    &mut low
                } else {
                    &mut high
                }) = limit;
            }
            this.fill(trace, content, lanes, high);
        }

        (this.rows, this.row_width) = (bounded(this.starts.len()), row_width);
        this.stretch(trace, content);
        this
    }

    /// Places all steps relative to the start of their row, and returns the number of rows.
    fn fill(&mut self, trace: &Trace, content: &Content, lanes: &Lanes, limit: i32) -> usize {
        self.starts.clear();
        let mut next = Some(0);
        while let Some(first_step) = next {
            self.starts.push(first_step);
            let (free_lanes, free_gaps) = (vec![MARGIN / 2; lanes.len()], vec![0; lanes.len()]);
            let (now, beat_start) = (MARGIN, 0);
            let row =
                Row { trace, content, lanes, first_step, now, beat_start, free_lanes, free_gaps };
            next = row.fill(self, limit - MARGIN);
        }

        self.starts.len()
    }

    fn stretch(&mut self, trace: &Trace, content: &Content) {
        let mut items = content.items.iter().peekable();
        for (nth, row) in (0..self.starts.len()).zip(0..) {
            let next = self.starts.get(nth + 1).copied();
            let (start, end) = (self.starts[nth] as usize, next.unwrap_or(trace.len()));
            let results = if next.is_none() { content.results_width() } else { 0 };
            let (room, natural) = (self.row_width - MARGIN - results, self.cursors[end as usize]);

            let left = row * self.row_width;
            let stretch = |x: &mut i32| *x = left + scaled(*x, room, natural);
            self.cursors[start + 1..=end as usize].iter_mut().for_each(stretch);
            while let Some((_, item)) = items.next_if(|(step, _)| *step < end) {
                stretch(match *item {
                    Item::Send(message, _) => &mut self.sent[message],
                    Item::Arrive(message) => &mut self.arrived[message],
                    Item::Mark(mark) => &mut self.marks[mark],
                });
            }
        }
    }

    /// Returns the title, extent and kind of each beat. A beat that continues in the next row has a
    /// part in each row.
    pub(super) fn beats(&self, content: &Content) -> Vec<(String, Range<i32>, BeatKind)> {
        let mut parts = Vec::new();
        for beat in &content.beats {
            let mut step = beat.first_step - 1;
            while step < beat.last_step {
                let next_row = self.starts.partition_point(|it| *it <= step);
                let end =
                    self.starts.get(next_row).map_or(beat.last_step, |it| beat.last_step.min(*it));
                let left = bounded::<i32>(next_row - 1) * self.row_width + MARGIN / 2;
                let extent = self.cursors[step as usize].max(left)..self.cursors[end as usize];
                let fits = width(&beat.title) + 2 <= extent.end - extent.start;
                parts.push((
                    if fits { beat.title.clone() } else { String::new() },
                    extent,
                    beat.kind(),
                ));
                step = end;
            }
        }
        parts
    }
}

impl Row<'_> {
    /// Places steps until one exceeds `limit`. Returns the first step of the next row, if the run
    /// needs one.
    fn fill(mut self, out: &mut Spacing, limit: i32) -> Option<u32> {
        let Content { items, beats, .. } = self.content;
        let first = self.first_step;
        let mut items = items[items.partition_point(|it| it.0 < first)..].iter().peekable();
        let mut beats =
            beats[beats.partition_point(|it| it.last_step <= first)..].iter().peekable();
        let mut beat_step = first;

        for step in first..self.trace.len() {
            let mut is_send = false;
            while let Some((_, item)) = items.next_if(|it| it.0 == step) {
                is_send = matches!(item, Item::Send(..));
                self.place(out, *item);
            }

            // Each step moves the cursor, except within a broadcast.
            self.now +=
                i32::from(!is_send && out.detail == Detail::Full && !self.lanes.is_compact());
            let ended = beats.next_if(|it| it.last_step == step + 1);
            if let Some(beat) = ended {
                let needed =
                    if beat.kind() == BeatKind::Violation { Detail::Low } else { Detail::Medium };
                let title =
                    if out.detail < needed { MIN_BEAT } else { width(&beat.title) + MARGIN };
                self.now = self.now.max(self.beat_start + title);
            }
            out.cursors[step as usize + 1] = self.now;

            let results =
                if step + 1 == self.trace.len() { self.content.results_width() } else { 0 };
            if self.now + results > limit && step > first {
                // Prefer to break between beats, unless that leaves most of the row empty.
                return Some(if self.beat_start > limit / 2 { beat_step } else { step });
            }
            if results > 0 && self.now + results > limit {
                // The last step fills a row, so the results need their own.
                return Some(step + 1);
            }
            if ended.is_some() {
                (beat_step, self.beat_start) = (step + 1, self.now);
            }
        }

        None
    }

    fn place(&mut self, out: &mut Spacing, item: Item) {
        let is_dense = out.detail < Detail::Medium || self.lanes.is_compact();
        match item {
            Item::Mark(nth) => {
                let mark = &self.content.marks[nth];
                let left = self.free_lanes[mark.lane].max(self.beat_start) + 2;
                let right = left + mark.width(out.detail);
                if !mark.is_joined {
                    self.now = self.now.max(right);
                }
                out.marks[nth] = self.now;
                self.free_lanes[mark.lane] = if mark.is_joined { right } else { self.now };
            }
            Item::Send(nth, group) => {
                let message = &self.trace.messages[nth];
                let (from, to) = (self.lanes.of(message.from), self.lanes.of(message.to));
                // The sends of a broadcast start at one point, and a message with another label
                // starts beside it.
                let is_further = nth > 0
                    && self.trace.messages[nth - 1].from == message.from
                    && self.free_lanes[from] == self.now + 2
                    && out.sent[nth - 1] == self.now;
                if !is_further {
                    self.now = self.now.max(self.free_lanes[from] + 3);
                } else if group.is_some() {
                    self.now += SLANT;
                }

                if let Some(group) = group
                    && out.detail != Detail::Least
                {
                    out.gaps[group] = self.reserve(group);
                }

                out.sent[nth] = self.now;
                self.free_lanes[from] = self.now + 2;
                for gap in self.lanes.gaps(from, to) {
                    self.free_gaps[gap] = self.free_gaps[gap].max(self.now);
                }
            }
            Item::Arrive(nth) => {
                let message = &self.trace.messages[nth];
                let (from, to) = (self.lanes.of(message.from), self.lanes.of(message.to));
                let sent = if message.sent_in < self.first_step { 0 } else { out.sent[nth] };
                let distance = |y: i32| (y - self.lanes.y(from)).abs();
                let (slant, apart) = if is_dense { (SLANT / 2, 1) } else { (SLANT, 5) };
                // A long arrow is wider, but not in proportion, so that the arrows of a broadcast
                // fan out.
                let steepest = if out.detail == Detail::Least { 250 } else { 16 };
                let slant = slant + distance(self.lanes.y(to)) / steepest;

                self.now = self.now.max(sent + slant).max(self.free_lanes[to] + apart);
                out.arrived[nth] = self.now;
                self.free_lanes[to] = self.now + i32::from(!is_dense) * 2;

                for gap in self.lanes.gaps(from, to) {
                    let (part, whole) =
                        (distance(self.lanes.gap_y(gap)), distance(self.lanes.y(to)));
                    let x = sent + scaled(self.now - sent, part.min(whole), whole);
                    self.free_gaps[gap] = self.free_gaps[gap].max(x);
                }
            }
        }
    }

    /// Advances until one of the gaps that a group crosses has room for its label, and returns that
    /// gap.
    fn reserve(&mut self, group: usize) -> Option<usize> {
        let group = &self.content.groups[group];
        let needed = |gap: usize| self.free_gaps[gap] + group.width() + BESIDE.0 + BESIDE.1;
        let gaps = self.lanes.gaps(group.lanes.0, group.lanes.1);
        let gap =
            gaps.min_by_key(|gap| (needed(*gap).max(self.now), gap.abs_diff(group.sender)))?;

        self.now = self.now.max(needed(gap));
        self.free_gaps[gap] = self.now;
        Some(gap)
    }
}
