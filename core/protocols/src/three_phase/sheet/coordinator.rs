//! The coordinator's lines in the sheet of three-phase commit.

use alloc::vec::Vec;

use super::{Clause, corrected, makes, wrong};
use crate::{
    protocol::Initiator,
    three_phase::{
        Config, Wait,
        options::{ABORTS_ON_RESTART, Mistake, Rule},
    },
    vocabulary::sheet::{
        INITIATORS, Line,
        State::{
            self, Aborted, Committed, Crashed, Expecting, NoRecord, PreCommitted, Start, Waiting,
        },
        Wrong, line, quiet_restarts, under,
    },
};

pub(super) fn lines(config: Config) -> Vec<Line> {
    [
        starting(config),
        voting(config),
        committing(config),
        answering(config),
        restarting(config),
        quiet_restarts(Clause::RestartDecided, Clause::RestartEmpty),
    ]
    .concat()
}

fn starting(config: Config) -> Vec<Line> {
    let ask = |when, then, brief| {
        line(Clause::Ask, when, then)
            .to(&[Waiting])
            .briefly(brief)
            .offers(INITIATORS.map(|initiator| Config { initiator, ..config }))
    };

    let start = under(&[Start], "");
    if config.initiator == Initiator::Coordinator {
        let ask = ask("An order arrives", "Send VOTE-REQ to every database", "Checkout starts");
        return start.has([ask]);
    }

    let arrival = line(Clause::AwaitInitiator, "An order arrives", "Keep it in memory");
    let ask = ask("YES", "Send VOTE-REQ to the others, counting that vote", "A database starts");
    [start.has([arrival.to(&[Expecting])]), under(&[Expecting], " the first database").has([ask])]
        .concat()
}

fn voting(config: Config) -> Vec<Line> {
    let pre_commit = if config.on_timeout().is_the_courses() {
        "Log “pre-commit”, then send PRE-COMMIT"
    } else {
        "Send PRE-COMMIT"
    };
    let pre_commit = line(Clause::PreCommit, "All vote YES", pre_commit).to(&[PreCommitted]);
    let abort = line(
        Clause::Abort,
        "A NO, or a vote is overdue",
        "Log “abort”, then send ABORT to all that did not vote NO",
    )
    .to(&[Aborted])
    .because("lacked a YES from some database, so a commit was not safe")
    .waits_for(Wait::Votes);

    let waiting = under(&[Waiting], " for one vote from each database");
    match config.initiator {
        Initiator::Coordinator => waiting.has([pre_commit, abort]),
        Initiator::Participant => {
            [waiting.has([pre_commit]), under(&[Expecting, Waiting], "").has([abort])].concat()
        }
    }
}

fn committing(config: Config) -> Vec<Line> {
    let late = if config.makes(Mistake::AbortsWithoutAcks) { Aborted } else { Committed };
    under(&[PreCommitted], "").has([
        line(Clause::Commit, "Every database has sent ACK", "Log “commit”, then send COMMIT")
            .to(&[Committed])
            .because("had an ACK of PRE-COMMIT from every database"),
        line(
            Clause::AckLate,
            "Each ACK is in or overdue, and at least one is overdue",
            "Log “commit” anyway, then send COMMIT",
        )
        .to(&[late])
        .because("had every YES and had sent PRE-COMMIT, but an ACK was missing")
        .briefly("Commit anyway")
        .or_wrongly(wrong(config, Mistake::AbortsWithoutAcks), "Log “abort”, then send ABORT")
        .waits_for(Wait::Acks),
    ])
}

fn answering(config: Config) -> Vec<Line> {
    let presumes = config.on_timeout().is_the_courses();
    let unknown = if presumes {
        "Answer ABORT"
    } else {
        "Answer UNDECIDED, and say that it is not pre-committed"
    };
    let undecided: &[State] = match config.initiator {
        Initiator::Coordinator => &[Waiting, PreCommitted],
        Initiator::Participant => &[Expecting, Waiting, PreCommitted],
    };

    let leading = under(undecided, "").has([
        line(Clause::AskedEarly, "INQUIRY", "Say nothing"),
        line(Clause::PassOn, "A decision", "Log it, then send it to every database")
            .to(State::DECIDED)
            .because("heard of a decision that was already made"),
    ]);
    let decided = under(State::DECIDED, "").has([
        line(Clause::Answer, "INQUIRY", "Answer with the decision"),
        line(
            Clause::End,
            "Every recipient has sent DONE",
            "Lazily log “end”, but keep the decision",
        ),
    ]);
    let lost = under(&[NoRecord], "").has([line(Clause::AnswerUnknown, "INQUIRY", unknown)
        .because_if(presumes, "found no “pre-commit” in the log, and presumed an abort")]);
    [leading, decided, lost].concat().into_iter().map(Line::rare).collect()
}

fn restarting(config: Config) -> Vec<Line> {
    let aborts = makes(config, &ABORTS_ON_RESTART);
    let aborting = Config { rule: Rule::CourseAbort, ..corrected(config) };

    under(&[Crashed], "").has([line(
        Clause::RestartUndecided,
        "It restarts with “pre-commit” last in its log",
        "Log “commit”, then send COMMIT",
    )
    .to(&[if aborts { Aborted } else { Committed }])
    .because("found “pre-commit” in the log, but no decision")
    .briefly("Commit on restart")
    .or_wrongly(
        Wrong::new(aborts, &aborting, ABORTS_ON_RESTART.scenario),
        "Log “abort”, then send ABORT",
    )
    .only_if(config.on_timeout().is_the_courses())])
}
