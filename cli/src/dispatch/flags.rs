//! Explains why a flag does not apply to an input, and what takes its place.

use clap::Command;
use coordinator_core::fault::BUDGET_KINDS;
use coordinator_input::Kind;

use super::{GROUPS, checker, line::find_flag};
use crate::answer::Problem;

/// The flags that choose faults, apart from the count of each kind.
const FAULT_FLAGS: [&str; 6] =
    ["timeouts", "total-failure", "partial-cuts", "unbounded", "timing", "grain"];

/// Returns the error for a flag that the `check` of `group`, which takes this kind of input, does not have.
pub(super) fn inapplicable(root: &Command, flag: &str, kind: Kind, group: &str) -> Problem {
    let is_fault = FAULT_FLAGS.contains(&flag) || BUDGET_KINDS.iter().any(|info| info.id == flag);
    let advice = match (kind, flag) {
        (Kind::Design, _) if is_fault => {
            "its check tries any number of faults. Remove the flag, and rule faults out in the design, with a line \
             such as `assume no crashes`"
        }
        (Kind::SagaDefinition, _) if is_fault => {
            "bound its failures with --step-failures and --compensation-failures of `coordinator saga check`"
        }
        (Kind::Design, "goal") => {
            "remove the flag, and state the condition as a rule of the design"
        }
        (Kind::SagaDefinition, "goal") => {
            "its check finds every way to end half done. To play a particular run, use --fail of `coordinator saga run`"
        }
        (Kind::Design, "participants" | "votes") => {
            "remove the flag, and declare each `role` in the design"
        }
        (Kind::SagaDefinition, "participants" | "votes") => {
            "the definition lists its steps. To choose how many may fail, use --step-failures of \
             `coordinator saga check`"
        }
        (Kind::SagaDefinition, "states") => "limit its search with --memory",
        (_, "expect") => {
            "remove the flag, and test the exit status, which is 0 for a pass and 1 for a failure"
        }
        _ => &match owner(root, flag) {
            Some(owner) => format!("only `coordinator {owner} check` has it"),
            None => {
                format!("remove it; `coordinator {group} check --help` lists the flags that do")
            }
        },
    };
    Problem::new(format_args!("--{flag} does not apply to {kind}: {advice}"))
}

/// Returns the error for a flag that `check` lacks, if the input belongs to no other checker.
pub(super) fn of_another_command(root: &Command, flag: &str) -> Problem {
    let owner = owner(root, flag).unwrap_or_default();
    Problem::new(format_args!(
        "--{flag} is a flag of `coordinator {owner} check`, not of `check`: remove it, or use that command"
    ))
}

/// Returns the group whose `check` has a flag that `check` itself lacks.
fn owner(root: &Command, flag: &str) -> Option<&'static str> {
    let has_flag =
        |command: Option<&Command>| command.and_then(|own| find_flag(own, flag)).is_some();
    let owner = GROUPS.into_iter().find(|group| has_flag(checker(root, group)));
    owner.filter(|_| !has_flag(root.find_subcommand("check")))
}
