//! The input of a search: a scenario and the settings to search it with.

use alloc::{boxed::Box, format, string::String, vec::Vec};
use core::{
    fmt::{Display, Formatter, Result},
    ops::Deref,
};

use coordinator_checker::Limits;
use coordinator_protocols::protocol::{
    ProcessId, PropertyId, ProtocolFamily, ProtocolInfo, RefusalsLeft, Setup, Work, WorkOutcome,
};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{Condition, Goal, Method, SearchSettings, Target};
use crate::{
    analysis::verdict::{Monitor, Promise, PropertyKind},
    fault::{BUDGET_KINDS, Budget, FaultKind},
    goal::{Atom, Expression, NotSearchable, ParseError},
    scenario::Scenario,
};

/// The input of an exhaustive search. It dereferences to its settings.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub struct Query {
    /// The protocol, options and votes to search. Interventions, environment and seed are ignored.
    pub scenario: Scenario,
    /// The settings that a user can choose. Only a `JobBuilder` reads
    /// their scope and refusals.
    pub settings: SearchSettings,
    /// Whether synchronous timing fires a program's timers in the order of their declared lengths.
    /// That needs a reliable network, which takes no time compared with a timeout.
    pub trusts_timer_lengths: bool,
    /// The way to search.
    pub method: Method,
    /// Whether the search is known to be large. [`Method::Automatic`] then reduces the search of a
    /// program in another language as early as that of a built-in protocol. Preparing the reductions
    /// calls the program far more often than a small search does.
    pub is_large: bool,
    /// Whether a store must be serialisable, even if its level promises less. A `Job`
    /// sets this unless the scenario is a bare protocol, because a user asks about the transactions.
    pub judges_script: bool,
    /// Whether a crash may interrupt a broadcast in any order of its receivers, even if the goal is
    /// no [condition](Target::is_condition). A `Job` sets this for a single search.
    pub tries_every_order: bool,
    /// Whether only the timers of followers' probes may fire after the first timeout. With
    /// [`Budget::ELECTION`], that makes one group replace a leader that is still running.
    pub elects_early: bool,
}

/// An assumption about when timers may fire.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Timing {
    /// A timer fires only when the system is idle or the awaited message is missing.
    ///
    /// A message is missing if its sender has nothing in flight and is down, is unreachable, or has
    /// lost a message to or from the waiting process. In a Lab program, once the system has been
    /// idle, the timers that were armed at that point may fire at any time.
    ///
    /// In the built-in three-phase protocols, crashes alone never make a process skip a live
    /// leader: in an idle system, the processes that a timer awaits time out first.
    #[default]
    Synchronous,
    /// An armed timer may fire at any time, so a slow process is indistinguishable from a crashed
    /// one.
    Asynchronous,
}

/// The points at which a crash may occur.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Grain {
    /// A process may crash between any two effects, such as two messages of a broadcast, or before
    /// or after a write.
    #[default]
    Effect,
    /// A process may crash only between inputs, never while handling one.
    Step,
}

