//! Finds the runs that the search lets pass, although only the author can tell whether they do
//! harm.

use std::collections::BTreeSet;

use coordinator_workflow::{TaskId, TaskSet};

use super::{
    recording::{End, Recording, Role, To},
    tree::{Edge, Event, Node, Tree},
};
use crate::{Caution, CautionKind, error::quoted, words::listed};

/// The effects of the run to a node.
#[derive(Clone, Copy, Default)]
struct Past {
    parent: Option<usize>,
    /// The requests that may have taken effect, and that no compensation has undone since.
    applied: TaskSet,
    /// The requests whose compensation has been called since they were made, whatever its outcome.
    withdrawn: TaskSet,
    /// The requests whose compensation has succeeded since they were made.
    undone: TaskSet,
    /// The requests that have failed.
    failed: TaskSet,
}

/// The requests that may stay applied if a run continues without faults.
#[derive(Clone, Copy)]
struct Left {
    sometimes: TaskSet,
    always: TaskSet,
}

/// A recording with the effects of the run to each node.
struct Runs<'a> {
    tree: &'a Tree<'a>,
    pasts: Vec<Past>,
    /// The requests that each task undoes.
    links: Vec<TaskSet>,
}

/// Returns the cautions that follow from a recording without a search.
pub(super) fn all(recording: &Recording, tree: &Tree<'_>) -> Vec<Caution> {
    let runs = Runs::new(tree);
    let reuses = runs.reuses().into_iter().map(|(line, step)| reuse(line, step));
    let repeats = runs.repeats().into_iter().map(|(line, name)| repeat(line, name));

    let skipped = Vec::from_iter(runs.skipped_by_alerts());
    let alerts = skipped.chunk_by(|one, next| one.0 == next.0).map(|group| {
        let (line, alert) = group[0].0;
        failed_alert(line, alert, &group.iter().map(|(_, name)| *name).collect::<Vec<_>>())
    });

    let is_new = |caution: &Caution| {
        recording
            .cautions
            .iter()
            .all(|own| (own.kind, &own.tasks) != (caution.kind, &caution.tasks))
    };
    let doubled = runs.unmeasured().into_iter().map(|(line, step)| doubled(line, step));
    let fallbacks = runs.undeclared_fallbacks().into_iter().map(undeclared_fallback);

    let found = reuses.chain(repeats).chain(alerts).chain(doubled.filter(is_new)).chain(fallbacks);
    recording.cautions.iter().cloned().chain(found).collect()
}

fn doubled(line: u32, step: &str) -> Caution {
    let message = format!(
        "{} is skipped for one result, and applied several times for another",
        quoted(step)
    );
    Caution::new(CautionKind::RepeatedRequest, line, &message, "Send the request once")
        .about([step])
}

fn undeclared_fallback(((line, fallback), step): ((u32, &str), &str)) -> Caution {
    let (name, failed) = (quoted(fallback), quoted(step));
    let message = format!(
        "{name} runs only after a failure, such as that of {failed}, and both can stay applied"
    );
    let fix = format!("If {name} takes the place of {failed}, declare that in `fallbacks`");
    Caution::new(CautionKind::UndeclaredFallback, line, &message, &fix).about([step, fallback])
}

fn reuse(line: u32, step: &str) -> Caution {
    let message = format!(
        "{} can be applied twice, because this request and an earlier one both stay in effect",
        quoted(step)
    );
    let fix = "Undo the earlier request first. If you want both, declare two calls with `where`";
    Caution::new(CautionKind::ReusedStep, line, &message, fix).about([step])
}

fn repeat(line: u32, compensation: &str) -> Caution {
    let name = quoted(compensation);
    let message =
        format!("{name} is called again after it has succeeded, so it can undo its step twice");
    let fix = format!("Call {name} once or, if a repeat has no effect, list it in `idempotent`");
    Caution::new(CautionKind::RepeatedCompensation, line, &message, &fix).about([compensation])
}

fn failed_alert(line: u32, alert: &str, compensations: &[&str]) -> Caution {
    let skipped: Vec<_> = compensations.iter().copied().map(quoted).collect();
    let (name, skipped) = (quoted(alert), listed(&skipped, "and"));
    let message = format!(
        "If {name} fails here, the function skips {skipped}, so the saga can stay half done"
    );
    let fix = format!("Catch the error of {name} and continue the rollback, or roll back first");
    Caution::new(CautionKind::UnguardedAlert, line, &message, &fix)
        .about([alert].into_iter().chain(compensations.iter().copied()))
}

