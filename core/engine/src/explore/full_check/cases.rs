//! The scenarios that a row of the plan searches.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{BROADCAST_SHIFT, Decision, WorkOutcome};

use super::plan::{LARGEST, MAX_SUGGESTED, Row, Size};
use crate::{
    analysis::verdict::Monitor,
    event::Event,
    explore::{Query, smaller_case::FEWEST},
    program::Program,
    scenario::{Draft, Scenario},
    simulate::simulate,
};

/// The option of Paxos Commit that sets F, and with it the number of acceptors.
const TOLERATED_FAULTS: &str = "faults";

/// Returns the cases of a size. There are several only if the votes are given, and differ.
pub(super) fn of_size(query: &Query, size: Size) -> Vec<Scenario> {
    let mut draft = query.scenario.undisturbed_draft();
    if matches!(size, Size::SmallWithFewRetries | Size::OneWithFewRetries) {
        for (option, least) in query.reducible_options() {
            draft.options.set(option, least);
        }
        if let Some(option) = draft.info().option(TOLERATED_FAULTS) {
            draft.options.set(option, draft.options.get(option).min(1));
        }
    }

    if let Size::AtLeast(least) = size {
        draft.votes.resize(draft.votes.len().max(least), WorkOutcome::Done);
    }

    let given = draft.votes.len();
    let fewest = match size {
        Size::Given | Size::AtLeast(_) => given,
        Size::Small | Size::SmallWithFewRetries => FEWEST,
        Size::One | Size::OneWithFewRetries => 1,
    };
    // Some options need more participants, and a workflow needs all of its services.
    for participants in fewest.min(given)..=given {
        let selections = if query.budget.all_votes || participants == given {
            vec![draft.votes[..participants].into()]
        } else {
            selections(&draft.votes, participants)
        };
        let cases = selections.into_iter().map(|votes| Draft { votes, ..draft.clone() }.build());
        if let Ok(cases) = cases.collect() {
            return cases;
        }
    }
    vec![query.scenario.clone()]
}

/// Returns a program's scenario with a service for each step that its source names.
pub(super) fn with_named_steps(scenario: &Scenario) -> Scenario {
    let named = scenario.program.as_ref().map_or(0, Program::named_steps);
    let mut draft = scenario.draft();
    draft.votes.resize(draft.votes.len().max(named), WorkOutcome::Done);
    draft.build().unwrap_or_else(|_| scenario.clone())
}

/// Returns the size of the largest random runs. A number in the source may be the size of a page or
/// a table, or the last index in one, so they exceed it by two.
pub(super) fn largest_size(scenario: &Scenario) -> usize {
    let lab = scenario.program.as_ref().and_then(Program::lab);
    let numbers = lab.map_or_default(coordinator_lab::Program::numbers);
    let sizes = numbers.into_iter().map(|number| (number as usize).saturating_add(2));
    sizes.filter(|size| *size <= MAX_SUGGESTED).fold(LARGEST, usize::max)
}

/// Returns a case with the script of its row, if the row has one.
pub(super) fn with_script(case: Scenario, script: Option<&str>) -> Scenario {
    let scripted = script.and_then(|text| case.draft().with_script(text).ok()?.build().ok());
    scripted.unwrap_or(case)
}

/// Returns a case whose broadcasts are rotated, if its protocol has that option. A rotation by all
/// the participants would change little, so the case then keeps its order.
pub(super) fn with_broadcast_shift(case: Scenario, row: Row) -> Scenario {
    let (mut draft, shift) = (case.draft(), row.broadcast_shift);
    let is_shifted = (1..draft.votes.len()).contains(&shift.into())
        && draft.set_option(BROADCAST_SHIFT.id, shift).is_ok();
    is_shifted.then(|| draft.build().ok()).flatten().unwrap_or(case)
}

/// Returns whether a user's store commits without local work, whose result is the vote. Each
/// combination of votes would then repeat the same search.
pub(super) fn ignores_votes(case: &Scenario) -> bool {
    case.setup().reads_back() && {
        let trace = simulate(case);
        !Monitor::at(&trace, trace.len()).decided(Decision::Commit).is_empty()
            && !trace.events.iter().any(|event| matches!(event, Event::WorkBegan { .. }))
    }
}

/// Returns each distinct way to keep `count` of the votes in their order.
fn selections(votes: &[WorkOutcome], count: usize) -> Vec<Vec<WorkOutcome>> {
    if count == 0 {
        return vec![Vec::new()];
    }

    let mut all = Vec::new();
    for (place, vote) in votes.iter().enumerate() {
        // An earlier occurrence of this vote has begun every selection that this one could.
        if !votes[..place].contains(vote) {
            let rests = selections(&votes[place + 1..], count - 1);
            all.extend(rests.into_iter().map(|rest| [&[*vote], &rest[..]].concat()));
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use WorkOutcome::{Done, ReadOnly, Refused};

    use super::*;

    #[test]
    fn a_small_case_takes_each_distinct_pair_of_the_given_votes() {
        assert_eq!(selections(&[Done, Done, Done], 2), [[Done, Done]]);
        assert_eq!(
            selections(&[Done, Refused, Done, ReadOnly], 2),
            [[Done, Refused], [Done, Done], [Done, ReadOnly], [Refused, Done], [Refused, ReadOnly]]
        );
    }
}
