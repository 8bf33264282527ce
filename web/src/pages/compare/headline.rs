//! The headline of the side-by-side view, which names its scenario.

use coordinator_core::{compare::FaultFate, fault::Nature, scenario::Fault};
use web_sys::Element;
use yew::prelude::*;

use super::{
    examples,
    state::{Pane, State},
    views::View,
};
use crate::{platform::focus, run::model::labels};

/// The maximum number of faults that a headline names.
const MAX_CLAUSES: usize = 3;

/// Renders the headline, the list of other scenarios and the switch of views.
pub(super) fn headline(state: &State) -> Html {
    let close = Callback::from(|event: MouseEvent| {
        if let Ok(Some(list)) = event.target_unchecked_into::<Element>().closest("details") {
            _ = list.remove_attribute("open");
        }
        focus::give_first(".comparison");
    });
    html! {
        <div class="comparison-head">
            <h2>{ scenario(state) }</h2>
            <details>
                <summary>{ "Other scenarios" }</summary>
                <div onclick={close}>{ examples::links() }</div>
            </details>
            { View::SideBySide.switch() }
        </div>
    }
}

/// Returns the author's title, or else describes the run that supplies the faults.
fn scenario(state: &State) -> String {
    let title = state.lineup.title();
    if !title.is_empty() {
        return title.into();
    }

    let source = &state.panes[state.lineup.source()];
    if let Some(headline) = examples::headline(&source.state.run) {
        return headline.into();
    }

    let mut clauses = clauses(source);
    if clauses.is_empty() {
        return source.state.run.title();
    }
    let more = if clauses.len() > MAX_CLAUSES { ", and more" } else { "" };
    clauses.truncate(MAX_CLAUSES);
    labels::capitalized(&clauses.join(", then ")) + more
}

/// Describes the faults and repairs that happen in a run, in their order.
fn clauses(pane: &Pane) -> Vec<String> {
    let run = &pane.state.run;
    let name = |id| run.trace.setup.display_name(id);
    let happened = pane.under.faults.iter().zip(&*pane.fates).filter_map(|(listed, fate)| {
        let FaultFate::Happens(step) = fate else { return None };
        let place = usize::from(*listed.place.as_ref().ok()?);
        let clause = match run.scenario().interventions.get(place)?.fault {
            Fault::Crash(id) => format!("{} crashes", name(id)),
            Fault::Recover(id) => format!("{} restarts", name(id)),
            Fault::Drop(_) => "a message is lost".into(),
            Fault::Duplicate(_) => "a message arrives twice".into(),
            Fault::Delay { .. } => "a message is delayed".into(),
            Fault::Cut { .. } => "the network splits".into(),
            Fault::Heal => "the network heals".into(),
            Fault::Fire { process, .. } => format!("{} times out", name(process)),
            _ if listed.nature == Nature::Order => return None,
            _ => listed.words.clone(),
        };
        Some((*step, clause))
    });

    let mut happened: Vec<_> = happened.collect();
    happened.sort_by_key(|(step, _)| *step);
    let repeats = happened.chunk_by(|a, b| a.1 == b.1);
    let counted = repeats.map(|same| match same.len() {
        1 => same[0].1.clone(),
        times => format!("{} ({times} times)", same[0].1),
    });
    counted.collect()
}
