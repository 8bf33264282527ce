//! The cost of a commit or an abort in each protocol, measured on simulated runs under one counting
//! convention.
//!
//! Timeouts grow with the network's latencies. The time includes every write before its end, even
//! one that the convention does not count.

mod growth;
mod headline;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use coordinator_engine::{
    analysis::{
        costs::{ClosingWords, Split, SplitCosts},
        formulas,
    },
    registry::ProtocolId,
    scenario::{Draft, Environment, Latency, Link, View, entry},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::compare::{CustomerWait, LockTimes};
use coordinator_protocols::{
    num::bounded,
    protocol::{Described, Role, WorkOutcome},
    vocabulary::replication,
};

use super::labels;
use crate::routes::{
    compare::cost::{CostSettings, Count, FEWEST, Latencies, OPTIONAL, Time},
    variants::offered_for,
};
pub(crate) use growth::Growth;
pub(crate) use headline::headline;

/// The timeout, in hops that each follow a forced write. No process waits that long in a run
/// without faults.
const TIMEOUT_HOPS: u32 = 5;
/// The time for which processes may retry without progress, in timeouts.
const PATIENCE_TIMEOUTS: u32 = 10;

/// The rows of replicated 2PC, and of the Lab's template for parallel commits.
pub(crate) const REPLICATED: &str = replication::ID;
pub(crate) const PARALLEL_COMMITS: &str = "parallel-commits";

/// A variant that can have a row.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Contender {
    pub(crate) variant: &'static str,
    pub(crate) name: &'static str,
    /// The name on a narrow chart.
    pub(crate) short_name: &'static str,
}

impl Contender {
    /// Returns the variants that the settings show.
    pub(crate) fn shown(settings: CostSettings) -> impl Iterator<Item = &'static Self> {
        CONTENDERS.iter().filter(move |row| !row.is_optional() || settings.has(row.variant))
    }

    pub(crate) fn is_optional(&self) -> bool {
        OPTIONAL.contains(&self.variant)
    }

    /// Returns the variant's run without faults, with any number of participants.
    fn draft(&self) -> Draft {
        if self.variant == PARALLEL_COMMITS {
            return entry("parallel-commits-commit")
                .expect("it is in the library")
                .scenario()
                .draft();
        }
        let (protocol, variant) =
            ProtocolId::variant(offered_for(self.variant)).expect("it is built in");
        Draft { options: protocol.info().options_of(variant), ..Draft::new(protocol, FEWEST) }
    }

    pub(crate) fn is_paxos_commit(&self) -> bool {
        let protocol = ProtocolId::variant(offered_for(self.variant));
        protocol.is_some_and(|(protocol, _)| protocol.info().id == "paxos-commit")
    }

    /// Returns the most participants that the model has.
    fn most_participants(&self) -> u8 {
        self.draft().info().participants.1
    }

    /// Returns the reason why a way of counting would favour the variant or wrong it, if there is one.
    fn incomparable(&self, count: Count) -> Option<&'static str> {
        let is_parallel = self.variant == PARALLEL_COMMITS;
        match count {
            Count::RStar if self.is_paxos_commit() || is_parallel => {
                Some("it is modelled without acknowledgements")
            }
            Count::GrayLamport if self.variant == REPLICATED || is_parallel => {
                Some("in its model, a database cannot start")
            }
            _ => None,
        }
    }

    /// Simulates the run without faults that the settings describe, or the largest that the model has.
    fn simulate(&self, settings: CostSettings) -> Trace {
        let mut draft = self.draft();
        let participants = settings.participants.min(draft.info().participants.1);
        draft.votes = vec![WorkOutcome::Done; participants.into()];

        let described = Described { convention: settings.convention(), colocated: false };
        (draft.info().describe)(&mut draft.options, described);
        draft.environment = environment(settings.latencies());
        if settings.aborts
            && let Some(vote) = draft.votes.last_mut()
        {
            *vote = WorkOutcome::Refused;
        }

        simulate(&draft.build().expect("the settings are within a scenario's limits"))
    }
}

const fn contender(
    variant: &'static str,
    name: &'static str,
    short_name: &'static str,
) -> Contender {
    Contender { variant, name, short_name }
}

/// The variants, in the order of their rows.
pub(crate) static CONTENDERS: [Contender; 10] = [
    contender("2pc", "Two-phase commit", "2PC"),
    contender("2pc-pa", "2PC, presumed abort", "2PC PA"),
    contender("2pc-pc", "2PC, presumed commit", "2PC PC"),
    contender("3pc", "Three-phase commit", "3PC"),
    contender("paxos-commit", "Paxos Commit", "Paxos"),
    contender("faster-paxos-commit", "Faster Paxos Commit", "Faster"),
    contender(REPLICATED, "Replicated 2PC", "Repl."),
    contender(PARALLEL_COMMITS, "Parallel commits", "Parallel"),
    contender("saga-orchestrated", "Saga, orchestrated", "Saga"),
    contender("saga-choreographed", "Saga, choreographed", "Choreo."),
];

/// The run of one variant.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Row {
    pub(crate) contender: &'static Contender,
    /// The run, which Play opens with the same convention.
    pub(crate) link: Link,
    pub(crate) machines: usize,
    pub(crate) words: ClosingWords,
    /// The costs, unless they are not comparable with those of the other rows.
    pub(crate) cost: Option<Cost>,
    /// The reason why there are no costs.
    pub(crate) remark: Option<String>,
}

