//! The rules of two-phase commit in plain words.

mod coordinator;
mod participant;
mod scan;

use super::{
    Config,
    mistakes::Mistake,
    options::{Presumption, Recovery},
};
use crate::{
    protocol::{Initiator, WorkOutcome, clauses},
    vocabulary::sheet::{Phases, Wording, Wrong},
};

clauses! {
    /// The coordinator learns of a transaction that a participant will initiate.
    AwaitInitiator,
    /// The coordinator requests the votes.
    Ask,
    /// The initiator votes NO or stays silent, so no other participant is asked.
    AbortUnasked,
    /// The initiator's inquiry arrives before its vote.
    FirstVoteLost,
    /// The coordinator has enough votes to commit.
    Commit,
    /// The voting ends with a NO, or without some vote.
    Abort,
    /// An inquiry arrives during the voting.
    AskedEarly,
    /// The coordinator receives a READ vote.
    CountRead,
    /// Every vote is READ, so there is no second phase.
    AllRead,
    /// The coordinator repeats a decision that lacks an ACK.
    Resend,
    /// The coordinator needs no more ACKs.
    End,
    /// The coordinator answers an inquiry with its decision.
    Answer,
    /// The coordinator receives an error instead of an ACK.
    ErrorReply,
    /// The coordinator answers an inquiry with the presumption.
    Presume,
    /// The coordinator restarts with a record of the voting, but no decision.
    RestartUndecided,
    /// The coordinator restarts with a decision that may lack an ACK.
    Resume,
    /// The coordinator restarts with nothing left to do.
    Restart,
    /// The coordinator asks for the states of the branches.
    Scan,
    /// A scan finds a prepared branch during the voting.
    SkipLive,
    /// A scan finds a prepared branch of a transaction that the coordinator has decided.
    ResolveDecided,
    /// A scan finds a prepared branch of a transaction that the coordinator does not know.
    ResolveUnknown,
    /// A scan finds a finished branch.
    StrikeOff,

    /// The first participant begins the commit.
    Initiate,
    /// A participant begins to prepare, or has prepared.
    VoteYes,
    /// A participant fails to prepare.
    VoteNo,
    /// A participant has nothing to commit.
    VoteRead,
    /// A participant times out before it is asked to vote.
    GiveUp,
    /// A participant that has yet to vote receives ABORT.
    AbortUnvoted,
    /// A participant that has yet to vote receives an inquiry.
    AbortForPeer,
    /// A participant in doubt receives COMMIT.
    ObeyCommit,
    /// A participant in doubt receives ABORT.
    ObeyAbort,
    /// A participant times out after voting YES.
    InDoubt,
    /// A participant in doubt is asked to vote.
    YesAgain,
    /// A participant that has decided receives an inquiry.
    AnswerPeer,
    /// A participant that can neither vote nor tell the decision receives an inquiry.
    IgnorePeer,
    /// A participant receives the decision that it has.
    AckAgain,
    /// A participant that has aborted is asked to vote.
    NoAgain,
    /// A participant that has voted READ is asked to vote.
    ReadAgain,
    /// A participant with an empty log receives ABORT.
    UnknownAbort,
    /// A participant that lost the transaction in a crash is asked to vote.
    NoRecord,
    /// A participant that lost the transaction in a crash receives COMMIT.
    UnknownCommit,
    /// A decision arrives before the participant has read its log.
    StillRecovering,
    /// A participant that takes messages during recovery has read its log.
    FinishRecovery,
    /// A participant restarts in doubt.
    Recover,
    /// A participant restarts with a decision.
    RecoverDecided,
    /// A participant restarts with an empty log.
    RecoverEmpty,
    /// A scan reaches a participant that may still prepare.
    ReportActive,
    /// A scan reaches a participant in doubt.
    ReportPrepared,
    /// A scan reaches a participant whose branch has ended.
    ReportFinished,
}

const ASSUMPTION: &str = "These rules assume that logs survive crashes, and that a row’s changes \
    reach the disk together with its “commit” record. An order must reach each process once, before \
    any message about it, and a database starts in Working. Messages may be lost, late, reordered \
    or repeated, and timers may fire early.";

/// Returns the rule sheet under these options and votes.
pub fn wording(config: Config, votes: &[WorkOutcome]) -> Wording {
    let sheet = Sheet { config, has_reader: votes.contains(&WorkOutcome::ReadOnly) };
    Wording { phases: Some(Phases::Two), ..Wording::assuming(ASSUMPTION) }
        .role("Checkout, the coordinator", [sheet.coordinator(), sheet.scanning()].concat())
        .role("Each database", [sheet.participant(), sheet.scanned()].concat())
}

#[derive(Clone, Copy)]
struct Sheet {
    config: Config,
    /// Whether a participant votes READ.
    has_reader: bool,
}

impl Sheet {
    fn first_votes_unasked(self) -> bool {
        self.config.initiator == Initiator::Participant
            && self.config.presumption != Presumption::Commit
    }

    fn wrong(self, mistake: Mistake) -> Wrong {
        let config = Config { mistake: Some(mistake), ..self.config };
        let wrong = Wrong::new(self.config.makes(mistake), &config, mistake.example());

        match mistake {
            Mistake::NoCollectingRecord => wrong.needing(
                &Config { presumption: Presumption::Commit, ..config },
                "Switches to presumed commit",
            ),
            Mistake::AcksUnknown | Mistake::ErrorAsAck => wrong.needing(
                &Config { recovery: Recovery::Serving, ..config },
                "Lets databases take messages while recovering",
            ),
            Mistake::IgnoresRead if !self.has_reader => Wrong {
                needs_reader: true,
                side_effect: Some("Makes the last database vote READ"),
                ..wrong
            },
            _ => wrong,
        }
    }
}
