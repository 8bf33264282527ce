//! Derives the effects that each run of a recording must have, and those that it must not exceed.
//!
//! A fault cannot add to the effects that a saga wants. If a run makes more requests of a step than
//! it could have made without the fault, the further ones replace earlier ones. That tells a retry
//! with a new key from the next item. The exception is a handler that uses a step for a purpose of
//! its own, after another call has failed.

use std::{cmp::Reverse, collections::BTreeSet};

use coordinator_workflow::{TaskId, TaskSet};

use super::{
    recording::{End, Role, To},
    tree::{Chosen, Edge, Event, Node, Tree},
};

/// The facts from which the duties of a node follow.
#[derive(Clone, Copy, Default)]
pub(super) struct Tally {
    /// Like [`Node::ahead`], but with the steps on every side of each choice.
    possible: TaskSet,
    /// The steps that any continuation without faults calls.
    reachable: TaskSet,
    /// Those of them that it can reach with only the first result of each call.
    ordinary: TaskSet,
    /// The steps that the run has called, or that a fault has kept it from calling.
    owed: TaskSet,
    /// For each step, the requests that the run could have made without the first fault that
    /// followed one of them.
    planned: TaskSet,
    /// The planned requests of a failed step that only another result leads to, until the run gets
    /// such a result.
    unclaimed: TaskSet,
    /// The requests that were not planned, and that come from the line of an earlier request of
    /// their step.
    redone: TaskSet,
    /// For each step, the requests that would have been enough, had a result or a test after one of
    /// them been different.
    enough: TaskSet,
    /// Whether a loop over a stand-in has several items, each of which a test may skip.
    has_items: bool,
    /// The calls that have failed or were abandoned.
    failed: TaskSet,
    /// The requests that were not planned, and that followed the failure of another call while
    /// their step was in effect.
    reused: TaskSet,
    /// Whether a call that had failed was made again after such a request, as in a retry of several
    /// calls.
    has_restarted: bool,
    pub(super) has_handover: bool,
}

/// The effects that an ending expects. Only `limits` applies to one that reports a failure.
pub(super) struct Duties {
    pub(super) required: TaskSet,
    /// The steps that a fallback has replaced.
    pub(super) replaced: TaskSet,
    /// A request of each step that was made anew, and the number of that step's requests that may
    /// be in effect.
    pub(super) limits: Vec<(TaskId, u8)>,
}

impl Node<'_> {
    /// Returns whether the run can succeed from here, and has called every step that it could still
    /// reach.
    pub(super) fn has_called_every_step(&self) -> bool {
        self.ahead.is_some() && ((self.tally.reachable | self.tally.owed) - self.called).is_empty()
    }
}