/// The measured costs of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Cost {
    pub(crate) messages: Split,
    pub(crate) hops: Split,
    pub(crate) writes: Split,
    /// The time for which the customer waits.
    pub(crate) time: Time,
    /// The hops within that time.
    pub(crate) awaited_hops: u32,
    /// The role of the process that answers the customer.
    pub(crate) answerer: Role,
    /// The time for which other buyers wait for the first database's row.
    pub(crate) locked: Time,
    /// The time for which others can see a half-done order, if they ever can.
    pub(crate) half_done: Option<Time>,
    /// Whether the convention's source has no formula for the messages.
    pub(crate) is_formula_ours: bool,
}

impl Cost {
    /// Formats the most orders a second that can lock one row in turn, with a decimal place below
    /// ten. Returns `None` if the lock takes no time.
    pub(crate) fn ceiling(self) -> Option<String> {
        const SECOND: Time = Time(10_000);
        let tenths = (10 * SECOND.0 + self.locked.0 / 2).checked_div(self.locked.0)?;
        Some(if tenths < 100 {
            format!("{}.{}", tenths / 10, tenths % 10)
        } else {
            labels::grouped(((tenths + 5) / 10).into())
        })
    }
}

impl Row {
    /// Simulates a run for each variant that the settings show.
    pub(crate) fn all(settings: CostSettings) -> Vec<Self> {
        Contender::shown(settings).map(|contender| Self::of(contender, settings)).collect()
    }

    fn of(contender: &'static Contender, settings: CostSettings) -> Self {
        let convention = settings.convention();
        let trace = contender.simulate(settings);
        // In parallel commits, the first database has the transaction record, and unlocks early.
        let locks = if contender.variant == PARALLEL_COMMITS {
            LockTimes::longest(&trace).map(|(_, row)| row)
        } else {
            LockTimes::at(&trace, trace.len())
        };
        let locks = locks.expect("it is a commit protocol or a saga");
        let time = |ticks: u32| Time(ticks * tick(settings.latencies()).0);
        // The other commit protocols force the outcome before they release the lock. A real
        // database would in Paxos Commit too, but its model does not.
        let outcome_write =
            if contender.is_paxos_commit() { settings.latencies().write.0 } else { 0 };

        let [messages, hops, writes] = counts(&trace, settings);
        let wait = CustomerWait::of(&trace).expect("a run without faults has an outcome");
        let most = contender.most_participants();
        let remark = match contender.incomparable(settings.count()) {
            Some(reason) => Some(format!("Not comparable: {reason}")),
            None => (settings.participants > most)
                .then(|| format!("Modelled for up to {most} databases")),
        };
        let cost = remark.is_none().then(|| Cost {
            messages,
            hops,
            writes,
            time: time(wait.ticks),
            awaited_hops: wait.hops,
            answerer: trace.setup.processes[wait.process.index()].role,
            locked: Time(time(locks.locked.ticks().unwrap_or(0)).0 + outcome_write),
            half_done: locks.half_done.ticks().map(time),
            is_formula_ours: formulas::are_derived(&trace.scenario, convention),
        });

        let hosts: BTreeSet<_> = trace.setup.processes.iter().map(|process| process.host).collect();
        let view = View { convention, ..View::default() };
        Self {
            contender,
            words: ClosingWords::of(&trace),
            link: Link { view, ..Link::new(trace.scenario) },
            machines: hosts.len(),
            cost,
            remark,
        }
    }
}

/// Returns the messages, hops and forced writes of a run. A paper's count has no closing parts.
fn counts(trace: &Trace, settings: CostSettings) -> [Split; 3] {
    let SplitCosts { messages, hops, writes } = SplitCosts::of_run(trace, settings.convention());
    [messages, hops, writes].map(|parts| match settings.count() {
        Count::Outcome => parts,
        Count::GrayLamport | Count::RStar => Split::whole(parts.sum()),
    })
}

/// Returns the lock time of a saga that puts a semantic lock on the whole item. Only the checkout
/// does that, and it always has three steps.
pub(crate) fn semantic_lock_time(settings: CostSettings) -> Time {
    let checkout = contender("checkout", "Checkout", "Checkout");
    let trace = checkout.simulate(settings.with_participants(3));
    let ticks = LockTimes::at(&trace, trace.len()).and_then(|times| times.locked.ticks());
    Time(ticks.expect("the checkout locks its item") * tick(settings.latencies()).0)
}

/// Returns the length of a tick: the longest time that divides both durations.
fn tick(Latencies { hop, write }: Latencies) -> Time {
    let (mut divisor, mut rest) = (hop.0, write.0);
    while rest > 0 {
        (divisor, rest) = (rest, divisor % rest);
    }
    Time(divisor)
}

/// Returns the timing of a network, with timeouts in proportion to it and no local work.
fn environment(latencies: Latencies) -> Environment {
    let tick = tick(latencies).0;
    let hop = latencies.hop.0 / tick;
    let write = latencies.write.0 / tick;
    let timeout = TIMEOUT_HOPS * (hop + write);

    Environment {
        latency: Latency::Constant(bounded(hop)),
        force_ticks: bounded(write),
        work_ticks: 0,
        timeout_ticks: bounded(timeout),
        patience_ticks: PATIENCE_TIMEOUTS * timeout,
        slow: None,
    }
}
