//! The arguments of the commands that search every schedule.

use clap::{
    Arg, ArgAction, ArgMatches, Args as Arguments, Command, FromArgMatches, ValueEnum,
    parser::ValueSource,
};
use coordinator_checker::Limits;
use coordinator_engine::{
    explore::{Budget, Goal, Grain, Method, Query, SearchSettings, Timing},
    fault::{BUDGET_KINDS, FaultKind},
    scenario::Scenario,
};
use coordinator_explain::job::JobBuilder;
use coordinator_protocols::protocol::ProtocolFamily;

use super::{Participants, StoreScript, heading, numbers};
use crate::{answer::Problem, input::Origin};

/// The default memory limit, in MiB.
pub(super) const MEMORY: u32 = 2048;

/// The flags of `check` for a protocol.
#[derive(Debug, Arguments)]
pub(crate) struct CheckFlags {
    #[command(flatten)]
    pub(crate) script: StoreScript,
    #[command(flatten)]
    pub(crate) settings: Settings,
    /// Sets an option or a vote, as in "mistake: m4".
    ///
    /// Can be repeated. `coordinator rules INPUT --choices` lists the settings that change a rule. If a vote is set,
    /// only that combination of votes is searched. A fault or a duration is an error, because the search chooses those.
    #[arg(long, value_name = "SETTING", help_heading = heading::SCENARIO)]
    pub(crate) with: Vec<String>,
    /// The search engine.
    ///
    /// Builds with the `stateright` feature can use stateright as a multi-core cross-check. It checks only safety, with
    /// one set of votes, ignores --memory, and cannot prove a Lab program correct. It reduces nothing, so use one or two
    /// participants.
    #[arg(long, value_enum, ignore_case = true, default_value = "ours")]
    #[arg(help_heading = heading::SEARCH, hide_short_help = true)]
    pub(crate) engine: Engine,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// The faults, goal and options of a search.
#[derive(Debug, Arguments)]
pub(crate) struct Settings {
    #[command(flatten)]
    pub(crate) schedules: Schedules,
    /// Checks safety with any number of crashes, recoveries, losses, duplicates, partitions and timeouts.
    #[arg(long, help_heading = heading::SEARCH, hide_short_help = true)]
    pub(crate) unbounded: bool,
    /// Searches every state within the fault budget, without reductions, proofs or smaller cases.
    #[arg(long, help_heading = heading::SEARCH, hide_short_help = true)]
    pub(crate) no_reduction: bool,
    /// The condition to search for. Any goal but `violated` selects a single search.
    #[arg(long, default_value = "violated", help_heading = heading::SEARCH)]
    pub(crate) goal: String,
    /// Skips this many counterexamples. Each new one has its last fault in a different process state.
    #[arg(long, value_name = "K", default_value = "0")]
    #[arg(help_heading = heading::SEARCH, hide_short_help = true)]
    #[arg(value_parser = numbers::within("counterexamples", 0..=u8::MAX))]
    pub(crate) skip: u8,
    /// The limit on the states of each search.
    ///
    /// By default, only memory limits a single search, and the full check has a budget for each of its searches.
    #[arg(long, value_name = "K", help_heading = heading::SEARCH, hide_short_help = true)]
    #[arg(value_parser = numbers::within("states", 0..=u32::MAX))]
    pub(crate) states: Option<u32>,
    /// The number of times that a program's step or vote is refused before it succeeds; by default, a refusal is permanent.
    #[arg(long, value_name = "K", help_heading = heading::FAULTS, hide_short_help = true)]
    #[arg(value_parser = numbers::within("refusals", 0..=SearchSettings::MOST_REFUSALS))]
    pub(crate) refusals: Option<u8>,
    /// Asserts the result.
    ///
    /// The exit status is 0 if the search has this result, and 1 if it has the opposite result.
    #[arg(long, value_enum, ignore_case = true, value_name = "RESULT")]
    #[arg(help_heading = heading::SEARCH)]
    pub(crate) expect: Option<Expect>,
    /// Fails if a pass has a warning.
    ///
    /// A warning is a lint of a Lab program, a task's harmless breach, or a violation by an early
    /// timeout after a single search.
    #[arg(long)]
    pub(crate) strict: bool,
}

/// The result that `--expect` asserts.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Expect {
    Found,
    None,
}

