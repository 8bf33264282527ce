//! Finds the state of a role that a name denotes, and explains that a process lacks a state. A goal
//! accepts the states of all roles for any process, so it can be unreachable by a slip.

use alloc::{format, string::String, vec::Vec};

use coordinator_protocols::{
    protocol::Role,
    vocabulary::{names::states_named, sheet::State},
    words::list,
};

use super::{Atom, Expression};
use crate::scenario::Scenario;

/// Returns a clause that lists a process's states as a goal spells them.
pub(super) fn in_words(states: &[&str]) -> String {
    let names: Vec<_> = states.iter().map(|name| name.replace(' ', "_")).collect();
    match &names[..] {
        [] => "it has no states of its own".into(),
        [only] => format!("its only state is {only}"),
        _ => format!("its states are {}", list(&names)),
    }
}

/// Returns the states of a role, if the protocol declares them.
pub(super) fn states_of(scenario: &Scenario, role: Role) -> Option<Vec<&str>> {
    if scenario.is_built_in() {
        return scenario.protocol.role_states(role).map(Vec::from);
    }
    scenario.program.as_ref()?.role_states(role)
}

/// Returns the statuses of a role that a name denotes. The role's own names come before their other
/// forms and the names of the rule sheet.
pub(super) fn meant_by<'a>(scenario: &'a Scenario, role: Role, name: &str) -> Vec<&'a str> {
    let own = states_of(scenario, role).unwrap_or_default();
    let known = scenario.info().state_meant_by(name);
    if let Some(known) = known.filter(|known| own.contains(&known.as_ref())) {
        return Vec::from([known.as_ref()]);
    }

    let mut names = Vec::new();
    for status in own {
        names.push((status, status));
        // RECOVERING is also a status of every process, and must not denote another status.
        let state = State::of_status(role, status)
            .filter(|state| scenario.is_built_in() && *state != State::Recovering);
        names.extend(state.map(|state| (state.name(), status)));
    }
    let mut statuses = states_named(&names, name);
    statuses.dedup();
    statuses
}

impl Expression {
    /// Returns a sentence for each state that the expression asks of a process that lacks it.
    pub fn lacking_states(&self, scenario: &Scenario) -> Vec<String> {
        let setup = scenario.setup();
        let mut sentences = Vec::new();
        self.any_atom(&mut |atom| {
            if let Atom::State(id, state) = atom
                && let Some(own) = states_of(scenario, setup.processes[id.index()].role)
                && !own.contains(&state.as_ref())
            {
                let sentence =
                    format!("{} has no state {state}: {}.", setup.name(*id), in_words(&own));
                if !sentences.contains(&sentence) {
                    sentences.push(sentence);
                }
            }
            false
        });
        sentences
    }
}
