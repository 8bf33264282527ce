//! The protocol between the page and its worker. Each [`Request`] receives one or more replies;
//! [`Reply::is_last`] identifies the final one.
//!
//! A message is an object `{version, body}` whose body encodes the request's ticket and the
//! payload. A browser may have cached a worker from another build, so the body is decoded only if
//! the versions match.

mod envelope;

use coordinator_checker::{CheckStatus, CheckVerdict, Progress, SearchOutcome};
use coordinator_engine::explore::{Change, Grain, Scope, SearchSettings};
use coordinator_explain::{
    batch::{FaultRates, MachineFaults, Statistics},
    job::JobReport,
    report::{
        BoundReport, CaseReport, CellReport, CheckReport, NoteKind, NoteReport, PropertyReport,
        SearchReport, SearchResult, ShrinkReport,
    },
};
use coordinator_learn::{
    blocks::Check,
    stage::{Failure, KnownMistake},
};
use coordinator_protocols::protocol::Convention;
use serde::{Deserialize, Serialize};

pub use envelope::{Unread, decode, encode};

#[cfg(feature = "saga")]
use crate::saga;
use crate::{input::Destination, safeguard::Safeguard};

/// The message format version. Increment it whenever [`Request`], [`Reply`], the link format or
/// the [worker of a request](Request::worker_kind) changes.
pub const VERSION: u32 = 46;

/// The convention by which Compare counts costs, in single runs and in a [`Request::Batch`].
pub const CONVENTION: Convention = Convention::RStar;

/// A request id, which is repeated in each reply.
pub type Ticket = u32;

/// A request from the page to the worker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// Exports a run as text.
    Write {
        /// The run, encoded by [`coordinator_engine::scenario::Link::code`].
        link: String,
        /// The id of an [export format](coordinator_explain::export::Format).
        format: String,
    },
    /// Imports a run from a scenario file or a link.
    Read {
        /// The name of the file, or nothing.
        name: String,
        /// The contents of the file.
        text: String,
    },
    /// Removes a Markdown fence and invisible characters from the script of a store.
    CleanScript {
        /// The script, which its parser has rejected.
        text: String,
    },
    /// Runs the full check or a single search.
    Check {
        /// The run to vary. It is replayed too, so it may be the result, whatever its faults.
        link: String,
        /// Fault budget, goal and limits.
        settings: SearchSettings,
    },
    /// Validates the goal of a search and describes it in words.
    Goal {
        /// The run that supplies the protocol, options and votes.
        link: String,
        /// Fault budget, goal and limits.
        settings: SearchSettings,
    },
    /// Suggests a smaller case for a search that takes too long.
    SmallerCase {
        /// The run that supplies the protocol, options and votes.
        link: String,
        /// Fault budget, goal and limits.
        settings: SearchSettings,
    },
    /// Minimises a run's interventions while preserving its outcome.
    Shrink {
        /// The run.
        link: String,
    },
    /// Computes a cell of the fault matrix.
    Cell {
        /// The variant, which selects the row.
        variant: String,
        /// The id of the fault class.
        class: String,
        /// The memory limit per search, in MiB.
        memory: u32,
    },
    /// Checks a program against a stage.
    Judge {
        /// The program's source.
        text: String,
        /// The checks to pass.
        checks: Vec<Check>,
        /// The mistakes that the stage can diagnose.
        mistakes: Vec<KnownMistake>,
    },
    /// Determines which of a program's log writes are necessary.
    Writes {
        /// The run that contains the program.
        link: String,
        /// Fault budget and limits.
        settings: SearchSettings,
    },
    /// Simulates a run with a range of seeds and tallies the results.
    Batch {
        /// The base run.
        link: String,
        /// The rates of random faults.
        rates: FaultRates,
        /// The faults that are drawn by machine.
        machine_faults: MachineFaults,
        /// The half-open range of seeds.
        seeds: (u32, u32),
    },
    /// Stops a search, which then replies with its partial result. This request has no reply of its
    /// own.
    Stop {
        /// The request that began the search.
        ticket: Ticket,
    },
    /// Crashes a process at every moment of a run.
    CrashMap {
        /// The run.
        link: String,
        /// The short name of the process.
        process: String,
        /// Whether the process restarts.
        restart: bool,
    },
    /// Moves the only crash of a run to every other moment.
    MovedCrashMap {
        /// The run.
        link: String,
    },
    /// Finds the rule that saves a run from its faults.
    Safeguard {
        /// The run.
        link: String,
    },
    /// Checks a service design. Only ending the worker stops it.
    Design {
        /// The source.
        source: String,
    },
    // Variants are encoded by position, so this one stays last: a page without the feature may use
    // a worker with it.
    /// Imports a saga and searches its failures.
    #[cfg(feature = "saga")]
    Saga {
        /// The saga.
        input: saga::Input,
        /// The failures to inject, and how to judge them.
        settings: coordinator_saga::Settings,
    },
}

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

