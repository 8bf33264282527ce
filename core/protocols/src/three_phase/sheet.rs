//! The rules of three-phase commit in plain words.

mod coordinator;
mod participant;

use alloc::format;

use super::{
    Config,
    options::{Mistake, Rule, unnamed_mistakes},
};
use crate::{
    protocol::{Configuration, MistakeInfo, MistakeSetting, clauses},
    vocabulary::sheet::{Phases, Wording, Wrong},
};

clauses! {
    /// The coordinator learns of a transaction that a participant will initiate.
    AwaitInitiator,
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
    /// An inquiry arrives while the coordinator still leads.
    AskedEarly,
    /// A decision arrives while the coordinator still leads.
    PassOn,
    /// The coordinator answers an inquiry with its decision.
    Answer,
    /// The coordinator needs no more confirmations.
    End,
    /// The coordinator answers an inquiry about a transaction that it lost in a crash.
    AnswerUnknown,
    /// The coordinator restarts with a record of PRE-COMMIT, but no decision.
    RestartUndecided,
    /// The coordinator restarts with a decision.
    RestartDecided,
    /// The coordinator restarts with an empty log.
    RestartEmpty,

    /// The first participant begins the commit.
    Initiate,
    /// A participant begins to prepare, or has prepared.
    VoteYes,
    /// A participant fails to prepare.
    VoteNo,
    /// A participant times out before it is asked to vote.
    GiveUp,
    /// A participant that has yet to vote receives ABORT.
    AbortUnvoted,
    /// A participant that has yet to vote is asked for its state or the decision.
    AbortForPeer,
    /// A follower accepts PRE-COMMIT.
    AckPreCommit,
    /// A follower receives the decision.
    Obey,
    /// A follower times out, and goes on waiting.
    Silence,
    /// A follower times out, and takes over or decides alone.
    EndSilence,
    /// A follower times out in the model's last view.
    NoElection,
    /// A follower answers a new leader.
    Report,
    /// TR3: a new leader finds only uncertain participants.
    LeaderAborts,
    /// TR4: a new leader finds a pre-committed participant.
    LeaderPreCommits,
    /// TR4: a new leader has no more ACKs to wait for.
    LeaderCommits,
    /// TR1 and TR2: a new leader receives a decision.
    Adopt,
    /// A new leader answers a later one.
    StandDown,
    /// A new leader accepts the PRE-COMMIT of another, which only a mistake lets it receive.
    AckAsLeader,
    /// A request belongs to an earlier view.
    Replaced,
    /// A follower or a new leader receives an inquiry.
    IgnorePeer,
    /// A restarted participant receives the decision.
    ObeyRestarted,
    /// A restarted participant repeats its inquiry.
    AskAgain,
    /// A restarted participant receives an inquiry.
    AnswerUndecided,
    /// Every process has restarted without a decision.
    AllRestarted,
    /// A participant that has decided is asked for its state or the decision.
    AnswerPeer,
    /// A participant that has aborted is asked to vote.
    VoteAgain,
    /// A participant receives the decision that it has.
    DoneAgain,
    /// A participant that lost the transaction in a crash receives a request.
    NoRecord,
    /// A participant that lost the transaction in a crash receives ABORT.
    UnknownAbort,
    /// A participant restarts in doubt.
    Recover,
    /// A participant restarts with a decision.
    RecoverDecided,
    /// A participant restarts with an empty log.
    RecoverEmpty,
}

/// Returns the rule sheet under these options.
pub fn wording(config: Config) -> Wording {
    let is_timely = !config.on_timeout().is_the_courses();
    let network = if is_timely {
        "The network must never partition or lose a message to a running process. Timeouts must be \
         accurate: a message is overdue only if it will never arrive, not even in reply to a request \
         that is still travelling, and a leader only once it has decided or has ever crashed. \
         Checkout is leader 0, whom a database follows at first. The databases take the later \
         numbers 1, 2, … in a fixed cycle, and a leader ignores a reply that has another number"
    } else {
        "Messages may be lost, late, reordered or repeated, and timers may fire early"
    };
    let assumption = format!(
        "These rules assume that logs survive crashes, and that a database logs a decision, \
         applies it and unlocks in one atomic step. An order must reach each process once, before \
         any message about it, and a database starts in Working. {network}."
    );

    let phases = Some(Phases::Three);
    Wording { needs_timely_network: is_timely, phases, ..Wording::assuming(assumption) }
        .role("Checkout, the coordinator", coordinator::lines(config))
        .role("Each database", participant::lines(config))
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
