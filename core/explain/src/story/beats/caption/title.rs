//! Names a beat after the most important action in its caption.

use alloc::{format, string::String};

use coordinator_engine::{fault::FaultKind, program::SetupExt, trace::Trace};
use coordinator_protocols::{
    protocol::{Decision, Phase, Work, WorkOutcome},
    vocabulary::{
        commit::Keyword,
        paxos::{PaxosMessage, Votes},
        saga::{Answer, Call, SagaMessage},
    },
};

use super::action::{Action, Basis, Change, Meaning};
use crate::story::facts::order::shop_action;

/// The main thing that happens in a beat. The most important comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Title {
    Fault(FaultKind),
    VoteLost,
    ReplyLost,
    EventLost,
    Error,
    Parked,
    Step { step: u8, undoes: bool },
    Refusal,
    Failure,
    Tombstone,
    NothingUndone,
    Ended(Decision),
    Chosen,
    Die,
    Decide,
    LockWait,
    Vote,
    Adopt(Decision),
    Ballot(u8),
    Recognised,
    Scan,
    RetryForever,
    Retry,
    Timeout,
    Propose,
    Promise,
    BallotRefused,
    Stored,
    PreAbort,
    PreCommit,
    Poll,
    Inquiry,
    Write,
    Read,
    Busy,
    Unlock,
    Publish,
    Phase(Phase),
    Work,
    Reply,
    Log,
    Begin,
    Loss,
    Wait,
    Delivery,
    Continue,
    Finish,
    Silence,
}

impl Title {
    /// Returns the title of an action. `leads` says whether a leader takes it.
    pub(super) fn of(action: Action<'_>, leads: bool, has_steps: bool) -> Self {
        match action {
            Action::TimeOut(_) => Self::Timeout,
            Action::Work(_, WorkOutcome::Failed) if has_steps => Self::Failure,
            Action::Work(Work::Prepare, _) => Self::Phase(Phase::Voting),
            Action::Work(_, WorkOutcome::Refused)
            | Action::Change { change: Change::Refusal, .. } => Self::Refusal,
            Action::Unsaved { is_saved_later: true, .. } => Self::Work,
            Action::Work(work, _) | Action::Unsaved { work, .. } => match work {
                Work::Prepare => Self::Work,
                Work::Step(step) => Self::Step { step, undoes: false },
                Work::Compensate(step) => Self::Step { step, undoes: true },
            },
            Action::Change { step, change: Change::Effect { undoes, .. }, .. } => {
                Self::Step { step, undoes }
            }
            Action::Change { change: Change::Tombstone, .. } => Self::Tombstone,
            Action::Change { change: Change::Nothing, .. } => Self::NothingUndone,
            Action::SaveKey => Self::Log,
            Action::Confirm(_) => Self::Phase(Phase::Receipt),
            Action::Log { record, .. } => match Keyword::of(record) {
                Some(Keyword::PreCommit) => Self::PreCommit,
                Some(Keyword::PreAbort) => Self::PreAbort,
                _ => Self::Log,
            },
            Action::Receive { .. } | Action::Ignore { .. } => Self::Delivery,
            Action::Store => Self::Stored,
            Action::Decide(decision, _) if has_steps => Self::Ended(decision),
            Action::Decide(_, Basis::Chosen) => Self::Chosen,
            Action::Decide(..) if leads => Self::Decide,
            Action::Decide(decision, _) | Action::End { decision, .. } => Self::Adopt(decision),
            Action::Wait { .. } => Self::LockWait,
            Action::Send { meaning, again, .. } => Self::of_message(meaning, again),
        }
    }

    const fn of_message(meaning: Meaning, again: bool) -> Self {
        match meaning {
            Meaning::Recognised => Self::Recognised,
            Meaning::Saga(SagaMessage::Reply(_, Answer::Busy)) => Self::Busy,
            Meaning::Saga(SagaMessage::Reply(Call::Unlock, _)) => Self::Unlock,
            Meaning::Answer(Answer::Refused) => Self::Refusal,
            Meaning::Answer(Answer::Failed) => Self::Failure,
            Meaning::Saga(SagaMessage::Reply(..)) | Meaning::Answer(_) => Self::Reply,
            Meaning::Paxos(PaxosMessage::Stored(_)) => Self::Stored,
            Meaning::Paxos(PaxosMessage::Promise(_)) => Self::Promise,
            Meaning::Paxos(PaxosMessage::Rejected(_)) => Self::BallotRefused,
            Meaning::Keyword(Keyword::Scan) => Self::Scan,
            _ if again => Self::Retry,
            Meaning::Saga(SagaMessage::Command(Call::Unlock)) => Self::Unlock,
            Meaning::Saga(SagaMessage::Command(_)) => Self::Phase(Phase::Request),
            Meaning::Saga(SagaMessage::Event(..)) => Self::Publish,
            Meaning::Saga(SagaMessage::Receipt(..)) | Meaning::Keyword(Keyword::Ack) => {
                Self::Phase(Phase::Acknowledgement)
            }
            Meaning::Paxos(PaxosMessage::Query(ballot)) => Self::Ballot(ballot),
            Meaning::Paxos(PaxosMessage::Store(Votes { ballot: 1.., .. })) => Self::Propose,
            Meaning::Paxos(_) | Meaning::Vote | Meaning::Keyword(Keyword::Vote) => Self::Vote,
            Meaning::Keyword(Keyword::PreCommit) => Self::PreCommit,
            Meaning::Keyword(Keyword::PreAbort) => Self::PreAbort,
            Meaning::Keyword(Keyword::Inquiry) => Self::Inquiry,
            Meaning::Keyword(Keyword::Poll) => Self::Poll,
            Meaning::Keyword(Keyword::Uncertain | Keyword::State) => Self::Phase(Phase::Recovery),
            Meaning::Keyword(Keyword::Read) => Self::Read,
            Meaning::Keyword(Keyword::Write) => Self::Write,
            Meaning::Keyword(Keyword::Die) => Self::Die,
            Meaning::Other(phase) => Self::Phase(phase),
        }
    }

