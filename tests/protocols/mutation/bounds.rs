//! Chooses the size, votes, fault budget and timing under which a mutant is tested.

use coordinator_checker::Limits;
use coordinator_engine::{
    explore::{Query, Timing},
    fault::{BUDGET_KINDS, Budget, FaultKind},
    program::Program,
    scenario::Draft,
};
use coordinator_protocols::protocol::{ProtocolFamily, WorkOutcome};

use crate::random::Random;

pub(crate) fn query(program: &Program, states: u32, random: &mut Random) -> Query {
    let size = match random.below(16) {
        0 => 1,
        1 => 3,
        // The order of compensations shows when a third step is refused.
        2..=5 if program.info().family == ProtocolFamily::Saga => 3,
        _ => 2,
    };
    with_faults(Draft::of_program(program, size), states, random)
}

/// Chooses the votes, the faults and the timing for a system.
pub(crate) fn with_faults(mut draft: Draft, states: u32, random: &mut Random) -> Query {
    let (size, outcomes) = (draft.votes.len(), draft.info().outcomes);
    for vote in &mut draft.votes {
        if random.one_in(3) {
            *vote = random.pick(outcomes).map_or(WorkOutcome::Done, |it| it.outcome);
        }
    }
    let timing = if random.one_in(4) { Timing::Asynchronous } else { Timing::Synchronous };
    // The larger state spaces get fewer faults, so that most searches finish.
    let faults = if size == 3 || timing == Timing::Asynchronous {
        random.below(2)
    } else {
        1 + u16::from(random.one_in(3))
    };
    let mut budget = Budget { total_failure: random.one_in(4), ..Budget::NONE };
    for _ in 0..faults {
        // Most handlers deal with restarts and lost messages, so these get extra weight.
        let common = [FaultKind::Recover, FaultKind::Drop].repeat(3);
        let kind = random.pick(BUDGET_KINDS.iter().map(|info| info.kind).chain(common));
        allow(&mut budget, kind.expect("there are fault kinds"));
    }
    // A search limits the number of machines that a partial cut may divide.
    budget.partial_cuts = budget.cuts > 0 && random.one_in(2) && draft.setup().processes.len() <= 6;
    let limits = Limits { states, ..Limits::default() };
    Query::new(draft.build().expect("the votes are valid"))
        .with_budget(budget)
        .with_timing(timing)
        .with_limits(limits)
}

/// Adds one fault of this kind, and whatever it needs to have an effect.
fn allow(budget: &mut Budget, kind: FaultKind) {
    *budget.count_mut(kind).expect("the kind is budgeted") += 1;
    match kind {
        FaultKind::Recover => budget.crashes += 1,
        FaultKind::Heal => budget.cuts += 1,
        FaultKind::LoseLog | FaultKind::SetBackLog => allow(budget, FaultKind::Recover),
        FaultKind::FailWrite | FaultKind::UncertainWrite => budget.recoveries += 1,
        _ => {}
    }
}