impl<'a> Runs<'a> {
    fn new(tree: &'a Tree<'a>) -> Self {
        let tasks = &tree.tasks;
        let link = |id| tasks.linked(TaskId(id), |step| &step.compensation);
        let links: Vec<_> = (0..=u8::MAX).take(tasks.all.len()).map(link).collect();
        let undone_by = |task: TaskId| links[usize::from(task.0)];

        let mut pasts = vec![Past::default(); tree.nodes.len()];
        for (index, node) in tree.nodes.iter().enumerate() {
            let mut past = pasts[index];
            past.applied = past.applied | node.abandons.iter().copied().collect();
            for &(task, _) in &node.calls {
                past.withdrawn = (past.withdrawn - TaskSet::one(task)) | undone_by(task);
                past.undone = past.undone - TaskSet::one(task);
            }
            pasts[index] = past;

            for edge in &node.edges {
                let To::Node(child) = edge.to else { continue };
                let applied = match edge.event {
                    Event::Result(task, _) => (past.applied - undone_by(task)) | TaskSet::one(task),
                    Event::Failure(task, failure)
                        if tasks.get(task).uncertain_error(failure).is_some() =>
                    {
                        past.applied | TaskSet::one(task)
                    }
                    _ => past.applied,
                };
                let undone = match edge.event {
                    Event::Result(task, _) if tasks.get(task).has_effect() => {
                        past.undone | (undone_by(task) & node.called)
                    }
                    _ => past.undone,
                };
                let failed = match edge.event {
                    Event::Failure(task, _) => past.failed | TaskSet::one(task),
                    _ => past.failed,
                };
                pasts[child] = Past { parent: Some(index), applied, undone, failed, ..past };
            }
        }
        Self { tree, pasts, links }
    }

    /// Returns the line and the name of the latest call of a task in the run to a node.
    fn call(&self, index: usize, task: TaskId) -> Option<(u32, &'a str)> {
        let run = std::iter::successors(Some(index), |node| self.pasts[*node].parent);
        let mut calls = run.flat_map(|node| &self.tree.nodes[node].calls);
        let (_, line) = calls.find(|(own, _)| *own == task)?;
        Some((*line, &self.tree.tasks.get(task).declared?.name))
    }

    /// Returns the calls that reuse a step, and that an ending keeps together with another request
    /// of that step.
    fn reuses(&self) -> BTreeSet<(u32, &'a str)> {
        let mut calls = BTreeSet::new();
        for (index, (node, past)) in self.tree.nodes.iter().zip(&self.pasts).enumerate() {
            if node.is_known && node.end.is_some() {
                let reused = self.tree.reused(node, past.applied - past.withdrawn);
                calls.extend(reused.iter().filter_map(|task| self.call(index, task)));
            }
        }
        calls
    }

    /// Returns the calls of the [unmeasured](Tree::unmeasured) requests.
    fn unmeasured(&self) -> BTreeSet<(u32, &'a str)> {
        let mut calls = BTreeSet::new();
        for (index, node) in self.tree.nodes.iter().enumerate() {
            let tasks = self.tree.unmeasured(node);
            calls.extend(tasks.iter().filter_map(|task| self.call(index, task)));
        }
        calls
    }

