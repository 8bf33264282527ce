//! The rules of Paxos Commit in plain words. "Store" is phase 2a, and "stored" is phase 2b.

mod leader;

use alloc::{format, string::String, vec, vec::Vec};

use super::{
    Config, Wait,
    options::{Aborting, Learners, Mistake},
};
use crate::{
    protocol::{Initiator, clauses},
    vocabulary::sheet::{
        Line,
        State::{self, Aborted, Crashed, NoRecord, Prepared, Working},
        Wording, Wrong, line, quiet_restarts, under,
    },
};

clauses! {
    /// The first leader learns of a transaction that a participant will initiate.
    AwaitInitiator,
    /// The first leader requests the votes.
    Ask,
    /// A leader learns that every instance has chosen `prepared`.
    Commit,
    /// A leader learns that an instance has chosen `aborted`.
    Abort,
    /// A leader hears directly from a participant that has aborted.
    AbortAtOnce,
    /// A leader starts a ballot (phase 1a).
    TakeOver,
    /// A leader has a majority's promises (phase 2a).
    Propose,
    /// A leader that knows the outcome gets an inquiry.
    Answer,
    /// A leader repeats its request to the silent acceptors.
    AskAgain,
    /// A leader yields to a higher ballot.
    StandBack,
    /// A leader hears the outcome from another.
    Remember,
    /// A leader would start a ballot, but has used all of its own.
    NoBallot,
    /// A leader restarts.
    RestartLeader,

    /// The initiating participant prepares unasked.
    Initiate,
    /// A participant prepares and votes.
    VoteYes,
    /// A participant aborts before it has prepared.
    VoteNo,
    /// A participant hears the outcome from a leader.
    Obey,
    /// A participant derives the outcome from the acceptors' replies.
    Learn,
    /// A prepared participant asks for the outcome.
    InDoubt,
    /// A participant that lost the transaction in a crash is asked to prepare.
    NoRecord,
    /// A participant restarts in doubt.
    Recover,
    /// A participant restarts with an outcome.
    RecoverDecided,
    /// A participant restarts with an empty log.
    RecoverEmpty,

    /// An acceptor buffers a vote until its batch is complete.
    Hold,
    /// An acceptor accepts the votes of ballot 0.
    Store,
    /// An acceptor joins a higher ballot (phase 1b).
    Promise,
    /// An acceptor accepts a leader's proposal (phase 2b).
    Accept,
    /// An acceptor gets a message from a ballot below its promise.
    Outdated,
    /// An acceptor gets a leader's request again.
    ReplyAgain,
    /// The acceptor beside the first leader passes on the initiator's request.
    Forward,
    /// An acceptor restarts.
    RestartAcceptor,
}

/// Returns the rule sheet under these options.
pub fn wording(config: Config) -> Wording {
    let assumption = format!(
        "These rules assume that one order arrives once, that logs survive crashes, and that a \
         row’s change reaches the disk together with the outcome’s record. A database starts in \
         Working. Messages may be lost, repeated or late, but an outcome needs a leader that has a high enough ballot left and \
         reaches a majority of the acceptors ({} of {}).",
        config.faults + 1,
        2 * config.faults + 1,
    );

    Wording::assuming(assumption)
        .role(leader::heading(config), leader::lines(config))
        .role("Each database", [voting(config), learning(config), restarting(config)].concat())
        .role(
            "Each acceptor",
            [storing(config), accepting(config), rarely_accepting(config)].concat(),
        )
}

fn voting(config: Config) -> Vec<Line> {
    let yes = format!("ask {} to store YES in ballot 0", used_acceptors(config));
    let brief = match config.aborting {
        Aborting::ShortCut => "Tell Checkout",
        Aborting::Acceptors => "Ask the acceptors to store NO",
    };
    let abortings = [Aborting::ShortCut, Aborting::Acceptors];

    under(&[Working], ", with its row locked").has([
        line(
            Clause::Initiate,
            "The order arrives at the first database, and it can commit",
            format!("Log “prepare”, then send Checkout BEGIN-COMMIT, and {yes}"),
        )
        .to(&[Prepared])
        .only_if(config.initiator == Initiator::Participant),
        line(Clause::VoteYes, "PREPARE, and it can commit", format!("Log “prepare”, then {yes}"))
            .to(&[Prepared]),
        refusing(config, Clause::VoteNo, "It cannot commit, or PREPARE is overdue")
            .briefly(brief)
            .offers(abortings.map(|aborting| Config { aborting, ..config }))
            .waits_for(Wait::Request),
    ])
}

/// Returns a line in which a participant aborts before it has prepared.
fn refusing(config: Config, clause: Clause, when: &str) -> Line {
    let tell = match config.aborting {
        Aborting::ShortCut => "send ABORTED to Checkout".into(),
        Aborting::Acceptors => format!("ask {} to store NO in ballot 0", used_acceptors(config)),
    };
    line(clause, when, format!("Lazily log “abort”, unlock, then {tell}"))
        .to(&[Aborted])
        .because("had no YES in the log, and so could still abort")
}

