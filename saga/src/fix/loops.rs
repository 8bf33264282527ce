//! Finds the loops of a definition. A search bounds the failures, so it misses a loop that only a
//! lasting outage keeps going.

use std::collections::{BTreeMap, BTreeSet};

use crate::{step_functions::targets, yaml::Node};

/// Returns whether an edit puts a transition on a loop. Step Functions and Seata write their
/// transitions alike, and a saga file has none.
pub(super) fn adds_loop(before: &Node, after: &Node) -> bool {
    !looping(after).is_subset(&looping(before))
}

/// Returns the source and the target of each transition that is part of a loop.
fn looping(branch: &Node) -> BTreeSet<(&str, &str)> {
    let states = branch.get("States").and_then(Node::as_mapping).unwrap_or_default();
    let graph: BTreeMap<_, Vec<_>> =
        states.iter().map(|it| (&*it.key, targets(&it.value).collect())).collect();
    let mut all = BTreeSet::new();
    for state in states {
        let mut reached = BTreeSet::new();
        let mut pending = vec![&*state.key];
        while let Some(name) = pending.pop() {
            for next in graph.get(name).into_iter().flatten().copied() {
                if next == state.key {
                    all.insert((name, next));
                } else if reached.insert(next) {
                    pending.push(next);
                }
            }
        }

        let processors =
            ["ItemProcessor", "Iterator"].into_iter().filter_map(|it| state.value.get(it));
        all.extend(processors.chain(state.value.items("Branches")).flat_map(looping));
    }
    all
}