    /// Returns the calls of steps that only a failure reaches, each with an optional step that has
    /// failed, and that a successful run may leave applied beside it.
    fn undeclared_fallbacks(&self) -> BTreeSet<((u32, &'a str), &'a str)> {
        let step =
            |task: TaskId| self.tree.tasks.get(task).declared.filter(|it| it.role == Role::Step);
        let faultless = self.tree.nodes.iter().filter(|node| !node.has_fault);
        let called = faultless.fold(TaskSet::EMPTY, |all, node| all | node.called);
        let usual: BTreeSet<&str> = called.iter().filter_map(step).map(|it| &*it.name).collect();
        let is_fallback = |task: &TaskId| step(*task).is_some_and(|it| !usual.contains(&*it.name));

        let mut found = BTreeSet::new();
        for (index, (node, past)) in self.tree.nodes.iter().zip(&self.pasts).enumerate() {
            if !matches!(node.end, Some(End::Succeeded {})) {
                continue;
            }
            let failed = (past.applied & past.failed).iter().filter_map(step);
            for failed in failed.filter(|it| it.optional) {
                let is_other = |(_, name): &(u32, &str)| {
                    *name != failed.name && failed.fallback.as_deref() != Some(name)
                };
                let calls =
                    node.held.iter().filter(is_fallback).filter_map(|it| self.call(index, it));
                found.extend(calls.filter(is_other).map(|call| (call, &*failed.name)));
            }
        }
        found
    }

    /// Returns the calls of compensations whose request is already undone, unless the user has
    /// declared them idempotent.
    fn repeats(&self) -> BTreeSet<(u32, &'a str)> {
        let mut calls = BTreeSet::new();
        for (node, past) in self.tree.nodes.iter().zip(&self.pasts) {
            for &(task, line) in &node.calls {
                let is_repeat = !(self.links[usize::from(task.0)] & past.undone).is_empty();
                let declared = self.tree.tasks.get(task).declared;
                let repeated = declared.filter(|it| is_repeat && it.idempotent != Some(true));
                calls.extend(repeated.map(|it| (line, &*it.name)));
            }
        }
        calls
    }

    /// Returns the requests that are left after each node, or `None` if no ending follows it
    /// without a fault.
    fn left(&self) -> Vec<Option<Left>> {
        let mut left = vec![None; self.pasts.len()];
        for (index, node) in self.tree.nodes.iter().enumerate().rev() {
            let applied = self.pasts[index].applied;
            left[index] = if node.end.is_some() {
                node.is_known.then_some(Left { sometimes: applied, always: applied })
            } else {
                Left::after(&left, node.edges.iter().filter(|edge| !edge.is_fault))
            };
        }
        left
    }

    /// Returns the calls of handovers, each with a compensation that follows its success but not
    /// its failure.
    fn skipped_by_alerts(&self) -> BTreeSet<((u32, &'a str), &'a str)> {
        let tasks = &self.tree.tasks;
        let left = self.left();
        let compensation = |step| tasks.get(step).declared?.compensation.as_deref();

        let mut found = BTreeSet::new();
        for (index, node) in self.tree.nodes.iter().enumerate() {
            let begun = self.pasts[index].applied | node.pending.iter().copied().collect();
            let pending = node.pending.iter().copied();
            for alert in pending.filter(|task| tasks.get(*task).role() == Some(Role::Handover)) {
                let steps = self.left_by_failure(&left, node, alert) & begun;
                let names = steps.iter().filter_map(compensation);
                found.extend(names.filter_map(|name| Some((self.call(index, alert)?, name))));
            }
        }
        found
    }

    /// Returns the requests that are left only if a call fails at a node, or if a timer cancels it
    /// there.
    fn left_by_failure(&self, left: &[Option<Left>], node: &Node<'_>, call: TaskId) -> TaskSet {
        let is_success =
            |edge: &&Edge<'_>| matches!(edge.event, Event::Result(task, _) if task == call);
        let Some(usual) = Left::after(left, node.edges.iter().filter(is_success)) else {
            return TaskSet::EMPTY;
        };

        let failures = node.edges.iter().filter(|edge| match edge.event {
            Event::Failure(task, _) => task == call,
            Event::Result(..) if edge.is_fault => {
                self.tree.child(edge.to).is_some_and(|child| child.abandons.contains(&call))
            }
            _ => false,
        });
        failures.filter_map(|edge| Left::after(left, [edge])).fold(TaskSet::EMPTY, |all, own| {
            all | (own.sometimes - usual.sometimes) | (own.always - usual.always)
        })
    }
}

impl Left {
    /// Returns the requests that are left if a run takes one of these edges, given those for each
    /// node.
    fn after<'a>(
        left: &[Option<Self>],
        edges: impl IntoIterator<Item = &'a Edge<'a>>,
    ) -> Option<Self> {
        let children = edges.into_iter().filter_map(|edge| match edge.to {
            To::Node(child) => left[child],
            To::Retry | To::Skip => None,
        });
        children.reduce(|one, other| Self {
            sometimes: one.sometimes | other.sometimes,
            always: one.always & other.always,
        })
    }
}