impl Request {
    /// Returns the worker that answers this request. Every worker accepts [`Request::Stop`].
    pub const fn worker_kind(&self) -> WorkerKind {
        match self {
            Self::Write { .. }
            | Self::Read { .. }
            | Self::CleanScript { .. }
            | Self::Design { .. } => WorkerKind::File,
            #[cfg(feature = "saga")]
            Self::Saga { .. } => WorkerKind::Saga,
            _ => WorkerKind::Search,
        }
    }
}

/// A reply from the worker to the page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(clippy::large_enum_variant, reason = "consumed at once, never stored")]
pub enum Reply {
    /// The worker is ready for requests. Sent at startup with ticket 0.
    Ready,
    /// The text that [`Request::Write`] or [`Request::CleanScript`] asked for.
    Written(String),
    /// The link of the run that [`Request::Read`] asked for.
    Read(String),
    /// The text of a [`Request::Read`] is another kind of input.
    Misplaced {
        /// A sentence fragment that names the kind.
        why: String,
        /// The place that opens the text.
        destination: Destination,
    },
    /// The progress of a search. More replies follow.
    Progress(Figures),
    /// The result of [`Request::Check`].
    Checked(Checked),
    /// The result of [`Request::Goal`]: a sentence without an initial capital or a full stop.
    Goal(String),
    /// The result of [`Request::SmallerCase`], or `None` if there is no smaller case.
    SmallerCase(Option<SmallerCase>),
    /// The result of [`Request::Shrink`].
    Shrunk(ShrinkReport),
    /// The result of [`Request::Cell`].
    Cell(CellReport),
    /// The result of [`Request::Judge`].
    Judged(Judged),
    /// The result of [`Request::Writes`], which may be partial.
    Weighed(Weighed),
    /// The results of [`Request::Batch`] since the previous reply.
    Tallied {
        /// The results of these runs.
        statistics: Statistics,
        /// Whether the batch has ended.
        ended: bool,
    },
    /// The request failed. The reason is a sentence fragment.
    Failed(String),
    /// The smaller cases that [`Request::Check`] has answered so far, the smallest first. More
    /// replies follow.
    Cases(Vec<CaseReport>),
    /// The results of [`Request::Saga`] so far.
    Saga {
        /// The encoded [`saga::Answer`]. Only the view that asked for it links in the decoder.
        json: String,
        /// Whether the search has ended.
        ended: bool,
    },
    /// The result of [`Request::CrashMap`] or [`Request::MovedCrashMap`].
    CrashMap {
        /// The encoded [map](coordinator_explain::story::CrashMap). Only the view that asked for it
        /// links in the decoder.
        json: String,
    },
    /// The result of [`Request::Safeguard`], or `None` if the run has no safeguard.
    Safeguard(Option<Safeguard>),
    /// The result of [`Request::Design`].
    Design {
        /// The encoded [answer](crate::design::Answer). Only the view that asked for it links in
        /// the decoder.
        json: String,
    },
    /// The design of a [`Request::Design`] passes as written, and may still have caveats. More
    /// replies follow.
    PassesAsWritten {
        /// The encoded [report](coordinator_explain::design::DesignReport), without its caveats.
        json: String,
    },
}

impl Reply {
    /// Returns whether this is the final reply to its request.
    pub const fn is_last(&self) -> bool {
        !matches!(
            self,
            Self::Progress(_)
                | Self::Cases(_)
                | Self::PassesAsWritten { .. }
                | Self::Tallied { ended: false, .. }
                | Self::Saga { ended: false, .. }
        )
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
