//! Finds what keeps a run from finishing, and the repairs that would let it.

mod missing;

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::verdict::{Blocking, Property, Verdict},
    scenario::Fault,
    simulate::early_stop,
    trace::{End, Trace},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use crate::story::{
    beats::act::Tense,
    facts::{
        faults::{fault, last_crash, open_repairs},
        mistake::{self, never_asks},
    },
    outcome::{self, Ending, is_open},
    replay::Replayer,
    words::{agree, either, group, subject},
};
use missing::Missing;

/// The maximum number of repairs to test one by one.
const MAX_REPAIRS: usize = 6;

/// The reason why a run has not finished.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Standstill {
    /// These processes are blocked.
    Blocked(ProcessSet, Obstacle, Missing),
    /// These participants never ask for the outcome, and their coordinator has nothing left to do.
    Orphaned(ProcessSet),
    /// No process is blocked, but a transaction or saga is unfinished until these repairs.
    Unfinished(Repairs),
}

#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Obstacle {
    /// Replays show that these repairs end the wait.
    Awaits(Repairs),
    /// These repairs are outstanding, but no replay shows that they end the wait.
    Outstanding(Repairs),
    /// These repairs are outstanding, and a replay with them violates the property with this title.
    Harmful(Repairs, String),
}

/// Some restarts, and perhaps the end of a partition.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Repairs {
    restarts: ProcessSet,
    heals: bool,
    /// Whether each of them is enough alone.
    are_alternatives: bool,
}

impl Standstill {
    pub(crate) fn of(
        trace: &Trace,
        verdict: &Verdict,
        replayer: &mut Replayer<'_>,
    ) -> Option<Self> {
        if let Some(who) = orphans(trace, verdict) {
            return Some(Self::Orphaned(who));
        }
        if verdict.violated().is_some() {
            return None;
        }

        let all = open_repairs(trace);

        if let Blocking::Blocked { processes: who, .. } = verdict.blocking {
            let is_free = |replay: &Trace| {
                let end = replay.snapshot(replay.len());
                who.into_iter().all(|id: ProcessId| !end.processes[id.index()].in_doubt())
            };
            let obstacle = Repairs::needed(&all, replayer, &is_free)
                .map_or_else(|| Obstacle::outstanding(&all, replayer), Obstacle::Awaits);
            return Some(Self::Blocked(who, obstacle, Missing::of(trace, who)));
        }

        let is_known = Ending::of(trace, verdict) != Ending::Unknown;
        let is_stuck = is_known && is_open(trace, verdict) && early_stop(trace).is_none();
        if !is_stuck {
            return None;
        }

        let is_finished = |replay: &Trace| !is_open(replay, &Verdict::at(replay, replay.len()));
        Repairs::needed(&all, replayer, &is_finished).map(Self::Unfinished)
    }

    /// Returns the steps of the crashes and the partition whose repairs this names. Any partition
    /// among the steps `told` will do.
    pub(crate) fn causes(&self, trace: &Trace, told: &[u32]) -> Vec<u32> {
        use Obstacle::{Awaits, Harmful, Outstanding};
        let (Self::Blocked(_, Awaits(repairs) | Outstanding(repairs) | Harmful(repairs, _), _)
        | Self::Unfinished(repairs)) = self
        else {
            return Vec::new();
        };

        let down = match self {
            Self::Blocked(.., missing) => repairs.restarts.union(missing.passive),
            _ => repairs.restarts,
        };
        let crashes = down.into_iter().filter_map(|id| last_crash(trace, id, trace.len()));
        let mut causes: Vec<u32> = crashes.collect();

        let is_cut = |step: &u32| matches!(fault(trace, *step), Some(Fault::Cut { .. }));
        if repairs.heals && !told.iter().any(is_cut) {
            causes.extend((0..trace.len()).rfind(is_cut));
        }
        causes
    }

