//! Weighs the evidence that a task has an effect.

use crate::{
    names::Name,
    step_functions::{resource::Pattern, syntax::Task},
};

pub(super) const READS: &str = "Its resource only reads";

/// The inferred effect of a task, with the evidence for it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Effect {
    None(&'static str),
    Write(&'static str),
    /// The evidence is weak or conflicting.
    Unknown(&'static str),
}

impl Effect {
    pub(super) fn of(name: &Name, task: &Task) -> Self {
        let resource = &task.resource;
        if resource.reads() {
            Self::None(READS)
        } else if resource.writes() && (name.has("log") || name.is_notification()) {
            Self::Unknown("Its resource writes, but its name suggests that it only reports")
        } else if name.is_query() && name.has("log") {
            Self::None("Its name says that it only logs")
        } else if is_notification(name, task) && resource.pattern == Pattern::Response {
            Self::None("It only sends a notification")
        } else if resource.writes() && name.keeps_books() {
            Self::Unknown("Its resource writes, but its name suggests that it only keeps a record")
        } else if name.creates_record() && name.reports_outcome() && !name.is_query() {
            Self::Unknown("Its name suggests that it only records the outcome")
        } else if resource.writes() {
            Self::Write("Its resource writes")
        } else if name.is_query() {
            Self::of_query(name, task)
        } else if name.writes() && (resource.service != "sns" || name.acquires() || name.is_money())
        {
            Self::Write("It is on the successful path, and its name says that it changes something")
        } else if resource.is_message() {
            Self::Unknown("It sends a message, which may be a command or only an announcement")
        } else {
            Self::Unknown("Neither its resource nor its name says what it does")
        }
    }

    /// Tests a name that suggests a query against the facts.
    fn of_query(name: &Name, task: &Task) -> Self {
        let label = task.resource.label();
        if label.acquires() && label.writes() {
            Self::Unknown("Its name suggests a query, but its function's name does not")
        } else if name.returns_value() && task.discards_result {
            Self::Unknown("Its name suggests a query, but its result is discarded")
        } else if name.is_ambiguous() {
            Self::Unknown("Its name can mean a query or a change")
        } else {
            Self::None("Its name says that it only reads or checks, and nothing contradicts that")
        }
    }
}

/// Returns whether a task only reports. A topic can also carry commands, as in `PublishPayment` or
/// `ReserveStock`.
pub(super) fn is_notification(name: &Name, task: &Task) -> bool {
    let resource = &task.resource;
    name.is_notification()
        || resource.is_personal()
        || (name.announces() && (resource.is_message() || name.has("publish emit")))
        || (resource.is_message() && name.only_sends() && name.reports_outcome())
}
