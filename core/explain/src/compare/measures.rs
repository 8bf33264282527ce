//! Tabulates the outcomes and costs of several runs.

use alloc::{
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};

use coordinator_engine::{
    analysis::{
        costs::{ClosingWords, Counts, MeasuredCosts, Split, SplitCosts, closing_writes},
        verdict::{Occurrence, Promise, Ruling, Verdict, has_part},
    },
    program::SetupExt,
    snapshot::{ProcessView, Snapshot},
    trace::{Tick, Trace},
};
use coordinator_protocols::protocol::{Convention, Decision, Ended, ProcessSet, ProtocolFamily};

use super::{LockTimes, ModelLimit};

/// The id of the lock time that is summed over processes. Reports keep it for programs, and tables
/// leave it out, because it omits semantic locks and can rank runs against [`LONGEST_LOCK`].
pub(crate) const SUMMED_LOCKS: &str = "lock_ticks";
/// The id of the time for which other buyers wait.
const LONGEST_LOCK: &str = "longest_lock_ticks";

/// A row of the comparison, with one value per run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Measure {
    /// The stable, machine-readable id.
    pub id: &'static str,
    /// The display name.
    pub name: &'static str,
    /// The values, in the order of the runs.
    pub values: Vec<Value>,
    /// Whether the values differ.
    pub differs: bool,
}

/// The value of a measure in one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value {
    /// A non-numeric value, such as an outcome.
    Words(String),
    /// A number of messages, or of log writes.
    Count(u32),
    /// A duration in ticks.
    Ticks {
        /// The number of ticks within the run.
        count: u32,
        /// Whether the period was still open when the run was cut off, making `count` a lower
        /// bound.
        unended: bool,
    },
}

impl Value {
    /// Formats the value for a table. An open-ended duration is marked with `+`.
    pub fn text(&self) -> String {
        match self {
            Self::Words(words) => words.clone(),
            Self::Count(count) | Self::Ticks { count, unended: false } => count.to_string(),
            Self::Ticks { count, unended: true } => format!("{count}+"),
        }
    }

    /// Returns the value if it is numeric.
    pub const fn number(&self) -> Option<u32> {
        match self {
            Self::Words(_) => None,
            Self::Count(count) | Self::Ticks { count, .. } => Some(*count),
        }
    }
}

/// Returns the outcomes and costs of complete runs under a convention. Rows that differ come first.
pub fn measures(traces: &[&Trace], convention: Convention) -> Vec<Measure> {
    let runs: Vec<Run<'_>> = traces.iter().map(|trace| Run::new(trace, convention)).collect();
    let mut rows = measures_of(&runs);
    rows.retain(|row| row.id != LONGEST_LOCK || row.values.iter().any(|it| it.number().is_some()));

    let tick = |run: &Run<'_>| {
        run.outcome_tick()
            .map_or_else(|| Value::Words("not reached".into()), |at| Value::Count(at.0))
    };
    let values: Vec<Value> = runs.iter().map(tick).collect();
    let name = "Tick of the outcome";
    rows.push(Measure { id: "outcome_tick", name, differs: !alike(&values), values });
    // The tick follows the outcome, if both differ or neither does.
    rows.sort_by_key(|row| (!row.differs, !matches!(row.id, "outcome" | "outcome_tick")));
    rows
}

/// Returns the tick by which every participant has decided, or else every saga or transaction of a
/// store has an outcome. Returns `None` if one of them stays open, or none has to decide.
pub fn outcome_tick(trace: &Trace) -> Option<Tick> {
    Run::new(trace, Convention::RStar).outcome_tick()
}