/// An error that prevents a query from being searched.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum QueryError {
    /// There are too many processes.
    #[error("a search supports at most {greatest} processes, but this run has {found}")]
    Processes {
        /// The maximum number of processes.
        greatest: usize,
        /// The actual number of processes.
        found: usize,
    },
    /// A search for blocking needs unlimited timeouts, but the budget limits them.
    #[error("goal `blocked` needs unlimited timeouts: remove the limit on timeouts")]
    BlockedWithTimeouts,
    /// The goal does not apply to the protocol.
    #[error("{0}")]
    GoalNotApplicable(String),
    /// The goal asks a process for a state that its role lacks, as these sentences say.
    #[error("the goal names a state that its process lacks. {0}")]
    LackingState(String),
    /// The script has a stray semicolon or a misspelt key, as these sentences say.
    #[error("the script cannot be checked. {0}")]
    Script(String),
    /// This kind of run cannot be searched, for this reason.
    #[error("{0}")]
    UnsearchableRun(&'static str),
    /// Two settings contradict each other, in this way.
    #[error("{0}")]
    Conflict(&'static str),
    /// The goal is a violation of isolation, but no other transaction competes.
    #[error("checking isolation (ISO) needs a competing transaction: set `rivals` to 1 or more")]
    NoRival,
    /// Refusals are set for a protocol that has no such option.
    #[error(
        "`refusals` applies only to programs, not to built-in protocols or workflows: remove it"
    )]
    Refusals,
    /// Counterexamples are to be skipped in the full check.
    #[error("`skip` applies only to a single search: set a kind of fault, such as `crashes`")]
    SkipInFullCheck,
    /// There are fewer random runs than combinations of votes, of which there are this many.
    #[error("each combination of votes needs a random run: ask for at least {0}")]
    TooFewRuns(u32),
    /// The goal is neither a named goal nor a valid expression for the run.
    #[error(
        "goal `{text}`: {why} (a goal is either an expression, `state:NAME`, or one of these built-in goals: {})",
        presets()
    )]
    NoGoal {
        /// The text of the goal.
        text: Box<str>,
        /// The parse error and its position.
        why: ParseError,
    },
    /// The goal contains a subexpression that a search cannot evaluate.
    #[error("goal: {0}")]
    NotSearchable(NotSearchable),
    /// The goal expression refers to blocked processes, but the processes of a saga never block.
    #[error(
        "a goal expression cannot test for blocked processes in a saga, because saga processes are never in doubt: to find sagas that cannot finish, use the goal `blocked` on its own"
    )]
    NoneBlocked,
    /// Symmetry reduction was requested, but the participants are not interchangeable.
    #[error(
        "symmetry reduction needs interchangeable participants, which this protocol does not have with these options"
    )]
    NotInterchangeable,
    /// Symmetry reduction was requested, but a crash during a broadcast would affect participants
    /// differently.
    #[error(
        "symmetry reduction cannot be used if a process may crash partway through sending a message to all participants: allow crashes only between events"
    )]
    SymmetryWithCrashes,
    /// Symmetry reduction was requested in a search for blocked processes.
    #[error(
        "symmetry reduction cannot be combined with a search for blocked processes, because the reduction discards process names"
    )]
    SymmetryWithBlocked,
    /// Symmetry reduction was requested, but the goal names specific processes.
    #[error("symmetry reduction cannot be combined with a goal that names processes")]
    SymmetryWithNames,
    /// The number of vote combinations exceeds this limit.
    #[error(
        "there are more than {0} combinations of votes: use fewer participants, or choose the votes"
    )]
    Votes(usize),
    /// The number of machines exceeds this limit for partial cuts.
    #[error(
        "a search with partial partitions supports at most {0} machines: use fewer participants"
    )]
    PartialCuts(usize),
}

/// Lists the named goals for an error message.
fn presets() -> String {
    let known: Vec<String> = Goal::NAMED.iter().map(|goal| format!("`{goal}`")).collect();
    known.join(", ")
}

pub(super) fn not_applicable(goal: &dyn Display, info: &ProtocolInfo) -> String {
    let known: Vec<String> = Goal::of(info).map(|goal| format!("`{goal}`")).collect();
    format!("goal `{goal}` does not apply to {}; expected one of {}", info.name, known.join(", "))
}

impl Query {
    /// Creates a query that looks for a property violation in runs without faults.
    pub fn new(scenario: Scenario) -> Self {
        let settings = SearchSettings {
            budget: Budget::NONE,
            goal: Goal::Violated,
            ..SearchSettings::default()
        };
        settings.of(scenario).with_limits(Limits::default())
    }

    /// Replaces the fault budget.
    #[must_use]
    pub const fn with_budget(mut self, budget: Budget) -> Self {
        self.settings.budget = budget;
        self
    }

    /// Replaces the timing assumption.
    #[must_use]
    pub const fn with_timing(mut self, timing: Timing) -> Self {
        self.settings.timing = timing;
        self
    }

    /// Replaces the points at which a crash may occur.
    #[must_use]
    pub const fn with_grain(mut self, grain: Grain) -> Self {
        self.settings.grain = grain;
        self
    }

    /// Replaces the goal.
    #[must_use]
    pub fn with_goal(mut self, goal: Goal) -> Self {
        self.settings.goal = goal;
        self
    }

    /// Replaces the choice of symmetry reduction.
    #[must_use]
    pub const fn with_symmetry(mut self, symmetry: bool) -> Self {
        self.settings.symmetry = symmetry;
        self
    }

    /// Replaces the number of witnesses to skip.
    #[must_use]
    pub const fn with_skip(mut self, skip: u8) -> Self {
        self.settings.skip = skip;
        self
    }

    /// Replaces the limits, rounding the memory down to whole MiB.
    #[must_use]
    pub fn with_limits(mut self, limits: Limits) -> Self {
        // No machine has more memory than this many MiB, so a larger limit has the same effect.
        self.settings.memory = u32::try_from(limits.bytes >> 20).unwrap_or(u32::MAX);
        self.settings.states = Some(limits.states).filter(|it| *it != Limits::default().states);
        self
    }

