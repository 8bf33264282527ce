//! Checks what an event says about the size of a group, as in `two of the three votes`.

use alloc::{format, string::String};

use coordinator_protocols::{protocol::ProcessSet, vocabulary::names::key};

use super::{
    activity::{Act, Activity},
    event::{Description, Object, Quantity, Verb},
    peers::Size,
    placement::expected_senders,
};

/// Returns an error if an event misstates its group. `acts` fit the event, which selects `chosen`.
/// The peers of the acts before `cursor` are not among `the other` ones.
pub(super) fn check(
    activity: &Activity<'_>,
    event: &Description,
    acts: &[Act<'_>],
    chosen: &Act<'_>,
    cursor: u32,
) -> Result<(), String> {
    let (text, extent) = (&event.predicate, event.extent);
    let reached = peers_of(acts.iter().copied());

    // A group may have members that take no part, or that were asked but never answer.
    let mut whole = event.peers.union(event.among);
    if whole.is_empty() && chosen.verb == Verb::Receives {
        whole = expected_senders(activity, &acts[0]);
    }
    let sizes = [reached.len(), whole.union(reached).len()];

    if !event.object.total.is_some_and(|total| sizes.contains(&total.into())) {
        expect_total(&event.object, acts)?;
    }
    match extent.size {
        Some(Size::Whole(size)) if !sizes.contains(&size.into()) => {
            expect_size(text, size, sizes[1] as usize)?;
        }
        Some(Size::Others(size)) => {
            let served = peers_of(acts.iter().copied().filter(|act| act.step < cursor));
            expect_size(text, size, reached.without(served).len() as usize)?;
        }
        Some(Size::Following(size)) => expect_size(text, size, following(activity, chosen))?,
        Some(Size::Whole(_)) | None => {}
    }

    let quantity = event.object.quantity;
    if extent.is_partial && matches!(quantity, Quantity::Nth(count) if u32::from(count) >= sizes[1])
    {
        return Err(format!("`{text}` leaves none out in this run; give a smaller number"));
    }

    // `two replies from any service` may be those of one service, or of two.
    if extent.is_indefinite && quantity != Quantity::Nth(1) && acts.len() > reached.len() as usize {
        let choices = activity.predicates(acts.iter().copied());
        return Err(format!("`{text}` is ambiguous in this run; write one of {choices}"));
    }
    Ok(())
}

/// Returns an error if an object states another total than the number of the acts that it names.
pub(super) fn expect_total(object: &Object, acts: &[Act<'_>]) -> Result<(), String> {
    // A program may give a message a name such as `BOTH`.
    let is_name = acts.iter().any(|act| key(act.name) == key(&object.text));
    match object.total {
        Some(total) if !is_name => expect_size(&object.text, total, acts.len()),
        _ => Ok(()),
    }
}

fn expect_size(text: &str, stated: u16, actual: usize) -> Result<(), String> {
    if usize::from(stated) == actual {
        return Ok(());
    }
    Err(format!(
        "in this run, the size of the group in `{text}` is {actual}, not {stated}; correct that number"
    ))
}

/// Counts the other peers that come after an act. Of sends, only those of its broadcast count.
fn following(activity: &Activity<'_>, chosen: &Act<'_>) -> usize {
    let is_later = |act: &Act<'_>| {
        (act.verb, act.name) == (chosen.verb, chosen.name)
            && (act.verb != Verb::Sends || act.reaction == chosen.reaction)
            && act.step > chosen.step
            && act.peer != chosen.peer
    };
    peers_of(activity.by(chosen.process).filter(is_later)).len() as usize
}

/// Returns the receivers or senders of some acts.
pub(super) fn peers_of<'a>(acts: impl Iterator<Item = Act<'a>>) -> ProcessSet {
    acts.filter_map(|act| act.peer).collect()
}
