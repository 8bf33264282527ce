//! Classifies the arguments of a call by their names, or else by their texts.

use super::{FAILURE, Name, UNDO, is_in};

/// The things of which a saga has its own, unlike an account or a product.
const REQUESTS: &str =
    "key order request saga transaction booking reservation payment transfer trip";
const IDS: &str = "id ref reference";
/// The words that, like [`IDS`], end the names of ids and places.
const PLACES: &str = "uuid guid sku number account wallet warehouse depot store site location \
    region zone branch tenant seat room shard cluster host bucket table queue";
/// The words that can follow a place without changing its meaning.
const SUFFIXES: &str = "name code";
/// The words in the name of an id that each call may have its own value of.
const PER_CALL: &str =
    "trace span correlation deduplication idempotency message event attempt retry sequence";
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

/// Returns whether a name is that of an id or a place, on which a step and its compensation must
/// agree.
pub(crate) fn is_place_name(name: &str) -> bool {
    let parsed = Name::new(name);
    let is_suffix = |word: &str| {
        is_in(SUFFIXES, word) || is_in(DIRECTIONS, word) || word.starts_with(char::is_numeric)
    };
    let noun = parsed.words.iter().rfind(|word| !is_suffix(word));
    let is_place = noun.is_some_and(|noun| is_in(IDS, noun) || is_in(PLACES, noun));
    (is_place || Name::mentions(name, "businesskey")) && !parsed.has(PER_CALL)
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

/// Returns whether an argument without a name may be an id or a place. A number is usually an
/// amount, and a URL or its path names the operation.
pub(crate) fn may_be_place(text: &str) -> bool {
    let is_url = text.starts_with('/') || text.contains("://");
    !is_url && !text.parse().is_ok_and(f64::is_finite) && !is_reason(text)
}