    /// Validates the query, except for the number of processes.
    ///
    /// # Errors
    /// If the goal does not apply to the protocol, or conflicts with the budget or with symmetry
    /// reduction.
    pub fn check(&self) -> core::result::Result<(), QueryError> {
        self.scenario.capabilities().can_search().map_err(QueryError::UnsearchableRun)?;

        let target = self.target()?;
        if self.budget.unbounded {
            return self.check_unbounded(&target);
        }

        let is_about_blocking = target.is_about_blocking();
        if is_about_blocking && self.budget.timeouts.is_some() {
            return Err(QueryError::BlockedWithTimeouts);
        }
        if is_about_blocking && self.symmetry {
            return Err(QueryError::SymmetryWithBlocked);
        }
        if let Target::Expression(expression) = &target
            && self.symmetry
            && !expression.processes().is_empty()
        {
            return Err(QueryError::SymmetryWithNames);
        }
        if self.symmetry && self.grain == Grain::Effect && self.budget.halts() {
            return Err(QueryError::SymmetryWithCrashes);
        }

        Ok(())
    }

    fn check_unbounded(&self, target: &Target) -> core::result::Result<(), QueryError> {
        let why = if !target.is_about_safety_only(&self.scenario) {
            "an unbounded search checks only safety: use the goal `safety`, or name a safety property, as in `violated(AC1)`"
        } else if self.skip > 0 {
            "an unbounded search cannot skip counterexamples"
        } else {
            return Ok(());
        };
        Err(QueryError::Conflict(why))
    }

    /// Resolves the goal against the processes and states of the run.
    ///
    /// # Errors
    /// If the goal does not apply to the protocol, is not a valid expression for the run, or cannot
    /// be evaluated by a search.
    pub fn target(&self) -> core::result::Result<Target, QueryError> {
        self.scenario.capabilities().can_have_goal().map_err(QueryError::UnsearchableRun)?;

        let info = self.scenario.info();
        let is_known = matches!(self.goal, Goal::Expression(_))
            || Goal::of(info).any(|known| known == self.goal);
        if !is_known {
            return Err(QueryError::GoalNotApplicable(not_applicable(&self.goal, info)));
        }

        Ok(match &self.goal {
            Goal::Violated | Goal::Safety if self.exceeds_promise() => self.with_serialisability(),
            Goal::Violated if self.budget.unbounded => Target::Safety,
            Goal::Violated => Target::Violated,
            Goal::Safety => Target::Safety,
            Goal::Blocked => Target::Blocked,
            Goal::Undecided => Target::Undecided,
            Goal::Decided(decision) => Target::Decided(*decision),
            Goal::Reached(condition) => Target::Reached(condition.clone()),
            Goal::Expression(text) => match Condition::of_state(text, info) {
                Some(condition) => Target::Reached(condition),
                None => self.expression(text)?,
            },
        })
    }

    /// Returns the promise of a weak isolation level, if the query asks for no more than that.
    pub fn promise(&self) -> Option<Promise> {
        Promise::of(&self.scenario.setup()).filter(|_| !self.judges_script)
    }

    fn exceeds_promise(&self) -> bool {
        self.judges_script && Promise::of(&self.scenario.setup()).is_some()
    }

    /// Returns the target that adds `SER` to the properties that the goal covers at a weak level.
    fn with_serialisability(&self) -> Target {
        let has_liveness = self.goal == Goal::Violated && !self.budget.unbounded;
        let monitor = Monitor::new(self.scenario.info(), &self.scenario.setup())
            .asking(&[PropertyId::Serialisability.code()]);
        let mut properties = monitor.properties();
        properties.retain(|(_, kind)| has_liveness || *kind == PropertyKind::Safety);
        Target::Properties(properties.iter().map(|(info, _)| info.id.code()).collect())
    }

    fn expression(&self, text: &str) -> core::result::Result<Target, QueryError> {
        // The error quotes only the start of a long goal.
        let no_goal = |why| QueryError::NoGoal { text: text.chars().take(80).collect(), why };
        let expression = Expression::parse(text, &self.scenario).map_err(no_goal)?;
        if let Expression::Atom(Atom::Violated(id)) = expression {
            return Ok(id.map_or(Target::Violated, |id| Target::Properties([id].into())));
        }

        expression.searchable().map_err(QueryError::NotSearchable)?;
        let is_saga = self.scenario.info().family == ProtocolFamily::Saga;
        if is_saga && expression.is_about_blocking() {
            return Err(QueryError::NoneBlocked);
        }
        Ok(Target::Expression(expression))
    }

    /// Returns a copy of this query that allows no faults. Returns `None` if the query already
    /// allows none, or if it looks for a violation or for blocking.
    pub fn without_faults(&self) -> Option<Self> {
        let budget = self.budget.without_faults();
        let asks = match &self.goal {
            Goal::Violated | Goal::Safety | Goal::Blocked | Goal::Undecided => false,
            Goal::Decided(_) | Goal::Reached(_) => true,
            Goal::Expression(_) => self
                .target()
                .is_ok_and(|target| !target.is_about_blocking() && !target.is_about_properties()),
        };
        (asks && budget != self.budget).then(|| self.clone().with_budget(budget))
    }

