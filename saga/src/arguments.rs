//! Compares the ids and places that a step and its compensation are given.
//!
//! Other arguments, such as a reason, a status or an amount, often differ on purpose.

use crate::{
    Caveat, CaveatKind,
    error::quoted,
    names::{is_direction_name, is_place_name, is_reason, may_be_place},
};

/// A scalar or an unknown value in the payload of a call.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Argument {
    /// The keys and positions that lead to it.
    pub(crate) path: Vec<String>,
    /// Its key, or else the name of the variable that it reads. It is empty if there is neither.
    pub(crate) name: String,
    /// The value as it is written.
    pub(crate) text: String,
    /// A text that is equal for equal values, if the value is known.
    pub(crate) identity: Option<String>,
    pub(crate) line: u32,
}

impl Argument {
    fn agrees(&self, other: &Self) -> bool {
        match (&self.identity, &other.identity) {
            (Some(own), Some(other)) => own == other,
            _ => self.text == other.text,
        }
    }

    fn is_directed(&self) -> bool {
        self.path.iter().chain([&self.name]).any(|key| is_direction_name(key))
    }

    fn may_identify(&self) -> bool {
        if self.name.is_empty() {
            let is_constant = !self.text.starts_with('$');
            is_constant
                && !["true", "false", "null"].contains(&&*self.text)
                && may_be_place(&self.text)
        } else {
            is_place_name(&self.name)
        }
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
            given.iter().copied().filter(|it| test(it) && it.may_identify()).collect()
        };
        // Two actions may nest the same field differently, as `Item` and `Key` do in DynamoDB.
        let mut peers = select(&|it| it.path == own.path);
        if peers.is_empty() && !own.name.is_empty() {
            peers = select(&|it| it.name == own.name);
        }

        let first = *peers.first()?;
        if own.name.is_empty() && is_reason(&own.text) {
            return None;
        }
        if first.name.is_empty() {
            // The calls may order the arguments that have no name freely.
            if !own.may_identify() || (own.name.is_empty() && given.iter().any(|it| it.agrees(own)))
            {
                return None;
            }
        } else if first.is_directed() {
            peers.extend(select(&Argument::is_directed));
        }
        if peers.iter().any(|it| it.agrees(own)) {
            return None;
        }

        let [state, value, step] = [*undo, &own.text, *step].map(quoted);
        let name = if first.name.is_empty() { "an argument".into() } else { quoted(&first.name) };
        let other =
            if first.text == own.text { "another value".into() } else { quoted(&first.text) };
        let message = format!("{state} passes {value} as {name}, where {step} passes {other}");
        Some(Caveat::new(CaveatKind::OtherValue, own.line, &message).of_read(undo, &own.text))
    };
    arguments.iter().filter_map(caveat).collect()
}
