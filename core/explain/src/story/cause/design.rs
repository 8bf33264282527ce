//! Takes the cause of a design's run from its narrator.

use alloc::vec::Vec;

use coordinator_design::{Mark, MarkKind, Story};
use coordinator_engine::analysis::narrate;
use coordinator_protocols::num::bounded;

use super::{Account, Cause, MAX_STATEMENTS};
use crate::story::{
    beats::{Beat, BeatKind},
    facts::source_mark::{SourceMark, SourceMarkKind},
    outcome::design::DesignNarrator,
};

/// Returns the story of the broken rule, or else the faults and the end of the run.
pub(crate) fn account(narrator: &DesignNarrator<'_>, beats: &[Beat]) -> Account {
    let Story { steps, marks, .. } = narrator.story();

    let mut cause = Vec::new();
    if narrator.broken.is_some() {
        for step in steps {
            cause.push(Cause::new(step.text, bounded(step.act), step.line, step.is_fault));
        }
    }
    if cause.is_empty() {
        let faults = beats.iter().filter(|beat| matches!(beat.kind(), BeatKind::Fault(_)));
        for fault in faults.take(MAX_STATEMENTS) {
            cause.push(Cause::new(fault.description().into(), fault.first_step, None, false));
        }
        cause.push(Cause::new(narrate::end(narrator.trace), narrator.trace.len(), None, false));
    }

    let mark = |Mark { kind, lines, text, act }| {
        let kind =
            if kind == MarkKind::Crash { SourceMarkKind::Crash } else { SourceMarkKind::Cause };
        SourceMark { line: lines.0, step: bounded(act), kind, text }
    };
    let focus = cause.iter().position(Cause::is_harmful).unwrap_or(cause.len() - 1);
    Account { statements: cause, marks: marks.into_iter().map(mark).collect(), focus: Some(focus) }
}
