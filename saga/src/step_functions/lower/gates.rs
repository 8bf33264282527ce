//! Puts a gate before a state that lacks its input: a choice between that state and its failure.
//!
//! The state stays reachable, because a model needs a successful path, and the later defects must
//! not be hidden.

use std::collections::BTreeSet;

use coordinator_workflow::{Kind, StateId};

use super::{Instance, Lowering, branch, lane};
use crate::{
    data_fact::{DataFact, Discarder},
    encoding::{ending_name, gate_name, starved_name},
    privacy::quoted_field,
    step_functions::{
        errors,
        roles::Roles,
        syntax::{Missing, StateMachine},
    },
};

/// Returns a fact about each field that a reply lacks according to the user's answers.
pub(in crate::step_functions) fn missing_fields(
    machine: &StateMachine,
    roles: &Roles,
) -> BTreeSet<DataFact> {
    let name = |id: usize| &machine.states[id].name;
    let facts = roles.missing.iter().filter_map(|((id, reader), missing)| {
        let field = missing.unless.as_ref()?;
        let path = quoted_field(&field.name, std::slice::from_ref(&field.name));
        Some(DataFact::discarded(
            Discarder::Output,
            name(field.task),
            name(reader.unwrap_or(*id)),
            path,
        ))
    });
    facts.collect()
}

impl Lowering<'_> {
    /// Returns the target of a transition, or its gate if it lacks its input.
    pub(super) fn gated(&mut self, (id, path): &Instance, next: usize) -> StateId {
        if let Some(missing) = self.roles.missing.get(&(*id, Some(next)))
            && !self.roles.is_complete_at(self.machine, next)
            && let Some(gate) = self.gate(&(next, path.clone()), missing)
        {
            return gate;
        }
        self.id(next, path)
    }

    /// Returns the successor of a state that ends its branch, which is a gate if its output is
    /// missing.
    pub(super) fn gated_end(&mut self, (id, _): &Instance) -> Option<StateId> {
        let error = self.roles.missing.get(&(*id, None))?.error;
        let state = &self.machine.states[*id];
        let reader = ending_name(&state.name);
        let end = self.add("Continue", Kind::Pass { next: None });
        let failure = self.add(starved_name(&reader), Kind::Fail { error: error.into() });
        self.add_gate((&reader, state.line), [end, failure])
    }

    fn gate(&mut self, reader @ (id, path): &Instance, missing: &Missing) -> Option<StateId> {
        let key = (reader.clone(), Missing { unless: None, ..*missing });
        if let Some(gate) = self.gates.get(&key) {
            return Some(*gate);
        }

        // If a catcher lets the saga go on, this is one of the failures that every task has anyway.
        let state = &self.machine.states[*id];
        let Missing { error, is_late, .. } = *missing;
        let catcher = if is_late {
            None
        } else {
            state.catch.iter().find(|catcher| errors::matched(&catcher.errors).contains(error))
        };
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

        let gate = self.add_gate(state.place(), [self.id(*id, path), failure])?;
        self.gates.insert(key, gate);
        Some(gate)
    }

    fn add_gate(&mut self, (reader, line): (&str, u32), targets: [StateId; 2]) -> Option<StateId> {
        let gate =
            self.add(gate_name(reader), Kind::Choice { branches: targets.map(branch).into() });
        self.added.last_mut()?.line = line;
        Some(gate)
    }
}
