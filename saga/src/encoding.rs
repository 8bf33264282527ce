//! Decodes the facts that links store in names and sentences.
//!
//! Stored data contains these texts, so they must not change. Other modules write them, but only
//! this one tests them.

mod inputs;

use coordinator_workflow::{Failure, Kind, Origin, State, StateId, Workflow};
pub(crate) use inputs::{
    ending_name, gate_name, gated_reader, starved_at, starved_name, starved_reader,
};

/// The start of the reason for an assumption that depends on an open question.
pub(crate) const UNCERTAIN: &str = "Uncertain. ";

/// The end of the name of a compensation that cannot find its step.
pub(crate) const BLIND: &str = " (without an id)";
/// The name of the task that stands for waiting when only a signal can continue the function.
pub(crate) const WAIT: &str = "wait for a signal";
/// The start of a [`loop_label`].
const LOOP: &str = "the loop on line ";
/// The error of an execution that has polled until its history is full.
pub(crate) const HISTORY_FULL: &str = "History quota reached";
/// The error that ends an execution which succeeds although the saga has given up. No rule matches
/// it.
pub(crate) const GAVE_UP: &str = "Saga failed";
/// The error of [`StatusError::Unmatched`].
pub(crate) const NO_STATUS: &str = "NoMatchedStatus";
/// The start of the error of [`StatusError::Broken`].
pub(crate) const BROKEN_STATUS: &str = "SpelEvaluationException";
/// The errors of [`StatusError::Returned`].
pub(crate) const UNKNOWN_STATUS: &str = "status UN";
pub(crate) const FAILED_STATUS: &str = "status FA";

/// An ending that the Step Functions importer adds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum EngineFailure {
    /// A state reads data that its input lacks.
    LostInput,
    /// A loop has polled until the history is full.
    HistoryFull,
    /// A choice without a default has no matching rule.
    NoChoice,
    /// The saga gives up, although the engine reports a success.
    GaveUp,
}

impl EngineFailure {
    pub(crate) const fn error(self) -> &'static str {
        match self {
            Self::LostInput => "States.Runtime",
            Self::HistoryFull => HISTORY_FULL,
            Self::NoChoice => "States.NoChoiceMatched",
            Self::GaveUp => GAVE_UP,
        }
    }

    /// Returns whether a state stands for this ending.
    pub(crate) fn is(self, state: &State) -> bool {
        is_added_failure(state, self.error())
    }
}

/// Returns the ending that a state stands for, if it has its own kind of finding.
pub(crate) fn engine_failure(state: &State) -> Option<EngineFailure> {
    [EngineFailure::LostInput, EngineFailure::HistoryFull].into_iter().find(|it| it.is(state))
}

/// An ending that the Seata importer adds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum SeataEnding {
    /// A choice without a default has no matching rule.
    NoChoice,
    /// A trigger fails because an update has no compensation.
    NoCompensation,
    /// A rollback has finished.
    RolledBack,
    /// The saga gives up, although the engine reports a success.
    GaveUp,
}

impl SeataEnding {
    pub(crate) const fn error(self) -> &'static str {
        match self {
            Self::NoChoice => "NoChoiceMatched",
            Self::NoCompensation => "CompensationStateNotFound",
            Self::RolledBack => "RolledBack",
            Self::GaveUp => "GaveUp",
        }
    }

    pub(crate) fn of(state: &State) -> Option<Self> {
        [Self::NoChoice, Self::NoCompensation, Self::RolledBack, Self::GaveUp]
            .into_iter()
            .find(|it| is_added_failure(state, it.error()))
    }
}

/// Returns whether an importer has added a state to raise an error. A state of the source has a
/// line.
fn is_added_failure(state: &State, name: &str) -> bool {
    state.line == 0 && matches!(&state.kind, Kind::Fail { error } if error == name)
}

