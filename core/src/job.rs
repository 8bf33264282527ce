//! Runs a model check. The CLI, the JavaScript module, the web worker and the course all use this
//! module.
//!
//! [`Job::check`] returns a builder, and [`JobBuilder::start`] a [`Job`]. Call [`Job::advance`]
//! until it returns `true`, or [`Job::finish`] to block until the end. A test calls
//! [`Job::assert_passes`]. A [`Grader`] runs a list of jobs against requirements.
//!
//! ```
//! use coordinator_core::{job::Job, protocols::ProtocolId, report::SearchResult, scenario::Draft};
//!
//! // Can one crash block two-phase commit with two participants?
//! let protocol = ProtocolId::named("2pc").expect("it is in the registry");
//! let scenario = Draft::new(protocol, 2).build()?;
//! let mut job = Job::check(scenario).set("crashes", 1)?.set("goal", "blocked")?.start()?;
//! while !job.advance(10_000) {
//!     println!("{} states", job.progress().states);
//! }
//! assert_eq!(job.report().check.search.result, SearchResult::Found);
//! println!("{}", job.witness().expect("it can").why);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod assertion;
mod caveats;
mod client_copy;
mod deadlock;
mod grader;
mod grades;
mod known_mistake;
mod script;
mod verdict;

use alloc::{
    string::{String, ToString},
    vec::Vec,
};
use core::fmt::Display;

use serde::{Deserialize, Serialize};

pub use crate::explore::options::{Options, SearchOption};
use crate::{
    analysis::{narrate::capitalized, script_warning::ScriptWarning},
    checker::Progress,
    explore::{
        AllowedAnomalies, Check, EarlyTimeouts, Exploration, Method, NeverCommitting, Plan, Query,
        QueryError, QueryResult, SearchSettings, SettingsError, Witness, WrongSetting,
    },
    fault::BudgetInfo,
    protocol::Reached,
    report::{CaseReport, CheckReport, NoteReport},
    scenario::Scenario,
};
pub use caveats::{ScriptCaveat, SearchCaveatKind};
pub use grader::{Grader, Requirement};
pub use grades::{Grade, Mark, hint_applies};
use script::ScriptSearches;

/// The number of states that [`Job::finish`] searches at a time.
const SLICE: u32 = 100_000;

/// The settings of a [`Job`] that has not started.
#[derive(Clone, Debug)]
#[must_use]
pub struct JobBuilder {
    query: Query,
    plan: Plan,
    has_table: bool,
    trusts_timers: bool,
}

impl From<Query> for JobBuilder {
    fn from(query: Query) -> Self {
        Self { query, plan: Plan::default(), has_table: true, trusts_timers: false }
    }
}

impl JobBuilder {
    /// Changes one setting, named as in the URL of the Check page: a kind of fault such as `crashes`, or `timeouts`,
    /// `goal`, `votes`, `skip`, `memory` or one of the [`Options`]. The switches `async`, `step`, `symmetry`,
    /// `unbounded`, `total-failure` and `partial-cuts` take `true` or `false`.
    ///
    /// # Errors
    /// If there is no such setting, or the value is invalid.
    pub fn set(mut self, name: &str, value: impl Display) -> Result<Self, SettingsError> {
        let value = value.to_string();
        match self.plan.options.set(name, &value) {
            Err(SettingsError { why: WrongSetting::Unknown, .. }) => {}
            result => return result.map(|()| self),
        }

        self.query = SearchSettings::changed(self.query, name, &value)?;
        Ok(self)
    }

    /// Replaces the values of all named options.
    pub const fn options(mut self, options: Options) -> Self {
        self.plan.options = options;
        self
    }

    /// Chooses how to search. The default is [`Method::Automatic`].
    pub const fn method(mut self, method: Method) -> Self {
        self.plan.method = method;
        self
    }

    /// Sets whether the search is known to be large. [`Method::Automatic`] then reduces the search of a program in
    /// another language as early as that of a built-in protocol. Preparing the reductions calls the program far more often
    /// than a small search does.
    pub const fn expect_large(mut self, is_large: bool) -> Self {
        self.plan.is_large = is_large;
        self
    }

    /// Sets whether the user has ruled out early timeouts. A violation that needs one is then only a note, and not a
    /// [caveat](JobReport::caveats).
    pub const fn trust_timers(mut self, trusts_timers: bool) -> Self {
        self.trusts_timers = trusts_timers;
        self
    }

    /// Runs only the search for the goal, so that the report has no row for each property, no smaller cases and no notes.
    pub const fn goal_only(mut self) -> Self {
        self.has_table = false;
        self
    }

    /// Validates the settings and starts the job.
    ///
    /// # Errors
    /// If the run is too large to search, or the settings contradict each other or do not apply to the protocol.
    pub fn start(&self) -> Result<Job, QueryError> {
        let job = Job::from(Check::planned(&self.query, self.plan, self.has_table)?);
        Ok(Job { has_notes: self.has_table, trusts_timers: self.trusts_timers, ..job })
    }
}

