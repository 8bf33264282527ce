//! Finds two runs that end differently, but look the same to the processes that wait.
//!
//! The *observers* are those processes, and the *horizon* is the tick at which they wait. A *twin* has
//! the settings of the run, and gives each observer the same events at the same ticks up to the horizon.
//! Only faults and votes that they cannot see differ. The search is bounded, so finding no pair does not
//! mean that a decision would be safe.
//!
//! Each twin is replayed before it is offered, and without a pair the page claims nothing.

mod candidates;
mod doubt;
mod search;
mod view;
mod wording;

use alloc::{string::String, vec::Vec};
use core::fmt;

use coordinator_engine::{scenario::Scenario, trace::Trace};
use coordinator_protocols::protocol::ProcessSet;
use serde::Serialize;

use doubt::Doubt;
use search::Search;

/// Two runs that the waiting processes cannot tell from a given one, and that require opposite actions.
///
/// ```
/// use coordinator_engine::{scenario::entry, simulate::simulate};
/// use coordinator_explain::story::Twins;
///
/// let trace = simulate(&entry("2pc-coordinator-crash").expect("it is in the library").scenario());
/// let twins = Twins::of(&trace).expect("the coordinator may have decided either way");
/// assert_eq!(twins.observers, ["p1", "p2", "p3"]);
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Twins {
    /// The question that the runs answer, such as `Did it happen?`.
    pub question: String,
    /// The statement that the observers cannot tell the runs apart.
    pub sentence: String,
    /// The short names of the processes that see the same in all three runs.
    pub observers: Vec<String>,
    /// The tick up to which they see the same.
    pub tick: u32,
    /// The run that has aborted by that tick, and the one that has committed. In a saga, the step has taken effect only in
    /// the second. One of them may be the given run.
    pub runs: [Twin; 2],
    /// The consequence for the observers, and who could help them, if anyone.
    pub conclusion: String,
    #[serde(skip)]
    hidden: ProcessSet,
}

/// One of two [`Twins`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Twin {
    /// The guess that would be wrong in this run, such as `Commit anyway?`.
    pub guess: String,
    /// The reason why it would be wrong, and the events that the observers have not seen.
    pub sentence: String,
    /// A link that opens the run at the tick of the pair.
    pub link: String,
    #[serde(skip)]
    caption: String,
    #[serde(skip)]
    scenario: Scenario,
    #[serde(skip)]
    cursor: u32,
}

impl Twins {
    /// Searches for the twins of a built-in commit protocol's run that ends blocked, or of an orchestrated saga in which a call
    /// times out. Returns `None` for other runs, including those with a mistake or a lost log, and if the bounded search fails.
    pub fn of(trace: &Trace) -> Option<Self> {
        TwinSearch::new(trace).finish()
    }

    /// Returns the processes other than the observers.
    pub const fn hidden(&self) -> ProcessSet {
        self.hidden
    }
}

impl Twin {
    /// Returns the run.
    pub const fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns the number of the run's steps up to the tick of the pair.
    pub const fn cursor(&self) -> u32 {
        self.cursor
    }

    /// Returns a caption for the run at its [cursor](Self::cursor).
    pub fn caption(&self) -> &str {
        &self.caption
    }
}

/// Formats the question and its answer as lines of plain text.
impl fmt::Display for Twins {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}\n  {}", self.question, self.sentence)?;
        for Twin { guess, sentence, link, .. } in &self.runs {
            writeln!(f, "  {guess} {sentence}\n    {link}")?;
        }
        writeln!(f, "  {}", self.conclusion)
    }
}

/// An unfinished [`Twins::of`], for a caller that has other work to do between replays.
pub struct TwinSearch<'a> {
    trace: &'a Trace,
    /// The doubts that remain to be tried, the next one last.
    doubts: Vec<Doubt>,
    current: Option<Search>,
    found: Option<Twins>,
}

impl<'a> TwinSearch<'a> {
    /// Starts the search for the twins of a run.
    pub fn new(trace: &'a Trace) -> Self {
        Self { trace, doubts: Doubt::all(trace), current: None, found: None }
    }

    /// Returns whether the search has ended.
    pub const fn has_ended(&self) -> bool {
        self.found.is_some() || (self.current.is_none() && self.doubts.is_empty())
    }

    /// Tries one more candidate.
    pub fn advance(&mut self) {
        let Some(search) = &mut self.current else {
            self.current = self.doubts.pop().and_then(|doubt| Search::new(self.trace, doubt));
            return;
        };

        if !search.advance() {
            let pair = self.current.take().and_then(Search::into_pair);
            self.found = pair.map(|(doubt, runs)| wording::twins(self.trace, doubt, runs));
        }
    }

    /// Tries the remaining candidates, and returns the twins.
    pub fn finish(mut self) -> Option<Twins> {
        while !self.has_ended() {
            self.advance();
        }
        self.found
    }
}

impl fmt::Debug for TwinSearch<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TwinSearch").field("found", &self.found).finish_non_exhaustive()
    }
}
