//! The player in which the learner tests a prediction before the search.

use coordinator_engine::{
    explore::{Query, Timing},
    fault::{FAULTS, FaultKind},
    scenario::Notes,
};
use coordinator_learn::judge::VOTE;
use coordinator_protocols::protocol::ProcessSet;
use yew::prelude::*;

use super::{
    block_view::broken,
    player::{Extra, Player},
};

/// Renders the query's run without its faults, which could give the answer away.
pub(super) fn trial(query: &Query) -> Html {
    let mut draft = query.scenario.draft();
    draft.interventions.clear();
    // Notes refer to steps, which a run without its faults may lack.
    draft.notes = Notes::default();
    match draft.build() {
        Ok(scenario) => {
            html! { <Player {scenario} may={allowed(query)} extra={Extra::Faults(ProcessSet::default())} explains=false /> }
        }
        Err(error) => broken(&error.to_string()),
    }
}

/// Returns the ids of the interventions that the search tries.
fn allowed(query: &Query) -> Vec<String> {
    let (budget, timing) = (&query.budget, &query.timing);
    // A search without faults is about the order of events, which the learner changes with delays.
    let may_delay = *timing == Timing::Asynchronous || !budget.has_faults();
    let is_tried = |kind| budget.count(kind) > 0 || (kind == FaultKind::Delay && may_delay);
    let faults = FAULTS.iter().filter(|info| is_tried(info.kind)).map(|info| info.id);
    faults.chain(budget.all_votes.then_some(VOTE)).map(str::to_owned).collect()
}
