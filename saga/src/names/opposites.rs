//! Decides whether one name reverses another.

use super::{
    CHARGE, CONNECTIVES, FAILURE, FILLERS, HOLD, NOTIFY, Name, READ, RECORD, REMOVE, UNDO, VAGUE,
    is_in, is_verb,
};

/// Words that a compensation's name may add to its step's without changing what it does.
const NEUTRAL: &str = "order issue process execute perform run all only again retry failed";
/// Words that undo any action, unlike `refund` or `restock`.
const ANY_UNDO: &str = "cancel compensate reverse revert rollback undo";
/// Words for a payment, which stand for each other.
const PAYMENT: &str = "payment pay charge debit bill billing capture card fund money withdraw \
    authorize authorise authorization";
/// Fillers that may instead make a name that of a query, as in `ReleaseStockStatus`.
const STATUS: &str = "status state";
/// Fillers that make the next word the occasion of an action, as in `PaymentForCancellation`.
const PREPOSITIONS: &str = "for on in with after as";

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

/// Returns whether a word is a number, or a filler that neither asks nor adds a second action.
fn is_padding(word: &str) -> bool {
    (is_in(FILLERS, word) && !is_in(STATUS, word) && word != "and")
        || word.starts_with(char::is_numeric)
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
            && !self.added_words(step).any(|word| is_in(STATUS, word))
    }

    /// Returns the verb in a name that only says which action it undoes, as `CompensateDebit` does.
    pub(crate) fn undone_verb(&self) -> Option<&str> {
        let [undoing, action] = &self.words[..] else { return None };
        let verb = if action == "withdrawal" { "withdraw" } else { action };
        (is_in(ANY_UNDO, undoing) && is_verb(verb) && !is_in(UNDO, verb)).then_some(verb)
    }

    /// Returns whether this name undoes an action that a step's name mentions.
    pub(crate) fn undoes_word_of(&self, step: &Self) -> bool {
        self.undone_verb().is_some_and(|verb| step.has_word(verb))
    }

    /// Returns whether this name undoes the action that is a step's verb.
    pub(crate) fn undoes_verb_of(&self, step: &Self) -> bool {
        self.undone_verb().is_some_and(|verb| step.verb.as_deref() == Some(verb))
    }

    /// Returns whether this name undoes the opposite of a step's verb, as `ReverseDebit` does for
    /// `CreditReceiver`.
    pub(crate) fn undoes_opposite_of(&self, step: &Self) -> bool {
        self.undone_verb()
            .zip(step.verb.as_deref())
            .is_some_and(|(one, other)| are_antonyms(one, other))
    }

    /// Returns whether this name undoes the thing that a step's name is about, rather than a thing
    /// beside it, as `DeleteCustomer` would for `CreateOrder`.
    pub(crate) fn has_object_of(&self, step: &Self) -> bool {
        let is_noun = |word: &&String| {
            !is_in("payment order reservation booking all only again retry", word)
                && !word.starts_with(char::is_numeric)
        };
        let is_report = self.stem.last().is_some_and(|it| is_in(READ, it) || is_in(NOTIFY, it));
        !is_report && self.subject.iter().rfind(is_noun).is_none_or(|it| step.subject.contains(it))
    }

    /// Returns whether this name adds exactly one word for undoing to a step's name, and otherwise
    /// only synonyms and neutral words. Any other word may ask or negate, as in `CanCancelHotel` and
    /// `CancelRefund`.
    pub(crate) fn only_undoes(&self, step: &Self) -> bool {
        let is_synonym = |word: &str| {
            let is_participle =
                |ending| word.strip_suffix(ending).is_some_and(|verb| step.has_word(verb));
            let is_payment = is_in(PAYMENT, word) || (word == "credit" && self.has("card"));
            is_participle("d")
                || is_participle("ed")
                || (step.is_money() && is_payment)
                || (step.verb_in(HOLD) && is_in("hold lock", word))
        };
        let is_known = |word: &str| {
            is_synonym(word) || is_in(NEUTRAL, word) || is_in(VAGUE, word) || is_padding(word)
        };

        let verb = self.verb.as_deref().filter(|verb| is_in(REMOVE, verb));
        let undoes = |word: &str| is_in(UNDO, word) || Some(word) == verb;
        let (undoing, others): (Vec<_>, Vec<_>) =
            self.added_words(step).partition(|word| undoes(word));
        let [undoing] = undoing[..] else { return false };
        others.into_iter().all(is_known) && self.is_action(undoing, step)
    }

    /// Returns whether a word says what this name's task does. After another verb or a preposition
    /// it may not, as in `BillCancellation`, unless it follows a step's whole name, as in
    /// `BookHotelRollback`.
    fn is_action(&self, action: &str, step: &Self) -> bool {
        let lead = || self.words.iter().take_while(|word| *word != action);
        let is_occasion = lead().any(|word| is_in(PREPOSITIONS, word) && !step.has_word(word));
        let has_other_verb = lead().any(|word| is_verb(word) && !is_in(NEUTRAL, word));
        let repeats_step = lead().filter(|word| !is_in(FILLERS, word)).eq(&step.stem)
            && lead().last().is_none_or(|word| word != "to");
        !is_occasion && (!has_other_verb || repeats_step)
    }

    /// Returns whether this name's final clause, if it has one, names only a step and a failure.
    /// Any of `all_steps` may be what has failed, as in `CancelHotelOnPaymentFailure`. Another word
    /// may ask or negate, as in `CancelHotelOnErrorDryRun`.
    pub(crate) fn has_plain_clause(&self, step: &Self, all_steps: &[&Self]) -> bool {
        self.clause.split(|word| is_in(CONNECTIVES, word)).all(|phrase| {
            let is_cause = phrase.last().is_some_and(|word| is_in(FAILURE, word));
            let steps = if is_cause { all_steps } else { &[step] };
            phrase.iter().all(|word| {
                is_in(FAILURE, word)
                    || is_padding(word)
                    || steps
                        .iter()
                        .any(|named| named.has_word(word) || named.subject.contains(word))
            })
        })
    }

    fn has_word(&self, word: &str) -> bool {
        self.words.iter().any(|own| own == word)
    }

    /// Returns the words of this name that a step's name lacks.
    fn added_words(&self, step: &Self) -> impl Iterator<Item = &str> {
        self.words.iter().map(String::as_str).filter(|word| !step.has_word(word))
    }

    /// Returns whether this name only lifts a hold on money that a step may already have taken.
    pub(crate) fn cannot_return(&self, step: &Self) -> bool {
        let is_taken = step.is_money() && (step.has("capture") || step.confirms());
        is_taken && !self.has("refund reverse revert credit return")
    }

    /// Returns whether the name undoes everything, as `Rollback` and `CompensateTransaction` do.
    pub(crate) fn undoes_all(&self) -> bool {
        let mut lead = self.words.iter().take_while(|word| !is_in(UNDO, word));
        self.has("rollback compensate compensation undo revert")
            && self.stem.len() == self.undone.len() + 1
            && !self.has(STATUS)
            && !lead.any(|word| is_in(PREPOSITIONS, word))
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
