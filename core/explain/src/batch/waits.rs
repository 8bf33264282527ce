//! Divides the blocked runs of a batch by their cause.

use coordinator_engine::trace::Trace;
use serde::{Deserialize, Serialize};

use super::Group;
use crate::compare::ModelLimit;

/// The runs of [`Tally::blocked`](super::Tally::blocked), in two disjoint groups.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Waits {
    /// The runs that no [`ModelLimit`] explains.
    pub blocked: Option<Group>,
    /// The runs that wait only because of a [`ModelLimit`].
    pub limited: Option<Group>,
}

impl Waits {
    /// Counts a run that ends blocked.
    pub(super) fn count(&mut self, seed: u32, trace: &Trace) {
        let is_limited = ModelLimit::of(trace).is_some();
        let group = if is_limited { &mut self.limited } else { &mut self.blocked };
        *group = Group::sum(*group, Some(Group { runs: 1, seed }));
    }

    /// Adds the runs of `other`, which must cover different seeds.
    pub fn merge(&mut self, other: Self) {
        self.blocked = Group::sum(self.blocked, other.blocked);
        self.limited = Group::sum(self.limited, other.limited);
    }
}
