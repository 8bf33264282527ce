//! The operations that apply to a run, for pages and commands that accept every kind of run.

use core::fmt;

use super::Draft;
use crate::program::RunKind;

/// The operations that apply to a run, as returned by [`Draft::capabilities`].
///
/// An error is a sentence without an initial capital or a full stop. It gives the reason, and the
/// place where the user can do this instead.
///
/// ```
/// # use coordinator_engine::scenario::first_run;
/// let scenario = first_run();
/// let capabilities = scenario.capabilities();
/// assert!(capabilities.has_costs());
/// assert_eq!(capabilities.can_compare(), Ok(()));
/// ```
#[derive(Clone, Copy)]
pub struct Capabilities<'a> {
    kind: RunKind<'a>,
}

impl Draft {
    /// Returns the operations that apply to this run.
    pub fn capabilities(&self) -> Capabilities<'_> {
        Capabilities { kind: self.kind() }
    }

    /// Returns the kind of the run.
    pub fn kind(&self) -> RunKind<'_> {
        RunKind::of(self.program.as_ref(), self.protocol.is_custom())
    }
}

impl Capabilities<'_> {
    /// Returns whether the costs of the run mean anything. They are counted up to a decision.
    pub const fn has_costs(self) -> bool {
        self.kind.has_decisions()
    }

    /// Returns whether the scenario sets the participants, their votes and the timing. A design's
    /// source does that itself.
    pub const fn has_settings(self) -> bool {
        self.kind.has_decisions()
    }

    /// Returns whether a crash must be followed by a restart. A design's rules cannot be judged
    /// while a role is down.
    pub const fn needs_restarts(self) -> bool {
        !self.kind.has_decisions()
    }

    /// Returns whether the protocol is a user's code, whose states have the names that its author
    /// chose.
    pub const fn has_source(self) -> bool {
        self.kind.has_source()
    }

    /// Returns whether a link or a file of the run contains a user's source, or what a user's program
    /// has replied. That of a saga contains only a model of it.
    pub const fn reveals_source(self) -> bool {
        matches!(self.kind, RunKind::Lab(_) | RunKind::External(_) | RunKind::Design(_))
    }

    /// Checks that a [goal](crate::goal) can describe the run.
    pub const fn can_have_goal(self) -> Result<(), &'static str> {
        if self.kind.has_decisions() {
            return Ok(());
        }
        Err("a service design has its own search: \
             check it in the Lab, or use `coordinator design check`")
    }

    /// Checks that the model checker can search every schedule of the run.
    pub const fn can_search(self) -> Result<(), &'static str> {
        if self.is_replay_only() {
            return Err(
                "a recording contains only the replies of one run, so it cannot be searched: \
                        run the model checker on the program itself",
            );
        }
        self.can_have_goal()
    }

    /// Checks that the run can be shown beside other protocols, under the same faults.
    pub const fn can_compare(self) -> Result<(), &'static str> {
        if self.has_costs() {
            return Ok(());
        }
        Err("a service design has no decisions or costs to compare: \
             check it in the Lab, or use `coordinator design check`")
    }

    /// Checks that the run can be repeated with other seeds and random faults, to compare their
    /// outcomes and costs.
    pub const fn can_batch(self) -> Result<(), &'static str> {
        if self.is_replay_only() {
            return Err(
                "a recording contains only the replies of one run, so it cannot be run with other seeds or \
                        random faults: run the model checker on the program itself",
            );
        }
        self.can_compare()
    }

    /// Returns whether the code of the processes is missing, so that no other schedule can be
    /// tried.
    const fn is_replay_only(self) -> bool {
        match self.kind {
            RunKind::External(external) => external.is_recording,
            RunKind::BuiltIn
            | RunKind::Custom
            | RunKind::Lab(_)
            | RunKind::Workflow(_)
            | RunKind::Design(_) => false,
        }
    }
}

impl fmt::Debug for Capabilities<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Capabilities").finish_non_exhaustive()
    }
}
