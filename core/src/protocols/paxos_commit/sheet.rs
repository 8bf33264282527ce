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
    Ask, Commit, Abort, AbortAtOnce, TakeOver, Propose, Answer, AskAgain, StandBack, Remember,
    NoBallot,
    Initiate, VoteYes, VoteNo, Obey, Learn, InDoubt,
    Store, Promise, Accept, Outdated, ReplyAgain, Forward,
}

pub(crate) fn wording(config: Config) -> Wording {
    Wording::new(&Config { mistake: None, ..config })
        .role(
            "Each leader: Checkout first, then a standby",
            [leading(config), competing()].concat(),
        )
        .role("Each database, with its row locked", voting(config))
        .role("Each acceptor", accepting(config))
}

fn leading(config: Config) -> Vec<Line> {
    let majority = majority(config);
    let (start, ask) = match config.initiator {
        Initiator::Coordinator => ("An order arrives", "Checkout sends PREPARE"),
        Initiator::Participant => ("BEGIN-COMMIT", "Checkout sends PREPARE to the others"),
    };
    let suspicion = match (config.learners, config.initiator) {
        (Learners::Leader, _) => "Votes are overdue, or INQUIRY while idle",
        (Learners::Participants, Initiator::Coordinator) => "INQUIRY, and it leads no ballot",
        (Learners::Participants, Initiator::Participant) => {
            "INQUIRY, and it leads no ballot, or BEGIN-COMMIT is overdue"
        }
    };
    let filler = if config.makes(Mistake::FreeIsPrepared) { "YES" } else { "Abort" };

    vec![
        line(Clause::Ask, start, ask).offers(INITIATORS.map(|initiator| Config { initiator, ..config })),
        line(Clause::Commit, format!("Every YES is stored at {majority}"), "Send COMMIT")
            .because("heard from a majority of the acceptors that every YES was stored"),
        line(Clause::Abort, format!("A NO or Abort is stored at {majority}"), "Send ABORT")
            .because("heard from a majority of the acceptors that a NO or Abort was stored"),
        line(Clause::AbortAtOnce, "A database has aborted", "Send ABORT at once")
            .because("heard that a database had aborted, and so would not vote YES")
            .only_if(config.aborting == Aborting::ShortCut),
        line(Clause::TakeOver, suspicion, "Log a new ballot, then ask all acceptors to promise")
            .because(
                "did not know the outcome, and began a ballot: a numbered attempt to settle it",
            )
            .waits_for(Wait::Votes),
        line(
            Clause::Propose,
            format!("Promises from {majority}"),
            format!("Propose the newest stored votes, and {filler} for any missing"),
        )
        .because(format!(
            "had promises from a majority, and kept each vote that any of them had; only a missing one becomes {filler}"
        ))
        .offers_mistake(wrong(config, Mistake::FreeIsPrepared)),
        line(Clause::Answer, "INQUIRY, and it knows", "Answer with the outcome"),
    ]
}

fn competing() -> Vec<Line> {
    let lines = [
        line(Clause::AskAgain, "Acceptors are overdue in its ballot", "Ask them again")
            .waits_for(Wait::Majority),
        line(
            Clause::StandBack,
            "An acceptor rejects its ballot",
            "Stand back until the next INQUIRY",
        ),
        line(Clause::Remember, "Another leader sends the outcome", "Remember it, until a crash"),
        line(Clause::NoBallot, "It has no ballot left", "Do nothing (a limit of the model)"),
    ];
    lines.map(Line::rare).into()
}

fn voting(config: Config) -> Vec<Line> {
    let majority = majority(config);
    let tell = match config.aborting {
        Aborting::ShortCut => "tell Checkout".into(),
        Aborting::Acceptors => format!("ask {majority} to store NO"),
    };
    let outcome = match config.learners {
        Learners::Leader => "The outcome".into(),
        Learners::Participants => format!("The outcome, or “stored” from {majority}"),
    };
    let abortings = [Aborting::ShortCut, Aborting::Acceptors];

    vec![
        line(
            Clause::Initiate,
            "The order arrives at the first database",
            "Vote without waiting for PREPARE, and send BEGIN-COMMIT with a YES",
        )
        .only_if(config.initiator == Initiator::Participant),
        line(
            Clause::VoteYes,
            "PREPARE, and it can commit",
            format!("Log “prepared”, then ask {majority} to store YES"),
        ),
        line(
            Clause::VoteNo,
            "It cannot, or PREPARE is overdue",
            format!("Lazily log “abort”, then {tell}"),
        )
        .because("had no YES in the log, and so could still abort")
        .offers(abortings.map(|aborting| Config { aborting, ..config }))
        .waits_for(Wait::Request),
        line(Clause::Obey, outcome, "Lazily log it, apply it, and unlock").deciding(
            Clause::Learn,
            "heard from a majority of the acceptors which votes were stored",
        ),
        line(
            Clause::InDoubt,
            "No outcome after YES",
            "Keep sending INQUIRY to every leader, also after a restart",
        )
        .waits_for(Wait::Outcome),
    ]
}

fn accepting(config: Config) -> Vec<Line> {
    let whom = match config.learners {
        Learners::Leader => "Checkout",
        Learners::Participants => "every database",
    };
    let accept = if config.makes(Mistake::AnswersBeforeWrite) {
        "Reply “stored”, then log it"
    } else {
        "Log it, then reply “stored”"
    };
    let audiences = [Learners::Leader, Learners::Participants];

    vec![
        line(
            Clause::Store,
            "It has every vote, or a NO",
            format!("Log the votes, then tell {whom} “stored”"),
        )
        .offers(audiences.map(|learners| Config { learners, ..config }))
        .or_wrongly(
            wrong(config, Mistake::AnswersBeforeWrite),
            format!("Tell {whom} “stored”, then log the votes"),
        ),
        line(Clause::Promise, "It is asked to promise", "Log the promise, then report its votes"),
        line(Clause::Accept, "A leader’s proposal", accept),
        line(Clause::Outdated, "An older ballot than promised", "Reject it, and ignore late votes")
            .or_wrongly(
                wrong(config, Mistake::IgnoresMbal),
                "Store it anyway; reject only a request to promise",
            ),
        line(Clause::ReplyAgain, "The same request again", "Repeat the reply").rare(),
        line(Clause::Forward, "BEGIN-COMMIT", "Pass it on to Checkout")
            .only_if(config.initiator == Initiator::Participant)
            .rare(),
    ]
}

/// Names a majority of the acceptors, such as `2 acceptors`.
fn majority(config: Config) -> String {
    match config.faults {
        0 => "the acceptor".into(),
        faults => format!("{} acceptors", faults + 1),
    }
}

fn wrong(config: Config, mistake: Mistake) -> Wrong {
    Wrong::new(
        config.makes(mistake),
        &Config { mistake: Some(mistake), ..config },
        mistake.example(),
    )
}
