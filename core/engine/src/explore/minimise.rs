//! Removes unnecessary interventions from the runs that a search has found.

use super::{Check, Finding, Goal, Query, QueryResult, Symptom, Target, Timing, Witness};
use crate::{
    analysis::verdict::{Ruling, Verdict},
    event::Event,
    fault::{FaultKind, Nature},
    program::Program,
    scenario::Scenario,
    simulate::{anchored, simulate},
    snapshot::ProcessView,
    trace::Trace,
};

impl Check {
    /// Minimises the runs of a finished check, unless it has only replayed the given one.
    pub fn minimise(&mut self) {
        if self.is_replayed {
            return;
        }
        if let QueryResult::Found(run) = &mut self.result {
            **run = run.minimised(&self.query);
        }
        for row in &mut self.properties {
            if let Finding::Violated(run) = &mut row.finding
                && let Some(least) = run.violating(row.info.id.code(), &self.query)
            {
                **run = least;
            }
        }
    }
}

impl Witness {
    /// Returns the run without the interventions that its goal does not need. A run that shows a
    /// transient state, or a process that never decides, is left unchanged: only the end of a run
    /// is compared.
    #[must_use]
    pub fn minimised(&self, query: &Query) -> Self {
        let is_violation = query.target().is_ok_and(|target| target.is_about_properties());
        let least = match self.property.filter(|_| is_violation) {
            Some(id) => self.violating(id, query),
            None => self.ending_alike(query),
        };
        least.unwrap_or_else(|| self.clone())
    }

    /// Minimises the run so that it still violates the property `id`, which need not be the first
    /// one that it violates.
    fn violating(&self, id: &'static str, query: &Query) -> Option<Self> {
        let violates = |trace: &Trace| {
            let verdict = Verdict::asking(trace, trace.len(), &[id]);
            verdict.property(id).is_some_and(|it| it.ruling == Ruling::Violated)
        };
        let least = reduced(self.editable()?, query, violates);
        Some(Self::of(&Target::Properties([id].into()), least, self.steps))
            .filter(|least| least.property.is_some())
    }

    /// Minimises the run so that it still ends blocked, or with the same decisions.
    fn ending_alike(&self, query: &Query) -> Option<Self> {
        let found = self.editable()?;
        let symptom = Symptom::of(&simulate(found));
        let target = match (&query.goal, &symptom) {
            (Goal::Blocked, Symptom::Blocked) => Target::Blocked,
            (Goal::Decided(decision), Symptom::Decided(_)) => Target::Decided(*decision),
            _ => return None,
        };
        let least = reduced(found, query, |trace| Symptom::of(trace) == symptom);
        Some(Self::of(&target, least, self.steps))
    }

    /// Returns the scenario, unless an edit could give a run that the search does not have.
    /// A recording lacks the replies for other runs. Without its crash, a reordered broadcast would
    /// be a lost message.
    fn editable(&self) -> Option<&Scenario> {
        let is_recorded = self.scenario.program.as_ref().is_some_and(Program::is_external);
        (!is_recorded && !self.reorders_broadcast).then_some(&self.scenario)
    }
}

/// Removes each intervention without which the run still shows the goal. The last fault stays in
/// place, because it distinguishes one search result from the next.
fn reduced(found: &Scenario, query: &Query, shows_goal: impl Fn(&Trace) -> bool) -> Scenario {
    let original = simulate(found);
    let (last, allowed) = (last_fault(&original), Usage::of(&original));

    let is_equivalent = |run: &Scenario| {
        let trace = simulate(run);
        trace.refused.is_empty()
            && Usage::of(&trace).is_within(allowed, query)
            && shows_goal(&trace)
            && last_fault(&trace) == last
    };

    // A trigger that names an event, unlike a step number, keeps its meaning when earlier ones are
    // removed.
    (0..found.interventions.len()).rev().fold(anchored(found), |run, place| {
        let mut draft = run.draft();
        draft.interventions.remove(place);
        draft.build().ok().filter(is_equivalent).unwrap_or(run)
    })
}

/// The bounded quantities that can grow when a repair or a reordering is removed. The number of
/// faults cannot.
#[derive(Clone, Copy, Default)]
struct Usage {
    timeouts: u32,
    /// Timeouts of a process that a message was about to reach.
    early_timeouts: u32,
    overlapping_cuts: u32,
}

impl Usage {
    fn of(trace: &Trace) -> Self {
        let mut usage = Self::default();
        for step in 0..trace.len() {
            for event in trace.events_of(step) {
                match event {
                    Event::TimedOut { process, .. } => {
                        let is_early =
                            trace.snapshot(step).flights.iter().any(|it| it.to == *process);
                        usage.timeouts += 1;
                        usage.early_timeouts += u32::from(is_early);
                    }
                    Event::Cut { .. } if !trace.snapshot(step).cuts.is_empty() => {
                        usage.overlapping_cuts += 1;
                    }
                    _ => {}
                }
            }
        }
        usage
    }

    /// Returns whether nothing that the query bounds exceeds its amount in the run that the search
    /// found.
    fn is_within(self, found: Self, query: &Query) -> bool {
        let budget = query.budget.with_counts();
        let is_asynchronous = query.budget.unbounded || query.timing == Timing::Asynchronous;
        (budget.timeouts.is_none() || self.timeouts <= found.timeouts)
            && (is_asynchronous || self.early_timeouts <= found.early_timeouts)
            && (budget.partial_cuts || self.overlapping_cuts <= found.overlapping_cuts)
    }
}

/// Returns the last fault of a run, if any, and the affected process's state just before it.
fn last_fault(trace: &Trace) -> Option<(FaultKind, Option<ProcessView>)> {
    let fault_in = |step: u32| {
        let place = trace.steps[step as usize].intervention?;
        let kind = trace.scenario.interventions[usize::from(place)].fault.kind();
        (kind.info().nature != Nature::Order).then_some((step, kind))
    };

    let (step, kind) = (0..trace.len()).rev().find_map(fault_in)?;
    let process = trace.events_of(step).iter().find_map(Event::process);
    let befallen = process.map(|id| trace.snapshot(step).processes[id.index()].clone());
    Some((kind, befallen))
}

#[cfg(test)]
mod tests {
    use coordinator_protocols::protocol::ProcessId;

    use super::*;
    use crate::scenario::{FIRST, Fault, Trigger};

    #[test]
    fn a_repair_stays_if_the_run_would_exceed_the_timeout_limit_without_it() {
        let (p1, p2) = (ProcessId(1), ProcessId(2));
        let draft = FIRST
            .scenario()
            .draft()
            .with(Trigger::Tick(1), Fault::Crash(p1))
            .with(Trigger::Tick(2), Fault::Recover(p1))
            .with(Trigger::Tick(3), Fault::Crash(p2))
            .with(Trigger::Tick(4), Fault::Recover(p2));
        let found = draft.build().expect("the run is valid");
        let crashes_p1 = |trace: &Trace| {
            trace.scenario.interventions.iter().any(|it| it.fault == Fault::Crash(p1))
        };
        let mut query = Query::new(found.clone()).with_timing(Timing::Asynchronous);
        assert_eq!(reduced(&found, &query, crashes_p1).interventions.len(), 3);
        query.settings.budget.timeouts = Some(0);
        assert_eq!(reduced(&found, &query, crashes_p1).interventions.len(), 4);
        query.settings.budget.unbounded = true;
        assert_eq!(reduced(&found, &query, crashes_p1).interventions.len(), 3);
    }
}
