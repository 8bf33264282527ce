//! The database that starts a commit, which changes its costs. On every tab the coordinator starts,
//! but the papers' runs and their comparisons differ.

use super::run::Run;

/// Returns the name of the database that starts the commit, if one does.
pub(crate) fn database(run: &Run) -> Option<&str> {
    if !run.scenario().participant_starts() {
        return None;
    }

    let setup = &run.trace.setup;
    let first = setup.workers().into_iter().next()?;
    Some(setup.display_name(first))
}

/// Says that a database starts the commit, if one does.
pub(crate) fn note(run: &Run) -> Option<String> {
    Some(format!(
        "{} starts this commit, so the counts differ from those of the standard run.",
        database(run)?
    ))
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::entry;

    use super::*;

    #[test]
    fn only_a_database_is_named_as_the_initiator() {
        let runs =
            ["paxos-commit-happy", "paxos-commit-replicated-happy", "2pc-commit", "saga-refused"];
        let runs = runs.map(|id| Run::of(&entry(id).unwrap().scenario()));
        assert_eq!(runs.each_ref().map(database), [Some("Inventory"), None, None, None]);
    }
}