fn learning(config: Config) -> Vec<Line> {
    let mut outcome = String::from("The outcome from a leader");
    if config.tells_participants() {
        outcome = format!(
            "{outcome}. Or “stored” arrives in ballot 0 from {}, either for every database’s YES \
             (commit) or for the same database’s NO (abort)",
            majority(config)
        );
    }

    let obey = line(Clause::Obey, outcome, "Lazily log it, apply it, and unlock")
        .to(State::DECIDED)
        .deciding(Clause::Learn, "heard from a majority of the acceptors which votes were stored");
    let wait =
        line(Clause::InDoubt, "The outcome is overdue", "Keep sending INQUIRY to every leader")
            .waits_for(Wait::Outcome);
    [
        under(&[Working, Prepared], "").has([obey]),
        under(&[Prepared], ": in doubt, and still locked").has([wait]),
    ]
    .concat()
}

fn restarting(config: Config) -> Vec<Line> {
    let recover = line(
        Clause::Recover,
        "It restarts with “prepare” last in its log",
        "Keep the lock, and send INQUIRY to every leader",
    );
    [
        under(&[NoRecord], ", which counts as aborted").has([refusing(
            config,
            Clause::NoRecord,
            "PREPARE",
        )
        .rare()]),
        under(&[Crashed], "").has([recover.to(&[Prepared])]),
        quiet_restarts(Clause::RecoverDecided, Clause::RecoverEmpty),
    ]
    .concat()
}

fn storing(config: Config) -> Vec<Line> {
    let whom = match config.learners {
        Learners::Leader => "Checkout",
        Learners::Participants => "every database",
    };
    let unpromised = if config.makes(Mistake::IgnoresMbal) {
        ""
    } else {
        ", before the acceptor has promised a ballot above 0"
    };
    let audiences = [Learners::Leader, Learners::Participants];

    vec![
        line(
            Clause::Store,
            format!("A new NO or the last missing YES arrives{unpromised}"),
            format!(
                "Log the votes so far as ballot 0, then tell {whom} “stored”, with those votes"
            ),
        )
        .briefly(format!("Log, then tell {whom}"))
        .offers(audiences.map(|learners| Config { learners, ..config }))
        .or_wrongly(
            wrong(config, Mistake::AnswersBeforeWrite),
            format!("Tell {whom} “stored”, then log the votes so far as ballot 0"),
        ),
        line(
            Clause::Hold,
            format!("A new YES arrives while another database’s YES is missing{unpromised}"),
            "Hold the vote in memory, until the acceptor next logs anything",
        ),
    ]
}

fn accepting(config: Config) -> Vec<Line> {
    let accept = if config.makes(Mistake::AnswersBeforeWrite) {
        "Reply “stored” with the ballot, then log the votes and their ballot"
    } else {
        "Log the votes and their ballot, then reply “stored” with the ballot"
    };
    let in_time = if config.makes(Mistake::IgnoresMbal) {
        ""
    } else {
        ", in the promised ballot or a higher one"
    };

    vec![
        line(
            Clause::Promise,
            "It is asked to promise a higher ballot than it has promised",
            "Add any held votes to the stored votes of ballot 0, and log them with the promise. Then \
             reply with the promised ballot, the stored votes and their ballot",
        ),
        line(
            Clause::Accept,
            format!("A leader’s new proposal{in_time}"),
            format!(
                "{accept}. The proposed votes replace all stored or held votes, and the \
                 proposal’s ballot counts as promised"
            ),
        ),
        line(
            Clause::Outdated,
            "A request or a vote has a ballot below the promised ballot",
            "Reject a leader’s request, naming the promised ballot. Ignore a database’s vote",
        )
        .briefly("Reject it")
        .or_wrongly(
            wrong(config, Mistake::IgnoresMbal),
            "Store it anyway; reject only a request to promise",
        ),
    ]
}

fn rarely_accepting(config: Config) -> Vec<Line> {
    let promise = if config.makes(Mistake::IgnoresMbal) { "last" } else { "highest" };
    let lines = [
        line(
            Clause::ReplyAgain,
            "A leader repeats a request of the promised ballot",
            "For a proposal, repeat “stored”. Otherwise repeat the promise, with the votes stored now",
        ),
        line(
            Clause::Forward,
            "BEGIN-COMMIT and a YES arrive as one message, because the acceptor shares Checkout’s \
             machine",
            "Pass BEGIN-COMMIT on to Checkout, and treat the YES like any other",
        )
        .only_if(config.initiator == Initiator::Participant),
        line(
            Clause::RestartAcceptor,
            "It restarts",
            format!(
                "Keep the last logged votes and their ballot. Its promise is the {promise} ballot \
                 in its log"
            ),
        ),
    ];
    lines.map(Line::rare).into()
}

/// Names the acceptors to which a participant sends its vote.
fn used_acceptors(config: Config) -> String {
    match config.faults {
        0 => majority(config),
        faults => format!("the first {} acceptors", faults + 1),
    }
}

/// Names a majority of the acceptors, such as `2 different acceptors`.
fn majority(config: Config) -> String {
    match config.faults {
        0 => "the acceptor".into(),
        faults => format!("{} different acceptors", faults + 1),
    }
}

fn wrong(config: Config, mistake: Mistake) -> Wrong {
    Wrong::new(
        config.makes(mistake),
        &Config { mistake: Some(mistake), ..config },
        mistake.example(),
    )
}
