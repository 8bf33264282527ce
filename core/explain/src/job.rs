//! Runs a model check. The CLI, the JavaScript module, the web worker and the course all use this
//! module.
//!
//! [`Job::check`] returns a builder, and [`JobBuilder::start`] a [`Job`]. Call [`Job::advance`]
//! until it returns `true`, or [`Job::finish`] to block until the end. A test calls
//! [`Job::assert_passes`]. A [`Grader`] runs a list of jobs against requirements.
//!
//! ```
//! use coordinator_engine::{explore::Goal, registry::ProtocolId, scenario::Draft};
//! use coordinator_explain::{job::Job, report::SearchResult};
//!
//! // Can one crash block two-phase commit with two participants?
//! let protocol = ProtocolId::named("2pc").expect("it is in the registry");
//! let scenario = Draft::new(protocol, 2).build()?;
//! let mut job = Job::check(scenario).crashes(1).goal(Goal::Blocked).start()?;
//! while !job.advance(10_000) {
//!     println!("{} states", job.progress().states);
//! }
//! assert_eq!(job.report().check.search.result, SearchResult::Found);
//! println!("{}", job.witness().expect("it can").why);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod assertion;
mod builder;
mod caveats;
mod checked;
mod client_copy;
mod deadlock;
mod grader;
mod grades;
mod script;
mod verdict;

use alloc::{boxed::Box, string::String, vec::Vec};

use coordinator_checker::Progress;
use coordinator_engine::{
    analysis::{narrate::capitalized, script_warning::ScriptWarning},
    explore::{
        AllowedAnomalies, Check, EarlyTimeouts, Exploration, FinishedSearch, FinishingSize,
        NeverCommitting, PlannedSearch, Query, QueryError, QueryResult, Scope, Witness,
        full_check::{Failure, FullCheck, Source},
    },
    program::{Program, Reached},
    scenario::Scenario,
};
use serde::{Deserialize, Serialize};

use crate::report::{CaseReport, CheckReport, NoteKind, NoteReport, full_check};
pub use builder::JobBuilder;
pub use caveats::{Caveat, CaveatKind};
pub use checked::{Checked, Figures, Remark, Verdict};
pub use grader::{Grader, Requirement};
pub use grades::{Grade, Mark, hint_applies};
use script::ScriptSearches;

/// The number of states that [`Job::finish`] searches at a time.
const SLICE: u32 = 100_000;

/// A model check in progress. It works only during calls to [`Self::advance`], so the caller can report progress or
/// stop at any time.
///
/// If a single search shows the safety properties under synchronous timing, the job then searches a few thousand states under
/// asynchronous timing. A violation there becomes one of the [notes](JobReport::notes) and a warning. Each anomaly
/// that is found at an isolation level that allows it is only a note.
///
/// The runs that a job finds are minimised, so that every front end shows the same ones.
///
/// A store's script is searched again without its writes with `if` after a pass, which gives the
/// [caveats](JobReport::caveats), and on one shard after an anomaly on several. Whatever the result, a deadlock of
/// its transactions is a note. After a user's store has passed, the job searches for a run in which each transaction
/// commits.
pub struct Job {
    full: Option<Box<FullCheck>>,
    finishing: FinishingSize,
    /// The single search, or the result of the full check so far.
    check: Check,
    progress: Progress,
    /// The most memory that the searches have used at once, in bytes.
    peak: u64,
    has_notes: bool,
    trusts_timers: bool,
    early_timeouts: Option<EarlyTimeouts>,
    anomalies: AllowedAnomalies,
    never_committing: NeverCommitting,
    script: ScriptSearches,
    /// Whether the search for a deadlock has run. It takes one simulation at most, so it is not divided.
    has_sought_deadlock: bool,
    deadlock: Option<NoteReport>,
}

/// The results of a [`Job`]. Its JSON form has the fields of [`CheckReport`] at the top level.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct JobReport {
    /// The overall result, a row for each property, and the bounds within which they hold.
    #[serde(flatten)]
    pub check: CheckReport,
    /// Whether the job was the full check or a single search.
    pub scope: Scope,
    /// Remarks on the timing that the result depends on, on the anomalies that a level allows, and on a store's script.
    /// A pass without a note may still fail under asynchronous timing.
    pub notes: Vec<NoteReport>,
    /// The findings that keep a search which found no violation from being a plain pass.
    #[serde(default)]
    #[cfg_attr(feature = "typescript", tsify(type = "CheckCaveat[]"))]
    pub caveats: Vec<Caveat>,
    /// The warnings about the writes of a store's script in the run that was found.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<ScriptWarning>,
    /// The warnings about the source of a Lab program.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lints: Vec<Lint>,
}

