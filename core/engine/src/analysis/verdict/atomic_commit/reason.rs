//! Explains why each atomic commitment property holds or is violated.

use alloc::{format, string::String};

use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet, Role, Setup, WorkOutcome};

use crate::{
    analysis::verdict::{Ruling, Termination, subject},
    event::Event,
    program::SetupExt,
    trace::Trace,
};

/// Explains why FORGET holds for a program without the declarations that it rests on.
pub fn no_forgetting(setup: &Setup) -> String {
    let advice = if setup.with_role(Role::Coordinator).is_empty() {
        ""
    } else {
        " Add `presumes` to each state in which the coordinator has forgotten the transaction."
    };
    format!(
        "The property holds trivially, because no state is declared `presumes abort`, \
         `presumes commit` or `keeps`.{advice}"
    )
}

/// The reason for a ruling on an atomic commitment property. Steps are counted from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields are the processes and steps that the variant is about")]
pub enum AtomicCommitReason {
    /// AC1 is violated: one process committed and another aborted, in the given steps.
    Diverged { commit: (ProcessId, u32), abort: (ProcessId, u32) },
    /// AC1: no process has decided.
    NoneDecided,
    /// AC1: all decisions so far have this value.
    AllDecided(Decision),
    /// AC2 is violated: a process reversed its decision.
    Reversed { process: ProcessId, step: u32 },
    /// AC2: no decision was reversed.
    NoneReversed,
    /// AC3 is violated: a process committed before `missing` had voted YES or READ-ONLY.
    CommittedWithoutVotes { process: ProcessId, step: u32, missing: ProcessSet },
    /// AC3: a process has committed, and every participant had voted YES or READ-ONLY before.
    AllVotedYes,
    /// AC3: no process has committed.
    NoneCommitted,
    /// The status of non-triviality (AC4).
    NonTriviality(NonTriviality),
    /// The status of termination (AC5).
    Termination(Termination),
    /// ISO is violated: another transaction wrote the rows of a participant in doubt.
    WrittenInDoubt { process: ProcessId, step: u32 },
    /// ISO: no other transaction wrote the rows of a participant in doubt.
    NoneWrittenInDoubt,
    /// FORGET is violated: a coordinator forgot its decision and would give participants in doubt
    /// the opposite outcome.
    ForgottenInDoubt { process: ProcessId, step: u32, in_doubt: ProcessSet },
    /// FORGET: whether a coordinator receives every acknowledgement that it waits for.
    Forgetting(Termination),
    /// AC3 is violated: a process committed, but the votes of `unprepared` did not match the
    /// results of their work.
    CommittedOnFalseVotes { process: ProcessId, step: u32, unprepared: ProcessSet },
    /// AC3 is violated: a participant committed work that it had lost in a crash.
    CommittedLostWork { process: ProcessId, step: u32 },
    /// AC3 is violated: a process left with a READ-ONLY vote that its local work did not justify.
    FalseRead { process: ProcessId, step: u32 },
    /// RELEASE: whether every lock is released in the end.
    Release(Termination),
}

impl AtomicCommitReason {
    /// Returns the ruling that this reason implies.
    pub const fn ruling(&self) -> Ruling {
        match self {
            Self::NoneDecided
            | Self::AllDecided(_)
            | Self::NoneReversed
            | Self::AllVotedYes
            | Self::NoneCommitted
            | Self::NoneWrittenInDoubt => Ruling::Holds,
            Self::Diverged { .. }
            | Self::Reversed { .. }
            | Self::CommittedWithoutVotes { .. }
            | Self::CommittedOnFalseVotes { .. }
            | Self::CommittedLostWork { .. }
            | Self::FalseRead { .. }
            | Self::WrittenInDoubt { .. }
            | Self::ForgottenInDoubt { .. } => Ruling::Violated,
            Self::NonTriviality(reason) => reason.ruling(),
            Self::Termination(reason) | Self::Forgetting(reason) | Self::Release(reason) => {
                reason.ruling()
            }
        }
    }

