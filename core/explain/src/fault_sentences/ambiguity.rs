//! Refuses a moment that has several readings in a run, and notes one that is easy to misjudge.

use alloc::{format, string::String, vec::Vec};

use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::{
    activity::{Act, Activity},
    event::{Description, Quantity, Side, Subject, Verb},
    grammar::When,
    placement::{find, matching},
    template::{joined, spaced},
};

/// Returns the event that fixes a moment, and the side of it on which the moment lies.
const fn event_of(when: &When) -> Option<(&Description, Side)> {
    match when {
        When::After(event, _) => Some((event, Side::After)),
        When::Before(event) => Some((event, Side::Before)),
        _ => None,
    }
}

/// Returns an error if a reader could take the moment for another one than its placement.
pub(super) fn refuse(activity: &Activity<'_>, when: &When) -> Result<(), String> {
    let Some((event, side)) = event_of(when) else { return Ok(()) };
    if event.milestone.is_some() {
        return Ok(());
    }
    if side == Side::Before {
        refuse_before_several(activity, event)?;
    }

    let Some(other) = other_subject(activity, event, side) else { return Ok(()) };
    let setup = &activity.trace.setup;
    Err(format!(
        "the moment is ambiguous, because the event could be that of {} or of {}; name the process, as in `{} {}`",
        setup.name(event.process),
        setup.name(other.process),
        if side == Side::After { "after" } else { "before" },
        activity.clause(&other)
    ))
}

/// `before` several events may mean before the first, or before the last.
fn refuse_before_several(activity: &Activity<'_>, event: &Description) -> Result<(), String> {
    let acts = matching(activity, event)?;
    let is_all = event.object.quantity == Quantity::All;
    let has_several_peers = match event.verb {
        Some(Verb::Sends) => is_all && acts.len() > 1,
        // `before it receives all votes` can only mean that one is missing.
        Some(Verb::Receives) => !is_all && !event.counts_peers && event.peers.len() > 1,
        _ => false,
    };

    if has_several_peers {
        let choices = activity.predicates(acts.into_iter());
        return Err(format!("`before` needs a single message; write one of {choices}"));
    }
    if !event.others.is_empty() {
        let example = activity.clause(&acts[0]);
        return Err(format!(
            "`before` needs the event of a single process, as in `before {example}`"
        ));
    }
    Ok(())
}

/// Returns the first act of another process that a vague subject could stand for.
fn other_subject<'a>(activity: &Activity<'a>, event: &Description, side: Side) -> Option<Act<'a>> {
    let setup = &activity.trace.setup;
    let (candidates, end): (ProcessSet, u32) = match event.subject {
        Subject::Omitted if !setup.leaders().contains(event.process) => {
            (setup.ids().collect(), u32::MAX)
        }
        Subject::Indefinite => {
            let role = setup.processes[event.process.index()].role;
            (setup.with_role(role), find(activity, event, side).ok()?.step)
        }
        Subject::Named | Subject::Omitted => return None,
    };

    let first_act = |process: ProcessId| {
        matching(activity, &Description { process, ..event.clone() }).ok()?.first().copied()
    };
    let others = candidates.without(event.others).without(ProcessSet::one(event.process));
    others.into_iter().filter_map(first_act).filter(|act| act.step < end).min_by_key(|act| act.step)
}

/// Returns a note if a broadcast serves other recipients before the one that a moment names.
pub(super) fn earlier_recipients(activity: &Activity<'_>, when: &When) -> Option<String> {
    let (event, side) = event_of(when)?;
    if event.verb != Some(Verb::Sends) || event.peers.union(event.among).is_empty() {
        return None;
    }

    let named = find(activity, event, side).ok()?;
    let is_earlier = |act: &Act<'_>| {
        (act.verb, act.name, act.reaction) == (Verb::Sends, named.name, named.reaction)
            && act.step < named.step
            && !event.admits(act.peer)
    };
    let earlier: Vec<_> = activity.by(named.process).filter(is_earlier).collect();
    if earlier.is_empty() {
        return None;
    }

    let setup = &activity.trace.setup;
    Some(format!(
        "when {} sends {} to {}, it has already sent it to {}",
        setup.name(named.process),
        named.name,
        setup.name(named.peer?),
        activity.peers(&earlier)
    ))
}

/// Returns the end of a note or an error that repeats a line with the first recipient of a
/// broadcast, if the line names a later one.
pub(super) fn first_recipient(activity: &Activity<'_>, when: &When, line: &str) -> Option<String> {
    let When::After(event, None) = when else { return None };
    let is_plain = event.peers.len() == 1 && event.object.quantity == Quantity::Unstated;
    if event.verb != Some(Verb::Sends) || !is_plain {
        return None;
    }

    let inclusive = Description { is_exclusive: false, ..event.clone() };
    let named = find(activity, &inclusive, Side::After).ok()?;
    let first = activity.by(named.process).find(|act| {
        (act.verb, act.name, act.reaction) == (Verb::Sends, named.name, named.reaction)
    })?;
    let peer = first.peer.filter(|peer| !event.peers.contains(*peer))?;

    let text = joined(&spaced(line).split_whitespace().collect::<Vec<_>>());
    let (before, after) = text.split_once(&event.predicate)?;
    let message = &event.predicate[..event.predicate.to_ascii_lowercase().rfind(" to ")?];
    let name = activity.trace.setup.name(peer);
    Some(format!("; for a single recipient, write `{before}{message} to {name}{after}`"))
}
