//! Titles for the variations of library runs whose own titles state a mistake or an outcome.

/// The id of a library run, and the title of its variations.
type Title = (&'static str, &'static str);

/// The titles of fixes, by protocol. Each states the right rule where its library run states the
/// wrong one. A fix that is itself in the library needs none, and two runs with the same fix share
/// one.
pub(super) const FIXES: &[(&str, &[Title])] = &[
    ("2pc", TWO_PHASE),
    ("2pc-replicated", REPLICATED),
    ("3pc", THREE_PHASE),
    ("paxos-commit", PAXOS),
    ("saga-orchestrated", SAGAS),
    ("saga-choreographed", CHOREOGRAPHIES),
    ("kv", STORES),
];

const TWO_PHASE: &[Title] = &[
    ("m1-yes-before-force", "YES is sent after the prepare record is on disk"),
    ("m2-commit-before-force", "COMMIT is sent after the decision is on disk"),
    ("m3-forgets-commit", "A commit is remembered until all ACKs arrive"),
    ("m4-aborts-alone", "A participant in doubt does not decide alone"),
    ("m6-no-collecting-record", "Presumed commit with a collecting record"),
    ("m7-locks-lost", "Locks are reacquired after a restart"),
    ("m24-presumes-while-counting", "The coordinator presumes nothing while it counts the votes"),
    ("m25-acks-unknown", "COMMIT is acknowledged only after the log has been read"),
    ("m27-ignores-read", "A READ vote is not treated as YES"),
    ("m31-commits-alone", "A participant in doubt does not commit alone"),
    ("m32-silence-as-yes", "A missing vote does not count as YES"),
    ("m33-ack-before-force", "ACK is sent after the commit record is on disk"),
    (
        "m36-aborts-in-phase-two",
        "The coordinator resends COMMIT when a database fails in phase two",
    ),
    ("m37-scan-rolls-back-live", "The recovery scan leaves a live transaction alone"),
];

const REPLICATED: &[Title] = &[
    ("m38-yes-before-chosen", "A leader votes YES once its prepare record is replicated"),
    ("m39-stale-leader", "A new leader asks a majority"),
];

const THREE_PHASE: &[Title] = &[
    ("3pc-naive-lost-message", "An election instead of naive timeouts, one lost message"),
    ("3pc-naive-lost-ack", "The coordinator does not abort after a lost ACK"),
    ("3pc-recovered-site-votes", "A restarted participant does not take over"),
    ("3pc-without-view-rule", "With the view rule, two crashes"),
    ("3pc-recovering-coordinator-aborts", "A restarted coordinator commits after PRE-COMMIT"),
    ("m9-aborts-without-acks", "The coordinator does not abort when an ACK is missing"),
    ("m34-leader-commits-at-once", "A new leader does not commit at once"),
];

const PAXOS: &[Title] = &[
    ("course-19-2-5-as-taught", "The leader does not propose commit for everyone"),
    ("m11-answer-before-force", "An acceptor replies after its write is on disk"),
    ("m35-ignores-reported-votes", "A new leader proposes the reported votes"),
];

const SAGAS: &[Title] = &[
    ("x13-charged-twice", "A command with an idempotency key arrives twice"),
    ("m14-refunded-twice", "A compensation is idempotent"),
    ("m16-key-after-effect", "The key is stored together with the effect"),
    ("m28-undo-overtakes-work", "A compensation waits for its step"),
    ("m29-undone-says-done", "A compensated step is refused"),
    ("checkout-lost-update", "Two items and a lock"),
];

const CHOREOGRAPHIES: &[Title] = &[("m14-no-inbox", "A repeated event is skipped")];

const STORES: &[Title] = &[
    ("kv-m7-locks-lost", "A shard reacquires its locks after a restart"),
    ("kv-early-release", "Locks are kept until the decision"),
];

/// The link codes of the runs outside the library that Learn presents by a symptom, and their titles.
pub(super) const SYMPTOMS: &[Title] = &[(
    "1IlhhUAYAEXNhZ2Etb3JjaGVzdHJhdGVkAgABAggBCgUCAAEAAQIAAQALKA6ftfuLDQ",
    "A customer is charged twice",
)];

/// The titles for the scripts of stores that have no order of statements. They hold at every level
/// and in every order.
pub(super) const SCRIPTS: &[Title] = &[
    ("checkout-2pc", "Checkout with two-phase commit"),
    ("checkout-2pc-one-request", "Checkout with one request to each database"),
    ("checkout-2pc-last-item", "Two customers and one item, with two-phase commit"),
    ("checkout-2pc-queue", "Four customers order the same item"),
    ("kv-two-transactions", "Two shards and two transactions that share y"),
    ("kv-deadlock-wait-die", "Two transactions write x and y in opposite orders"),
    ("kv-deadlock-timeout", "Two transactions write x and y in opposite orders"),
    ("kv-no-locks", "Two transactions update x"),
    ("kv-dirty-read", "One transaction reads x, and its writer cannot commit"),
];
