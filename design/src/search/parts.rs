//! The numbered parts of states, and the results of running code on them, each computed once.

use alloc::{rc::Rc, vec::Vec};

use super::{
    limits::SearchLimits,
    slice::Slice,
    table::{Id, Map, Table},
    tally::Coverage,
};
use crate::{
    Design, Halt, Limit, Message, Origin, Trigger, Value,
    evaluate::{Scope, members},
    margins::Margin,
    moves::{self, Move, Outcome, Stack},
};

/// The cost of one operation of the interpreter, relative to copying one id of a state.
pub(super) const OPERATION: usize = 32;

/// An [`Outcome`] whose parts are numbered.
pub(super) struct Change {
    pub(super) faults: u32,
    pub(super) values: Option<Id>,
    pub(super) stacks: Vec<Id>,
    pub(super) abandoned: Vec<Id>,
    pub(super) published: Option<Id>,
    pub(super) requeued: Option<Id>,
    pub(super) blocks: Vec<usize>,
}

/// The facts about a stack that scheduling needs.
#[derive(Clone, Copy)]
pub(super) struct Summary {
    pub(super) origin: Origin,
    /// The message of its first frame.
    pub(super) root: Id,
    /// The role of its last frame.
    pub(super) active_role: usize,
}

pub(super) struct Parts<'a> {
    pub(super) design: &'a Design,
    /// The part of the design that is kept, or `None` for all of it.
    slice: Option<&'a Slice>,
    pub(super) limits: SearchLimits,
    /// Lists of the values of one role.
    pub(super) values: Table<Vec<Value>>,
    pub(super) messages: Table<Message>,
    pub(super) stacks: Table<Stack>,
    summaries: Vec<Summary>,
    /// The stack in which each event or job starts.
    starts: Map<Id, Id>,
    /// By stack and values.
    changes: Map<(Id, Id), Rc<[Change]>>,
    /// By stack and role.
    restarts: Map<(Id, usize), Rc<Change>>,
    /// By role, values and watched handlers in progress.
    jobs: Map<(usize, Id, Vec<usize>), Rc<[Id]>>,
    /// An estimate of the search's memory that is the same on every platform.
    pub(super) bytes: usize,
    /// An estimate of the search's time that is the same on every platform.
    pub(super) work: usize,
    pub(super) coverage: Coverage,
}

pub(super) fn bytes<'a>(values: impl IntoIterator<Item = &'a Value>) -> usize {
    64 + values.into_iter().map(|value| 24 * (1 + members(value).len())).sum::<usize>()
}

impl<'a> Parts<'a> {
    pub(super) fn new(design: &'a Design, slice: Option<&'a Slice>, limits: SearchLimits) -> Self {
        Self {
            design,
            slice,
            limits,
            values: Table::default(),
            messages: Table::default(),
            stacks: Table::default(),
            summaries: Vec::new(),
            starts: Map::default(),
            changes: Map::default(),
            restarts: Map::default(),
            jobs: Map::default(),
            bytes: 0,
            work: 0,
            coverage: Coverage::none(design),
        }
    }

    pub(super) fn spend(&mut self, work: usize) {
        self.work = self.work.saturating_add(work);
    }

    /// Adds margins to the coverage.
    pub(super) fn note(&mut self, margins: Vec<Margin>) {
        for margin in margins {
            self.bytes += if self.coverage.margins.insert(margin) { 48 } else { 0 };
        }
    }

    /// Lowers the limit on memory so that only a part of the reserve is left.
    pub(super) fn stop_growing(&mut self) {
        self.limits.bytes = self.limits.bytes.min(self.bytes + self.bytes / 32);
    }

    /// Fails if no further state may be expanded. The last sixteenth of the memory is the reserve.
    pub(super) fn check_budget(&self) -> Result<(), Halt> {
        self.check_within(self.limits.work(), self.limits.bytes / 16 * 15)
    }

    /// Fails if the reserve is spent too, which pays for the endings and witnesses of the states
    /// that were found.
    pub(super) fn check_reserve(&self) -> Result<(), Halt> {
        self.check_within(self.limits.work().saturating_mul(2), self.limits.bytes)
    }

    fn check_within(&self, work: usize, bytes: usize) -> Result<(), Halt> {
        if self.bytes > bytes {
            Err(Halt::Limit(Limit::Memory(self.limits.bytes)))
        } else if self.work > work {
            Err(Halt::Limit(Limit::Work))
        } else {
            Ok(())
        }
    }

    /// Returns whether every cell that a rule reads is kept.
    pub(super) fn has_rules(&self) -> bool {
        self.slice.is_none_or(|slice| slice.tasks.is_none())
    }

    fn starts(&self, message: &Message) -> bool {
        self.slice.is_none_or(|slice| slice.starts(message))
    }

