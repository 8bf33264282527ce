//! Finds the variables that the `Input` of a task reads.

use std::collections::BTreeSet;

use super::{Chart, State};
use crate::{Caveat, CaveatKind, caveat::Reliance, error::quoted};

/// Returns the names in the expressions `$.[name]` and `$.['name']` of a task's `Input`.
fn read_by(state: &State) -> BTreeSet<&str> {
    let input = state.task().and_then(|task| task.input.as_deref()).unwrap_or_default();
    let names = input.split("$.[").skip(1).filter_map(|rest| Some(rest.split_once(']')?.0));
    names.map(|it| it.trim_matches(['\'', '"', ' '])).collect()
}

/// Returns the variables that a compensation may lack, and those that the caller must supply.
pub(super) fn reliance(chart: &Chart) -> Reliance {
    let states = &chart.states;
    let sets = |state: &State, name: &str| {
        state.task().is_some_and(|task| task.output.iter().any(|(own, _)| own == name))
    };
    let exits = |state: &State| state.successors().into_iter().chain(state.handlers()).collect();
    let mut all = Reliance::default();

    for (index, step) in states.iter().enumerate() {
        let Some(undo) = step.task().and_then(|task| task.compensation).map(|it| &states[it])
        else {
            continue;
        };
        let before = chart
            .reach([chart.start], |it| if it.name == step.name { Vec::new() } else { exits(it) });
        let is_earlier =
            |other: usize| before.contains(&other) && chart.reach([other], exits).contains(&index);

        for name in read_by(undo) {
            // A variable that the step or an earlier task reads is a start parameter too.
            let exists = |(other, it): (usize, &State)| {
                ((other != index && sets(it, name)) || read_by(it).contains(name))
                    && is_earlier(other)
            };
            if states.iter().any(|it| sets(it, name)) && !states.iter().enumerate().any(exists) {
                let (reader, field, step) =
                    (quoted(&undo.name), format!("$.[{name}]"), quoted(&step.name));
                let message = format!(
                    "{reader} reads {}, which no task has set if {step} times out",
                    quoted(&field)
                );
                let caveat = Caveat::new(CaveatKind::PossiblyMissing, undo.line, &message);
                let fix =
                    "Pass it an id that exists before the step, such as the business key".into();
                all.caveats.insert(Caveat { fix, ..caveat.of_read(&undo.name, &field) });
            }
        }
    }

    let names =
        states.iter().flat_map(read_by).filter(|name| !states.iter().any(|it| sets(it, name)));
    for name in names {
        all.fields.entry("the start parameters".into()).or_default().insert(name.into());
    }
    all
}
