//! The headline of the side-by-side view, which names its scenario.

use coordinator_engine::fault::Nature;
use coordinator_explain::compare::FaultFate;
use yew::prelude::*;

use super::{examples, state::State, views::View};
use crate::run::model::{fault_label::fault_clause, labels};

/// The maximum number of faults that a headline names.
const MAX_CLAUSES: usize = 3;

/// Renders the headline and the switch of views.
pub(super) fn headline(state: &State) -> Html {
    html! {
        <div class="comparison-head">
            <h2>{ state.title() }</h2>
            { View::SideBySide.switch() }
        </div>
    }
}

/// Describes the shared faults.
pub(super) fn scenario(state: &State) -> String {
    if let Some(headline) = examples::headline(state) {
        return headline.into();
    }

    let mut clauses = clauses(state);
    if clauses.is_empty() {
        return state.panes[state.lineup.source()].state.run.title();
    }
    let more = if clauses.len() > MAX_CLAUSES { ", and more" } else { "" };
    clauses.truncate(MAX_CLAUSES);
    labels::capitalized(&clauses.join(", then ")) + more
}

/// Describes the faults and repairs in their order, each as it happens in the pane where it was made.
fn clauses(state: &State) -> Vec<String> {
    let happened = (0..state.panes[0].fates.len()).filter_map(|fault| {
        let pane = &state.panes[state.lineup.origin(fault)];
        let run = &pane.state.run;

        let FaultFate::Happens(step) = pane.fates[fault] else { return None };
        let listed = &pane.under.faults[fault];
        let place = usize::from(*listed.place.as_ref().ok()?);
        let clause =
            match fault_clause(&run.trace.setup, run.scenario().interventions.get(place)?.fault) {
                Some(clause) => clause,
                None if listed.nature == Nature::Order => return None,
                None => listed.words.clone(),
            };
        Some(((run.trace.at(step + 1), step), clause))
    });

    let mut happened: Vec<_> = happened.collect();
    happened.sort_by_key(|(moment, _)| *moment);
    let repeats = happened.chunk_by(|a, b| a.1 == b.1);
    let counted = repeats.map(|same| match same.len() {
        1 => same[0].1.clone(),
        times => format!("{} ({times} times)", same[0].1),
    });
    counted.collect()
}