/// Like [`measures`], but for display: a cost shows [its two parts](SplitCosts), as in
/// `9 + 3 ACKs = 12`, a blocked run has no delays, a wait at a [`ModelLimit`] says so, and the
/// only lock time is the [longest](LockTimes::longest).
pub fn annotated_measures(traces: &[&Trace], convention: Convention) -> Vec<Measure> {
    let costs: Vec<_> = traces.iter().map(|trace| SplitCosts::of_run(trace, convention)).collect();

    let mut rows = measures(traces, convention);
    rows.retain(|row| row.id != SUMMED_LOCKS);
    for row in rows.iter_mut().filter(|row| row.id != "outcome") {
        for ((value, trace), costs) in row.values.iter_mut().zip(traces).zip(&costs) {
            let words = ClosingWords::of(trace);
            let parts = |count: Split, name: &dyn Fn(u32) -> String| {
                (count.closing > 0).then(|| count.equation(name))
            };
            let annotated = match row.id {
                "messages" => parts(costs.messages, &|count| words.messages(count)),
                "delays" if !trace.blocked_at(trace.len()).is_empty() => Some("not known".into()),
                "delays" if value.number().is_some() => {
                    parts(costs.hops, &|count| words.hops(count))
                }
                "forced_writes" => parts(costs.writes, &closing_writes),
                "blocked" => ModelLimit::of(trace).map(|limit| limit.annotate(&value.text())),
                _ => None,
            };
            if let Some(words) = annotated {
                *value = Value::Words(words);
            }
        }
        // Equal sums can have different parts.
        row.differs = !alike(&row.values);
    }

    rows.sort_by_key(|row| !row.differs);
    rows
}

pub(crate) fn measures_of(runs: &[Run<'_>]) -> Vec<Measure> {
    let row = |id, name, value: &dyn Fn(&Run<'_>) -> Value| {
        let values: Vec<Value> = runs.iter().map(value).collect();
        Measure { id, name, differs: !alike(&values), values }
    };
    let words = |words: String| Value::Words(words);

    let common: Vec<String> =
        runs.iter().map(|run| run.outcome(ProtocolFamily::AtomicCommit.info().ended)).collect();
    let outcome =
        row("outcome", "Outcome", &|run| words(run.outcome(run.trace.scenario.info().ended())));

    let mut rows = vec![
        // A completed saga and a committed transaction count as the same outcome.
        Measure { differs: !alike(&common), ..outcome },
        row("blocked", "Blocked at the end", &|run| words(run.blocked())),
        row("verdict", "Violated", &|run| words(run.violated())),
        row("promise", "Promises", &|run| {
            let own = Promise::of(&run.trace.setup).map(Promise::summary);
            let of_family = run.family().info().promise;
            words(own.unwrap_or_else(|| of_family.into()))
        }),
        row("messages", "Messages", &|run| Value::Count(run.total.messages)),
        row("delays", "Message delays until the outcome", &|run| {
            let known = run.verdict.decisions.iter().any(Option::is_some);
            if known { Value::Count(run.total.delays) } else { words("not known".into()) }
        }),
        row("forced_writes", "Forced writes", &|run| Value::Count(run.total.forced_writes)),
        row("doubt_ticks", "Time in doubt (ticks)", &|run| {
            run.ticks(run.total.doubt_ticks, |run| run.any(ProcessView::in_doubt))
        }),
        row(SUMMED_LOCKS, "Time holding locks (ticks)", &|run| {
            run.ticks(run.total.lock_ticks, |run| run.any(|view| view.up && view.status.locks))
        }),
        row("blocked_ticks", "Time blocked (ticks)", &|run| {
            run.ticks(run.total.blocked_ticks, |run| !run.verdict.blocked.is_empty())
        }),
        row(LONGEST_LOCK, "Longest lock (ticks)", &|run| run.longest_lock()),
    ];
    if runs.iter().any(|run| run.family().info().has_steps) {
        rows.push(row(
            "semantic_lock_ticks",
            "Time during which steps can be undone (ticks)",
            &|run| {
                let count = run.total.semantic_lock_ticks;
                run.ticks(count, |run| count > 0 && !run.has_ended())
            },
        ));
    }

    rows.sort_by_key(|row| !row.differs);
    rows
}

fn alike<T: PartialEq>(values: &[T]) -> bool {
    values.windows(2).all(|pair| pair[0] == pair[1])
}

/// A run at its end.
pub(crate) struct Run<'a> {
    pub(crate) trace: &'a Trace,
    snapshot: Snapshot,
    pub(crate) verdict: Verdict,
    total: Counts,
}

impl<'a> Run<'a> {
    pub(crate) fn new(trace: &'a Trace, convention: Convention) -> Self {
        let end = trace.len();
        Self {
            trace,
            snapshot: trace.snapshot(end),
            verdict: Verdict::at(trace, end),
            total: MeasuredCosts::of(trace, end, convention).total,
        }
    }

