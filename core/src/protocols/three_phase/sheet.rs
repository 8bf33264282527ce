//! The rules of three-phase commit in plain words.

use alloc::{format, vec, vec::Vec};

use super::{
    Config, Wait,
    options::{ABORTS_ON_RESTART, Mistake, Rule, unnamed_mistakes},
};
use crate::{
    protocol::{Configuration, Initiator, MistakeInfo, MistakeSetting, clauses},
    vocabulary::sheet::{INITIATORS, Line, Wording, Wrong, line},
};

clauses! {
    /// The coordinator requests the votes.
    Ask,
    /// The coordinator has every YES.
    PreCommit,
    /// The coordinator receives a NO, or times out during the voting.
    Abort,
    /// The coordinator has every ACK of PRE-COMMIT.
    Commit,
    /// The coordinator times out without some ACK.
    AckLate,
    /// The coordinator restarts.
    Restart,
    /// The coordinator answers an inquiry with its decision.
    Answer,
    /// The coordinator answers an inquiry about a transaction that it lost in a crash.
    AnswerUnknown,
    /// An inquiry arrives while the coordinator still leads.
    AskedEarly,
    /// A decision arrives while the coordinator still leads.
    PassOn,
    /// The coordinator needs no more confirmations.
    End,
    /// The first participant begins the commit.
    Initiate,
    /// A participant begins to prepare, or has prepared.
    VoteYes,
    /// A participant fails to prepare.
    VoteNo,
    /// A participant times out before it is asked to vote.
    GiveUp,
    /// A participant accepts PRE-COMMIT.
    AckPreCommit,
    /// An undecided participant that does not lead receives the decision.
    Obey,
    /// A participant times out in doubt, and goes on waiting.
    Silence,
    /// A participant times out in doubt, and takes over or decides alone.
    EndSilence,
    /// A participant answers a new leader.
    Report,
    /// A participant restarts in doubt.
    Recover,
    /// A restarted participant repeats its inquiry.
    AskAgain,
    /// A request belongs to an earlier view.
    Replaced,
    /// A participant that has voted or decided receives an inquiry.
    AnswerPeer,
    /// A participant that has yet to vote is asked for its state or the decision.
    AbortForPeer,
    /// A participant that lost the transaction in a crash receives a request.
    NoRecord,
    /// Every process has restarted without a decision.
    AllRestarted,
    /// A participant that has aborted is asked to vote.
    VoteAgain,
    /// A participant receives a decision that changes nothing.
    DoneAgain,
    /// A participant times out in the model's last view.
    NoElection,
    /// TR1 and TR2: a new leader receives a decision.
    Adopt,
    /// TR3: a new leader finds only uncertain participants.
    LeaderAborts,
    /// TR4: a new leader finds a pre-committed participant.
    LeaderPreCommits,
    /// TR4: a new leader has no more ACKs to wait for.
    LeaderCommits,
}

pub(crate) fn wording(config: Config) -> Wording {
    let network = if config.on_timeout().is_the_courses() {
        "Messages may be lost, late, reordered or repeated, and timers may fire early"
    } else {
        "The network must never partition or lose a message to a running process. Timeouts must be \
         accurate: no message that is still coming is overdue, nor is a leader that has neither \
         crashed nor decided"
    };
    let assumption = format!(
        "These rules assume that logs survive crashes, and that a database logs a decision, \
         applies it and unlocks in one atomic step. An order must reach each process once, before \
         any message about it. {network}."
    );

    let participant =
        [voting(config), obeying(config), waiting(config), answering(config), repeating(config)];
    Wording::assuming(assumption)
        .role("Checkout, the coordinator", [deciding(config), restarting(config)].concat())
        .role("Each database, with its row locked", participant.concat())
        .role(
            "A database that leads, until it decides, crashes or follows another",
            leading(config),
        )
}

