//! The control flow of a saga that is written as code. Links store it as JSON, so fields and
//! variants may only be added.

mod effects;
mod validate;

use alloc::{string::String, vec, vec::Vec};

pub use effects::{Effects, Lookup};
use serde::{Deserialize, Serialize};

use crate::{Execution, Interruption, Move, Run, StateId, TaskId, TaskSet, Workflow};

/// A function's reaction to each input, as recorded from its runs.
///
/// Code can react differently at every wait, and to every order of its concurrent calls, which the
/// states of a [`Definition`](crate::Definition) cannot express. The definition then provides the
/// tasks and their retriers, and its other control flow is only a picture.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Reactions {
    /// The name of the kit that made the recording.
    pub kit: String,
    /// Whether the function continues after a crash of its process. If not,
    /// [a deadline](crate::Interruption::Deadline) stands for such a crash.
    pub is_durable: bool,
    /// Whether the recording is known not to cover the function, so that no search of it is
    /// complete.
    pub is_partial: bool,
    /// The tasks that belong to the recovery from a failure.
    pub recovery: Vec<TaskId>,
    /// The choice whose branches lead to states that are named after an [`Input::Branch`]. Branch 0
    /// is the usual case.
    pub choice: Option<StateId>,
    /// The reactions. Each leads only to earlier ones, and the last one starts the function.
    pub nodes: Vec<Reaction>,
    /// The relations between the requests. A model of version 2 lacks them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub effects: Option<Effects>,
}

/// The actions of a function from one input until it waits for the next.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Reaction {
    /// The tasks that it stops waiting for.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub abandons: Vec<TaskId>,
    /// The tasks that it calls, each with the line of the call.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub calls: Vec<(TaskId, u32)>,
    /// The recorded inputs, with the usual one first. A search that needs any other is incomplete.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub edges: Vec<(Input, Target)>,
    /// The ending, which abandons the calls in progress.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub end: Option<End>,
    /// For an ending, one of the [requests](Effects::requests) of a step, and how many of them may
    /// be in effect. Each limit is at least 1.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub limits: Vec<(TaskId, u8)>,
    /// For a failed ending, the step whose own error it passes on, if no other step was left to
    /// call and no undo was attempted. The saga is then complete if every step that it has called
    /// is in effect.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lost_reply: Option<TaskId>,
}

/// An event that a function reacts to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Input {
    /// A task succeeds.
    Success(TaskId),
    /// A task fails and is not retried. The index is that of its first failure with the same error.
    Failure(TaskId, u8),
    /// [The choice](Reactions::choice) takes this branch. It comes before any other input.
    Branch(u8),
    /// Like a branch, but takes the function off its successful path.
    Detour(u8),
    /// The user cancels.
    Cancellation,
}

/// The continuation after an input.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Target {
    /// The reaction with this index.
    Node(u16),
    /// The function repeats the failed call, without a limit.
    Retry,
    /// The input is outside the stated bounds of the recording.
    Skip,
}

/// The ending of a function, with the state that names it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum End {
    /// It reports success, and so expects the first steps to be in effect and the second ones not
    /// to be.
    Succeeded(StateId, Vec<TaskId>, Vec<TaskId>),
    /// It reports a failure.
    Failed(StateId),
    /// It waits for something that cannot happen.
    Stuck(StateId),
    /// It raises an error after which its engine runs it again, forever.
    FailedTask(StateId),
}

impl End {
    pub(crate) const fn state(&self) -> StateId {
        let (Self::Succeeded(state, ..)
        | Self::Failed(state)
        | Self::Stuck(state)
        | Self::FailedTask(state)) = self;
        *state
    }
}

impl Input {
    pub(crate) const fn branch(self) -> Option<u8> {
        if let Self::Branch(branch) | Self::Detour(branch) = self { Some(branch) } else { None }
    }
}

