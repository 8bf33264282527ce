//! Finds the same event or message in a run of another size, protocol, variant or program.

use alloc::{format, vec::Vec};
use core::cell::Cell;

use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, Purpose},
};

use super::{is_commit_or_saga, progress::answer};
use crate::{
    event::Event,
    fault::Nature,
    scenario::{Fault, Intervention, MAX_TICK, MessageRef, Named, NoPlace, Trigger},
    simulate::anchor::{cost, own_event, played, step_of},
    trace::{MessageView, Trace, after as trigger_after},
};

/// Returns the trigger that names the same event in `after`, for the intervention at index `place`
/// of `before`. `fault` is its translated fault.
pub(super) fn same_event(
    (before, after): (&Trace, &Trace),
    place: usize,
    fault: Fault,
    left: &mut u64,
) -> Result<Trigger, NoPlace> {
    let own = &before.scenario.interventions[place].trigger;
    let trigger = renamed_trigger(before, after, own).or_else(|why| {
        after_vote_elsewhere((before, after), place, fault.process().copied()).ok_or(why)
    })?;

    let there = Intervention { trigger, fault };
    Ok(trigger_instead(before, after, place, &there, left).unwrap_or(there.trigger))
}

/// Returns a trigger with the processes and messages of `after`.
pub(super) fn renamed_trigger(
    before: &Trace,
    after: &Trace,
    trigger: &Trigger,
) -> Result<Trigger, NoPlace> {
    // `Heal` is a placeholder: it names no process or message, so it always converts.
    let alone = Intervention { trigger: trigger.clone(), fault: Fault::Heal };
    Ok(renamed(before, after, &alone)?.trigger)
}

/// Returns a fault with the processes, messages and timers of `after`.
pub(super) fn renamed_fault(before: &Trace, after: &Trace, fault: Fault) -> Result<Fault, NoPlace> {
    Ok(renamed(before, after, &Intervention { trigger: Trigger::Step(0), fault })?.fault)
}

fn renamed(before: &Trace, after: &Trace, own: &Intervention) -> Result<Intervention, NoPlace> {
    let unmatched = Cell::new(None);
    let name = |original: &_, carried, named| {
        let found = counterpart(before, after, *original, carried, named);
        if found.is_none() && is_other_phase((before, *original), (after, carried)) {
            unmatched.set(Some(*original));
        }
        found.unwrap_or(carried)
    };

    let carried = before.scenario.carry(own, &after.scenario, &name)?;
    match unmatched.get() {
        Some(named) => Err(no_counterpart(before, named)),
        None => Ok(carried),
    }
}

/// Says that another protocol lacks a message of `origin`.
pub(super) fn no_counterpart(origin: &Trace, named: MessageRef) -> NoPlace {
    let setup = &origin.setup;
    let name =
        origin.message(named).map(|id| setup.message_label(&origin.messages[id.index()].name));
    let name = name.as_deref().unwrap_or("the message");
    NoPlace::Senseless(format!(
        "{name} from {} has no counterpart in this protocol",
        setup.name(named.from)
    ))
}

/// Returns whether two protocols use a label in different phases, as 2PC and 3PC use ACK.
fn is_other_phase(
    (before, original): (&Trace, MessageRef),
    (after, carried): (&Trace, MessageRef),
) -> bool {
    let phase = |trace: &Trace, named| {
        let first = trace.message(MessageRef { nth: 1, copy: 0, ..named })?;
        is_commit_or_saga(trace).then(|| trace.messages[first.index()].phase)
    };
    let phases = phase(before, original).zip(phase(after, carried));

    before.scenario.protocol != after.scenario.protocol
        && original.label.is_some()
        && phases.is_some_and(|(here, there)| here != there)
}

