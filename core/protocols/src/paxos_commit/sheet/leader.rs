//! A leader's lines in the sheet of Paxos Commit.

use alloc::{format, string::String, vec::Vec};

use super::{Clause, majority, wrong};
use crate::{
    paxos_commit::{
        Config, Wait,
        options::{Aborting, Learners, Mistake},
    },
    protocol::Initiator,
    vocabulary::sheet::{
        Heading, INITIATORS, Line,
        State::{
            self, Aborted, Committed, Crashed, Expecting, Idle, Proposing, Reading, Start, Waiting,
        },
        line, under,
    },
};

/// The other recipients of a leader's outcome.
const LEADERS: &str = "and, if it has ever logged a ballot, to the other leaders";

pub(super) fn heading(config: Config) -> String {
    match config.leaders() - 1 {
        0 => "Checkout, the only leader".into(),
        1 => "Each leader: Checkout, and a standby that starts idle".into(),
        standbys => format!("Each leader: Checkout, and {standbys} standbys that start idle"),
    }
}

pub(super) fn lines(config: Config) -> Vec<Line> {
    [starting(config), deciding(config), taking_over(config), proposing(config), learning(config)]
        .concat()
}

/// Returns the heading of some states, and of the wait for the initiator if there is one.
fn or_expecting(config: Config, states: &[State], note: &'static str) -> Heading {
    match config.initiator {
        Initiator::Coordinator => under(states, note),
        Initiator::Participant => under(&[&[Expecting], states].concat(), note),
    }
}

fn starting(config: Config) -> Vec<Line> {
    let order = "An order arrives at Checkout";
    let ask = |when, then, brief| {
        line(Clause::Ask, when, then)
            .to(&[Waiting])
            .briefly(brief)
            .offers(INITIATORS.map(|initiator| Config { initiator, ..config }))
    };

    let start = under(&[Start], "");
    if config.initiator == Initiator::Coordinator {
        return start.has([ask(order, "Send PREPARE to every database", "Checkout starts")]);
    }

    let arrival = line(Clause::AwaitInitiator, order, "Keep it in memory").to(&[Expecting]);
    let ask = ask("BEGIN-COMMIT", "Send PREPARE to the other databases", "A database starts");
    [start.has([arrival]), under(&[Expecting], " the first database").has([ask])].concat()
}

fn deciding(config: Config) -> Vec<Line> {
    let stored = format!("In this leader’s ballot, “stored” arrives from {}", majority(config));
    or_expecting(config, &[Waiting, Proposing], ": it uses ballot 0 until it starts its own").has([
        line(
            Clause::Commit,
            format!("{stored} for every database’s YES"),
            format!("Send COMMIT to every database {LEADERS}"),
        )
        .to(&[Committed])
        .because("heard from a majority of the acceptors that every YES was stored"),
        line(
            Clause::Abort,
            format!("{stored} for the same database’s NO or Abort"),
            format!("Send ABORT to every database {LEADERS}"),
        )
        .to(&[Aborted])
        .because("heard from a majority of the acceptors that a NO or Abort was stored"),
    ])
}

fn taking_over(config: Config) -> Vec<Line> {
    let suspicion = match (config.learners, config.initiator) {
        (Learners::Leader, Initiator::Coordinator) => {
            "INQUIRY arrives while it is idle. Or it is waiting, and an acceptor’s “stored” is overdue"
        }
        (Learners::Leader, Initiator::Participant) => {
            "INQUIRY arrives while it is idle or expecting. Or it is expecting, and BEGIN-COMMIT is \
             overdue. Or it is waiting, and an acceptor’s “stored” is overdue"
        }
        (Learners::Participants, Initiator::Coordinator) => "INQUIRY",
        (Learners::Participants, Initiator::Participant) => {
            "INQUIRY arrives. Or it is expecting, and BEGIN-COMMIT is overdue"
        }
    };

    or_expecting(config, &[Waiting, Idle], "").has([
        line(
            Clause::TakeOver,
            suspicion,
            "Log its lowest ballot above any that it has logged or seen, then ask all acceptors to \
             promise that ballot. Ballots 1, 2, 3… belong to the leaders in turn, Checkout first",
        )
        .to(&[Reading])
        .because("did not know the outcome, and began a ballot: a numbered attempt to settle it")
        .waits_for(Wait::Votes),
        line(
            Clause::NoBallot,
            format!(
                "It would start a ballot, but none of its own is high enough (each leader has only {})",
                config.rounds
            ),
            "Start none (a limit of the model)",
        )
        .rare(),
    ])
}

fn proposing(config: Config) -> Vec<Line> {
    let filler = if config.makes(Mistake::FreeIsPrepared) { "YES" } else { "Abort" };
    let choice = if config.makes(Mistake::IgnoresReports) {
        "but ignored any votes that they reported".into()
    } else {
        format!("and kept each vote that any of them had; only a missing one becomes {filler}")
    };

    let reading = under(&[Reading], " the stored votes").has([line(
        Clause::Propose,
        format!("Promises for its ballot from {}", majority(config)),
        format!(
            "For each database, propose to all acceptors the reported vote with the highest ballot, \
             even if it is Abort. Propose {filler} for a database with no reported vote"
        ),
    )
    .to(&[Proposing])
    .because(format!("had promises from a majority, {choice}"))
    .briefly("Repeat the reported votes, and propose Abort for a missing one")
    .offers_mistake(wrong(config, Mistake::FreeIsPrepared))
    .or_wrongly(
        wrong(config, Mistake::IgnoresReports),
        "Ignore the reported votes: propose Abort for every database to all acceptors",
    )]);

    let competing = under(&[Reading, Proposing], "").has([
        line(
            Clause::AskAgain,
            "Acceptors are overdue",
            "Send the silent ones the same request again",
        )
        .waits_for(Wait::Majority)
        .rare(),
        line(
            Clause::StandBack,
            "A rejection names a higher ballot than its own",
            "Note that ballot",
        )
        .to(&[Idle])
        .rare(),
    ]);
    [reading, competing].concat()
}

fn learning(config: Config) -> Vec<Line> {
    let undecided = or_expecting(config, &[Waiting, Idle, Reading, Proposing], "").has([
        line(
            Clause::AbortAtOnce,
            "ABORTED from a database",
            format!("Send ABORT at once to the other databases {LEADERS}"),
        )
        .to(&[Aborted])
        .because("heard that a database had aborted, and so would not vote YES")
        .only_if(config.aborting == Aborting::ShortCut),
        line(Clause::Remember, "Another leader sends the outcome", "Keep it in memory")
            .to(State::DECIDED)
            .rare(),
    ]);

    let answer = line(Clause::Answer, "INQUIRY", "Answer with the outcome");
    let restart = line(Clause::RestartLeader, "It restarts", "Never resume an earlier ballot");
    [
        undecided,
        under(State::DECIDED, "").has([answer]),
        under(&[Crashed], "").has([restart.to(&[Idle]).rare()]),
    ]
    .concat()
}
