//! Symmetry reduction, which merges states that differ only in the names of equivalent
//! participants.

use alloc::{vec, vec::Vec};

use coordinator_protocols::{
    num::bounded,
    protocol::{Names, ProcessId, Runnable, Setup},
};

use super::{FIRST, NETWORK, REST, Row, Schedules, interner::Memo, node};
use crate::{
    registry::Visit,
    scenario::{Scenario, WorkOutcomes},
};

/// Returns whether a scenario's protocol treats all of its participants alike.
pub(in crate::explore) fn is_interchangeable(scenario: &Scenario, setup: &Setup) -> bool {
    struct Ask<'a>(&'a Setup);
    impl Visit for Ask<'_> {
        type Out = bool;
        fn visit<P: Runnable>(self) -> Self::Out {
            P::interchangeable(self.0)
        }
    }
    scenario.protocol.with(Ask(setup))
}

/// All permutations of equivalent participants.
pub(super) struct Symmetry {
    renamings: Vec<Names>,
    nodes: Memo,
    networks: Memo,
    rests: Memo,
}

impl Symmetry {
    /// Returns the trivial symmetry, which renames nothing.
    pub(super) fn none() -> Self {
        let (nodes, networks, rests) = (Memo::new(), Memo::new(), Memo::new());
        Self { renamings: vec![], nodes, networks, rests }
    }

    pub(super) fn is_none(&self) -> bool {
        self.renamings.is_empty()
    }

    /// Returns the symmetry in which participants with the same votes are equivalent.
    pub(super) fn of(setup: &Setup, outcomes: &WorkOutcomes) -> Self {
        let workers: Vec<ProcessId> = setup.workers().into_iter().collect();
        let mut renamings = vec![Names::same(setup)];
        for (place, id) in workers.iter().enumerate() {
            let alike = |other: &&ProcessId| outcomes.are_alike(*id, **other);
            let later: Vec<ProcessId> =
                workers[place + 1..].iter().filter(alike).copied().collect();
            let swapped = later
                .iter()
                .flat_map(|other| renamings.iter().map(|names| names.clone().swapped(*id, *other)));
            let swapped: Vec<Names> = swapped.collect();
            renamings.extend(swapped);
        }

        Self { renamings, ..Self::none() }
    }

    /// Clears the cached environments. Must be called when they are renumbered.
    pub(super) fn forget_environments(&mut self) {
        self.rests = Memo::new();
    }

    pub(super) fn bytes(&self) -> u64 {
        self.nodes.bytes() + self.networks.bytes() + self.rests.bytes()
    }
}

impl Schedules {
    /// Returns the smallest state that differs from `state` only in the names of equivalent
    /// participants.
    pub(super) fn least(&mut self, state: Row) -> Row {
        let mut least = state;
        for place in 1..self.symmetry.renamings.len() {
            least = least.min(self.renamed(&state, place));
        }
        least
    }

    /// Returns a message under every renaming.
    pub(super) fn renamed_envelopes(&mut self, envelope: u32) -> Vec<u32> {
        let others = self.symmetry.renamings.iter().skip(1);
        others
            .map(|names| self.transitions.renamed_envelope(envelope, names))
            .chain([envelope])
            .collect()
    }

    fn renamed(&mut self, state: &Row, place: usize) -> Row {
        let mut renamed = *state;
        let which = bounded(place);
        renamed[NETWORK] = self.renamed_network(state[NETWORK], place, which);
        renamed[REST] = self.renamed_rest(state[REST], place, which);

        for id in self.setup.ids() {
            let after = self.symmetry.renamings[place].of(id);
            let number = self.renamed_node(node(state, id), place, which);
            renamed[FIRST + after.index()] = number;
        }
        renamed
    }

    fn renamed_node(&mut self, number: u32, place: usize, which: u32) -> u32 {
        let key = [which, number, 0];
        if let Some(known) = self.symmetry.nodes.get(key) {
            return known;
        }
        let renamed = self.transitions.renamed_node(number, &self.symmetry.renamings[place]);
        self.symmetry.nodes.insert(key, renamed)
    }

    fn renamed_network(&mut self, number: u32, place: usize, which: u32) -> u32 {
        let key = [which, number, 0];
        if let Some(known) = self.symmetry.networks.get(key) {
            return known;
        }

        let names = &self.symmetry.renamings[place];
        let envelopes = self.networks.value(number).iter();
        let renamed = envelopes.map(|it| self.transitions.renamed_envelope(*it, names));
        let mut envelopes: Vec<u32> = renamed.collect();
        envelopes.sort_unstable();
        let renamed = self.networks.number(&envelopes);
        self.symmetry.networks.insert(key, renamed)
    }

