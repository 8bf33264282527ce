//! Finds the permutations of processes under which the minimised graph is unchanged.
//!
//! A protocol does not declare its symmetry. Every exchange of two processes with the same role is
//! tried, and is used only if it is verified: after renaming the messages, each process must have
//! exactly the summaries and moves of the one whose place it takes. Renamed runs are then runs too,
//! with the same union of summaries.
//!
//! In Paxos Commit this finds that the participants are alike, except an initiator. The acceptors
//! are not: a leader resolves conflicting reports about one ballot in the order of the acceptors. A
//! protocol whose [`rename_message`](coordinator_protocols::protocol::Protocol::rename_message) is missing or wrong
//! only loses the reduction.
//!
//! A global monitor names processes in ways that the graph does not show, so it rules out symmetry.

use alloc::{vec, vec::Vec};

use coordinator_protocols::{
    num::bounded,
    protocol::{Names, ProcessId},
};

use super::{
    graph::{Builder, Graph, Move, Vertex},
    minimise::{Classes, equivalent_states, renamed},
    model::State,
};
use crate::explore::reduction::bits;

/// The limit on the number of permutations, which is reached with six equivalent processes.
const MAX_PERMUTATIONS: usize = 720;

/// A renaming of processes, states and messages that maps the graph to itself.
#[derive(Clone)]
struct Permutation {
    /// For each process, the one that takes its place.
    sources: Vec<usize>,
    /// For each process, the new name of each state of its source.
    states: Vec<Vec<u32>>,
    messages: Vec<u32>,
}

/// A group of permutations. The first is the identity.
pub(super) struct Symmetry {
    group: Vec<Permutation>,
    /// The permutations that give the smallest local states; a buffer for [`Self::canonical`].
    least: Vec<usize>,
}

impl Symmetry {
    pub(super) fn of(builder: &Builder, graph: &mut Graph, classes: &Classes) -> Self {
        let identity = Permutation {
            sources: (0..graph.processes.len()).collect(),
            states: graph
                .processes
                .iter()
                .map(|vertices| (0..bounded(vertices.len())).collect())
                .collect(),
            messages: (0..bounded(graph.messages)).collect(),
        };
        let mut group = vec![identity];
        if builder.global.is_some() {
            return Self { group, least: vec![] };
        }

        let mut generators = vec![];
        let setup = &builder.setup;
        let role = |id: ProcessId| setup.processes[id.index()].role;
        for later in setup.ids() {
            let alike = setup.ids().filter(|id| *id < later && role(*id) == role(later));
            let mut swaps = alike.map(|id| Names::same(setup).swapped(id, later));
            let Some(swap) = swaps.find_map(|names| verified(builder, graph, classes, &names))
            else {
                continue;
            };

            generators.push(swap);
            // A subgroup is still sound; it only merges fewer states.
            let Some(larger) = generated(&group[0], &generators) else { break };
            group = larger;
        }

        Self { group, least: vec![] }
    }

    /// Replaces the local states with the smallest renaming of them. Fills `networks` with the
    /// network under each renaming that gives this result, the smallest first.
    pub(super) fn canonical(
        &mut self,
        state: &State,
        locals: &mut Vec<u32>,
        networks: &mut Vec<u64>,
    ) {
        locals.clear();
        networks.clear();
        if self.group.len() == 1 {
            locals.extend(&state.locals);
            return networks.extend(&state.network);
        }

        // The order is lexicographic, so each process narrows the permutations that remain.
        self.least.clear();
        self.least.extend(0..self.group.len());
        for process in 0..state.locals.len() {
            let (mut least, mut kept) = (u32::MAX, 0);
            for place in 0..self.least.len() {
                let Permutation { sources, states, .. } = &self.group[self.least[place]];
                let image = states[process][state.locals[sources[process]] as usize];
                if image < least {
                    (least, kept) = (image, 0);
                }
                if image == least {
                    self.least[kept] = self.least[place];
                    kept += 1;
                }
            }
            self.least.truncate(kept);
            locals.push(least);
        }

        let words = state.network.len();
        for index in &self.least {
            // The identity comes first, and needs no renaming.
            if *index == 0 {
                networks.extend(&state.network);
                continue;
            }

            let messages = &self.group[*index].messages;
            let start = networks.len();
            networks.resize(start + words, 0);
            let (earlier, image) = networks.split_at_mut(start);
            bits::for_each(&state.network, |bit| bits::insert(image, messages[bit as usize]));

            if earlier.chunks(words).any(|known| known == image) {
                networks.truncate(start);
            } else if start > 0 && *image < earlier[..words] {
                image.swap_with_slice(&mut earlier[..words]);
            }
        }
    }
}

