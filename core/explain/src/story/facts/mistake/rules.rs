//! The right rule of each mistake. The wrong rule is the mistake's name.
//!
//! The table is separate from the protocols' metadata, so that the page's first load does not
//! include it.

use super::Rules;

/// The rules of each protocol's mistakes, by the id of the protocol.
pub(super) const RULES: &[(&str, &[Rules])] = &[
    ("2pc", TWO_PHASE),
    ("2pc-replicated", REPLICATED),
    ("3pc", THREE_PHASE),
    ("paxos-commit", PAXOS_COMMIT),
    ("saga-orchestrated", ORCHESTRATED),
    ("saga-choreographed", CHOREOGRAPHED),
    ("kv", STORE),
    ("kv-read-committed", MULTIVERSION),
];

const TWO_PHASE: &[Rules] = &[
    Rules {
        id: "M1",
        right: "Log “prepare”, then vote YES",
        safeguard: "Participants log their vote on disk before they send YES.",
        question: "What if they sent YES first?",
    },
    Rules {
        id: "M2",
        right: "Log “commit”, then send COMMIT",
        safeguard: "The coordinator logs its decision on disk before it sends COMMIT.",
        question: "What if it sent COMMIT first?",
    },
    Rules {
        id: "M3",
        right: "Remember it until everyone has acknowledged it",
        safeguard: "The coordinator remembers a commit until every participant has acknowledged it.",
        question: "What if it forgot at once?",
    },
    Rules {
        id: "M4",
        right: "After voting YES, keep asking for the decision",
        safeguard: "A participant that has voted YES never decides alone: it keeps asking for the decision.",
        question: "What if it aborted alone?",
    },
    Rules {
        id: "M5",
        right: "Commit only if all vote YES",
        safeguard: "The coordinator commits only if every participant has voted YES.",
        question: "What if a majority were enough?",
    },
    Rules {
        id: "M6",
        right: "Log the list of databases, then send VOTE-REQ",
        safeguard: "The coordinator logs the list of participants before it asks for their votes.",
        question: "What if it didn’t log the list?",
    },
    Rules {
        id: "M7",
        right: "Lock the rows in doubt again before serving anyone",
        safeguard: "After a restart, a participant in doubt takes its locks again before it serves anyone.",
        question: "What if it didn’t take them?",
    },
    Rules {
        id: "M24",
        right: "Give no answer until the decision is made",
        safeguard: "The coordinator gives no answer about the outcome while it is still collecting votes.",
        question: "What if it answered early?",
    },
    Rules {
        id: "M25",
        right: "Finish recovering, then send ACK",
        safeguard: "A restarted participant acknowledges no decision until it has read its log.",
        question: "What if it acknowledged anyway?",
    },
    Rules {
        id: "M26",
        right: "Resend the decision until it is acknowledged",
        safeguard: "The coordinator resends its decision after an error, until it is acknowledged.",
        question: "What if an error counted as an ACK?",
    },
    Rules {
        id: "M27",
        right: "Leave read-only participants out of the second phase",
        safeguard: "The coordinator leaves read-only participants out of the second phase.",
        question: "What if it waited for them?",
    },
    Rules {
        id: "M31",
        right: "After voting YES, keep asking for the decision",
        safeguard: "A participant that has voted YES commits only when it is told to, because the decision may be to abort.",
        question: "What if it committed alone?",
    },
    Rules {
        id: "M32",
        right: "Abort if a vote is missing",
        safeguard: "The coordinator aborts if a vote is missing.",
        question: "What if silence counted as YES?",
    },
    Rules {
        id: "M33",
        right: "Log “commit”, then send ACK",
        safeguard: "Participants log a commit before they acknowledge it.",
        question: "What if they sent ACK first?",
    },
    Rules {
        id: "M36",
        right: "Keep sending COMMIT until every database has acknowledged it",
        safeguard: "The coordinator never takes back a commit: it resends COMMIT until every participant has acknowledged it.",
        question: "What if it aborted instead?",
    },
    Rules {
        id: "M37",
        right: "Skip a branch whose votes are still being collected",
        safeguard: "The recovery scan leaves a prepared branch alone while its votes are being collected.",
        question: "What if it rolled that branch back?",
    },
];

const REPLICATED: &[Rules] = &[
    Rules {
        id: "M38",
        right: "Vote YES only once a majority has stored “prepare”",
        safeguard: "A leader votes YES only once a majority of its group has stored the prepare record.",
        question: "What if it voted first?",
    },
    Rules {
        id: "M39",
        right: "Ask a majority, and adopt the newest log",
        safeguard: "A new leader asks a majority for their logs, and adopts the newest.",
        question: "What if it kept its own?",
    },
];

const THREE_PHASE: &[Rules] = &[
    Rules {
        id: "M8",
        right: "Elect a new coordinator, which asks for everyone’s state",
        safeguard: "After a timeout, participants elect a new coordinator, which asks for their states before it decides.",
        question: "What if each decided alone?",
    },
    Rules {
        id: "M9",
        right: "Never abort after sending PRE-COMMIT",
        safeguard: "The coordinator does not abort after it has sent PRE-COMMIT, even if an acknowledgement is missing.",
        question: "What if it aborted?",
    },
    Rules {
        id: "M10",
        right: "Obey only the newest leader",
        safeguard: "Participants ignore an old coordinator once a new one has taken over.",
        question: "What if they listened to it?",
    },
    Rules {
        id: "M13",
        right: "After a restart, only ask for the outcome",
        safeguard: "A participant that has restarted only asks for the outcome, and does not help to decide it.",
        question: "What if it helped to decide?",
    },
    Rules {
        id: "X10",
        right: "Commit if “pre-commit” is in the log",
        safeguard: "A coordinator that restarts with “pre-commit” in its log commits, as a participant may already have done.",
        question: "What if it aborted?",
    },
    Rules {
        id: "M34",
        right: "Send PRE-COMMIT to the others first, then commit",
        safeguard: "Before a new leader commits, it sends PRE-COMMIT to the participants that lack it.",
        question: "What if it committed at once?",
    },
];

