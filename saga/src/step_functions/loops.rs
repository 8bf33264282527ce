//! Finds the loops that need no error, and what limits each.

use super::syntax::{Body, Choice, State, StateMachine, States};
use crate::names::Name;

/// The words in the paths that count attempts or measure elapsed time.
const LIMITS: &str = "attempt retry retrie trie count counter limit max exceeded timeout timed expired deadline \
    elapsed remaining iteration iterator";
/// Parts of the paths and functions that read the clock.
const CLOCKS: &str = "enteredtime starttime millis";

/// A maximal set of states that all lead to each other.
pub(super) struct Loop {
    pub(super) states: States,
    pub(super) limit: Limit,
}

/// The evidence that a loop has a limit.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Limit {
    /// A counter, a test of the time or the execution's deadline ends the loop.
    Present,
    /// A service or a function may enforce a limit.
    Unknown,
    Absent,
}

/// Returns the loops of a state machine.
pub(super) fn loops(machine: &StateMachine) -> Vec<Loop> {
    let mut sources = vec![Vec::new(); machine.states.len()];
    for (id, state) in machine.states.iter().enumerate() {
        state.successors().iter().for_each(|it| sources[*it].push(id));
    }

    let mut loops: Vec<Loop> = Vec::new();
    // A loop that can be left has a Choice.
    for (id, state) in machine.states.iter().enumerate().filter(|(_, it)| choice(it).is_some()) {
        if loops.iter().any(|it| it.states.contains(&id)) {
            continue;
        }
        let later = machine.reach(state.successors().to_vec(), |_, it| it.successors().to_vec());
        if later.contains(&id) {
            let states = &later & &machine.reach([id], |id, _| sources[id].clone());
            loops.push(Loop { limit: limit(machine, &states), states });
        }
    }
    loops
}

const fn choice(state: &State) -> Option<&Choice> {
    if let Body::Choice(choice) = &state.body { Some(choice) } else { None }
}

fn limit(machine: &StateMachine, cycle: &States) -> Limit {
    let states = || cycle.iter().map(|it| &machine.states[*it]);
    let choices = || states().filter_map(choice);
    let advances = |input: &String| {
        let writes = states().flat_map(|it| &it.writes);
        let own: Vec<_> =
            writes.filter(|it| input.contains(&it.path) || it.path.starts_with(input)).collect();
        let counts =
            Name::new(input).has(LIMITS) && !own.is_empty() && own.iter().all(|it| it.is_computed);
        counts || Name::mentions(input, CLOCKS)
    };

    // A rule either leaves the loop at the limit, or stays in it until then and leaves by default.
    let ends = |choice: &Choice| {
        let leaves = |target: Option<&usize>| target.is_some_and(|it| !cycle.contains(it));
        let tests = |(index, inputs): (usize, &Vec<String>)| {
            (leaves(choice.targets.get(index)) || leaves(choice.targets.last()))
                && inputs.iter().any(advances)
        };
        choice.inputs.iter().enumerate().any(tests)
    };

    let exits: States =
        choices().flat_map(|it| &it.targets).copied().filter(|it| !cycle.contains(it)).collect();
    let polls_service = states().filter_map(State::task).any(|it| !it.resource.is_opaque());
    if machine.deadline.is_some() || choices().any(ends) {
        Limit::Present
    } else if polls_service || exits.len() > 1 || choices().any(|it| it.compares_order) {
        Limit::Unknown
    } else {
        Limit::Absent
    }
}
