//! Play's challenges: goals that the user tries to reach by breaking a run.
//!
//! Learn's grader judges a run, and the model checker says whether a goal can be reached at all. A
//! challenge stores neither result.

mod baseline;
mod list;
mod setup;
#[cfg(test)]
pub(crate) mod tests;

use std::rc::Rc;

use coordinator_engine::{
    explore::{Goal, SearchSettings},
    fault::{FAULTS, FaultKind},
    goal::{Expression, TraceCursor},
    scenario::{Draft, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::{compare::ModelLimit, report::SearchResult, rule_sheet::ChangedRule};
use coordinator_learn::{
    judge::{self, Breach, VOTE},
    progress::Mark,
};
use coordinator_protocols::protocol::{Convention, WorkOutcome};
use coordinator_worker::messages::Checked;

use super::model::{labels, run::Run, system::Family};
use baseline::baseline;
pub(crate) use list::{COUNT, Track};
use setup::{BALLOTS, Case, Setup};

/// The memory limit of a search, in MiB. One click should not exhaust the memory of a phone.
const MEMORY: u32 = 512;

/// A goal, with the system and the faults by which to reach it.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Challenge {
    /// The key in the saved progress, which must never change.
    pub(crate) id: &'static str,
    pub(crate) title: &'static str,
    setup: Setup,
    pub(crate) allowed: Allowed,
    /// A condition that a search accepts.
    goal: &'static str,
    /// The settings of the search, as in a link to the Check page.
    bounds: &'static str,
    /// The size at which the search is quick.
    case: Case,
    pub(crate) hint: &'static str,
    /// A known mistake, and the same challenge in a system that makes it.
    pub(crate) mistake: Option<(&'static str, &'static Self)>,
}

/// The faults that count in a challenge. Votes and the order of events are always free.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Allowed {
    /// Crashes, after which a machine stays down.
    Crashes,
    /// Every fault that leaves the logs intact.
    AllButLogDamage,
}

impl Allowed {
    pub(crate) const fn sentence(self) -> &'static str {
        match self {
            Self::Crashes => "Only crashes count.",
            Self::AllButLogDamage => "Any fault counts, except damage to a log.",
        }
    }

    /// Returns the ids of the allowed changes, as an exercise lists them.
    fn ids(self) -> Vec<String> {
        use FaultKind::{Advance, Crash, Deliver, Finish, LoseLog, SetBackLog};

        let faults = FAULTS.iter().filter(|info| match self {
            Self::Crashes => matches!(info.kind, Crash | Deliver | Advance | Finish),
            Self::AllButLogDamage => !matches!(info.kind, LoseLog | SetBackLog),
        });
        faults.map(|info| info.id).chain([VOTE]).map(String::from).collect()
    }
}

/// The result of the user's changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Attempt {
    /// The goal is not on screen, or the user did not bring it about.
    Open,
    Solved,
    /// The user reached the goal, but broke an assumption to do so.
    OutsideRules(Breach),
    /// The run waits, as the goal asks, but the published protocol would not.
    AtModelLimit,
    /// The user's faults reach the goal, but under a rule that the user has changed.
    ChangedRule,
    /// The user has changed a rule, and the goal needs none of their faults.
    RuleAlone,
}

impl Attempt {
    /// Says why a run that shows the goal earns no mark. A user who has chosen no challenge hears
    /// only of a near miss in the challenge's own system.
    pub(crate) fn warning(self, challenge: &Challenge, has_chosen: bool) -> Option<String> {
        let reason = match self {
            Self::Open | Self::Solved => return None,
            Self::OutsideRules(Breach::Protocol | Breach::Participants | Breach::Timing)
            | Self::RuleAlone
                if !has_chosen =>
            {
                return None;
            }
            Self::OutsideRules(breach) => &broken_assumption(challenge, breach),
            Self::AtModelLimit => "it waits only at a limit of this model",
            Self::ChangedRule => "you changed a rule",
            Self::RuleAlone => "you changed a rule, but the goal must need your own faults",
        };
        Some(if has_chosen {
            format!("This run does not count: {reason}. Choose the challenge to start again.")
        } else {
            format!("This run shows the goal, but {reason}. Choose the challenge to try it.")
        })
    }
}

