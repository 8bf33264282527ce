//! Removes unnecessary interventions from the runs in a report.

use coordinator_engine::{
    analysis::verdict::{Ruling, Verdict},
    event::Event,
    explore::{Goal, Query, Symptom, Timing},
    fault::{FaultKind, Nature},
    scenario::{Link, Scenario},
    simulate::{anchored, simulate},
    snapshot::ProcessView,
    trace::Trace,
};
use coordinator_explain::report::{CaseReport, CheckReport, SearchResult, ShrinkReport};

/// Minimises every run in a report. A run that shows a transient state, or a process that never
/// decides, is left unchanged: only the end of a run is compared.
pub(super) fn minimise(report: &mut CheckReport, query: &Query) {
    // After a pass, a property's run shows a skipped write, and a smaller run might not skip it.
    if report.search.result == SearchResult::None {
        return;
    }

    for property in &mut report.properties {
        let least = property.link.as_ref().and_then(|link| violating(link, &property.id, query));
        if let Some(least) = least {
            property.link = Some(least.link);
            property.faults = least.interventions;
            property.why = least.why;
        }
    }

    let search = &mut report.search;
    let least = search.link.as_ref().and_then(|link| match &search.property {
        Some(id) if search.is_violation() => violating(link, id, query),
        _ => ending_alike(link, query),
    });
    if let Some(least) = least {
        search.link = Some(least.link);
        search.faults = least.interventions;
        search.ordering = least.ordering;
        search.why = least.why.or_else(|| search.why.take());
    }
}

/// Minimises the run of a smaller case, if it has one.
pub(super) fn minimise_case(case: &mut CaseReport, query: &Query) {
    let least = case.link.as_ref().and_then(|link| {
        let trace = simulate(&Link::parse(link).ok()?.scenario);
        let verdict = Verdict::asking(&trace, trace.len(), &query.goal.properties(&query.scenario));
        // The report identifies the violated property only by its explanation.
        match verdict.properties.iter().find(|it| Some(&it.why) == case.why.as_ref()) {
            Some(property) if query.goal != Goal::Blocked => violating(link, property.id, query),
            _ => ending_alike(link, query),
        }
    });

    if let Some(least) = least {
        case.link = Some(least.link);
        case.why = least.why.or_else(|| case.why.take());
    }
}

/// Minimises a run so that it still violates the property `id`, which need not be the first one
/// that it violates.
fn violating(link: &str, id: &str, query: &Query) -> Option<ShrinkReport> {
    let violation = |trace: &Trace| {
        let verdict = Verdict::asking(trace, trace.len(), &[id]);
        verdict.property(id).filter(|it| it.ruling == Ruling::Violated).map(|it| it.why.clone())
    };

    let found = Link::parse(link).ok()?.scenario;
    let least = reduced(&found, query, |trace| violation(trace).is_some());
    let why = violation(&simulate(&least))?;
    Some(ShrinkReport { why: Some(why), ..ShrinkReport::new(&found, &least) })
}

/// Minimises a run so that it still ends blocked, or with the same decisions.
fn ending_alike(link: &str, query: &Query) -> Option<ShrinkReport> {
    let found = Link::parse(link).ok()?.scenario;
    let symptom = Symptom::of(&simulate(&found));
    let shows_goal = matches!(
        (&query.goal, &symptom),
        (Goal::Blocked, Symptom::Blocked) | (Goal::Decided(_), Symptom::Decided(_))
    );
    let least =
        shows_goal.then(|| reduced(&found, query, |trace| Symptom::of(trace) == symptom))?;
    Some(ShrinkReport::new(&found, &least))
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
    use coordinator_engine::scenario::{FIRST, Fault, Trigger};
    use coordinator_protocols::protocol::ProcessId;

    use super::*;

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
