//! The explanation of the counters.

use coordinator_engine::analysis::{
    costs::{ClosingWords, Split},
    formulas,
};
use coordinator_protocols::protocol::{Convention, Phase, ProtocolFamily};
use yew::prelude::*;

use super::{
    CountersProps, closing_part,
    definition::{Measure, glossary_url},
    is_unusual,
    tally::SoFar,
};
use crate::{
    platform::page,
    routes,
    run::model::{initiator, system::Family},
};

/// Renders the definitions of a run's counters, their two parts, and the link to the costs of
/// other protocols.
#[component]
pub(crate) fn AboutCosts(CountersProps { at, convention, only_messages }: &CountersProps) -> Html {
    let run = &at.run;
    let commits = run.scenario().info().family == ProtocolFamily::AtomicCommit;
    let is_comparable =
        Family::of(run.scenario()).is_some_and(|family| family != Family::Isolation);
    // The formulas for a commit that a database starts are Gray and Lamport's.
    let source =
        if initiator::database(run).is_some() { Convention::GrayLamport } else { *convention };
    let is_derived = is_comparable && formulas::are_derived(run.scenario(), source);

    let now = SoFar::of(at, *convention);
    let words = ClosingWords::of(&at.run.trace);
    let parts = |measure: Measure, count: Split| {
        let closing = closing_part(&words, measure, count)?;
        Some(
            html! { <p>{ measure.meaning().0 }{ " so far: " }<b>{ count.equation(|_| closing) }</b></p> },
        )
    };
    let define = |measure: Measure| {
        let (term, meaning) = measure.meaning();
        html! { <p><b><a href={glossary_url(measure)}>{ term }</a>{ ". " }</b>{ meaning }</p> }
    };

    html! {
        <>
            { parts(Measure::Messages, now.messages) }
            if !only_messages {
                { parts(Measure::Hops, now.hops) }
                { parts(Measure::Writes, now.writes) }
            }
            <p>{ "Under each counter is the cost of the whole run with the same votes or refusals, but no other fault, \
                  unless that run times out. The timeline has a dot for each counted message, or their number." }</p>
            if run.trace.messages.iter().any(|message| message.phase == Phase::Receipt) {
                <p>{ "Receipts are drawn but not counted, because they belong to the transport. Their arrows are dotted." }</p>
            }
            if run.trace.messages.iter().any(|message| message.local) {
                <p>{ "Local messages stay within one machine, and are not counted. The sequence diagram draws them with dotted arrows." }</p>
            }
            if is_unusual(*convention) {
                <p>{ format!("In the convention of these counts, {}.", convention.about()) }</p>
            }
            if is_comparable {
                <p><a href={page::root() + &routes::compare::cost_url(run.scenario().votes.len())}>{ "Compare costs" }</a>{ " across the protocols." }</p>
            }
            { for [Measure::Messages, Measure::Retries, Measure::Hops, Measure::Writes].map(define) }
            if commits {
                { for [Measure::FinalAcks, Measure::OutcomeRecords].map(define) }
            }
            if let Some(note) = initiator::note(run) {
                <p>{ note }</p>
            }
            if run.scenario().info().family == ProtocolFamily::Saga {
                <p>{ "In a formula, N is the number of steps." }</p>
            }
            if is_derived {
                <p>{ "We derived the formulas for this run; they are not from a paper." }</p>
            }
        </>
    }
}
