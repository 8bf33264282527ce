//! The timer and the tally on the card of a waiting process.

use coordinator_engine::{
    analysis::narrate,
    event::Event,
    trace::{Tally, TallyKind},
};
use coordinator_protocols::protocol::{OutcomeStatus, ProcessId, Role, Setup};

use super::Input;
use crate::run::{diagram::text_width, model::at_cursor::AtCursor, picture::Part};

/// The width of a slot's padding, border and gap.
const SLOT_MARGIN: i32 = 8;

/// The timer of a process that is due first.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Ring {
    /// The part of its time that remains.
    pub(super) percent: u32,
    /// The tooltip, which is also part of the card's accessible name.
    pub(super) words: String,
}

impl Ring {
    /// Returns the ring of a process. It remains, empty, for the frame in which its timer fires,
    /// because the full ring of the next wait would contradict the caption. A database that has
    /// decided has no ring.
    pub(super) fn of(input: &Input<'_>, id: ProcessId) -> Option<Self> {
        let at = input.at;
        let trace = &at.run.trace;
        let outcome = at.snapshot.processes[id.index()].status.outcome_status;
        if trace.setup.processes[id.index()].role == Role::Participant
            && matches!(outcome, OutcomeStatus::Decided(_))
        {
            return None;
        }

        let (kind, left, length) = if let Some(kind) = fired_in_frame(at, id) {
            (kind, 0, 1)
        } else {
            let timer = trace.waiting(id, at.cursor).timer?;
            let now = trace.at(at.cursor + u32::from(input.is_expiring));
            let deadline = timer.deadline.0;
            (timer.kind, deadline.saturating_sub(now.0), deadline - timer.started.0)
        };

        let awaited = narrate::awaited_in(trace, kind);
        let unit = if left == 1 { "tick" } else { "ticks" };
        Some(Self {
            percent: left.saturating_mul(100).div_ceil(length.max(1)),
            words: format!("Timer for {awaited}: {left} {unit} left"),
        })
    }
}

/// Returns the kind of the timer with a ring that fired last in this frame, unless its process has
/// crashed since.
fn fired_in_frame(at: &AtCursor, id: ProcessId) -> Option<u8> {
    let trace = &at.run.trace;
    if !at.snapshot.processes[id.index()].up {
        return None;
    }

    let frame = at.run.timeline.previous_frame(at.cursor)..at.cursor;
    let with_ring = frame.rev().filter(|step| trace.waiting(id, *step).timer.is_some());
    with_ring.flat_map(|step| trace.events_of(step)).find_map(|event| match event {
        Event::TimedOut { process, timer } if *process == id => Some(timer.kind),
        _ => None,
    })
}

/// Returns the tally to show. The votes stay for the frame in which the voting ends, because they
/// are the reason for the decision.
pub(super) fn tally(at: &AtCursor, id: ProcessId) -> Option<Tally> {
    let trace = &at.run.trace;
    // The card of a group counts its leader's votes.
    if trace.setup.is_replicated() {
        return None;
    }

    let view = &at.snapshot.processes[id.index()];
    let is_voting =
        |tally: Option<Tally>| tally.is_some_and(|tally| tally.kind == TallyKind::Votes);

    let current = trace.waiting(id, at.cursor).tally;
    let previous = trace.waiting(id, at.run.timeline.previous_frame(at.cursor)).tally;
    if !view.up || is_voting(current) || !is_voting(previous) {
        return current;
    }

    let votes = Tally::of_votes(&trace.setup, &view.status);
    if votes.answered.is_empty() { current } else { Some(votes) }
}

/// Returns a tally as a slot for each process, or as a count if those are wider than `width`.
pub(super) fn row(setup: &Setup, tally: Tally, width: i32, font: i32) -> Part {
    let asked = tally.answered.union(tally.missing);
    let title = title(tally);

    // Votes are written as words if those fit, and otherwise as signs, like all other replies.
    let words = ["YES", "NO", "READ"];
    let signs = ["✓", "✕", "✓"];
    let forms: &[_] = if tally.kind == TallyKind::Votes { &[words, signs] } else { &[signs] };

    for [yes, no, read_only] in forms.iter().copied() {
        let mut parts = vec![Part::text("tally-title", title)];
        let mut needed = text_width(title, font);
        for id in asked {
            let (class, answer) = match id {
                _ if tally.missing.contains(id) => ("slot is-missing", "?"),
                _ if tally.no.contains(id) => ("slot is-no", no),
                _ if tally.read_only.contains(id) => ("slot", read_only),
                _ => ("slot", yes),
            };

            // An empty slot has room for its answer, so that the row keeps its form as it fills.
            let name = format!("{} ", setup.abbreviated_name(id));
            let widest = text_width(answer, font).max(text_width(yes, font));
            needed += text_width(&name, font) + widest + SLOT_MARGIN;
            parts.push(Part::text(class, name + answer));
        }

        if needed <= width {
            return Part::group("tally", parts).hint(hint(setup, tally));
        }
    }
    count(setup, tally, width, font)
}

/// Returns a tally as a count, with as many words as fit into `width`.
pub(super) fn count(setup: &Setup, tally: Tally, width: i32, font: i32) -> Part {
    let answered = tally.answered.len();
    let asked = answered + tally.missing.len();

    let short = format!("{answered}/{asked}");
    let long = format!("{} {short}", title(tally));
    let text = if text_width(&long, font) <= width { long } else { short };
    Part::text("tally", text).hint(hint(setup, tally))
}

const fn title(tally: Tally) -> &'static str {
    match tally.kind {
        TallyKind::Votes => "Votes",
        TallyKind::Acks => "ACKs",
        TallyKind::Done => "DONE",
        TallyKind::Replies => "Replies",
    }
}

fn hint(setup: &Setup, tally: Tally) -> String {
    let Tally { missing, .. } = tally;
    let names = if missing.is_empty() { "none".into() } else { setup.display_names(missing) };
    format!("{} missing: {names}", title(tally))
}
