//! Finds the state of a role that a name denotes, and explains that a process lacks a state. A goal
//! accepts the states of all roles for any process, so it can be unreachable by a slip.

use alloc::{format, string::String, vec::Vec};

use super::{Atom, Expression};
use crate::{
    protocol::Role,
    scenario::Scenario,
    vocabulary::{names::states_named, sheet::State},
    words::list,
};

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
    pub(crate) fn lacking_states(&self, scenario: &Scenario) -> Vec<String> {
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

#[cfg(test)]
mod tests {
    use alloc::collections::{BTreeMap, BTreeSet};

    use super::*;
    use crate::{
        batch::{Batch, FaultRates},
        event::Event,
        protocol::Convention,
        scenario::{Entry, LIBRARY},
        simulate::simulate,
    };

    #[test]
    fn each_role_has_exactly_the_listed_states_in_simulations() {
        let rates = FaultRates { lost: 100, crashed: 300, recover_after: Some(40) };
        let mut seen = BTreeMap::<_, BTreeSet<String>>::new();
        let library = LIBRARY.iter().map(Entry::scenario).filter(|run| run.is_built_in());
        let initiated = Scenario::from_text("protocol: 3pc\ninitiator: participant").unwrap();
        for scenario in library.chain([initiated]) {
            let batch = Batch::new(&scenario, rates, Convention::RStar).unwrap();
            for trace in (0..4).map(|seed| batch.run(seed)).chain([simulate(&scenario)]) {
                for event in &trace.events {
                    let Event::Changed { process, status, .. } = event else { continue };
                    let role = trace.setup.processes[process.index()].role;
                    let listed = scenario.protocol.role_states(role).expect("every role is listed");
                    if !matches!(status.state.as_ref(), "IDLE" | "RECOVERING") {
                        seen.entry(listed).or_default().insert(status.state.as_ref().into());
                    }
                }
            }
        }

        seen.retain(|listed, found| *found != listed.iter().map(|name| (*name).into()).collect());
        assert!(seen.is_empty(), "{seen:?}");
    }
}
