//! Continues a store's run with the retries of the transactions that aborted.

use alloc::vec::Vec;

use coordinator_engine::{
    analysis::{history::Transaction, verdict::Verdict},
    event::Event,
    program::{SetupExt, Workload},
    scenario::{Notes, Scenario},
    simulate::{edited, in_order, simulate_to_end},
    trace::Trace,
};
use coordinator_protocols::protocol::{Level, ProcessId, ProcessSet};

use crate::story::{
    facts::faults::faults,
    outcome::{Ending, store::Store},
};

/// A replay in which aborted transactions run again after all others, and commit.
///
/// ```
/// # use coordinator_protocols::protocol::Level;
/// # use coordinator_engine::{scenario::entry, simulate::{at_level, simulate}};
/// # use coordinator_explain::story::Retry;
///
/// let lost = simulate(&entry("kv-lost-update").expect("it is in the library").scenario());
/// let snapshot = at_level(&lost, Level::Snapshot).expect("it is a store's run").draft.build().expect("it is valid");
/// let retry = Retry::of(&simulate(&snapshot)).expect("T2 is refused");
/// assert!(retry.scenario().script_text().is_some_and(|script| script.contains("T3: retry T2")));
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Retry {
    scenario: Scenario,
    clients: ProcessSet,
    cursor: u32,
}

impl Retry {
    /// Retries each aborted transaction that fits in the script and then commits.
    ///
    /// Returns `None` if there is no such transaction, or unless the run is one of a built-in store
    /// that has finished without an anomaly.
    pub fn of(trace: &Trace) -> Option<Self> {
        let run = settled(trace)?;
        let mut replay = None;
        let mut clients = ProcessSet::EMPTY;
        for client in run.aborted() {
            if let Some(longer) = with_retry(replay.as_ref().unwrap_or(trace), client) {
                replay = Some(longer);
                clients.insert(client);
            }
        }

        let replay = replay?;
        let first = run.history.transactions.len();
        let begins =
            |event: &Event| matches!(event, Event::Sent { from, .. } if from.index() == first);
        let cursor = (0..replay.len()).find(|step| replay.events_of(*step).iter().any(begins))?;
        Some(Self { scenario: replay.scenario, clients, cursor })
    }

    /// Returns a run without the retries that end its script, which other rules may not need.
    ///
    /// Returns `None` if it has none, if a fault involves one, or unless the run has finished
    /// without an anomaly.
    pub fn removed_from(trace: &Trace) -> Option<Trace> {
        let shorter = trace.setup.workload()?.without_retries()?;
        settled(trace)?;
        replayed(trace, &trace.scenario, shorter)
    }

    /// Returns the replayed run.
    pub const fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns the clients of the original run whose transactions are retried.
    pub const fn clients(&self) -> ProcessSet {
        self.clients
    }

    /// Returns the cursor of the replay just before the first retry begins.
    pub const fn cursor(&self) -> u32 {
        self.cursor
    }
}

/// Returns the run of a built-in store in which every transaction has ended, and nothing is wrong.
fn settled(trace: &Trace) -> Option<Store<'_>> {
    Level::of(&trace.setup)?;
    let verdict = Verdict::at(trace, trace.len());
    Store::of(trace, &verdict)
        .filter(|run| run.harm.is_none() && Ending::of(trace, &verdict).is_settled())
}

/// Replays a run with one more retry. Returns `None` unless it commits, and the other transactions
/// end as before.
fn with_retry(trace: &Trace, client: ProcessId) -> Option<Trace> {
    let ordered = in_order(trace)?;
    let longer = Workload::of(&ordered.setup())?.with_retry(client.index())?;
    let replay = replayed(trace, &ordered, longer)?;

    let before = settled(trace)?.history;
    let after = settled(&replay)?.history;
    let is_kept = before.transactions.iter().zip(&after.transactions).all(|(old, new)| {
        let has_committed = before.committed().contains(old.client);
        old.outcome == new.outcome && (!has_committed || values(old) == values(new))
    });
    (is_kept && after.retried().contains(client)).then_some(replay)
}

fn values(transaction: &Transaction) -> Vec<Option<i64>> {
    transaction.statements.iter().map(|statement| statement.value).collect()
}

/// Runs `scenario` with another script. Returns `None` unless it has as many faults as the
/// `original` run.
fn replayed(original: &Trace, scenario: &Scenario, workload: Workload) -> Option<Trace> {
    // The number of clients determines the ids of the shards, so the faults must be converted.
    let scripted = scenario.draft().with_workload(workload).ok()?;
    let converted = edited(scenario, |draft| {
        *draft = scripted;
        draft.notes = Notes::default();
    });

    let replay = simulate_to_end(&converted.draft.build().ok()?).0.named_like(original);
    (faults(&replay) == faults(original)).then_some(replay)
}
