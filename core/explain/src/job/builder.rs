//! The settings of a job that has not started.

use alloc::{string::ToString, vec::Vec};
use core::fmt::Display;

use coordinator_engine::{
    analysis::script_warning::ScriptWarning,
    explore::{
        Budget, Check, Goal, Method, Query, QueryError, Scope, SearchSettings, SettingsError,
        Target, Timing,
        full_check::{FullCheck, is_run},
        with_refusals,
    },
    program::Program,
    scenario::Scenario,
};
use coordinator_protocols::protocol::Assumption;

use super::Job;

/// The settings of a [`Job`] that has not started.
///
/// A job from [`Job::check`] runs the full check. A fault, a timing, [`Self::unbounded`] or a goal
/// other than a violation selects a single search instead, which has only the faults that are set.
#[derive(Clone, Debug)]
#[must_use]
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub struct JobBuilder {
    pub(super) query: Query,
    assumptions: Vec<Assumption>,
    /// Whether the full check keeps the scenario's votes, as a single search does by default.
    pub(super) keeps_votes: bool,
    keeps_size: bool,
    /// Whether a single search keeps the order of broadcasts, as the requirements of a task do.
    pub(super) keeps_order: bool,
    has_table: bool,
    trusts_timers: bool,
}

/// Prepares the search of a query, which is a single search unless its scope has been changed.
impl From<Query> for JobBuilder {
    fn from(query: Query) -> Self {
        Self {
            query,
            assumptions: Vec::new(),
            keeps_votes: false,
            keeps_size: false,
            keeps_order: false,
            has_table: true,
            trusts_timers: false,
        }
    }
}

impl JobBuilder {
    /// Prepares the check or the search that `settings` describe.
    pub fn new(scenario: Scenario, settings: SearchSettings) -> Self {
        let SearchSettings { scope, refusals, .. } = settings;
        let query = settings.of(scenario);
        Query { settings: SearchSettings { scope, refusals, ..query.settings }, ..query }.into()
    }

    /// Prepares the full check of a query's scenario, with its votes, grain, method and limits.
    pub fn full(query: Query) -> Self {
        Self { keeps_votes: !query.budget.all_votes, ..query.into() }.with_scope(Scope::Full)
    }

    /// Changes one setting by its name: a kind of fault such as `crashes`, or `timeouts`, `refusals`,
    /// `goal`, `votes`, `skip`, `states` or `memory`. The switches `async`, `step`, `symmetry`,
    /// `unbounded`, `total-failure` and `partial-cuts` take `true` or `false`.
    ///
    /// # Errors
    /// If there is no such setting, or the value is invalid.
    pub fn set(mut self, name: &str, value: impl Display) -> Result<Self, SettingsError> {
        self.query.settings.set(name, &value.to_string())?;
        Ok(self)
    }

    /// Allows this many crashes. A crashed process restarts only with [`Self::recoveries`].
    pub fn crashes(self, count: u8) -> Self {
        self.allowing(|budget| budget.crashes = count)
    }

    /// Allows this many crashed processes to restart.
    pub fn recoveries(self, count: u8) -> Self {
        self.allowing(|budget| budget.recoveries = count)
    }

    /// Allows this many lost messages.
    pub fn losses(self, count: u8) -> Self {
        self.allowing(|budget| budget.losses = count)
    }

    /// Allows this many duplicated messages.
    pub fn duplicates(self, count: u8) -> Self {
        self.allowing(|budget| budget.duplicates = count)
    }

    /// Allows this many partitions. A partition ends only with [`Self::heals`].
    pub fn cuts(self, count: u8) -> Self {
        self.allowing(|budget| budget.cuts = count)
    }

    /// Allows the network to be reconnected this many times.
    pub fn heals(self, count: u8) -> Self {
        self.allowing(|budget| budget.heals = count)
    }

    /// Allows this many other transactions to try to lock a participant's rows.
    pub fn rivals(self, count: u8) -> Self {
        self.allowing(|budget| budget.rivals = count)
    }

    /// Allows this many prepares, steps or compensations to fail.
    pub fn work_failures(self, count: u8) -> Self {
        self.allowing(|budget| budget.work_failures = count)
    }

    /// Lets the refused work of a program succeed after this many refusals.
    pub const fn refusals(mut self, count: u8) -> Self {
        self.query.settings.refusals = Some(count);
        self.with_scope(Scope::Single)
    }

    /// Proves safety for any number of crashes, restarts, network faults and timeouts.
    pub fn unbounded(self) -> Self {
        self.allowing(|budget| budget.unbounded = true)
    }

    /// Sets when a timer may fire. Choosing synchronous timing also rules out the warning about an
    /// early timeout.
    pub fn timing(mut self, timing: Timing) -> Self {
        self.query.settings.timing = timing;
        self.trusts_timers = timing == Timing::Synchronous;
        self.with_scope(Scope::Single)
    }