    /// Returns the title for the injected loss of a message.
    pub(super) const fn of_loss(meaning: Meaning) -> Self {
        match Self::of_message(meaning, false) {
            Self::Vote => Self::VoteLost,
            Self::Reply | Self::Refusal | Self::Failure => Self::ReplyLost,
            Self::Publish => Self::EventLost,
            _ => Self::Fault(FaultKind::Drop),
        }
    }

    /// Returns whether the title marks a turn of the run, rather than the messages in between.
    pub(crate) fn is_milestone(self) -> bool {
        self <= Self::Ballot(u8::MAX)
    }

    pub(crate) fn text(self, trace: &Trace) -> String {
        let setup = &trace.setup;
        String::from(match self {
            Self::Step { step, undoes } => return step_title(trace, step, undoes),
            Self::Ballot(ballot) => return format!("Ballot {ballot}"),
            Self::Fault(kind) => fault_title(kind),
            Self::Phase(Phase::Forward) if setup.workflow().is_some() => "Request",
            Self::Phase(phase) => phase_title(phase, setup.is_built_in()),
            Self::VoteLost => "Vote lost",
            Self::ReplyLost => "Reply lost",
            Self::EventLost => "Event lost",
            Self::Error => "Error",
            Self::Parked => "Parked",
            Self::Refusal => "Refusal",
            Self::Failure => "Failure",
            Self::Tombstone => "Tombstone",
            Self::NothingUndone => "Nothing undone",
            Self::Ended(Decision::Commit) => "Completed",
            Self::Ended(Decision::Abort) => "Rolled back",
            Self::Chosen => "Chosen",
            Self::Decide => "Decide",
            Self::Die => "Lock denied",
            Self::LockWait => "Lock wait",
            Self::Vote => "Vote",
            Self::Adopt(Decision::Commit) => "Commit",
            Self::Adopt(Decision::Abort) => "Abort",
            Self::Recognised => "Recognised",
            Self::RetryForever => "Retry forever",
            Self::Retry => "Retry",
            Self::Timeout => "Timeout",
            Self::Propose => "Propose",
            Self::Stored => "Stored",
            Self::Promise => "Promise",
            Self::BallotRefused => "Ballot refused",
            Self::PreAbort => "Pre-abort",
            Self::PreCommit => "Pre-commit",
            Self::Poll => "Poll",
            Self::Scan => "Recovery scan",
            Self::Inquiry => "Inquiry",
            Self::Write => "Write",
            Self::Read => "Read",
            Self::Busy => "Locked",
            Self::Unlock => "Unlock",
            Self::Work => "Work",
            Self::Publish => "Publish",
            Self::Reply => "Reply",
            Self::Log => "Log",
            Self::Begin => "Begin",
            Self::Loss => "Loss",
            Self::Wait => "Wait",
            Self::Delivery => "Delivery",
            Self::Continue => "Continue",
            Self::Finish => "Finish",
            Self::Silence => "Silence",
        })
    }
}

fn step_title(trace: &Trace, step: u8, undoes: bool) -> String {
    let setup = &trace.setup;
    match (shop_action(trace, step, undoes), undoes) {
        (Some(_), false) => Call::Step(step).label(setup),
        (Some(_), true) => Call::Compensation(step).label(setup),
        (None, false) => setup.step_phrase("Step", step),
        (None, true) => format!("Undo {}", setup.step_phrase("step", step)),
    }
}

/// Names a phase. In a built-in protocol, the messages that have no title of their own are answers.
const fn phase_title(phase: Phase, is_built_in: bool) -> &'static str {
    match phase {
        Phase::Recovery | Phase::Forward if is_built_in => "Reply",
        Phase::Request => "Request",
        Phase::Voting => "Prepare",
        Phase::PreCommit => "Pre-commit",
        Phase::Decision => "Announce",
        Phase::Acknowledgement | Phase::Receipt => "Acknowledge",
        Phase::Replication => "Replicate",
        Phase::Recovery => "Recovery",
        Phase::Forward => "Execute",
        Phase::Compensation => "Compensate",
    }
}

const fn fault_title(kind: FaultKind) -> &'static str {
    match kind {
        FaultKind::Crash => "Crash",
        FaultKind::Recover => "Restart",
        FaultKind::Drop => "Loss",
        FaultKind::Duplicate => "Duplicate",
        FaultKind::Delay | FaultKind::Deliver | FaultKind::Advance | FaultKind::Finish => "Delay",
        FaultKind::Fire => "Timeout",
        FaultKind::Cut => "Partition",
        FaultKind::Heal => "Heal",
        FaultKind::Rival => "Conflict",
        FaultKind::Fail => "Failure",
        FaultKind::Flush => "Flush",
        FaultKind::LoseLog
        | FaultKind::SetBackLog
        | FaultKind::FailWrite
        | FaultKind::UncertainWrite => "Disk fault",
    }
}
