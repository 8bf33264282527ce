//! The state of a whole design, and the moves that lead from it.

use alloc::vec::Vec;

use super::{
    parts::{Change, Parts},
    table::{Id, id},
};
use crate::{Assumption, Halt, Origin, limit::COPIES};

/// A state whose parts are numbered.
#[derive(Default)]
pub(super) struct State {
    /// The values of each role.
    pub(super) values: Vec<Id>,
    /// In ascending order.
    pub(super) stacks: Vec<Id>,
    /// The broker's events, by role. A role's events are in ascending order, unless it handles them
    /// `in order`.
    pub(super) waiting: Vec<Id>,
    /// The `once` jobs that have started, in ascending order.
    pub(super) spent: Vec<Id>,
}

/// A choice of the scheduler.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Action {
    /// This stack continues.
    Continue(Id),
    /// This event is delivered.
    Deliver(Id),
    /// This event is delivered, and keeps waiting.
    Duplicate(Id),
    /// This job starts.
    Start(Id),
    /// This role, which has memory, crashes.
    Restart(usize),
}

impl Action {
    pub(super) fn is_fault(self) -> bool {
        matches!(self, Self::Duplicate(_) | Self::Restart(_))
    }

    /// Returns whether `eventually` may rely on the action.
    pub(super) fn is_owed(self, parts: &Parts<'_>) -> bool {
        !self.is_fault() && !matches!(self, Self::Start(job) if parts.trigger(job).is_optional())
    }
}

fn insert(sorted: &mut Vec<Id>, item: Id) {
    sorted.insert(sorted.partition_point(|&it| it < item), item);
}

fn remove(list: &mut Vec<Id>, item: Id) {
    list.remove(list.iter().position(|&it| it == item).expect("the action is enabled"));
}

impl State {
    /// Writes the state as one list, which is how it is stored.
    pub(super) fn pack(&self, packed: &mut Vec<Id>) {
        packed.clear();
        for list in [&self.values, &self.stacks, &self.waiting, &self.spent] {
            packed.push(id(list.len()));
            packed.extend_from_slice(list);
        }
    }

    pub(super) fn unpack(mut packed: &[Id]) -> Self {
        let [values, stacks, waiting, spent] = core::array::from_fn(|_| {
            let (list, rest) = packed[1..].split_at(packed[0] as usize);
            packed = rest;
            list.to_vec()
        });
        Self { values, stacks, waiting, spent }
    }

    fn copy_from(&mut self, other: &Self) {
        self.values.clone_from(&other.values);
        self.stacks.clone_from(&other.stacks);
        self.waiting.clone_from(&other.waiting);
        self.spent.clone_from(&other.spent);
    }

    /// Returns the first message of each stack with this origin.
    fn roots(&self, parts: &Parts<'_>, origin: Origin) -> impl Iterator<Item = Id> {
        let summaries = self.stacks.iter().map(|&stack| parts.summary(stack));
        summaries.filter(move |it| it.origin == origin).map(|it| it.root)
    }

    /// Returns whether further faults would let retries queue one event without end.
    pub(super) fn is_crowded(&self) -> bool {
        self.waiting
            .iter()
            .any(|event| self.waiting.iter().filter(|&it| it == event).count() > COPIES)
    }

    fn is_busy(&self, parts: &Parts<'_>, role: usize) -> bool {
        let mut work = self.roots(parts, Origin::Event).chain(self.roots(parts, Origin::Job));
        parts.design.roles[role].assumes(Assumption::OneWorker)
            && work.any(|it| parts.role(it) == role)
    }

    fn can_deliver(&self, parts: &mut Parts<'_>, position: usize) -> bool {
        let event = self.waiting[position];
        let role = parts.role(event);
        let earlier = self.waiting[..position].iter().copied();
        let is_behind = parts.design.roles[role].assumes(Assumption::InOrder)
            && self.roots(parts, Origin::Event).chain(earlier).any(|it| parts.role(it) == role);
        if is_behind || self.is_busy(parts, role) {
            return false;
        }

        let copies = self.roots(parts, Origin::Event).filter(|&it| it == event).count();
        let is_full = copies >= parts.design.event_copies;
        parts.coverage.cutoffs.event_copies |= is_full;
        !is_full
    }

    /// Returns the watched handlers that are in progress.
    fn running(&self, parts: &Parts<'_>) -> Vec<usize> {
        let frames = || self.stacks.iter().flat_map(|&stack| &parts.stacks[stack].frames);
        let watched =
            (0..parts.design.handlers.len()).filter(|&it| parts.design.handlers[it].is_watched);
        watched
            .filter(|&it| {
                frames().any(|(_, frame)| frame.has_begun() && frame.message.handler == it)
            })
            .collect()
    }

