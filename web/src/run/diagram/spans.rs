//! Lays out intervals in the sequence diagram: process conditions on lanes, and cuts between them.

use core::ops::Range;

use coordinator_core::{
    analysis::narrate,
    event::Event,
    protocol::{OutcomeStatus, ProcessId, ProcessSet},
    trace::{Cut, Trace},
};

use super::{columns::Columns, space_time::Lanes};

/// A condition of a process that lasts for an interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum SpanKind {
    /// The process holds locks.
    Locks,
    /// The process has voted YES and does not know the outcome.
    InDoubt,
    /// The process is in doubt and cannot decide without a repair.
    Blocked,
    /// The process is doing local work.
    Work,
    /// The process is down.
    Down,
}

impl SpanKind {
    const ALL: [Self; 5] = [Self::Locks, Self::InDoubt, Self::Blocked, Self::Work, Self::Down];

    /// Returns the label.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Locks => "locks",
            Self::InDoubt => "in doubt",
            Self::Blocked => "blocked",
            Self::Work => "work",
            Self::Down => "down",
        }
    }

    /// Returns the CSS class.
    pub const fn class(self) -> &'static str {
        match self {
            Self::InDoubt => "in-doubt",
            _ => self.name(),
        }
    }
}

/// An interval on a lane.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Span {
    /// The lane's process.
    pub process: ProcessId,
    /// The condition that holds during the interval.
    pub kind: SpanKind,
    /// The x coordinate of the start.
    pub from: i32,
    /// The x coordinate of the end.
    pub to: i32,
    /// The middle of the lane.
    pub y: i32,
}

/// The distance between repeated labels on a long span.
const WORDS_APART: i32 = 480;
/// The width that a span must exceed to be labelled.
const WORD_ROOM: i32 = 52;

impl Span {
    /// Returns the label centres within `drawn`. Long spans repeat their label. Short spans, and those recognisable by
    /// their line style, have none.
    pub fn words(&self, drawn: &Range<i32>) -> impl Iterator<Item = i32> + use<> {
        let room = self.to - self.from;
        let is_named = match self.kind {
            SpanKind::Locks | SpanKind::Work => false,
            SpanKind::InDoubt | SpanKind::Blocked | SpanKind::Down => room > WORD_ROOM,
        };
        let first = self.from + room.min(WORDS_APART) / 2;
        let end = drawn.end.min(self.to - 30).max(first + 1);
        let before = (drawn.start - first).max(0) / WORDS_APART;
        (before..)
            .map(move |nth| first + nth * WORDS_APART)
            .take_while(move |x| is_named && *x < end)
    }
}

/// An interval during which two groups of processes are disconnected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CutBand {
    /// The x coordinate of the start.
    pub from: i32,
    /// The x coordinate of the end.
    pub to: i32,
    /// Upper and lower edge of each strip between neighbouring lanes that are cut apart.
    pub strips: Vec<(i32, i32)>,
    /// A description of the disconnected groups.
    pub words: String,
}

/// Lays out all spans, ordered by start.
pub fn spans(trace: &Trace, columns: &Columns, lanes: Lanes) -> Vec<Span> {
    let mut spans: Vec<Span> = Vec::new();
    let mut state = vec![Lasting::default(); trace.setup.processes.len()];
    // The indices in `spans` of the spans that have not ended yet.
    let mut open = vec![[None; SpanKind::ALL.len()]; state.len()];
    let mut blocked = trace.blocked.iter().peekable();
    let mut now_blocked = ProcessSet::EMPTY;
    for cursor in 0..=trace.len() {
        let mut touched: ProcessSet = match cursor.checked_sub(1) {
            Some(step) => observe(trace.events_of(step), &mut state),
            None => trace.setup.ids().collect(),
        };
        while let Some((_, set)) = blocked.next_if(|(from, _)| *from <= cursor) {
            touched = touched.union(*set).union(now_blocked);
            now_blocked = *set;
        }
        for process in touched {
            let holds = state[process.index()].kinds(now_blocked.contains(process));
            for (slot, kind) in open[process.index()].iter_mut().zip(SpanKind::ALL) {
                match (*slot, holds.contains(&Some(kind))) {
                    (None, true) => {
                        *slot = Some(spans.len());
                        // A span extends to the right edge unless it ends during the run.
                        let (from, to) = (columns.x(cursor), columns.width());
                        spans.push(Span { process, kind, from, to, y: lanes.y(process) });
                    }
                    (Some(place), false) => {
                        spans[place].to = columns.x(cursor);
                        *slot = None;
                    }
                    (None, false) | (Some(_), true) => {}
                }
            }
        }
    }
    spans
}

