//! The intervals of a run: the conditions of processes on their lanes, and partitions between
//! lanes.

use alloc::{string::String, vec, vec::Vec};
use core::ops::Range;

use coordinator_engine::{analysis::narrate, event::Event, trace::Trace};
use coordinator_protocols::protocol::{Decision, OutcomeStatus};

use super::{content::Mark, lanes::lane_of};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SpanKind {
    InDoubt,
    Blocked,
    Down,
    Decided(Decision),
    Locks,
}

impl SpanKind {
    pub(super) const fn class(self) -> &'static str {
        match self {
            Self::InDoubt => "doubt",
            Self::Blocked => "blocked",
            Self::Down => "down",
            Self::Decided(Decision::Commit) => "committed",
            Self::Decided(Decision::Abort) => "aborted",
            Self::Locks => "locks",
        }
    }
}

/// An interval on a lane.
#[derive(Clone, Debug)]
pub(super) struct Span {
    pub(super) lane: usize,
    pub(super) kind: SpanKind,
    pub(super) word: &'static str,
    pub(super) extent: Range<i32>,
}

/// A partition in the gap below a lane.
#[derive(Clone, Debug)]
pub(super) struct Wall {
    pub(super) gap: usize,
    pub(super) extent: Range<i32>,
    /// The description of the two sides.
    pub(super) sides: String,
    /// Whether the cut separates the two lanes beside the wall. Otherwise its label must name the
    /// sides.
    pub(super) is_between_sides: bool,
}

/// Returns the spans of a run, ordered by start. Those that outlast the run end at `end`.
pub(super) fn spans(trace: &Trace, marks: &[Mark], cursors: &[i32], end: i32) -> Vec<Span> {
    let initial = trace.snapshot(0).processes.into_iter();
    let mut states: Vec<_> =
        initial.map(|it| (it.up, it.status.outcome_status, it.status.locks)).collect();
    let (mut spans, mut open) = (Vec::<Span>::new(), vec![[None::<usize>; 2]; states.len()]);

    for step in 0..trace.len() {
        for event in trace.events_of(step) {
            let Some(state) = event.process().map(|id| &mut states[id.index()]) else { continue };
            match event {
                Event::Changed { status, .. } => {
                    *state = (state.0, status.outcome_status, status.locks);
                }
                Event::Crashed { .. } => state.0 = false,
                Event::Recovered { .. } => state.0 = true,
                _ => {}
            }
        }

        let blocked = trace.blocked_at(step + 1);
        for (id, (is_up, outcome, has_locks)) in trace.setup.ids().zip(&states) {
            let lane = lane_of(&trace.setup, id);
            // Of a blocked group, only the leader waits.
            let is_blocked = blocked.contains(trace.setup.group_of(id))
                && (!trace.setup.is_replicated() || *outcome == OutcomeStatus::InDoubt);
            let condition = match outcome {
                _ if !is_up => Some(SpanKind::Down),
                _ if is_blocked => Some(SpanKind::Blocked),
                OutcomeStatus::InDoubt => Some(SpanKind::InDoubt),
                OutcomeStatus::Decided(decision) => Some(SpanKind::Decided(*decision)),
                OutcomeStatus::Undecided | OutcomeStatus::NotInvolved => None,
            };
            let kinds = [condition, (*is_up && *has_locks).then_some(SpanKind::Locks)];
            for (slot, kind) in open[id.index()].iter_mut().zip(kinds) {
                if slot.map(|it| spans[it].kind) == kind {
                    continue;
                }

                let x = under_mark(marks, step, lane).unwrap_or(cursors[step as usize + 1]);
                if let Some(ended) = slot.take() {
                    spans[ended].extent.end = x.max(spans[ended].extent.start);
                }
                if let Some(kind) = kind {
                    *slot = Some(spans.len());
                    spans.push(Span { lane, kind, word: word(trace, kind), extent: x..end });
                }
            }
        }
    }

    spans
}

/// Returns a point under the last mark of a process in a step, so that the mark joins two spans.
fn under_mark(marks: &[Mark], step: u32, lane: usize) -> Option<i32> {
    let until = marks[..marks.partition_point(|it| it.step <= step)].iter().rev();
    let mark = until.take_while(|it| it.step == step).find(|it| it.lane == lane)?;
    Some(mark.extent.end - 7)
}

fn word(trace: &Trace, kind: SpanKind) -> &'static str {
    match kind {
        SpanKind::InDoubt => "in doubt",
        SpanKind::Decided(decision) => trace.scenario.info().past_tense(decision),
        SpanKind::Blocked | SpanKind::Down | SpanKind::Locks => kind.class(),
    }
}

/// Returns a wall between each pair of neighbouring lanes that a cut separates, or else between its
/// nearest pair.
pub(super) fn walls(trace: &Trace, cursors: &[i32], end: i32) -> Vec<Wall> {
    let mut walls = Vec::new();
    for cut in trace.cuts() {
        let lane = |id| lane_of(&trace.setup, id);
        let pairs =
            cut.from.into_iter().flat_map(|a| cut.to.into_iter().map(move |b| (lane(a), lane(b))));
        let mut pairs: Vec<_> =
            pairs.filter(|(a, b)| a != b).map(|(a, b)| (a.abs_diff(b), a.min(b))).collect();
        pairs.sort_unstable();
        pairs.dedup();
        pairs.truncate(pairs.partition_point(|(distance, _)| *distance == 1).max(1));

        // The wall starts with the step that cuts the network, which is where the axis names it.
        let extent =
            cursors[cut.since as usize - 1]..cut.until.map_or(end, |it| cursors[it as usize]);
        let sides = narrate::cut(&trace.setup, &cut);
        let wall = |(distance, gap)| Wall {
            gap,
            extent: extent.clone(),
            sides: sides.clone(),
            is_between_sides: distance == 1,
        };
        walls.extend(pairs.into_iter().map(wall));
    }
    walls
}
