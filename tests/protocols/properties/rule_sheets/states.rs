//! Each line of a rule sheet fires only in a state that its heading names.
//!
//! A process's state is not read from the protocol. It is the chain of the next states that the
//! sheet prints, narrowed by the records that the process writes.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_engine::{
    event::{Event, Planned},
    trace::Trace,
};
use coordinator_explain::rule_sheet::{RuleFiring, RuleFirings, RuleLine, RuleSheet};
use coordinator_protocols::protocol::{Note, ProcessId, Role};

use super::meanings::record_kind;

type States = BTreeSet<&'static str>;

/// The state that each kind of record leads to, if a line has several next states.
const RECORDS: [(&str, &str); 5] = [
    ("commit", "Committed"),
    ("abort", "Aborted"),
    ("compensate", "Compensating"),
    ("compensated", "Compensated"),
    ("dead", "Parked"),
];

/// The states that one process may be in. A service has one for each order, under its orchestrator.
#[derive(Clone)]
struct Chain {
    orders: BTreeMap<Option<ProcessId>, States>,
    others: States,
}

impl Chain {
    fn at(states: &[&'static str]) -> Self {
        Self { orders: BTreeMap::new(), others: states.iter().copied().collect() }
    }

    fn of(&self, order: Option<ProcessId>) -> &States {
        self.orders.get(&order).unwrap_or(&self.others)
    }
}

/// Checks every firing of a run, and returns the first that its heading does not allow.
pub(super) fn check(trace: &Trace, sheet: &RuleSheet, firings: &RuleFirings) -> Result<(), String> {
    for process in trace.setup.ids() {
        let mut chain = Chain::at(&[first_state(trace, process)]);
        // A rule with local work applies in the state in which that work began.
        let mut at_work = chain.clone();
        let mut previous_step = None;

        for firing in firings.all().iter().filter(|firing| firing.process == process) {
            let line = sheet.line(firing.line).expect("the sheet has the line");
            let Some(heading) = &line.heading else { continue };
            let is_first = previous_step.replace(firing.step) != Some(firing.step);
            let has = |is_wanted: fn(&Event) -> bool| {
                let mut own = trace.events_of(firing.step).iter();
                is_first && own.any(|event| event.process() == Some(process) && is_wanted(event))
            };

            // A new leader continues as after a restart.
            if has(|it| {
                matches!(
                    it,
                    Event::Recovered { .. } | Event::Noted { note: Note::Leads { .. }, .. }
                )
            }) {
                chain = Chain::at(&["Crashed"]);
            }
            let ends_work = has(|event| matches!(event, Event::WorkEnded { .. }));
            let known = if ends_work { &at_work } else { &chain };

            let order = order_of(trace, firing);
            let is_service = trace.setup.processes[process.index()].role == Role::Service;
            let before: States = if is_service && order.is_none() {
                known.orders.values().flatten().chain(&known.others).copied().collect()
            } else {
                known.of(order).clone()
            };
            let allowed: States = heading.states.iter().copied().collect();
            if before.is_disjoint(&allowed) {
                let (step, when) = (firing.step + 1, &line.text.when);
                return Err(format!("step {step}: “{when}” fires in {before:?}"));
            }

            if matches!(firing.plan[..], [Planned::Work(_)]) {
                at_work = chain.clone();
            } else if heading.states == ["Crashed"] {
                chain = Chain { orders: BTreeMap::new(), others: next(line, firing) };
            } else if !line.text.next.is_empty() {
                chain.orders.insert(order, next(line, firing));
            } else if !ends_work && (order.is_some() || !is_service) {
                chain.orders.insert(order, &before & &allowed);
            }
        }
    }
    Ok(())
}

/// Returns the state in which the sheet's assumption or headings put a process at first.
fn first_state(trace: &Trace, process: ProcessId) -> &'static str {
    match trace.setup.processes[process.index()].role {
        Role::Participant => "Working",
        Role::Coordinator if process != ProcessId(0) => "Idle",
        Role::Service => "Idle",
        _ => "At the start",
    }
}

/// Returns the orchestrator that a service replies to.
fn order_of(trace: &Trace, firing: &RuleFiring) -> Option<ProcessId> {
    if trace.setup.processes[firing.process.index()].role != Role::Service {
        return None;
    }
    firing.plan.iter().find_map(|planned| match planned {
        Planned::Send { to, .. } => Some(*to),
        _ => None,
    })
}

fn next(line: &RuleLine, firing: &RuleFiring) -> States {
    let named: States = line.text.next.iter().copied().collect();
    let logged = firing.plan.iter().rev().find_map(|planned| match planned {
        Planned::Write { name, .. } => RECORDS.iter().find(|(kind, _)| *kind == record_kind(name)),
        _ => None,
    });
    match logged {
        Some((_, state)) if named.len() > 1 => &named & &States::from([*state]),
        _ => named,
    }
}
