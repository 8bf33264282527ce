//! Classifies the arguments of a call by their names, or else by their texts.

use std::collections::BTreeSet;

use super::{FAILURE, Name, UNDO, is_in};

/// The things of which a saga has its own, unlike an account or a product.
const REQUESTS: &str =
    "key order request saga transaction booking reservation payment transfer trip";
const IDS: &str = "id ref reference";
/// The words that, like [`IDS`], end the names of ids and places.
const PLACES: &str = "uuid guid sku number account wallet seat room cluster host bucket table queue \
    warehouse depot store site location region zone branch tenant shard";
/// The words that can follow a place without changing its meaning.
const SUFFIXES: &str = "name code";
/// The words in the name of an id that each call may have its own value of.
const PER_CALL: &str =
    "trace span correlation deduplication idempotency message attempt retry sequence";
/// The words that end the names of values which are neither ids nor places.
const DETAILS: &str = "reason cause error status action operation op command method function \
    expression sql amount total price cost cent quantity qty count delta currency text note comment \
    description subject memo timeout delay second ttl timestamp at";
const DIRECTIONS: &str = "from to source target origin destination src dst sender recipient payer \
    payee debit credit";
/// The words that, like [`FAILURE`] and [`UNDO`], describe a rollback.
const OUTCOMES: &str =
    "timeout timed released refunded reverted reversed voided undone compensated rolled";

/// Returns whether a name, such as `order_id`, is that of a value which identifies a request.
pub(crate) fn is_key_name(name: &str) -> bool {
    match &Name::new(name).words[..] {
        [thing] => is_in(REQUESTS, thing),
        [thing, last] if last == "key" => is_in(REQUESTS, thing) || thing == "idempotency",
        [thing, last] => is_in(REQUESTS, thing) && is_in(IDS, last),
        _ => false,
    }
}

/// Returns whether the noun that ends a name is in one of some lists.
fn ends_in(name: &Name, lists: &[&str]) -> bool {
    let is_suffix = |word: &str| {
        is_in(SUFFIXES, word) || is_in(DIRECTIONS, word) || word.starts_with(char::is_numeric)
    };
    let noun = name.words.iter().chain(&name.clause).rfind(|word| !is_suffix(word));
    noun.is_some_and(|noun| lists.iter().any(|list| is_in(list, noun)))
}

/// Returns whether a name is known to be that of an id or a place.
pub(crate) fn is_place_name(name: &str) -> bool {
    let parsed = Name::new(name);
    (ends_in(&parsed, &[IDS, PLACES]) || Name::mentions(name, "businesskey"))
        && !parsed.has(PER_CALL)
}

/// Returns whether a compensation may need an argument of this name, besides the key of its
/// request, to find what its step has done.
pub(crate) fn may_locate_request(name: &str) -> bool {
    may_name_place(name) && !is_key_name(name)
}

/// Returns whether a name may be that of an id or a place, on which a step and its compensation
/// must agree. Any name may, unless it is known to mean something else.
pub(crate) fn may_name_place(name: &str) -> bool {
    let parsed = Name::new(name);
    !ends_in(&parsed, &[DETAILS])
        && !parsed.has(PER_CALL)
        && !Name::mentions(name, "statemachinearn clienttoken requesttoken")
}

/// Returns whether a name is that of one end of a transfer, which a compensation may reverse.
pub(crate) fn is_direction_name(name: &str) -> bool {
    Name::new(name).has(DIRECTIONS)
}

/// Returns whether a text is a reason or a status, such as `Order 7 failed` or `CANCELLED`. A key
/// such as `order-7:undo` is neither.
pub(crate) fn is_reason(text: &str) -> bool {
    let is_prose = text.contains(' ') || text.chars().all(|it| it.is_alphabetic() || it == '_');
    let Name { words, clause, .. } = Name::new(text);
    let is_outcome = |word: &String| [FAILURE, UNDO, OUTCOMES].iter().any(|it| is_in(it, word));
    is_prose && words.iter().chain(&clause).any(is_outcome)
}

/// Returns the parts of a text that may each be an id or a place: the segments of a URL, or else
/// the text without a sign.
fn segments(text: &str) -> impl Iterator<Item = &str> {
    let is_url = text.starts_with('/') || text.contains("://");
    let is_flag = |it: &str| is_in("true false null", &it.to_lowercase());
    let all = text.split(move |it| is_url && "/?&=".contains(it));
    all.map(|it| it.trim_start_matches('-')).filter(move |it| !it.is_empty() && !is_flag(it))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it: char| !it.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// The texts of a call, for the comparison of values whose names do not say what they are.
pub(crate) struct Targets<'a> {
    segments: BTreeSet<&'a str>,
    words: BTreeSet<&'a str>,
}

impl<'a> Targets<'a> {
    pub(crate) fn new(texts: impl IntoIterator<Item = &'a str>) -> Self {
        let segments: BTreeSet<&str> = texts.into_iter().flat_map(segments).collect();
        Self { words: segments.iter().copied().flat_map(words).collect(), segments }
    }

    /// Returns whether a text may have an id or a place that the call lacks. A reason has none, and
    /// neither has a key that only adds a word for undoing, as `undo-7` does to `7`.
    pub(crate) fn lacks(&self, text: &str) -> bool {
        let is_derived = |text: &str| {
            words(text).any(is_reason)
                && words(text).all(|word| self.words.contains(word) || is_reason(word))
        };
        segments(text).any(|it| !self.segments.contains(it) && !is_reason(it) && !is_derived(it))
    }
}