impl Challenge {
    /// Judges a run at a cursor. `earlier` are the runs from which the user made it.
    pub(crate) fn judge(&self, earlier: &[Rc<Run>], run: &Run, cursor: u32) -> Attempt {
        if earlier.is_empty() || !self.is_on_screen(run, cursor) {
            return Attempt::Open;
        }

        let scenario = run.scenario();
        let has_new_rule = earlier.iter().any(|start| start.scenario().options != scenario.options)
            && !ChangedRule::all(scenario).is_empty();
        if !earlier.iter().any(|start| self.needs_user(start, run)) {
            return if has_new_rule { Attempt::RuleAlone } else { Attempt::Open };
        }

        match self.breach(scenario) {
            Some(Breach::Protocol) if has_new_rule => Attempt::ChangedRule,
            Some(breach) => Attempt::OutsideRules(breach),
            None if self.rests_on_limit(&run.trace) => Attempt::AtModelLimit,
            None => Attempt::Solved,
        }
    }

    /// Returns whether the goal holds at a cursor.
    fn is_on_screen(&self, run: &Run, cursor: u32) -> bool {
        let moment = TraceCursor::new(&run.trace, cursor, Convention::RStar);
        self.goal_in(run.scenario()).is_some_and(|goal| goal.holds(&moment))
    }

    /// Returns whether `run` would miss the goal without the user's changes since `start`.
    fn needs_user(&self, start: &Run, run: &Run) -> bool {
        if self.is_reached_in(&start.trace) {
            return false;
        }

        let Some(without) = baseline(start.scenario(), run.scenario()) else { return false };
        // The start is known to miss the goal, so it needs no replay.
        without == *start.scenario() || !self.is_reached_in(&simulate(&without))
    }

    /// Returns whether the goal is to block, and only a limit of the model blocks a run.
    fn rests_on_limit(&self, trace: &Trace) -> bool {
        self.goal.contains("blocked") && ModelLimit::of(trace).is_some()
    }

    /// Returns whether the user has changed the faults, the votes or the order of a run in the
    /// challenge's system. `earlier` are the runs from which the user made it.
    pub(crate) fn is_attempted(&self, earlier: &[Rc<Run>], run: &Run) -> bool {
        let scenario = run.scenario();
        let is_changed = |start: &Rc<Run>| {
            baseline(start.scenario(), scenario).is_some_and(|without| without != *scenario)
        };
        earlier.iter().any(is_changed)
            && self.is_about(scenario)
            && *scenario != self.start(scenario)
    }

    /// Returns whether a run is an attempt that never reaches the goal within the rules.
    pub(crate) fn is_missed(&self, earlier: &[Rc<Run>], run: &Run) -> bool {
        self.is_attempted(earlier, run)
            && (!self.is_reached_in(&run.trace) || self.breach(run.scenario()).is_some())
    }

    /// Returns whether a scenario has the challenge's protocol, options and transactions.
    pub(crate) fn is_about(&self, scenario: &Scenario) -> bool {
        !matches!(self.breach(scenario), Some(Breach::Protocol | Breach::Participants))
    }

    /// Returns the fault-free run. It keeps the size of `current`, unless that lacks a process that
    /// the hint names.
    pub(crate) fn start(&self, current: &Scenario) -> Scenario {
        let setup = self.setup();
        if Family::of(&setup) == Some(Family::Isolation) || current.votes.len() < setup.votes.len()
        {
            return setup;
        }
        self.resized(setup, current)
    }

    /// Returns the run and the settings with which the checker tries the challenge.
    pub(crate) fn search(&self) -> (Scenario, SearchSettings) {
        let case = self.setup.scenario(self.case).expect("the list is valid");
        let bounds = SearchSettings::parse(self.bounds).expect("the list is valid");
        (case, SearchSettings { goal: Goal::of_text(self.goal), memory: MEMORY, ..bounds })
    }

    /// Describes the size of the search, as in `3 databases`.
    pub(crate) fn size(&self) -> String {
        let (case, _) = self.search();
        let noun = Family::of(&case).map_or("participant", Family::participant);
        labels::count(case.votes.len(), noun, &format!("{noun}s"))
    }

    /// Describes the size and the faults of the search, as in `3 databases and at most 2 crashes`.
    pub(crate) fn scope(&self) -> String {
        let (case, SearchSettings { budget, .. }) = self.search();
        let size = self.size();

        let Some(place) = case.info().option(BALLOTS) else {
            return format!("{size} and {budget}");
        };
        let ballots = labels::count(case.options.get(place).into(), "ballot", "ballots");
        format!("{size}, {ballots} per leader and {budget}")
    }

