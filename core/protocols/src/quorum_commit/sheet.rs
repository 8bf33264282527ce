//! The rules of three-phase commit with quorums in plain words.

use alloc::{format, vec, vec::Vec};

use super::{Config, Wait, options::Rules};
use crate::{
    protocol::clauses,
    vocabulary::sheet::{Line, Wording, line},
};

clauses! {
    /// The coordinator requests the votes.
    Ask,
    /// The coordinator has every YES.
    PreCommit,
    /// The coordinator aborts before it has taken a side.
    Abort,

    /// A participant prepares and votes YES.
    Vote,
    /// A participant cannot commit.
    VoteNo,
    /// A participant times out before it is asked to vote.
    GiveUp,
    /// A site in doubt is asked to enter PC or PA.
    TakeSide,
    /// A follower hears the decision.
    Obey,
    /// A follower times out, and waits for the next leader.
    Silence,
    /// A follower times out, and is the next leader.
    TakeOver,
    /// A site in doubt is asked for its state.
    Report,
    /// A site restarts in doubt.
    Recover,
    /// A site restarts with a decision, or without a vote.
    RestartSettled,
    /// A site gets a request from an earlier election.
    Replaced,
    /// A site that has decided gets a request.
    Answer,
    /// A participant that has not voted gets a request.
    AbortForPeer,
    /// A site that restarted without a vote gets a request.
    NoRecord,
    /// A site that has decided gets a late request to vote, or its decision again.
    Again,
    /// A follower times out in the last election.
    NoElection,

    /// A leader's poll calls for PC.
    ProposeCommit,
    /// A leader's poll calls for PA.
    ProposeAbort,
    /// A leader has a quorum for its proposal.
    Decide,
    /// A leader repeats its request to the silent sites.
    AskAgain,
    /// A leader hears the decision.
    Adopt,
    /// E3PC: a leader learns that a site has reached the last election.
    CatchUp,
    /// E3PC: a restarted leader has already made this election's attempt.
    RepeatAttempt,
}

/// The messages that a site answers with the outcome, unless it is in doubt.
const REQUEST: &str = "STATE-REQ, PRE-COMMIT, PRE-ABORT or INQUIRY";

/// Returns the rule sheet under these options.
pub fn wording(config: Config, participants: usize) -> Wording {
    let sites = participants + 1;
    let majority = sites / 2 + 1;
    let last_election = sites + usize::from(config.elections) - 1;
    let deadlock = match config.rules {
        Rules::Q3pc => {
            ", and may never come once there is a process on each side, pre-committed and \
             pre-aborted"
        }
        Rules::E3pc => "",
    };
    let assumption = format!(
        "These rules assume that one order arrives once, that logs survive crashes, and \
                 that a row’s change reaches the disk together with the decision’s record. \
                 Messages may be lost, repeated or late, but a decision may have to wait for a \
                 majority and the last election’s leader{deadlock}."
    );

    Wording::assuming(assumption)
        .role("Checkout, the leader of election 1", coordinating(config))
        .role("Each database, with its row locked", voting())
        .role(
            "Everyone, starting in election 1",
            [following(config), electing(config), answering(last_election)].concat(),
        )
        .role(
            format!("Any leader, until it decides: a majority is {majority} of {sites}"),
            [proposing(config), leading(config)].concat(),
        )
}

fn coordinating(config: Config) -> Vec<Line> {
    let meaning = if config.is_e3pc() { "its attempt in election 1" } else { "its side" };
    vec![
        line(
            Clause::Ask,
            "An order arrives, and it has not restarted",
            "Send VOTE-REQ to every database. It is in doubt until it decides, and starts on \
             neither side",
        ),
        line(
            Clause::PreCommit,
            "All vote YES, while it is in doubt and still leads election 1",
            format!("Log “pre-commit” as {meaning}, then send PRE-COMMIT to every database"),
        ),
        line(
            Clause::Abort,
            "It is in doubt and on neither side, and gets a NO in election 1 or any timeout",
            "Log “abort”, then send ABORT to every database",
        )
        .because("had a NO or a timeout, and had not pre-committed")
        .waits_for(Wait::Votes),
    ]
}

