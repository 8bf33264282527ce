//! The named conditions that a search can look for.

use alloc::{borrow::Cow, format, string::String};

use coordinator_protocols::protocol::{
    Decision, OutcomeStatus, ProcessId, ProcessSet, ProtocolInfo, Setup, Status,
};

use super::state_name;

/// A condition on the processes that are up after a step.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Condition {
    /// Every process that needs the outcome is running and knows it.
    EverybodyKnows,
    /// At least one running process is in doubt, and no running process knows the outcome.
    NobodyKnows,
    /// Exactly one running process knows the outcome. All other running processes (at least one)
    /// are in doubt.
    OneKnows,
    /// One process has committed and another has aborted, whether or not the protocol guarantees
    /// agreement. Unlike the property, this ignores processes that have since crashed.
    Split,
    /// A running process holds locks while every leader is down.
    LockedOut,
    /// A running process is in the named state, which is one of [`ProtocolInfo::states`].
    State(Cow<'static, str>),
}

impl Condition {
    /// Parses a state goal for a protocol. Unlike [`Goal::named`], this recognises the states of a
    /// Lab program.
    pub(in crate::explore) fn of_state(text: &str, info: &ProtocolInfo) -> Option<Self> {
        info.state_meant_by(state_name(text)?).cloned().map(Self::State)
    }

    /// Returns whether the condition holds. `status` returns the state of a process, or `None` if
    /// it is down.
    pub fn holds<'a>(
        &self,
        setup: &Setup,
        status: impl Fn(ProcessId) -> Option<&'a Status>,
    ) -> bool {
        let stands =
            |id, outcome_status| status(id).is_some_and(|it| it.outcome_status == outcome_status);
        let count = |is: &dyn Fn(&Status) -> bool| {
            setup.ids().filter(|id| status(*id).is_some_and(is)).count()
        };
        let knows = |it: &Status| matches!(it.outcome_status, OutcomeStatus::Decided(_));
        let doubts = |it: &Status| it.outcome_status == OutcomeStatus::InDoubt;

        match self {
            Self::EverybodyKnows => {
                let settled =
                    |it: &Status| knows(it) || it.outcome_status == OutcomeStatus::NotInvolved;
                count(&knows) > 0 && count(&settled) == setup.processes.len()
            }
            Self::NobodyKnows => count(&doubts) > 0 && count(&knows) == 0,
            Self::OneKnows => {
                let others = count(&doubts);
                count(&knows) == 1 && others > 0 && count(&|_| true) == others + 1
            }
            Self::Split => [Decision::Commit, Decision::Abort]
                .map(OutcomeStatus::Decided)
                .into_iter()
                .all(|outcome_status| setup.ids().any(|id| stands(id, outcome_status))),
            Self::LockedOut => {
                let leaders = setup.leaders();
                count(&|it| it.locks) > 0
                    && !leaders.is_empty()
                    && leaders.into_iter().all(|id| status(id).is_none())
            }
            Self::State(name) => count(&|it| it.state == *name) > 0,
        }
    }

    /// Returns a sentence explaining how the condition holds, and the processes involved.
    pub fn words<'a>(
        &self,
        setup: &Setup,
        status: impl Fn(ProcessId) -> Option<&'a Status>,
    ) -> (String, ProcessSet) {
        let those = |is: &dyn Fn(&Status) -> bool| -> ProcessSet {
            setup.ids().filter(|id| status(*id).is_some_and(is)).collect()
        };
        let decided = |decision| those(&|it| it.outcome_status == OutcomeStatus::Decided(decision));
        let knowing = decided(Decision::Commit).union(decided(Decision::Abort));
        let doubting = those(&|it| it.outcome_status == OutcomeStatus::InDoubt);

        match self {
            Self::EverybodyKnows => {
                (format!("All know the outcome: {}.", setup.display_names(knowing)), knowing)
            }
            Self::NobodyKnows => (
                format!(
                    "In doubt: {}. No live process knows the outcome.",
                    setup.display_names(doubting)
                ),
                doubting,
            ),
            Self::OneKnows => (
                format!(
                    "{} knows the outcome. In doubt: {}.",
                    setup.display_names(knowing),
                    setup.display_names(doubting)
                ),
                knowing,
            ),
            Self::Split => {
                let [commit, abort] = [Decision::Commit, Decision::Abort].map(decided);
                let why = format!(
                    "Committed: {}. Aborted: {}.",
                    setup.display_names(commit),
                    setup.display_names(abort)
                );
                (why, knowing)
            }
            Self::LockedOut => {
                let holding = those(&|it| it.locks);
                let why = format!(
                    "Holding locks: {}. Down: {}.",
                    setup.display_names(holding),
                    setup.display_names(setup.leaders())
                );
                (why, holding)
            }
            Self::State(name) => {
                let there = those(&|it| it.state == *name);
                (format!("In state {name}: {}.", setup.display_names(there)), there)
            }
        }
    }
}
