//! The rules of three-phase commit in plain words.

use alloc::{vec, vec::Vec};

use super::{
    Config, Wait,
    options::{Mistake, Outdated, Recovered, Rule},
};
use crate::{
    protocol::{Initiator, clauses},
    vocabulary::sheet::{INITIATORS, Line, Wording, Wrong, line},
};

clauses! {
    Ask, PreCommit, Abort, Commit, AckLate, Restart, Answer, Presume, PassOn, End,
    Initiate, Vote, VoteNo, GiveUp, AckPreCommit, Obey, Silence, EndSilence, Report, Recover,
    Replaced, AnswerPeer, AbortForPeer, NoRecord, AllRestarted, Again, NoElection,
    Adopt, LeaderAborts, LeaderPreCommits, LeaderCommits,
}

/// The library run in which a coordinator that aborts on a restart splits the decision.
const ABORT_ON_RESTART: &str = "3pc-recovering-coordinator-aborts";

pub(crate) fn wording(config: Config) -> Wording {
    let participant = [voting(config), waiting(config), answering(config)];
    Wording::new(&corrected(config))
        .role("Checkout, the coordinator", [deciding(config), restarting(config)].concat())
        .role("Each database, with its row locked", participant.concat())
        .role("A new leader, once all have answered or are overdue", leading(config))
}

fn deciding(config: Config) -> Vec<Line> {
    let (start, ask) = match config.initiator {
        Initiator::Coordinator => ("An order arrives", "Send VOTE-REQ to every database"),
        Initiator::Participant => ("The first database agrees", "Send VOTE-REQ to the others"),
    };
    let pre_commit = if config.on_timeout().is_the_courses() {
        "Log “pre-commit”, then send PRE-COMMIT"
    } else {
        "Send PRE-COMMIT"
    };

    vec![
        line(Clause::Ask, start, ask)
            .offers(INITIATORS.map(|initiator| Config { initiator, ..config })),
        line(Clause::PreCommit, "All vote YES", pre_commit),
        line(Clause::Abort, "A NO, or an overdue vote", "Log “abort”, then send ABORT")
            .because("lacked a YES from some database, so a commit was not safe")
            .waits_for(Wait::Votes),
        line(Clause::Commit, "All ACKs are in", "Log “commit”, then send COMMIT")
            .because("had an ACK of PRE-COMMIT from every database"),
        line(Clause::AckLate, "An ACK is overdue", "Log “commit” anyway, then send COMMIT")
            .because("had every YES and had sent PRE-COMMIT, but an ACK was missing")
            .or_wrongly(wrong(config, Mistake::AbortsWithoutAcks), "Log “abort”, then send ABORT")
            .waits_for(Wait::Acks),
    ]
}

fn restarting(config: Config) -> Vec<Line> {
    let (restart, unknown) = if config.on_timeout().is_the_courses() {
        let aborts = Config { rule: Rule::CourseAbort, ..corrected(config) };
        let commit = "If “pre-commit” is last, log “commit”, then send COMMIT";
        let restart = line(Clause::Restart, "It restarts", commit)
            .because("found “pre-commit” in the log, but no decision")
            .or_wrongly(
                Wrong::new(config.rule == Rule::CourseAbort, &aborts, ABORT_ON_RESTART),
                "If “pre-commit” is last, log “abort”, then send ABORT",
            );
        (restart, "Answer with the decision. With an empty log, answer ABORT")
    } else {
        let restart = line(Clause::Restart, "It restarts", "Send nothing, but answer if asked");
        (restart, "Answer with the decision. With an empty log, answer UNDECIDED")
    };

    vec![
        restart,
        line(Clause::Answer, "INQUIRY", unknown)
            .deciding(Clause::Presume, "found no “pre-commit” in the log, and presumed an abort")
            .rare(),
        line(Clause::PassOn, "It hears a decision", "Log it, then pass it on")
            .because("heard of a decision that was already made")
            .rare(),
        line(Clause::End, "Every DONE is in", "Lazily log “end”").rare(),
    ]
}

fn voting(config: Config) -> Vec<Line> {
    let pre_commit = if config.pre_commit_unforced {
        "Lazily log it, then send ACK"
    } else {
        "Log it, then send ACK"
    };

    vec![
        line(
            Clause::Initiate,
            "The order arrives at the first database",
            "Vote without waiting for VOTE-REQ",
        )
        .only_if(config.initiator == Initiator::Participant)
        .rare(),
        line(
            Clause::Vote,
            "VOTE-REQ",
            "Log “prepare”, then vote YES; or log “abort”, then vote NO",
        )
        .deciding(Clause::VoteNo, "could not commit, and had promised nothing yet"),
        line(Clause::GiveUp, "VOTE-REQ is overdue", "Log “abort”, and unlock")
            .because("timed out before voting, and had promised nothing yet")
            .waits_for(Wait::Request),
        line(Clause::AckPreCommit, "PRE-COMMIT", pre_commit).offers(
            [false, true].map(|pre_commit_unforced| Config { pre_commit_unforced, ..config }),
        ),
        line(
            Clause::Obey,
            "The decision",
            "Log and apply it, unlock, then send DONE if it came from Checkout",
        ),
    ]
}

