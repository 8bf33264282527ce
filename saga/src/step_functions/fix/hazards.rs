//! Finds the ways in which a definition repeats or misdirects a task that is not idempotent.

use std::collections::BTreeSet;

use crate::{
    Assumption, AssumptionRow,
    edit::Hazard,
    step_functions::{parse, updates::accumulation},
    yaml::Node,
};

/// Returns whether a second call of a task changes something again. An assumption overrides the
/// definition.
pub(super) fn is_unrepeatable(state: &Node, assumption: Option<&Assumption>) -> bool {
    assumption.and_then(|it| it.idempotent).map_or_else(|| accumulation(state).is_some(), |it| !it)
}

/// Returns the hazards of a definition, or `None` if it is invalid.
pub(crate) fn hazards(definition: &Node, rows: &[AssumptionRow]) -> Option<BTreeSet<Hazard>> {
    let (machine, nodes) = parse::state_machine(definition, &mut Vec::new()).ok()?;
    let name = |id: usize| machine.states[id].name.clone();
    let assumption = |id: usize| {
        rows.iter().find(|it| it.task == machine.states[id].name).map(|it| &it.assumption)
    };
    let undoes = |id: usize| assumption(id).map_or(&[][..], |it| &it.undoes);
    let onward: Vec<_> = (0..machine.states.len()).map(|it| machine.onward(it)).collect();

    let mut all = BTreeSet::new();
    for (task, _) in machine.tasks().filter(|(id, _)| is_unrepeatable(nodes[*id], assumption(*id)))
    {
        let retriers = machine.scopes(task).flat_map(|it| &machine.states[it].retry);
        all.extend(
            retriers.map(|it| Hazard::Retried { task: name(task), errors: it.errors.clone() }),
        );
        for (step, _) in machine.tasks().filter(|(id, _)| undoes(task).contains(&name(*id))) {
            if machine.after(task).into_iter().any(|it| undoes(it).contains(&name(step))) {
                all.insert(Hazard::UndoneTwice { step: name(step) });
            }

            // These states can be reached although the step has not succeeded.
            let early = machine.reach([machine.start], |id, state| {
                let is_passed = machine.scopes(step).any(|it| it == id);
                let next =
                    if is_passed { state.branches().to_vec() } else { state.onward().collect() };
                next.into_iter().chain(state.handlers()).collect()
            });

            let skips_step =
                |start: usize| onward[start].contains(&task) && !onward[start].contains(&step);
            for id in early.into_iter().filter(|it| !skips_step(*it)) {
                let state = &machine.states[id];
                let catchers = state.catch.iter().filter(|it| skips_step(it.next));
                all.extend(catchers.map(|it| Hazard::Misdirected {
                    state: name(id),
                    errors: it.errors.clone(),
                    replaces_input: it.replaces_input,
                    step: name(step),
                }));
                if state.next.is_none() && state.successors().iter().any(|it| skips_step(*it)) {
                    all.insert(Hazard::Premature { choice: name(id), step: name(step) });
                }
            }
        }
    }
    Some(all)
}