/// Returns the trigger for the end of the same round, if an intervention follows the last vote, or
/// crashes a leader after the last message of a broadcast. The round may have another length or
/// order in `after`.
pub(super) fn end_of_round(before: &Trace, after: &Trace, place: usize) -> Option<Trigger> {
    let Intervention { trigger, fault } = &before.scenario.interventions[place];
    let size = before.scenario.votes.len();

    match (trigger, fault) {
        (Trigger::AfterVote { process, nth }, _) if usize::from(*nth) == size => {
            let process = before.setup.counterpart(*process, &after.setup)?;
            Some(Trigger::AfterVote { process, nth: bounded(after.scenario.votes.len()) })
        }
        (Trigger::Sent(named), Fault::Crash(id)) if before.setup.share_host(named.from, *id) => {
            let round = broadcast(before, *named)?;
            let first = before.setup.workers().into_iter().next()?;
            if round.len() != size {
                return None;
            }
            let to_first = round.iter().find(|message| message.to == first)?;

            let sent = renamed_trigger(before, after, &Trigger::Sent(*to_first)).ok()?;
            let Trigger::Sent(there) = sent else { return None };
            broadcast(after, there)?.pop().map(Trigger::Sent)
        }
        _ => None,
    }
}

/// Returns the trigger for the end of a participant's vote, if an intervention follows the sending
/// of that vote. A vote is one message in most protocols, but one for each of several acceptors in
/// Paxos Commit. `left` is the remaining replay budget, in steps.
pub(super) fn end_of_vote(
    (before, after): (&Trace, &Trace),
    place: usize,
    left: &mut u64,
) -> Option<Trigger> {
    let Intervention { trigger: Trigger::Sent(named), fault } =
        &before.scenario.interventions[place]
    else {
        return None;
    };
    let message = &before.messages[before.message(*named)?.index()];
    if message.vote.is_none() || message.again || !before.setup.workers().contains(message.from) {
        return None;
    }

    // In another protocol, a repair keeps the length of its outage instead.
    let is_other_protocol = before.scenario.protocol != after.scenario.protocol;
    if is_other_protocol && fault.nature() == Nature::Repair {
        return None;
    }

    // A crash may cut the vote short, so its length is that of the run without the intervention.
    let whole = played_without(before, place, left)?;
    let is_last = whole.message(*named) == whole.message(answer(&whole, message.from)?.named());
    let spares_voter =
        matches!(fault, Fault::Crash(id) if !before.setup.share_host(*id, message.from));
    if !(is_last || spares_voter && is_other_protocol) {
        return None;
    }

    let last = answer(after, before.setup.counterpart(message.from, &after.setup)?)?;
    Some(Trigger::Sent(after.labelled(after.message(last.named())?)))
}

/// Simulates a run without the intervention at index `place`, unless the budget is spent.
fn played_without(trace: &Trace, place: usize, left: &mut u64) -> Option<Trace> {
    *left = left.checked_sub(cost(trace))?;
    let mut without = trace.scenario.draft();
    without.interventions.remove(place);
    Some(played(&without.build().ok()?))
}

/// Returns the messages to workers that have the same sender, name and time as this one.
fn broadcast(trace: &Trace, named: MessageRef) -> Option<Vec<MessageRef>> {
    let one = &trace.messages[trace.message(named)?.index()];
    let workers = trace.setup.workers();
    let is_alike = |other: &&MessageView| {
        (other.from, &other.name, other.copy) == (one.from, &one.name, 0)
            && workers.contains(other.to)
            && trace.at(other.sent_in + 1) == trace.at(one.sent_in + 1)
    };

    let round = trace.messages.iter().filter(is_alike);
    round.map(|message| Some(trace.labelled(trace.message(message.named())?))).collect()
}

