//! Finds the line at which a run fails. The model merges endings, so only the recording has it.

use coordinator_workflow::{Move, Run, TaskId, Workflow};

use super::{
    recording::{End, Recording, To},
    tree::{Event, Node, Tree},
};
use crate::error::printable;

/// The facts about code that its model does not keep.
#[derive(Default)]
pub(crate) struct Provenance {
    pub(crate) is_pasted: bool,
    /// Whether the roles of pasted code were guesses that nobody confirmed.
    pub(crate) is_unconfirmed: bool,
    pub(crate) endings: Endings,
    /// The names of the calls whose promises the code drops.
    pub(crate) unawaited: Vec<String>,
    /// The names of the pasted functions that stand-ins have replaced.
    pub(crate) replaced: Vec<String>,
}

impl Provenance {
    pub(super) fn new(recording: &Recording, tree: &Tree<'_>) -> Self {
        let unawaited = recording.declared.iter().filter(|call| call.unawaited);
        let unawaited = unawaited.map(|call| call.name.clone()).collect();
        let replaced = recording.replaced.iter().map(|name| printable(name)).collect();
        Self {
            is_pasted: recording.pasted,
            is_unconfirmed: recording.unconfirmed,
            endings: Endings::new(tree),
            unawaited,
            replaced,
        }
    }
}

/// The nodes of a recording, reduced to the outcomes of calls and the lines of failed endings.
#[derive(Default)]
pub(crate) struct Endings(Vec<Fork>);

struct Fork {
    /// Each task, with its failure unless it succeeds, and the node that follows.
    edges: Vec<(TaskId, Option<u8>, usize)>,
    line: u32,
}

impl Endings {
    fn new(tree: &Tree<'_>) -> Self {
        let fork = |node: &Node<'_>| {
            let edges = node.edges.iter().filter_map(|edge| match (edge.event, edge.to) {
                (Event::Result(task, _), To::Node(next)) => Some((task, None, next)),
                (Event::Failure(task, failure), To::Node(next)) => {
                    Some((task, Some(failure), next))
                }
                _ => None,
            });
            let line = if let Some(End::Failed { line, .. }) = node.end { *line } else { 0 };
            Fork { edges: edges.collect(), line }
        };
        Self(tree.nodes.iter().map(fork).collect())
    }

    /// Returns the line of the ending, if it is a failure and the outcomes of the calls alone lead
    /// to it.
    pub(crate) fn line(&self, workflow: &Workflow, run: &Run) -> Option<u32> {
        let mut fork = self.0.first()?;
        for &next in &run.moves {
            let Move::Finish { task, failure } = next else { return None };
            // The recording does not show the attempts that an engine makes.
            if failure.is_some()
                && !workflow.state(workflow.caller(task)).kind.retriers().is_empty()
            {
                return None;
            }

            let failures = &workflow.task(task).failures;
            let error = |index: Option<u8>| failures.get(usize::from(index?))?.error.as_ref();
            let (.., child) = fork.edges.iter().find(|&&(own, recorded, _)| {
                let is_same_error = error(failure).is_some() && error(recorded) == error(failure);
                own == task && (recorded == failure || is_same_error)
            })?;
            fork = self.0.get(*child)?;
        }
        Some(fork.line).filter(|line| *line > 0)
    }
}
