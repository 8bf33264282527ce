//! Decides whether one name reverses another.

use super::{CHARGE, HOLD, NOTIFY, Name, READ, RECORD, is_in};

/// Pairs of verbs of which either undoes the other.
const ANTONYMS: [(&str, &str); 11] = [
    ("debit withdraw", "credit deposit"),
    ("add", "remove subtract"),
    ("increment increase", "decrement decrease reduce"),
    ("enable", "disable"),
    ("attach", "detach"),
    ("open", "close"),
    ("start launch", "stop"),
    ("grant", "revoke"),
    ("freeze", "thaw"),
    ("suspend pause", "resume"),
    ("hold reserve allocate", "free"),
];

fn are_antonyms(one: &str, other: &str) -> bool {
    let negates = |one: &str, other: &str| {
        other.len() > 3 && ["un", "de", "dis"].iter().any(|it| one.strip_prefix(it) == Some(other))
    };
    let opposes = |one, other| {
        negates(one, other) || ANTONYMS.iter().any(|it| is_in(it.0, one) && is_in(it.1, other))
    };
    opposes(one, other) || opposes(other, one)
}

impl Name {
    /// Returns whether this name's verb is the usual opposite of a step's verb.
    pub(crate) fn is_opposite_of(&self, step: &Self) -> bool {
        let pairs = [
            ("refund credit", CHARGE),
            ("reservation booking", HOLD),
            ("void", "authorize authorise hold"),
            ("release unreserve restock unlock deallocate deprovision unassign cancel", HOLD),
            ("delete remove cancel deregister destroy terminate reject", RECORD),
        ];
        pairs.into_iter().any(|(undo, act)| self.has(undo) && step.verb_in(act))
    }

    /// Returns whether the names differ only in a pair of antonyms, as `DebitTarget` and
    /// `CreditTarget` do.
    pub(crate) fn mirrors(&self, step: &Self) -> bool {
        let mut differences = self.stem.iter().zip(&step.stem).filter(|(one, other)| one != other);
        self.stem.len() == step.stem.len()
            && differences.next().is_some_and(|(one, other)| are_antonyms(one, other))
            && differences.next().is_none()
    }

    /// Returns whether this name undoes the thing that a step's name is about, rather than a part
    /// of it or a thing beside it. `CancelCarRental` does so for `BookRental`, but
    /// `DeleteClusterLogs` does not for `CreateCluster`.
    pub(crate) fn has_object_of(&self, step: &Self) -> bool {
        let is_noun = |word: &&String| {
            !is_in("payment order reservation booking all only again retry", word)
                && !word.starts_with(char::is_numeric)
        };
        let is_report = self.stem.last().is_some_and(|it| is_in(READ, it) || is_in(NOTIFY, it));
        !is_report && self.subject.iter().rfind(is_noun).is_none_or(|it| step.subject.contains(it))
    }

    /// Returns whether this name only lifts a hold on money that a step may already have taken.
    pub(crate) fn cannot_return(&self, step: &Self) -> bool {
        let is_taken = step.is_money() && (step.has("capture") || step.confirms());
        is_taken && !self.has("refund reverse revert credit return")
    }

    /// Returns whether the name undoes everything, as `Rollback` and `CompensateTransaction` do.
    pub(crate) fn undoes_all(&self) -> bool {
        self.has("rollback compensate compensation undo revert")
            && self.undone.iter().all(|it| is_in("all transaction saga change everything run", it))
    }

    pub(crate) fn has_verb_of(&self, other: &Self) -> bool {
        self.has_verb() && self.verb == other.verb
    }

    /// Returns whether another name has all the words of this one.
    pub(crate) fn is_part_of(&self, other: &Self) -> bool {
        self.shared_words(other) == self.stem.len()
    }

    /// Returns the number of words that two names share, in any language.
    pub(crate) fn shared_words(&self, other: &Self) -> usize {
        self.stem.iter().filter(|it| other.stem.contains(it)).count()
    }
}
