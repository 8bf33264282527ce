//! Describes the states of the leaders and the acceptors in words.

use coordinator_core::{
    analysis::stored_votes::{Acceptor, Activity, Leader},
    protocol::{Decision, ProcessId, ProcessSet},
};

use crate::run::{model::at_cursor::AtCursor, picture::Tone};

/// Returns the colour and the state of a leader.
pub(super) fn leader(at: &AtCursor, leader: &Leader) -> (Tone, String) {
    let ballot = leader.ballot.unwrap_or(0);
    let tone =
        |decision| if decision == Decision::Commit { Tone::Committed } else { Tone::Aborted };

    if !at.snapshot.processes[leader.id.index()].up {
        let words = match leader.activity {
            Activity::Decided(decision) => format!("Decided to {}, crashed", decision.name()),
            Activity::Collecting | Activity::Asked => "Leader, crashed".into(),
            Activity::Reading | Activity::Proposing => format!("Crashed in ballot {ballot}"),
            _ => "Crashed".into(),
        };
        return (Tone::Down, words);
    }

    let is_first = at.run.trace.setup.leaders().into_iter().next() == Some(leader.id);
    match leader.activity {
        Activity::Collecting => (Tone::Active, "Leader, waiting for votes".into()),
        Activity::Asked => (Tone::Idle, "Leader, asked for votes".into()),
        Activity::Reading => (Tone::Active, format!("Ballot {ballot}: reading votes")),
        Activity::Proposing => (Tone::Active, format!("Ballot {ballot}: proposing votes")),
        Activity::Overtaken => (Tone::Idle, format!("Ballot {ballot} rejected")),
        Activity::Decided(decision) if ballot == 0 => {
            (tone(decision), format!("Leader, decided to {}", decision.name()))
        }
        Activity::Decided(decision) => {
            (tone(decision), format!("Ballot {ballot}: decided to {}", decision.name()))
        }
        Activity::Refused => (Tone::Aborted, "Got a NO, decided to abort".into()),
        Activity::Told(decision) if ballot == 0 => {
            (tone(decision), format!("Was told to {}", decision.name()))
        }
        Activity::Told(decision) => {
            (tone(decision), format!("Led ballot {ballot}; told to {}", decision.name()))
        }
        _ if is_first && at.cursor == 0 => (Tone::Idle, "Leader".into()),
        _ if is_first => (Tone::Idle, "Restarted, waiting".into()),
        _ => (Tone::Idle, "Spare leader, waiting".into()),
    }
}

/// Returns the colour of an acceptor and the most important fact about it besides its votes.
///
/// A wide table has longer words, and a column for the promises.
pub(super) fn acceptor(
    at: &AtCursor,
    id: ProcessId,
    acceptor: &Acceptor,
    is_wide: bool,
) -> (Tone, String) {
    let setup = &at.run.trace.setup;
    let now = &at.snapshot;
    let words = |long: String, short: &str| if is_wide { long } else { short.into() };
    let is_cut = |other: &ProcessId| {
        let is_linked = now.connected(id, *other) && now.connected(*other, id);
        !is_linked && !setup.share_host(id, *other)
    };
    let unreached: ProcessSet = setup.leaders().into_iter().filter(is_cut).collect();
    let mate = setup
        .on_host_of(id)
        .into_iter()
        .find(|other| *other != id)
        .map(|other| setup.display_name(other));
    let has_lost = acceptor.lost_log || acceptor.lost_unsaved;

    if !now.processes[id.index()].up {
        let long = match mate {
            _ if has_lost => "Crashed, lost its votes".into(),
            Some(mate) => format!("Crashed with {mate}"),
            None => "Crashed".into(),
        };
        (Tone::Down, words(long, "Crashed"))
    } else if acceptor.broken_promise.is_some() {
        (Tone::Wrong, words("Broke its promise".into(), "Broke promise"))
    } else if acceptor.lost_log {
        (Tone::Wrong, "Lost its log".into())
    } else if acceptor.lost_unsaved {
        (Tone::Wrong, words("Lost confirmed votes".into(), "Lost votes"))
    } else if unreached == setup.leaders() {
        (Tone::InDoubt, words("Cut off from leaders".into(), "Cut off"))
    } else if !unreached.is_empty() {
        (
            Tone::InDoubt,
            words(format!("Cut off from {}", setup.display_names(unreached)), "Link cut"),
        )
    } else if acceptor.promised > 0 && !is_wide {
        (Tone::Idle, format!("Promised {}", acceptor.promised))
    } else if acceptor.has_restarted {
        (Tone::Idle, words("Crashed and restarted".into(), "Restarted"))
    } else {
        let long = mate.map_or_else(|| "Up".into(), |mate| format!("On {mate}’s machine"));
        (Tone::Idle, words(long, "Up"))
    }
}