/// The participants, faults and timing of a search.
#[derive(Debug, Arguments)]
pub(crate) struct Schedules {
    #[command(flatten)]
    pub(crate) participants: Participants,
    #[command(flatten)]
    pub(crate) budget: FaultBudget,
    /// The timing model of a single search.
    ///
    /// With sync, the default, a timer fires only if the expected message cannot arrive. With async, it can fire at any
    /// time. A violation that needs an early timeout is a warning, unless sync is given.
    #[arg(long, value_enum, ignore_case = true, help_heading = heading::SEARCH)]
    pub(crate) timing: Option<TimingName>,
    /// Allows a crash between any two effects (effect), or only between two inputs (step).
    #[arg(long, value_enum, ignore_case = true, default_value = "effect")]
    #[arg(help_heading = heading::SEARCH, hide_short_help = true)]
    pub(crate) grain: GrainName,
    /// Merges states that differ only in the names of interchangeable participants.
    ///
    /// In a single search, this replaces the automatic reductions; the full check ignores it. No states
    /// are merged if the order of a program's broadcast may matter.
    #[arg(long, help_heading = heading::SEARCH, hide_short_help = true)]
    pub(crate) symmetry: bool,
    /// The memory limit for all searches together, in MiB.
    ///
    /// The default is 2048. For a design, it is that of `design check`.
    #[arg(long, value_name = "MB")]
    #[arg(help_heading = heading::SEARCH, hide_short_help = true)]
    #[arg(value_parser = numbers::memory())]
    pub(crate) memory: Option<u32>,
}

impl Settings {
    /// The search of a run with these settings.
    pub(crate) fn query(&self, scenario: &Scenario, origin: Origin) -> Result<Query, Problem> {
        self.check_conflicts()?;
        let mut query = self.schedules.query(scenario, origin)?;
        query.settings.budget.unbounded = self.unbounded;
        query.settings.states = self.states;
        if self.is_full_check() {
            query.settings.budget.all_votes =
                self.schedules.participants.all_votes().unwrap_or(true);
        }
        let (goal, method) = (Goal::of_text(&self.goal), self.method());
        Ok(Query { method, ..query }.with_goal(goal).with_skip(self.skip))
    }

    /// Returns whether no flag selects a single search.
    pub(crate) fn is_full_check(&self) -> bool {
        let Schedules { budget, timing, .. } = &self.schedules;
        let settings = SearchSettings {
            budget: Budget { unbounded: self.unbounded, ..budget.given },
            goal: Goal::of_text(&self.goal),
            refusals: self.refusals,
            ..SearchSettings::default()
        };
        !settings.selects_single_search(budget.has_count() || timing.is_some())
    }

    /// Returns the job that answers a query with these flags.
    pub(crate) fn job(&self, query: &Query) -> JobBuilder {
        if self.is_full_check() {
            let job = JobBuilder::full(query.clone());
            return if self.schedules.participants.has_count() { job.given_size() } else { job };
        }

        let mut job = JobBuilder::from(query.clone());
        if let Some(refusals) = self.refusals {
            job = job.refusals(refusals);
        }
        if let Some(timing) = self.schedules.timing {
            job = job.timing(timing.into());
        }
        job
    }

    /// Returns the search method that the flags select.
    pub(crate) const fn method(&self) -> Method {
        if self.no_reduction { Method::Exact } else { Method::Automatic }
    }
}

impl Schedules {
    /// The search of a run with these settings, for violated properties.
    pub(crate) fn query(&self, scenario: &Scenario, origin: Origin) -> Result<Query, Problem> {
        let is_lab_saga = origin == Origin::Lab && scenario.info().family == ProtocolFamily::Saga;
        Ok(Query::new(self.participants.for_search(scenario)?)
            .with_budget(Budget {
                work_failures: self
                    .budget
                    .count(FaultKind::Fail)
                    .unwrap_or_else(|| is_lab_saga.into()),
                all_votes: self.participants.all_votes().unwrap_or(origin != Origin::Run),
                ..self.budget.given
            })
            .with_timing(self.timing.map_or(Timing::Synchronous, Timing::from))
            .with_grain(self.grain.into())
            .with_symmetry(self.symmetry)
            .with_limits(limits(self.memory.unwrap_or(MEMORY))))
    }
}

/// Returns the search limits for a memory limit in MiB.
pub(crate) fn limits(memory: u32) -> Limits {
    Limits { bytes: u64::from(memory) << 20, ..Limits::default() }
}

/// A search engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Engine {
    Ours,
    Stateright,
}

