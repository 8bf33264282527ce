//! Well-known designs, each with its usual bugs.

/// A correct design, with the usual ways to get it wrong.
#[derive(Debug, PartialEq, Eq)]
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
pub struct Bug {
    /// The name in links and commands, such as `outbox-dual-write`.
    pub id: &'static str,
    /// The problem as a user would report it, without a full stop.
    pub symptom: &'static str,
    /// One sentence of plain text that points towards the fix.
    pub hint: &'static str,
    /// Hints that give away more and more: [`Self::hint`], the construct to use, and the edit. Code
    /// is in backticks.
    pub hints: &'static [&'static str],
    /// The source of the design, whose title is the symptom.
    pub source: &'static str,
}

macro_rules! pattern {
    ($id:literal, $name:literal, $({ $bug:literal, $symptom:literal, $hint:literal, $($more:literal),+ }),+) => {
        Pattern {
            id: $id,
            name: $name,
            symptom: [$($symptom),+][0],
            fix: include_str!(concat!("../patterns/", $id, ".design")),
            bugs: &[$(Bug {
                id: $bug,
                symptom: $symptom,
                hint: $hint,
                hints: &[$hint, $($more),+],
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
        "Save the id in a second set in the same transaction, and add a job that publishes from that set.",
        "A `transaction` saves two values or neither, and an `every` job runs again after a crash.",
        "Declare `saved outbox = {}`. Make the body of “place” `transaction { placed += id; outbox += id }`, and \
         add `every \"relay\" for id in outbox { publish PLACED(id) to Shipping; outbox -= id }`."
    }, {
        "outbox-marks-first",
        "An event vanished from the outbox",
        "Shipping can cope with a repeated event, so keep the row until the event is published.",
        "A crash can come between any two statements. The job runs again only for an id that is still in `outbox`.",
        "Make the body of “relay” `publish PLACED(id) to Shipping; outbox -= id`."
    }),
    pattern!("inbox", "Inbox", {
        "inbox-check-then-insert",
        "A deposit was credited twice",
        "Two copies can both pass the test, unless the test and the insert are one step.",
        "No other handler runs in the middle of a `transaction`, but the `if` is outside it.",
        "Make the body of DEPOSITED `transaction { if id in inbox { return }; inbox += id; credits += 1 }`."
    }, {
        "inbox-marks-first",
        "A deposit was never credited",
        "The inbox row says that the work is done, so the two must commit together.",
        "A crash keeps all of a `transaction` or none of it, but `credits += 1` is outside it.",
        "Make the body of DEPOSITED `transaction { if id in inbox { return }; inbox += id; credits += 1 }`."
    }),
    pattern!("idempotency-key", "Idempotency key", {
        "idempotency-key-not-passed-on",
        "A customer was charged twice",
        "Only Bank knows whether it has charged, so give it a way to recognise a retry.",
        "Pass the key to Bank, which saves the keys that it has charged. Two calls can overlap, so the test, the \
         insert and the charge belong in one `transaction`.",
        "In Api, write `call CHARGE(key)`. In Bank, declare `saved keys = {}`, and make the handler `on \
         CHARGE(key) { transaction { if key not in keys { keys += key; charges += 1 } } }`."
    }, {
        "idempotency-key-claim-never-freed",
        "A payment is stuck in progress",
        "Bank already ignores a repeated key, so a retry can safely go past an old claim.",
        "After a crash, the key stays in `begun`, so every retry returns before the `call`.",
        "Delete the line `if key in begun { return \"in progress\" }`."
    }),
    pattern!("reservation", "Reservation with expiry", {
        "reservation-trusts-payment",
        "The last seat was sold twice",
        "A hold can expire during the payment, so CONFIRM must test that the buyer still has it.",
        "Put an `if` inside the `transaction` that sells. Payments already refunds a buyer who gets no seat.",
        "In CONFIRM, sell with `if buyer in held { sold += buyer }`."
    }, {
        "reservation-refund-on-timeout",
        "A buyer got both the seat and a refund",
        "If PAY fails instead of guessing the answer, its event is delivered again.",
        "The `else` of a `call` runs when no reply comes, even if the seat was sold. Without an `else`, the \
         handler fails.",
        "Remove the `else` block, which leaves `let sold = call CONFIRM(buyer) to Seats`."
    }),
    pattern!("semantic-lock", "Semantic lock", {
        "semantic-lock-missing",
        "An order was both refunded and shipped",
        "Both sagas start from an open order, so change its state as soon as one begins.",
        "Each saga starts only `when` the order is open. Give `state` another value in the `transaction` that \
         starts it.",
        "End the transaction of “cancel” with `state = \"cancelling\"`, and that of “ship” with \
         `state = \"shipping\"`."
    }, {
        "semantic-lock-released-on-timeout",
        "A shipped order could still be cancelled",
        "The parcel may have left although no reply came, so keep the lock and ask again.",
        "The `else` of a `call` runs when no reply comes, even if the parcel was sent. Without an `else`, the job \
         fails and runs again.",
        "Remove the `else` block, which leaves `let sent = call DISPATCH to Warehouse`."
    }),
    pattern!("webhooks", "Webhooks out of order", {
        "webhooks-last-arrival-wins",
        "A cancelled subscription is active again",
        "Each webhook has a version, so App can remember the highest and ignore older ones.",
        "Keep the highest version in a `saved` value. Two handlers can overlap, so compare and save in one \
         `transaction`.",
        "In App, declare `saved seen = 0`, and make the body of CHANGED `transaction { if version > seen { status \
         = value; seen = version } }`."
    }, {
        "webhooks-fetch-then-save",
        "A freshly fetched status is out of date",
        "A slow handler can overwrite a newer answer, so compare versions in the step that saves the status.",
        "Keep the highest version in a `saved` value, and compare and save in one `transaction`. The webhook \
         carries the status of its version, so App need not fetch it.",
        "In App, declare `saved seen = 0`, and make the body of CHANGED `transaction { if version > seen { status \
         = value; seen = version } }`. Delete the handler of FETCH, which nothing calls then."
    }),
    pattern!("lease", "Leased worker", {
        "lease-outlived",
        "Two workers issued the same invoice",
        "A worker cannot know that its lease has expired, but Tasks can test the owner in FINISH.",
        "Put an `if` inside the `transaction` that issues the invoice, and `return` if the claim belongs to \
         another worker or to nobody.",
        "Start the transaction “finish” with `if owner != worker { return }`."
    }, {
        "lease-never-expires",
        "A task is claimed, but nobody works on it",
        "The owner may never come back, so Tasks needs a job that frees the claim.",
        "An `every` job with a `when` condition can run whenever the condition is true, as an expiry does.",
        "Add `every \"expire\" when owner != \"nobody\" { owner = \"nobody\" }` to Tasks."
    }),
    pattern!("cache", "Cache invalidation", {
        "cache-stale-fill",
        "A cleared cache still shows the old price",
        "Remember the highest version that EVICT has named, and refuse to cache an older one.",
        "Keep that version in a second `memory` value. An eviction can come at any moment, so test and fill in one \
         `transaction`.",
        "Declare `memory newest = 0`. Fill with `transaction { if found >= newest { cached = found } }`, and evict \
         with `transaction { cached = 0; newest = max(newest, latest) }`."
    }, {
        "cache-lost-eviction",
        "A new price never appeared",
        "The job tries again until the version is announced, so set that only after Cache has replied.",
        "An empty `else` ignores a missing reply. Without an `else`, the job fails at the `call` and runs again.",
        "Remove the `else` block, which leaves `call EVICT(latest) to Cache`."
    }),
    pattern!("optimistic-locking", "Optimistic locking", {
        "optimistic-locking-tests-first",
        "A deposit was lost despite a version check",
        "Both deposits can pass the test, unless the database tests the version in the step that writes the row.",
        "The `transaction` stands for one UPDATE, and an `if` inside it for its WHERE. This `if` is outside it.",
        "Move `if version != seen { return }` to the start of the transaction “update”."
    }, {
        "optimistic-locking-ignores-conflict",
        "A deposit was confirmed but never saved",
        "An update that matches no row has saved nothing, so the deposit must start again.",
        "The job runs again for an id that is not in `confirmed`, so `return` if the version has changed.",
        "Start the transaction “update” with `if version != seen { return }`."
    }),
    pattern!("xa-recovery", "XA recovery", {
        "xa-recovery-skips-undecided",
        "A prepared branch holds its locks forever",
        "Manager can crash before it decides, so the scan must also end a transaction that has no decision.",
        "Without a decision, no branch has committed, so the scan can abort. It must save that decision in the \
         `transaction` that looks it up, because “commit” may still be running.",
        "In the transaction “look up”, replace the `return` with `decision = \"abort\"`."
    }, {
        "xa-recovery-compares-branches",
        "A commit was rolled back, and nobody knew",
        "An operator can roll back both branches, which then agree with each other but not with the decision.",
        "FINISH returns what the branch did. The `if` must compare each reply with `outcome`.",
        "Change the condition of the report to `orders != outcome or stock != outcome`."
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
