//! Describes the messages of Paxos Commit in words, since names such as `2b(2, prepared)` need the paper to decode.

use alloc::{format, string::String};

use super::{reaction::Reaction, words::group};
use crate::{
    event::Event,
    protocol::{ProcessId, ProcessSet, Role, WorkOutcome},
    trace::Trace,
};

/// The meaning of a message to or from an acceptor. The flag says whether its values lead to a commit.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Meaning {
    Vote(bool),
    Query,
    Report,
    Proposal(bool),
    Confirmation(bool),
}

/// Returns whether the run is of a built-in protocol with acceptors. A program's author knows its message names.
pub(super) fn applies(trace: &Trace) -> bool {
    !trace.setup.has_source() && !trace.setup.with_role(Role::Acceptor).is_empty()
}

fn meaning(trace: &Trace, name: &str) -> Option<Meaning> {
    let (phase, values) = name.split_once('(').filter(|_| applies(trace))?;
    let commits = values.ends_with("prepared)");
    Some(match phase.rsplit(' ').next()? {
        "1a" => Meaning::Query,
        "1b" => Meaning::Report,
        "2a" if values.starts_with("0,") => Meaning::Vote(commits),
        "2a" => Meaning::Proposal(commits),
        "2b" => Meaning::Confirmation(commits),
        _ => return None,
    })
}

/// Returns a noun phrase for a message that belongs to the consensus.
pub(super) fn noun(trace: &Trace, name: &str) -> Option<&'static str> {
    meaning(trace, name).map(|meaning| match meaning {
        Meaning::Vote(true) => "a YES vote",
        Meaning::Vote(false) => "a NO vote",
        Meaning::Query => "a request for the stored votes",
        Meaning::Report => "a report of the stored votes",
        Meaning::Proposal(true) => "a proposal to commit",
        Meaning::Proposal(false) => "a proposal to abort",
        Meaning::Confirmation(_) => "a confirmation",
    })
}

/// A send that begins a ballot or confirms its values.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Send {
    Query { to: ProcessSet, takes_over: bool },
    Confirmation { to: ProcessSet, commits: bool },
}

impl Send {
    pub(super) fn of(trace: &Trace, from: ProcessId, name: &str, to: ProcessSet) -> Option<Self> {
        let takes_over = trace.setup.leaders().into_iter().next() != Some(from);
        match meaning(trace, name)? {
            Meaning::Query => Some(Self::Query { to, takes_over }),
            Meaning::Confirmation(commits) => Some(Self::Confirmation { to, commits }),
            _ => None,
        }
    }

    pub(super) fn words(self, trace: &Trace) -> String {
        let setup = &trace.setup;
        let voted_yes = |id| {
            trace.messages.iter().any(|it| it.from == id && it.vote == Some(WorkOutcome::Done))
        };
        let (Self::Query { to, .. } | Self::Confirmation { to, .. }) = self;
        let voters = if to == setup.workers() && to.len() > 1 {
            "they all".into()
        } else {
            group(setup, setup.workers())
        };
        let to = group(setup, to);
        match self {
            Self::Query { takes_over: false, .. } => format!("asked {to} for the stored votes"),
            Self::Query { .. } => format!("took over by asking {to} for the stored votes"),
            Self::Confirmation { commits: false, .. } => {
                format!("confirmed to {to} that the transaction should abort")
            }
            Self::Confirmation { .. } if setup.workers().into_iter().all(voted_yes) => {
                format!("confirmed to {to} that {voters} had voted YES")
            }
            Self::Confirmation { .. } => format!("confirmed to {to} the proposal to commit"),
        }
    }
}

fn sends(trace: &Trace, reaction: &Reaction<'_>, is_match: impl Fn(Meaning) -> bool) -> bool {
    reaction.has(
        |it| matches!(it, Event::Sent { name, .. } if meaning(trace, name).is_some_and(&is_match)),
    )
}

/// Returns whether an acceptor confirms values.
pub(super) fn confirms(trace: &Trace, reaction: &Reaction<'_>) -> bool {
    sends(trace, reaction, |it| matches!(it, Meaning::Confirmation(_)))
}

/// Returns whether a leader asks the acceptors to join a ballot.
pub(super) fn begins_ballot(trace: &Trace, reaction: &Reaction<'_>) -> bool {
    sends(trace, reaction, |it| it == Meaning::Query)
}
