//! States what a weak isolation level promises, and offers a search for each anomaly that it
//! allows.

use coordinator_engine::{
    analysis::verdict::{Anomaly, Promise},
    explore::SearchSettings,
    scenario::Link,
};
use yew::prelude::*;

use crate::{
    hooks::use_search::SearchHandle,
    platform::focus,
    run::store::{Dispatch, State, ViewChange},
};

/// Renders the promise and the searches, or nothing if the run's protocol promises every property
/// of its family.
pub(super) fn allowed(state: &State, search: &SearchHandle, dispatch: &Dispatch) -> Html {
    let Some(promise) = Promise::of(&state.run.trace.setup) else { return html! {} };
    let button = |anomaly: Anomaly| {
        let (run, states) = (state.run.clone(), state.settings.states);
        let (search, dispatch) = (search.clone(), dispatch.clone());
        let onclick = Callback::from(move |_: MouseEvent| {
            let settings = SearchSettings { states, ..SearchSettings::of_anomaly(anomaly) };
            dispatch.dispatch(ViewChange::Ask(settings.clone()));
            search.start(Link::new(run.scenario().clone()).code(), settings);
            focus::show_first(".check-outcome");
        });
        html! { <button type="button" {onclick}>{ format!("Search for {}", anomaly.phrase()) }</button> }
    };

    html! {
        <div class="allowed-anomalies" role="group" aria-label="Allowed anomalies">
            <p>{ promise.sentence() }</p>
            { for promise.allowed().into_iter().map(button) }
        </div>
    }
}