impl JobReport {
    /// Removes the note that the given run is fine. A caller who was given only the name of a protocol
    /// needs this, because the scenario of that name may equal a library run.
    pub fn omit_given_run(&mut self) {
        self.notes.retain(|note| note.kind != NoteKind::HealthyRun);
    }
}

/// A warning about the source of a Lab program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Lint {
    /// The line, counted from 1.
    pub line: u32,
    /// The column, counted from 1.
    pub column: u32,
    /// The warning in words.
    pub message: String,
}

/// Adopts a check, such as the result of [another engine](Check::searched).
impl From<Check> for Job {
    fn from(check: Check) -> Self {
        let anomalies = AllowedAnomalies::default();
        Self {
            full: None,
            finishing: FinishingSize::default(),
            progress: check.progress,
            peak: 0,
            check,
            has_notes: true,
            trusts_timers: false,
            early_timeouts: None,
            anomalies,
            never_committing: NeverCommitting::default(),
            script: ScriptSearches::default(),
            has_sought_deadlock: false,
            deadlock: None,
        }
    }
}

impl Job {
    /// Returns a builder for the full check of a scenario's protocol and options. That check replays
    /// the scenario, and then looks for a violated property with every vote and each usual kind of fault.
    pub fn check(scenario: Scenario) -> JobBuilder {
        let mut builder = JobBuilder::full(Query::new(scenario));
        builder.keeps_votes = false;
        builder
    }

    fn of_full_check(full: FullCheck) -> Result<Self, QueryError> {
        let mut job =
            Self::from(Check::searched(&full.query, QueryResult::Unfinished, full.progress())?);
        job.full = Some(full.into());
        job.follow_full_check();
        Ok(job)
    }

    /// Searches about `states` more states, and returns whether the job has finished.
    pub fn advance(&mut self, states: u32) -> bool {
        if self.has_notes && !self.has_sought_deadlock {
            self.deadlock = deadlock::note(&self.check.query.scenario);
            self.has_sought_deadlock = true;
        }

        if let Some(full) = self.full.as_mut().filter(|full| !full.is_finished()) {
            full.advance(states);
            self.follow_full_check();
        } else if !self.finishing.is_finished() {
            self.finishing.advance(states);
        } else if !self.script.is_finished() {
            // The final statistics are those of the main search.
            let progress = self.script.advance(states).unwrap_or(self.progress);
            self.peak = self.peak.max(progress.bytes);
            self.progress = if self.script.is_finished() { self.check.progress } else { progress };
        } else if !self.anomalies.is_finished() {
            self.anomalies.advance(states);
        } else if !self.never_committing.is_finished() {
            self.never_committing.advance(states);
        } else if let Some(search) = &mut self.early_timeouts {
            search.advance(states);
        } else if !self.check.is_finished() {
            self.progress = self.check.advance(states);
            self.peak = self.peak.max(self.progress.bytes);
            if self.check.is_finished() && self.has_notes {
                self.check.minimise();
                self.early_timeouts = EarlyTimeouts::after(&self.check);
                self.follow_up();
            }
        }

        self.is_finished()
    }

    /// Returns the searches that the full check will need unless one of them fails, in order. Other
    /// threads may [run](PlannedSearch::run) them, and the job then [adopts](Self::adopt) their results.
    ///
    /// There are none for a program in another language, whose searches share one process.
    pub fn planned_searches(&self) -> Vec<PlannedSearch> {
        let is_external = self.query().scenario.program.as_ref().is_some_and(Program::is_external);
        let full = self.full.iter().filter(|_| !is_external);
        full.flat_map(|full| full.waiting()).cloned().collect()
    }

    /// Takes the result of the first [planned search](Self::planned_searches). Returns `false`, and
    /// does nothing, for any other result: an earlier one may have changed the plan.
    pub fn adopt(&mut self, search: FinishedSearch) -> bool {
        let is_adopted = self.full.as_mut().is_some_and(|full| full.adopt(search));
        if is_adopted {
            self.follow_full_check();
        }
        is_adopted
    }

    /// Takes over the progress of the full check and, once it has finished, its result.
    fn follow_full_check(&mut self) {
        let Some(full) = &mut self.full else { return };
        self.progress = full.progress();
        if full.is_finished() {
            if let Some(Failure { query, run, source: Source::Search }) = &mut full.failure {
                **run = run.minimised(query);
            }
            // The searches that follow repeat a pass without its faults.
            self.check = full.as_check(&full.query);
            self.finishing = FinishingSize::after(full);
            self.follow_up();
        }
    }