fn voting() -> Vec<Line> {
    vec![
        line(
            Clause::Vote,
            "VOTE-REQ, before it has voted, aborted or restarted",
            "If it can commit, log “prepare”, then vote YES: it is in doubt until it decides. \
             Otherwise log “abort”, unlock, then vote NO",
        )
        .deciding(Clause::VoteNo, "could not commit, and had promised nothing yet"),
        line(
            Clause::GiveUp,
            "VOTE-REQ is overdue, before it has voted or aborted",
            "Log “abort”, and unlock",
        )
        .because("timed out before voting, and had promised nothing yet")
        .waits_for(Wait::Request),
        line(
            Clause::AbortForPeer,
            format!("{REQUEST}, before it has voted, aborted or restarted"),
            "Log “abort”, unlock, then vote NO if it was working on VOTE-REQ, and answer ABORT",
        )
        .because("had not voted yet, and so could still abort")
        .rare(),
    ]
}

fn following(config: Config) -> Vec<Line> {
    let (take_side, report) = match config.rules {
        Rules::Q3pc => (
            "If it is on the other side, send nothing. Otherwise log the side, then send ACK, \
             naming side and election. Never change sides (Q3PC)",
            "Report its side, or that it has none",
        ),
        Rules::E3pc => (
            "Log the side and election as its attempt, then send ACK, naming both. A later \
             election may make it change sides (E3PC)",
            "Log the election, then report its last attempt, or that it has none",
        ),
    };
    let brief = match config.rules {
        Rules::Q3pc => "Never change sides (Q3PC)",
        Rules::E3pc => "Change sides in a later election (E3PC)",
    };
    let current = "of its election or a later one, while in doubt";
    let join = "Join that election as a follower";

    vec![
        line(
            Clause::TakeSide,
            format!("PRE-COMMIT or PRE-ABORT {current}"),
            format!("{join}. {take_side}"),
        )
        .briefly(brief)
        .offers([Rules::Q3pc, Rules::E3pc].map(|rules| Config { rules, ..config })),
        line(
            Clause::Obey,
            "The decision, from anyone, reaches a follower in doubt, or ABORT precedes its vote",
            "Log the decision, apply it, unlock, then send DONE if it came from Checkout",
        ),
        line(
            Clause::Report,
            format!("STATE-REQ {current}"),
            format!("{join}. {report}, and name the election that it answers"),
        ),
    ]
}

fn electing(config: Config) -> Vec<Line> {
    let (take_over, kept, resumed) = match config.rules {
        Rules::Q3pc => ("send STATE-REQ to the others", "side", "election 1"),
        Rules::E3pc => (
            "log the election, then send STATE-REQ to the others, unless it has logged an attempt \
             in this election",
            "attempt (side and election)",
            "the highest election in its log, or else in election 1",
        ),
    };

    vec![
        line(
            Clause::Silence,
            "The leader is silent (no request of this election in time), while it follows in \
             doubt and is not Checkout on neither side",
            format!(
                "Move to the next election, or stay in the last. Checkout and the databases own \
                 them in a fixed rotation. If it is now in its own, lead: {take_over}"
            ),
        )
        .deciding(Clause::TakeOver, "heard no decision in time, and came next in line to lead")
        .waits_for(Wait::Decision),
        line(
            Clause::Recover,
            "It restarts with “prepare” or a side in its log, but no decision",
            format!(
                "Stay in doubt, with its lock and its last logged {kept}. Follow in {resumed}; if \
                 that is its own, its leader counts as silent"
            ),
        ),
        line(
            Clause::RestartSettled,
            "It restarts with a decision in its log, or with neither “prepare” nor a side",
            "Keep a logged decision. Without one, it has aborted. Hold no lock",
        )
        .rare(),
    ]
}

