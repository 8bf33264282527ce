//! Describes the local work of a process.

use alloc::{format, string::String};

use coordinator_protocols::protocol::{Setup, Work, WorkOutcome};

use crate::program::SetupExt;

pub(super) fn began(setup: &Setup, name: &str, work: Work) -> String {
    let (does, step) = match work {
        Work::Prepare => return format!("{name} prepares."),
        Work::Step(step) => ("executes", step),
        Work::Compensate(step) => ("compensates", step),
    };
    format!("{name} {does} {}.", setup.step_label("step", step))
}

/// Describes how local work ended.
pub(super) fn ended(setup: &Setup, name: &str, work: Work, outcome: WorkOutcome) -> String {
    let (does, did, step) = match work {
        Work::Prepare => {
            return match outcome {
                WorkOutcome::Done => format!("{name} is ready to vote YES."),
                // Unlike the built-in protocols, a program may retry.
                WorkOutcome::Failed if !setup.is_built_in() => {
                    format!("{name} fails to prepare: it can try again or vote NO.")
                }
                WorkOutcome::Refused | WorkOutcome::Failed => {
                    format!("{name} cannot prepare: it has to vote NO.")
                }
                WorkOutcome::ReadOnly => format!("{name} made no changes, so it votes READ-ONLY."),
            };
        }
        Work::Step(step) => ("execute", "executed", step),
        Work::Compensate(step) => ("compensate", "compensated", step),
    };
    let step = setup.step_label("step", step);
    match outcome {
        WorkOutcome::Done => format!("{name} has {did} {step}."),
        WorkOutcome::Refused => format!("{name} refuses to {does} {step}."),
        WorkOutcome::ReadOnly => format!("{name} has nothing to do for {step}."),
        WorkOutcome::Failed => {
            format!("{name} fails to {does} {step}, and its data is unchanged.")
        }
    }
}
