//! Finds the faults that an outcome needs. A fault is a cause only if, without it, the outcome
//! changes or is decided by another event.

mod comparison;
mod replay;
mod turn;

use alloc::{vec, vec::Vec};
use core::cmp::Reverse;

pub(super) use comparison::Comparison;
pub(super) use replay::Replayer;
use turn::Turn;

use super::{Ending, beats::fault, intervention::stopped, outcome, suspects::Run};
use crate::{
    analysis::{
        stored_votes::StoredVotes,
        verdict::{Ruling, Verdict, has_part},
    },
    compare::ModelLimit,
    event::{Event, Loss},
    fault::{Fault, Nature},
    protocol::{Decision, Note, ProcessId, ProcessSet, ProtocolFamily},
    trace::{Fate, MessageView, Trace},
};

/// The results of the replays.
#[derive(Default)]
pub(super) struct Replays {
    /// The steps of a minimal set of faults that produces the same outcome in the same way, and of
    /// the repairs that it needs. A fault that could not be tested is included.
    pub(super) necessary: Vec<u32>,
    /// The steps of the losses and partitions that stopped nothing that would have arrived.
    pub(super) futile: Vec<u32>,
    /// The run without faults. A recording may cut it off.
    pub(super) calm: Option<Trace>,
    /// Whether the run never finishes with only its necessary faults. A fault that is never
    /// repaired hides that from the verdict.
    pub(super) never_finishes: bool,
}

impl Replays {
    /// Replays a run whose faults and repairs are in the steps `all`.
    pub(super) fn of(run: Run<'_>, all: &[u32], replayer: &mut Replayer<'_>) -> Self {
        let Run { trace, verdict, .. } = run;
        if all.is_empty() {
            return Self::default();
        }

        let wanted = Outcome::of(trace, verdict);
        let turns = Turn::deciding(run);
        let leader = deciding_leader(trace);
        // If the same processes are blocked even though a leader decides, its silence is no cause.
        let allows_any_leader = leader.is_none() && wanted.ending == Ending::Blocked;
        let recurs = |replay: &Trace| {
            wanted.recurs_in(replay)
                && Turn::recur_in(&turns, replay)
                && (allows_any_leader || deciding_leader(replay) == leader)
        };
        let calm = replayer.without(all);
        let is_known = wanted.ending != Ending::Unknown;

        let is_idle = |step: &u32| {
            is_known
                && matches!(fault(trace, *step), Some(Fault::Cut { .. }))
                && stopped(trace, *step).next().is_none()
        };
        let idle: Vec<u32> = all.iter().copied().filter(is_idle).collect();
        let doomed =
            all.iter().copied().filter(|step| is_known && is_doomed(trace, *step, &idle, replayer));
        let futile: Vec<u32> = doomed.chain(idle.iter().copied()).collect();

        // If either of two faults is enough, the one that is tested last remains. That should be
        // the one that acted first.
        let mut order = all.to_vec();
        order.sort_by_key(|step| {
            (is_repair(trace, *step), !idle.contains(step), !futile.contains(step), Reverse(*step))
        });

        let mut removed = Vec::new();
        let mut necessary = Vec::new();
        let mut never_finishes = false;
        for step in order {
            let without = [&removed[..], &[step]].concat();
            let replay = is_known.then(|| replayer.without(&without)).flatten();
            let is_stuck = replay.as_ref().is_some_and(|replay| wanted.is_stuck_in(trace, replay));
            if !is_stuck && replay.is_none_or(|replay| !recurs(&replay)) {
                // A futile loss can still shift the order of events, which is no reason to blame
                // it.
                let is_loss = matches!(fault(trace, step), Some(Fault::Drop(_)));
                necessary.extend((!is_loss || !futile.contains(&step)).then_some(step));
            } else if !is_repair(trace, step) {
                // Repairs stay in the replays. Otherwise a fault that was repaired could stand in
                // for the real cause.
                removed.push(step);
                never_finishes = is_stuck;
            }
        }

        // A loss that a retry made up for can only have shifted the faults that keep a run from
        // finishing.
        let is_stalled = matches!(wanted.ending, Ending::Blocked | Ending::Undecided);
        if is_stalled && necessary.iter().any(|step| !is_made_up_for(trace, *step)) {
            necessary.retain(|step| !is_made_up_for(trace, *step));
        }

        necessary.sort_unstable();
        Self { necessary, futile, calm, never_finishes }
    }
}

/// Returns whether a replay without the faults of these steps shows the outcome of the run again.
pub(super) fn recurs_without(trace: &Trace, verdict: &Verdict, steps: &[u32]) -> bool {
    let replay = Replayer::of(trace).without(steps);
    replay.is_some_and(|replay| Outcome::of(trace, verdict).recurs_in(&replay))
}

/// The parts of an outcome that a replay must repeat in order to count as the same.
#[derive(PartialEq, Eq)]
struct Outcome {
    ending: Ending,
    violated: Option<&'static str>,
    blocked: ProcessSet,
    /// Whether only a limit of the Paxos Commit model blocks them. Other limits take replays to find.
    is_limited: bool,
    decisions: Vec<Option<Decision>>,
    /// Whether locks or reservations remain although the run has an outcome.
    is_held: bool,
    /// The processes that have not learned an outcome that others have, or are down without one.
    unaware: ProcessSet,
}

