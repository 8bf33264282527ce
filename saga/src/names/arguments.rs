//! Classifies the arguments of a call by their names.

use super::{Name, is_in};

/// The things of which a saga has its own, unlike an account or a product.
const REQUESTS: &str =
    "key order request saga transaction booking reservation payment transfer trip";
const IDS: &str = "id ref reference";
const PLACES: &str = "warehouse region location site store zone depot shard cluster host bucket \
    table queue account wallet sku";
/// The words in the name of an id that each call may have its own value of.
const PER_CALL: &str = "request idempotency correlation trace message event transaction";
const DIRECTIONS: &str = "from to source target destination src dst sender recipient";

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
    let name = Name::new(name);
    // A bare `id` may belong to anything.
    let is_id = matches!(&name.words[..], [_, .., last] if is_in(IDS, last));
    (is_id && !name.has(PER_CALL)) || name.has(PLACES)
}

/// Returns whether a name is that of one end of a transfer, which a compensation may reverse.
pub(crate) fn is_direction_name(name: &str) -> bool {
    Name::new(name).has(DIRECTIONS)
}