fn waiting(config: Config) -> Vec<Line> {
    let (silence, reason) = match config.on_timeout() {
        Rule::Elected => (
            "Follow the next database in line, which sends STATE-REQ",
            "heard no decision in time, and came next in line to lead",
        ),
        Rule::Naive => (
            "Decide alone: commit if pre-committed, otherwise abort",
            "heard no decision in time, and went only by whether PRE-COMMIT had arrived",
        ),
        Rule::Course | Rule::CourseAbort => (
            "If pre-committed, log “commit”, then tell everyone. Otherwise keep asking",
            "had PRE-COMMIT, so every vote was YES, but heard no decision in time",
        ),
    };
    let restart = if config.on_timeout().is_the_courses() {
        "Wait, then act as after silence"
    } else {
        "Only keep asking for the decision"
    };

    vec![
        line(Clause::Silence, "Silence after YES", silence)
            .deciding(Clause::EndSilence, reason)
            .offers([Rule::Elected, Rule::Course].map(|rule| Config { rule, ..config }))
            .offers_mistake(wrong(config, Mistake::TimeoutsAreTruth))
            .waits_for(Wait::Decision),
        line(Clause::Report, "STATE-REQ", "Report its state or decision").only_if(elects(config)),
        line(Clause::Recover, "It restarts in doubt", restart)
            .or_wrongly(wrong(config, Mistake::FreshVoter), "Carry on as if it had never crashed")
            .waits_for(Wait::Decision),
    ]
}

fn answering(config: Config) -> Vec<Line> {
    let only_asks = !config.lets_recovered_vote();
    let answer = if only_asks {
        "Answer with the decision, or UNDECIDED if it has restarted in doubt"
    } else {
        "Answer with the decision, if known"
    };

    let lines = [
        line(Clause::Replaced, "A request from a replaced leader", "Ignore it")
            .or_wrongly(wrong(config, Mistake::HeedsOldCoordinator), "Obey it anyway")
            .only_if(elects(config)),
        line(Clause::AnswerPeer, "INQUIRY", answer),
        line(
            Clause::AbortForPeer,
            "It is asked before it has voted",
            "Log “abort”, then vote NO if a vote is due, and answer ABORT",
        )
        .because("had not voted yet, and so could still abort"),
        line(Clause::NoRecord, "It is asked, and its log is empty", "Answer ABORT, or vote NO")
            .because("found no YES in the log, which counts as an abort"),
        line(
            Clause::AllRestarted,
            "Everyone answers UNDECIDED",
            "Log “commit” if one is pre-committed, otherwise “abort”",
        )
        .because("heard that every other process had restarted without a decision")
        .only_if(only_asks),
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
        .waits_for(Wait::Decision)
        .only_if(elects(config)),
    ];
    lines.map(Line::rare).into()
}

fn leading(config: Config) -> Vec<Line> {
    if !elects(config) {
        return Vec::new();
    }

    vec![
        line(Clause::Adopt, "One has decided", "Log that decision at once, then tell everyone")
            .because("heard of a decision that was already made"),
        line(Clause::LeaderAborts, "It knows of no PRE-COMMIT", "Log “abort”, then tell everyone")
            .because("had no PRE-COMMIT, and heard from no database that had one"),
        line(
            Clause::LeaderPreCommits,
            "One is pre-committed",
            "Pre-commit itself and the uncertain. After their ACKs or a timeout, log “commit”, then tell everyone",
        )
        .deciding(Clause::LeaderCommits, "knew of a PRE-COMMIT, so every vote was YES"),
    ]
}

fn elects(config: Config) -> bool {
    config.on_timeout() == Rule::Elected
}

/// Removes the mistake, and the settings that make one without naming it.
fn corrected(config: Config) -> Config {
    let rule = match config.rule {
        Rule::Elected | Rule::Naive => Rule::Elected,
        Rule::Course | Rule::CourseAbort => Rule::Course,
    };
    Config {
        rule,
        recovered: Recovered::Asks,
        outdated: Outdated::Ignored,
        mistake: None,
        ..config
    }
}

fn wrong(config: Config, mistake: Mistake) -> Wrong {
    let mut wrong = Config { mistake: Some(mistake), ..corrected(config) };
    let is_made_by_setting = match mistake {
        Mistake::TimeoutsAreTruth => {
            // This mistake replaces the elections, and is valid only with them.
            wrong.rule = Rule::Elected;
            config.rule == Rule::Naive
        }
        Mistake::HeedsOldCoordinator => config.outdated == Outdated::Accepted,
        Mistake::FreshVoter => config.recovered == Recovered::TakesPart,
        Mistake::AbortsWithoutAcks => false,
    };
    Wrong::new(config.makes(mistake) || is_made_by_setting, &wrong, mistake.example())
}
