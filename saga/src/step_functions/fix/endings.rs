//! Keeps the states that build the output of an execution, on which a caller may rely.

use super::{
    draft::{Draft, set_next},
    rollback::Goal,
};
use crate::{
    names::Name,
    step_functions::syntax::{Body, States},
    yaml::{
        Node,
        tree::{literal, string},
    },
};

/// Returns whether a Pass or Succeed state outputs something other than its input.
pub(super) fn has_result(state: &Node) -> bool {
    let is_set = |key: &&str| state.get(key).is_some_and(|value| value.as_str() != Some("$"));
    matches!(state.str("Type"), Some("Pass" | "Succeed"))
        && ["Result", "Parameters", "Output", "InputPath", "OutputPath"].iter().any(is_set)
}

impl Draft<'_> {
    /// Returns the states from `start` on that have a result, and after which the saga does and
    /// undoes nothing.
    pub(super) fn results(&self, start: usize) -> States {
        let later = self.machine.reach([start], |_, state| state.successors().to_vec());
        let is_final = |id: &usize| self.undone(*id).is_some() && self.may_undo(*id).is_empty();
        later.into_iter().filter(|id| has_result(self.nodes[*id])).filter(is_final).collect()
    }

    /// Returns whether the transition from `place` to `handler` leads to a result other than that
    /// of a success.
    pub(super) fn reports_failure(&self, place: usize, handler: usize) -> bool {
        let states = &self.machine.states;
        let is_usual = |id: usize| {
            !matches!(states[place].body, Body::Choice(_))
                && self.machine.onward(place).contains(&id)
                && !Name::new(&states[id].name).is_negative()
        };
        let follows_step = |id: usize| self.steps().any(|step| self.chain(step).any(|it| it == id));
        let is_rollback = !self.may_undo(handler).is_empty();
        self.undone(handler).is_some()
            && self
                .results(handler)
                .into_iter()
                .any(|id| is_rollback || !(is_usual(id) || follows_step(id)))
    }

    /// Returns a state and those that its `Next` leads through. The limit ends the walk if they
    /// form a loop.
    pub(super) fn chain(&self, head: usize) -> impl Iterator<Item = usize> {
        let states = &self.machine.states;
        std::iter::successors(Some(head), |id| states[*id].next).take(states.len())
    }

    /// Returns the start of a rollback that ends as the states from `head` on do.
    pub(super) fn rollback_with_result(&mut self, head: usize, goal: &Goal) -> Option<String> {
        let ends_alike = |start: &usize| {
            self.results(*start) == self.results(head) && !self.would_bypass_task(head, goal)
        };
        if let Some(start) = self.existing(goal).filter(ends_alike) {
            return Some(self.name(start));
        }

        let ending = self.chain(head).find(|id| self.may_undo(*id).is_empty());
        if !self.may_undo(head).is_disjoint(&goal.spared) {
            return self.copies_before(ending?, goal);
        }

        // Steps are undone in reverse order, so the copies go either before or after the chain's
        // own compensations.
        let undone = self.undone(head)?;
        let rest = goal.without(&undone);
        if self.last_step(goal).is_none_or(|step| !undone.contains(&step)) {
            return self.copies_before(head, &rest);
        }
        let tail = self.chain(head).take_while(|id| Some(*id) != ending).last()?;
        let next = self.copies_before(ending?, &rest)?;
        set_next(self.state_mut(tail)?, &next);
        Some(self.name(head))
    }

    /// Makes the new copy of a task output its input, so that the states after it get the same data
    /// as before.
    pub(super) fn pass_input_on(&mut self, copy: &str, original: usize) -> Option<()> {
        let (key, value) = if self.is_jsonata(Some(original)) {
            ("Output", string("{% $states.input %}"))
        } else {
            ("ResultPath", literal("null"))
        };
        let state = self.named_mut(copy)?;
        state.remove("OutputPath");
        state.set_before(key, value, &["Retry", "Catch", "Next"]);
        Some(())
    }
}
