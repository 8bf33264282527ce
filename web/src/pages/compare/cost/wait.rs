//! The chart of the time for which a customer waits.

use coordinator_protocols::protocol::Role;
use yew::prelude::*;

use super::colour;
use crate::{
    routes::compare::cost::{CostSettings, Time},
    run::model::commit_cost::{Contender, Row},
};

/// The customer's wait in one comparable row.
struct Wait {
    contender: &'static Contender,
    /// The name of the process that answers the customer.
    answerer: &'static str,
    time: Time,
    hops: u32,
}

impl Wait {
    fn of(row: &Row) -> Option<Self> {
        let cost = row.cost?;

        // Display names would not do: a run with many databases calls the first one p1.
        let answerer = match cost.answerer {
            Role::Participant | Role::Service => "the first database",
            Role::Bus => "the order log",
            Role::Coordinator
            | Role::Orchestrator
            | Role::Acceptor
            | Role::Replica
            | Role::Client
            | Role::TimestampService => "Checkout",
        };
        Some(Self { contender: row.contender, answerer, time: cost.time, hops: cost.awaited_hops })
    }
}

/// Renders a bar for the wait in each comparable row.
pub(super) fn waits(settings: CostSettings, rows: &[Row]) -> Html {
    let waits: &[Wait] = &rows.iter().filter_map(Wait::of).collect::<Vec<_>>();
    let longest = waits.iter().map(|wait| wait.time).max().unwrap_or(Time(0));

    html! {
        <section aria-labelledby="cost-time">
            <h3 id="cost-time">{ "How long does this customer wait?" }</h3>
            <dl class="cost-times">
                for wait in waits {
                    <div key={wait.contender.variant} class={colour(wait.contender)}>
                        <dt>{ wait.contender.name }</dt>
                        <dd>{ bar(wait, settings.latencies().hop, longest) }{ format!("{} ms", wait.time) }</dd>
                    </div>
                }
            </dl>
            <p class="about">
                { until(waits) }{ unseen_hop(settings, waits) }
                { "Each block is one hop, and the pale end is disk writes. Simulated, without queues or local work." }
            </p>
        </section>
    }
}

/// Names the process at which the first wait ends, and each row that has another.
fn until(waits: &[Wait]) -> Option<String> {
    let usual = waits.first()?.answerer;
    let exception = |wait: &Wait| {
        let name = match wait.contender.variant {
            "saga-orchestrated" => "the orchestrated saga",
            "saga-choreographed" => "the choreographed saga",
            _ => wait.contender.name,
        };
        format!("; in {name}, until {} does", wait.answerer)
    };
    let others: String =
        waits.iter().filter(|wait| wait.answerer != usual).map(exception).collect();
    Some(format!("Until {usual} knows an outcome that no crash can change{others}. "))
}

/// Explains why Faster Paxos Commit's bar is not shorter than that of Paxos Commit.
fn unseen_hop(settings: CostSettings, waits: &[Wait]) -> Option<&'static str> {
    let time = |variant| Some(waits.iter().find(|wait| wait.contender.variant == variant)?.time);
    let why = if settings.aborts {
        "Faster saves no hop in an abort, which goes through Checkout. "
    } else {
        "Faster’s saved hop does not show here: it is the one from Checkout to the databases. "
    };
    (time("faster-paxos-commit")? >= time("paxos-commit")?).then_some(why)
}

fn bar(wait: &Wait, hop: Time, longest: Time) -> Html {
    let travel = (wait.hops * hop.0).min(wait.time.0);
    let part = |time: u32| format!("--share:calc({time}/{})", longest.0.max(1));
    html! {
        <>
            <span class="cost-hops" style={format!("{};--hops:{}", part(travel), wait.hops.max(1))} />
            <span class="cost-writes" style={part(wait.time.0 - travel)} />
        </>
    }
}
