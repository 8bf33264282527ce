//! Finds or builds the chain of states that undoes some steps.

use super::draft::{Draft, set_next};
use crate::{
    TaskRole,
    step_functions::{
        resource::canonical,
        syntax::{Body, States},
    },
    yaml::tree::{literal, map, string},
};

/// The work of a rollback.
pub(super) struct Goal {
    /// The state whose transition leads to the rollback.
    pub(super) place: usize,
    /// The steps that it must undo.
    pub(super) needed: States,
    /// The steps that it must not undo, because they were refused.
    pub(super) spared: States,
    /// Whether a missing rollback is built from copies of compensations, rather than by linking
    /// them.
    pub(super) copies: bool,
}

impl Draft<'_> {
    /// Returns the states of the branch that contains a state, without those nested in them.
    pub(super) fn siblings(&self, id: usize) -> States {
        let machine = &self.machine;
        let starts = machine.states[id].parent.map_or_else(
            || std::slice::from_ref(&machine.start),
            |parent| machine.states[parent].branches(),
        );

        let members = |start: &usize| {
            machine.reach([*start], |_, state| {
                state.successors().iter().copied().chain(state.handlers()).collect()
            })
        };
        starts.iter().map(members).find(|branch| branch.contains(&id)).unwrap_or_default()
    }

    /// Returns the steps that a task undoes.
    fn undoes(&self, id: usize) -> impl Iterator<Item = usize> {
        let names = self.assumption(id).into_iter().flat_map(|assumption| &assumption.undoes);
        names.filter_map(|name| self.id(name))
    }

    /// Returns the steps that some path from a state undoes.
    pub(super) fn may_undo(&self, start: usize) -> States {
        self.machine.onward(start).into_iter().flat_map(|id| self.undoes(id)).collect()
    }

    /// Returns the steps that every path from a state undoes, unless a task fails. Returns `None`
    /// if a step can run.
    pub(super) fn undone(&self, start: usize) -> Option<States> {
        let machine = &self.machine;
        let certain = machine.reach([start], |_, state| match state.body {
            Body::Choice(_) => Vec::new(),
            _ => state.onward().collect(),
        });

        let continues = machine.onward(start).into_iter().any(|id| self.is_step(id));
        (!continues).then(|| certain.into_iter().flat_map(|id| self.undoes(id)).collect())
    }

    /// Returns the steps that can be in effect at a state, or that are `applied`, and that its
    /// branch can undo.
    pub(super) fn exposed(&self, place: usize, applied: &States) -> States {
        let machine = &self.machine;
        let siblings = self.siblings(place);
        let undoable: States = siblings.iter().flat_map(|id| self.may_undo(*id)).collect();

        let precedes = |step: &usize| {
            let later = |start| machine.reach([start], |_, state| state.successors().to_vec());
            let own = machine.scopes(*step).find(|scope| siblings.contains(scope));
            applied.contains(step) || own.is_some_and(|scope| later(scope).contains(&place))
        };
        undoable.into_iter().filter(precedes).collect()
    }

    pub(super) fn is_fail(&self, id: usize) -> bool {
        matches!(self.machine.states[id].body, Body::Fail(..))
    }

    /// Returns whether exactly one transition leads to a state.
    fn has_one_entry(&self, id: usize) -> bool {
        let targets =
            self.machine.states.iter().flat_map(|state| state.onward().chain(state.handlers()));
        targets.filter(|target| *target == id).count() == 1
    }

    /// Returns whether the states from `start` on reach a goal as they are.
    fn meets(&self, start: usize, goal: &Goal) -> bool {
        let later = self.machine.onward(start);
        let mut ends = later.iter().filter(|id| self.machine.states[**id].successors().is_empty());

        self.undone(start).is_some_and(|undone| undone.is_superset(&goal.needed))
            && self.may_undo(start).is_disjoint(&goal.spared)
            && !later.contains(&goal.place)
            && (!goal.needed.is_empty() || ends.all(|end| self.is_fail(*end)))
    }

    /// Returns the state that starts the shortest existing rollback.
    pub(super) fn existing(&self, goal: &Goal) -> Option<usize> {
        let acts = |id: &usize| {
            let state = &self.machine.states[*id];
            self.role(*id) == Some(TaskRole::Compensation) || !state.branches().is_empty()
        };
        let starts = self
            .siblings(goal.place)
            .into_iter()
            .filter(acts)
            .filter(|start| self.meets(*start, goal));
        starts.min_by_key(|start| (self.may_undo(*start).len(), self.machine.onward(*start).len()))
    }

    /// Returns the state that a transition must lead to instead of `current`, after building the
    /// rollback if need be.
    pub(super) fn rollback(&mut self, goal: &Goal, current: Option<usize>) -> Option<String> {
        if let Some(current) = current.filter(|id| self.meets(*id, goal)) {
            return Some(self.name(current));
        }
        if current.is_some_and(|id| self.has_unexplained_work(id)) {
            return None;
        }
        if let Some(head) = current.filter(|id| self.reports_failure(goal.place, *id)) {
            return self.rollback_with_result(head, goal);
        }
        if let Some(end) =
            current.filter(|id| goal.copies && self.is_fail(*id) && self.has_one_entry(*id))
        {
            return self.copies_before(end, goal);
        }

        // A task that only this transition leads to stays, and the rollback continues after it.
        match current.filter(|id| self.would_bypass_task(*id, goal)) {
            Some(head) => self.extend(head, goal),
            None => self.build(goal),
        }
    }

    /// Returns whether the rollback for a goal would skip a task that only the transition to `head`
    /// leads to.
    pub(super) fn would_bypass_task(&self, head: usize, goal: &Goal) -> bool {
        let machine = &self.machine;
        let is_passed =
            self.existing(goal).is_some_and(|start| machine.onward(start).contains(&head));

        let mut own = self.chain(head).take_while(|id| self.has_one_entry(*id));
        !is_passed && own.any(|id| machine.states[id].task().is_some())
    }

    /// Returns whether nothing undoes a step after a handler, nor one before it. The later step may
    /// really be the missing compensation, so no edit may bypass it.
    fn has_unexplained_work(&self, handler: usize) -> bool {
        let later = self.machine.onward(handler);
        let mut unpaired = self.steps().filter(|step| self.compensation(*step).is_none());
        later.iter().any(|id| self.is_step(*id) && self.compensation(*id).is_none())
            && unpaired
                .any(|step| !later.contains(&step) && self.machine.after(step).contains(&handler))
    }

    /// Builds a rollback from copies, so that it continues at `end`.
    pub(super) fn copies_before(&mut self, end: usize, goal: &Goal) -> Option<String> {
        let Some(last) = self.last_step(goal) else { return Some(self.name(end)) };
        let rest = goal.without(&self.undoes(self.compensation(last)?).collect());
        let next = self.copies_before(end, &rest)?;
        let copy = self.copy_compensation(goal.place, last, &next)?;
        if !self.results(end).is_empty() {
            self.pass_input_on(&copy, self.compensation(last)?)?;
            self.preludes.insert(copy.clone(), end);
        }
        Some(copy)
    }

    /// Returns the step to undo first.
    pub(super) fn last_step(&self, goal: &Goal) -> Option<usize> {
        goal.needed.iter().copied().min_by_key(|step| {
            self.machine.after(*step).into_iter().filter(|id| self.is_step(*id)).count()
        })
    }

    fn build(&mut self, goal: &Goal) -> Option<String> {
        let Some(last) = self.last_step(goal) else { return self.ending(goal.place) };

        if let Some(start) = self.existing(goal) {
            Some(self.name(start))
        } else if goal.copies {
            let next =
                self.build(&goal.without(&self.undoes(self.compensation(last)?).collect()))?;
            self.copy_compensation(goal.place, last, &next)
        } else {
            let head = self.existing(&Goal {
                needed: States::from([last]),
                spared: goal.spared.clone(),
                ..*goal
            })?;
            self.extend(head, goal)
        }
    }

    /// Continues the chain from `head` with the compensations that it lacks, and returns the name
    /// of `head`.
    fn extend(&mut self, head: usize, goal: &Goal) -> Option<String> {
        let states = &self.machine.states;
        // A new `Next` would replace the result with which the chain ends.
        if self.reports_failure(goal.place, head) {
            return None;
        }
        let chain: Vec<usize> = self.chain(head).take_while(|id| !self.is_ending(*id)).collect();

        let is_undoing =
            |id: &usize| self.undoes(*id).next().is_some() || !states[*id].branches().is_empty();
        let first = chain.iter().rposition(is_undoing).unwrap_or(0);
        let own = chain.get(first + 1..)?.iter().take_while(|id| self.has_one_entry(**id));
        let tail = *own.last().or_else(|| chain.get(first))?;

        let next = self.build(&goal.without(&self.undone(head)?))?;
        set_next(self.state_mut(tail)?, &next);
        Some(self.name(head))
    }

    /// Returns whether a state has no `Next` or `End` of its own.
    fn is_ending(&self, id: usize) -> bool {
        matches!(self.nodes[id].str("Type"), Some("Fail" | "Succeed" | "Choice"))
    }

    /// Returns the first task that undoes a step.
    fn compensation(&self, step: usize) -> Option<usize> {
        (0..self.machine.states.len()).find(|task| self.undoes(*task).any(|undone| undone == step))
    }

    /// Adds a copy of a step's compensation that continues at `next`, and returns its name.
    pub(super) fn copy_compensation(
        &mut self,
        place: usize,
        step: usize,
        next: &str,
    ) -> Option<String> {
        let id = self.compensation(step)?;
        let mut copy = self.nodes[id].clone();
        set_next(&mut copy, next);
        self.add(place, &self.name(id), copy)
    }

    /// Makes the compensations after a state pass their input on, if it is replaced by a result
    /// that nothing reads.
    pub(super) fn discard_results(&mut self, place: usize) -> Option<()> {
        for id in self.machine.after(place) {
            let state = &self.machine.states[id];
            let later = state.next.map_or_default(|next| self.machine.onward(next));
            let is_read = |field: &str| {
                later
                    .iter()
                    .any(|reader| canonical(self.nodes[*reader]).contains(&format!(".{field}")))
            };
            let fields: Option<Vec<_>> =
                state.task().and_then(|task| Some(task.resource.result_fields()?.collect()));
            let keys = ["ResultPath", "OutputPath", "ResultSelector", "Output"];
            let is_discarded = self.role(id) == Some(TaskRole::Compensation)
                && later.iter().any(|other| self.machine.states[*other].task().is_some())
                && fields.is_some_and(|fields| !fields.into_iter().any(is_read))
                && keys.iter().all(|key| self.nodes[id].get(key).is_none());

            if is_discarded && self.is_jsonata(Some(id)) {
                self.set(id, "Output", string("{% $states.input %}"))?;
            } else if is_discarded {
                self.set(id, "ResultPath", literal("null"))?;
            }
        }
        Some(())
    }

    /// Returns a Fail state for a saga with nothing left to undo, and adds one if the branch has
    /// none that fits.
    fn ending(&mut self, place: usize) -> Option<String> {
        let siblings = self.siblings(place);
        let after = |role| -> States {
            let tasks = siblings.iter().filter(|id| self.role(**id) == Some(role));
            tasks.flat_map(|id| self.machine.onward(*id)).collect()
        };
        let rolled_back = after(TaskRole::Compensation);
        let handed_over = after(TaskRole::Handover);

        let fails = || siblings.iter().copied().filter(|id| self.is_fail(*id));
        let usual = fails().find(|id| rolled_back.contains(id));
        match usual.or_else(|| fails().find(|id| !handed_over.contains(id))) {
            Some(id) => Some(self.name(id)),
            None => self.add(
                place,
                "SagaFailed",
                map([("Type", string("Fail")), ("Error", string("SagaFailed"))]),
            ),
        }
    }
}

impl Goal {
    pub(super) fn without(&self, undone: &States) -> Self {
        Self { needed: &self.needed - undone, spared: self.spared.clone(), ..*self }
    }
}