    pub(crate) fn words(&self, trace: &Trace) -> String {
        let setup = &trace.setup;
        match self {
            Self::Blocked(who, obstacle, missing) => {
                let mut sentences: Vec<String> = missing.sentences(setup).collect();
                let (they, does) = (agree(*who, "it", "they"), agree(*who, "does", "do"));
                let wait = match (sentences.is_empty(), missing.is_helpless()) {
                    (true, true) => format!("must wait: {they} may not decide alone, and cannot"),
                    (true, false) => format!("may not decide alone, and {does} not"),
                    (false, true) => "cannot".into(),
                    (false, false) => format!("{does} not"),
                };

                if !missing.is_only_limit(*who) {
                    let who = subject(setup, *who);
                    let until = obstacle.words(trace);
                    sentences.push(format!("{who} {wait} learn the outcome {until}"));
                    if let Obstacle::Awaits(repairs) = obstacle {
                        let restarts = repairs.restarts.into_iter();
                        sentences.extend(restarts.filter_map(|id| shared_machine(trace, id)));
                    }
                }
                if !missing.passive.is_empty() {
                    let who = group(setup, missing.passive);
                    sentences.push(format!(
                        "After a restart, {who} may only ask for the outcome, not take over"
                    ));
                }
                sentences.extend(missing.help(trace));
                sentences.join(". ")
            }
            Self::Orphaned(who) => format!(
                "{} never {} for the outcome, and {} has nothing more to send. Real transaction managers repair this with a recovery scan, which this model lacks",
                subject(setup, *who),
                agree(*who, "asks", "ask"),
                group(setup, setup.leaders())
            ),
            Self::Unfinished(repairs) => {
                format!("The run would finish if {}", repairs.words(trace, Tense::Past))
            }
        }
    }
}

/// Says why a process is down, if the crash was aimed at another one on its machine.
fn shared_machine(trace: &Trace, id: ProcessId) -> Option<String> {
    match fault(trace, last_crash(trace, id, trace.len())?)? {
        Fault::Crash(target) if target != id => {
            let [name, other] = [id, target].map(|id| trace.setup.display_name(id));
            Some(format!("{name} shares a machine with {other}"))
        }
        _ => None,
    }
}

/// Returns the participants that stay in doubt because no process will contact them, unless the run has
/// a mistake or is unsafe.
fn orphans(trace: &Trace, verdict: &Verdict) -> Option<ProcessSet> {
    let applies = never_asks(&trace.scenario)
        && mistake::enabled(&trace.scenario).next().is_none()
        && outcome::violation(verdict).is_none_or(|broken| broken.reason.termination().is_some());
    if !applies {
        return None;
    }

    let last = trace.snapshot(trace.len());
    let view = |id: ProcessId| &last.processes[id.index()];
    let is_idle =
        trace.end == End::Quiet && trace.setup.leaders().into_iter().all(|id| view(id).up);
    let who: ProcessSet = trace.setup.ids().filter(|id| view(*id).in_doubt()).collect();
    (is_idle && !who.is_empty()).then_some(who)
}

/// Returns whether a replay violates a property. The anomalies that a store's level allows do not
/// count.
pub(crate) fn is_broken(replay: &Trace) -> bool {
    broken_guarantee(replay).is_some()
}

/// Returns the title of the property for which a replay [is broken](is_broken).
pub(crate) fn broken_guarantee(replay: &Trace) -> Option<String> {
    let is_store = !replay.setup.script.transactions.is_empty();
    if is_store && !mistake::has_bug(replay) {
        return None;
    }
    Verdict::at(replay, replay.len()).violated().map(Property::title)
}

/// Replays a run with all the repairs that it lacks, and then with each one alone. Each replay comes
/// with a clause such as `C restarts`.
pub(crate) fn repaired_runs(trace: &Trace) -> Vec<(String, Trace)> {
    let all = open_repairs(trace);
    if all.is_empty() {
        return Vec::new();
    }

    let alone = if (2..=MAX_REPAIRS).contains(&all.len()) { &all[..] } else { &[] };
    let mut replayer = Replayer::of(trace);
    let replay = |repairs: &[Fault]| {
        let replay = replayer.with_repairs(repairs).filter(|replay| replay.refused.is_empty())?;
        Some((Repairs::together(repairs).words(trace, Tense::Present), replay))
    };
    [&all[..]].into_iter().chain(alone.chunks(1)).filter_map(replay).collect()
}

