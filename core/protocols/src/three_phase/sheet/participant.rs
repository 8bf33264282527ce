//! A participant's lines in the sheet of three-phase commit.

use alloc::{format, vec, vec::Vec};

use super::{Clause, corrected, elects, wrong};
use crate::{
    protocol::Initiator,
    three_phase::{
        Config, Wait,
        options::{Mistake, Rule},
    },
    vocabulary::sheet::{
        Line,
        State::{
            self, Aborted, Asking, Collecting, Committed, Crashed, NoRecord, PreCommitted,
            Prepared, Settling, Working,
        },
        line, quiet_restarts, under,
    },
};

/// The states of a participant in doubt that waits for a leader.
const FOLLOWING: &[State] = &[Prepared, PreCommitted];
/// The action of a participant in doubt that receives the decision and does not lead.
const OBEY: &str = "Log it, apply it and unlock, then send DONE if it came from Checkout";
const REPORT: &str =
    "Follow that leader. Answer PRE-COMMITTED if it has logged “pre-commit”, or else UNCERTAIN";

pub(super) fn lines(config: Config) -> Vec<Line> {
    [
        working(config),
        following(config),
        leading(config),
        yielding(config),
        ignoring(config),
        asking(config),
        settled(config),
        restarting(config),
        quiet_restarts(Clause::RecoverDecided, Clause::RecoverEmpty),
    ]
    .concat()
}

fn working(config: Config) -> Vec<Line> {
    under(&[Working], ", with its row locked").has([
        line(
            Clause::Initiate,
            "The order arrives at the first database",
            "Act as if VOTE-REQ had arrived",
        )
        .starting_work()
        .only_if(config.initiator == Initiator::Participant)
        .rare(),
        line(
            Clause::VoteYes,
            "VOTE-REQ, and it can commit",
            "Log “prepare” with its changes, then vote YES",
        )
        .to(&[Prepared]),
        line(Clause::VoteNo, "VOTE-REQ, and it cannot commit", "Log “abort” and unlock, then vote NO")
            .to(&[Aborted])
            .because("could not commit, and had promised nothing yet"),
        line(Clause::GiveUp, "VOTE-REQ is overdue", "Log “abort”, and unlock")
            .to(&[Aborted])
            .because("timed out before voting, and had promised nothing yet")
            .waits_for(Wait::Request),
        line(
            Clause::AbortUnvoted,
            "ABORT",
            "Log “abort”, unlock and drop any unsent vote, then send DONE if it came from Checkout",
        )
        .to(&[Aborted])
        .rare(),
        line(
            Clause::AbortForPeer,
            question(config),
            "Log “abort” and unlock, replace any vote that it was preparing with NO, then answer ABORT",
        )
        .to(&[Aborted])
        .because("had not voted yet, and so could still abort")
        .rare(),
    ])
}

fn following(config: Config) -> Vec<Line> {
    let (note, pre_commit) = if elects(config) {
        (": in doubt, locked, and following a leader", "PRE-COMMIT from its leader or a later one")
    } else {
        (": in doubt, and still locked", "PRE-COMMIT")
    };
    let brief = if config.pre_commit_unforced { "Lazily log it" } else { "Log it" };

    let obeying = vec![
        line(
            Clause::AckPreCommit,
            pre_commit,
            format!("{}, then send ACK", log_pre_commit(config)),
        )
        .to(&[PreCommitted])
        .briefly(brief)
        .offers([false, true].map(|pre_commit_unforced| Config { pre_commit_unforced, ..config })),
        line(Clause::Obey, "A decision from anyone", OBEY).to(State::DECIDED),
    ];
    under(FOLLOWING, note).has([obeying, timing_out(config), electing(config)].concat())
}