    /// Returns the enabled actions.
    pub(super) fn actions(&self, parts: &mut Parts<'_>) -> Result<Vec<Action>, Halt> {
        let mut actions = Vec::with_capacity(16);
        actions.extend(self.stacks.iter().copied().map(Action::Continue));
        actions.dedup();

        for (position, &event) in self.waiting.iter().enumerate() {
            if self.can_deliver(parts, position) {
                actions.push(Action::Deliver(event));
                if !parts.design.roles[parts.role(event)].assumes(Assumption::NoDuplicates) {
                    actions.push(Action::Duplicate(event));
                }
            }
        }

        let running = self.running(parts);
        for (index, role) in parts.design.roles.iter().enumerate() {
            if !self.is_busy(parts, index) {
                for &job in parts.jobs(index, self.values[index], &running)?.iter() {
                    if self.spent.binary_search(&job).is_err()
                        && self.roots(parts, Origin::Job).all(|it| it != job)
                    {
                        actions.push(Action::Start(job));
                    }
                }
            }

            if role.has_memory() && !role.assumes(Assumption::NoCrashes) {
                actions.push(Action::Restart(index));
            }
        }

        Ok(actions)
    }

    /// Returns whether a change stays within the bound on the late copies of each call.
    pub(super) fn allows(&self, parts: &mut Parts<'_>, change: &Change) -> bool {
        change.abandoned.iter().all(|&call| {
            let late = self.roots(parts, Origin::Late).chain(change.abandoned.iter().copied());
            let copies = late.filter(|&it| it == call).count();
            if copies == 1 {
                return true;
            }

            // Further copies of a call that only reads add no runs that differ.
            let has_effect = parts.design.handler_of(&parts.messages[call]).has_effect();
            let is_beyond = copies > parts.design.late_copies;
            parts.coverage.cutoffs.late_calls |= has_effect && is_beyond;
            has_effect && !is_beyond
        })
    }

    /// Becomes the state that follows `before` when an action of `role` ends in `change`.
    pub(super) fn follow(
        &mut self,
        before: &Self,
        parts: &mut Parts<'_>,
        action: Action,
        role: usize,
        change: &Change,
    ) {
        self.copy_from(before);
        match action {
            Action::Continue(stack) => remove(&mut self.stacks, stack),
            Action::Deliver(event) => remove(&mut self.waiting, event),
            Action::Start(job) if parts.trigger(job).is_once() => insert(&mut self.spent, job),
            Action::Start(_) | Action::Duplicate(_) | Action::Restart(_) => {}
        }
        self.apply(parts, role, change);
    }

    /// Becomes the state that follows `before` when a whole role crashes. Returns false if that
    /// crash is withheld.
    pub(super) fn follow_restart(
        &mut self,
        before: &Self,
        parts: &mut Parts<'_>,
        index: usize,
    ) -> bool {
        let role = &parts.design.roles[index];
        self.copy_from(before);
        self.stacks.clear();
        self.values[index] =
            parts.number_values(index, &role.restarted(&parts.values[before.values[index]]));

        before.stacks.iter().all(|&stack| {
            let change = parts.restart(stack, index);
            self.apply(parts, index, &change);
            change.abandoned.is_empty()
                || !role.assumes(Assumption::NoLateCalls) && before.allows(parts, &change)
        })
    }

    fn apply(&mut self, parts: &mut Parts<'_>, role: usize, change: &Change) {
        if let Some(values) = change.values {
            self.values[role] = values;
        }
        for &stack in &change.stacks {
            insert(&mut self.stacks, stack);
        }
        if let Some(event) = change.published {
            self.enqueue(parts, event, false);
        }
        if let Some(event) = change.requeued {
            self.enqueue(parts, event, true);
        }
    }

    pub(super) fn enqueue(&mut self, parts: &mut Parts<'_>, event: Id, at_head: bool) {
        let index = parts.role(event);
        let role = &parts.design.roles[index];
        let position = if role.assumes(Assumption::InOrder) {
            self.waiting.partition_point(|&it| parts.role(it) < index + usize::from(!at_head))
        } else {
            self.waiting.partition_point(|&it| (parts.role(it), it) < (index, event))
        };

        let (before, after) = self.waiting.split_at(position);
        // A waiting copy can already arrive any number of times, so an identical neighbour adds
        // nothing.
        let has_twin = before.last() == Some(&event) || after.first() == Some(&event);
        if !has_twin || role.assumes(Assumption::NoDuplicates) {
            self.waiting.insert(position, event);
        } else {
            parts.coverage.cutoffs.merged_events = true;
        }
    }
}