impl Obstacle {
    fn outstanding(all: &[Fault], replayer: &mut Replayer<'_>) -> Self {
        let repairs = Repairs::together(all);
        let replay = if all.is_empty() { None } else { replayer.with_repairs(all) };
        match replay.as_ref().and_then(broken_guarantee) {
            Some(guarantee) => Self::Harmful(repairs, guarantee),
            None => Self::Outstanding(repairs),
        }
    }

    fn words(&self, trace: &Trace) -> String {
        let setup = &trace.setup;
        match *self {
            Self::Awaits(repairs) if repairs.are_alternatives => {
                format!("until {}", repairs.words(trace, Tense::Present))
            }
            // Other repairs together may be enough too.
            Self::Awaits(repairs) => {
                format!(
                    "without repairs. It would be enough if {}",
                    repairs.words(trace, Tense::Past)
                )
            }
            Self::Harmful(repairs, ref guarantee) => format!(
                "{}. If {}, the guarantee {guarantee} would be broken",
                Self::Outstanding(repairs).words(trace),
                repairs.words(trace, Tense::Past)
            ),
            Self::Outstanding(Repairs { restarts: down, heals, .. }) => {
                let are_down = format!("{} {} down", group(setup, down), agree(down, "is", "are"));
                match (down.is_empty(), heals) {
                    (true, false) => "in the rest of this run".into(),
                    (true, true) => "while the network is partitioned".into(),
                    (false, false) => format!("while {are_down}"),
                    (false, true) => format!("while {are_down} and the network is partitioned"),
                }
            }
        }
    }
}

impl Repairs {
    fn together(faults: &[Fault]) -> Self {
        Self {
            restarts: faults.iter().filter_map(Fault::process).copied().collect(),
            heals: faults.contains(&Fault::Heal),
            are_alternatives: false,
        }
    }

    /// Returns the repairs that reach a goal alone, or else a minimal set that reaches it together.
    /// Returns `None` if the replays do not show that.
    fn needed(
        all: &[Fault],
        replayer: &mut Replayer<'_>,
        is_reached: &dyn Fn(&Trace) -> bool,
    ) -> Option<Self> {
        let mut suffice = |repairs: &[Fault]| {
            let replay = replayer.with_repairs(repairs)?;
            Some(replay.end != End::StepLimit && is_reached(&replay) && !is_broken(&replay))
        };
        let tested = if all.len() <= MAX_REPAIRS { all } else { &[] };

        let mut kept = Vec::new();
        for repair in tested {
            if suffice(&[*repair])? {
                kept.push(*repair);
            }
        }
        if !kept.is_empty() {
            return Some(Self { are_alternatives: true, ..Self::together(&kept) });
        }

        // A single repair has just been tried alone.
        if all.len() <= 1 || !suffice(all)? {
            return None;
        }
        kept = all.to_vec();
        for repair in tested {
            let others: Vec<Fault> = kept.iter().copied().filter(|other| other != repair).collect();
            if others.len() > 1 && suffice(&others)? {
                kept = others;
            }
        }
        Some(Self::together(&kept))
    }

    /// Returns a clause such as `C restarts or the network heals`.
    fn words(self, trace: &Trace, tense: Tense) -> String {
        let Self { restarts, heals, are_alternatives } = self;
        let setup = &trace.setup;
        let (restart, heal) = match tense {
            Tense::Present if are_alternatives => ("restarts", "heals"),
            Tense::Present => (agree(restarts, "restarts", "restart"), "heals"),
            Tense::Past => ("restarted", "healed"),
        };

        let who = if are_alternatives { either(setup, restarts) } else { group(setup, restarts) };
        match (restarts.is_empty(), heals) {
            (true, _) => format!("the network {heal}"),
            (false, false) => format!("{who} {restart}"),
            (false, true) if are_alternatives => format!("{who} {restart} or the network {heal}"),
            (false, true) => format!("{who} {restart} and the network {heal}"),
        }
    }
}
