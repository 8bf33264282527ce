//! The view of a search state on which goals are evaluated.

use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet, Setup, Status};

use super::{REST, Row, Schedules, processes::Activity};
use crate::{analysis::verdict::Monitor, goal::StateView};

/// A state and its blocked processes.
pub(super) struct Searched<'a> {
    pub(super) schedules: &'a Schedules,
    pub(super) state: &'a Row,
    pub(super) blocked: ProcessSet,
}

impl StateView for Searched<'_> {
    fn setup(&self) -> &Setup {
        &self.schedules.setup
    }

    fn monitor(&self) -> &Monitor {
        self.schedules.environments.monitor(self.state[REST])
    }

    fn own_status(&self, id: ProcessId) -> Option<&Status> {
        let node = self.schedules.node(self.state, id);
        (node.activity != Activity::Down).then_some(&node.status)
    }

    fn deciders(&self, decision: Decision) -> ProcessSet {
        self.schedules.environments.facts(self.state[REST]).deciders(decision)
    }

    fn blocked(&self) -> ProcessSet {
        self.blocked
    }

    fn is_violated(&self) -> bool {
        self.schedules.environments.facts(self.state[REST]).violated & self.schedules.covered != 0
    }

    fn at_end(&self) -> Option<bool> {
        None
    }
}
