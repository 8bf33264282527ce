//! The answer at the top of the page, and the report that repeats it.

use coordinator_saga::{CheckVerdict, Review, markdown, table::Harm};

use super::{
    check::{Machine, Problem},
    state::State,
};

/// The conclusion of a check that passes, while the selected run does not.
const OUTSIDE: &str = "No defect within the bounds, but this run goes wrong";

/// The meaning of a headline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tone {
    Pending,
    Passed,
    /// The best result of a link to pasted code, whose roles are guesses.
    NothingFound,
    /// Neither a pass nor a failure.
    Open,
    Failed,
}

/// Returns the headline. It is a pass only for a complete search of the current input that leaves
/// nothing open.
pub(super) fn of(state: &State) -> (Tone, String) {
    let check = &state.check;
    let problem = if check.is_stale() { None } else { check.problem.as_ref() };
    let (tone, text) = match (problem, check.current()) {
        (Some(Problem::Definition(_)), _) => (Tone::Failed, "The file cannot be checked"),
        (Some(Problem::Assumptions(_)), _) => (Tone::Failed, "The assumptions file cannot be read"),
        (Some(Problem::Worker(_)), _) => (Tone::Failed, "The check failed"),
        (Some(Problem::Obstacle(obstacle)), _) => (Tone::Open, obstacle.headline()),
        (None, None) => (Tone::Pending, "Checking…"),
        (None, Some(machine)) => return of_verdict(state, machine),
    };
    (tone, text.into())
}

fn of_verdict(state: &State, machine: &Machine) -> (Tone, String) {
    let review = &machine.review;
    let is_outside = review.accepted.is_empty() && state.is_run_outside();
    let passed = if is_outside { OUTSIDE } else { &review.headline };

    match review.check_verdict(state.settings.strict) {
        CheckVerdict::Pass | CheckVerdict::PassWithWarnings => {
            (tone_of_pass(state, machine), passed.into())
        }
        CheckVerdict::Fail | CheckVerdict::Error => (Tone::Failed, review.headline.clone()),
        CheckVerdict::Inconclusive => (Tone::Open, review.headline.clone()),
    }
}

/// Returns the tone of a pass. It gets no tick while the page shows a run that
/// ends half done, or if its assumptions are guessed or unknown.
fn tone_of_pass(state: &State, machine: &Machine) -> Tone {
    let review = &machine.review;
    if !review.accepted.is_empty() || state.is_run_outside() {
        return Tone::Open;
    }

    let mut harms = machine.rows().iter().map(|row| row.harm);
    if review.table.as_ref().is_some_and(|table| table.is_pasted) {
        let is_clean = harms.all(|harm| harm == Harm::Clean);
        return if is_clean { Tone::NothingFound } else { Tone::Open };
    }

    let shows_harm = harms.any(|harm| harm == Harm::Harmful) || !machine.cards().is_empty();
    if shows_harm || machine.attachment.is_none() { Tone::Open } else { Tone::Passed }
}

/// Returns the report as Markdown, once every search has ended.
pub(super) fn report(state: &State) -> Option<String> {
    if state.check.is_searching() {
        return None;
    }

    let selected = state.check.current()?;
    let mut review = Review::clone(state.check.review.as_ref()?);
    let shown = review.machines.iter_mut().find(|it| it.name == selected.review.name)?;
    shown.headline = of(state).1;
    Some(markdown(if state.shared.is_some() { "" } else { &state.draft.name }, &review))
}
