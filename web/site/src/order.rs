//! The `order` block: what a crashed checkout leaves behind, drawn without any protocol terms.

use std::fmt::Write as _;

use coordinator_core::{
    analysis::saga_progress::{self, Backward, Forward},
    protocol::{Decision, OutcomeStatus, ProcessId},
    trace::Trace,
};
use serde::Deserialize;

use crate::{body::escaped, references::References};

/// Each service, the SVG path of its icon, and its state with and without its step.
const SERVICES: [(&str, &str, [&str; 2]); 3] = [
    (
        "Inventory",
        "M3 7l9-4 9 4v10l-9 4-9-4zM3 7l9 4 9-4M12 11v10",
        ["Stock reserved", "Never reserved"],
    ),
    ("Payment", "M2 5h20v14H2zM2 10h20M6 15h4", ["$30 charged", "Never charged"]),
    (
        "Shipping",
        "M5 17H2V5h12v12H9M14 9h4l4 4v4h-2M14 17h2M5 17a2 2 0 104 0 2 2 0 00-4 0M16 17a2 2 0 104 0 2 2 0 00-4 0",
        ["Shipped", "Never shipped"],
    ),
];

/// The end of a run in which Checkout crashes and leaves its order half done.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Order {
    run: String,
    pub(crate) caption: String,
}

impl Order {
    /// Renders the state of each service at the end of the run. `caption` is HTML.
    pub(crate) fn html(
        &self,
        caption: &str,
        references: &References<'_>,
    ) -> Result<String, String> {
        let trace = references.runs.get(&self.run).map_err(|why| why.to_string())?;
        let trace = (*trace).clone().with_shop_names();
        let is_saga = trace.scenario.info().family.info().has_steps;
        let (services, figure, event) = if is_saga {
            (abandoned(&trace)?, "order", "crashed")
        } else {
            (split(&trace)?, "order is-split", "crashed and restarted")
        };
        let mut cards = String::new();
        for (id, is_done) in services {
            let name = trace.setup.display_name(id);
            let service = SERVICES.iter().find(|(known, ..)| *known == name);
            let (_, icon, [done, never]) =
                service.ok_or("the run may have only Inventory, Payment and Shipping")?;
            let (class, state, outcome) = if is_done {
                ("is-commit", done, " committed")
            } else {
                ("is-violation", never, " aborted")
            };
            let outcome = if is_saga { "" } else { outcome };
            let _ = write!(
                cards,
                r#"<li class="{class}"><svg viewBox="0 0 24 24" aria-hidden="true"><path d="{icon}"/></svg><span>{name}{outcome}</span> <b>{state}</b></li>"#
            );
        }
        let url = escaped(&references.play(&self.run)?);
        Ok(format!(
            r#"<figure class="{figure}"><div><p><b>Checkout</b> {event}</p><ol>{cards}</ol></div><figcaption>{caption} <a class="to-run" href="{url}?autoplay">Watch it happen</a></figcaption></figure>"#
        ))
    }
}

/// Returns each service of a saga that Checkout has forgotten, and whether it applied its step.
fn abandoned(trace: &Trace) -> Result<Vec<(ProcessId, bool)>, &'static str> {
    let sagas = saga_progress::at(trace, trace.len());
    let [saga] = &sagas[..] else { return Err("the run must have exactly one saga") };
    // A step is missing for good only if a restart would not resume the order.
    let last = trace.snapshot(trace.len());
    let leader = &last.processes[saga.leader.index()];
    if leader.up || !leader.log.is_empty() {
        return Err("the run must end with the orchestrator down and its log empty");
    }
    let rows = saga.rows.iter().map(|row| match (row.forward, row.backward) {
        (Forward::Done(1), Backward::Waiting) => Ok((row.service, true)),
        (Forward::Waiting, Backward::Waiting) => Ok((row.service, false)),
        _ => Err("each service must apply its step once or not be asked at all"),
    });
    rows.collect()
}

/// Returns each participant of a transaction whose outcome split after Checkout restarted, and whether it committed.
fn split(trace: &Trace) -> Result<Vec<(ProcessId, bool)>, &'static str> {
    let has_restarted = |id: ProcessId| {
        let is_up = |cursor| trace.snapshot(cursor).processes[id.index()].up;
        is_up(trace.len()) && !(0..trace.len()).all(is_up)
    };
    if !trace.setup.leaders().into_iter().all(has_restarted) {
        return Err("the coordinator must crash and restart");
    }
    let last = trace.snapshot(trace.len());
    let outcome = |id: ProcessId| match last.processes[id.index()].status.outcome_status {
        OutcomeStatus::Decided(decision) => Ok((id, decision == Decision::Commit)),
        _ => Err("every participant must decide"),
    };
    let outcomes: Vec<_> =
        trace.setup.workers().into_iter().map(outcome).collect::<Result<_, _>>()?;
    if outcomes.windows(2).all(|pair| pair[0].1 == pair[1].1) {
        return Err("one participant must commit, and another must abort");
    }
    Ok(outcomes)
}
