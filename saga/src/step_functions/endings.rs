//! Adjusts the errors that end an execution, so that the model tells endings apart exactly where
//! AWS does.

use std::collections::BTreeMap;

use coordinator_workflow::{Errors, Kind, State};

use super::syntax::{self, Body};
use crate::encoding::EngineFailure;

/// Keeps the wildcards of Parallel and Map states from matching the errors that the importer has
/// added. AWS sees one as a success, and the other ends the whole execution.
pub(super) fn let_failures_escape(states: &mut [State]) {
    let added: Vec<&str> = [EngineFailure::GaveUp, EngineFailure::HistoryFull]
        .into_iter()
        .filter(|ending| states.iter().any(|it| ending.is(it)))
        .map(EngineFailure::error)
        .collect();

    for state in states {
        let Kind::Parallel { retry, catch, .. } = &mut state.kind else { continue };
        let retried = retry.iter_mut().map(|it| &mut it.errors);
        for errors in retried.chain(catch.iter_mut().map(|it| &mut it.errors)) {
            if let Errors::AllExcept(names) = errors {
                names.extend(added.iter().map(ToString::to_string));
            }
        }
    }
}

/// Renames the error of a top-level Fail state if another has the same name in the model, but a
/// different `Error` or `Cause` in the source. The model leaves those texts out.
pub(super) fn distinguish<'a>(states: impl Iterator<Item = (&'a syntax::State, &'a mut State)>) {
    let mut names: BTreeMap<&str, String> = BTreeMap::new();
    for (source, state) in states.filter(|(source, _)| source.parent.is_none()) {
        let (Body::Fail(_, output), Kind::Fail { error }) = (&source.body, &mut state.kind) else {
            continue;
        };
        let is_taken = names.values().any(|it| it == error);
        let own = if is_taken { format!("Error of {}", source.name) } else { error.clone() };
        error.clone_from(names.entry(output).or_insert(own));
    }
}
