//! The rules of three-phase commit with quorums in plain words.

use alloc::{format, vec, vec::Vec};

use super::{Config, Wait, options::Rules};
use crate::{
    protocol::clauses,
    vocabulary::sheet::{Line, Wording, line},
};

clauses! {
    Ask, PreCommit, Abort,
    Vote, VoteNo, GiveUp, TakeSide, Obey, Silence, TakeOver, Report, Recover, Replaced, Answer,
    AbortForPeer, NoRecord, Again, NoElection,
    ProposeCommit, ProposeAbort, Decide, AskAgain, Adopt, CatchUp, RepeatAttempt,
}

pub(crate) fn wording(config: Config, participants: usize) -> Wording {
    let sites = participants + 1;
    let majority = sites / 2 + 1;

    Wording::new(&config)
        .role("Checkout, the first leader", coordinating())
        .role("Everyone", [following(config), answering()].concat())
        .role(format!("Any leader: a majority is {majority} of {sites}"), leading(config))
}

fn coordinating() -> Vec<Line> {
    vec![
        line(Clause::Ask, "An order arrives", "Send VOTE-REQ to every database"),
        line(Clause::PreCommit, "All vote YES", "Log “pre-commit”, then send PRE-COMMIT"),
        line(Clause::Abort, "A NO, or a timeout before PRE-COMMIT", "Log “abort”, then send ABORT")
            .because("had a NO or a timeout, and had not pre-committed")
            .waits_for(Wait::Votes),
    ]
}

fn following(config: Config) -> Vec<Line> {
    let (take_side, silence, report) = match config.rules {
        Rules::Q3pc => (
            "Log it, then send ACK. Never change sides (Q3PC)",
            "Follow the next in line, which sends STATE-REQ",
            "Report its state",
        ),
        Rules::E3pc => (
            "Log it, then send ACK. A newer leader may change its side (E3PC)",
            "Follow the next in line, which logs its election, then sends STATE-REQ",
            "Log the election, then report its state",
        ),
    };

    vec![
        line(
            Clause::Vote,
            "VOTE-REQ",
            "Log “prepare”, then vote YES; or log “abort”, then vote NO",
        )
        .deciding(Clause::VoteNo, "could not commit, and had promised nothing yet"),
        line(Clause::GiveUp, "VOTE-REQ is overdue", "Log “abort”, and unlock")
            .because("timed out before voting, and had promised nothing yet")
            .waits_for(Wait::Request),
        line(Clause::TakeSide, "PRE-COMMIT or PRE-ABORT", take_side)
            .offers([Rules::Q3pc, Rules::E3pc].map(|rules| Config { rules, ..config })),
        line(
            Clause::Obey,
            "The decision",
            "Log and apply it, unlock, then send DONE if it came from Checkout",
        ),
        line(Clause::Silence, "The leader is silent", silence)
            .deciding(Clause::TakeOver, "heard no decision in time, and came next in line to lead")
            .waits_for(Wait::Decision),
        line(Clause::Report, "STATE-REQ", report),
        line(
            Clause::Recover,
            "It restarts in doubt",
            "Keep its logged state, and wait for a leader",
        ),
    ]
}

fn answering() -> Vec<Line> {
    let lines = [
        line(Clause::Replaced, "A request from a replaced leader", "Ignore it"),
        line(Clause::Answer, "It is asked, and has decided", "Answer with the decision"),
        line(
            Clause::AbortForPeer,
            "It is asked before it has voted",
            "Log “abort”, then vote NO if a vote is due, and answer ABORT",
        )
        .because("had not voted yet, and so could still abort"),
        line(Clause::NoRecord, "It is asked, and its log is empty", "Answer ABORT, or vote NO")
            .because("found nothing in the log, which counts as an abort"),
        line(
            Clause::Again,
            "VOTE-REQ after an abort, or a known decision",
            "Vote NO, or send DONE again",
        ),
        line(
            Clause::NoElection,
            "Silence, and no election is left",
            "Keep asking everyone (a limit of the model)",
        )
        .waits_for(Wait::Decision),
    ];
    lines.map(Line::rare).into()
}

fn leading(config: Config) -> Vec<Line> {
    let (commit, abort) = match config.rules {
        Rules::Q3pc => (
            line(
                Clause::ProposeCommit,
                "A majority is not pre-aborted, and one is pre-committed",
                "Pre-commit those on neither side, itself first",
            )
            .because("knew of a PRE-COMMIT, and counted a majority without a PRE-ABORT"),
            line(
                Clause::ProposeAbort,
                "Otherwise, a majority is not pre-committed",
                "Pre-abort those on neither side, itself first",
            )
            .because("counted a majority without a PRE-COMMIT"),
        ),
        Rules::E3pc => (
            line(
                Clause::ProposeCommit,
                "A majority answers, and the latest attempt was to commit",
                "Pre-commit those who answered, itself first",
            )
            .because("heard from a majority, whose latest attempt was to commit"),
            line(
                Clause::ProposeAbort,
                "A majority answers otherwise",
                "Pre-abort those who answered, itself first",
            )
            .because("heard from a majority, whose latest attempt, if any, was to abort"),
        ),
    };

    vec![
        commit,
        abort,
        line(Clause::Decide, "A majority is on one side", "Log that decision, then tell everyone")
            .because("knew that a majority had taken this side"),
        line(Clause::AskAgain, "Too few answer in time", "Ask the silent ones again")
            .waits_for(Wait::Answers),
        line(Clause::Adopt, "One has decided", "Log that decision, then tell everyone")
            .because("heard of a decision that was already made"),
        line(
            Clause::CatchUp,
            "INQUIRY",
            "Jump to the last election, and lead it if that is its turn",
        )
        .because("heard from a process that had reached the last election, and took that one over")
        .only_if(config.is_e3pc())
        .rare(),
        line(
            Clause::RepeatAttempt,
            "It restarts, and leads the same election",
            "Send its logged PRE-COMMIT or PRE-ABORT again",
        )
        .because("found an attempt for this election in the log")
        .only_if(config.is_e3pc())
        .rare(),
    ]
}
