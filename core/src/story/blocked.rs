//! Finds what keeps blocked processes from learning the outcome.

use alloc::{format, string::String, vec::Vec};

use super::{
    counterfactual::Replayer,
    words::{agree, group, subject},
};
use crate::{
    analysis::verdict::{Blocking, Bound, Verdict},
    protocol::{ProcessId, ProcessSet},
    scenario::Fault,
    trace::{End, Trace},
};

/// The maximum number of repairs to test one by one.
const MAX_REPAIRS: usize = 6;

/// Processes that are blocked at the end of a run, and the obstacles that matter to them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Blocked {
    who: ProcessSet,
    down: ProcessSet,
    is_partitioned: bool,
    bound: Option<Bound>,
}

impl Blocked {
    pub(super) fn of(
        trace: &Trace,
        verdict: &Verdict,
        replayer: &mut Replayer<'_>,
    ) -> Option<Self> {
        let Blocking::Blocked { processes: who, bound, .. } = verdict.blocking else { return None };

        let last = trace.snapshot(trace.len());
        let down = trace.setup.ids().filter(|id| !last.processes[id.index()].up);
        let heal = (!last.cuts.is_empty()).then_some(Fault::Heal);
        let mut repairs: Vec<Fault> = down.map(Fault::Recover).chain(heal).collect();
        if bound.is_none() && (2..=MAX_REPAIRS).contains(&repairs.len()) {
            repairs = needed(who, &repairs, replayer).unwrap_or(repairs);
        }

        let down = repairs.iter().filter_map(Fault::process).copied().collect();
        Some(Self { who, down, is_partitioned: repairs.contains(&Fault::Heal), bound })
    }

    pub(super) fn words(self, trace: &Trace) -> String {
        let setup = &trace.setup;
        let Self { who, down, .. } = self;

        let are_down = || format!("{} {} down", group(setup, down), agree(down, "is", "are"));
        let obstacle = match (self.bound, down.is_empty(), self.is_partitioned) {
            (Some(Bound { process, option }), ..) => {
                let name = setup.display_name(process);
                format!("because {name} has reached the limit of the option “{}”", option.name)
            }
            (None, true, false) => "in the rest of this run".into(),
            (None, true, true) => "while the network is partitioned".into(),
            (None, false, false) => format!("while {}", are_down()),
            (None, false, true) => format!("while {} and the network is partitioned", are_down()),
        };

        let they = agree(who, "it", "they");
        let who = subject(setup, who);
        format!(
            "{who} must wait: {they} may not decide alone, and cannot learn the outcome {obstacle}"
        )
    }
}

/// Returns the repairs that free the processes alone, or else a minimal set that frees them together. Returns `None`
/// if the replays do not show that.
fn needed(who: ProcessSet, all: &[Fault], replayer: &mut Replayer<'_>) -> Option<Vec<Fault>> {
    let mut frees = |repairs: &[Fault]| {
        let replay =
            replayer.with_repairs(repairs).filter(|replay| replay.end != End::StepLimit)?;
        let end = replay.snapshot(replay.len());
        Some(who.into_iter().all(|id: ProcessId| !end.processes[id.index()].in_doubt()))
    };

    let mut kept = Vec::new();
    for repair in all {
        kept.extend(frees(&[*repair])?.then_some(*repair));
    }

    if kept.is_empty() {
        kept = frees(all)?.then(|| all.to_vec())?;
        for repair in all {
            let others: Vec<Fault> = kept.iter().copied().filter(|other| other != repair).collect();
            if others.len() > 1 && frees(&others)? {
                kept = others;
            }
        }
    }
    Some(kept)
}

/// Returns the processes that a repair unblocked, the ticks for which all of them had been blocked, and the step of the
/// repair. If that happens several times, it is the last one.
pub(super) fn unblocked(trace: &Trace) -> Option<(ProcessSet, u32, u32)> {
    let [.., (start, who), (end, after)] = trace.blocked[..] else { return None };
    let ticks = trace.at(end).0.saturating_sub(trace.at(start).0);
    (after.is_empty() && !who.is_empty() && ticks > 0).then_some((who, ticks, end.checked_sub(1)?))
}
