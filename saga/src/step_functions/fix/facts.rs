//! Finds the facts about the inputs of tasks on which the advice and the conclusion depend.

use super::handover::TOPIC;
use crate::{
    AssumptionRow,
    data_fact::DataFact,
    error::quoted,
    privacy,
    step_functions::{
        resource::canonical,
        syntax::{StateMachine, States},
    },
    yaml::Node,
};

/// Returns the text of the fields with which a state selects its input.
pub(in crate::step_functions) fn input_text(state: &Node) -> String {
    let fields =
        ["InputPath", "Parameters", "Arguments"].into_iter().filter_map(|it| state.get(it));
    fields.map(canonical).collect::<Vec<_>>().join(" ")
}

/// Returns whether a text refers to a path or a variable, or to a part of it.
pub(super) fn mentions(text: &str, path: &str) -> bool {
    text.split(path)
        .skip(1)
        .any(|rest| !rest.starts_with(|it: char| it.is_alphanumeric() || it == '_'))
}

/// Returns the facts about a state machine. `inputs` has the [`input_text`] of each state of the
/// source.
pub(in crate::step_functions) fn facts(
    machine: &StateMachine,
    inputs: &[String],
    rows: &[AssumptionRow],
) -> Vec<DataFact> {
    let id = |name: &str| machine.states.iter().position(|it| it.name == name);
    let reads = |id: usize, path: &str| inputs.get(id).is_some_and(|it| mentions(it, path));

    let reads_result = |compensation: &str, step: &str| {
        let (compensation, step) = (id(compensation)?, id(step)?);
        // A field that the step or an earlier state reads also exists without the result.
        let is_new = |path: &str| {
            !(0..inputs.len()).any(|it| reads(it, path) && machine.onward(it).contains(&step))
        };
        let mut paths = machine.states[step].task()?.results.iter();
        paths.find(|it| {
            !["$.", "$[", "$states.input"].contains(&it.as_str())
                && reads(compensation, it)
                && is_new(it)
        })
    };

    let mut facts = Vec::new();
    for row in rows {
        let steps = row.assumption.undoes.iter().filter(|it| reads_result(&row.task, it).is_some());
        facts.extend(steps.map(|it| DataFact::reads_result(&row.task, it)));

        let own: States = row.assumption.undoes.iter().filter_map(|it| id(it)).collect();
        for later in &machine.reach(own.clone(), |_, it| it.onward().collect()) - &own {
            let task = &machine.states[later].name;
            if let Some(path) = reads_result(&row.task, task) {
                let path = if privacy::is_private(path) { "a result".into() } else { quoted(path) };
                let (compensation, task) = (row.task.clone(), task.clone());
                facts.push(DataFact::ReadsLate { compensation, task, path });
            }
        }
    }

    facts.extend(inputs.iter().any(|it| it.contains(TOPIC)).then_some(DataFact::PlaceholderTopic));
    facts
}