    /// Returns whether a program in another language has failed to reply to a request.
    pub(super) fn has_missing_reply(&self) -> bool {
        self.scenario.program.as_ref().is_some_and(|it| it.misses() > 0)
    }

    /// Returns the results that the local work of a process may have, without a fault.
    pub(super) fn possible_votes(&self, setup: &Setup, id: ProcessId) -> Vec<WorkOutcome> {
        let mut voters = setup.workers().into_iter().take(self.scenario.votes.len());
        if self.budget.all_votes && voters.any(|it| it == id) {
            self.scenario.info().outcomes.iter().map(|it| it.outcome).collect()
        } else {
            Vec::from([self.scenario.work_outcomes(setup).of(id, Work::Prepare)])
        }
    }

    /// Returns whether the effects of one input form a single step, given the remaining budget.
    /// They do if nothing can interrupt them and the goal ignores intermediate states.
    pub(super) fn is_fused(&self, left: &Budget) -> bool {
        let passes = matches!(self.goal, Goal::Reached(_) | Goal::Expression(_))
            && self.goal.anomaly().is_none();
        (self.grain == Grain::Step && !left.fails_writes()) || (!left.halts() && !passes)
    }

    /// Returns whether the declared lengths of a program's timers decide when they fire.
    pub fn follows_timer_lengths(&self) -> bool {
        self.trusts_timer_lengths
            && self.timing == Timing::Synchronous
            && !self.budget.unbounded
            && !self.scenario.is_built_in()
    }

    /// Returns whether a timer fires only after every consequence of the previous timeout, as it does
    /// in a synchronous search of replicated groups.
    pub fn separates_timeouts(&self) -> bool {
        self.timing == Timing::Synchronous && !self.budget.unbounded && self.scenario.has_replicas()
    }

    /// Returns whether replicated groups take turns from the start, and not only after a repair.
    pub fn always_takes_turns(&self) -> bool {
        self.scenario.has_replicas()
            && (self.timing == Timing::Asynchronous || self.scenario.votes.len() > 1)
    }

    /// Returns whether a timer lets the processes that it awaits time out first, given the faults
    /// that are `left`.
    ///
    /// Real timers keep that order only if they were armed at about the same time, which a fault of
    /// the network or of a log can prevent. The past faults are read from the budget, because no
    /// reduction erases it.
    pub fn orders_timeouts(&self, setup: &Setup, left: &Budget) -> bool {
        let has_occurred = |kind| left.count(kind) < self.budget.count(kind);
        let keeps_order = |kind: FaultKind| {
            kind.info().halts
                || matches!(kind, FaultKind::Recover | FaultKind::Rival | FaultKind::Fail)
        };

        self.timing == Timing::Synchronous
            && !self.budget.unbounded
            && self.scenario.protocol.orders_timeouts(setup, has_occurred(FaultKind::Recover))
            && BUDGET_KINDS.iter().all(|info| keeps_order(info.kind) || !has_occurred(info.kind))
    }
}

impl Deref for Query {
    type Target = SearchSettings;

    fn deref(&self) -> &SearchSettings {
        &self.settings
    }
}

/// Formats the bounds of the search: `with N = 3, at most 1 crash, synchronous timing`.
impl Display for Query {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "with N = {}", self.scenario.votes.len())?;
        f.write_str(if self.budget.all_votes { ", every combination of votes" } else { "" })?;
        if let Some(refusals) = RefusalsLeft::new(&self.scenario.setup()).get() {
            let plural = if refusals == 1 { "" } else { "s" };
            write!(f, ", success after {refusals} refusal{plural}")?;
        }
        if self.budget.has_faults() {
            write!(f, ", {}", self.budget)?;
        }

        if self.budget.unbounded {
            return Ok(());
        }

        f.write_str(if self.budget.total_failure { ", total failure allowed" } else { "" })?;
        f.write_str(if self.budget.partial_cuts { ", partial cuts allowed" } else { "" })?;
        if let Some(timeouts) = self.budget.timeouts {
            write!(f, ", at most {timeouts} timeouts")?;
        }

        f.write_str(match self.timing {
            Timing::Synchronous => ", synchronous timing",
            Timing::Asynchronous => ", asynchronous timing",
        })?;
        f.write_str(match self.grain {
            Grain::Effect => ", crashes at any write or send",
            Grain::Step => ", no crashes while handling an event",
        })?;
        f.write_str(if self.symmetry { ", symmetry reduction" } else { "" })?;

        match self.skip {
            0 => Ok(()),
            1 => f.write_str(", excluding the last fault of the first run found"),
            skip => write!(f, ", excluding the last fault of each of the first {skip} runs found"),
        }
    }
}
