//! Coordinator election, and recovery after all processes have crashed (BHG 7.5). Tracks the states
//! reported to a new coordinator, and which processes have recovered.

use alloc::{vec, vec::Vec};

use super::{COORDINATOR, Cx, View, others};
use crate::protocol::{
    Decision, Fact, FactValue, ProcessId, ProcessSet, Role,
    tally::{Tally, TallyKind},
};

/// The state of an elected coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Lead {
    pub(super) view: View,
    pub(super) stage: Stage,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Stage {
    /// Has asked for states.
    Asking { uncertain: ProcessSet, committable: ProcessSet },
    /// TR4: waits for the uncertain participants to acknowledge PRE-COMMIT.
    Preparing { silent: ProcessSet },
}

/// Returns every participant but this one.
pub(super) fn other_participants(cx: Cx<'_>) -> ProcessSet {
    cx.setup.with_role(Role::Participant).without(ProcessSet::one(cx.me))
}

/// Returns the coordinator of a view.
pub(super) fn owner(cx: Cx<'_>, view: View) -> ProcessId {
    match view {
        0 => COORDINATOR,
        view => ProcessId((view - 1) % cx.setup.participants + 1),
    }
}

/// Returns the next view, or `None` after 2N views. The bound keeps the state space finite, and
/// only false suspicion can reach it.
pub(super) fn next_view(cx: Cx<'_>, view: View) -> Option<View> {
    (view + 1 < 2 * cx.setup.participants).then_some(view + 1)
}

impl Lead {
    /// Returns the processes that have not replied.
    pub(super) fn missing(&self, cx: Cx<'_>) -> ProcessSet {
        match self.stage {
            Stage::Asking { uncertain, committable } => {
                other_participants(cx).without(uncertain.union(committable))
            }
            Stage::Preparing { silent } => silent,
        }
    }

    /// Returns the tally of the round, if a reply is missing.
    pub(super) fn tally(&self, cx: Cx<'_>) -> Option<Tally> {
        let kind = match self.stage {
            Stage::Asking { .. } => TallyKind::Replies,
            Stage::Preparing { .. } => TallyKind::Acks,
        };
        Tally::lacking(kind, self.missing(cx))
    }

    /// Returns the facts to display.
    pub(super) fn facts(&self, cx: Cx<'_>) -> Vec<Fact> {
        let leads = Fact::new("leads", FactValue::Number(u32::from(self.view)));
        let missing = self.missing(cx);
        if missing.is_empty() {
            return vec![leads];
        }

        let name = match self.stage {
            Stage::Asking { .. } => "states missing",
            Stage::Preparing { .. } => "ACKs missing",
        };
        vec![leads, Fact::new(name, FactValue::Processes(missing))]
    }
}

/// The replies that a passively recovered process has received from other recovered processes.
///
/// BHG 7.5, total failure: no process may decide until the last one to fail has recovered. The
/// processes do not know which one that was, so they wait for all to recover. If none has decided,
/// their logs determine the outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Roll {
    undecided: ProcessSet,
    pub(super) committable: bool,
}

impl Roll {
    /// Records a reply, and returns the decision once every process has recovered undecided.
    pub(super) fn record(
        &mut self,
        cx: Cx<'_>,
        from: ProcessId,
        committable: bool,
    ) -> Option<Decision> {
        self.undecided.insert(from);
        self.committable |= committable;

        if self.undecided != others(cx) {
            return None;
        }
        Some(if self.committable { Decision::Commit } else { Decision::Abort })
    }
}
