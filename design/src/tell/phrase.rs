//! The words for one act, and how they merge into sentences.

use alloc::{format, string::String, vec, vec::Vec};

use super::Sentence;
use crate::{
    Design, Message, Trigger, Value, Variable,
    words::{join, list},
};

/// The number of bytes of clauses beyond which a sentence takes no further act.
const MAX_LENGTH: usize = 110;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tense {
    Past,
    Present,
}

impl Tense {
    pub(super) fn of(self, present: &'static str, past: &'static str) -> &'static str {
        if self == Self::Present { present } else { past }
    }

    /// Describes each value that differs, as in `added A to placed`.
    pub(super) fn changes(
        self,
        variables: &[Variable],
        old: &[Value],
        new: &[Value],
    ) -> Vec<String> {
        let mut clauses = Vec::new();
        for (Variable { name, .. }, pair) in variables.iter().zip(old.iter().zip(new)) {
            clauses.push(match pair {
                (old, new) if old == new => continue,
                (Value::Set(old), Value::Set(new)) if missing(old, new).is_empty() => {
                    format!("{} {} to {name}", self.of("adds", "added"), list(&missing(new, old)))
                }
                (Value::Set(old), Value::Set(new)) if missing(new, old).is_empty() => {
                    format!(
                        "{} {} from {name}",
                        self.of("removes", "removed"),
                        list(&missing(old, new))
                    )
                }
                (Value::Number(old), new) => {
                    format!("{} {name} from {old} to {new}", self.of("changes", "changed"))
                }
                (_, new) => format!("{} {name} to {}", self.of("sets", "set"), show(new)),
            });
        }
        clauses
    }
}

fn missing(members: &[Value], from: &[Value]) -> Vec<String> {
    members.iter().filter(|it| !from.contains(it)).map(show).collect()
}

/// Formats a value for a sentence. A word has quotes unless it looks like an id, such as `Ann` or
/// `k1`.
pub(super) fn show(value: &Value) -> String {
    let is_id = |word: &str| {
        word.starts_with(char::is_alphabetic)
            && word.chars().all(char::is_alphanumeric)
            && !word.chars().all(char::is_lowercase)
    };
    match value {
        Value::Word(word) if !is_id(word) => format!("“{word}”"),
        _ => format!("{value:#}"),
    }
}

/// Returns `PLACED(A)` for an event or a request, and `“place” for A` for a job.
pub(super) fn name(design: &Design, message: &Message) -> String {
    let handler = design.handler_of(message);
    let pairs = message.arguments.iter().zip(&handler.locals);
    let arguments: Vec<_> =
        pairs.map(|(value, name)| format!("{name} = {}", show(value))).collect();
    match &message.arguments[..] {
        _ if handler.trigger == Trigger::On => design.label(message),
        [] => format!("“{}”", handler.name),
        [word @ Value::Word(_)] => format!("“{}” for {}", handler.name, show(word)),
        _ => format!("“{}” with {}", handler.name, list(&arguments)),
    }
}

/// The importance of an act in a story.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Weight {
    /// A reader assumes it, so only captions mention it.
    Implied,
    #[default]
    Plain,
    /// It writes a value or sends a message.
    Effect,
}

/// The words for one act.
#[derive(Default)]
pub(super) struct Phrase {
    pub(super) act: usize,
    pub(super) run: u32,
    pub(super) line: u32,
    /// The role, and the run where that is not obvious.
    pub(super) subject: String,
    pub(super) clauses: Vec<String>,
    /// The index of a clause that ends in `while` and the values that were read, and its length
    /// without them.
    pub(super) context: Option<(usize, usize)>,
    /// Whole sentences that follow the clauses.
    pub(super) remarks: Vec<String>,
    pub(super) weight: Weight,
    pub(super) is_fault: bool,
}

impl Phrase {
    /// Adds a remark on a stale read. The current values are dropped, as they would suggest that
    /// the step tested them.
    pub(super) fn blame(&mut self, remark: String) {
        if let Some((clause, length)) = self.context.take() {
            self.clauses[clause].truncate(length);
        }
        self.remarks.push(remark);
    }
}

/// Groups consecutive phrases of one run. A fault stands alone, unless it is only a remark.
pub(super) fn groups<'a>(phrases: impl Iterator<Item = &'a Phrase>) -> Vec<Vec<&'a Phrase>> {
    let mut groups: Vec<Vec<&Phrase>> = Vec::new();
    for next in phrases {
        let fits = |group: &[&Phrase]| {
            let clauses = group.iter().chain([&next]).flat_map(|it| &it.clauses);
            let has_room = clauses.map(String::len).sum::<usize>() <= MAX_LENGTH
                && group.iter().all(|it| it.remarks.is_empty());
            group.iter().all(|it| it.run == next.run && !it.is_fault)
                && (next.clauses.is_empty()
                    || next.weight == Weight::Implied
                    || has_room && !next.is_fault)
        };

        match groups.last_mut() {
            Some(group) if fits(group) => group.push(next),
            _ => groups.push(vec![next]),
        }
    }
    groups
}

pub(super) fn text(group: &[&Phrase]) -> String {
    let told = group.iter().filter(|it| it.weight > Weight::Implied || it.act == group[0].act);
    let clauses: Vec<_> = told.flat_map(|it| it.clauses.clone()).collect();
    let main = (!clauses.is_empty())
        .then(|| format!("{} {}.", group[0].subject, join(&clauses, ", and ")));
    let remarks = group.iter().flat_map(|it| it.remarks.clone());
    main.into_iter().chain(remarks).collect::<Vec<_>>().join(" ")
}

pub(super) fn sentences(phrases: &[Phrase]) -> Vec<Sentence> {
    let sentence = |group: &[&Phrase]| {
        let last = group[group.len() - 1];
        let line = group.iter().max_by_key(|it| it.weight).map(|it| it.line).filter(|&it| it > 0);
        Sentence { text: text(group), line, is_fault: last.is_fault, act: last.act }
    };

    let told = phrases.iter().filter(|it| it.weight > Weight::Implied);
    groups(told).iter().map(|group| sentence(group)).collect()
}
