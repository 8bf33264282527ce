//! The table of final outcomes and costs. Values shared by all runs are collapsed.

use coordinator_explain::compare::{Measure, Value};
use yew::prelude::*;

use super::{
    caveat,
    measures::is_numeric,
    name_of,
    state::{Pane, State},
};
use crate::run::model::initiator;

/// Renders the table and the list of values shared by all runs.
pub(super) fn table(state: &State) -> Html {
    let (differ, same): (Vec<_>, Vec<_>) = state.measures.iter().partition(|it| it.differs);
    let alone = state.panes.len() == 1;
    html! {
        <section class="measures" aria-label="Final outcomes and costs">
            if !alone {
                { differences(state, &differ) }
            }
            <p class="about">{ "The longest lock is that of one row, and goes on while its database is down. The other times are summed over all processes." }</p>
            { for state.panes.iter().filter_map(initiator_note) }
            if !same.is_empty() {
                <details>
                    <summary>
                        { if alone { "Final results".into() } else { format!("Identical in all runs ({})", same.len()) } }
                    </summary>
                    <dl>
                        for measure in same {
                            <div key={measure.id}>
                                <dt>{ measure.name }</dt>
                                <dd>{ measure.values.first().map(Value::text) }</dd>
                            </div>
                        }
                    </dl>
                </details>
            }
        </section>
    }
}

/// Says that a database starts a pane's commit, if one does.
fn initiator_note(pane: &Pane) -> Option<Html> {
    let sentence = initiator::note(&pane.state.run)?;
    Some(html! { <p class="about">{ format!("In {}, {sentence}", name_of(pane)) }</p> })
}

/// Renders the header of a run's column, with the reason why that run is not comparable, if any.
pub(super) fn column_head(name: &str, caveat: Option<&str>) -> Html {
    html! {
        <th scope="col">
            { name }
            if let Some(caveat) = caveat {
                { " " }<small>{ caveat }</small>
            }
        </th>
    }
}

fn differences(state: &State, differ: &[&Measure]) -> Html {
    let unended = differ.iter().any(|it| it.values.iter().any(|value| value.text().ends_with('+')));
    let row = |measure: &Measure| {
        html! {
            <tr key={measure.id}>
                <th scope="row">{ measure.name }</th>
                { for measure.values.iter().map(|value| {
                    let number = is_numeric(measure, value).then_some("number");
                    html! { <td class={classes!(number)} data-of={measure.name}>{ value.text() }</td> }
                }) }
            </tr>
        }
    };
    html! {
        <>
            <div class="measures-scroll" tabindex="0" role="group" aria-label="Differences">
                <table>
                    <caption class="visually-hidden">{ "Differences between the complete runs" }</caption>
                    <thead>
                        <tr>
                            <th scope="col">{ "Final results" }</th>
                            { for state.panes.iter().map(|pane| column_head(&name_of(pane), caveat(pane).as_deref())) }
                        </tr>
                    </thead>
                    <tbody>{ for differ.iter().copied().map(row) }</tbody>
                </table>
            </div>
            if differ.is_empty() {
                <p class="about">{ "All runs have the same outcome and the same costs." }</p>
            }
            if unended {
                <p class="about">{ "A duration marked with a plus sign (+) was still increasing when the simulation stopped." }</p>
            }
        </>
    }
}
