//! The protocol between the page and its worker. Each [`Request`] receives one or more replies, and
//! its type decides theirs.
//!
//! A message is an object `{version, body}` whose body encodes the request's ticket and the
//! payload. A browser may have cached a worker from another build, so the body is decoded only if
//! the versions match.

mod envelope;
mod reply;
pub mod request;

use coordinator_checker::{CheckStatus, CheckVerdict, Progress, SearchOutcome};
use coordinator_engine::explore::{Change, Grain, Scope};
use coordinator_explain::{
    job::JobReport,
    report::{
        BoundReport, CheckReport, NoteKind, NoteReport, PropertyReport, SearchReport, SearchResult,
    },
};
use coordinator_learn::stage::Failure;
use coordinator_protocols::protocol::Convention;
use serde::{Deserialize, Serialize};

pub use envelope::{Unread, decode, encode};
pub use reply::{AnyReply, Json, Never, Reply};
pub use request::{AnyRequest, Request};

/// The version of the messages, which `build.rs` derives from the sources.
pub const VERSION: u32 = match u32::from_str_radix(env!("MESSAGES_VERSION"), 10) {
    Ok(version) => version,
    Err(_) => panic!("the build script writes a number"),
};

/// The convention by which Compare counts costs, in single runs and in a [`request::Batch`].
pub const CONVENTION: Convention = Convention::RStar;

/// A request id, which is repeated in each reply.
pub type Ticket = u32;

/// One of the release build's workers. Each links only the code of its own requests, which keeps
/// its download small.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkerKind {
    /// Searches and simulates runs.
    Search,
    /// Imports and exports runs, and checks designs.
    File,
    /// Checks users' sagas.
    Saga,
}

impl AnyRequest {
    /// Returns the worker that answers this request.
    pub const fn worker_kind(&self) -> WorkerKind {
        match self {
            Self::Stop(_) | Self::Search(_) => WorkerKind::Search,
            Self::File(_) => WorkerKind::File,
            #[cfg(feature = "saga")]
            Self::Saga(_) => WorkerKind::Saga,
        }
    }
}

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
    pub fn new(progress: &Progress, before: u64, passed_ms: f64) -> Self {
        // The total over several searches may exceed `u32::MAX`.
        let saturated = |number: u64| u32::try_from(number).unwrap_or(u32::MAX);
        let states = before + progress.states;
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "times are positive"
        )]
        let passed = passed_ms.max(1.0) as u64;
        Self {
            states: saturated(states),
            transitions: progress.transitions,
            depth: progress.depth,
            complete_depth: progress.complete_depth,
            frontier: saturated(progress.frontier),
            bytes: progress.bytes,
            per_second: saturated(states * 1_000 / passed),
            backwards: progress.outcome == SearchOutcome::Holds,
        }
    }
}

/// A version of a search that has fewer states.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SmallerCase {
    /// The run to search.
    pub link: String,
    /// The crash granularity. The other settings are unchanged, so the page need not decode them.
    pub grain: Grain,
    /// The differences from the original search.
    pub changes: Vec<Change>,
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
    /// Creates the reply for a report, without remarks. A deciding caveat becomes its sentence.
    pub fn new(report: JobReport, verdict: Option<CheckVerdict>, figures: Figures) -> Self {
        let caveat = report.deciding_caveat().map(|caveat| caveat.sentence.clone());
        let mut notes = [report.script_notes(), report.notes].concat();
        let CheckReport { mut search, properties, bounds, .. } = report.check;

        if let Some(caveat) = caveat.filter(|caveat| *caveat != search.sentence) {
            let sentence = format!("Apart from that: {}", search.sentence);
            notes.push(NoteReport { kind: NoteKind::AsWritten, sentence, why: None, link: None });
            search.sentence = caveat;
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

    /// Returns the note on the caveat that keeps a search which found nothing from passing.
    pub fn deciding_caveat(&self) -> Option<&NoteReport> {
        let mut notes = self.notes.iter();
        notes.find(|note| note.kind == NoteKind::Caveat && note.sentence == self.report.sentence)
    }

    /// Returns whether no run reaches the goal, and no caveat leaves that in doubt.
    pub fn rules_out_goal(&self) -> bool {
        self.report.result == SearchResult::None && self.deciding_caveat().is_none()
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

/// The result of checking a program against a stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Judged {
    /// The failure, or `None` if the program passes.
    pub failure: Option<Failure>,
    /// The index of the matching known mistake, if any.
    pub mistake: Option<usize>,
    /// The code that none of the stage's schedules reaches, if the program passes.
    pub remarks: Vec<Remark>,
}

/// The result of analysing a program's log writes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Weighed {
    /// The total number of writes.
    pub writes: u32,
    /// The number of writes for which the analysis was inconclusive.
    pub unknown: u32,
    /// A sentence describing the bounds of the search.
    pub covered: String,
    /// The writes that could be removed or made lazy.
    pub remarks: Vec<Remark>,
}