/// The current conditions of a process, as derived from events.
#[derive(Clone, Debug, Default)]
struct Lasting {
    down: bool,
    in_doubt: bool,
    locks: bool,
    work: u32,
}

impl Lasting {
    fn kinds(&self, blocked: bool) -> [Option<SpanKind>; 3] {
        if self.down {
            return [Some(SpanKind::Down), None, None];
        }
        let doubt = match (self.in_doubt, blocked) {
            (_, true) => Some(SpanKind::Blocked),
            (true, false) => Some(SpanKind::InDoubt),
            (false, false) => None,
        };
        [doubt, self.locks.then_some(SpanKind::Locks), (self.work > 0).then_some(SpanKind::Work)]
    }
}

/// Applies a step's events to `state` and returns the affected processes.
fn observe(events: &[Event], state: &mut [Lasting]) -> ProcessSet {
    let mut touched = ProcessSet::EMPTY;
    for event in events {
        let Some(process) = event.process() else {
            continue;
        };
        let lasting = &mut state[process.index()];
        match event {
            Event::Changed { status, .. } => {
                lasting.in_doubt = status.outcome_status == OutcomeStatus::InDoubt;
                lasting.locks = status.locks;
            }
            Event::Crashed { .. } => {
                lasting.down = true;
                lasting.work = 0;
            }
            Event::Recovered { .. } => lasting.down = false,
            Event::WorkBegan { .. } => lasting.work += 1,
            Event::WorkEnded { .. } => lasting.work = lasting.work.saturating_sub(1),
            _ => continue,
        }
        touched.insert(process);
    }
    touched
}

/// Lays out all cuts, ordered by start.
pub fn cuts(trace: &Trace, columns: &Columns, lanes: Lanes) -> Vec<CutBand> {
    let band = |cut: Cut| CutBand {
        from: columns.x(cut.since),
        to: cut.until.map_or_else(|| columns.width(), |cursor| columns.x(cursor)),
        strips: strips(trace, lanes, cut.from, cut.to),
        words: narrate::cut(&trace.setup, &cut),
    };
    trace.cuts().into_iter().map(band).collect()
}

/// Returns the strips between adjacent lanes that a cut separates. If none are adjacent, returns one strip between the
/// nearest separated pair.
fn strips(trace: &Trace, lanes: Lanes, from: ProcessSet, to: ProcessSet) -> Vec<(i32, i32)> {
    let apart = |a: ProcessId, b: ProcessId| {
        (from.contains(a) && to.contains(b)) || (from.contains(b) && to.contains(a))
    };
    let between = |a: ProcessId, b: ProcessId| (lanes.y(a) + 7, lanes.y(b) - 7);
    let ids: Vec<ProcessId> = trace.setup.ids().collect();
    let neighbours: Vec<_> = ids
        .windows(2)
        .filter(|pair| apart(pair[0], pair[1]))
        .map(|pair| between(pair[0], pair[1]))
        .collect();
    if !neighbours.is_empty() {
        return neighbours;
    }
    let pairs = ids.iter().flat_map(|a| ids.iter().map(move |b| (*a, *b)));
    pairs
        .filter(|(a, b)| a < b && apart(*a, *b))
        .min_by_key(|(a, b)| b.0 - a.0)
        .map(|(a, b)| between(a, b))
        .into_iter()
        .collect()
}

