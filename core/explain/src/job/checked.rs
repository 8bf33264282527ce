//! The result of a job as the pages show it, with its verdict.

use alloc::{format, string::String, vec::Vec};

use coordinator_checker::{CheckStatus, CheckVerdict, Progress, SearchOutcome};
use coordinator_engine::explore::Scope;
use serde::{Deserialize, Serialize};

use super::{CaveatKind, Job, JobReport};
use crate::report::{
    BoundReport, CheckReport, NoteKind, NoteReport, PropertyReport, SearchReport, SearchResult,
};

/// Statistics of the current search. A check may run several searches, so the numbers can decrease.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Figures {
    /// The number of distinct states found.
    pub states: u32,
    /// The number of transitions explored.
    pub transitions: u64,
    /// The number of states on a shortest path to the deepest state, or 0 in a monotonic proof.
    pub depth: u32,
    /// The depth up to which every state has been found.
    pub complete_depth: u32,
    /// The number of states found but not yet expanded.
    pub frontier: u32,
    /// The number of bytes allocated.
    pub bytes: u64,
    /// The number of states divided by the seconds since the job began. This understates the rate
    /// after a restart.
    pub per_second: u32,
    /// Whether every state is known and the backward pass runs, which finds the blocked processes.
    pub backwards: bool,
}

impl Figures {
    /// Creates statistics with only a state count.
    pub fn of_states(states: u64) -> Self {
        // The total over several searches may exceed `u32::MAX`.
        Self { states: u32::try_from(states).unwrap_or(u32::MAX), ..Self::default() }
    }

    /// Creates statistics for a search that has run for `passed_ms`, adding `before` states from
    /// earlier searches.
    pub fn new(progress: &Progress, before: u64, passed_ms: u64) -> Self {
        // The total over several searches may exceed `u32::MAX`.
        let saturated = |number: u64| u32::try_from(number).unwrap_or(u32::MAX);
        let states = before + progress.states;
        Self {
            states: saturated(states),
            transitions: progress.transitions,
            depth: progress.depth,
            complete_depth: progress.complete_depth,
            frontier: saturated(progress.frontier),
            bytes: progress.bytes,
            per_second: saturated(states * 1_000 / passed_ms.max(1)),
            backwards: progress.outcome == SearchOutcome::Holds,
        }
    }
}

/// A search that has ended. It holds the fields of a [`CheckReport`] separately because postcard
/// cannot encode a flattened struct.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checked {
    /// The result of the search.
    pub report: SearchReport,
    /// The result for each property; empty if the goal is not about properties.
    pub properties: Vec<PropertyReport>,
    /// The bounds within which the result holds.
    pub bounds: Vec<BoundReport>,
    /// The final statistics.
    pub figures: Figures,
    /// A program's unreachable code, if the search was exhaustive.
    pub remarks: Vec<Remark>,
    /// Remarks on the timing that the result depends on and on allowed anomalies, and a script's
    /// caveats and warnings.
    pub notes: Vec<NoteReport>,
    /// Whether this was the full check or a single search.
    pub scope: Scope,
    /// The [verdict](JobReport::verdict), unless the goal only asks whether something can happen.
    pub verdict: Option<Verdict>,
    /// The caveat that keeps a search which found nothing from passing. It is also among the notes.
    pub deciding_caveat: Option<NoteReport>,
    /// The limit that has made the search inconclusive, in whole sentences.
    pub why_inconclusive: Option<String>,
}

/// A [`CheckVerdict`] in a form that can be decoded. Warnings are among the notes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// The properties hold.
    Pass,
    /// A run violates a property.
    Fail,
    /// The check is incomplete, or has a blind spot.
    Inconclusive,
}

impl From<CheckVerdict> for Verdict {
    fn from(verdict: CheckVerdict) -> Self {
        match verdict.status() {
            CheckStatus::Fine => Self::Pass,
            CheckStatus::Failed | CheckStatus::BadInput => Self::Fail,
            CheckStatus::Inconclusive => Self::Inconclusive,
        }
    }
}

impl Checked {
    /// Describes what a job has established so far, without remarks.
    pub fn of(job: &Job, figures: Figures) -> Self {
        let report = job.report();
        let verdict = report.verdict(job.query(), false);
        Self { why_inconclusive: job.why_inconclusive(), ..Self::new(report, verdict, figures) }
    }

    /// Describes a report, without remarks. A deciding caveat becomes its sentence.
    pub fn new(report: JobReport, verdict: Option<CheckVerdict>, figures: Figures) -> Self {
        let caveat = report.deciding_caveat().cloned();
        let mut notes = [report.script_notes(), report.notes].concat();
        let CheckReport { mut search, properties, bounds, .. } = report.check;

        // The caveat of a script is the headline of its report already.
        if let Some(caveat) = caveat.as_ref().filter(|it| it.kind != CaveatKind::SkippedWrite) {
            let sentence = format!("Apart from that: {}", search.sentence);
            notes.push(NoteReport::plain(NoteKind::AsWritten, sentence));
            search.sentence.clone_from(&caveat.sentence);
            search.claims.clear();
        }
        notes.sort_by_key(|note| match note.kind {
            NoteKind::Caveat => 0,
            NoteKind::AsWritten => 1,
            _ => 2,
        });

        Self {
            report: search,
            properties,
            bounds,
            figures,
            remarks: Vec::new(),
            notes,
            scope: report.scope,
            verdict: verdict.map(Verdict::from),
            deciding_caveat: caveat.map(NoteReport::from),
            why_inconclusive: None,
        }
    }

    /// Returns the result as a sentence, after the verdict if a caveat has decided that.
    pub fn headline(&self) -> String {
        let SearchReport { result, sentence, .. } = &self.report;
        match (result, self.verdict) {
            (SearchResult::None, Some(Verdict::Fail)) => CheckVerdict::Fail.headline(sentence),
            (SearchResult::None, Some(Verdict::Inconclusive)) => {
                CheckVerdict::Inconclusive.headline(sentence)
            }
            _ => sentence.clone(),
        }
    }

    /// Returns whether no run reaches the goal, and no caveat leaves that in doubt.
    pub fn rules_out_goal(&self) -> bool {
        self.report.result == SearchResult::None && self.deciding_caveat.is_none()
    }

    /// Returns whether the search found a run or showed that there is none.
    pub const fn is_conclusive(&self) -> bool {
        matches!(self.report.result, SearchResult::Found | SearchResult::None)
    }
}

/// A search's remark about a span of a program's source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remark {
    /// The line number, starting at 1.
    pub line: u32,
    /// The byte offset of the start.
    pub start: u32,
    /// The byte offset of the end.
    pub end: u32,
    /// The message, as a sentence.
    pub words: String,
}
