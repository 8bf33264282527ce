//! Incremental search for a run that satisfies a query.

use alloc::{
    boxed::Box,
    string::{String, ToString},
};
use core::fmt;

use coordinator_checker::{Limit, Progress};
use serde::{Deserialize, Serialize};

use super::{Query, QueryError, Witness, schedules::MAX_COPIES, strategy::Strategy};
use crate::program::{Program, Reached};

/// An incremental search for the goal of a [`Query`].
pub trait Exploration {
    /// Searches about `states` more states and returns the progress.
    fn advance(&mut self, states: u32) -> Progress;
    /// Returns the result so far.
    fn answer(&mut self) -> QueryResult;
    /// Returns the coverage of the Lab program so far. Empty for a built-in protocol.
    fn reached(&self) -> &Reached;

    /// Runs the search to completion and returns its result.
    fn finish(&mut self) -> (QueryResult, Progress) {
        loop {
            let progress = self.advance(SLICE);
            match self.answer() {
                QueryResult::Unfinished => {}
                answer => return (answer, progress),
            }
        }
    }
}

/// The number of states searched between checks for a result.
const SLICE: u32 = 100_000;

/// The result of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QueryResult {
    /// The search has not finished.
    Unfinished,
    /// The search found a run that reaches the goal. If the goal is a decision or a condition, a fault-free run is
    /// preferred. Otherwise the run is as short as possible, where effects that no crash can interrupt count as one
    /// step and messages that a reduction has discarded do not count. The run of an unbounded search has as few faults
    /// as [shrinking](super::shrink) can achieve.
    Found(Box<Witness>),
    /// No schedule within the budget reaches the goal.
    None,
    /// The search reached a limit, so it proves nothing beyond [`Progress::complete_depth`].
    Limit(QueryLimit),
}

/// The reason why a search is inconclusive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "lowercase")]
pub enum QueryLimit {
    /// The search reached [`Limits::states`](coordinator_checker::Limits::states).
    States,
    /// The search reached [`Limits::bytes`](coordinator_checker::Limits::bytes) or ran out of memory.
    Memory,
    /// The witness needs more interventions than a scenario may have
    /// ([`MAX_INTERVENTIONS`](crate::scenario::MAX_INTERVENTIONS)).
    Interventions,
    /// Some runs could not finish because they reached the limit on timeouts, ballots or elections.
    Bound,
    /// The search tracks a limited number of identical messages in flight or records in a log, and more could change
    /// the result.
    Copies,
    /// Processes can exchange messages forever, so that synchronous timing never lets an armed timer fire.
    Timing,
    /// The search found a violation that the simulator does not reproduce.
    Replay,
    /// An alternative engine omits some schedules of a user's program.
    Engine,
    /// A program in another language did not reply to a request.
    #[serde(rename = "no-reply")]
    NoReply,
    /// A process of a custom protocol was stopped for violating `RUNS`, which hides the rest of its runs.
    #[serde(rename = "failed-process")]
    FailedProcess,
    /// The order of a broadcast may matter, and the votes have too many permutations.
    Votes,
    /// An unbounded search needs the complete transition table of each process, and one is too large or infinite.
    Tables,
    /// The search found nothing, but it follows only one branch of each choice in a workflow.
    Choices,
}

impl QueryLimit {
    /// Returns whether the search was too large, so that a smaller case may finish.
    pub const fn is_about_size(self) -> bool {
        matches!(self, Self::States | Self::Memory | Self::Tables)
    }

    /// Returns the reason why the search of `query` was inconclusive. It is more specific than the [`Display`](fmt::Display) form.
    pub fn explained(self, query: &Query) -> String {
        self.specific_reason(query).unwrap_or_else(|| self.to_string())
    }

    /// Returns a reason and a fix that concern the user's program rather than the settings, if there are any.
    pub fn specific_reason(self, query: &Query) -> Option<String> {
        let external = query.scenario.program.as_ref().and_then(Program::external)?;
        match self {
            Self::Copies => external.why_counted(),
            Self::Tables => external.why_unproved(),
            _ => None,
        }
    }

    /// Returns the general reason, without advice.
    pub fn reason(self) -> String {
        String::from(match self {
            Self::States => "too many states",
            Self::Engine => {
                "this engine cannot search every order of events for a program or a workflow"
            }
            Self::Tables => "a process has too many states when faults are unlimited",
            Self::Choices => {
                "nothing was found, but this search follows only one branch of each choice in the workflow"
            }
            Self::Memory => "out of memory",
            Self::Interventions => {
                "the run that was found needs more faults, repairs and reorderings than a scenario can hold"
            }
            Self::Bound => {
                "some runs reach the limit on timeouts, ballots or elections before they finish"
            }
            Self::Copies => {
                return alloc::format!(
                    "the search tracks at most {MAX_COPIES} identical messages in flight, and tracking more could change the result"
                );
            }
            Self::Timing => {
                "under synchronous timing, a timer may never fire, because processes can exchange messages forever"
            }
            Self::Replay => {
                "the search found a possible violation, such as a livelock, but could not reproduce it in a single run"
            }
            Self::NoReply => "the program did not reply to a request",
            Self::FailedProcess => "a process can fail, and the search cannot follow it from there",
            Self::Votes => {
                "the order of a broadcast may matter, and there are too many permutations of the votes to search"
            }
        })
    }

    /// Returns the change of settings that may avoid the limit.
    const fn advice(self) -> Option<&'static str> {
        Some(match self {
            Self::Engine => "Use the default engine",
            Self::Tables => "Use fewer participants, or set a fault budget",
            Self::Choices => "Check the saga in the Lab, or use `coordinator saga check`",
            Self::Bound => "Try the goal `safety`, which does not require runs to finish",
            Self::Timing => "Use asynchronous timing",
            Self::FailedProcess => "Use the goal `violated(RUNS)` to see why",
            Self::Votes => "Use fewer participants, or set the votes",
            Self::States
            | Self::Memory
            | Self::Interventions
            | Self::Copies
            | Self::Replay
            | Self::NoReply => {
                return None;
            }
        })
    }
}

/// Formats the reason and a suggested fix. The text is meant to follow "Inconclusive: ".
impl fmt::Display for QueryLimit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.reason())?;
        self.advice().map_or(Ok(()), |advice| write!(f, ". {advice}"))
    }
}

impl From<Limit> for QueryLimit {
    fn from(limit: Limit) -> Self {
        match limit {
            Limit::States => Self::States,
            Limit::Memory => Self::Memory,
        }
    }
}

/// Starts the search for a query.
///
/// # Errors
/// If the run has too many processes, or the budget and the goal contradict each other.
pub fn explore(query: &Query) -> Result<Box<dyn Exploration>, QueryError> {
    Ok(Box::new(Strategy::new(query, query.target()?)?))
}