#[cfg(test)]
mod tests {
    use coordinator_core::{
        protocols::ProtocolId,
        scenario::{Draft, Fault, Trigger},
        simulate::simulate,
    };

    use super::*;
    use crate::run::model::timeline::Timeline;

    fn commit() -> Draft {
        Draft::new(ProtocolId::named("2pc").expect("it is in the registry"), 3)
    }

    fn played(draft: Draft) -> (Trace, Columns, Lanes) {
        let trace = simulate(&draft.build().expect("it is valid"));
        let columns = Columns::new(&Timeline::of(&trace), trace.len(), 100);
        let lanes = Lanes::new(trace.setup.processes.len(), 400);
        (trace, columns, lanes)
    }

    #[test]
    fn a_commit_leaves_nobody_in_doubt_at_its_end() {
        let (trace, columns, lanes) = played(commit());
        let spans = spans(&trace, &columns, lanes);
        let doubts = spans.iter().filter(|span| span.kind == SpanKind::InDoubt);
        let doubts: Vec<_> = doubts.collect();
        assert_eq!(doubts.len(), 3);
        assert!(doubts.iter().all(|span| span.from < span.to && span.to < columns.width()));
    }

    #[test]
    fn a_dead_coordinator_is_down_and_the_others_are_blocked_until_the_edge() {
        let who = ProcessId(0);
        let draft = commit().with(Trigger::BeforeWrite { process: who, nth: 1 }, Fault::Crash(who));
        let (trace, columns, lanes) = played(draft);
        let spans = spans(&trace, &columns, lanes);
        let to_the_edge = |kind| {
            spans.iter().filter(|span| span.kind == kind && span.to == columns.width()).count()
        };
        assert_eq!(to_the_edge(SpanKind::Down), 1);
        assert_eq!(to_the_edge(SpanKind::Blocked), 3);
    }

    #[test]
    fn both_ways_of_a_cut_are_one_band() {
        let (from, to) = (ProcessSet::one(ProcessId(0)), ProcessSet::one(ProcessId(2)));
        let draft = commit()
            .with(Trigger::Step(3), Fault::Cut { from, to, both_ways: true })
            .with(Trigger::Step(9), Fault::Heal);
        let (trace, columns, lanes) = played(draft);
        let cuts = cuts(&trace, &columns, lanes);
        assert_eq!(cuts.len(), 1);
        assert_eq!(cuts[0].words, "cut C | p2");
        assert_eq!(cuts[0].strips.len(), 1);
        assert!(cuts[0].to < columns.width());
    }

    fn lasting(kind: SpanKind, from: i32, to: i32) -> Span {
        Span { process: ProcessId(0), kind, from, to, y: 0 }
    }

    #[test]
    fn a_long_span_has_words_wherever_it_is_looked_at_and_nowhere_else() {
        let long = lasting(SpanKind::Blocked, 100, 90_000);
        for start in [0, 4_000, 50_000, 88_000] {
            let places: Vec<i32> = long.words(&(start..start + 1_600)).collect();
            assert!((2..=5).contains(&places.len()), "{places:?} from {start}");
            assert!(places.iter().all(|x| *x + WORDS_APART >= start && *x < start + 1_600));
        }
    }

    #[test]
    fn a_short_span_has_one_word_in_its_middle_if_there_is_room() {
        let words = |kind, to| lasting(kind, 200, to).words(&(0..1_000)).collect::<Vec<_>>();
        assert_eq!(words(SpanKind::Blocked, 300), [250]);
        assert_eq!(words(SpanKind::Blocked, 240), [0; 0]);
        assert_eq!(words(SpanKind::Locks, 300), [0; 0]);
    }
}
