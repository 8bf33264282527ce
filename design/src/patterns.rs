//! Well-known designs, each with its usual bugs.

/// A correct design, with the usual ways to get it wrong.
#[derive(Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Pattern {
    /// The name in links and commands, such as `outbox`.
    pub id: &'static str,
    /// The name that is shown.
    pub name: &'static str,
    /// The symptom of the pattern's first bug.
    pub symptom: &'static str,
    /// The source of the correct design.
    pub fix: &'static str,
    /// The incorrect designs, which have the same rules.
    pub bugs: &'static [Bug],
}

/// A design that breaks a rule of its [`Pattern`].
#[derive(Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Bug {
    /// The name in links and commands, such as `outbox-dual-write`.
    pub id: &'static str,
    /// The problem as a user would report it, without a full stop.
    pub symptom: &'static str,
    /// One sentence of plain text that points towards the fix.
    pub hint: &'static str,
    /// The source of the design.
    pub source: &'static str,
}

macro_rules! pattern {
    ($id:literal, $name:literal, $({ $bug:literal, $symptom:literal, $hint:literal }),+) => {
        Pattern {
            id: $id,
            name: $name,
            symptom: [$($symptom),+][0],
            fix: include_str!(concat!("../patterns/", $id, ".design")),
            bugs: &[$(Bug {
                id: $bug,
                symptom: $symptom,
                hint: $hint,
                source: include_str!(concat!("../patterns/", $bug, ".design")),
            }),+],
        }
    };
}

/// Every pattern, in teaching order.
pub static PATTERNS: &[Pattern] = &[
    pattern!("outbox", "Outbox", {
        "outbox-dual-write",
        "An order was placed but never shipped",
        "Save the id in a second set in the same transaction, and add a job that publishes from that set."
    }, {
        "outbox-marks-first",
        "An event vanished from the outbox",
        "Shipping can cope with a repeated event, so keep the row until the event is published."
    }),
    pattern!("inbox", "Inbox", {
        "inbox-check-then-insert",
        "A deposit was credited twice",
        "Two copies can both pass the test, unless the test and the insert are one step."
    }, {
        "inbox-marks-first",
        "A deposit was never credited",
        "The inbox row says that the work is done, so the two must commit together."
    }),
    pattern!("idempotency-key", "Idempotency key", {
        "idempotency-key-not-passed-on",
        "A customer was charged twice",
        "Only Bank knows whether it has charged, so give it a way to recognise a retry."
    }, {
        "idempotency-key-claim-never-freed",
        "A payment is stuck in progress",
        "Bank already ignores a repeated key, so a retry can safely go past an old claim."
    }),
    pattern!("reservation", "Reservation with expiry", {
        "reservation-trusts-payment",
        "The last seat was sold twice",
        "A hold can expire during the payment, so CONFIRM must test that the buyer still has it."
    }, {
        "reservation-refund-on-timeout",
        "A buyer got both the seat and a refund",
        "If PAY fails instead of guessing the answer, its event is delivered again."
    }),
    pattern!("semantic-lock", "Semantic lock", {
        "semantic-lock-missing",
        "An order was both refunded and shipped",
        "Both sagas start from an open order, so change its state as soon as one begins."
    }, {
        "semantic-lock-released-on-timeout",
        "A shipped order could still be cancelled",
        "The parcel may have left although no reply came, so keep the lock and ask again."
    }),
    pattern!("webhooks", "Webhooks out of order", {
        "webhooks-last-arrival-wins",
        "A cancelled subscription is active again",
        "Each webhook has a version, so App can remember the highest and ignore older ones."
    }, {
        "webhooks-fetch-then-save",
        "A freshly fetched status is out of date",
        "A slow handler can overwrite a newer answer, so compare versions in the step that saves the status."
    }),
    pattern!("lease", "Leased worker", {
        "lease-outlived",
        "Two workers issued the same invoice",
        "A worker cannot know that its lease has expired, but Tasks can test the owner in FINISH."
    }, {
        "lease-never-expires",
        "A task is claimed, but nobody works on it",
        "The owner may never come back, so Tasks needs a job that frees the claim."
    }),
    pattern!("cache", "Cache invalidation", {
        "cache-stale-fill",
        "A cleared cache still shows the old price",
        "Remember the highest version that EVICT has named, and refuse to cache an older one."
    }, {
        "cache-lost-eviction",
        "A new price never appeared",
        "The job tries again until the version is announced, so set that only after Cache has replied."
    }),
];

/// Returns the pattern that an id belongs to, and the bug if the id names one.
pub fn find_pattern(id: &str) -> Option<(&'static Pattern, Option<&'static Bug>)> {
    PATTERNS.iter().find_map(|pattern| {
        let bug = pattern.bugs.iter().find(|bug| bug.id == id);
        (pattern.id == id || bug.is_some()).then_some((pattern, bug))
    })
}

/// Returns the source of the pattern or bug with this id.
pub fn pattern_source(id: &str) -> Option<&'static str> {
    find_pattern(id).map(|(pattern, bug)| bug.map_or(pattern.fix, |bug| bug.source))
}
