//! Chooses the faults that get statements of their own.

use alloc::vec::Vec;

use coordinator_engine::{fault::Fault, trace::Trace};

use super::{Chain, Link, suspects::Run};
use crate::story::{
    facts::{
        faults::{
            blocking_crash, fault, fault_steps, is_idle_cut, is_repair, last_crash, unblocked,
        },
        reaction::Reaction,
        saga::is_built_in,
    },
    outcome::store::Store,
    statement::{Statement, blocked::Standstill},
};

/// The steps of a run's faults, by the part that they play in its cause.
pub(super) struct ToldFaults {
    /// The faults and repairs that the cause must tell.
    pub(super) needed: Vec<u32>,
    /// The faults whose recovery the cause may show, if the outcome needs no fault.
    pub(super) survived: Vec<u32>,
    /// The faults that only the closing line names, if the outcome needs other faults.
    pub(super) bystanders: Vec<u32>,
}

/// Returns whether the `necessary` steps of a run include no fault, but at most repairs.
pub(super) fn needs_none(trace: &Trace, necessary: &[u32]) -> bool {
    necessary.iter().all(|step| is_repair(trace, *step))
}

impl ToldFaults {
    pub(super) fn of(
        run @ Run { trace, verdict, reactions }: Run<'_>,
        store: Option<&Store<'_>>,
        necessary: &[u32],
        chain: Option<&Chain<'_>>,
        standstill: Option<&Standstill>,
    ) -> Self {
        let needs_none = needs_none(trace, necessary);
        let is_unharmed = needs_none && verdict.violated().is_none();
        let mut needed = if is_unharmed { Vec::new() } else { necessary.to_vec() };
        let mut survived = Vec::new();

        // An anomaly would seem to follow from the faults that are listed.
        if is_unharmed && store.is_none_or(|store| store.harm.is_none()) {
            // A wait for a repair depends on the faults, and so do the retries and restarts of a saga.
            let are_needed = unblocked(trace).is_some() || is_built_in(trace);
            let told = if are_needed { &mut needed } else { &mut survived };
            told.extend(fault_steps(trace).filter(|step| !is_idle_cut(trace, *step)));
        }

        // A statement about the effect of a crash, or about a wait for a restart, needs the crash.
        for link in chain.iter().flat_map(|chain| &chain.essential) {
            if let Link::State(step, Statement::Store(_)) = *link
                && matches!(fault(trace, step), Some(Fault::Crash(_)))
            {
                needed.push(step);
            }
        }
        if is_unharmed {
            needed.extend(blocking_crash(trace));
        }
        // A presumed outcome is always told, and only a crash leaves the coordinator without a record.
        if let Some(answer) = run.presumption().map(|index| &reactions[index]) {
            needed.extend(last_crash(trace, answer.process, answer.step));
        }
        if let Some(standstill) = standstill {
            needed.extend(standstill.causes(trace, &needed));
        }
        needed.sort_unstable();
        needed.dedup();

        survived.retain(|step| !needed.contains(step));
        let bystanders = fault_steps(trace).filter(|step| !needs_none && !needed.contains(step));
        Self { bystanders: bystanders.collect(), needed, survived }
    }

    /// Returns the needed steps, except the restarts and early timeouts, and the reactions to those.
    /// A restart or a timeout is an input, and is described with its effects.
    pub(super) fn faults_and_inputs(&self, run: Run<'_>) -> (Vec<u32>, Vec<usize>) {
        let is_input = |step: &u32| {
            matches!(fault(run.trace, *step), Some(Fault::Recover(_) | Fault::Fire { .. }))
        };
        let (inputs, faults): (Vec<_>, Vec<_>) = self.needed.iter().copied().partition(is_input);
        (faults, inputs.into_iter().filter_map(|step| run.at(step)).collect())
    }

    /// Returns whether the crash before a restart is a bystander.
    pub(super) fn follows_bystander(&self, trace: &Trace, restart: &Reaction<'_>) -> bool {
        last_crash(trace, restart.process, restart.step)
            .is_some_and(|crash| self.bystanders.contains(&crash))
    }
}
