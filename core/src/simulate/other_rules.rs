//! Adapts triggers to another protocol, variant or program.

use alloc::vec::Vec;

use super::anchor::{cost, own_event, played, step_of};
use crate::{
    event::Event,
    num::bounded,
    protocol::{ProcessId, Purpose},
    scenario::{Intervention, Trigger},
    trace::{Trace, after as trigger_after},
};

/// Returns a replacement for a trigger whose event never occurs or has changed meaning, or `None`
/// if none is needed. For example, the coordinator's first log write is its decision in one
/// protocol, but precedes the votes in another.
///
/// The replacement is the log write with the same purpose or, if the intervention directly followed
/// a vote, the same number of received votes. Across protocols, votes take precedence. The fallback
/// is the same tick. `left` is the remaining replay budget, in steps.
pub(super) fn trigger_instead(
    before: &Trace,
    after: &Trace,
    place: usize,
    there: &Intervention,
    left: &mut u64,
) -> Option<Trigger> {
    let (from, to) = (&before.scenario, &after.scenario);
    let is_other = from.protocol != to.protocol;
    let is_same =
        !is_other && from.options == to.options && from.user_program() == to.user_program();
    if is_same || matches!(there.trigger, Trigger::Tick(_)) {
        return None;
    }

    let original = &from.interventions[place];
    let step = step_of(before, place)?;
    let is_its_own = own_event(before, step, &original.fault).is_some();

    let mut same_write = || same_write(before, after, place, &there.trigger, left);
    let votes = || {
        let waits_at = |it: &Intervention| {
            write(&it.trigger).map(|(process, _)| process).or_else(|| it.fault.process().copied())
        };
        let votes = votes_just_received(before, step, waits_at(original)?)?;
        after_votes(before, after, votes, waits_at(there)?)
    };

    let found = match write(&there.trigger) {
        None if is_its_own || after.cursor_of(&there.trigger).is_some() => return None,
        // The fault makes a write fail, so its trigger must remain a write.
        Some(_) if is_its_own => return same_write().filter(|it| *it != there.trigger),
        Some(_) if !is_other => same_write().or_else(votes),
        _ => votes().or_else(same_write),
    };
    Some(found.unwrap_or_else(|| tick(before, step))).filter(|it| *it != there.trigger)
}

/// Returns a trigger for a fault that followed a vote to a process without a counterpart.
pub(super) fn after_vote_elsewhere(
    (before, after): (&Trace, &Trace),
    place: usize,
    fault_at: Option<ProcessId>,
) -> Option<Trigger> {
    let Trigger::AfterVote { nth, .. } = before.scenario.interventions[place].trigger else {
        return None;
    };
    let step = step_of(before, place)?;
    let votes = fault_at.and_then(|process| after_votes(before, after, nth, process));
    Some(votes.unwrap_or_else(|| tick(before, step)))
}

fn tick(before: &Trace, step: u32) -> Trigger {
    Trigger::Tick(before.at(step + 1).0)
}

/// Returns the process whose log write a trigger waits for, and the number of the write.
const fn write(trigger: &Trigger) -> Option<(ProcessId, u16)> {
    match trigger {
        Trigger::BeforeWrite { process, nth } | Trigger::AfterWrite { process, nth } => {
            Some((*process, *nth))
        }
        _ => None,
    }
}

/// Returns the trigger for the write with the same purpose and the same position among such writes.
fn same_write(
    before: &Trace,
    after: &Trace,
    place: usize,
    there: &Trigger,
    left: &mut u64,
) -> Option<Trigger> {
    let (here, nth) = write(&before.scenario.interventions[place].trigger)?;
    let (process, _) = write(there)?;

    // The intervention may prevent the write, so the run is simulated without it.
    *left = left.checked_sub(cost(before))?;
    let mut without = before.scenario.draft();
    without.interventions.remove(place);
    let writes = purposes(&played(&without.build().ok()?), here);

    let nth = usize::from(nth.checked_sub(1)?);
    let purpose = writes.get(nth)?;
    let earlier = writes[..nth].iter().filter(|it| *it == purpose).count();

    let places = purposes(after, process).into_iter().zip(1..);
    let (_, nth) = places.filter(|(it, _)| it == purpose).nth(earlier)?;
    Some(match there {
        Trigger::BeforeWrite { .. } => Trigger::BeforeWrite { process, nth },
        _ => Trigger::AfterWrite { process, nth },
    })
}

/// Returns the purposes of a process's log writes, in order.
fn purposes(trace: &Trace, writer: ProcessId) -> Vec<Purpose> {
    let purpose = |event: &Event| match event {
        Event::Wrote { process, purpose, .. } if *process == writer => Some(*purpose),
        _ => None,
    };
    trace.events.iter().filter_map(purpose).collect()
}

/// Returns the number of votes that a process received before a step, if its latest event in that
/// tick was a vote.
fn votes_just_received(trace: &Trace, step: u32, process: ProcessId) -> Option<u16> {
    let at = trace.steps[step as usize].at;
    let first = trace.steps.partition_point(|it| it.at < at);
    let events = trace.events_until(bounded(first)).len()..trace.events_until(step).len();
    let mut there = events.rev().filter(|place| trace.events[*place].process() == Some(process));
    match there.find_map(|place| trigger_after(trace, place))? {
        Trigger::AfterVote { nth, .. } => Some(nth),
        _ => None,
    }
}

/// Returns a trigger for a process receiving `votes` votes, or all votes if that was the original
/// total. If it never does, another process is used, such as an acceptor in Paxos Commit.
fn after_votes(before: &Trace, trace: &Trace, votes: u16, process: ProcessId) -> Option<Trigger> {
    let is_all = usize::from(votes) == before.scenario.votes.len();
    let votes = if is_all { bounded(trace.scenario.votes.len()) } else { votes };

    let trigger = |process| Trigger::AfterVote { process, nth: votes };
    let others = trace.setup.ids().map(trigger);
    let at = |trigger: &Trigger| trace.cursor_of(trigger);
    let first = || others.filter(|it| at(it).is_some()).min_by_key(at);
    Some(trigger(process)).filter(|it| at(it).is_some()).or_else(first)
}