/// How many faults and repairs there may be: a flag for each kind that a search budgets.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FaultBudget {
    pub(super) given: Budget,
    /// Whether the count of each kind appears on the command line, indexed by [`FaultKind`].
    is_explicit: [bool; FaultKind::COUNT],
}

impl FaultBudget {
    /// Returns whether the command line has a count for any kind of fault, even 0.
    fn has_count(&self) -> bool {
        self.is_explicit.contains(&true)
    }

    /// Returns the count for a kind of fault, or `None` if its flag is absent.
    pub(super) fn count(&self, kind: FaultKind) -> Option<u8> {
        self.is_explicit[kind as usize].then(|| self.given.count(kind))
    }
}

const PARTIAL_CUTS: &str = "partial-cuts";
const TIMEOUTS: &str = "timeouts";
const TOTAL_FAILURE: &str = "total-failure";

impl Arguments for FaultBudget {
    fn augment_args(command: Command) -> Command {
        let rare = |id| Arg::new(id).long(id).help_heading(heading::FAULTS).hide_short_help(true);
        let count = |id: &'static str| {
            rare(id).value_name("K").value_parser(numbers::within(id, 0..=u8::MAX))
        };
        let switch = |id| rare(id).action(ArgAction::SetTrue);

        let counts = BUDGET_KINDS.iter().map(|info| match info.kind {
            FaultKind::Fail => count(info.id)
                .help(format!("{} [default: 1 for a saga that you wrote, else 0]", info.about)),
            kind => count(info.id)
                .aliases(alias(kind))
                .default_value("0")
                .help(info.about)
                .hide_short_help(!is_common(kind)),
        });

        command
            .args(counts)
            .arg(switch(PARTIAL_CUTS).help(
                "Allows the cuts from --cuts to be one-way, to separate any two groups, and to overlap",
            ))
            .arg(count(TIMEOUTS).help("Maximum number of timeouts [default: unlimited]"))
            .arg(switch(TOTAL_FAILURE).help("Allows every process to crash"))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

/// Returns the word that reports use for a kind of fault, if its flag has another.
const fn alias(kind: FaultKind) -> Option<&'static str> {
    match kind {
        FaultKind::Recover => Some("restarts"),
        FaultKind::Cut => Some("partitions"),
        _ => None,
    }
}

/// Returns whether `-h` lists the flag for a kind of fault.
const fn is_common(kind: FaultKind) -> bool {
    use FaultKind::{Crash, Cut, Drop, Duplicate, Recover};
    matches!(kind, Crash | Recover | Drop | Duplicate | Cut)
}

impl FromArgMatches for FaultBudget {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let mut budget = Budget {
            timeouts: matches.get_one(TIMEOUTS).copied(),
            total_failure: matches.get_flag(TOTAL_FAILURE),
            partial_cuts: matches.get_flag(PARTIAL_CUTS),
            ..Budget::default()
        };
        let mut is_explicit = [false; FaultKind::COUNT];
        for info in BUDGET_KINDS {
            is_explicit[info.kind as usize] =
                matches.value_source(info.id) == Some(ValueSource::CommandLine);
            if let (Some(count), Some(given)) =
                (budget.count_mut(info.kind), matches.get_one(info.id))
            {
                *count = *given;
            }
        }
        Ok(Self { given: budget, is_explicit })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = Self::from_arg_matches(matches)?;
        Ok(())
    }
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum TimingName {
    Sync,
    Async,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum GrainName {
    Effect,
    Step,
}

impl From<TimingName> for Timing {
    fn from(name: TimingName) -> Self {
        match name {
            TimingName::Sync => Self::Synchronous,
            TimingName::Async => Self::Asynchronous,
        }
    }
}

impl From<GrainName> for Grain {
    fn from(name: GrainName) -> Self {
        match name {
            GrainName::Effect => Self::Effect,
            GrainName::Step => Self::Step,
        }
    }
}

#[derive(Debug, Arguments)]
pub(crate) struct Shrink {
    /// A link, a bare code, a library name or a file.
    pub(crate) scenario: String,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
pub(crate) struct Table {
    /// Checks only this protocol or variant.
    #[arg(long, value_name = "PROTOCOL")]
    pub(crate) protocol: Option<String>,
    /// The memory limit for each search, in MiB.
    #[arg(long, value_name = "MB", default_value = "2048")]
    #[arg(help_heading = heading::SEARCH, hide_short_help = true)]
    #[arg(value_parser = numbers::memory())]
    pub(crate) memory: u32,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}
