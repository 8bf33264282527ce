//! Replays a store's run at the other isolation levels, with the same order of statements.

use alloc::{format, string::String, vec::Vec};
use core::fmt;

use coordinator_engine::{
    analysis::{history::Failure, verdict::Verdict},
    fault::Fault,
    program::Workload,
    scenario::{Draft, Notes, Scenario},
    simulate::{
        at_level, in_order, simulate_patiently, with_timely_repairs, without_idle_interventions,
    },
    trace::Trace,
};
use coordinator_protocols::protocol::{Level, ProcessSet};
use serde::Serialize;

use super::retry::Retry;
use crate::story::{
    facts::{
        faults::{fault, fault_steps},
        mistake,
    },
    outcome::{
        Ending,
        store::{Flaw, Harm, Measure, Store},
    },
    replay::link,
    words::agree,
};

/// The results of one order of statements under other rules of isolation.
///
/// ```
/// use coordinator_engine::{scenario::entry, simulate::simulate};
/// use coordinator_explain::story::Alternatives;
///
/// let trace = simulate(&entry("kv-lost-update").expect("it is in the library").scenario());
/// let first = Alternatives::of(&trace).expect("it is a store's run").rows.remove(0);
/// assert_eq!((&*first.name, &*first.summary), ("Read FOR UPDATE", "T2 waits; $120"));
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Alternatives {
    /// A heading, which names the fix if the run has an anomaly and a row prevents it.
    pub heading: String,
    /// The replays. If the run has an anomaly, those that prevent it come first.
    pub rows: Vec<Alternative>,
}

/// A replay at another level, or with every read `FOR UPDATE`. It covers one order of statements, not all of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Alternative {
    /// The name of the level, or `Read FOR UPDATE`.
    pub name: String,
    /// The kind of outcome.
    pub result: Ending,
    /// The outcome in a few words, such as `T2 must retry`.
    pub summary: String,
    /// A link to the replay.
    pub link: String,
    /// Whether the original run has an anomaly that these rules prevent, in this order and in every other.
    #[serde(rename = "fixes")]
    pub is_fix: bool,
    #[serde(skip)]
    level: Option<Level>,
    #[serde(skip)]
    scenario: Scenario,
    #[serde(skip)]
    needs_retry: bool,
}

impl Alternatives {
    /// Replays a run of a built-in store. Returns `None` for other runs, for a single transaction, for an unfinished
    /// run without an anomaly, and for a store with a mistake other than taking no locks, whose fix is to remove it.
    ///
    /// The replays [leave out](Retry::removed_from) the run's retries, and its faults. If a fault has changed who
    /// commits, what is read or who waits, there are only the rows that fix an anomaly. They keep the faults only if the anomaly needs them.
    pub fn of(trace: &Trace) -> Option<Self> {
        let first_attempts = Retry::removed_from(trace);
        let trace = first_attempts.as_ref().unwrap_or(trace);
        let verdict = Verdict::at(trace, trace.len());
        let run = Store::of(trace, &verdict)?;
        // No level cures blocking, although a replay may avoid it by chance.
        if run.harm.is_none() && !Ending::of(trace, &verdict).is_settled() {
            return None;
        }
        if run.history.transactions.len() < 2 || mistake::has_bug(trace) {
            return None;
        }

        // A fault falls elsewhere at another level, which would then get the blame for it.
        let calm = if has_faults(trace) { without_faults(trace) } else { None };
        let calm_run =
            calm.as_ref().and_then(|calm| Store::of(calm, &Verdict::at(calm, calm.len())));
        let is_changed =
            has_faults(trace) && calm_run.as_ref().is_none_or(|calm| !is_alike(&run, calm));
        if is_changed && run.harm.is_none() {
            return None;
        }
        let run = calm_run.filter(|calm| has_same_harm(&run, calm)).unwrap_or(run);
        let trace = run.trace;

        let plain = |level| match level {
            Level::ShardSnapshot if trace.setup.participants == 1 => Level::Snapshot,
            _ => level,
        };
        let levels = Level::ALL
            .into_iter()
            .filter(|level| plain(*level) == *level && *level != plain(run.level));
        let levels = levels.filter_map(|level| Some((Some(level), at_level(trace, level)?.draft)));
        let drafts = with_locking_reads(&run).map(|draft| (None, draft)).into_iter().chain(levels);
        let mut rows: Vec<_> =
            drafts.filter_map(|(level, draft)| Alternative::of(&run, level, draft)).collect();
        rows.retain(|row| row.is_fix || !is_changed);
        if rows.is_empty() {
            return None;
        }
        rows.sort_by_key(|row| !row.is_fix);
        let levels = || rows.iter().filter(|row| row.is_fix && row.level.is_some());
        let finished = || levels().filter(|row| row.result.is_settled());
        let needs_retry = finished().next().is_some() && finished().all(|row| row.needs_retry);
        let retry = if needs_retry { " and retry" } else { "" };
        let locks = rows.iter().any(|row| row.is_fix && row.level.is_none());
        let heading = match (locks, levels().any(|row| row.level > Some(run.level))) {
            (true, true) => format!("The fix: lock the reads, or raise the level{retry}"),
            (true, false) => "The fix: lock the reads".into(),
            (false, true) => format!("The fix: raise the level{retry}"),
            (false, false) => "The same order under other rules".into(),
        };
        Some(Self { heading, rows })
    }