    /// Sets the condition to search for.
    pub fn goal(mut self, goal: Goal) -> Self {
        self.query.settings.goal = goal;
        if self.query.selects_single_search(false) { self.with_scope(Scope::Single) } else { self }
    }

    /// Searches every combination of votes, which only the full check does by default.
    pub const fn all_votes(mut self) -> Self {
        (self.query.settings.budget.all_votes, self.keeps_votes) = (true, false);
        self
    }

    /// Searches only the scenario's votes.
    pub const fn given_votes(mut self) -> Self {
        (self.query.settings.budget.all_votes, self.keeps_votes) = (false, true);
        self
    }

    /// Searches no more than the scenario's participants. The full check otherwise also tries a
    /// program that has the default of three with more.
    pub const fn given_size(mut self) -> Self {
        self.keeps_size = true;
        self
    }

    /// Limits the states of each search.
    pub const fn max_states(mut self, states: u32) -> Self {
        self.query.settings.states = Some(states);
        self
    }

    /// Leaves faults out of the full check, as `assume` does in the source of a program.
    pub fn assume(mut self, assumption: Assumption) -> Self {
        self.assumptions.push(assumption);
        self
    }

    /// Chooses how to search. The default is [`Method::Automatic`].
    pub const fn method(mut self, method: Method) -> Self {
        self.query.method = method;
        self
    }

    /// Runs only the single search for the goal, so that the report has no row for each property,
    /// no smaller cases and no notes, and ignores the scenario's own run.
    pub const fn goal_only(mut self) -> Self {
        self.has_table = false;
        self.with_scope(Scope::Single)
    }

    /// Validates the settings and starts the job.
    ///
    /// # Errors
    /// If the run is too large to search, or the settings contradict each other or do not apply to the protocol.
    pub fn start(&self) -> Result<Job, QueryError> {
        let mut assumptions = self.assumptions.clone();
        assumptions.extend(
            self.query.scenario.program.as_ref().into_iter().flat_map(Program::assumptions),
        );
        assumptions.sort();
        assumptions.dedup();

        let query = self.users_query()?;
        if self.query.scope == Scope::Full {
            let query = query
                .with_budget(Budget { all_votes: !self.keeps_votes, ..Budget::NONE })
                .with_timing(Timing::Synchronous)
                .with_goal(Goal::Violated);
            return Job::of_full_check(FullCheck::new(&query, assumptions, self.keeps_size)?);
        }

        let is_reliable = assumptions.contains(&Assumption::ReliableNetwork);
        let mut query = self.single_query(query)?;
        query.tries_every_order |= !self.keeps_order;
        query.trusts_timer_lengths |= is_reliable && !query.budget.disturbs_network();
        let job = Job::from(Check::planned(&query, self.has_table)?);
        let trusts_timers = self.trusts_timers || is_reliable;
        Ok(Job { has_notes: self.has_table, trusts_timers, ..job })
    }

    /// Returns the query with the rules for a user's script. A task asks only for its own goal.
    fn users_query(&self) -> Result<Query, QueryError> {
        let mut query = self.query.clone();
        // The full check, too, consists of single searches.
        query.settings.scope = Scope::Single;
        if !self.has_table {
            return Ok(query);
        }

        let slips = ScriptWarning::of_script(&query.scenario);
        if !slips.is_empty() {
            let sentences: Vec<_> = slips.into_iter().map(|slip| slip.sentence).collect();
            return Err(QueryError::Script(sentences.join(" ")));
        }
        query.judges_script |= query.scenario.has_own_script() || is_run(&query.scenario);
        Ok(query)
    }

    fn single_query(&self, mut query: Query) -> Result<Query, QueryError> {
        if let Some(refusals) = query.settings.refusals.take() {
            query.scenario =
                with_refusals(&query.scenario, refusals).ok_or(QueryError::Refusals)?;
        }

        // A proof has no moment at which everything has ended, and a rival would share its intervention.
        let can_read_back = !query.budget.unbounded
            && query.method != Method::Monotonic
            && query.budget.rivals == 0;
        if self.has_table && can_read_back && matches!(query.goal, Goal::Violated | Goal::Safety) {
            query.scenario = query.scenario.with_read_back();
        }

        // Such a goal would be reachable, or unreachable, only by a slip.
        if let (Target::Expression(goal), true) = (query.target()?, self.has_table) {
            let slips = goal.lacking_states(&query.scenario);
            if !slips.is_empty() {
                return Err(QueryError::LackingState(slips.join(" ")));
            }
        }
        Ok(query)
    }

    fn allowing(mut self, change: impl FnOnce(&mut Budget)) -> Self {
        change(&mut self.query.settings.budget);
        self.with_scope(Scope::Single)
    }

    const fn with_scope(mut self, scope: Scope) -> Self {
        self.query.settings.scope = scope;
        self
    }
}