impl Outcome {
    fn of(trace: &Trace, verdict: &Verdict) -> Self {
        let ending = Ending::of(trace, verdict);
        let has_decisions = matches!(ending, Ending::Mixed | Ending::Undecided);
        let is_decided = matches!(ending, Ending::Committed | Ending::Aborted | Ending::Mixed);

        let last = trace.snapshot(trace.len());
        let is_unaware = |id: &ProcessId| {
            let is_missed =
                is_decided || (ending == Ending::Undecided && !last.processes[id.index()].up);
            is_missed && has_part(trace, &last, *id) && verdict.decisions[id.index()].is_none()
        };

        Self {
            ending,
            violated: outcome::violation(verdict).map(|property| property.id),
            blocked: if ending == Ending::Blocked { verdict.blocked } else { ProcessSet::EMPTY },
            is_limited: ending == Ending::Blocked
                && StoredVotes::applies(&trace.setup)
                && ModelLimit::of(trace).is_some(),
            decisions: if has_decisions { outcome::decisions(trace, verdict) } else { vec![] },
            is_held: is_decided
                && verdict
                    .property("RELEASE")
                    .is_some_and(|release| release.ruling != Ruling::Holds),
            unaware: trace.setup.ids().filter(is_unaware).collect(),
        }
    }

    /// Returns whether a replay has this outcome. A violation recurs whatever else the replay
    /// violates, and a wait recurs whichever other processes are blocked.
    fn recurs_in(&self, replay: &Trace) -> bool {
        let verdict = Verdict::asking(replay, replay.len(), self.violated.as_slice());
        self.violated.map_or_else(
            || {
                let other = Self::of(replay, &verdict);
                Self { blocked: other.blocked.intersection(self.blocked), ..other } == *self
            },
            |id| verdict.property(id).is_some_and(|property| property.ruling == Ruling::Violated),
        )
    }

    /// Returns whether this is the outcome of an undecided saga, and a replay stops for good after
    /// the same work.
    fn is_stuck_in(&self, trace: &Trace, replay: &Trace) -> bool {
        if self.ending != Ending::Undecided || !trace.scenario.info().family.info().has_steps {
            return false;
        }

        let verdict = Verdict::at(replay, replay.len());
        let is_up =
            |run: &Trace| run.snapshot(run.len()).processes.into_iter().map(|process| process.up);
        outcome::violation(&verdict).is_some_and(|property| property.reason.termination().is_some())
            && outcome::decisions(replay, &verdict) == self.decisions
            && effects(trace).eq(effects(replay))
            && is_up(trace).eq(is_up(replay))
    }
}

/// Returns the leader that decides first, if several lead one transaction.
fn deciding_leader(trace: &Trace) -> Option<ProcessId> {
    let leaders = trace.setup.leaders();
    let is_shared =
        trace.scenario.info().family == ProtocolFamily::AtomicCommit && leaders.len() > 1;
    let decisions = trace.events.iter().filter(|event| is_shared && event.new_decision().is_some());
    decisions.filter_map(Event::process).find(|id| leaders.contains(*id))
}

/// Returns the steps and compensations that take effect, in order.
fn effects(trace: &Trace) -> impl Iterator<Item = Note> {
    trace.events.iter().filter_map(|event| match *event {
        Event::Noted { note: note @ (Note::Applied { .. } | Note::Compensated { .. }), .. } => {
            Some(note)
        }
        _ => None,
    })
}

pub(super) fn is_repair(trace: &Trace, step: u32) -> bool {
    fault(trace, step).is_some_and(|fault| fault.kind().info().nature == Nature::Repair)
}

/// Returns whether a step drops a message of which a later copy arrives.
fn is_made_up_for(trace: &Trace, step: u32) -> bool {
    let is_dropped = |message: &&MessageView| message.fate == Fate::Lost(step, Loss::Dropped);
    trace.messages.iter().find(is_dropped).is_some_and(|lost| {
        trace.messages.iter().any(|copy| {
            (copy.from, copy.to, &copy.name) == (lost.from, lost.to, &lost.name)
                && matches!(copy.fate, Fate::Received(at) if at > step)
        })
    })
}

/// Returns whether a step drops a message that would have been lost anyway, even without the
/// partitions in `idle`.
fn is_doomed(trace: &Trace, step: u32, idle: &[u32], replayer: &mut Replayer<'_>) -> bool {
    let Some(Fault::Drop(message)) = fault(trace, step) else { return false };
    let fate = |replay: Trace| Some(replay.messages[replay.message(message)?.index()].fate);
    trace.events.iter().any(|event| matches!(event, Event::Crashed { .. } | Event::Cut { .. }))
        && matches!(
            replayer.without(&[idle, &[step]].concat()).and_then(fate),
            Some(Fate::Lost(..))
        )
}
