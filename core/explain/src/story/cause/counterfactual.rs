//! Finds the faults that an outcome needs. A fault is a cause only if, without it, the headline
//! changes or is decided by another event.

mod turn;

use alloc::vec::Vec;
use core::cmp::Reverse;

use coordinator_engine::{
    analysis::verdict::Verdict,
    event::Event,
    fault::Fault,
    trace::{Fate, Tick, Trace},
};
use coordinator_protocols::protocol::{ProcessId, ProtocolFamily};

use super::{suspects::Run, waits::behind_forced_timeouts};
use crate::story::{
    beats::is_ignored_repeat,
    facts::{
        events::note_of,
        faults::{fault, is_idle_cut, is_repair, left_down},
        saga::Job,
    },
    outcome::{self, Ending, Headline},
    replay::{Replayer, violates_again},
};
use turn::Turn;

/// The results of the replays.
#[derive(Default)]
pub(super) struct Replays {
    /// The steps of a minimal set of faults that produces the same headline, and of
    /// the repairs that it needs. A fault that could not be tested is included.
    pub(super) necessary: Vec<u32>,
    /// The run without faults. A recording may cut it off.
    pub(super) calm: Option<Trace>,
    /// Whether the run never finishes with only its necessary faults. A fault that is never
    /// repaired hides that from the verdict.
    pub(super) never_finishes: bool,
    /// The run with only its necessary faults, if it has others.
    pub(super) minimal: Option<Trace>,
}

impl Replays {
    /// Replays a run whose faults and repairs are in the steps `all`.
    pub(super) fn of(run: Run<'_>, all: &[u32], replayer: &mut Replayer<'_>) -> Self {
        let Run { trace, verdict, .. } = run;
        if all.is_empty() {
            return Self::default();
        }

        let wanted = Headline::of(trace, verdict);
        let turns = Turn::deciding(run);
        let leader = deciding_leader(trace);
        // If the same processes are blocked even though a leader decides, its silence is no cause.
        let allows_any_leader = leader.is_none() && wanted.ending == Ending::Blocked;
        let recurs = |replay: &Trace| {
            Headline::of_replay(replay, verdict) == wanted
                && Turn::recur_in(&turns, replay)
                && (allows_any_leader || deciding_leader(replay) == leader)
        };
        let is_known = wanted.ending != Ending::Unknown;

        // If either of two faults is enough, the one that is tested last remains. That should be
        // the one that acted first.
        let mut order = all.to_vec();
        // An ignored copy changes nothing, but must stay, because its arrival may trigger a fault.
        order.retain(|step| !is_ignored_copy(trace, *step));
        order.sort_by_key(|step| {
            (is_repair(trace, *step), !is_idle_cut(trace, *step), Reverse(*step))
        });

        let mut removed = Vec::new();
        let mut found = Self { calm: replayer.without(all), ..Self::default() };
        // A replay forces the same timeouts even without their causes, so it cannot test those.
        let untestable = behind_forced_timeouts(trace);
        for step in order {
            let without = [&removed[..], &[step]].concat();
            let replay = if is_known && !untestable.contains(&step) {
                replayer.without(&without)
            } else {
                None
            };
            let is_stuck =
                replay.as_ref().is_some_and(|replay| is_stuck_alike(trace, &wanted, replay));
            if !is_stuck && replay.as_ref().is_none_or(|replay| !recurs(replay)) {
                found.necessary.push(step);
            } else if !is_repair(trace, step) {
                // Repairs stay in the replays. Otherwise a fault that was repaired could stand in
                // for the real cause.
                removed.push(step);
                found.never_finishes = is_stuck;
                found.minimal = replay;
            }
        }

        found.necessary.sort_unstable();
        found
    }
}

/// Returns whether a step duplicates a message, and the receiver ignores the copy as a repeat.
fn is_ignored_copy(trace: &Trace, step: u32) -> bool {
    let Some(copy) = trace.messages.iter().find(|sent| sent.copy > 0 && sent.sent_in == step)
    else {
        return false;
    };
    matches!(copy.fate, Fate::Received(at) if is_ignored_repeat(trace, at))
}

/// Returns the step and the process of the first timeout whose turn was chosen, if a built-in
/// protocol's violation needs that order. No list of faults shows it.
pub(super) fn timer_order(
    Run { trace, verdict, .. }: Run<'_>,
    replayer: &mut Replayer<'_>,
) -> Option<(u32, ProcessId)> {
    let is_chosen =
        |step: &u32| trace.steps[*step as usize].is_idle_timeout && fault(trace, *step).is_some();
    let steps: Vec<u32> = (0..trace.len()).filter(is_chosen).collect();
    let first = *steps.first()?;
    let Fault::Fire { process, .. } = fault(trace, first)? else { return None };

    let is_needed = trace.setup.is_built_in()
        && replayer.without(&steps).is_some_and(|usual| !violates_again(verdict, &usual));
    is_needed.then_some((first, process))
}

/// Returns whether a run is an undecided saga, and a replay stops for good after the same work.
fn is_stuck_alike(trace: &Trace, headline: &Headline, replay: &Trace) -> bool {
    if headline.ending != Ending::Undecided || !trace.scenario.info().family.info().has_steps {
        return false;
    }

    let verdict = Verdict::at(replay, replay.len());
    outcome::violation(&verdict).is_some_and(|property| property.reason.termination().is_some())
        && outcome::decisions(replay, &verdict) == headline.decisions
        && effects(trace).eq(effects(replay))
        && left_down(trace) == left_down(replay)
}

/// Returns the leader that decides first, if several lead one transaction.
fn deciding_leader(trace: &Trace) -> Option<ProcessId> {
    let leaders = trace.setup.leaders();
    if trace.scenario.info().family != ProtocolFamily::AtomicCommit || leaders.len() <= 1 {
        return None;
    }

    let decisions = trace.events.iter().filter(|event| event.new_decision().is_some());
    decisions.filter_map(Event::process).find(|id| leaders.contains(*id))
}

/// Returns the steps and compensations that take effect, in order.
fn effects(trace: &Trace) -> impl Iterator<Item = Job> {
    trace.events.iter().filter_map(note_of).filter_map(Job::of)
}

/// Returns the crashes and partitions, with their times.
pub(super) fn outages(trace: &Trace) -> impl Iterator<Item = (Fault, Tick)> {
    let all = (0..trace.len()).filter_map(|step| Some((fault(trace, step)?, trace.at(step + 1))));
    all.filter(|(fault, _)| matches!(fault, Fault::Crash(_) | Fault::Cut { .. }))
}