fn answering(last_election: usize) -> Vec<Line> {
    let lines = [
        line(Clause::Replaced, "A request of an earlier election, while in doubt", "Ignore it"),
        line(
            Clause::Answer,
            format!("{REQUEST}, and its log has the decision"),
            "Answer with the decision",
        ),
        line(
            Clause::NoRecord,
            "Any request, after a restart with no “prepare”, side or decision in its log",
            "Answer VOTE-REQ with NO, and the rest with ABORT",
        )
        .because("found nothing in the log, which counts as an abort"),
        line(
            Clause::Again,
            "A known decision from Checkout, or VOTE-REQ after an abort",
            "Answer VOTE-REQ with NO, and the decision with DONE",
        ),
        line(
            Clause::NoElection,
            format!(
                "The leader is silent in election {last_election}, the last, while it follows \
                 another process in doubt and is not Checkout on neither side"
            ),
            "Keep sending INQUIRY to everyone as well (a limit of the model)",
        )
        .waits_for(Wait::Decision),
    ];
    lines.map(Line::rare).into()
}

fn proposing(config: Config) -> Vec<Line> {
    let polled = "This election’s reports, with its own, are all in or overdue";
    let latest = "a majority reported, and the attempt with the highest election";
    let propose = |record: &str, message: &str| match config.rules {
        Rules::Q3pc => format!(
            "Stop taking reports. Unless a majority is on that side already, log “{record}” if the \
             leader has no side, then send {message} to those who reported no side"
        ),
        Rules::E3pc => format!(
            "Stop taking reports. Log “{record}” as this election’s only attempt, then send \
             {message} to those who reported"
        ),
    };
    let commit = propose("pre-commit", "PRE-COMMIT");
    let abort = propose("pre-abort", "PRE-ABORT");

    match config.rules {
        Rules::Q3pc => vec![
            line(
                Clause::ProposeCommit,
                format!(
                    "{polled}: at least one is pre-committed, and a majority reported \
                     pre-committed or no side"
                ),
                commit,
            )
            .because("knew of a PRE-COMMIT, and counted a majority without a PRE-ABORT"),
            line(
                Clause::ProposeAbort,
                format!(
                    "{polled}: a majority reported pre-aborted or no side, and either none is \
                     pre-committed or no majority reported pre-committed or no side"
                ),
                abort,
            )
            .because("counted a majority without a PRE-COMMIT"),
        ],
        Rules::E3pc => vec![
            line(Clause::ProposeCommit, format!("{polled}: {latest} was to commit"), commit)
                .because("heard from a majority, whose latest attempt was to commit"),
            line(
                Clause::ProposeAbort,
                format!("{polled}: {latest} was to abort, or there is none"),
                abort,
            )
            .because("heard from a majority, whose latest attempt, if any, was to abort"),
        ],
    }
}

fn leading(config: Config) -> Vec<Line> {
    let quorum = match config.rules {
        Rules::Q3pc => {
            "A majority is on the side that it chose, by its own log and the reports or ACKs in \
             this election"
        }
        Rules::E3pc => {
            "A majority, counting itself, has acknowledged its attempt in this election; reports \
             do not count"
        }
    };
    let announce = "Log that decision, apply it, unlock, then tell everyone";

    vec![
        line(Clause::Decide, quorum, announce).because("knew that a majority had taken this side"),
        line(
            Clause::AskAgain,
            "Reports or ACKs are overdue, and too few to choose a side or to decide",
            "Send the current request to every process that does not yet count towards it. Count \
             each only once, by its side if it has reported one",
        )
        .waits_for(Wait::Answers),
        line(Clause::Adopt, "The decision, from anyone", announce)
            .because("heard of a decision that was already made"),
        line(
            Clause::CatchUp,
            "INQUIRY, while it awaits reports or ACKs before the last election",
            "Move to the last election. If that is its own, log the election, then send STATE-REQ \
             to the others. Otherwise follow its owner",
        )
        .because("heard from a process that had reached the last election, and took that one over")
        .only_if(config.is_e3pc())
        .rare(),
        line(
            Clause::RepeatAttempt,
            "It starts to lead an election in which it logged an attempt before a crash",
            "Send the others that PRE-COMMIT or PRE-ABORT again, instead of STATE-REQ. Take no \
             reports, and count ACKs afresh",
        )
        .because("found an attempt for this election in the log")
        .only_if(config.is_e3pc())
        .rare(),
    ]
}
