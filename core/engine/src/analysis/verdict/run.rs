//! Evaluates the properties of a recorded run.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{ProcessSet, PropertyInfo, ProtocolFamily};

use super::{Blocking, Bound, Monitor, Property, Reason, Verdict, rule::Future};
use crate::{event::Event, trace::Trace};

/// Judges the first `cursor` steps of a run by its default properties and by those in `ids`.
pub(super) fn verdict(trace: &Trace, cursor: u32, ids: &[&str]) -> Verdict {
    let monitor = Monitor::asked_at(trace, cursor, ids);
    let reasons = if cursor < trace.len() {
        monitor.reasons(&trace.setup, Future::Open)
    } else {
        final_reasons(trace, &monitor)
    };

    let to_property = |((info, _), reason): ((PropertyInfo, _), Reason)| Property {
        key: info.id,
        id: info.id.code(),
        name: info.name,
        ruling: reason.ruling(),
        why: reason.sentence(trace),
        reason,
    };

    let blocked = || Blocking::at(trace, monitor.faults(), cursor);
    let (blocking, prepared) = match trace.scenario.info().family {
        ProtocolFamily::AtomicCommit => (blocked(), "voted YES and cannot decide alone"),
        ProtocolFamily::Transactions => (
            blocked(),
            "prepared a transaction and cannot decide its outcome or release its locks alone",
        ),
        ProtocolFamily::Saga | ProtocolFamily::Design => (Blocking::Impossible, ""),
    };

    Verdict {
        properties: monitor.properties().into_iter().zip(reasons).map(to_property).collect(),
        decisions: trace.setup.ids().map(|id| monitor.first_decision(id)).collect(),
        blocked: blocking.processes(),
        blocked_why: blocking.sentence(trace, cursor, prepared),
        blocking,
    }
}

/// Returns the reasons at the end of a run. An obligation is violated only if no event that is
/// still possible affects it.
fn final_reasons(trace: &Trace, monitor: &Monitor) -> Vec<Reason> {
    let setup = &trace.setup;
    let unknown = monitor.reasons(setup, Future::Unknown);
    let Some(outlook) = &trace.outlook else { return unknown };

    let failing = outlook.iter().filter_map(|event| match *event {
        Event::WorkEnded { process, outcome, .. } => {
            Monitor::is_lasting_failure(setup, process, outcome).then_some(process)
        }
        _ => None,
    });
    let failing: ProcessSet = failing.collect();
    if !failing.is_empty() {
        return monitor.reasons(setup, Future::Failing(failing));
    }

    let end = trace.len();
    let bound = Bound::reached(trace, end).filter(|_| Bound::may_explain(trace, end));
    let future = bound.map_or(Future::Unchanging, Future::Bounded);
    let mut reasons = monitor.reasons(setup, future);
    let mut later = monitor.clone();
    for event in outlook {
        later.see(setup, event);
        for (place, changed) in later.reasons(setup, future).iter().enumerate() {
            if *changed != reasons[place] {
                reasons[place] = unknown[place].clone();
            }
        }
    }

    reasons
}

impl Monitor {
    /// Returns the monitor after the first `cursor` steps of a run.
    pub fn at(trace: &Trace, cursor: u32) -> Self {
        Self::asked_at(trace, cursor, &[])
    }

    /// Returns the monitor after `cursor` steps that also judges the properties with these ids.
    pub fn asked_at(trace: &Trace, cursor: u32, ids: &[&str]) -> Self {
        let mut monitor = Self::new(trace.scenario.info(), &trace.setup).asking(ids);
        monitor.design = super::design::violated(trace, 0);
        for step in 0..cursor.min(trace.len()) {
            monitor.see_step(trace, step);
        }
        monitor
    }

    /// Observes the next step of a run.
    pub fn see_step(&mut self, trace: &Trace, step: u32) {
        self.design = super::design::violated(trace, step + 1);
        if trace.steps[step as usize].is_idle_timeout {
            self.wait();
        }
        for event in trace.events_of(step) {
            self.observe(&trace.setup, event, step);
        }
    }
}
