//! Display labels for log records. Their names cannot be reworded, because they are part of a run's digest.

use alloc::{borrow::Cow, format};

/// The prefix and suffix of a saga record's name, and the suffix that replaces them.
const PATTERNS: [(&str, &str, &str); 6] = [
    ("", " and its key", " + key"),
    ("", " and its event", " + event"),
    ("", " without a key", ", no key"),
    ("the key of ", "", " key"),
    ("the refusal of ", "", " refused"),
    ("the tombstone of ", "", " tombstone"),
];

/// Returns the label to show for the log record with this name, such as `payment declined`.
pub fn record(name: &str) -> Cow<'_, str> {
    match name {
        "the refusal of ReserveInventory" => "reservation refused".into(),
        "the refusal of ChargePayment" => "payment declined".into(),
        "the refusal of CreateShipment" => "shipment refused".into(),
        _ => {
            let label = PATTERNS.iter().find_map(|(prefix, suffix, ending)| {
                let step = name.strip_prefix(prefix)?.strip_suffix(suffix)?;
                Some(format!("{step}{ending}"))
            });
            label.map_or(Cow::Borrowed(name), Cow::Owned)
        }
    }
}