/// Finds the message with the same phase, number and sender in another run, to the same receiver or
/// else to its machine. A trigger only marks a time, so it may fall back on the sender's first
/// receiver in that phase. Returns `None` if there is no match, or if the message exists under its
/// original name in the same phase.
fn counterpart(
    before: &Trace,
    after: &Trace,
    original: MessageRef,
    carried: MessageRef,
    named: Named,
) -> Option<MessageRef> {
    original.label?;
    if after.message(MessageRef { copy: 0, ..carried }).is_some()
        && !is_other_phase((before, original), (after, carried))
    {
        return None;
    }

    let id = before.message(MessageRef { copy: 0, ..original })?;
    let message = &before.messages[id.index()];
    let alike = |other: &&MessageView, from, to| {
        (other.from, other.to, other.copy, other.phase) == (from, to, 0, message.phase)
    };
    let number = before.messages[..id.index()]
        .iter()
        .filter(|other| alike(other, message.from, message.to))
        .count();

    let there =
        |to| after.messages.iter().filter(move |other| alike(other, carried.from, to)).nth(number);
    let mut machine = [carried.to].into_iter().chain(after.setup.on_host_of(carried.to));
    let found = machine.find_map(there).or_else(|| {
        if named != Named::ByTrigger {
            return None;
        }
        let first = after.messages.iter().find(|other| alike(other, carried.from, other.to))?;
        there(first.to)
    });

    let found = after.message(found?.named())?;
    Some(MessageRef { copy: original.copy, ..after.labelled(found) })
}

/// Returns a replacement for a trigger whose event never occurs or has changed meaning, or `None`
/// if none is needed. For example, the coordinator's first log write is its decision in one
/// protocol, but precedes the votes in another.
///
/// The replacement is the log write with the same purpose or, if the intervention directly followed
/// a vote, the same number of received votes. Across protocols, votes take precedence. The fallback
/// is the same tick. `left` is the remaining replay budget, in steps.
fn trigger_instead(
    before: &Trace,
    after: &Trace,
    place: usize,
    there: &Intervention,
    left: &mut u64,
) -> Option<Trigger> {
    let (from, to) = (&before.scenario, &after.scenario);
    let is_other = from.protocol != to.protocol;
    let is_same = !is_other && from.options == to.options && from.program == to.program;
    if is_same || matches!(there.trigger, Trigger::Tick(_)) {
        return None;
    }

    let original = &from.interventions[place];
    let step = step_of(before, place)?;
    let is_its_own = own_event(before, step, &original.fault).is_some();

    let mut same_write = || same_write(before, after, place, &there.trigger, left);
    let votes = || {
        let waits_at = |Intervention { trigger, fault }: &Intervention| match write(trigger) {
            Some((process, _)) => Some(process),
            None => fault.process().copied(),
        };
        let votes = votes_just_received(before, step, waits_at(original)?)?;
        after_votes(before, after, votes, waits_at(there)?)
    };

    let found = match write(&there.trigger) {
        None if is_its_own || after.cursor_of(&there.trigger).is_some() => return None,
        // The fault makes a write fail, so its trigger must remain a write.
        Some(_) if is_its_own => Some(same_write()?),
        Some(_) if !is_other => same_write().or_else(votes),
        _ => votes().or_else(same_write),
    };
    let instead = found.unwrap_or_else(|| tick(before, step));
    if instead == there.trigger { None } else { Some(instead) }
}

/// Returns a trigger for a fault that followed a vote to a process without a counterpart.
fn after_vote_elsewhere(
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
    Trigger::Tick(before.at(step + 1).0.min(MAX_TICK))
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
    let writes = purposes(&played_without(before, place, left)?, here);

    let nth = usize::from(nth.checked_sub(1)?);
    let purpose = writes.get(nth)?;
    let earlier = writes[..nth].iter().filter(|other| *other == purpose).count();

    let places = purposes(after, process).into_iter().zip(1..);
    let (_, nth) = places.filter(|(other, _)| other == purpose).nth(earlier)?;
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
    let first = trace.steps.partition_point(|earlier| earlier.at < at);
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
    if trace.cursor_of(&trigger(process)).is_some() {
        return Some(trigger(process));
    }

    let others = trace.setup.ids().map(trigger);
    others
        .filter(|other| trace.cursor_of(other).is_some())
        .min_by_key(|other| trace.cursor_of(other))
}