impl Tree<'_> {
    fn steps(&self) -> TaskSet {
        self.tasks.select(|task| task.role() == Some(Role::Step))
    }

    /// Returns whether an event is a sample result other than the first.
    fn is_alternative(&self, event: Event<'_>) -> bool {
        matches!(event, Event::Result(task, 1..) if self.tasks.sought(task).is_none())
    }

    /// Derives the facts about the continuations of each node.
    pub(super) fn look_ahead(&mut self) {
        let steps = self.steps();
        for index in (0..self.nodes.len()).rev() {
            let node = &self.nodes[index];
            let own = node.tasks() & steps;

            let usual = node.edges.iter().filter(|edge| !edge.is_fault);
            let first = usual.clone().filter(|edge| !self.is_alternative(edge.event));
            let ordinary = first
                .filter_map(|edge| self.child(edge.to))
                .fold(own, |all, child| all | child.tally.ordinary);
            let children = usual.filter_map(|edge| self.child(edge.to));
            let reachable = children.clone().fold(own, |all, child| all | child.tally.reachable);

            let join = |(ahead, possible): (TaskSet, TaskSet),
                        (other_ahead, other_possible): (TaskSet, TaskSet)| {
                let possible = if node.is_choice() {
                    possible | other_possible
                } else {
                    possible & other_possible
                };
                (ahead & other_ahead, possible)
            };
            let later = match node.end {
                Some(End::Succeeded {}) => Some((TaskSet::EMPTY, TaskSet::EMPTY)),
                _ => children
                    .filter_map(|child| Some((child.ahead?, child.tally.possible)))
                    .reduce(join),
            };

            let node = &mut self.nodes[index];
            node.tally.reachable = reachable;
            node.tally.ordinary = ordinary;
            if let Some((ahead, possible)) = later {
                node.ahead = Some(ahead | own);
                node.tally.possible = possible | own;
            }
        }
    }

    /// Derives the facts about the run to each node. Call this after [`Self::look_ahead`].
    pub(super) fn look_back(&mut self) {
        let steps = self.steps();
        let handovers = self.tasks.select(|task| task.role() == Some(Role::Handover));
        for index in 0..self.nodes.len() {
            let redone = self.redone(&self.nodes[index]);
            self.nodes[index].tally = self.with_reuse(&self.nodes[index]);

            let node = &mut self.nodes[index];
            node.tally.has_handover |= intersects(node.tasks(), handovers);
            node.called = node.called | (node.tasks() & steps);
            node.tally.owed = node.tally.owed | node.called;
            node.tally.redone = node.tally.redone | redone;

            let Node { called, tally, has_fault, .. } = *node;
            let ahead = node.ahead.unwrap_or_default();
            let conditional = tally.possible - ahead;
            let begun = self
                .groups
                .iter()
                .filter(|group| intersects(**group, called) && !intersects(**group, tally.planned));
            let planned =
                begun.fold(tally.planned, |all, group| all | (*group & (called | tally.reachable)));

            for Edge { to, is_fault, event } in node.edges.clone() {
                let To::Node(child) = to else { continue };
                let unclaimed = match event {
                    Event::Failure(task, _) => {
                        let group = self.groups.iter().find(|group| group.contains(task));
                        let spare = planned - tally.planned - called - tally.ordinary;
                        tally.unclaimed | (spare & group.copied().unwrap_or_default())
                    }
                    _ if self.is_alternative(event) => TaskSet::EMPTY,
                    _ => tally.unclaimed,
                };

                let enough = self.enough(&self.nodes[index], event);
                let child = &mut self.nodes[child];
                let Tally { possible, reachable, ordinary, .. } = child.tally;
                child.called = called;
                child.has_fault = has_fault || is_fault;
                child.tally = Tally { possible, reachable, ordinary, unclaimed, enough, ..tally };
                child.tally.has_items |= matches!(event, Event::Choice(_, Chosen::Items(2..)));
                if let Event::Failure(task, _) = event {
                    child.tally.failed.insert(task);
                }

                if is_fault {
                    // A fault that skips a choice skips its steps too, unless it leads to one side
                    // of it.
                    let takes_a_side =
                        child.ahead.is_some_and(|later| intersects(later, conditional));
                    let lost = if takes_a_side { TaskSet::EMPTY } else { conditional - possible };
                    child.tally.owed = tally.owed | ahead | lost;
                    child.tally.planned = planned;
                }
            }
        }
    }

    /// Returns [`Tally::enough`] after an event at a node.
    fn enough(&self, node: &Node<'_>, event: Event<'_>) -> TaskSet {
        let later = |group: TaskSet| match event {
            // A step that only other results lead to may be needed once for each of them.
            Event::Result(task, _) if self.is_alternative(event) => (group.contains(task)
                || intersects(group, self.nodes[0].tally.ordinary))
            .then_some(node.tally.ordinary),
            Event::Choice(_, Chosen::Test(_)) => node.ahead,
            _ => None,
        };

        let begun = self.groups.iter().filter(|group| {
            intersects(**group, node.called) && !intersects(**group, node.tally.enough)
        });
        begun
            .filter_map(|group| Some(*group & (node.called | later(*group)?)))
            .fold(node.tally.enough, |all, group| all | group)
    }

    /// Returns the number of requests among the tasks of one step.
    fn count(&self, tasks: TaskSet) -> usize {
        tasks.iter().map(|task| self.tasks.get(task).number).collect::<BTreeSet<_>>().len()
    }

    /// Returns the steps whose loop a test can end in success after a request, as that of a retry
    /// does.
    ///
    /// A test that only skips an item differs in that it also comes before the first request.
    pub(super) fn retried_by_test(&self) -> TaskSet {
        let tests =
            self.nodes.iter().filter(|node| !node.has_fault).filter_map(|node| {
                match node.edges.first()?.event {
                    Event::Choice(line, Chosen::Test(_)) => Some((line, node)),
                    _ => None,
                }
            });

        let is_retried = |group: &&TaskSet| {
            let early: BTreeSet<u32> = tests
                .clone()
                .filter(|(_, node)| !intersects(**group, node.called))
                .map(|(line, _)| line)
                .collect();
            tests.clone().filter(|(line, _)| !early.contains(line)).any(|(_, node)| {
                let sides = node
                    .edges
                    .iter()
                    .filter_map(|edge| self.child(edge.to))
                    .filter(|side| side.ahead.is_some());
                let mut continues = sides.map(|side| intersects(**group, side.tally.reachable));
                continues.next().is_some_and(|first| continues.any(|other| other != first))
            })
        };

        self.groups.iter().filter(is_retried).fold(TaskSet::EMPTY, |all, group| all | *group)
    }

    /// Returns a request that stays in effect at an ending, and may either repeat another or have a
    /// purpose of its own.
    pub(super) fn surplus(&self, node: &Node<'_>, retried: TaskSet) -> Option<TaskId> {
        let Tally { planned, enough, has_items, has_handover, .. } = node.tally;
        let may_keep = matches!(node.end?, End::Succeeded {}) || has_handover;
        if !may_keep {
            return None;
        }

        let wanted = if node.has_fault { planned } else { enough };
        let group = self.groups.iter().copied().find(|&group| {
            (!has_items || node.has_fault || intersects(group, retried))
                && !is_reused(node, group)
                && (1..self.count(group & node.held)).contains(&self.count(group & wanted))
                && !self.duties(node).limits.iter().any(|&(step, _)| group.contains(step))
        })?;
        ((group & node.held) - wanted).iter().next()
    }

    /// Returns the last request of each step that a successful run without faults makes several times,
    /// although the first result of each call leads to none.
    pub(super) fn unmeasured(&self, node: &Node<'_>) -> TaskSet {
        let is_usual = !node.has_fault && matches!(node.end, Some(End::Succeeded {}));
        let groups = self.groups.iter().copied().filter(|&group| {
            is_usual
                && !intersects(group, self.nodes[0].tally.ordinary)
                && self.count(group & node.held) > 1
        });
        groups.filter_map(|group| (group & node.held).iter().last()).collect()
    }

    /// Returns the requests that reuse a step, and that an ending keeps together with another
    /// request of that step.
    pub(super) fn reused(&self, node: &Node<'_>, kept: TaskSet) -> TaskSet {
        let groups = self.groups.iter().copied();
        groups
            .filter(|&group| is_reused(node, group) && self.count(group & kept) > 1)
            .fold(TaskSet::EMPTY, |all, group| all | (group & kept & node.tally.reused))
    }

    /// Returns the tally of a node with its own reuse of steps, given the steps that were called
    /// before it.
    fn with_reuse(&self, node: &Node<'_>) -> Tally {
        let mut tally = node.tally;
        let name = |task: TaskId| self.tasks.get(task).declared.map(|declared| &declared.name);
        let abandoned = node.abandons.iter().copied().filter(|task| name(*task).is_some());
        tally.failed = tally.failed | abandoned.collect();
        if tally.planned.is_empty() {
            return tally;
        }

        let mut called = node.called;
        for &(task, _) in &node.calls {
            let group = self.groups.iter().find(|group| group.contains(task));
            let earlier = group.copied().unwrap_or_default() & called;
            if !tally.planned.contains(task)
                && !tally.failed.is_empty()
                && !earlier.is_empty()
                && (earlier - (node.held - tally.failed)).is_empty()
            {
                tally.reused.insert(task);
            }
            tally.has_restarted |= !tally.reused.is_empty()
                && tally.failed.iter().any(|failed| name(failed) == name(task));
            called.insert(task);
        }
        tally
    }

    /// Returns the calls that a node adds to [`Tally::redone`], given the steps that were called
    /// before it.
    fn redone(&self, node: &Node<'_>) -> TaskSet {
        let is_redone = |(task, line): &&(TaskId, u32)| {
            let group = self.groups.iter().find(|group| group.contains(*task));
            let group = group.filter(|group| intersects(**group, node.tally.planned));
            let earlier = group.copied().unwrap_or_default() & node.called;
            earlier.iter().any(|other| self.tasks.get(other).line == *line)
        };
        node.calls.iter().filter(is_redone).map(|&(task, _)| task).collect::<TaskSet>()
            - node.tally.planned
    }

    /// Returns the tasks whose request has succeeded as another task, because it had other options.
    ///
    /// The model cannot see that one repeats the other. The step must therefore be idempotent
    /// anyway, and no compensation may have used up its key.
    fn superseded(&self, node: &Node<'_>) -> TaskSet {
        let is_repeated = |task: &TaskId| {
            let group =
                self.groups.iter().find(|group| group.contains(*task)).copied().unwrap_or_default();
            (group & node.held).iter().map(|held| self.tasks.get(held)).any(|request| {
                request.number == self.tasks.get(*task).number
                    && (request.retrier().is_some()
                        || request
                            .declared
                            .is_some_and(|declared| declared.idempotent == Some(true)))
            })
        };
        (node.called - node.held)
            .iter()
            .filter(|task| !node.has_undone && is_repeated(task))
            .collect()
    }

    /// Returns the duties of a run that ends at a node.
    pub(super) fn duties(&self, node: &Node<'_>) -> Duties {
        let tasks = &self.tasks;
        let count = |set| self.count(set);
        let replaced =
            node.called.iter().map(|task| tasks.linked(task, |declared| &declared.fallback));
        let mut replaced = replaced.fold(TaskSet::EMPTY, |all, steps| all | steps);
        let mut owed = node.tally.owed;
        let mut limits = Vec::new();

        for &group in &self.groups {
            let made = group & node.called;
            let planned = count(group & (node.tally.planned - node.tally.unclaimed));
            // A handler may also use a step for a purpose of its own, as when it saves another
            // status.
            let is_retry =
                intersects(made, ((made & node.tally.planned) - node.held) | node.tally.redone);
            if planned == 0 || count(made) <= planned || !is_retry || is_reused(node, group) {
                continue;
            }

            let wanted = planned.saturating_sub(count(group & replaced));
            // Requests that are in effect are kept first, and then the latest.
            let mut kept: Vec<TaskId> = (made - replaced).iter().collect();
            kept.sort_by_key(|task| Reverse((node.held.contains(*task), *task)));
            kept.truncate(wanted);
            match (kept.first(), u8::try_from(wanted)) {
                (Some(step), Ok(limit)) => limits.push((*step, limit)),
                _ => replaced = replaced | made,
            }
            owed = (owed - group) | kept.into_iter().collect();
        }

        let optional = tasks.select(|task| task.declared.is_some_and(|declared| declared.optional));
        Duties { required: owed - optional - replaced - self.superseded(node), replaced, limits }
    }
}

/// Returns whether every further request of a step has a purpose of its own, in the run that ends
/// at a node.
fn is_reused(node: &Node<'_>, group: TaskSet) -> bool {
    let Tally { planned, reused, has_restarted, .. } = node.tally;
    intersects(group, reused)
        && ((group & node.called) - planned - reused).is_empty()
        && !has_restarted
        && !node.has_replacement
}

fn intersects(one: TaskSet, other: TaskSet) -> bool {
    !(one & other).is_empty()
}
