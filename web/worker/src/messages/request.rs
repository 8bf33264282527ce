//! The requests that the page can make, with the types of their results.

use std::fmt::Debug;

use coordinator_engine::explore::{SearchSettings, SearchSummary};
use coordinator_explain::{
    batch::{FaultRates, MachineFaults, Statistics},
    design::DesignReport,
    report::{CaseReport, CellReport, ShrinkReport},
    story,
};
use coordinator_learn::{blocks, stage::KnownMistake};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use super::{Checked, Json, Judged, Never, Ticket, Weighed};
#[cfg(feature = "saga")]
use crate::saga;
use crate::{crash_map, design, input::Imported, safeguard};

/// A request from the page to a worker.
pub trait Request: Clone + Debug + Eq + Into<AnyRequest> + 'static {
    /// A part of the result, which the worker sends before it has the whole.
    type Partial: Clone + Debug + Eq + Serialize + DeserializeOwned;
    /// The result. A search that is stopped has one too.
    type Output: Clone + Debug + Eq + Serialize + DeserializeOwned;
}

/// A request as it travels, nested by the worker that answers it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AnyRequest {
    /// Stops the search with this ticket, which then replies with its result so far. Every worker
    /// accepts this request, which has no reply of its own.
    Stop(Ticket),
    /// A request to search or simulate runs.
    Search(SearchRequest),
    /// A request to import or export a run, or to check a design.
    File(FileRequest),
    // Variants are encoded by position, so this one stays last: a page without the feature may use
    // a worker with it.
    /// A request to check a user's saga.
    #[cfg(feature = "saga")]
    Saga(SagaRequest),
}

/// Declares the requests of one worker, each as `Request => Partial, Output;`.
macro_rules! requests {
    ($worker:ident($any:ident) { $($request:ident => $partial:ty, $output:ty;)+ }) => {
        /// A request to one worker.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        pub enum $any {
            $(#[doc = concat!("See [`", stringify!($request), "`].")] $request($request),)+
        }

        $(impl Request for $request {
            type Partial = $partial;
            type Output = $output;
        }

        impl From<$request> for AnyRequest {
            fn from(request: $request) -> Self {
                Self::$worker($any::$request(request))
            }
        })+
    };
}

requests!(Search(SearchRequest) {
    // Each partial result has all the smaller cases that are answered so far, the smallest first.
    Check => Vec<CaseReport>, Checked;
    // There is no result if the plan has no such search, or if `Resume` has to run it.
    Planned => Never, Option<SearchSummary>;
    Resume => Vec<CaseReport>, Checked;
    // The result is a sentence without an initial capital or a full stop.
    Goal => Never, String;
    SmallerCase => Never, Option<super::SmallerCase>;
    Shrink => Never, ShrinkReport;
    Cell => Never, CellReport;
    Judge => Never, Judged;
    Writes => Never, Weighed;
    // Each result has the runs since the previous one.
    Batch => Statistics, Statistics;
    CrashMap => Never, Json<story::CrashMap>;
    Safeguard => Never, Option<safeguard::Safeguard>;
});

requests!(File(FileRequest) {
    Write => Never, String;
    Read => Never, Imported;
    CleanScript => Never, String;
    // The partial result is that of a design which passes as written, and may still have caveats.
    Design => Json<DesignReport>, Json<design::Answer>;
});

#[cfg(feature = "saga")]
requests!(Saga(SagaRequest) {
    Saga => Json<saga::Answer>, Json<saga::Answer>;
});

/// Exports a run as text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Write {
    /// The run, encoded by [`coordinator_engine::scenario::Link::code`].
    pub link: String,
    /// The id of an [export format](coordinator_explain::export::Format).
    pub format: String,
}

/// Imports a run from a scenario file or a link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Read {
    /// The name of the file, or nothing.
    pub name: String,
    /// The contents of the file.
    pub text: String,
}

/// Removes a Markdown fence and invisible characters from the script of a store.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CleanScript {
    /// The script, which its parser has rejected.
    pub text: String,
}

/// Runs the full check or a single search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Check {
    /// The run to vary. It is replayed too, so it may be the result, whatever its faults.
    pub link: String,
    /// Fault budget, goal and limits.
    pub settings: SearchSettings,
}

/// Runs one of the searches that a full check has planned.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Planned {
    /// The index of the search in the plan.
    pub place: usize,
    /// The number of workers that share the memory limit of the check.
    pub workers: u8,
    /// The full check.
    pub check: Check,
}

/// Completes a full check, after other workers have run some of its [`Planned`] searches. The
/// replies are those of [`Check`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Resume {
    /// The result of each search of the plan, if it has one.
    pub finished: Vec<Option<SearchSummary>>,
    /// The time that those searches took, in milliseconds.
    pub passed_ms: u64,
    /// Whether the user has stopped the check, so that nothing more is searched.
    pub is_stopped: bool,
    /// The full check.
    pub check: Check,
}

/// Validates the goal of a search and describes it in words.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Goal {
    /// The run that supplies the protocol, options and votes.
    pub link: String,
    /// Fault budget, goal and limits.
    pub settings: SearchSettings,
}

/// Suggests a smaller case for a search that takes too long.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SmallerCase {
    /// The run that supplies the protocol, options and votes.
    pub link: String,
    /// Fault budget, goal and limits.
    pub settings: SearchSettings,
}

/// Minimises a run's interventions while preserving its outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shrink {
    /// The run.
    pub link: String,
}

/// Computes a cell of the fault matrix.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cell {
    /// The variant, which selects the row.
    pub variant: String,
    /// The id of the fault class.
    pub class: String,
    /// The memory limit per search, in MiB.
    pub memory: u32,
}

/// Checks a program against a stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Judge {
    /// The program's source.
    pub text: String,
    /// The checks to pass.
    pub checks: Vec<blocks::Check>,
    /// The mistakes that the stage can diagnose.
    pub mistakes: Vec<KnownMistake>,
}

/// Determines which of a program's log writes are necessary.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Writes {
    /// The run that contains the program.
    pub link: String,
    /// Fault budget and limits.
    pub settings: SearchSettings,
}

/// Simulates a run with a range of seeds and tallies the results.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Batch {
    /// The base run.
    pub link: String,
    /// The rates of random faults.
    pub rates: FaultRates,
    /// The faults that are drawn by machine.
    pub machine_faults: MachineFaults,
    /// The half-open range of seeds.
    pub seeds: (u32, u32),
}

/// Crashes a process at every moment of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CrashMap {
    /// The run.
    pub link: String,
    /// The crash that the map is about.
    pub crash: crash_map::Crash,
}

/// Finds the rule that saves a run from its faults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Safeguard {
    /// The run.
    pub link: String,
}

/// Checks a service design. Only ending the worker stops it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Design {
    /// The source.
    pub source: String,
}

/// Imports a saga and searches its failures.
#[cfg(feature = "saga")]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Saga {
    /// The saga.
    pub input: saga::Input,
    /// The failures to inject, and how to judge them.
    pub settings: coordinator_saga::Settings,
}
