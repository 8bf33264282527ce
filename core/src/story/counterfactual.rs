//! Replays a run without some of its faults. A fault is a cause only if the outcome changes without it.

use alloc::{format, string::String, vec, vec::Vec};

use super::{Ending, beats::fault, outcome};
use crate::{
    analysis::verdict::Verdict,
    fault::{Fault, Nature},
    protocol::{Decision, ProcessSet},
    scenario::{Draft, Scenario},
    simulate::{anchored, simulate_to_end},
    trace::Trace,
};

/// The limit on the work of all replays together. A fault that was not tested is still reported.
const MAX_WORK: u64 = 2_000_000;

/// The results of the replays.
#[derive(Default)]
pub(super) struct Replays {
    /// The steps of a minimal set of faults that produces the same outcome, and of the repairs that it needs.
    pub(super) necessary: Vec<u32>,
    /// The run without faults. A recording may cut it off.
    pub(super) calm: Option<Trace>,
    /// How the outcome differs from that of `calm`, if that is known.
    pub(super) difference: Option<(Removed, Difference)>,
}

impl Replays {
    /// Replays a run whose faults and repairs are in the steps `all`.
    pub(super) fn of(trace: &Trace, verdict: &Verdict, all: &[u32]) -> Self {
        if all.is_empty() {
            return Self::default();
        }
        // A trigger that names an event, unlike a step number, keeps its meaning when other faults are removed.
        let (scenario, wanted) = (anchored(&trace.scenario), signature(trace, verdict));
        let calm = replay_without(trace, &scenario, all).map(|(calm, _)| calm);
        let mut budget = if wanted.0 == Ending::Unknown { 0 } else { MAX_WORK };
        let (repairs, faults): (Vec<u32>, Vec<u32>) =
            all.iter().partition(|it| is_repair(trace, **it));
        let difference = calm.as_ref().and_then(|calm| compare(trace, &wanted, calm, &faults));
        let (mut removed, mut necessary) = (Vec::new(), Vec::new());
        for step in faults.into_iter().chain(repairs) {
            let without = [&removed[..], &[step]].concat();
            let run = if budget > 0 { replay_without(trace, &scenario, &without) } else { None };
            budget = budget.saturating_sub(run.as_ref().map_or(0, |(_, work)| *work));
            if run.is_none_or(|(it, _)| signature(&it, &Verdict::at(&it, it.len())) != wanted) {
                necessary.push(step);
            } else if !is_repair(trace, step) {
                // Repairs stay in the replays. Otherwise a fault that was repaired could stand in for the real cause.
                removed.push(step);
            }
        }
        necessary.sort_unstable();
        Self { necessary, calm, difference }
    }
}

/// The parts of an outcome that a replay must repeat in order to count as the same.
type Signature = (Ending, Option<&'static str>, ProcessSet, Vec<Option<Decision>>);

fn signature(trace: &Trace, verdict: &Verdict) -> Signature {
    let ending = Ending::of(trace, verdict);
    let has_decisions = matches!(ending, Ending::Mixed | Ending::Undecided);
    let decisions = if has_decisions { outcome::decisions(trace, verdict) } else { vec![] };
    let blocked = if ending == Ending::Blocked { verdict.blocked } else { ProcessSet::EMPTY };
    (ending, outcome::violation(verdict).map(|property| property.id), blocked, decisions)
}

pub(super) fn is_repair(trace: &Trace, step: u32) -> bool {
    fault(trace, step).is_some_and(|it| it.kind().info().nature == Nature::Repair)
}

/// Simulates `scenario` without the interventions that caused these steps of `trace`.
fn replay_without(trace: &Trace, scenario: &Scenario, steps: &[u32]) -> Option<(Trace, u64)> {
    let places: Vec<_> =
        steps.iter().filter_map(|step| trace.steps[*step as usize].intervention).collect();
    let kept = (0..).zip(&scenario.interventions).filter(|(place, _)| !places.contains(place));
    let draft =
        Draft { interventions: kept.map(|(_, it)| it.clone()).collect(), ..scenario.draft() };
    let (replay, work) = simulate_to_end(&draft.build().ok()?);
    Some((replay.named_like(trace), work))
}

/// The faults that a comparison leaves out.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Removed {
    One(Fault),
    Timeouts,
    Several,
}

/// How a run differs from the one without its faults.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Difference {
    SameViolation,
    SameOutcome,
    OtherOutcome,
}

/// A comparison with the run without faults.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Comparison<'a> {
    pub(super) removed: Removed,
    pub(super) difference: Difference,
    pub(super) calm: &'a Trace,
}

fn compare(
    trace: &Trace,
    wanted: &Signature,
    calm: &Trace,
    faults: &[u32],
) -> Option<(Removed, Difference)> {
    let usual = signature(calm, &Verdict::at(calm, calm.len()));
    let is_timeout = |step: &u32| matches!(fault(trace, *step), Some(Fault::Fire { .. }));
    let are_timeouts = faults.iter().all(is_timeout);
    let removed = match (faults.len(), fault(trace, *faults.first()?)?) {
        (1, only) => Removed::One(only),
        _ if are_timeouts => Removed::Timeouts,
        _ => Removed::Several,
    };
    let difference = match (usual.0, usual == *wanted) {
        (Ending::Unknown, _) => return None,
        // A search fires a timer by an intervention even if it is due.
        (Ending::Violated, true) if are_timeouts => return None,
        (Ending::Violated, true) => Difference::SameViolation,
        (_, true) => Difference::SameOutcome,
        (_, false) => Difference::OtherOutcome,
    };
    Some((removed, difference))
}

impl Comparison<'_> {
    pub(super) fn sentence(&self) -> String {
        let faults = match self.removed {
            Removed::One(Fault::Crash(_)) => "crash",
            Removed::One(Fault::Cut { .. }) => "partition",
            Removed::One(Fault::Drop(_)) => "lost message",
            Removed::One(Fault::Duplicate(_)) => "duplicate",
            Removed::One(Fault::Delay { .. }) => "delay",
            Removed::One(Fault::Fire { .. }) => "early timeout",
            Removed::One(_) => "fault",
            Removed::Timeouts => "early timeouts",
            Removed::Several => "faults",
        };
        match self.difference {
            Difference::SameViolation => {
                format!("The same guarantee would have been broken without the {faults}.")
            }
            Difference::SameOutcome => format!("The {faults} did not change the outcome."),
            Difference::OtherOutcome => {
                let verdict = Verdict::at(self.calm, self.calm.len());
                format!("Without the {faults}, the {}.", outcome::hypothesis(self.calm, &verdict))
            }
        }
    }
}
