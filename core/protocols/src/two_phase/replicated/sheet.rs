//! The rules of replicated two-phase commit in plain words: those of two-phase commit, and those of
//! a replica.

use alloc::{format, vec, vec::Vec};

use super::{Config, Wait, options::Mistake};
use crate::{
    protocol::{Configuration, Protocol, clauses},
    two_phase::{self, TwoPhase},
    vocabulary::sheet::{Line, Wording, Wrong, line},
};

clauses! {
    from two_phase::Clause::COUNT;
    /// A leader has forced a record of two-phase commit.
    Replicate,
    /// A leader learns that a majority has stored its log.
    Chosen,
    /// A leader repeats a log that no follower has confirmed.
    StoreAgain,
    /// A leader gets an input of two-phase commit while its log is being stored.
    Busy,
    /// A leader's log is chosen, and leaves nothing to do.
    Settle,
    /// A leader is probed, or asked for a pre-vote.
    Reassure,
    /// A replica is asked to store a log.
    Store,
    /// A replica hears that the transaction is settled.
    Rest,
    /// A follower has a reason to doubt its leader.
    Probe,
    /// A replica in doubt about its leader hears from it.
    KeepFollowing,
    /// A follower's probe gets no answer.
    Canvass,
    /// A candidate's round gets no answer.
    CanvassAgain,
    /// A replica agrees to an election.
    Agree,
    /// A candidate is asked for a pre-vote by a later replica.
    AskBack,
    /// A candidate has a pre-vote.
    Stand,
    /// A replica is asked to vote in a newer term.
    Promise,
    /// A candidate has a promise.
    Lead,
    /// A replica gets a request of an earlier term.
    Refuse,
    /// A replica hears of a newer term.
    StepDown,
    /// A replica restarts.
    Restart,
}

const ASSUMPTION: &str = "Checkout and each database is a group of three replicas, which agree on one log by \
    Paxos. Its leader follows the rules of two-phase commit. There, “log” includes replication, and a group “restarts” when a new \
    leader has replicated its log. A reply goes to the replica that asked, a retry or an INQUIRY to all \
    three, and any other message to the first leader. Messages within a group carry the sender’s term. \
    Disks survive crashes. Messages may be lost, late, reordered or repeated, and timers may fire early.";

/// The rules of two-phase commit for READ votes, and for a database that answers while it recovers.
const UNUSED: [two_phase::Clause; 4] = {
    use two_phase::Clause::{CountRead, ErrorReply, ReadAgain, VoteRead};
    [CountRead, VoteRead, ReadAgain, ErrorReply]
};

/// Returns the rule sheet under these options.
pub fn wording(config: Config) -> Wording {
    let plain = two_phase::wording(Configuration::of(&const { &TwoPhase::INFO }.defaults()), &[]);
    let mut wording = Wording { phases: plain.phases, ..Wording::assuming(ASSUMPTION) };
    for (heading, lines) in plain.roles {
        // This protocol has none of the options and mistakes of two-phase commit.
        let is_used = |line: &Line| UNUSED.iter().all(|clause| *clause as u8 != line.clause);
        wording = wording.role(heading, lines.into_iter().filter(is_used).map(adapted));
    }
    wording
        .role("The leader of a group", leading(config))
        .role("Each replica", [following(), electing(config)].concat())
}

fn adapted(mut line: Line) -> Line {
    // The usual reason for logging nothing is a READ vote.
    if line.clause == two_phase::Clause::NoRecord as u8 {
        line.then = "Vote NO, and log nothing".into();
    }
    // A new leader may never have known the order.
    if line.clause == two_phase::Clause::Presume as u8 {
        line = line.because("had no record of this order, and presumed that it has aborted");
    }
    line.without_menu()
}

fn wrong(config: Config, mistake: Mistake) -> Wrong {
    let mistaken = Config { mistake: Some(mistake), ..config };
    Wrong::new(config.makes(mistake), &mistaken, mistake.example())
}