    /// Returns the rows under the heading, and then those that are not the fix that it names.
    pub fn parts(&self) -> (&[Alternative], &[Alternative]) {
        let fixes = self.rows.iter().take_while(|row| row.is_fix).count();
        self.rows.split_at(if fixes == 0 { self.rows.len() } else { fixes })
    }

    /// Returns the rows in groups, each with its heading. No group is empty.
    pub fn groups(&self) -> impl Iterator<Item = (&str, &[Alternative])> {
        let (first, others) = self.parts();
        [(&*self.heading, first), ("Not a fix", others)]
            .into_iter()
            .filter(|(_, rows)| !rows.is_empty())
    }
}

/// Returns whether a run has a fault. A shard's refusal is part of the workload, like a vote.
fn has_faults(trace: &Trace) -> bool {
    fault_steps(trace).any(|step| !matches!(fault(trace, step), Some(Fault::Fail { .. })))
}

/// Replays the order of a run's statements with only its refusals.
fn without_faults(trace: &Trace) -> Option<Trace> {
    let mut draft = in_order(trace)?.draft();
    draft.interventions.retain(|it| matches!(it.fault, Fault::Fail { .. }));
    Some(simulate_patiently(&draft.build().ok()?).0.named_like(trace))
}

fn has_same_harm(run: &Store<'_>, calm: &Store<'_>) -> bool {
    let anomaly = |store: &Store<'_>| store.harm.as_ref().map(|harm| harm.flaw.anomaly());
    anomaly(run) == anomaly(calm)
}

/// Returns whether two runs have the same anomaly, commits and reads. Without an anomaly, the same
/// statements must also wait.
fn is_alike(run: &Store<'_>, calm: &Store<'_>) -> bool {
    let statements = |store: &Store<'_>| -> Vec<_> {
        let all = store.history.transactions.iter().flat_map(|own| &own.statements);
        let waits = |waited_for: ProcessSet| run.harm.is_none() && !waited_for.is_empty();
        all.map(|it| (it.value, it.read_from, waits(it.waited_for))).collect()
    };
    has_same_harm(run, calm)
        && run.history.committed() == calm.history.committed()
        && statements(run) == statements(calm)
}

/// Returns the run with every read `FOR UPDATE`, if that locks anything new.
fn with_locking_reads(run: &Store<'_>) -> Option<Draft> {
    if run.level == Level::NoIsolation {
        return None;
    }

    let ordered = in_order(run.trace)?;
    let plain = Workload::of(&ordered.setup())?;
    let locking = plain.with_reads_for_update(|_, _, _| true);
    if locking == plain {
        return None;
    }
    let draft = Draft { notes: Notes::default(), ..ordered.draft() }.with_workload(locking).ok()?;
    Some(with_timely_repairs(draft, run.trace))
}

impl Alternative {
    fn of(run: &Store<'_>, level: Option<Level>, draft: Draft) -> Option<Self> {
        let (trace, _) = simulate_patiently(&draft.build().ok()?);
        let trace = without_idle_interventions(trace)?.named_like(run.trace);
        let verdict = Verdict::at(&trace, trace.len());
        let replay = Store::of(&trace, &verdict)?;
        let result = Ending::of(&trace, &verdict);
        let is_anomaly = replay.harm.is_some() && result != Ending::Violated;
        let result = if is_anomaly { Ending::Anomaly } else { result };
        let victims = victims(run, &replay);
        let shards = trace.setup.participants;

        // One order that ends well does not show that a level is enough. Locking every read is as
        // strong as any level.
        let is_enough = |harm: &Harm| match (level, harm.flaw.anomaly()) {
            (Some(level), Some(anomaly)) => anomaly.is_prevented_by(level, shards),
            (level, _) => level.is_none_or(|level| level == Level::Serialisable),
        };
        let flaw = Flaw::even_if_blocked(&trace, &verdict);
        let has_ended =
            result.is_settled() || matches!(result, Ending::Blocked | Ending::Undecided);
        let prevents = has_ended && flaw.is_none() && run.harm.as_ref().is_some_and(is_enough);

        let needs_retry =
            !victims.is_empty() || (run.harm.is_none() && !replay.aborted().is_empty());
        let deadlock = after_deadlock(&replay);
        let summary = match (flaw, result) {
            (Some(flaw), _) => flaw_summary(run, &flaw),
            (_, Ending::Violated | Ending::Anomaly) => "Goes wrong".into(),
            (_, Ending::Blocked) if prevents => {
                format!("No anomaly{deadlock}, but waits for a repair")
            }
            (_, Ending::Undecided) if prevents => {
                format!("No anomaly{deadlock}, but does not finish")
            }
            _ if result.is_settled() && run.harm.is_some() && !prevents => {
                "Allowed, but not in this order".into()
            }
            _ if result.is_settled() && !needs_retry => success(run, &replay),
            _ if result.is_settled() => retry(run, &replay, victims),
            _ => "Does not finish".into(),
        };

        Some(Self {
            name: level.map_or("Read FOR UPDATE", |level| level.name_with(shards)).into(),
            result,
            summary,
            link: link(&trace.scenario, &trace),
            is_fix: prevents,
            level,
            scenario: trace.scenario.clone(),
            needs_retry,
        })
    }

