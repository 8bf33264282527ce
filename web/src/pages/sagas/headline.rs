//! The answer at the top of the page, and the report that repeats it.

use coordinator_saga::{Review, Verdict, markdown, table::Harm};

use super::{check::Problem, state::State};

/// The conclusion of a check that passes, while the selected run does not.
const OUTSIDE: &str = "No defect within the bounds, but this run goes wrong";

/// The meaning of a headline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tone {
    Pending,
    Passed,
    /// The best result of pasted code, whose roles are guesses.
    NothingFound,
    /// Neither a plain pass nor a failure.
    Open,
    Failed,
}

/// Returns the headline. It is a pass only for a complete search of the current input that leaves
/// nothing open.
pub(super) fn of(state: &State) -> (Tone, &str) {
    let check = &state.check;
    let machine = match (check.problem.as_ref().filter(|_| !check.is_stale()), check.current()) {
        (Some(Problem::Definition(_)), _) => return (Tone::Failed, "The file cannot be checked"),
        (Some(Problem::Assumptions(_)), _) => {
            return (Tone::Failed, "The assumptions file cannot be read");
        }
        (Some(Problem::Worker(_)), _) => return (Tone::Failed, "The check failed"),
        (Some(Problem::Obstacle(obstacle)), _) => return (Tone::Open, obstacle.headline()),
        (None, None) => return (Tone::Pending, "Checking…"),
        (None, Some(machine)) => machine,
    };
    if state.calls().is_some_and(|pasted| !pasted.doubts(machine).is_empty()) {
        return (Tone::Open, "Which of these calls change something?");
    }

    let is_unconfirmed = state.calls().is_some_and(|it| !it.is_confirmed());
    let table = machine.review.table.as_ref();
    let is_pasted = state.is_pasted() || table.is_some_and(|table| table.is_pasted);
    let is_clean = machine.rows().iter().all(|row| row.harm == Harm::Clean);
    let tone = match machine.report().verdict {
        Verdict::Inconclusive if is_unconfirmed && machine.review.gaps.len() == 1 => {
            return (Tone::Open, "Confirm the roles to finish the check");
        }
        Verdict::Passed if !machine.review.accepted.is_empty() => Tone::Open,
        Verdict::Passed if state.is_run_outside() => return (Tone::Open, OUTSIDE),
        Verdict::Passed if !is_pasted && machine.review.has_caveats() => Tone::Open,
        Verdict::Passed if is_pasted && is_clean => Tone::NothingFound,
        Verdict::Passed
            if is_pasted || table.is_some_and(|table| table.count(Harm::Harmful) > 0) =>
        {
            Tone::Open
        }
        Verdict::Passed if machine.cards().is_empty() && machine.attachment.is_some() => {
            Tone::Passed
        }
        Verdict::Passed | Verdict::Inconclusive | Verdict::NotASaga => Tone::Open,
        Verdict::Defects | Verdict::Invalid => Tone::Failed,
    };
    (tone, &machine.review.headline)
}

/// Returns the report as Markdown, once every search has ended.
pub(super) fn report(state: &State) -> Option<String> {
    let selected = state.check.current().filter(|_| !state.check.is_searching())?;
    let mut review = Review::clone(state.check.review.as_ref()?);
    let shown = review.machines.iter_mut().find(|it| it.report.name == selected.report().name)?;
    shown.headline = of(state).1.into();
    Some(markdown(if state.shared.is_some() { "" } else { &state.draft.name }, &review))
}
