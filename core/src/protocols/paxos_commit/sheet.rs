//! The rules of Paxos Commit in plain words. "Store" is phase 2a, and "stored" is phase 2b.

use alloc::{format, string::String, vec, vec::Vec};

use super::{
    Config, Wait,
    options::{Aborting, Learners, Mistake},
};
use crate::{
    protocol::{Initiator, clauses},
    vocabulary::sheet::{INITIATORS, Line, Wording, Wrong, line},
};

clauses! {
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
    /// A participant restarts with an outcome or an empty log.
    RestartSettled,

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

pub(crate) fn wording(config: Config) -> Wording {
    let assumption = format!(
        "These rules assume that one order arrives once, that logs survive crashes, and that a \
         row’s change reaches the disk together with the outcome’s record. Messages may be lost, \
         repeated or late, but an outcome needs a leader that has a high enough ballot left and \
         reaches a majority of the acceptors ({} of {}).",
        config.faults + 1,
        2 * config.faults + 1,
    );

    Wording::assuming(assumption)
        .role(
            "Each leader: Checkout leads ballot 0, and a standby starts idle",
            [leading(config), taking_over(config), competing(config)].concat(),
        )
        .role("Each database, with its row locked", [voting(config), learning(config)].concat())
        .role("Each acceptor", [accepting(config), rarely_accepting(config)].concat())
}

fn leading(config: Config) -> Vec<Line> {
    let stored = format!("is stored at {} in the same ballot, which it leads", majority(config));
    let leaders = "If it has used a ballot above 0, tell the other leaders too. Stop leading, and remember \
         the outcome";
    let (start, ask) = match config.initiator {
        Initiator::Coordinator => (
            "An order arrives, while it leads ballot 0",
            "Checkout sends PREPARE to every database",
        ),
        Initiator::Participant => (
            "The first BEGIN-COMMIT, while it leads ballot 0",
            "Checkout sends PREPARE to the other databases",
        ),
    };

    vec![
        line(Clause::Ask, start, ask)
            .offers(INITIATORS.map(|initiator| Config { initiator, ..config })),
        line(
            Clause::Commit,
            format!("Every database’s YES {stored}"),
            format!("Send COMMIT to every database. {leaders}"),
        )
        .because("heard from a majority of the acceptors that every YES was stored"),
        line(
            Clause::Abort,
            format!("One database’s NO, or a leader’s Abort in its place, {stored}"),
            format!("Send ABORT to every database. {leaders}"),
        )
        .because("heard from a majority of the acceptors that a NO or Abort was stored"),
        line(
            Clause::AbortAtOnce,
            "ABORTED from a database, and it knows no outcome",
            format!("Send ABORT at once to the other databases. {leaders}"),
        )
        .because("heard that a database had aborted, and so would not vote YES")
        .only_if(config.aborting == Aborting::ShortCut),
    ]
}

fn taking_over(config: Config) -> Vec<Line> {
    let suspicion = match (config.learners, config.initiator) {
        (Learners::Leader, Initiator::Coordinator) => {
            "either ballot 0 is overdue, or INQUIRY finds it idle"
        }
        (Learners::Leader, Initiator::Participant) => {
            "either ballot 0 is overdue, or INQUIRY finds it idle or awaiting BEGIN-COMMIT"
        }
        (Learners::Participants, Initiator::Coordinator) => "INQUIRY finds it idle or in ballot 0",
        (Learners::Participants, Initiator::Participant) => {
            "either BEGIN-COMMIT is overdue, or INQUIRY finds it idle or in ballot 0"
        }
    };
    let filler = if config.makes(Mistake::FreeIsPrepared) { "YES" } else { "Abort" };
    let choice = if config.makes(Mistake::IgnoresReports) {
        "but ignored any votes that they reported".into()
    } else {
        format!("and kept each vote that any of them had; only a missing one becomes {filler}")
    };

    vec![
        line(
            Clause::TakeOver,
            format!("It knows no outcome, and {suspicion}"),
            "Log a new ballot above any that it has logged or seen, then ask all acceptors to \
             promise. The leaders own ballots 1, 2, 3… in turn, and use only their own",
        )
        .because("did not know the outcome, and began a ballot: a numbered attempt to settle it")
        .waits_for(Wait::Votes),
        line(
            Clause::Propose,
            format!("Promises from {} for the ballot that it leads", majority(config)),
            format!(
                "Propose to all acceptors, once per ballot: for each database, the reported vote \
                 that was stored in the highest ballot, or {filler} if no promise reports one"
            ),
        )
        .because(format!("had promises from a majority, {choice}"))
        .offers_mistake(wrong(config, Mistake::FreeIsPrepared))
        .or_wrongly(
            wrong(config, Mistake::IgnoresReports),
            "Ignore the reported votes: propose Abort for every database to all acceptors, once per ballot",
        ),
        line(Clause::Answer, "INQUIRY, and it knows the outcome", "Answer with the outcome"),
    ]
}

fn competing(config: Config) -> Vec<Line> {
    let lines = [
        line(
            Clause::AskAgain,
            "Acceptors are overdue in a ballot above 0",
            "Send the silent ones the same request again",
        )
        .waits_for(Wait::Majority),
        line(
            Clause::StandBack,
            "A rejection names a higher ballot than it leads",
            "Note that ballot, and become idle",
        ),
        line(
            Clause::Remember,
            "Another leader sends the outcome",
            "Stop leading, and remember it until a crash",
        ),
        line(
            Clause::RestartLeader,
            "It restarts",
            "Become idle, and never resume an earlier ballot",
        ),
        line(
            Clause::NoBallot,
            format!(
                "It has no ballot left that is high enough, of the {} that it owns",
                config.rounds
            ),
            "Start none (a limit of the model)",
        ),
    ];
    lines.map(Line::rare).into()
}

fn voting(config: Config) -> Vec<Line> {
    let acceptors = match config.faults {
        0 => majority(config),
        faults => format!("the first {} acceptors", faults + 1),
    };
    let yes = format!("ask {acceptors} to store YES in ballot 0");
    let tell = match config.aborting {
        Aborting::ShortCut => "send ABORTED to Checkout".into(),
        Aborting::Acceptors => format!("ask {acceptors} to store NO in ballot 0"),
    };
    let abortings = [Aborting::ShortCut, Aborting::Acceptors];

    vec![
        line(
            Clause::Initiate,
            "The order arrives at the first database, before it has aborted or restarted, and it \
             can commit",
            format!("Log “prepare”, then send Checkout BEGIN-COMMIT, and {yes}"),
        )
        .only_if(config.initiator == Initiator::Participant),
        line(
            Clause::VoteYes,
            "PREPARE before it has voted, aborted or restarted, and it can commit",
            format!("Log “prepare”, then {yes}"),
        ),
        line(
            Clause::VoteNo,
            "Its log is empty, and either it cannot commit or PREPARE is overdue",
            format!("Lazily log “abort”, unlock, then {tell}"),
        )
        .because("had no YES in the log, and so could still abort")
        .offers(abortings.map(|aborting| Config { aborting, ..config }))
        .waits_for(Wait::Request),
    ]
}

fn learning(config: Config) -> Vec<Line> {
    let mut outcome = String::from("The outcome, for the first time");
    if config.tells_participants() {
        outcome = format!(
            "{outcome}: from a leader, or as “stored” from {} in ballot 0, for every database’s \
             YES (commit) or for the same database’s NO (abort)",
            majority(config)
        );
    }

    vec![
        line(Clause::Obey, outcome, "Lazily log it, apply it, and unlock").deciding(
            Clause::Learn,
            "heard from a majority of the acceptors which votes were stored",
        ),
        line(
            Clause::InDoubt,
            "“Prepared” is last in its log, and the outcome is overdue or it restarts",
            "Keep the lock, and keep sending INQUIRY to every leader",
        )
        .waits_for(Wait::Outcome),
        line(
            Clause::RestartSettled,
            "It restarts with an outcome in its log, or with nothing",
            "Keep that outcome. An empty log means abort: unlock, and answer PREPARE as if it \
             cannot commit",
        )
        .rare(),
    ]
}

fn accepting(config: Config) -> Vec<Line> {
    let whom = match config.learners {
        Learners::Leader => "Checkout",
        Learners::Participants => "every database",
    };
    let accept = if config.makes(Mistake::AnswersBeforeWrite) {
        "Reply “stored” with the ballot, then log the votes and their ballot"
    } else {
        "Log the votes and their ballot, then reply “stored” with the ballot"
    };
    let (unpromised, in_time) = if config.makes(Mistake::IgnoresMbal) {
        ("", "")
    } else {
        (", and it has promised no ballot above 0", ", in the promised ballot or a higher one")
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
        .offers(audiences.map(|learners| Config { learners, ..config }))
        .or_wrongly(
            wrong(config, Mistake::AnswersBeforeWrite),
            format!("Tell {whom} “stored”, then log the votes so far as ballot 0"),
        ),
        line(
            Clause::Hold,
            format!("Any other new YES arrives{unpromised}"),
            "Hold it in memory, until it next logs anything",
        )
        .rare(),
        line(
            Clause::Promise,
            "It is asked to promise a higher ballot than it has promised",
            "Log the promise, together with any held votes as stored in ballot 0, then reply with \
             the promised ballot, its stored votes and their ballot",
        ),
        line(
            Clause::Accept,
            format!("A leader’s new proposal{in_time}"),
            format!(
                "{accept}. They replace all its stored or held votes, and that ballot becomes its \
                 promise"
            ),
        ),
        line(
            Clause::Outdated,
            "An older ballot than promised",
            "Reject a leader’s request, naming the promised ballot. Ignore a database’s vote",
        )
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
            "Repeat “stored” for a proposal. For a promise, repeat it with the votes stored now",
        ),
        line(
            Clause::Forward,
            "BEGIN-COMMIT with a YES, sent as one message if it shares Checkout’s machine",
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