    fn setup(&self) -> Scenario {
        self.setup.scenario(Case::Whole).expect("the list is valid")
    }

    fn resized(&self, setup: Scenario, like: &Scenario) -> Scenario {
        let votes = vec![WorkOutcome::Done; like.votes.len()];
        let resized = Draft { votes, ..setup.draft() }.build().ok();
        resized.filter(|resized| self.goal_in(resized).is_some()).unwrap_or(setup)
    }

    /// Parses the goal. Returns `None` if it names a process or a state that the scenario lacks.
    fn goal_in(&self, scenario: &Scenario) -> Option<Expression> {
        judge::expression(self.goal, scenario).ok()
    }

    /// Returns whether the goal holds at any moment of a run.
    fn is_reached_in(&self, trace: &Trace) -> bool {
        self.goal_in(&trace.scenario).is_some_and(|goal| {
            // `ever` does not accept a named property, whose violation lasts to the end anyway.
            let ever = if goal.searchable().is_ok() { Expression::Ever(goal.into()) } else { goal };
            ever.holds(&TraceCursor::at_end(trace)) && !self.rests_on_limit(trace)
        })
    }

    /// Returns the first assumption that a scenario breaks.
    fn breach(&self, scenario: &Scenario) -> Option<Breach> {
        let setup = self.resized(self.setup(), scenario);
        let mut start = setup.draft();

        // A workload holds the order of its statements, which the user chooses.
        if start.script == scenario.script {
            start.workload.clone_from(&scenario.workload);
        }
        // A run that was carried over from another protocol keeps its initiator.
        if start.protocol == scenario.protocol
            && let Some(place) = setup.info().option("initiator")
        {
            start.options.set(place, scenario.options.get(place));
        }
        // The lessons and most examples of Paxos Commit have its default placement.
        if start.protocol == scenario.protocol
            && let Some(place) = setup.info().option("machines")
            && scenario.options.get(place) == setup.info().options[place].default
        {
            start.options.set(place, scenario.options.get(place));
        }

        let start = start.build().unwrap_or(setup);
        judge::breaches(Some(&self.allowed.ids()), &start, scenario).first().copied()
    }
}

impl Track {
    /// Returns the challenges to list beside a scenario. If that makes a challenge's mistake, the
    /// list has the mistake too.
    pub(crate) fn listed(&'static self, scenario: &Scenario) -> [&'static Challenge; COUNT] {
        self.challenges.each_ref().map(|challenge| {
            let mistaken = challenge.mistake.map(|(_, mistaken)| mistaken);
            mistaken.filter(|mistaken| mistaken.is_about(scenario)).unwrap_or(challenge)
        })
    }

    /// Returns whether `challenge` needs a fresh run, because this one breaks its rules or has
    /// already reached a goal.
    pub(crate) fn needs_start(&self, challenge: &Challenge, run: &Run) -> bool {
        challenge.breach(run.scenario()).is_some()
            || challenge.rests_on_limit(&run.trace)
            || self.challenges.iter().any(|other| other.is_reached_in(&run.trace))
    }
}

/// Returns the mark that the result of a search earns. An inconclusive search earns none.
pub(crate) fn mark_of(checked: &Checked) -> Option<Mark> {
    if checked.report.result == SearchResult::Found {
        Some(Mark::Shown)
    } else {
        checked.rules_out_goal().then_some(Mark::RuledOut)
    }
}

/// Returns a clause that names the assumption that a run breaks.
fn broken_assumption(challenge: &Challenge, breach: Breach) -> String {
    let setup = challenge.setup();
    let variant = setup.info().variant_of(&setup.options).name;
    let protocol = format!("“{variant}” with its usual settings");

    let assumption = match breach {
        Breach::Protocol => &protocol,
        Breach::Participants => "its own participants and transactions",
        Breach::Timing => "the default timing",
        Breach::Fault(FaultKind::LoseLog | FaultKind::SetBackLog) => {
            "that a log survives every crash"
        }
        Breach::Fault(FaultKind::Cut | FaultKind::Heal) => "that the network never splits",
        Breach::Fault(FaultKind::Drop) => "that no message is lost",
        Breach::Fault(FaultKind::Delay | FaultKind::Fire) => "that messages arrive on time",
        Breach::Fault(FaultKind::Recover) => "that a crashed machine stays down",
        _ => "that crashes are the only faults",
    };
    format!("the challenge assumes {assumption}")
}
