//! The statements about Paxos Commit, and their wording. Acceptors store votes; they never store a
//! decision.

use alloc::{format, string::String};

use coordinator_engine::trace::Trace;
use coordinator_protocols::{
    protocol::{Decision, ProcessId, ProcessSet},
    vocabulary::paxos::Votes,
};

use crate::story::words::{agree, any_of, group, subject};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fact {
    /// These participants sent YES to the acceptors.
    Voted(ProcessSet),
    /// The acceptors that the votes of some participants had reached.
    Held {
        who: ProcessSet,
        has_voted: bool,
        holders: ProcessSet,
    },
    Proposed {
        leader: ProcessId,
        takes_over: bool,
        ballot: u8,
        asked: ProcessSet,
        /// The acceptors in `asked` whose own report shows all that the leader found.
        at: ProcessSet,
        found: Found,
    },
    /// A majority confirmed values, which were not YES for the participants in `against`.
    Chosen {
        by: ProcessSet,
        ballot: u8,
        against: ProcessSet,
        is_saved: bool,
        learner: ProcessId,
        decision: Decision,
    },
    /// Acceptors refused the older ballot of a leader that had proposed the other value.
    Rejected {
        by: ProcessSet,
        leader: ProcessId,
        proposal: Votes,
    },
    /// A leader reached the same decision in a newer ballot.
    Repeated {
        leader: ProcessId,
        ballot: u8,
    },
    BrokePromise {
        who: ProcessId,
        promised: u8,
        accepted: u8,
        from: ProcessId,
    },
    /// A leader aborted on a NO that a participant sent to it directly.
    Refused {
        leader: ProcessId,
        by: ProcessId,
    },
}

/// The votes that a leader found at a majority of the acceptors.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Found {
    AllYes,
    Against(ProcessSet),
    /// It found YES for these participants, and wrongly proposed Abort for them.
    Ignored(ProcessSet),
    Missing {
        who: ProcessSet,
        proposes_yes: bool,
    },
}

impl Fact {
    pub(crate) fn words(self, trace: &Trace) -> String {
        let setup = &trace.setup;
        let (name, names) = (|id| setup.display_name(id), |set| group(setup, set));
        match self {
            Self::Voted(who) => {
                let their = agree(who, "its vote", "their votes");
                format!("{} voted YES, and sent {their} to the acceptors", subject(setup, who))
            }
            Self::Held { who, has_voted, holders } => held(trace, who, has_voted, holders),
            Self::Proposed { leader, takes_over, ballot, asked, at, found } => {
                let start =
                    if takes_over { "took over with" } else { "had no result yet, and began" };
                let place = match at.len() {
                    _ if at == asked => format!("At {}", names(at)),
                    0 => format!("It heard from {}, and between them", names(asked)),
                    _ => format!("It heard from {}, and at {}", names(asked), names(at)),
                };
                format!(
                    "{} {start} a new attempt, ballot {ballot}. {place} it found {}",
                    name(leader),
                    found.words(trace)
                )
            }
            Self::Chosen { by, ballot, against, is_saved, learner, decision } => {
                let (value, whose) = deciding_value(trace, decision, ballot, against);
                let (by, whose, learner) = (subject(setup, by), names(whose), name(learner));
                let (verb, so) = if is_saved {
                    ("stored", format!("{value} was chosen, and "))
                } else {
                    ("confirmed", String::new())
                };
                format!(
                    "{by} {verb} {value} for {whose}. That is a majority, so {so}{learner} decided to {}",
                    decision.name()
                )
            }
            Self::Rejected { by, leader, proposal } => rejected(trace, by, leader, proposal),
            Self::Repeated { leader, ballot } => {
                format!("{} later reached the same decision in ballot {ballot}", name(leader))
            }
            Self::BrokePromise { who, promised, accepted, from } => format!(
                "{} had promised to reject ballots older than {promised}, but did not reject {}'s ballot {accepted}",
                name(who),
                name(from)
            ),
            Self::Refused { leader, by } => format!(
                "One NO is enough, so {} decided to abort as soon as {} told it, without waiting for the acceptors",
                name(leader),
                name(by)
            ),
        }
    }
}

/// Returns the value that fixes a decision, and the participants for which it was chosen.
fn deciding_value(
    trace: &Trace,
    decision: Decision,
    ballot: u8,
    against: ProcessSet,
) -> (&'static str, ProcessSet) {
    match (decision, ballot) {
        (Decision::Commit, _) => ("YES", trace.setup.workers()),
        (Decision::Abort, 0) => ("NO", against),
        (Decision::Abort, _) => ("Abort", against),
    }
}

fn held(trace: &Trace, who: ProcessSet, has_voted: bool, holders: ProcessSet) -> String {
    let setup = &trace.setup;
    if !has_voted {
        let (them, who) = (agree(who, "it", "them"), subject(setup, who));
        return format!("{who} had not voted, so the acceptors held no vote from {them}");
    }

    if holders.is_empty() {
        return format!("No acceptor had received a YES from {}", any_of(setup, who));
    }
    format!("The YES of {} had reached only {}", group(setup, who), group(setup, holders))
}

fn rejected(trace: &Trace, by: ProcessSet, leader: ProcessId, proposal: Votes) -> String {
    let (by, leader) = (subject(&trace.setup, by), trace.setup.display_name(leader));
    let (value, ballot) = (if proposal.are_yes { "YES" } else { "Abort" }, proposal.ballot);
    format!(
        "{by} had promised to reject older ballots, so {leader} could not get {value} chosen in ballot {ballot}"
    )
}

impl Found {
    fn words(self, trace: &Trace) -> String {
        let names = |set| group(&trace.setup, set);
        match self {
            Self::AllYes => {
                let all = trace.setup.workers();
                format!(
                    "YES from {}, so it proposed the same {}",
                    names(all),
                    agree(all, "vote", "votes")
                )
            }
            Self::Against(who) => {
                format!("Abort stored for {}, so it proposed that again", names(who))
            }
            Self::Ignored(who) => format!("YES from {}, but proposed Abort instead", names(who)),
            Self::Missing { who, proposes_yes } => {
                let (found, whom) = if who == trace.setup.workers() && who.len() > 1 {
                    ("no votes at all".into(), names(who))
                } else {
                    (format!("no vote from {}", names(who)), agree(who, "it", "them").into())
                };
                let proposed =
                    if proposes_yes { "but proposed YES" } else { "so it proposed Abort" };
                format!("{found}, {proposed} for {whom}")
            }
        }
    }
}
