//! The names that describe a state which lacks its input.

use coordinator_workflow::{Move, State, StateId, Workflow};

const STARVED: &str = " lacks its input";

/// Returns the name of the added state that stands for a reader's failure to get its input.
pub(crate) fn starved_name(reader: &str) -> String {
    format!("{reader}{STARVED}")
}

/// Returns the reader, if a state has a [`starved_name`].
pub(crate) fn starved_reader(state: &State) -> Option<&str> {
    // A state of the user's own may have such a name too, but it has a line.
    if state.line == 0 { state.name.strip_suffix(STARVED) } else { None }
}

/// Returns the name of a gate: the added choice between a reader and its failure to get its input.
pub(crate) fn gate_name(reader: &str) -> String {
    format!("the input of {reader}")
}

/// Returns the reader, if a state is a gate.
pub(crate) fn gated_reader(workflow: &Workflow, id: StateId) -> Option<&str> {
    let state = workflow.state(id);
    let reader = starved_reader(workflow.state(state.kind.successors().pop()?))?;
    (state.name == gate_name(reader)).then_some(reader)
}

/// Returns the reader, if a move takes the failing branch of a gate.
pub(crate) fn starved_at(workflow: &Workflow, step: Move) -> Option<&str> {
    let Move::Choose { state, branch: 1 } = step else { return None };
    gated_reader(workflow, state)
}

/// Returns the name of the reader that stands for whatever follows a state which ends its branch.
pub(crate) fn ending_name(state: &str) -> String {
    format!("the state after {state}")
}

#[cfg(test)]
mod tests {
    use coordinator_workflow::Kind;

    use super::*;

    #[test]
    fn a_starved_name_identifies_its_reader() {
        let state = State { name: starved_name("Pay"), line: 0, kind: Kind::Pass { next: None } };
        assert_eq!(starved_reader(&state), Some("Pay"));
        assert_eq!(starved_reader(&State { line: 1, ..state }), None);
    }
}