    /// Returns the level, or `None` if the level is the run's own and the reads are `FOR UPDATE`.
    pub const fn level(&self) -> Option<Level> {
        self.level
    }

    /// Returns the replayed run.
    pub const fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns whether a transaction aborts because of another one, or although it commits in the original run.
    pub const fn needs_retry(&self) -> bool {
        self.needs_retry
    }
}

/// Returns the clients that abort in a replay, except those that a fault aborts in both runs.
fn victims(run: &Store<'_>, replay: &Store<'_>) -> ProcessSet {
    let is_fault = |failure: Failure| matches!(failure, Failure::Refused(_) | Failure::Crash(_));
    let all = replay.history.transactions.iter();
    let doomed =
        all.filter(|transaction| transaction.failure().is_some_and(|(_, why)| is_fault(why)));
    let doomed: ProcessSet = doomed.map(|transaction| transaction.client).collect();
    replay.aborted().without(doomed.intersection(run.aborted()))
}

/// Names the flaw of a replay, and says whether the run has the same one.
fn flaw_summary(run: &Store<'_>, flaw: &Flaw) -> String {
    let own = run.harm.as_ref().and_then(|harm| harm.flaw.anomaly());
    let same = flaw.anomaly().filter(|anomaly| own == Some(*anomaly));
    same.map_or_else(|| flaw.label(), |anomaly| format!("Same {}", anomaly.name()))
}

/// Says who must retry in a replay, and gives the correct value if every serial order agrees on it.
fn retry(run: &Store<'_>, replay: &Store<'_>, victims: ProcessSet) -> String {
    let retried: ProcessSet = replay.history.committed().into_iter().chain(victims).collect();
    // The serial orders are those of the clients that commit in the original run.
    let right = match &run.harm {
        Some(Harm { measure: Some(measure), .. }) if retried == run.history.committed() => {
            measure.expected_text(run)
        }
        _ => None,
    };
    let then = right.map_or_default(|value| format!("; then {value}"));
    // Without an anomaly the row compares outcomes, so a client that it leaves out would seem to
    // commit.
    let who = if run.harm.is_some() { victims } else { replay.aborted() };
    format!("{} must retry{}{then}", replay.clients(who), after_deadlock(replay))
}

/// Returns the words that report a replay's deadlock, or nothing if it has none.
fn after_deadlock(replay: &Store<'_>) -> &'static str {
    let mut failures = replay.history.transactions.iter().filter_map(|own| own.failure());
    if failures.any(|(_, why)| why == Failure::Deadlock) { " after a deadlock" } else { "" }
}

/// Says who waits in a replay without harm, and gives the number that the original run is about.
fn success(run: &Store<'_>, replay: &Store<'_>) -> String {
    let all = replay.history.transactions.iter();
    let waiters = all.filter(|transaction| {
        transaction.statements.iter().any(|statement| !statement.waited_for.is_empty())
    });
    let waiters: ProcessSet = waiters.map(|transaction| transaction.client).collect();

    let changed = replay.changed();
    let measure = match &run.harm {
        Some(harm) => harm.measure.clone(),
        // A bare number is ambiguous if the script has several keys.
        None if changed.len() == 1 && replay.history.rows.len() == 1 => {
            Some(Measure::Final(changed))
        }
        None => None,
    };
    let value = measure.as_ref().and_then(|measure| measure.text(replay));

    let lead = match (&measure, &value) {
        _ if !waiters.is_empty() => {
            format!("{} wait{}", replay.clients(waiters), agree(waiters, "s", ""))
        }
        (Some(Measure::Seen(reads)), Some(value)) => {
            return format!("{} sees {value}", replay.trace.setup.display_name(reads[0].0));
        }
        _ => replay.commits(),
    };
    value.map_or_else(|| lead.clone(), |value| format!("{lead}; {value}"))
}

/// Formats the heading, and each row with its link.
impl fmt::Display for Alternatives {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let width = self.rows.iter().map(|row| row.name.len()).max().unwrap_or_default();
        for (heading, rows) in self.groups() {
            writeln!(f, "{heading}:")?;
            for Alternative { name, summary, link, .. } in rows {
                writeln!(f, "  {name:<width$}  {summary}\n  {:width$}  {link}", "")?;
            }
        }
        Ok(())
    }
}
