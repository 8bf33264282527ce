//! The behaviours of a user's protocol that can hide a violation from the rules.

use coordinator_protocols::protocol::Role;
use serde::{Deserialize, Serialize};

/// The blind spots that one or more runs have had. Each gives a pass a caveat or a warning.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BlindSpots {
    /// The role of a process that has left the transaction without ever entering a decided state,
    /// although its decision matters. It may have acted on an outcome that no rule has seen, because
    /// a kit reports only the last state of a handler.
    pub undeclared_decider: Option<Role>,
    /// The role of a saga's leader that has recorded the effect of a step. It records only the
    /// effects that it has heard of, so no rule sees a step whose reply is lost.
    pub second_hand_recorder: Option<Role>,
}

impl BlindSpots {
    /// Adds the blind spots of other runs.
    pub(crate) fn extend(&mut self, other: Self) {
        self.undeclared_decider = self.undeclared_decider.or(other.undeclared_decider);
        self.second_hand_recorder = self.second_hand_recorder.or(other.second_hand_recorder);
    }
}