/// Returns the line of a timeout that has the menu, and its other case under simple timeouts.
fn timing_out(config: Config) -> Vec<Line> {
    let is_simple = config.on_timeout().is_the_courses();
    let silence = match config.on_timeout() {
        Rule::Elected => line(
            Clause::Silence,
            "Its leader is overdue, and another database is next",
            "Follow the next leader. The databases take turns, in a fixed cycle",
        )
        .briefly("Elect the next leader"),
        Rule::Naive => line(
            Clause::Silence,
            "Checkout’s next message is overdue",
            "Decide alone: log “commit” if pre-committed, and otherwise log “abort”",
        )
        .to(State::DECIDED)
        .deciding(
            Clause::EndSilence,
            "heard no decision in time, and went only by whether PRE-COMMIT had arrived",
        ),
        Rule::Course | Rule::CourseAbort => line(
            Clause::Silence,
            "Checkout’s next message is overdue, and it is not pre-committed",
            "Keep sending INQUIRY to all other processes",
        )
        .briefly("Commit if pre-committed, and otherwise keep asking"),
    };

    vec![
        silence
            .offers([Rule::Elected, Rule::Course].map(|rule| Config { rule, ..config }))
            .offers_mistake(wrong(config, Mistake::TimeoutsAreTruth))
            .gives_up_if(
                is_simple,
                "NB",
                "If Checkout crashes before any PRE-COMMIT arrives, the databases can block \
                 until it restarts.",
            )
            .waits_for(Wait::Decision),
        line(
            Clause::EndSilence,
            "Checkout’s next message is overdue, and it is pre-committed",
            "Log “commit”, then send it to all other processes",
        )
        .to(&[Committed])
        .because("had PRE-COMMIT, so every vote was YES, but heard no decision in time")
        .waits_for(Wait::Decision)
        .only_if(is_simple),
    ]
}

fn electing(config: Config) -> Vec<Line> {
    if !elects(config) {
        return Vec::new();
    }

    vec![
        line(
            Clause::EndSilence,
            "Its leader is overdue, and it is next",
            "Take the next number, and send STATE-REQ to the other databases. A leader’s \
             requests, and the replies, carry its number",
        )
        .to(&[Collecting])
        .because("heard no decision in time, and came next in line to lead")
        .waits_for(Wait::Decision),
        line(
            Clause::NoElection,
            "Its leader is overdue, and nobody is next: with N databases, the last number is 2N − 1",
            "Keep sending INQUIRY to all other processes (a limit of the model, which can block)",
        )
        .waits_for(Wait::Decision)
        .rare(),
        line(Clause::Report, "STATE-REQ from its leader or a later one", REPORT),
    ]
}

fn leading(config: Config) -> Vec<Line> {
    if !elects(config) {
        return Vec::new();
    }

    let commits_at_once = config.makes(Mistake::LeaderSkipsPreCommit);
    let all_voted_yes = "knew of a PRE-COMMIT, so every vote was YES";
    let polled = "Each reply to its STATE-REQ is in or overdue";

    let collecting = under(&[Collecting], " states, as leader").has([
        line(
            Clause::LeaderAborts,
            format!("{polled}, and neither it nor any who replied has logged “pre-commit”"),
            "Log “abort”, then send it to all other processes",
        )
        .to(&[Aborted])
        .because("had no PRE-COMMIT, and heard from no database that had one"),
        line(
            Clause::LeaderPreCommits,
            format!("{polled}, and it or one who replied has logged “pre-commit”"),
            format!(
                "{}, then send PRE-COMMIT to those that answered UNCERTAIN",
                log_pre_commit(config)
            ),
        )
        .to(&[if commits_at_once { Committed } else { Settling }])
        .briefly("Send PRE-COMMIT first")
        .or_wrongly(
            wrong(config, Mistake::LeaderSkipsPreCommit),
            "Commit at once: log “commit”, then send it to all other processes",
        )
        .because_if(commits_at_once, all_voted_yes),
    ]);
    let settling = under(&[Settling], ", as leader").has([line(
        Clause::LeaderCommits,
        "Each ACK of its PRE-COMMIT is in or overdue, or none is needed",
        "Log “commit”, then send it to all other processes",
    )
    .to(&[Committed])
    .because(all_voted_yes)
    .only_if(!commits_at_once)]);
    [collecting, settling].concat()
}