fn deciding(config: Config) -> Vec<Line> {
    let (start, whom) = match config.initiator {
        Initiator::Coordinator => ("An order arrives", "every database"),
        Initiator::Participant => (
            "The first database agrees, unless Checkout has asked, decided or restarted",
            "the others",
        ),
    };
    let ask = format!(
        "Send VOTE-REQ to {whom}. Count one vote and one ACK from each database. Stop counting if Checkout decides or crashes"
    );
    let pre_commit = if config.on_timeout().is_the_courses() {
        "Log “pre-commit”, then send PRE-COMMIT"
    } else {
        "Send PRE-COMMIT"
    };

    vec![
        line(Clause::Ask, start, ask)
            .offers(INITIATORS.map(|initiator| Config { initiator, ..config })),
        line(Clause::PreCommit, "All vote YES", pre_commit),
        line(
            Clause::Abort,
            "A NO or an overdue vote, while it awaits votes",
            "Log “abort”, then send ABORT to all that did not vote NO",
        )
        .because("lacked a YES from some database, so a commit was not safe")
        .waits_for(Wait::Votes),
        line(Clause::Commit, "All ACKs are in", "Log “commit”, then send COMMIT")
            .because("had an ACK of PRE-COMMIT from every database"),
        line(
            Clause::AckLate,
            "An ACK is overdue, after PRE-COMMIT and before deciding",
            "Log “commit” anyway, then send COMMIT",
        )
        .because("had every YES and had sent PRE-COMMIT, but an ACK was missing")
        .or_wrongly(wrong(config, Mistake::AbortsWithoutAcks), "Log “abort”, then send ABORT")
        .waits_for(Wait::Acks),
    ]
}

fn restarting(config: Config) -> Vec<Line> {
    let presumes = config.on_timeout().is_the_courses();
    let restart = if presumes {
        let aborts = Config { rule: Rule::CourseAbort, ..corrected(config) };
        let commit = "If “pre-commit” is last, log “commit”, then send COMMIT. Otherwise only answer INQUIRY";
        line(Clause::Restart, "It restarts", commit)
            .because("found “pre-commit” in the log, but no decision")
            .or_wrongly(
                Wrong::new(makes(config, &ABORTS_ON_RESTART), &aborts, ABORTS_ON_RESTART.scenario),
                "If “pre-commit” is last, log “abort”, then send ABORT. Otherwise only answer INQUIRY",
            )
    } else {
        line(Clause::Restart, "It restarts", "From now on, only answer INQUIRY")
    };
    let unknown = if presumes {
        "Answer ABORT"
    } else {
        "Answer UNDECIDED, and say that it is not pre-committed"
    };

    vec![
        restart,
        line(Clause::Answer, "INQUIRY, with a logged decision", "Answer with the decision").rare(),
        line(Clause::AnswerUnknown, "INQUIRY after a restart, with an empty log", unknown)
            .because_if(presumes, "found no “pre-commit” in the log, and presumed an abort")
            .rare(),
        line(Clause::AskedEarly, "INQUIRY while it awaits votes or ACKs", "Say nothing").rare(),
        line(
            Clause::PassOn,
            "A decision while it awaits votes or ACKs",
            "Log it, then send it to every database",
        )
        .because("heard of a decision that was already made")
        .rare(),
        line(
            Clause::End,
            "Every recipient of the decision has sent DONE",
            "Lazily log “end”, but keep the decision",
        )
        .rare(),
    ]
}

fn voting(config: Config) -> Vec<Line> {
    vec![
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
            "VOTE-REQ, if it can commit and has not voted, aborted or restarted",
            "Log “prepare” with its changes, then vote YES. It is in doubt, and keeps the row \
             locked, until it logs a decision",
        ),
        line(
            Clause::VoteNo,
            "The same, but it cannot commit",
            "Log “abort” and unlock, then vote NO",
        )
        .because("could not commit, and had promised nothing yet"),
        line(
            Clause::GiveUp,
            "VOTE-REQ is overdue, and the database has not voted, aborted or restarted",
            "Log “abort”, and unlock",
        )
        .because("timed out before voting, and had promised nothing yet")
        .waits_for(Wait::Request),
    ]
}