    fn renamed_rest(&mut self, number: u32, place: usize, which: u32) -> u32 {
        let key = [which, number, 0];
        if let Some(known) = self.symmetry.rests.get(key) {
            return known;
        }
        let renamed = self.environments.renamed(number, &self.symmetry.renamings[place]);
        self.symmetry.rests.insert(key, renamed)
    }
}

#[cfg(test)]
mod tests {
    use alloc::collections::BTreeSet;

    use coordinator_checker::{Model, Search, SearchOutcome};
    use coordinator_protocols::protocol::WorkOutcome;

    use super::*;
    use crate::{
        explore::{
            Budget, Grain, Query, Timing,
            schedules::{Packed, Recipe, processes::Activity},
        },
        registry::ProtocolId,
        scenario::Draft,
    };

    /// In rows as wide as those that are renamed.
    fn schedules(query: &Query) -> Packed<34> {
        Packed(Schedules::new(
            query,
            query.target().expect("it can be asked"),
            &Recipe::exact(&query.scenario),
        ))
    }

    fn query(refused: usize, presumption: u8, losses: u8) -> Query {
        let protocol = ProtocolId::named("2pc").expect("it is in the registry");
        let mut draft = Draft::new(protocol, 3).with_option("presumption", presumption);
        draft.votes[..refused].fill(WorkOutcome::Refused);
        Query::new(draft.build().expect("it is valid"))
            .with_budget(Budget { crashes: 1, losses, ..Budget::default() })
            .with_timing(Timing::Synchronous)
            .with_grain(Grain::Step)
            .with_symmetry(true)
    }

    /// Returns every reachable state, in the form that `keep` gives it.
    fn all(model: &mut Packed<34>, keep: fn(&mut Packed<34>, Row) -> Row) -> BTreeSet<Row> {
        let mut seen = BTreeSet::new();
        let mut open = Vec::new();
        model.initial(|state| open.push(state));
        while let Some(state) = open.pop() {
            let state = keep(model, state);
            if seen.insert(state) {
                model.successors(state, |_, after| open.push(after));
            }
        }
        seen
    }

    /// Drops the states inside a handler. A broadcast has a fixed order, so the last message, which
    /// waits for the note after it, always goes to the same participant.
    fn between_handlers(model: &Packed<34>, mut states: BTreeSet<Row>) -> BTreeSet<Row> {
        let Packed(model) = model;
        states.retain(|state| {
            model.setup.ids().all(|id| model.node(state, id).activity != Activity::Paused)
        });
        states
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn one_state_of_each_orbit_is_kept() {
        // Presumed abort pauses in a broadcast. A lost message would let only its last receiver time
        // out simultaneously with the coordinator, so that the states would not be symmetric.
        let cases = [(0, 6), (1, 2), (2, 2), (3, 6)].into_iter().flat_map(|(refused, alike)| {
            [(query(refused, 0, 1), alike), (query(refused, 1, 0), alike)]
        });
        for (query, alike) in cases {
            let mut model = schedules(&query);
            assert_eq!(model.0.symmetry.renamings.len(), alike);
            let states = all(&mut model, |_, state| state);
            let states = between_handlers(&model, states);
            let orbits: BTreeSet<_> = states.iter().map(|state| model.canonical(*state)).collect();
            for state in states.iter().step_by(97) {
                let least = model.canonical(*state);
                assert!(states.contains(&least), "a renamed state is reachable too");
                assert_eq!(model.canonical(least), least);
                for place in 0..alike {
                    let renamed = model.0.renamed(state, place);
                    assert_eq!(model.canonical(renamed), least);
                }
            }
            let mut search = Search::new(schedules(&query), query.limits());
            while search.advance(10_000).outcome == SearchOutcome::Unfinished {}
            let kept = all(&mut model, Model::canonical);
            // Which states inside a handler are visited depends on the choice of representatives.
            let pauses = kept.len() > orbits.len();
            assert!(pauses || search.progress().states == orbits.len() as u64);
            assert!(between_handlers(&model, kept) == orbits, "every orbit is reached");
            assert!(orbits.len() * (alike + 2) / 2 < states.len() + orbits.len());
        }
    }
}
