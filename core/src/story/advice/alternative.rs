//! Replays a store's run at the other isolation levels, with the same order of statements.

mod outages;

use alloc::{format, string::String, vec::Vec};
use core::fmt;

use serde::Serialize;

use super::retry::Retry;
use crate::{
    analysis::{
        history::{Failure, Verb},
        verdict::Verdict,
    },
    program::Workload,
    protocol::{Level, ProcessSet},
    scenario::{Draft, Notes, Scenario},
    simulate::{
        at_level, in_order, simulate_patiently, with_timely_repairs, without_idle_interventions,
    },
    story::{
        facts::{
            faults::{fault, faults, open_repairs},
            mistake,
        },
        outcome::{
            Ending,
            store::{Flaw, Harm, Measure, Store},
        },
        replay::{Replayer, link},
        statement::disturbance::Disturbance,
        words::agree,
    },
    trace::{MessageView, Trace},
    vocabulary::commit::Keyword,
};

/// The results of one order of statements under other rules of isolation.
///
/// ```
/// use coordinator_core::{scenario::entry, simulate::simulate, story::Alternatives};
///
/// let trace = simulate(&entry("kv-lost-update").expect("it is in the library").scenario());
/// let first = Alternatives::of(&trace).expect("it is a store's run").rows.remove(0);
/// assert_eq!((&*first.name, &*first.summary), ("Read FOR UPDATE", "T2 waits; $120"));
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct Alternatives {
    /// A heading, which names the fix if the run has an anomaly and a row prevents it.
    pub heading: String,
    /// The replays. If the run has an anomaly, those that prevent it come first.
    pub rows: Vec<Alternative>,
}

/// A replay at another level, or with every read `FOR UPDATE`. It covers one order of statements, not all of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[non_exhaustive]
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
    /// Whether the row would be a fix, but its replay lacks a fault that the anomaly may need.
    #[serde(skip)]
    is_unconfirmed: bool,
    #[serde(skip)]
    policy: Option<Policy>,
}

/// The reaction of a client whose statement gets no answer in time. It follows from the store's way of ending deadlocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Policy {
    Resend,
    Abort,
}

impl Policy {
    /// Returns the policy that a run shows, if any.
    fn of(run: &Store<'_>) -> Option<Self> {
        let is_resent = |message: &MessageView| {
            message.again
                && matches!(Keyword::of(&message.name), Some(Keyword::Read | Keyword::Write))
        };
        if run.trace.messages.iter().any(is_resent) {
            return Some(Self::Resend);
        }

        let mut failures = run.history.transactions.iter().filter_map(|own| own.failure());
        let gives_up = failures
            .any(|(statement, why)| why == Failure::Timeout && statement.verb != Verb::Commit);
        gives_up.then_some(Self::Abort)
    }

    /// Names the policy in each row that shows it, if the run and its replays show both and the rows differ.
    /// A reader would otherwise attribute its effect to the level.
    fn mention(run: &Store<'_>, rows: &mut [Alternative]) {
        let all: Vec<_> = rows.iter().filter_map(|row| row.policy).chain(Self::of(run)).collect();
        let differ = rows.iter().any(|row| row.summary != rows[0].summary);
        if differ && all.contains(&Self::Resend) && all.contains(&Self::Abort) {
            for row in rows {
                row.summary += row.policy.map_or("", |policy| match policy {
                    Self::Resend => " (after a timeout, its clients first resend the request)",
                    Self::Abort => " (after a timeout, its clients abort and never resend)",
                });
            }
        }
    }
}

impl Alternatives {
    /// Replays a run of a built-in store. Returns `None` for other runs, for a single transaction, for an unfinished
    /// run without an anomaly, and for a store with a mistake other than taking no locks, whose fix is to remove it.
    ///
    /// The replays [leave out](Retry::removed_from) the run's retries.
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
        Policy::mention(&run, &mut rows);

        rows.sort_by_key(|row| (!row.is_fix, !row.is_unconfirmed));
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
        let (unconfirmed, others) =
            others.split_at(others.partition_point(|row| row.is_unconfirmed));
        [
            (&*self.heading, first),
            ("Prevents it too, but a fault of this run does not happen", unconfirmed),
            ("Not a fix", others),
        ]
        .into_iter()
        .filter(|(_, rows)| !rows.is_empty())
    }
}

fn has_faults(trace: &Trace) -> bool {
    (0..trace.len()).any(|step| fault(trace, step).is_some())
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
        let draft = outages::after_same_commits(run, &draft).unwrap_or(draft);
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
        let has_all_faults = faults(&trace) >= faults(run.trace)
            && open_repairs(&trace).len() <= open_repairs(run.trace).len();
        let deadlock = after_deadlock(&replay);
        let summary = match (flaw, result) {
            (Some(flaw), _) => flaw_summary(run, &flaw),
            (_, Ending::Violated | Ending::Anomaly) => "Goes wrong".into(),
            _ if !has_all_faults && run.harm.is_none() => "Cannot be compared".into(),
            (_, Ending::Blocked) if prevents => {
                format!("No anomaly{deadlock}, but waits for a repair")
            }
            (_, Ending::Undecided) if prevents => {
                format!("No anomaly{deadlock}, but does not finish")
            }
            (_, Ending::Blocked) => "Waits for a repair".into(),
            _ if result.is_settled() && run.harm.is_some() && !prevents => {
                let reason =
                    if has_faults(run.trace) { "with these faults" } else { "in this order" };
                format!("Allowed, but not {reason}")
            }
            _ if result.is_settled() && !needs_retry => success(run, &replay),
            _ if result.is_settled() => retry(run, &replay, victims),
            _ => "Does not finish".into(),
        };

        let caveat = if has_all_faults { "" } else { " (its replay has fewer faults)" };
        let is_fix = prevents && (has_all_faults || has_needed_faults(run, &trace));
        Some(Self {
            name: level.map_or("Read FOR UPDATE", |level| level.name_with(shards)).into(),
            result,
            summary: summary + caveat,
            link: link(&trace.scenario, &trace),
            is_fix,
            level,
            scenario: trace.scenario.clone(),
            needs_retry,
            is_unconfirmed: prevents && !is_fix,
            policy: Policy::of(&replay),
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

/// Returns whether the anomaly of a run recurs without the faults that a replay lacks.
fn has_needed_faults(run: &Store<'_>, replay: &Trace) -> bool {
    let count = |trace, kind| {
        (0..Trace::len(trace)).filter(|step| Disturbance::at(trace, *step) == Some(kind)).count()
    };
    // Equal faults cannot be told apart, so all of them count as absent if one is.
    let is_absent = |step: &u32| {
        Disturbance::at(run.trace, *step)
            .is_some_and(|kind| count(replay, kind) < count(run.trace, kind))
    };
    let absent: Vec<u32> = (0..run.trace.len()).filter(is_absent).collect();

    let anomaly = |store: &Store<'_>| store.harm.as_ref().map(|harm| harm.flaw.anomaly());
    Replayer::of(run.trace).without(&absent).is_some_and(|calm| {
        Store::of(&calm, &Verdict::at(&calm, calm.len()))
            .is_some_and(|calm| anomaly(&calm) == anomaly(run))
    })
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
    let then = right.map(|value| format!("; then {value}")).unwrap_or_default();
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