const PAXOS_COMMIT: &[Rules] = &[
    Rules {
        id: "M10",
        right: "Refuse a ballot older than the one promised",
        safeguard: "Acceptors keep their promise to ignore older ballots.",
        question: "What if they broke that promise?",
    },
    Rules {
        id: "M11",
        right: "Log each vote and promise, then answer",
        safeguard: "Acceptors log each vote and promise on disk before they answer.",
        question: "What if they answered first?",
    },
    Rules {
        id: "M12",
        right: "Propose Abort for a missing vote",
        safeguard: "A leader proposes Abort for a vote that the answering majority does not report.",
        question: "What if it proposed YES?",
    },
    Rules {
        id: "M35",
        right: "Propose the reported votes, and Abort only for a missing one",
        safeguard: "A new leader proposes the votes that the acceptors report, because they may have been chosen.",
        question: "What if it ignored them?",
    },
];

const ORCHESTRATED: &[Rules] = &[
    Rules {
        id: "M14",
        right: "Log each request’s key, and skip a repeat",
        safeguard: "Services log each request’s key, so a repeated request has no second effect.",
        question: "What if there were no keys?",
    },
    Rules {
        id: "M15",
        right: "Give the undo a key of its own",
        safeguard: "A compensation has a key of its own, so it is not taken for a repeat of its step.",
        question: "What if they shared a key?",
    },
    Rules {
        id: "M16",
        right: "Log the step and its key in one transaction",
        safeguard: "Services log a change and its key in one transaction.",
        question: "What if the key were logged later?",
    },
    Rules {
        id: "M17",
        right: "Log a tombstone for an early undo, and refuse the step if it comes late",
        safeguard: "A compensation that finds nothing to undo leaves a tombstone, which refuses the step if it comes late.",
        question: "What if it left no tombstone?",
    },
    Rules {
        id: "M18",
        right: "Undo that step too, in case it happened",
        safeguard: "The orchestrator also undoes a step that got no reply, in case it happened.",
        question: "What if it skipped that step?",
    },
    Rules {
        id: "M19",
        right: "Undo the steps from last to first",
        safeguard: "The orchestrator undoes the steps from last to first.",
        question: "What if it began with the first?",
    },
    Rules {
        id: "M20",
        right: "Retry it until it succeeds, or alert an operator",
        safeguard: "The orchestrator retries a compensation until it succeeds, or hands the saga to an operator.",
        question: "What if it gave up silently?",
    },
    Rules {
        id: "M22",
        right: "Mark the stock as pending until the order ends",
        safeguard: "An unfinished order marks its stock as pending (a semantic lock), so no other order relies on it.",
        question: "What if there were no lock?",
    },
    Rules {
        id: "M23",
        right: "Retry every step after the pivot until it succeeds",
        safeguard: "The orchestrator retries every step after the pivot until it succeeds.",
        question: "What if it gave up?",
    },
    Rules {
        id: "X16",
        right: "Log the progress on disk before each request",
        safeguard: "The orchestrator logs its progress on disk, and continues from there after a restart.",
        question: "What if it logged nothing?",
    },
    Rules {
        id: "M28",
        right: "Wait for the step to end, then undo it",
        safeguard: "A compensation waits until its step has ended.",
        question: "What if it didn’t wait?",
    },
    Rules {
        id: "M29",
        right: "Refuse a step that was already undone",
        safeguard: "A service refuses a repeated request for a step that it has already undone.",
        question: "What if it reported success?",
    },
    Rules {
        id: "M30",
        right: "After a restart, resume every unfinished saga",
        safeguard: "After a restart, the orchestrator resumes the saga from its log.",
        question: "What if it didn’t resume?",
    },
];

const CHOREOGRAPHED: &[Rules] = &[
    Rules {
        id: "M21",
        right: "Log the event with its step (an outbox), and publish it from there",
        safeguard: "Services log each event with its change (an outbox), and publish it until it is received.",
        question: "What if there were no outbox?",
    },
    Rules {
        id: "M14",
        right: "Log each handled event (an inbox), and skip a repeat",
        safeguard: "Services log each event that they handle (an inbox), so a repeated event has no second effect.",
        question: "What if there were no inbox?",
    },
];

const STORE: &[Rules] = &[
    Rules {
        id: "no locks",
        right: "Lock each row, and hold the lock until the outcome",
        safeguard: "Transactions lock what they read and write, and hold the locks until their outcome.",
        question: "What if there were no locks?",
    },
    Rules {
        id: "M7",
        right: "Lock the rows in doubt again before serving anyone",
        safeguard: "After a restart, a shard takes the locks of a transaction in doubt again before it serves anyone.",
        question: "What if it didn’t take them?",
    },
    Rules {
        id: "early release",
        right: "Hold the locks until the decision",
        safeguard: "Shards hold their locks until they learn the decision.",
        question: "What if they released them early?",
    },
];

const MULTIVERSION: &[Rules] = &[Rules {
    id: "no read wait",
    right: "Wait for the outcome of a prepared writer that started earlier",
    safeguard: "A reader waits for the outcome of a prepared writer that started before it.",
    question: "What if it didn’t wait?",
}];
