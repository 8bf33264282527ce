//! Puts a gate before a state that lacks its input: a choice between that state and its failure.
//!
//! The state stays reachable, because a model needs a successful path, and the later defects must
//! not be hidden.

use std::collections::BTreeSet;

use coordinator_workflow::{Kind, StateId};

use super::{Instance, Lowering, branch, lane};
use crate::{
    TaskRole,
    encoding::{Discarder, discard_note, gate_name, starved_name},
    privacy::quoted_field,
    step_functions::{errors, roles::Roles, syntax::StateMachine},
};

/// Returns a note on each field that a reply lacks according to the user's answers.
pub(super) fn notes(machine: &StateMachine, roles: &Roles) -> BTreeSet<String> {
    let name = |id: usize| &machine.states[id].name;
    let notes = roles.missing.iter().filter_map(|((_, reader), missing)| {
        let field = missing.unless.as_ref()?;
        let path = quoted_field(&field.name, std::slice::from_ref(&field.name));
        Some(discard_note(Discarder::Output, name(field.task), name(*reader)) + &path)
    });
    notes.collect()
}

impl Lowering<'_> {
    /// Returns the target of a transition, or its gate if it lacks its input.
    pub(super) fn gated(&mut self, (id, path): &Instance, next: usize) -> StateId {
        let missing = self.roles.missing.get(&(*id, next)).filter(|_| !self.is_complete_at(next));
        let gate = missing.and_then(|it| self.gate(&(next, path.clone()), it.error));
        gate.unwrap_or_else(|| self.id(next, path))
    }

    /// Returns whether the saga is complete even if the execution fails at a state.
    fn is_complete_at(&self, id: usize) -> bool {
        let is_dispensable = |later: usize| {
            self.roles.forward.contains(&later)
                && !self.is_check(later)
                && matches!(
                    self.roles.role(later),
                    None | Some(TaskRole::NoEffect | TaskRole::Optional)
                )
        };
        // A failure in a branch also stops the other branches.
        let outermost = self.machine.scopes(id).last().unwrap_or(id);
        self.machine.onward(outermost).into_iter().all(is_dispensable)
    }

    fn gate(&mut self, reader @ (id, path): &Instance, error: &str) -> Option<StateId> {
        if let Some(gate) = self.gates.get(reader) {
            return Some(*gate);
        }

        // If a catcher lets the saga go on, this is one of the failures that every task has anyway.
        let state = &self.machine.states[*id];
        let catcher = state.catch.iter().find(|it| errors::matched(&it.errors).contains(error));
        let goes_on = |handler: usize| {
            let mut later = self.machine.onward(handler).into_iter();
            self.machine.after(*id).contains(id) || later.any(|it| self.roles.is_step(it))
        };
        if catcher.is_some_and(|it| goes_on(it.next)) {
            return None;
        }

        let name = starved_name(&state.name);
        let mut failure = self.add(&name, Kind::Fail { error: error.into() });
        if let Some(catcher) = catcher {
            let (lanes, catch) = (vec![lane(failure)], vec![self.catcher(catcher, reader)]);
            failure =
                self.add(name, Kind::Parallel { lanes, retry: Vec::new(), catch, next: None });
        }

        let branches = [self.id(*id, path), failure].map(branch).into();
        let gate = self.add(gate_name(&state.name), Kind::Choice { branches });
        self.added.last_mut()?.line = state.line;
        self.gates.insert(reader.clone(), gate);
        Some(gate)
    }
}