    fn family(&self) -> ProtocolFamily {
        self.trace.scenario.info().family
    }

    /// Returns the processes that committed, that aborted, and that have yet to decide.
    pub(crate) fn decided(&self) -> [ProcessSet; 3] {
        let setup = &self.trace.setup;
        let deciders = if self.family().info().participants_decide {
            setup.workers()
        } else {
            setup.leaders()
        };

        let with = |decision: Option<Decision>| -> ProcessSet {
            let made = deciders.into_iter().filter(|id| {
                let made = self.verdict.decisions[id.index()];
                made == decision && (made.is_some() || has_part(self.trace, &self.snapshot, *id))
            });
            made.collect()
        };
        [with(Some(Decision::Commit)), with(Some(Decision::Abort)), with(None)]
    }

    fn outcome_tick(&self) -> Option<Tick> {
        let [committed, aborted, open] = self.decided();
        let deciders = committed.union(aborted);
        if deciders.is_empty() || !open.is_empty() {
            return None;
        }

        // A verdict keeps each first decision, so a binary search finds the last of them.
        let cursors: Vec<u32> = (0..=self.trace.len()).collect();
        let first = cursors.partition_point(|cursor| {
            let decisions = Verdict::at(self.trace, *cursor).decisions;
            deciders.into_iter().any(|id| decisions[id.index()].is_none())
        });
        cursors.get(first).map(|cursor| self.trace.at(*cursor))
    }

    /// Describes the outcome: one word if it is unanimous, and the individual decisions otherwise.
    fn outcome(&self, ended: Ended) -> String {
        let setup = &self.trace.setup;
        let words = [ended.commit, ended.abort, ended.open];
        let some: Vec<_> =
            words.into_iter().zip(self.decided()).filter(|(_, who)| !who.is_empty()).collect();
        match *some {
            [] => "nothing to decide".into(),
            [(word, _)] => word.into(),
            _ => {
                let said =
                    some.iter().map(|(word, who)| format!("{word}: {}", setup.display_names(*who)));
                said.collect::<Vec<_>>().join("; ")
            }
        }
    }

    fn blocked(&self) -> String {
        if self.trace.blocked_until < self.trace.len() {
            return "not computed".into();
        }
        match self.verdict.blocked {
            ProcessSet::EMPTY => "no process".into(),
            blocked => self.trace.setup.display_names(blocked),
        }
    }

    /// Describes the rules that a design's run leaves pending, if there are any.
    pub(crate) fn undecided_rules(&self) -> Option<&str> {
        self.trace.design_run()?;
        Some(&self.verdict.properties.iter().find(|it| it.ruling == Ruling::Pending)?.why)
    }

    fn violated(&self) -> String {
        if let Some(it) = self.verdict.violated() {
            if !self.trace.setup.kind().has_decisions() {
                return it.why.clone();
            }
            return format!("{}: {}", it.id, it.name);
        }

        if let Some(why) = self.undecided_rules() {
            return format!("nothing so far. {why}");
        }
        match Occurrence::allowed(self.trace, self.trace.len()).first() {
            Some(it) => format!("nothing that it promises, but it has {}", it.anomaly.phrase()),
            None => "nothing".into(),
        }
    }

    fn longest_lock(&self) -> Value {
        match LockTimes::longest(self.trace) {
            Some((_, LockTimes { locked, .. })) => {
                Value::Ticks { count: locked.ticks().unwrap_or(0), unended: locked.is_open() }
            }
            None => Value::Words("not measured".into()),
        }
    }

    fn any(&self, holds: impl Fn(&ProcessView) -> bool) -> bool {
        self.snapshot.processes.iter().any(holds)
    }

    fn has_ended(&self) -> bool {
        let mut leaders = self.trace.setup.leaders().into_iter();
        leaders.all(|id| self.verdict.decisions[id.index()].is_some())
    }

    fn ticks(&self, count: u32, goes_on: impl Fn(&Self) -> bool) -> Value {
        Value::Ticks { count, unended: goes_on(self) }
    }
}
