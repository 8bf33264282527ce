//! Formats an expression as source text or as an English sentence.

use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet, ProtocolFamily, Setup};

use super::{Atom, Comparison, Counter, Expression, Number, Predicate, saga_words};

impl Expression {
    /// Returns the source text of the expression. The inverse of [`Expression::parse`].
    pub fn text(&self, setup: &Setup) -> String {
        match self {
            Self::And(parts) => self.joined(parts, " and ", setup),
            Self::Or(parts) => self.joined(parts, " or ", setup),
            Self::Not(part) => format!("not {}", self.nested(part, setup)),
            Self::Ever(part) => format!("ever {}", self.nested(part, setup)),
            Self::Atom(atom) => atom.text(setup),
        }
    }

    fn joined(&self, parts: &[Self], word: &str, setup: &Setup) -> String {
        let parts: Vec<String> = parts.iter().map(|part| self.nested(part, setup)).collect();
        parts.join(word)
    }

    /// Returns the text of a part, in parentheses where they are needed.
    fn nested(&self, part: &Self, setup: &Setup) -> String {
        let bare = match part {
            Self::Atom(_) | Self::Not(_) | Self::Ever(_) => true,
            Self::And(_) => matches!(self, Self::Or(_)),
            Self::Or(_) => false,
        };
        let text = part.text(setup);
        if bare { text } else { format!("({text})") }
    }

    /// Describes the expression in English, without an initial capital or a full stop.
    pub fn sentence(&self, setup: &Setup) -> String {
        let all = |parts: &[Self], word: &str| {
            let parts: Vec<String> = parts.iter().map(|part| part.sentence(setup)).collect();
            parts.join(word)
        };
        match self {
            Self::And(parts) => all(parts, ", and "),
            Self::Or(parts) => format!("either {}", all(parts, ", or ")),
            Self::Not(part) => part.negated_sentence(setup),
            Self::Ever(part) => saga_words::history(part, true, setup)
                .unwrap_or_else(|| format!("at some step {}", part.sentence(setup))),
            Self::Atom(atom) => {
                saga_words::sentence(atom, true, setup).unwrap_or_else(|| atom.sentence(setup))
            }
        }
    }

    /// Describes the opposite of the expression, moving the negation into its conditions.
    fn negated_sentence(&self, setup: &Setup) -> String {
        let all = |parts: &[Self], word: &str| {
            let parts: Vec<String> = parts.iter().map(|it| it.negated_sentence(setup)).collect();
            parts.join(word)
        };
        match self {
            Self::And(parts) => format!("either {}", all(parts, ", or ")),
            Self::Or(parts) => all(parts, ", and "),
            Self::Not(part) => part.sentence(setup),
            Self::Ever(part) => saga_words::history(part, false, setup)
                .unwrap_or_else(|| format!("there is no step at which {}", part.sentence(setup))),
            Self::Atom(atom) => saga_words::sentence(atom, false, setup)
                .unwrap_or_else(|| atom.negated_sentence(setup)),
        }
    }
}

impl Atom {
    fn text(&self, setup: &Setup) -> String {
        match self {
            Self::AtEnd => "at end".into(),
            Self::Is(predicate, ids) if ids.is_empty() => predicate.word().into(),
            Self::Is(predicate, ids) => format!("{}({})", predicate.word(), listed(ids, setup)),
            Self::Decided(decision, None) => format!("decided({})", decision.name()),
            Self::Decided(decision, Some(id)) => {
                format!("decided({}) by {}", decision.name(), setup.name(*id))
            }
            Self::State(id, state) => {
                format!("state({}) = {}", setup.name(*id), state.replace(' ', "_"))
            }
            Self::Holds(property) => format!("holds({property})"),
            Self::Violated(None) => "violated".into(),
            Self::Violated(Some(property)) => format!("violated({property})"),
            Self::Compare(left, comparison, right) => {
                format!("{} {} {}", left.text(setup), comparison.sign(), right.text(setup))
            }
        }
    }

    fn sentence(&self, setup: &Setup) -> String {
        match self {
            Self::AtEnd => "the run has ended".into(),
            Self::Is(predicate, ids) if ids.is_empty() => {
                format!("some process {}", predicate.words(true))
            }
            Self::Is(predicate, ids) => {
                let set: ProcessSet = ids.iter().copied().collect();
                format!("{} {}", setup.display_names(set), predicate.words(set.len() == 1))
            }
            Self::Decided(decision, by) => {
                let subject = by.map_or("some process", |id| setup.display_name(id));
                let verb = match decision {
                    Decision::Commit => "committed",
                    Decision::Abort => "aborted",
                };
                format!("{subject} has {verb}")
            }
            Self::State(id, state) => format!("{} is in state {state}", setup.display_name(*id)),
            Self::Holds(property) => format!("{} holds", with_name(property)),
            Self::Violated(None) => "some property is violated".into(),
            Self::Violated(Some(property)) => format!("{} is violated", with_name(property)),
            Self::Compare(left, comparison, right) => {
                let (left, right) = (left.words(setup), right.words(setup));
                format!("{left} {} {right}", comparison.words())
            }
        }
    }