fn obeying(config: Config) -> Vec<Line> {
    let when = if elects(config) {
        "PRE-COMMIT while in doubt, from its leader or a later one"
    } else {
        "PRE-COMMIT while in doubt"
    };
    let pre_commit = format!("{}, then send ACK", log_pre_commit(config));

    vec![
        line(Clause::AckPreCommit, when, pre_commit).offers(
            [false, true].map(|pre_commit_unforced| Config { pre_commit_unforced, ..config }),
        ),
        line(
            Clause::Obey,
            "A decision from anyone while in doubt, or ABORT if it has not voted, aborted or restarted",
            "Log the decision, apply it, unlock and drop any unsent vote, then send DONE if it \
             came from Checkout",
        ),
    ]
}

fn waiting(config: Config) -> Vec<Line> {
    let (silence, reason) = match config.on_timeout() {
        Rule::Elected => (
            "Follow the next leader: Checkout is number 0, and the databases take the numbers 1, \
             2, … in a fixed cycle. On its own turn, send STATE-REQ to the other databases. A \
             leader’s requests, and the replies, carry its number",
            "heard no decision in time, and came next in line to lead",
        ),
        Rule::Naive => (
            "Decide alone: log “commit” if pre-committed, and otherwise log “abort”",
            "heard no decision in time, and went only by whether PRE-COMMIT had arrived",
        ),
        Rule::Course | Rule::CourseAbort => (
            "If pre-committed, log “commit”, then send it to all other processes. Otherwise keep \
             sending INQUIRY to all other processes",
            "had PRE-COMMIT, so every vote was YES, but heard no decision in time",
        ),
    };
    let leader = if elects(config) { "Its leader" } else { "Checkout" };
    let restart = if config.on_timeout().is_the_courses() {
        "Lock the row again, keep its logged state, and wait for Checkout’s next message"
    } else {
        "Lock the row again, and send INQUIRY to all other processes. From then until it \
         decides, whatever other rules say, follow no leader, never lead, and ignore PRE-COMMIT \
         and STATE-REQ"
    };

    vec![
        line(Clause::Silence, format!("{leader}’s next message is overdue, while in doubt"), silence)
            .deciding(Clause::EndSilence, reason)
            .offers([Rule::Elected, Rule::Course].map(|rule| Config { rule, ..config }))
            .offers_mistake(wrong(config, Mistake::TimeoutsAreTruth))
            .gives_up_if(
                config.on_timeout().is_the_courses(),
                "NB",
                "If Checkout crashes before any PRE-COMMIT arrives, the databases can block \
                 until it restarts.",
            )
            .waits_for(Wait::Decision),
        line(
            Clause::Report,
            "STATE-REQ while in doubt, from its leader or a later one, or any STATE-REQ after deciding",
            "Answer with the decision, if it has one. Otherwise follow that leader from now on, and \
             answer PRE-COMMITTED if it has logged “pre-commit”, or else UNCERTAIN",
        )
        .only_if(elects(config)),
        line(Clause::Recover, "It restarts in doubt", restart)
            .or_wrongly(
                wrong(config, Mistake::FreshVoter),
                "Lock the row again, follow Checkout, and take part in elections as if it had never crashed",
            )
            .waits_for(Wait::Decision),
    ]
}

fn answering(config: Config) -> Vec<Line> {
    let only_asks = !config.lets_recovered_vote();
    let answer = if only_asks {
        "Answer with a logged decision. If it is in doubt and has restarted, answer UNDECIDED, and \
         say whether it is pre-committed. Otherwise say nothing"
    } else {
        "Answer with a logged decision. Otherwise say nothing"
    };
    let question = if elects(corrected(config)) { "INQUIRY or STATE-REQ" } else { "INQUIRY" };

    let lines = [
        line(
            Clause::Replaced,
            "PRE-COMMIT or STATE-REQ while in doubt, with a lower number than its leader’s",
            "Ignore it",
        )
        .or_wrongly(
            wrong(config, Mistake::HeedsOldCoordinator),
            "Obey it anyway, but keep its leader",
        )
        .only_if(elects(config)),
        line(Clause::AnswerPeer, "INQUIRY, after a vote or an abort", answer),
        line(
            Clause::AbortForPeer,
            format!("{question}, if it has not voted, aborted or restarted"),
            "Log “abort” and unlock, replace any vote that it was preparing with NO, then answer ABORT",
        )
        .because("had not voted yet, and so could still abort"),
        line(
            Clause::NoRecord,
            "A request after a restart, with an empty log",
            format!("It counts as aborted. Answer VOTE-REQ with NO, and {question} with ABORT"),
        )
        .because("found no YES in the log, which counts as an abort"),
        line(
            Clause::AllRestarted,
            "It is in doubt, and since its restart Checkout and every other database have answered UNDECIDED",
            "Log “commit” if it or any of them is pre-committed, and otherwise log “abort”",
        )
        .because("heard that every other process had restarted without a decision")
        .only_if(only_asks),
    ];
    lines.map(Line::rare).into()
}