/// A model check in progress. It works only during calls to [`Self::advance`], so the caller can report progress or
/// stop at any time.
///
/// If the safety properties hold under synchronous timing, the job then searches a few thousand states under
/// asynchronous timing. A violation there becomes one of the [notes](JobReport::notes) and a caveat. Each anomaly
/// that is found at an isolation level that allows it is only a note.
///
/// A store's script is searched again without its writes with `if` after a pass, which gives the
/// [caveats](JobReport::caveats), and on one shard after an anomaly on several. Whatever the result, a deadlock of
/// its transactions is a note. After a user's store has passed, the job searches for a run in which each transaction
/// commits.
pub struct Job {
    check: Check,
    progress: Progress,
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
    /// Remarks on the timing that the result depends on, on the anomalies that a level allows, and on a store's script.
    /// A pass without a note may still fail under asynchronous timing.
    pub notes: Vec<NoteReport>,
    /// The reasons to doubt a pass, starting with those of a store's script. A strict check passes only if there is none.
    #[serde(default)]
    pub caveats: Vec<ScriptCaveat>,
    /// The warnings about a store's script, and about the run that was found.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<ScriptWarning>,
}

/// Adopts a check, such as the result of [another engine](Check::searched).
impl From<Check> for Job {
    fn from(check: Check) -> Self {
        let anomalies = AllowedAnomalies::default();
        Self {
            progress: check.progress,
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
    /// Returns a builder for a check of a scenario's protocol, options and votes. By default, it looks for a violated
    /// property in every schedule without faults.
    pub fn check(scenario: Scenario) -> JobBuilder {
        Query::new(scenario).into()
    }

    /// Searches about `states` more states, and returns whether the job has finished.
    pub fn advance(&mut self, states: u32) -> bool {
        if self.has_notes && !self.has_sought_deadlock {
            self.deadlock = deadlock::note(&self.check.query.scenario);
            self.has_sought_deadlock = true;
        }

        if !self.script.is_finished() {
            // The final statistics are those of the main search.
            let progress = self.script.advance(states).unwrap_or(self.progress);
            self.progress = if self.script.is_finished() { self.check.progress } else { progress };
        } else if !self.anomalies.is_finished() {
            self.anomalies.advance(states);
        } else if !self.never_committing.is_finished() {
            self.never_committing.advance(states);
        } else if let Some(search) = &mut self.early_timeouts {
            search.advance(states);
        } else if !self.check.is_finished() {
            self.progress = self.check.advance(states);
            if self.check.is_finished() && self.has_notes {
                self.early_timeouts = EarlyTimeouts::after(&self.check);
                self.anomalies = AllowedAnomalies::after(&self.check);
                self.never_committing = NeverCommitting::after(&self.check);
                self.script = ScriptSearches::after(&self.check);
            }
        }

        self.is_finished()
    }

    /// Searches to the end and returns the results.
    pub fn finish(&mut self) -> JobReport {
        while !self.advance(SLICE) {}
        self.report()
    }

    /// Returns whether the results are final.
    pub const fn is_finished(&self) -> bool {
        self.script.is_finished()
            && self.anomalies.is_finished()
            && self.never_committing.is_finished()
            && match &self.early_timeouts {
                Some(search) => search.is_finished(),
                None => self.check.is_finished(),
            }
    }

    /// Returns the statistics of the current search. A job may run several searches, so the numbers can decrease.
    pub const fn progress(&self) -> Progress {
        self.progress
    }

    /// Returns the results so far. Until the main search has ended, the overall result is
    /// [`Stopped`](crate::report::SearchResult::Stopped).
    pub fn report(&self) -> JobReport {
        let mut report = JobReport {
            check: CheckReport::stopped(&self.check),
            notes: self.notes(),
            caveats: Vec::new(),
            warnings: Vec::new(),
        };

        self.script.add_to(&mut report, &self.check);
        report.notes.extend(self.client_copy_note());
        report.notes.extend(self.deadlock.clone());
        report.notes.extend(self.mistake_note());
        report.caveats.extend(self.caveats_beyond_bounds());
        report.caveats.extend(self.goal_caveat());
        report
    }

    /// Describes the limit that has made the search inconclusive, if there is one, in whole sentences.
    pub fn why_inconclusive(&self) -> Option<String> {
        let QueryResult::Limit(limit) = &self.check.result else { return None };
        Some(capitalized(&limit.explained(self.query())) + ".")
    }

    /// Returns the kinds of fault or repair of which the scenario's own run has more than the budget allows, each with
    /// its count in that run. Unless the report has a row for each property, only the faults before that run reaches
    /// the goal count.
    pub fn faults_beyond_budget(&self) -> impl Iterator<Item = (&'static BudgetInfo, u8)> {
        self.check.beyond_budget.iter().copied()
    }

    fn notes(&self) -> Vec<NoteReport> {
        if self.has_notes
            && let Some(witness) = self.witness()
        {
            return NoteReport::of_counterexample(self.query(), &witness.scenario);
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

    /// Returns the run that reaches the goal, once one has been found.
    pub fn witness(&self) -> Option<&Witness> {
        if let QueryResult::Found(witness) = &self.check.result { Some(witness) } else { None }
    }

    /// Returns the code of a Lab program that has run so far.
    pub fn reached(&self) -> &Reached {
        self.check.reached()
    }

    /// Returns the query that the job answers.
    pub const fn query(&self) -> &Query {
        &self.check.query
    }
}
