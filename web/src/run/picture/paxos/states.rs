//! Describes the states of the leaders and the acceptors in words.

use coordinator_engine::analysis::stored_votes::{
    Acceptor, Activity, Custody, Leader, StoredVotes,
};
use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet};

use super::text_box::TextBox;
use crate::run::{model::at_cursor::AtCursor, picture::Tone};

/// Returns the colour and the state of a leader.
pub(super) fn leader(at: &AtCursor, leader: &Leader, room: TextBox) -> (Tone, String) {
    let ballot = leader.ballot.unwrap_or(0);
    let is_first = at.run.trace.setup.leaders().into_iter().next() == Some(leader.id);
    let has_taken_over = !is_first && ballot > 0;
    if !at.snapshot.processes[leader.id.index()].up {
        let long = match leader.activity {
            Activity::Decided(decision) => format!("Decided to {}, crashed", decision.name()),
            Activity::Collecting | Activity::Asked => "Leader, crashed".into(),
            _ if has_taken_over => "Took over, crashed".into(),
            Activity::Reading | Activity::Proposing => format!("Crashed in ballot {ballot}"),
            _ => "Crashed".into(),
        };
        // A leader has no log row, so only its state tells a crash after the decision from one before.
        let short = match leader.activity {
            Activity::Decided(Decision::Commit) => "Commit, down",
            Activity::Decided(Decision::Abort) => "Abort, down",
            _ => "Crashed",
        };
        return (Tone::Down, room.choose(&[&long, short, "Crashed"]));
    }

    let plain = |tone, wordings: &[&str]| (tone, room.choose(wordings));
    let in_ballot = |tone, doing: &str, short: &str| {
        if has_taken_over {
            let brief = format!("Took over, ballot\u{a0}{ballot}");
            return plain(tone, &[&format!("{brief}: {doing}"), &brief, "Took over"]);
        }
        let wordings = [format!("Ballot {ballot}: {doing}"), format!("Ballot {ballot}: {short}")];
        plain(tone, &[&wordings[0], &wordings[1], &format!("Ballot {ballot}")])
    };
    let knows = |decision, long: &str| match decision {
        Decision::Commit => {
            plain(Tone::Committed, &[&format!("{long} commit"), "Committed", "Commit"])
        }
        Decision::Abort => plain(Tone::Aborted, &[&format!("{long} abort"), "Aborted"]),
    };

    match leader.activity {
        Activity::Collecting => {
            plain(Tone::Active, &["Leader, waiting for acceptors", "Leader, waiting", "Waiting"])
        }
        Activity::Asked => plain(Tone::Idle, &["Leader, asked for votes", "Leader"]),
        Activity::Reading => in_ballot(Tone::Active, "reading votes", "reading"),
        Activity::Proposing => in_ballot(Tone::Active, "proposing votes", "proposing"),
        Activity::Overtaken => {
            plain(Tone::Idle, &[&format!("Ballot {ballot} rejected"), "Rejected"])
        }
        Activity::Decided(Decision::Commit) if has_taken_over => {
            plain(Tone::Committed, &["Took over, committed", "Took over: commit", "Commit"])
        }
        Activity::Decided(Decision::Abort) if has_taken_over => {
            plain(Tone::Aborted, &["Took over, aborted", "Took over: abort", "Abort"])
        }
        Activity::Decided(decision) if ballot == 0 => knows(decision, "Leader, decided to"),
        Activity::Decided(decision) => knows(decision, &format!("Ballot {ballot}: decided to")),
        Activity::Refused => knows(Decision::Abort, "Got a NO, decided to"),
        Activity::Told(decision) if ballot == 0 => knows(decision, "Was told to"),
        Activity::Told(decision) => knows(decision, &format!("Led ballot {ballot}; told to")),
        Activity::Spare if is_first && at.cursor == 0 => plain(Tone::Idle, &["Leader"]),
        Activity::Spare if is_first => plain(Tone::Idle, &["Restarted, idle", "Idle"]),
        Activity::Spare => plain(Tone::Idle, &["Spare leader, idle", "Idle"]),
    }
}