fn repeating(config: Config) -> Vec<Line> {
    let lines = [
        line(
            Clause::AskAgain,
            "The decision is overdue after a restart",
            "Keep sending INQUIRY to all other processes",
        )
        .waits_for(Wait::Decision)
        .only_if(!config.lets_recovered_vote()),
        line(Clause::VoteAgain, "VOTE-REQ after an abort", "Vote NO"),
        line(
            Clause::DoneAgain,
            "A decision that it already has, or ABORT after a restart with an empty log",
            "Only send DONE, if it came from Checkout",
        ),
        line(
            Clause::NoElection,
            "Leader number 2N − 1 is overdue, with N databases",
            "Keep sending INQUIRY to all other processes, and elect no more leaders (a limit of \
             the model, which can block)",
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

    let pre_commit = log_pre_commit(config);
    let commits_at_once = config.makes(Mistake::LeaderSkipsPreCommit);
    let all_voted_yes = "knew of a PRE-COMMIT, so every vote was YES";
    vec![
        line(
            Clause::Adopt,
            "A decision from anyone",
            "Log that decision at once, then send it to all other processes. Send DONE if it \
             came from Checkout",
        )
        .because("heard of a decision that was already made"),
        line(
            Clause::LeaderAborts,
            "Each reply to this STATE-REQ is in or overdue, and neither the leader nor any who \
             replied is pre-committed",
            "Log “abort”, then send it to all other processes",
        )
        .because("had no PRE-COMMIT, and heard from no database that had one"),
        line(
            Clause::LeaderPreCommits,
            "Each reply is in or overdue, and the leader or one who replied is pre-committed",
            format!("{pre_commit}, then send PRE-COMMIT to those that answered UNCERTAIN"),
        )
        .or_wrongly(
            wrong(config, Mistake::LeaderSkipsPreCommit),
            "Commit at once: log “commit”, then send it to all other processes",
        )
        .because_if(commits_at_once, all_voted_yes),
        line(
            Clause::LeaderCommits,
            "Each ACK of that PRE-COMMIT is in or overdue, or none is needed",
            "Log “commit”, then send it to all other processes",
        )
        .because(all_voted_yes)
        .only_if(!commits_at_once),
    ]
}

const fn log_pre_commit(config: Config) -> &'static str {
    if config.pre_commit_unforced {
        "Lazily log “pre-commit” if it has not yet"
    } else {
        "Log “pre-commit” if it has not yet"
    }
}

fn elects(config: Config) -> bool {
    config.on_timeout() == Rule::Elected
}

fn mistaken_settings(config: Config) -> impl Iterator<Item = MistakeSetting> {
    unnamed_mistakes().filter(move |setting| config.options().get(setting.option) == setting.wrong)
}

fn corrected(config: Config) -> Config {
    let mut options = Config { mistake: None, ..config }.options();
    for setting in mistaken_settings(config) {
        options.set(setting.option, setting.right);
    }
    Config::of(&options)
}

fn makes(config: Config, mistake: &MistakeInfo) -> bool {
    let unnamed = mistaken_settings(config).map(|setting| setting.info);
    unnamed.chain(config.mistake.map(Mistake::info)).any(|made| made.id == mistake.id)
}

fn wrong(config: Config, mistake: Mistake) -> Wrong {
    let mut wrong = Config { mistake: Some(mistake), ..corrected(config) };
    if mistake == Mistake::TimeoutsAreTruth {
        // This mistake replaces the elections, and is valid only with them.
        wrong.rule = Rule::Elected;
    }
    Wrong::new(makes(config, mistake.info()), &wrong, mistake.example())
}