    pub(super) fn number_values(&mut self, role: usize, values: &[Value]) -> Id {
        let kept = self.slice.map(|slice| slice.project(self.design, role, values));
        let values = kept.as_deref().unwrap_or(values);
        self.spend(values.iter().map(Value::weight).sum());
        let (id, is_new) = self.values.intern(values);
        if is_new {
            self.bytes += bytes(values);
        }
        id
    }

    pub(super) fn number_message(&mut self, message: &Message) -> Id {
        self.spend(message.arguments.iter().map(Value::weight).sum());
        let (id, is_new) = self.messages.intern(message);
        self.bytes += if is_new { bytes(&message.arguments) } else { 0 };
        id
    }

    pub(super) fn number_stack(&mut self, stack: &Stack) -> Id {
        let (id, is_new) = self.stacks.intern(stack);
        if is_new {
            for (_, frame) in &stack.frames {
                self.bytes += 24 * frame.locals.len() + bytes(frame.locals.iter().flatten());
            }
            let root = self.number_message(stack.root());
            let active_role = self.design.handler_of(&stack.top().1.message).role;
            self.summaries.push(Summary { origin: stack.origin, root, active_role });
        }
        id
    }

    fn number_outcome(&mut self, role: usize, mut outcome: Outcome) -> Change {
        outcome.published.take_if(|event| !self.starts(event));

        self.bytes += 160 + 8 * outcome.blocks.len();
        Change {
            faults: outcome.faults,
            values: outcome.values.map(|values| self.number_values(role, &values)),
            stacks: outcome.stacks.iter().map(|stack| self.number_stack(stack)).collect(),
            abandoned: outcome.abandoned.iter().map(|call| self.number_message(call)).collect(),
            published: outcome.published.map(|event| self.number_message(&event)),
            requeued: outcome.requeued.map(|event| self.number_message(&event)),
            blocks: outcome.blocks,
        }
    }

    pub(super) fn summary(&self, stack: Id) -> Summary {
        self.summaries[stack as usize]
    }

    /// Returns the index of the role that handles a message.
    pub(super) fn role(&self, message: Id) -> usize {
        self.design.handler_of(&self.messages[message]).role
    }

    pub(super) fn trigger(&self, message: Id) -> Trigger {
        self.design.handler_of(&self.messages[message]).trigger
    }

    /// Returns the stack in which an event or a job starts.
    pub(super) fn start(&mut self, message: Id) -> Id {
        if let Some(&known) = self.starts.get(&message) {
            return known;
        }

        let origin = if self.trigger(message) == Trigger::On { Origin::Event } else { Origin::Job };
        let frame = self.design.frame(self.messages[message].clone());
        let stack = self.number_stack(&Stack::new(origin, 0, frame));
        self.starts.insert(message, stack);
        stack
    }

    /// Returns the outcomes of a stack's next move, in the order of [`Move::outcomes`].
    pub(super) fn changes(&mut self, stack: Id, values: Id) -> Result<Rc<[Change]>, Halt> {
        if let Some(known) = self.changes.get(&(stack, values)) {
            return Ok(known.clone());
        }

        let found = Move::of(self.design, &self.stacks[stack], &self.values[values], 0)?;
        self.spend(OPERATION * found.operations);
        self.note(found.margins);
        let role = self.summary(stack).active_role;
        let changes: Rc<[_]> =
            found.outcomes.into_iter().map(|outcome| self.number_outcome(role, outcome)).collect();
        self.changes.insert((stack, values), changes.clone());
        Ok(changes)
    }

    /// Returns what remains of a stack when a whole role crashes.
    pub(super) fn restart(&mut self, stack: Id, role: usize) -> Rc<Change> {
        if let Some(known) = self.restarts.get(&(stack, role)) {
            return known.clone();
        }

        let outcome = moves::restart(self.design, &self.stacks[stack], role);
        let change = Rc::new(self.number_outcome(role, outcome));
        self.restarts.insert((stack, role), change.clone());
        change
    }

    /// Returns the instances of a role's jobs whose `for` and `when` hold.
    pub(super) fn jobs(
        &mut self,
        role: usize,
        values: Id,
        running: &[usize],
    ) -> Result<Rc<[Id]>, Halt> {
        let key = (role, values, running.to_vec());
        if let Some(known) = self.jobs.get(&key) {
            return Ok(known.clone());
        }

        let mut scope = Scope { values: self.values[values].clone(), running, ..Scope::default() };
        let mut found = Vec::new();
        for (index, handler) in self.design.handlers.iter().enumerate() {
            let is_kept = self.slice.is_none_or(|slice| slice.has_handler(index));
            if handler.role == role && handler.trigger != Trigger::On && is_kept {
                found.extend(self.design.instances_in(index, &mut scope)?);
            }
        }

        self.spend(OPERATION * scope.operations);
        self.note(scope.margins);
        found.retain(|job| self.starts(job));

        self.bytes += 64 + 4 * found.len();
        let jobs: Rc<[_]> = found.iter().map(|job| self.number_message(job)).collect();
        self.jobs.insert(key, jobs.clone());
        Ok(jobs)
    }
}
