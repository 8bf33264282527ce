//! The explanation of Play's counters.

use std::rc::Rc;

use coordinator_core::protocol::{Convention, ProtocolFamily};
use yew::prelude::*;

use super::{
    convention::ConventionNote,
    definition::{Measure, glossary_url},
    note,
};
use crate::{
    routes,
    run::model::{run::Run, system::Family},
};

/// Renders the definitions of a run's counters, how they count, and the link to the costs of other
/// protocols.
pub(crate) fn about_costs(run: &Rc<Run>, convention: Convention) -> Html {
    let commits = run.capabilities().family() == Some(ProtocolFamily::AtomicCommit);
    let is_comparable = Family::of(run.scenario()).is_some_and(|it| it != Family::Isolation);

    let define = |measure: Measure| {
        let (term, meaning) = measure.meaning();
        html! { <p><b><a href={glossary_url(measure)}>{ term }</a>{ ". " }</b>{ meaning }</p> }
    };

    html! {
        <>
            if is_comparable {
                <p><a href={routes::compare::cost_url(run.scenario().votes.len())}>{ "Compare costs" }</a>{ " across the protocols." }</p>
            }
            { for [Measure::Messages, Measure::Retries, Measure::Hops, Measure::Writes].map(define) }
            if commits {
                { for [Measure::FinalAcks, Measure::OutcomeRecords].map(define) }
            }
            if let Some(note) = note(run) {
                <p>{ note }</p>
            }
            <ConventionNote run={run.clone()} {convention} />
        </>
    }
}
