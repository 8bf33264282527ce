//! Compares the ids and places that a step and its compensation are given.
//!
//! Other arguments, such as a reason, a status or an amount, often differ on purpose.

use crate::{Caveat, CaveatKind, error::quoted, names::Name};

/// The last words of the names of ids and places.
const IDENTIFYING: &str = "id uuid guid sku number account warehouse depot store site location \
    region zone branch tenant seat room";
/// The words for ids that belong to one request, and not to its effect.
const TRANSIENT: &str = "trace span correlation deduplication idempotency";
/// The words for the ends of a transfer, which its compensation reverses.
const DIRECTIONS: &str = "from to source target origin destination sender recipient payer payee \
    debit credit";

/// A scalar or an unknown value in the payload of a call.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Argument {
    /// The keys and positions that lead to it.
    pub(crate) path: Vec<String>,
    /// Its key, or else the name of the variable that it reads.
    pub(crate) name: String,
    /// The value as it is written.
    pub(crate) text: String,
    /// A text that is equal for equal values, if the value is known.
    pub(crate) identity: Option<String>,
    pub(crate) line: u32,
}

/// Returns whether the name of an argument is that of an id or a place.
pub(crate) fn identifies(name: &str) -> bool {
    let words = Name::new(name);
    (words.ends_in(IDENTIFYING) || Name::mentions(name, "businesskey")) && !words.has(TRANSIENT)
}

impl Argument {
    fn agrees(&self, other: &Self) -> bool {
        match (&self.identity, &other.identity) {
            (Some(own), Some(other)) => own == other,
            _ => self.text == other.text,
        }
    }

    fn is_directed(&self) -> bool {
        self.path.iter().chain([&self.name]).any(|key| Name::new(key).has(DIRECTIONS))
    }
}

/// Returns a caveat for each id or place in which a compensation differs from its step. Each call
/// is given as the name of its state, and its arguments on all routes.
pub(crate) fn disagreements(
    (step, given): &(&str, Vec<&Argument>),
    (undo, arguments): &(&str, Vec<&Argument>),
) -> Vec<Caveat> {
    let caveat = |own: &&Argument| {
        let select = |test: &dyn Fn(&Argument) -> bool| -> Vec<&Argument> {
            given.iter().copied().filter(|it| identifies(&it.name) && test(it)).collect()
        };
        // Two actions may nest the same field differently, as `Item` and `Key` do in DynamoDB.
        let mut peers = select(&|it| it.path == own.path);
        if peers.is_empty() {
            peers = select(&|it| it.name == own.name);
        }

        let first = *peers.first()?;
        if first.is_directed() {
            peers.extend(select(&Argument::is_directed));
        }
        if peers.iter().any(|it| it.agrees(own)) {
            return None;
        }

        let [state, value, name, step] = [*undo, &own.text, &first.name, *step].map(quoted);
        let other =
            if first.text == own.text { "another value".into() } else { quoted(&first.text) };
        let message = format!("{state} passes {value} as {name}, where {step} passes {other}");
        Some(Caveat::new(CaveatKind::OtherValue, own.line, &message).of_read(undo, &own.text))
    };
    arguments.iter().filter_map(caveat).collect()
}
