//! The rules of an orchestrated saga in plain words.

mod orchestrator;
mod service;

use alloc::format;

use super::{Config, options::Mistake};
use crate::{
    protocol::clauses,
    vocabulary::{
        saga::ASSUMPTION,
        sheet::{Wording, Wrong},
    },
};

clauses! {
    /// The orchestrator requests the first step.
    FirstStep,
    /// The orchestrator requests the next step.
    NextStep,
    /// The last step is done.
    Complete,
    /// A refusal starts the rollback.
    RollBack,
    /// A step times out, and has a retry left.
    Retry,
    /// The pivot or a retriable step times out.
    RetryForever,
    /// A step times out for the last time.
    GiveUpStep,
    /// A compensation is done, and another is due.
    NextUndo,
    /// The last compensation is done.
    Compensated,
    /// A compensation times out, and is requested again.
    RetryUndo,
    /// A compensation times out for the last time.
    GiveUpUndo,
    /// The orchestrator restarts during a step or a compensation.
    Restart,
    /// The orchestrator restarts before the saga's first record, or after its outcome.
    RestartSettled,
    /// A service reports a temporary failure.
    AwaitTimer,
    /// A reply belongs to an earlier request.
    Stale,
    /// The release of the semantic lock times out.
    RetryUnlock,
    /// The semantic lock is released.
    Unlocked,

    /// A service executes its step.
    Step,
    /// A service refuses its step for good.
    Refuse,
    /// A service gets a command that it has already answered.
    Repeat,
    /// A service compensates its step.
    Undo,
    /// A compensation arrives before its step (an empty rollback).
    UndoBeforeStep,
    /// A step arrives after its compensation.
    StepAfterUndo,
    /// A step meets another saga's semantic lock.
    Busy,
    /// A compensation arrives while its step runs.
    UndoDuringStep,
    /// A compensation arrives for a step that can no longer run.
    NothingToUndo,
    /// A local transaction fails, and may be retried.
    Fail,
    /// A command arrives during a local transaction.
    Queue,
    /// A service releases the semantic lock.
    Unlock,
    /// A service restarts.
    Recover,
}

/// Returns the rule sheet under these options.
pub fn wording(config: Config) -> Wording {
    let checkout = if config.sagas == 1 { "Checkout" } else { "Each checkout" };
    Wording::assuming(ASSUMPTION)
        .role(format!("{checkout}, the orchestrator"), orchestrator::lines(config))
        .role("Each service, for one order", service::lines(config))
}

/// Returns the number of the first step that a service may not refuse, if there is one.
fn first_retriable(config: Config) -> Option<u8> {
    let step = config.retriable_from.checked_sub(1)?;
    config.is_retriable(step).then_some(config.retriable_from)
}

fn wrong(config: Config, mistake: Mistake) -> Wrong {
    let wrong = Config { mistake: Some(mistake), ..config };
    let plain = Wrong::new(config.makes(mistake), &wrong, mistake.example());
    if mistake == Mistake::NoSemanticLock {
        return plain.needing(&Config { sagas: 2, ..wrong }, "Adds a second order");
    }
    plain
}