/// Returns the colour and the state of an acceptor: its trouble, if any, and its ballot once a
/// leader has started a second one.
pub(super) fn acceptor(
    at: &AtCursor,
    stored: &StoredVotes,
    id: ProcessId,
    acceptor: &Acceptor,
    room: TextBox,
) -> (Tone, String) {
    let databases = at.run.trace.setup.workers();
    let mut held = databases.into_iter().filter_map(|database| acceptor.vote(database));
    let newest = held.next();

    let has_ballots = stored.leaders().iter().any(|leader| leader.ballot > Some(0));
    let ballot = newest.map_or(acceptor.promised, |(vote, _)| vote.ballot);
    let promised = acceptor.promised.max(acceptor.broken_promise.unwrap_or(0));

    if let Some((tone, long, short)) = trouble(at, id, acceptor) {
        let [a, b] = [&*long, short].map(|words| format!("{words}, ballot\u{a0}{ballot}"));
        let wordings: &[&str] = match tone {
            _ if !has_ballots || newest.is_none() => &[&long, short],
            // A mistake matters more than the ballot.
            Tone::Wrong => &[&a, &long, short],
            _ => &[&a, &b, &long, short],
        };
        return (tone, room.choose(wordings));
    }

    let words = match newest.map(|(_, custody)| custody) {
        Some(Custody::Received) if at.cursor == at.run.end() => {
            room.choose(&["Not stored", "Unstored"])
        }
        Some(Custody::Received) => room.choose(&["Not stored yet", "Unstored"]),
        Some(Custody::Unsaved) => room.choose(&["Confirmed, but not on disk", "Unlogged"]),
        Some(_) if promised > ballot => room.choose(&[
            &format!("Ballot {ballot}; promised ballot {promised}"),
            &format!("Promised ballot {promised}"),
            &format!("Promised {promised}"),
        ]),
        Some(_) if has_ballots => {
            room.choose(&[&format!("Stored in ballot {ballot}"), &format!("Ballot {ballot}")])
        }
        Some(_) => room.choose(&["Votes stored", "Stored"]),
        None if promised > 0 => {
            room.choose(&[&format!("Promised ballot {promised}"), &format!("Promised {promised}")])
        }
        None => room.choose(&["No votes stored", "No votes"]),
    };
    (Tone::Idle, words)
}

/// Returns what is wrong with an acceptor, as a colour, a phrase and a shorter one.
fn trouble(
    at: &AtCursor,
    id: ProcessId,
    acceptor: &Acceptor,
) -> Option<(Tone, String, &'static str)> {
    let setup = &at.run.trace.setup;
    let now = &at.snapshot;
    let is_cut = |leader: &ProcessId| !at.are_linked(id, *leader);
    let unreached: ProcessSet = setup.leaders().into_iter().filter(is_cut).collect();

    Some(if !now.processes[id.index()].up {
        let has_lost = acceptor.lost_log || acceptor.lost_unsaved;
        let long = if has_lost { "Crashed, lost its votes" } else { "Crashed" };
        (Tone::Down, long.into(), "Crashed")
    } else if acceptor.broken_promise.is_some() {
        (Tone::Wrong, "Broke its promise".into(), "Broke rule")
    } else if acceptor.lost_log {
        (Tone::Wrong, "Lost its log".into(), "Lost log")
    } else if acceptor.lost_unsaved {
        (Tone::Wrong, "Lost confirmed votes".into(), "Lost votes")
    } else if unreached == setup.leaders() {
        (Tone::InDoubt, "Cut off from leaders".into(), "Cut off")
    } else if unreached.is_empty() || is_with_majority(at, id) {
        return None;
    } else {
        (Tone::InDoubt, format!("Cut off from {}", setup.display_names(unreached)), "Link cut")
    })
}

/// Returns whether some leader has a quorum, and every such leader reaches this acceptor.
fn is_with_majority(at: &AtCursor, acceptor: ProcessId) -> bool {
    let setup = &at.run.trace.setup;
    let up = |set: ProcessSet| set.into_iter().filter(|id| at.snapshot.processes[id.index()].up);
    let has_quorum = |leader: &ProcessId| {
        let reached = up(setup.acceptors()).filter(|id| at.are_linked(*leader, *id));
        reached.collect::<ProcessSet>().len() > setup.acceptors().len() / 2
    };

    let mut working = up(setup.leaders()).filter(has_quorum).peekable();
    working.peek().is_some() && working.all(|leader| at.are_linked(leader, acceptor))
}