/// Returns the lines in which a leader hears from another.
fn yielding(config: Config) -> Vec<Line> {
    if !elects(config) {
        return Vec::new();
    }

    under(&[Collecting, Settling], "").has([
        line(
            Clause::Adopt,
            "A decision from anyone",
            "Log that decision at once, then send it to all other processes. Send DONE if it \
             came from Checkout",
        )
        .to(State::DECIDED)
        .because("heard of a decision that was already made"),
        line(Clause::StandDown, "STATE-REQ from a later leader", REPORT).to(FOLLOWING).rare(),
        line(
            Clause::AckAsLeader,
            if config.keeps_to_views() { "PRE-COMMIT from a later leader" } else { "PRE-COMMIT" },
            format!("{}, then send ACK", log_pre_commit(config)),
        )
        .only_if(config.lets_recovered_vote() || !config.keeps_to_views())
        .rare(),
    ])
}

fn ignoring(config: Config) -> Vec<Line> {
    let states: &[State] =
        if elects(config) { &[Prepared, PreCommitted, Collecting, Settling] } else { FOLLOWING };

    under(states, "").has([
        line(
            Clause::Replaced,
            "PRE-COMMIT or STATE-REQ from an earlier leader than the one that it follows or is",
            "Ignore it",
        )
        .or_wrongly(
            wrong(config, Mistake::HeedsOldCoordinator),
            "Obey it anyway, but keep its leader",
        )
        .only_if(elects(config))
        .rare(),
        line(Clause::IgnorePeer, "INQUIRY", "Say nothing").rare(),
    ])
}

fn asking(config: Config) -> Vec<Line> {
    if config.lets_recovered_vote() {
        return Vec::new();
    }

    let lines = [
        line(Clause::ObeyRestarted, "A decision from anyone", OBEY).to(State::DECIDED),
        line(
            Clause::AskAgain,
            "The decision is overdue",
            "Keep sending INQUIRY to all other processes",
        )
        .waits_for(Wait::Decision),
        line(
            Clause::AnswerUndecided,
            "INQUIRY",
            "Answer UNDECIDED, and say whether it has logged “pre-commit”",
        ),
        line(
            Clause::AllRestarted,
            "Checkout and every other database have answered UNDECIDED",
            "Log “commit” if it or any of them is pre-committed, and otherwise log “abort”",
        )
        .to(State::DECIDED)
        .because("heard that every other process had restarted without a decision"),
    ];
    under(&[Asking], ": restarted in doubt, and out of all elections").has(lines.map(Line::rare))
}

/// Returns the lines of a participant that knows the outcome, or counts as aborted.
fn settled(config: Config) -> Vec<Line> {
    let question = question(config);
    let done = "Only send DONE, if it came from Checkout";

    let decided = under(State::DECIDED, "").has([
        line(Clause::AnswerPeer, question, "Answer with the decision"),
        line(Clause::VoteAgain, "VOTE-REQ, if it has aborted", "Vote NO").rare(),
        line(Clause::DoneAgain, "A repeat of its logged decision", done).rare(),
    ]);
    let lost = under(&[NoRecord], ", which counts as aborted").has([
        line(
            Clause::NoRecord,
            format!("VOTE-REQ, or {question}"),
            format!("Answer VOTE-REQ with NO, and {question} with ABORT"),
        )
        .because("found no YES in the log, which counts as an abort")
        .rare(),
        line(Clause::UnknownAbort, "ABORT", done).rare(),
    ]);
    [decided, lost].concat()
}

fn restarting(config: Config) -> Vec<Line> {
    let action = if config.on_timeout().is_the_courses() {
        "Lock the row again, keep its logged state, and wait for Checkout’s next message"
    } else {
        "Lock the row again, and send INQUIRY to all other processes"
    };

    under(&[Crashed], "").has([line(
        Clause::Recover,
        "It restarts with “prepare” or “pre-commit” last in its log",
        action,
    )
    .to(if config.lets_recovered_vote() { FOLLOWING } else { &[Asking] })
    .briefly("Only ask for the decision")
    .or_wrongly(
        wrong(config, Mistake::FreshVoter),
        "Lock the row again, follow Checkout, and take part in elections as if it had never crashed",
    )])
}

/// Names the messages with which another participant asks for the decision.
fn question(config: Config) -> &'static str {
    if elects(corrected(config)) { "INQUIRY or STATE-REQ" } else { "INQUIRY" }
}

const fn log_pre_commit(config: Config) -> &'static str {
    if config.pre_commit_unforced {
        "Lazily log “pre-commit” if it has not yet"
    } else {
        "Log “pre-commit” if it has not yet"
    }
}
