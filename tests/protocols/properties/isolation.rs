//! The multiversion store under every kind of fault, against a definition of snapshot isolation that shares no code
//! with the core. `ISOLATION_RUNS` sets the number of runs of each level, and `--nocapture` prints what they covered.
#![cfg(not(playground))]

mod definition;
mod runs;

use std::collections::{BTreeMap, BTreeSet};

use coordinator_engine::{
    analysis::verdict::Verdict,
    event::Event,
    fault::{FAULTS, FaultKind, Target},
    scenario::{Draft, Link},
    trace::Trace,
};
use coordinator_protocols::protocol::{Decision, Note, OutcomeStatus, Role};
use coordinator_tests::draft;

use definition::{Access, History};
use runs::{observe, runs};

const RUNS: usize = 600;

fn count() -> usize {
    std::env::var("ISOLATION_RUNS").map_or(RUNS, |it| it.parse().expect("it is a number"))
}

/// Checks atomic commit, the core's own verdict and the level's promise on runs with one to three shards.
fn sweep(variant: &str, promise: impl Fn(&History, usize) -> bool) -> Coverage {
    let mut coverage = Coverage::default();
    for trace in runs((1..=3).map(|shards| draft(variant, shards)).collect()).take(count()) {
        let (history, link) = (observe(&trace), Link::new(trace.scenario.clone()));
        assert!(is_atomic(&trace, &history), "not atomic: {history:?}\n{link}");
        assert!(promise(&history, trace.setup.participants.into()), "{history:?}\n{link}");
        let verdict = Verdict::at(&trace, trace.len());
        assert!(verdict.violated().is_none(), "{:?}\n{link}", verdict.violated());
        coverage.add(&trace, &history);
    }
    println!("{variant}, {} runs: {coverage:?}", count());
    coverage.assert_complete();
    coverage
}

/// Returns whether every process ends a transaction as its client did, and the final rows have no aborted write and
/// are not left at their initial value by a committed one.
fn is_atomic(trace: &Trace, history: &History) -> bool {
    let all = &history.transactions;
    let agrees = |id: usize, decision| all[id].is_committed == (decision == Decision::Commit);
    let ends_agree = trace.events.iter().all(|event| match event {
        Event::Noted { note: Note::Ended { transaction, decision }, .. } => {
            agrees(usize::from(*transaction), *decision)
        }
        // A client never takes back a commit.
        Event::Changed { process, status, was } if process.index() < all.len() => {
            *was != OutcomeStatus::Decided(Decision::Commit)
                || status.outcome_status != OutcomeStatus::Decided(Decision::Abort)
        }
        _ => true,
    });
    let wrote = |id: usize, key| all[id].is_committed && all[id].written().any(|it| it == key);
    ends_agree
        && history.last.iter().all(|&(key, writer)| match writer {
            Some(id) => wrote(id, key),
            None => (0..all.len()).all(|id| !wrote(id, key)),
        })
}

/// What took effect in the runs of a sweep.
#[derive(Debug, Default)]
struct Coverage {
    faults: BTreeSet<FaultKind>,
    counts: BTreeMap<&'static str, usize>,
}

impl Coverage {
    fn add(&mut self, trace: &Trace, history: &History) {
        let taken = trace.steps.iter().filter_map(|it| it.intervention);
        let interventions = &trace.scenario.interventions;
        self.faults.extend(taken.map(|it| interventions[usize::from(it)].fault.kind()));
        let restarts = trace.events.iter().filter_map(|event| {
            let Event::Recovered { process } = event else { return None };
            Some(match trace.setup.processes[process.index()].role {
                Role::Client => "client restarts",
                Role::TimestampService => "service restarts",
                _ => "shard restarts",
            })
        });
        let commits = history.transactions.iter().filter(|it| it.is_committed).map(|_| "commits");
        let reads = history.transactions.iter().enumerate().flat_map(|(id, own)| {
            let is_foreign =
                move |it: &&Access| matches!(it, Access::Read(_, Some(by)) if *by != id);
            own.accesses.iter().filter(is_foreign).map(|_| "reads of another's write")
        });
        let rows = history.last.iter().map(|_| "final rows");
        for what in restarts.chain(commits).chain(reads).chain(rows) {
            *self.counts.entry(what).or_default() += 1;
        }
    }

    /// Checks that the sweep was not vacuous. No protocol keeps its promises after losing its log.
    fn assert_complete(&self) {
        for what in ["client restarts", "shard restarts", "reads of another's write", "final rows"]
        {
            assert!(self.counts.contains_key(what), "no {what}");
        }
        for info in FAULTS.iter().filter(|it| !matches!(it.target, Target::Log { .. })) {
            assert!(self.faults.contains(&info.kind), "no `{}`", info.id);
        }
    }
}

#[test]
fn the_global_snapshot_level_gives_snapshot_isolation_in_real_time_order() {
    let coverage = sweep("kv-snapshot", |history, _| history.is_snapshot_isolated());
    assert!(coverage.counts.contains_key("service restarts"));
}

#[test]
fn a_snapshot_per_shard_is_snapshot_isolation_on_each_shard() {
    let on_each = |history: &History, shards: usize| {
        let part = |shard| history.untimed().only(|key| key % shards == shard);
        (0..shards).all(|shard| part(shard).is_snapshot_isolated())
    };
    sweep("kv-shard-snapshot", on_each);
}

#[test]
fn read_committed_reads_its_own_or_a_committed_write() {
    let is_clean = |History { transactions: all, .. }: &History, _| {
        let accesses = all.iter().enumerate().flat_map(|(id, own)| {
            (0..).zip(&own.accesses).map(move |(place, it)| (id, &own.accesses[..place], *it))
        });
        accesses.into_iter().all(|(id, earlier, access)| match access {
            Access::Read(key, by) if earlier.contains(&Access::Write(key)) => by == Some(id),
            Access::Read(key, Some(by)) => {
                by != id && all[by].is_committed && all[by].written().any(|it| it == key)
            }
            Access::Read(_, None) | Access::Write(_) => true,
        })
    };
    sweep("kv-read-committed", is_clean);
}

/// The real-time order is left out, so that a stale but consistent snapshot does not count.
#[test]
fn the_snapshot_isolation_oracle_rejects_runs_of_the_weaker_stores() {
    let stores: [(&str, Draft); 3] = [
        ("read committed", draft("kv-read-committed", 1)),
        ("a snapshot per shard", draft("kv-shard-snapshot", 2)),
        ("no read wait", draft("kv-snapshot", 2).with_option("mistake", 1)),
    ];
    for (name, store) in stores {
        let sample = runs(vec![store]).take(RUNS);
        let rejected = sample.filter(|it| !observe(it).untimed().is_snapshot_isolated()).count();
        println!("{name}: {rejected} of {RUNS} runs rejected");
        assert!(rejected > 0, "{name}");
    }
}