    fn negated_sentence(&self, setup: &Setup) -> String {
        match self {
            Self::AtEnd => "the run has not ended".into(),
            Self::Is(predicate, ids) if ids.is_empty() => {
                format!("no process {}", predicate.words(true))
            }
            Self::Is(predicate, ids) => {
                let set: ProcessSet = ids.iter().copied().collect();
                format!("{} {}", setup.display_names(set), predicate.negated_words(set))
            }
            Self::Decided(decision, by) => {
                let verb = decision.past_tense(ProtocolFamily::AtomicCommit);
                match by {
                    Some(id) => format!("{} has not {verb}", setup.display_name(*id)),
                    None => format!("no process has {verb}"),
                }
            }
            Self::State(id, state) => {
                format!("{} is not in state {state}", setup.display_name(*id))
            }
            Self::Holds(property) => format!("{} does not hold", with_name(property)),
            Self::Violated(None) => "no property is violated".into(),
            Self::Violated(Some(property)) => format!("{} is not violated", with_name(property)),
            Self::Compare(left, comparison, right) => {
                let (left, right) = (left.words(setup), right.words(setup));
                format!("{left} {} {right}", comparison.opposite().words())
            }
        }
    }
}

fn with_name(id: &str) -> String {
    ProtocolFamily::AtomicCommit.property_label(id)
}

fn listed(ids: &[ProcessId], setup: &Setup) -> String {
    let names: Vec<&str> = ids.iter().map(|id| setup.name(*id)).collect();
    names.join(", ")
}

impl Predicate {
    /// Returns the verb phrase saying that the predicate is false for at least one of `subjects`.
    fn negated_words(self, subjects: ProcessSet) -> String {
        let (be, auxiliary) = match subjects.len() {
            1 => ("is not", "does not"),
            2 => ("are not both", "do not both"),
            _ => ("are not all", "do not all"),
        };
        let plural = self.words(false);
        match plural.strip_prefix("are ") {
            Some(adjective) => format!("{be} {adjective}"),
            None => format!("{auxiliary} {plural}"),
        }
    }

    const fn words(self, one: bool) -> &'static str {
        match (self, one) {
            (Self::Blocked, true) => "is blocked",
            (Self::Blocked, false) => "are blocked",
            (Self::InDoubt, true) => "is in doubt",
            (Self::InDoubt, false) => "are in doubt",
            (Self::Up, true) => "is up",
            (Self::Up, false) => "are up",
            (Self::Down, true) => "is down",
            (Self::Down, false) => "are down",
            (Self::Locks, true) => "holds locks",
            (Self::Locks, false) => "hold locks",
            (Self::Knows, true) => "knows the outcome",
            (Self::Knows, false) => "know the outcome",
        }
    }
}

impl Comparison {
    const fn opposite(self) -> Self {
        match self {
            Self::Equal => Self::NotEqual,
            Self::NotEqual => Self::Equal,
            Self::Less => Self::AtLeast,
            Self::AtMost => Self::More,
            Self::More => Self::AtMost,
            Self::AtLeast => Self::Less,
        }
    }

    const fn words(self) -> &'static str {
        match self {
            Self::Equal => "is",
            Self::NotEqual => "is not",
            Self::Less => "is less than",
            Self::AtMost => "is at most",
            Self::More => "is more than",
            Self::AtLeast => "is at least",
        }
    }
}

impl Counter {
    const fn words(self) -> &'static str {
        match self {
            Self::Messages => "number of messages",
            Self::Delivered => "number of delivered messages",
            Self::Delays => "number of message delays",
            Self::ForcedWrites => "number of forced writes",
            Self::LazyWrites => "number of lazy writes",
            Self::Lost => "number of lost messages",
            Self::Repeated => "number of repeated messages",
            Self::BlockedTicks => "number of ticks spent blocked",
            Self::DoubtTicks => "number of ticks spent in doubt",
            Self::LockTicks => "number of ticks spent holding locks",
            Self::Steps => "number of steps",
            Self::Ticks => "time in ticks",
            Self::Faults => "number of faults",
        }
    }
}

impl Number {
    /// Returns source text that [`Number::parse`] accepts.
    pub fn text(&self, setup: &Setup) -> String {
        match self {
            Self::Literal(value) => value.to_string(),
            Self::Participants => "N".into(),
            Self::Counted(counter, None) => counter.word().into(),
            Self::Counted(counter, Some(id)) => format!("{}({})", counter.word(), setup.name(*id)),
            Self::Add(left, right) => format!("{} + {}", left.text(setup), right.factor(setup)),
            Self::Subtract(left, right) => {
                format!("{} - {}", left.text(setup), right.factor(setup))
            }
            Self::Multiply(left, right) => match (&**left, &**right) {
                (Self::Literal(times), Self::Participants) => format!("{times}N"),
                (_, Self::Multiply(..)) => {
                    format!("{} * ({})", left.factor(setup), right.text(setup))
                }
                _ => format!("{} * {}", left.factor(setup), right.factor(setup)),
            },
        }
    }

    /// Formats the number as an operand, with parentheses around a sum.
    fn factor(&self, setup: &Setup) -> String {
        let text = self.text(setup);
        match self {
            Self::Add(..) | Self::Subtract(..) => format!("({text})"),
            _ => text,
        }
    }

    /// Returns the number in words: `the number of messages for C`.
    pub fn words(&self, setup: &Setup) -> String {
        match self {
            Self::Counted(counter, None) => format!("the {}", counter.words()),
            Self::Counted(counter, Some(id)) => {
                format!("the {} for {}", counter.words(), setup.display_name(*id))
            }
            Self::Participants => format!("N ({})", setup.participants),
            other => other.text(setup),
        }
    }
}