fn leading(config: Config) -> Vec<Line> {
    vec![
        line(
            Clause::Replicate,
            "A rule above has logged a record",
            "Send STORE to both followers, and hold back the rest of that rule",
        )
        .briefly("Replicate, then go on")
        .or_wrongly(
            wrong(config, Mistake::YesBeforeChosen),
            "After “prepare”, vote YES at once, then send STORE to both followers. After any other \
             record, send STORE and hold back the rest of that rule",
        ),
        line(
            Clause::Chosen,
            "The first STORED for its present log",
            "The log is chosen, since a majority has it: go on with the rule",
        ),
        line(Clause::StoreAgain, "STORED is overdue", "Keep sending STORE to both followers")
            .waits_for(Wait::Copy)
            .rare(),
        line(Clause::Busy, "Any input of the rules above, while it waits for STORED", "Ignore it")
            .rare(),
        line(
            Clause::Settle,
            "Its log is chosen, and leaves nothing to do",
            "Send SETTLED to both followers",
        )
        .rare(),
        line(
            Clause::Reassure,
            "PROBE or PRE-VOTE of its own term",
            "Answer SETTLED if its log is chosen and leaves nothing to do, and otherwise ALIVE",
        )
        .rare(),
    ]
}

fn following() -> Vec<Line> {
    vec![
        line(
            Clause::Store,
            "STORE of its own term or a newer one",
            "Follow the sender. Log the copy if it is newer than its own, then send STORED",
        ),
        line(
            Clause::Rest,
            "SETTLED, with a log that is not older than its own",
            "Follow the sender, lazily log the copy if it is new, and expect no more news",
        )
        .rare(),
        line(
            Clause::Probe,
            "As a follower, it gets another group’s retry or a follower’s PRE-VOTE, or news of an \
             unfinished log is overdue",
            "Send PROBE to its leader",
        )
        .waits_for(Wait::News)
        .rare(),
        line(Clause::KeepFollowing, "ALIVE, after PROBE or PRE-VOTE", "Follow the sender, and expect news")
            .rare(),
        line(Clause::Refuse, "A request of an older term", "Answer NEWER").rare(),
        line(
            Clause::StepDown,
            "NEWER, with a newer term",
            "Stop leading or standing, and send PROBE to that term’s leader, or PRE-VOTE if it is named itself",
        )
        .rare(),
        line(
            Clause::Restart,
            "It restarts",
            "Send PROBE to its last leader, or PRE-VOTE to both others if it led or stood itself",
        )
        .rare(),
    ]
}

fn electing(config: Config) -> Vec<Line> {
    let limit = format!("Do nothing if it is in term {}, the last of this model", config.terms);
    vec![
        line(Clause::Canvass, "The answer to PROBE is overdue", "Send PRE-VOTE to both others")
            .waits_for(Wait::Probe)
            .rare(),
        line(Clause::CanvassAgain, "PRE-VOTE-OK or PROMISE is overdue", "Start again with PRE-VOTE")
            .waits_for(Wait::Election)
            .rare(),
        line(
            Clause::Agree,
            "PRE-VOTE from its own leader or in a newer term, or from an earlier replica after its own PRE-VOTE",
            "Answer PRE-VOTE-OK",
        )
        .rare(),
        line(Clause::AskBack, "PRE-VOTE from a later replica, after its own", "Repeat PRE-VOTE to the sender")
            .rare(),
        line(
            Clause::Stand,
            "PRE-VOTE-OK",
            format!("Log the next term, then send ELECT to both others. {limit}"),
        )
        .briefly("Ask a majority, then lead")
        .or_wrongly(
            wrong(config, Mistake::LeadsUnasked),
            format!("Lead the next term at once: log its own copy again, then send STORE. {limit}"),
        ),
        line(
            Clause::Promise,
            "ELECT of a newer term",
            "Follow the sender. Log that term, then send PROMISE with its copy of the log",
        )
        .only_if(!config.makes(Mistake::LeadsUnasked)),
        line(
            Clause::Lead,
            "The first PROMISE",
            "Lead: log the newer of the two copies under its own term, even an empty one, then send STORE",
        )
        .only_if(!config.makes(Mistake::LeadsUnasked)),
    ]
}