/// Returns the permutation for an exchange of two processes, if it maps the graph to itself.
fn verified(
    builder: &Builder,
    graph: &mut Graph,
    classes: &Classes,
    names: &Names,
) -> Option<Permutation> {
    let mut messages = vec![None; graph.messages];
    for (envelope, class) in (0..).zip(&classes.messages) {
        let image = builder.tables.processes.borrow_mut().renamed_envelope(envelope, names);
        if let (Some(class), Some(Some(image))) = (class, classes.messages.get(image as usize)) {
            messages[*class as usize].get_or_insert(*image);
        }
    }

    // The renaming must be a bijection: every message has an image, and no two share one.
    let messages: Vec<u32> = messages.into_iter().collect::<Option<_>>()?;
    if renamed(&messages, Some).len() < messages.len() {
        return None;
    }

    // Swapping two processes is its own inverse.
    let sources: Vec<usize> = builder.setup.ids().map(|id| names.of(id).index()).collect();
    let states = sources.iter().enumerate().map(|(to, from)| matching(graph, *from, to, &messages));
    Some(Permutation { states: states.collect::<Option<_>>()?, sources, messages })
}

/// Returns the state of process `to` that is equivalent to each state of process `from`, once its
/// messages are renamed. Returns `None` unless the initial states are equivalent.
fn matching(graph: &mut Graph, from: usize, to: usize, messages: &[u32]) -> Option<Vec<u32>> {
    let Graph { processes, sets, .. } = graph;
    let offset: u32 = bounded(processes[to].len());

    // The states of both processes form one graph, so that one refinement compares them.
    let copied =
        processes[to].iter().map(|vertex| Vertex { moves: vertex.moves.clone(), ..*vertex });
    let mut rename = |edge: &Move| Move {
        input: edge.input.map(|input| messages[input as usize]),
        to: edge.to + offset,
        sends: sets.number(renamed(sets.value(edge.sends), |sent| Some(messages[sent as usize]))),
        ..*edge
    };
    let moved = processes[from]
        .iter()
        .map(|vertex| Vertex { moves: vertex.moves.iter().map(&mut rename).collect(), ..*vertex });
    let blocks = equivalent_states(&copied.chain(moved).collect::<Vec<_>>())?;
    let (own, moved) = blocks.split_at(offset as usize);

    // The graph is minimal, so its states are the first blocks. Once the initial states match, so
    // does every state that can be reached from them, and the others never occur.
    let is_minimal = own.iter().copied().eq(0..offset);
    let matched = moved.iter().map(|block| if *block < offset { *block } else { 0 });
    (is_minimal && moved[0] == 0).then(|| matched.collect())
}

/// Returns every product of the generators, or `None` if there are too many.
fn generated(identity: &Permutation, generators: &[Permutation]) -> Option<Vec<Permutation>> {
    let mut group = vec![identity.clone()];
    let mut next = 0;
    while let Some(first) = group.get(next).cloned() {
        for then in generators {
            let sources: Vec<usize> =
                then.sources.iter().map(|source| first.sources[*source]).collect();
            if group.iter().any(|known| known.sources == sources) {
                continue;
            }

            let states = then.sources.iter().zip(&then.states).map(|(source, names)| {
                first.states[*source].iter().map(|state| names[*state as usize]).collect()
            });
            let messages =
                first.messages.iter().map(|message| then.messages[*message as usize]).collect();
            group.push(Permutation { sources, states: states.collect(), messages });
        }

        if group.len() > MAX_PERMUTATIONS {
            return None;
        }
        next += 1;
    }
    Some(group)
}

#[cfg(test)]
mod tests {
    use coordinator_protocols::protocol::WorkOutcome;

    use crate::{
        explore::{
            Budget, Query, Target,
            monotonic::{Claim, graph::Builder, search::Space},
            reduction::Tabulation,
        },
        registry::ProtocolId,
        scenario::Draft,
    };

    fn permutations(draft: Draft) -> usize {
        let budget = Budget { unbounded: true, ..Budget::NONE };
        let query = Query::new(draft.build().unwrap()).with_budget(budget);
        let builder =
            Builder::new(&query, &Target::Safety, Claim::Safety, Tabulation::complete(&query));
        Space::new(builder, Claim::Safety, &Target::Safety).unwrap().symmetry.group.len()
    }

    #[test]
    #[ignore = "long: `cargo xtask test --all` runs it"]
    fn only_processes_that_behave_alike_are_exchanged() {
        let draft = |id| Draft::new(ProtocolId::named(id).unwrap(), 3);
        let paxos = draft("paxos-commit").with_option("rounds", 1);
        assert_eq!(permutations(paxos.clone().with_option("initiator", 0)), 6);
        // The initiator is special.
        assert_eq!(permutations(paxos), 2);
        let mut refusing = draft("2pc");
        assert_eq!(permutations(refusing.clone()), 6);
        refusing.votes[0] = WorkOutcome::Refused;
        assert_eq!(permutations(refusing), 2);
        // Elections rotate through the participants in a fixed order.
        assert_eq!(permutations(draft("3pc")), 1);
    }
}