/// The meaning of the error of a Seata task.
#[derive(Clone, Copy)]
pub(crate) enum StatusError {
    /// No entry of `Status` matches the result. The error bypasses `Catch`.
    Unmatched,
    /// An entry of `Status` throws. The error bypasses `Catch`.
    Broken,
    /// The result has the status `UN` or `FA`, and the error leads it to its branch of a choice.
    Returned,
    /// The task itself throws.
    Thrown,
}

impl StatusError {
    pub(crate) fn of(failure: &Failure) -> Option<Self> {
        Some(match failure.error.as_deref()? {
            NO_STATUS => Self::Unmatched,
            UNKNOWN_STATUS | FAILED_STATUS => Self::Returned,
            error if error.starts_with(BROKEN_STATUS) => Self::Broken,
            _ => Self::Thrown,
        })
    }
}

pub(crate) fn is_uncertain(reason: &str) -> bool {
    reason.starts_with(UNCERTAIN)
}

/// Returns the origin of a state. It is decoded from the name only if no importer has recorded it.
pub(crate) fn origin(workflow: &Workflow, id: StateId) -> Origin {
    let Some(origins) = workflow.origins() else { return decode(workflow, id).1 };
    origins.get(&id).cloned().unwrap_or_else(|| Origin::new(&workflow.state(id).name, []))
}

/// Returns the name in the [`origin`] of a state.
pub(crate) fn source_name(workflow: &Workflow, id: StateId) -> &str {
    let Some(origins) = workflow.origins() else { return decode(workflow, id).0 };
    origins.get(&id).map_or(&workflow.state(id).name, |it| &it.name)
}

fn decode(workflow: &Workflow, id: StateId) -> (&str, Origin) {
    let state = workflow.state(id);
    let mut name = &*state.name;
    let mut origin = Origin::default();
    let mut items = 1..=2;

    if workflow.reactions().is_some() {
        items = 0..=u32::MAX;
        name = numbered(name, " (", ')').map_or(name, |it| it.0);
        origin.awaits_signal = name == WAIT;
        origin.lacks_id = name.ends_with(BLIND);
        name = name.strip_suffix(BLIND).unwrap_or(name);
    }
    while let Some((shorter, item)) = numbered(name, "[", ']').filter(|it| items.contains(&it.1)) {
        origin.items.insert(0, item);
        name = shorter;
    }

    // A name in the source can also end in a number, but a copy shares a line with its original.
    let mut others = workflow.definition().states.iter().filter(|it| it.line == state.line);
    if let Some((shorter, _)) = numbered(name, " (", ')')
        && others.any(|it| without_items(&it.name) == shorter)
    {
        name = shorter;
    }

    origin.name = name.into();
    (name, origin)
}

fn numbered<'a>(name: &'a str, open: &str, close: char) -> Option<(&'a str, u32)> {
    let (name, number) = name.strip_suffix(close)?.rsplit_once(open)?;
    Some((name, number.parse().ok()?))
}

/// Returns the name of the state that stands for one length of a loop in code.
pub(crate) fn loop_label(line: u32, items: u32) -> String {
    match items {
        0 => format!("{LOOP}{line} has no items"),
        1 => format!("{LOOP}{line} has 1 item"),
        _ => format!("{LOOP}{line} has {items} items"),
    }
}

/// Returns whether a name is a [`loop_label`].
pub(crate) fn is_loop_label(name: &str) -> bool {
    name.starts_with(LOOP)
}

/// Returns a word without the numbers of the items of a loop or a Map state.
pub(crate) fn without_items(mut word: &str) -> &str {
    while let Some(shorter) = word.strip_suffix("[1]").or_else(|| word.strip_suffix("[2]")) {
        word = shorter;
    }
    word
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_label_of_a_loop_is_recognised() {
        assert!((0..3).all(|items| is_loop_label(&loop_label(7, items))));
        assert!(!is_loop_label("the test on line 7 is true"));
    }
}