    /// Starts the searches that follow a finished check of a store.
    fn follow_up(&mut self) {
        self.anomalies = AllowedAnomalies::after(&self.check);
        let given = || [&self.check.query.scenario].into();
        let cases = self.full.as_deref().map_or_else(given, FullCheck::scripted_cases);
        self.never_committing = NeverCommitting::after(&self.check, &cases);
        self.script = ScriptSearches::after(&self.check);
    }

    /// Searches to the end and returns the results.
    pub fn finish(&mut self) -> JobReport {
        while !self.advance(SLICE) {}
        self.report()
    }

    /// Returns whether the results are final.
    pub fn is_finished(&self) -> bool {
        self.full.as_ref().is_none_or(|full| full.is_finished())
            && self.finishing.is_finished()
            && self.script.is_finished()
            && self.anomalies.is_finished()
            && self.never_committing.is_finished()
            && match &self.early_timeouts {
                Some(search) => search.is_finished(),
                None => self.check.is_finished(),
            }
    }

    /// Returns the statistics so far. A search may start again with another method, so the numbers can decrease.
    pub const fn progress(&self) -> Progress {
        self.progress
    }

    /// Returns the results so far. Until the main search has ended, the overall result is
    /// [`Stopped`](crate::report::SearchResult::Stopped).
    pub fn report(&self) -> JobReport {
        let mut report = JobReport {
            check: self.full.as_ref().map_or_else(
                || CheckReport::stopped(&self.check),
                |it| full_check::report(it, &self.finishing),
            ),
            scope: if self.full.is_some() { Scope::Full } else { Scope::Single },
            notes: self
                .full
                .iter()
                .flat_map(|full| full_check::notes(full))
                .chain(self.notes())
                .collect(),
            caveats: Vec::new(),
            warnings: Vec::new(),
            lints: self.lints(),
        };

        let bytes = &mut report.check.search.bytes;
        *bytes = self.peak.max(self.finishing.bytes).max(*bytes);
        self.script.add_to(&mut report, &self.check);
        report.notes.extend(self.client_copy_note());
        report.notes.extend(self.deadlock.clone());
        report.caveats.extend(self.caveats());
        report
    }

    /// Describes the limit that has made the search inconclusive, if there is one, in whole sentences.
    pub fn why_inconclusive(&self) -> Option<String> {
        let QueryResult::Limit(limit) = &self.check.result else { return None };
        match &self.full {
            Some(full) => full_check::why_inconclusive(full, &self.finishing),
            None => Some(capitalized(&limit.explained(self.query())) + "."),
        }
    }

    fn lints(&self) -> Vec<Lint> {
        let warnings = self.query().scenario.program.as_ref().map(Program::warnings);
        let lints = warnings.into_iter().flatten().map(|warning| Lint {
            line: warning.span.at.line,
            column: warning.span.at.column,
            message: warning.message.clone(),
        });
        lints.collect()
    }

    fn notes(&self) -> Vec<NoteReport> {
        if self.has_notes
            && let Some(witness) = self.witness()
        {
            // These notes concern the timing of a search.
            let run = (!self.check.is_replayed).then_some(&witness.scenario);
            return run.map_or_default(|run| NoteReport::of_counterexample(self.query(), run));
        }

        let found = self.early_timeouts.iter().flat_map(|search| &search.found);
        let anomalies = self.anomalies.found.iter();
        let anomalies =
            anomalies.map(|(it, run, is_own)| NoteReport::allowed_anomaly(*it, run, *is_own));
        found.map(|(query, run)| NoteReport::early_timeout(query, run)).chain(anomalies).collect()
    }

    /// Returns the run of the [note on an early timeout](crate::report::NoteKind::EarlyTimeout), if there is one.
    pub fn early_timeout_run(&self) -> Option<&Witness> {
        self.early_timeouts.as_ref()?.found.as_ref().map(|(_, run)| &**run)
    }

    /// Returns the smaller cases that have been answered so far, the smallest first.
    pub fn smaller_cases(&self) -> Vec<CaseReport> {
        CaseReport::all(&self.check)
    }

    /// Returns the number of [smaller cases](Self::smaller_cases), without minimising their runs.
    pub fn smaller_case_count(&self) -> usize {
        let cases = self.check.smaller_cases().iter();
        cases.filter(|(_, result, _)| *result != QueryResult::Unfinished).count()
    }

    /// Returns the run that reaches the goal, once one has been found.
    pub fn witness(&self) -> Option<&Witness> {
        if let QueryResult::Found(witness) = &self.check.result { Some(witness) } else { None }
    }

    /// Returns the code of a Lab program that has run so far.
    pub fn reached(&self) -> &Reached {
        self.check.reached()
    }

    /// Returns the query that the job answers. For the full check, that is the search which has found
    /// a violation, or else the given scenario without faults.
    pub const fn query(&self) -> &Query {
        &self.check.query
    }
}
