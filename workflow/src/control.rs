//! The interface of the two control flows: the states of a definition, and the reactions of
//! recorded code.

use alloc::{string::String, vec::Vec};

use crate::{Completion, Event, Execution, Interruption, StateId, Workflow};

/// The rules that an execution follows. [`Workflow::control`] selects them.
pub(crate) trait Control {
    /// Runs a new execution until it waits or ends.
    fn start(&self, workflow: &Workflow, execution: &mut Execution, events: &mut Vec<Event>);

    /// Implements [`Execution::default_branch`] for the choice at `state`.
    fn default_branch(
        &self,
        workflow: &Workflow,
        state: StateId,
        possible: &[u8],
        is_first_visit: bool,
    ) -> Option<u8>;

    /// Implements [`Execution::may_interrupt`].
    fn may_interrupt(
        &self,
        workflow: &Workflow,
        execution: &Execution,
        interruption: Interruption,
    ) -> bool;

    /// Carries out an interruption, which must be possible.
    fn interrupt(
        &self,
        workflow: &Workflow,
        execution: &mut Execution,
        interruption: Interruption,
        events: &mut Vec<Event>,
    );

    /// Implements [`Execution::completion`].
    fn completion(&self, workflow: &Workflow, execution: &Execution) -> Option<Completion>;

    /// Implements [`Workflow::has_choices`].
    fn has_choices(&self) -> bool;

    /// Describes a choice as a clause, given the names of its state and of the next one.
    fn describe_choice(&self, choice: &str, next: &str) -> String;

    /// Returns the properties that a search depends on.
    fn properties(&self) -> Properties;
}

/// The properties of a control flow that a search depends on.
#[expect(clippy::struct_excessive_bools, reason = "the properties are independent")]
pub(crate) struct Properties {
    /// Whether some runs are known to be missing, so that no search is complete.
    pub(crate) is_partial: bool,
    /// Whether an execution continues after a crash of its process.
    pub(crate) survives_crash: bool,
    /// The interruption that stands for such a crash.
    pub(crate) crash: Option<Interruption>,
    /// The branch of every choice that adds nothing to the cost or the description of a run.
    pub(crate) usual_branch: Option<u8>,
    /// Whether no task can finish while a choice is pending.
    pub(crate) choices_block_tasks: bool,
    /// Whether an execution can react to the order in which concurrent tasks finish.
    pub(crate) observes_order: bool,
    /// Whether an ending states its own outcome. Otherwise the outcome is inferred from the path.
    pub(crate) declares_outcome: bool,
}