impl Reaction {
    fn successors(&self) -> impl Iterator<Item = usize> {
        self.edges.iter().filter_map(|(_, target)| match target {
            Target::Node(node) => Some(usize::from(*node)),
            Target::Retry | Target::Skip => None,
        })
    }
}

impl Reactions {
    /// The maximum number of reactions.
    pub const MAX_NODES: usize = 50_000;

    /// Returns the tasks that one run can call more than once.
    pub(crate) fn repeatable(&self) -> TaskSet {
        let (mut reached, mut repeatable) = (Vec::<TaskSet>::new(), TaskSet::EMPTY);
        for node in &self.nodes {
            let later = node.successors().fold(TaskSet::EMPTY, |all, next| all | reached[next]);
            let own: TaskSet = node.calls.iter().map(|(task, _)| *task).collect();
            repeatable = repeatable | (own & later);
            reached.push(own | later);
        }
        repeatable
    }

    /// Returns the tasks that a run without faults can call.
    pub(crate) fn faultless(&self) -> TaskSet {
        let mut reached = Vec::<TaskSet>::new();
        for node in &self.nodes {
            let later = node.edges.iter().map(|edge| match *edge {
                (Input::Success(_) | Input::Branch(_) | Input::Detour(_), Target::Node(next)) => {
                    reached[usize::from(next)]
                }
                _ => TaskSet::EMPTY,
            });
            let own: TaskSet = node.calls.iter().map(|(task, _)| *task).collect();
            reached.push(later.fold(own, |all, tasks| all | tasks));
        }

        reached.pop().unwrap_or(TaskSet::EMPTY)
    }

    /// Returns a copy with only the marked reactions. An input that leads to any other reaction is
    /// skipped.
    fn keep(&self, is_kept: &[bool]) -> Self {
        let mut indices: Vec<Option<u16>> = vec![None; self.nodes.len()];
        let mut nodes = Vec::new();
        for (old, node) in self.nodes.iter().enumerate().filter(|(old, _)| is_kept[*old]) {
            let edge = |&(input, target): &(Input, Target)| match target {
                Target::Node(next) => {
                    (input, indices[usize::from(next)].map_or(Target::Skip, Target::Node))
                }
                Target::Retry | Target::Skip => (input, target),
            };
            let edges = node.edges.iter().map(edge).collect();
            indices[old] = u16::try_from(nodes.len()).ok();
            nodes.push(Reaction { edges, ..node.clone() });
        }

        let Self { kit, is_durable, recovery, choice, .. } = self;
        let (kit, recovery, effects) = (kit.clone(), recovery.clone(), self.effects.clone());
        Self {
            kit,
            is_durable: *is_durable,
            is_partial: true,
            recovery,
            choice: *choice,
            nodes,
            effects,
        }
    }
}

impl Workflow {
    /// Returns the workflow with only the reactions that a run needs, for a link that has no room
    /// for the others.
    #[must_use]
    pub fn restricted_to(&self, run: &Run) -> Self {
        let Some(reactions) = self.reactions() else { return self.clone() };

        let (mut is_kept, mut events) = (vec![false; reactions.nodes.len()], Vec::new());
        let mut execution = Execution::start(self, &mut events);
        for next in run.moves.iter().copied().map(Some).chain([None]) {
            if let Some(node) = execution.node() {
                is_kept[usize::from(node)] = true;
            }
            if let Some(next) = next {
                execution.apply(self, next, &mut events);
            }
        }

        if let Some(start) = is_kept.last_mut() {
            *start = true;
        }
        self.replacing(reactions.keep(&is_kept))
    }

    /// Returns whether an interruption stands for the crash of the process that runs recorded code.
    pub fn is_crash(&self, interruption: Interruption) -> bool {
        self.control().properties().crash == Some(interruption)
    }

    /// Returns whether a move is the usual branch of recorded code, which is not worth a mention.
    pub(crate) fn is_usual(&self, next: Move) -> bool {
        matches!(next, Move::Choose { branch, .. } if self.control().properties().usual_branch == Some(branch))
    }
}