    /// Returns the reason as a sentence.
    pub fn sentence(&self, trace: &Trace) -> String {
        let name = |process: ProcessId| trace.of_groups().setup.display_name(process);
        let did = |id, verb, step: u32| format!("{} {verb} in step {}", name(id), step + 1);
        let committed = |id, step| did(id, "decided commit", step);
        match *self {
            Self::Diverged { commit: (one, commit), abort: (other, abort) } => {
                format!("{}, but {}.", committed(one, commit), did(other, "decided abort", abort))
            }
            Self::NoneDecided => "No process has decided yet.".into(),
            Self::AllDecided(it) => format!("Every decision so far is {}.", it.name()),
            Self::Reversed { process, step } => did(process, "reversed its decision", step) + ".",
            Self::NoneReversed => "No decision was reversed.".into(),
            Self::CommittedWithoutVotes { process, step, missing } => format!(
                "{}, before {} had voted YES or READ-ONLY.",
                committed(process, step),
                trace.of_groups().setup.display_names(missing),
            ),
            Self::AllVotedYes => {
                "Every participant had voted YES or READ-ONLY before the first commit.".into()
            }
            Self::CommittedOnFalseVotes { process, step, unprepared } => format!(
                "{}, but {} had voted YES without preparing.",
                committed(process, step),
                trace.of_groups().setup.display_names(unprepared),
            ),
            Self::CommittedLostWork { process, step } => format!(
                "{}, but it had crashed before logging its prepared work, so that work was lost.",
                committed(process, step),
            ),
            Self::FalseRead { process, step } => format!(
                "{}, but its part of the transaction was not read-only.",
                did(process, "voted READ-ONLY", step)
            ),
            Self::Release(reason) => reason.sentence(trace, "No process holds locks."),
            Self::NoneCommitted => "No process has committed.".into(),
            Self::NonTriviality(reason) => reason.sentence(trace),
            Self::Termination(reason) => {
                reason.sentence(trace, "Every process that needs to decide has decided.")
            }
            Self::WrittenInDoubt { process, step } => format!(
                "Another transaction changed rows at {} in step {}, while that participant was in doubt.",
                name(process),
                step + 1,
            ),
            Self::NoneWrittenInDoubt => {
                "No other transaction changed a participant's rows while that participant was in doubt."
                    .into()
            }
            Self::ForgottenInDoubt { process, step, in_doubt } => {
                forgotten_in_doubt(trace, process, step, in_doubt)
            }
            Self::Forgetting(_) if trace.setup.declares_no_forgetting() => {
                no_forgetting(&trace.setup)
            }
            Self::Forgetting(reason) => {
                reason.sentence(trace, "No coordinator is waiting for an acknowledgement.")
            }
        }
    }
}

fn forgotten_in_doubt(
    trace: &Trace,
    process: ProcessId,
    step: u32,
    in_doubt: ProcessSet,
) -> String {
    let name = trace.of_groups().setup.display_name(process);
    format!(
        "{name} forgot its decision in step {}, while {} still in doubt. If asked now, {name} would report the opposite outcome.",
        step + 1,
        subject(trace, in_doubt, "was", "were"),
    )
}

/// The status of non-triviality (AC4 or S8). This property requires a commit unless a failure
/// occurs, a timer fires early or local work is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NonTriviality {
    /// Not applicable: a process or the network failed in this step.
    Failure(u32),
    /// Not applicable: a timer fired early in this step.
    Timeout(u32),
    /// Not applicable: the local work of these processes was refused.
    VotedNo(ProcessSet),
    /// A process aborted.
    Aborted,
    /// The run ended without a decision.
    EndedUndecided,
    /// A process has committed.
    Committed,
    /// Every participant voted READ-ONLY, so that there is nothing to decide.
    AllReadOnly,
    /// No decision yet.
    Pending,
}

impl NonTriviality {
    /// Returns the ruling that this reason implies.
    pub const fn ruling(self) -> Ruling {
        match self {
            Self::Failure(_) | Self::Timeout(_) | Self::VotedNo(_) => Ruling::NotApplicable,
            Self::Aborted | Self::EndedUndecided => Ruling::Violated,
            Self::Committed | Self::AllReadOnly => Ruling::Holds,
            Self::Pending => Ruling::Pending,
        }
    }

    pub(in super::super) fn sentence(self, trace: &Trace) -> String {
        match self {
            Self::Failure(step) => {
                format!("A failure occurred at step {}.", step + 1)
            }
            Self::Timeout(step) => {
                format!("A timeout occurred at step {}.", step + 1)
            }
            // A program may retry after a failure, and then vote YES.
            Self::VotedNo(no) if !trace.setup.is_built_in() && has_failed_work(trace) => {
                format!("An attempt by {} to prepare did not succeed.", trace.of_groups().setup.display_names(no))
            }
            Self::VotedNo(no) => format!("{} voted NO.", trace.of_groups().setup.display_names(no)),
            Self::Aborted => {
                "No failure occurred and every participant was able to prepare, but the transaction aborted."
                    .into()
            }
            Self::EndedUndecided => {
                "No failure occurred and every participant was able to prepare, but nothing was decided.".into()
            }
            Self::Committed => {
                "No failure occurred, no participant voted NO, and the transaction committed.".into()
            }
            Self::AllReadOnly => {
                "Every participant voted READ-ONLY: there is nothing to commit.".into()
            }
            Self::Pending => "No failure so far, and no decision yet.".into(),
        }
    }
}

fn has_failed_work(trace: &Trace) -> bool {
    let fails =
        |event: &Event| matches!(event, Event::WorkEnded { outcome: WorkOutcome::Failed, .. });
    trace.events.iter().any(fails)
}
