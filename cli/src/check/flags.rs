//! Explains why a flag does not apply to an input, and what takes its place.

use clap::{Args as _, Command};

use crate::{
    answer::Problem,
    args::{Given, check::Checker, search::FaultBudget},
};

/// Fails if a checker lacks a flag that was given, because it would be ignored. `name` says which of several inputs
/// is meant.
pub(super) fn require_applicable(
    given: &Given,
    checker: Checker,
    name: Option<&str>,
) -> Result<(), Problem> {
    // `--exclude` chooses the inputs, and so belongs to no checker.
    let is_foreign = |flag: &&str| *flag != "exclude" && !checker.has_flag(flag);
    let Some(flag) = given.own_flags().find(is_foreign) else { return Ok(()) };

    let input = match checker {
        Checker::Protocol => "a protocol",
        Checker::Lab => "a Lab program with --coverage or --judge",
        Checker::Design => "a service design",
        Checker::Saga => "a saga definition",
    };
    let advice = replacement(flag, checker).map_or_else(|| where_it_applies(flag), String::from);

    Err(Problem::new(match name {
        None => format!("--{flag} does not apply to {input}: {advice}"),
        Some(name) => format!(
            "--{flag} must apply to every input, but `{name}` is {input}: check it separately, or \
             remove the flag"
        ),
    }))
}

/// Returns the way to ask a checker the same question without the flag.
fn replacement(flag: &str, checker: Checker) -> Option<&'static str> {
    Some(match (checker, flag) {
        (Checker::Design, _) if chooses_faults(flag) => {
            "its check tries any number of faults. Remove the flag, and rule faults out in the design, with a line \
             such as `assume no crashes`"
        }
        (Checker::Saga, _) if chooses_faults(flag) => {
            "bound its failures with --step-failures and --compensation-failures"
        }
        (Checker::Design, "goal") => {
            "remove the flag, and state the condition as a rule of the design"
        }
        (Checker::Saga, "goal") => {
            "its check finds every way to end half done. To play a particular run, use --fail of `coordinator saga run`"
        }
        (Checker::Design, "participants" | "votes") => {
            "remove the flag, and declare each `role` in the design"
        }
        (Checker::Saga, "participants" | "votes") => {
            "the definition lists its steps. To choose how many may fail, use --step-failures"
        }
        (Checker::Saga, "states") => "limit its search with --memory",
        (_, "expect") => {
            "remove the flag, and test the exit status, which is 0 for a pass and 1 for a failure"
        }
        _ => return None,
    })
}

fn chooses_faults(flag: &str) -> bool {
    let budget = FaultBudget::augment_args(Command::new("check"));
    matches!(flag, "unbounded" | "timing" | "grain")
        || budget.get_arguments().any(|own| own.get_long() == Some(flag))
}

fn where_it_applies(flag: &str) -> String {
    let inputs = match Checker::of_flag(flag) {
        Some(Checker::Lab) => "Lab programs",
        Some(Checker::Design) => "service designs",
        Some(Checker::Saga) => "saga definitions",
        Some(Checker::Protocol) | None => "the search of a protocol",
    };
    format!("remove it; it is for {inputs}")
}
